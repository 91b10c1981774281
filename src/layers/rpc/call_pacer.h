/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides when the calls of one outside client go to one servant. Every call waits for the servant's window
 * (call_window.h). If the servant is a host, it answers that window's probes itself, and does not see the mailboxes of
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

#include <troupe/intercept.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "base/multimap.h"
#include "rpc/call_window.h"
#include "rpc/frame.h"

#define TRP_CALL_PACER_SIZE_MAX ((size_t)32 * 1024 * 1024)
#define TRP_PROBE_SIZE_MAX (TRP_REQUEST_SIZE + TROUPE_HEADERS_SIZE_MAX)

/* Part of the owner's record of a call. The owner may unlink a waiting call. */
typedef struct trp_paced_call {
    trp_node_link_t link;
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
    trp_node_link_t link;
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
typedef bool (*trp_probe_send_fn)(void *context, trp_call_queue_t *queue, uint8_t *probe,
                                  size_t size);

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
    return trp_call_window_is_open(&pacer->servant.window) &&
           pacer->probed_size < TRP_CALL_PACER_SIZE_MAX;
}

/* Whether a new call may be sent at once. Otherwise it must be pushed. */
static inline bool trp_call_pacer_is_open(const trp_call_pacer_t *pacer, uint64_t key)
{
    return trp_list_is_empty(&pacer->servant.calls) && trp_call_pacer_has_room(pacer) &&
           (key == 0 || !trp_call_pacer_holds_key(pacer, key));
}

void trp_call_pacer_push(trp_call_pacer_t *pacer, trp_paced_call_t *call);
/* Takes the next call that may be sent, or returns NULL. Without `is_paced`, any call may. */
trp_paced_call_t *trp_call_pacer_pop(trp_call_pacer_t *pacer, bool is_paced);

void trp_call_pacer_send_probes(trp_call_pacer_t *pacer, trp_dispatcher_t *d,
                                const trp_sent_call_t *call);

/* Counts a call, and sends the probes that must follow it. If one cannot be sent, a later call tries again. */
static inline trp_call_charge_t trp_call_pacer_count(trp_call_pacer_t *pacer, trp_dispatcher_t *d,
                                                     const trp_sent_call_t *call)
{
    trp_call_window_t *window = &pacer->servant.window;
    const trp_call_charge_t charge = trp_call_window_on_call(window, call->frame.size, d->now);
    if ((call->key != 0 || trp_call_window_needs_probe(window)) && call->send_probe != NULL) {
        trp_call_pacer_send_probes(pacer, d, call);
    }
    return charge;
}

/* A probe was answered, has failed, or was abandoned. May free the queue. The owner should then pop calls. */
void trp_call_pacer_end_probe(trp_call_queue_t *queue, bool is_answered);

#endif
