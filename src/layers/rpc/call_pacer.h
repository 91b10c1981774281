/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides when the calls of one outside client go to one servant. Every call waits for the servant's window
 * (below). If the servant is a host, it answers that window's probes itself, and does not see the mailboxes of
 * its keys. So a key that gets one-way calls can have a window of its own, and only its calls wait for that.
 *
 *     calls --> the servant's queue --+----------------------+--> host --> instances
 *                                     +--> a key's queue ----+
 *
 * A window for every key would cost a probe for every few calls. So keys are *sampled*: after a random number of calls,
 * a probe follows the next one to its key. That key then has a window for as long as one of its probes is out. A key
 * that is behind keeps it, and any other loses it at once. The gap between two samples follows the window's rule: it is
 * at most 4 calls, and grows while the keys answer as quickly as their host.
 *
 * Many keys may be behind at once, so the probes of keys together may stand for only TRP_CALL_PACER_SIZE_MAX bytes of
 * calls. Then all calls wait.
 *
 * The calls to one key keep their order. A key is the hash of its name, and 0 stands for none.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_CALL_PACER_H
#define TROUPE_RPC_CALL_PACER_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/call.h>

#include "actor/api/dispatcher.h"
#include "base/clock.h"
#include "base/list.h"
#include "base/multimap.h"
#include "rpc/frame.h"

/* ---- call window ----------------------------------------------------------------------------- */

/* Limits the calls that one outside client has in a servant's mailbox, where they delay all other callers.
 *
 * Answers cannot serve as the measure: a one-way call has none, and a deferred call has left the mailbox long before
 * its answer. So each batch of calls is followed by a *probe*, which the servant answers as soon as it takes it. While
 * two probes are out, further calls wait at the edge.
 *
 *     edge: waiting calls --> | probe, batch | probe, batch | --> servant
 *
 * The batch doubles while probes return quickly, and shrinks when they queue. A client with few calls in flight sends
 * no probes.
 *
 * Thread rule: pure functions. A zeroed struct is a new window. */

constexpr uint32_t TRP_CALL_WINDOW_PROBES = 2;
constexpr uint64_t TRP_CALL_WINDOW_PROBE_NS = 10 * TRP_NS_PER_S; /* A probe's timeout. */
constexpr uint32_t TRP_CALL_WINDOW_BATCH_MIN = 2;
/* Slow calls may follow quick ones at any time, so a batch grows beyond NEAR only to cover a long round trip: by one
 * call for each CALL_NS. The window in front of a host is exempt once its keys have windows of their own. */
constexpr uint32_t TRP_CALL_WINDOW_BATCH_NEAR = 64;
constexpr uint32_t TRP_CALL_WINDOW_BATCH_MAX = 1024;
constexpr uint64_t TRP_CALL_WINDOW_CALL_NS = 40 * TRP_NS_PER_US;
constexpr uint32_t TRP_CALL_WINDOW_UNIT_SIZE = 4096;               /* So many bytes weigh as much as one call. */
constexpr uint64_t TRP_CALL_WINDOW_DELAY_NS = 2 * TRP_NS_PER_MS;   /* The queueing that a client may cause. */
constexpr uint64_t TRP_CALL_WINDOW_DECAY_NS = 100 * TRP_NS_PER_MS; /* Without probes, the batch halves this often. */
constexpr size_t TRP_CALL_WINDOW_ANSWERS_SIZE = (size_t)4 * 1024 * 1024; /* A batch with larger answers halves too. */

typedef struct trp_call_window {
    uint32_t doublings;
    uint32_t probes;     /* In flight. */
    uint32_t batch;      /* The number of the open batch. */
    uint32_t weight;     /* The unanswered calls in the open batch. */
    size_t answers_size; /* Since the last probe returned. */
    uint64_t best_ns;    /* The quickest probe's round trip; 0: none yet. */
    bool is_at_host;     /* The keys behind it are paced too. */
    uint64_t sized_ns;   /* When `doublings` was last set. */
} trp_call_window_t;

/* A call's share of a window. */
typedef struct trp_call_charge {
    uint32_t batch;
    uint32_t weight;
} trp_call_charge_t;

static inline bool trp_call_window_is_open(const trp_call_window_t *window)
{
    return window->probes < TRP_CALL_WINDOW_PROBES;
}

/* Counts a request of `size` bytes that is being sent. */
static inline trp_call_charge_t trp_call_window_on_call(trp_call_window_t *window, size_t size, uint64_t now_ns)
{
    const trp_call_charge_t charge = {.batch = window->batch,
                                      .weight = 1 + (uint32_t)(size / TRP_CALL_WINDOW_UNIT_SIZE)};

    while (window->doublings > 0 && window->probes == 0 && window->sized_ns + TRP_CALL_WINDOW_DECAY_NS < now_ns) {
        window->doublings--;
        window->sized_ns += TRP_CALL_WINDOW_DECAY_NS;
    }

    window->weight += charge.weight;
    return charge;
}

/* Counts an answer from the servant. A call that is cancelled or times out may still be queued, and stays charged. */
static inline void trp_call_window_on_answer(trp_call_window_t *window, trp_call_charge_t charge, size_t size)
{
    if (charge.batch == window->batch) {
        window->weight -= charge.weight;
    }
    window->answers_size += size;
}

static inline uint32_t trp_call_window_batch_len(const trp_call_window_t *window)
{
    return TRP_CALL_WINDOW_BATCH_MIN << window->doublings;
}

static inline bool trp_call_window_needs_probe(const trp_call_window_t *window)
{
    return window->weight >= trp_call_window_batch_len(window);
}

static inline void trp_call_window_on_probe_sent(trp_call_window_t *window)
{
    window->probes++;
    window->batch++;
    window->weight = 0;
}

static inline bool trp_call_window_may_grow(const trp_call_window_t *window)
{
    const uint64_t len = trp_call_window_batch_len(window);
    if (len < TRP_CALL_WINDOW_BATCH_NEAR) {
        return true;
    }
    return len < TRP_CALL_WINDOW_BATCH_MAX && (window->is_at_host || len * TRP_CALL_WINDOW_CALL_NS < window->best_ns);
}

/* Adapts the batch to the time that a probe has taken. */
static inline void trp_call_window_resize(trp_call_window_t *window, bool is_answered, uint64_t sent_ns,
                                          uint64_t now_ns)
{
    uint64_t took_ns = now_ns - sent_ns + 1;
    if (is_answered && (window->best_ns == 0 || took_ns < window->best_ns)) {
        window->best_ns = took_ns;
    }

    const uint64_t target_ns = window->best_ns + window->best_ns / 2 + TRP_CALL_WINDOW_DELAY_NS;
    if (!is_answered || took_ns > target_ns || window->answers_size > TRP_CALL_WINDOW_ANSWERS_SIZE) {
        do {
            if (window->doublings > 0) {
                window->doublings--;
            }
            took_ns /= 2;
        } while (took_ns > target_ns);
    } else if (trp_call_window_may_grow(window)) {
        window->doublings++;
    }

    window->answers_size = 0;
    window->sized_ns = now_ns;
}

static inline void trp_call_window_on_probe_ended(trp_call_window_t *window, bool is_answered, uint64_t sent_ns,
                                                  uint64_t now_ns)
{
    trp_call_window_resize(window, is_answered, sent_ns, now_ns);
    window->probes--;
}

/* ---- call pacer ------------------------------------------------------------------------------ */

constexpr size_t TRP_CALL_PACER_SIZE_MAX = (size_t)32 * 1024 * 1024;
constexpr uint32_t TRP_PROBE_SIZE_MAX = TRP_REQUEST_SIZE + TROUPE_HEADERS_SIZE_MAX;

/* Part of the owner's record of a call. The owner may unlink a waiting call. */
typedef struct trp_paced_call {
    trp_list_link_t link;
    uint64_t key;
} trp_paced_call_t;

typedef struct trp_call_probe {
    uint64_t sent_ns;
    size_t calls_size; /* The one-way calls to keys that it stands for. */
} trp_call_probe_t;

/* A window, and the calls that wait for it, the oldest first. */
typedef struct trp_call_queue {
    struct trp_call_pacer *pacer;
    trp_call_window_t window;
    trp_call_probe_t probes[TRP_CALL_WINDOW_PROBES]; /* The oldest first. */
    trp_list_t calls;
    trp_multimap_link_t by_key; /* Only a key's queue has these two. */
    trp_list_link_t link;
} trp_call_queue_t;

typedef struct trp_call_pacer {
    trp_call_queue_t servant;
    size_t probes;        /* In flight, for all windows. */
    size_t probed_size;   /* The sum of their `calls_size`. */
    size_t unprobed_size; /* The one-way calls to keys since the last probe of a key. */
    trp_multimap_t by_key;
    /* The queue of a key is in one of these lists. */
    trp_list_t empty;
    trp_list_t blocked;
    trp_list_t ready;          /* Its window has opened. */
    trp_call_window_t sampler; /* Counts the one-way calls to keys without a window. */
    uint32_t gap;              /* A random number, from which the next gap is taken. */
} trp_call_pacer_t;

/* Asks the servant `probe`. If it returns true, the owner must later call trp_call_pacer_end_probe with `queue`. */
typedef bool (*trp_probe_send_fn)(void *context, trp_call_queue_t *queue, uint8_t *probe, size_t size);

/* A call that has just been sent. */
typedef struct trp_sent_call {
    trp_view_t frame;
    uint64_t key;
    trp_probe_send_fn send_probe; /* NULL: the client is not paced now. */
    void *context;
} trp_sent_call_t;

void trp_call_pacer_init(trp_call_pacer_t *pacer);
/* No call waits, and no probe will end any more. */
void trp_call_pacer_fini(trp_call_pacer_t *pacer);

bool trp_call_pacer_holds_key(const trp_call_pacer_t *pacer, uint64_t key);

static inline bool trp_call_pacer_has_room(const trp_call_pacer_t *pacer)
{
    return trp_call_window_is_open(&pacer->servant.window) && pacer->probed_size < TRP_CALL_PACER_SIZE_MAX;
}

/* Whether a new call may be sent at once. Otherwise it must be pushed. */
static inline bool trp_call_pacer_is_open(const trp_call_pacer_t *pacer, uint64_t key)
{
    if (!trp_list_is_empty(&pacer->servant.calls) || !trp_call_pacer_has_room(pacer)) {
        return false;
    }
    return key == 0 || !trp_call_pacer_holds_key(pacer, key);
}

void trp_call_pacer_push(trp_call_pacer_t *pacer, trp_paced_call_t *call);
/* Takes the next call that may be sent, or returns NULL. Without `is_paced`, any call may. */
trp_paced_call_t *trp_call_pacer_pop(trp_call_pacer_t *pacer, bool is_paced);

void trp_call_pacer_send_probes(trp_call_pacer_t *pacer, trp_dispatcher_t *d, const trp_sent_call_t *call);

/* Counts a call, and sends the probes that must follow it. If one cannot be sent, a later call tries again. */
static inline trp_call_charge_t trp_call_pacer_count(trp_call_pacer_t *pacer, trp_dispatcher_t *d,
                                                     const trp_sent_call_t *call)
{
    trp_call_window_t *window = &pacer->servant.window;
    const trp_call_charge_t charge = trp_call_window_on_call(window, call->frame.size, d->now);
    if ((call->key != 0 || trp_call_window_needs_probe(window)) && call->send_probe != nullptr) {
        trp_call_pacer_send_probes(pacer, d, call);
    }
    return charge;
}

/* A probe was answered, has failed, or was abandoned. May free the queue. The owner should then pop calls. */
void trp_call_pacer_end_probe(trp_call_queue_t *queue, bool is_answered);

#endif
