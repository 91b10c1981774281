/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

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

#ifndef TROUPE_RPC_CALL_WINDOW_H
#define TROUPE_RPC_CALL_WINDOW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/clock.h"

#define TRP_CALL_WINDOW_PROBES 2u
#define TRP_CALL_WINDOW_PROBE_NS (10 * TRP_NS_PER_S) /* A probe's timeout. */
#define TRP_CALL_WINDOW_BATCH_MIN 2u
/* Slow calls may follow quick ones at any time, so a batch grows beyond NEAR only to cover a long round trip: by one
 * call for each CALL_NS. The window in front of a host is exempt once its keys have windows of their own. */
#define TRP_CALL_WINDOW_BATCH_NEAR 64u
#define TRP_CALL_WINDOW_BATCH_MAX 1024u
#define TRP_CALL_WINDOW_CALL_NS (40 * TRP_NS_PER_US)
#define TRP_CALL_WINDOW_UNIT_SIZE 4096u              /* So many bytes weigh as much as one call. */
#define TRP_CALL_WINDOW_DELAY_NS (2 * TRP_NS_PER_MS) /* The queueing that a client may cause. */
#define TRP_CALL_WINDOW_DECAY_NS                                                                   \
    (100 * TRP_NS_PER_MS) /* Without probes, the batch halves this often. */
#define TRP_CALL_WINDOW_ANSWERS_SIZE                                                               \
    ((size_t)4 * 1024 * 1024) /* A batch with larger answers halves too. */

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
static inline trp_call_charge_t trp_call_window_on_call(trp_call_window_t *window, size_t size,
                                                        uint64_t now_ns)
{
    const trp_call_charge_t charge = {window->batch,
                                      1 + (uint32_t)(size / TRP_CALL_WINDOW_UNIT_SIZE)};
    while (window->doublings > 0 && window->probes == 0 &&
           window->sized_ns + TRP_CALL_WINDOW_DECAY_NS < now_ns) {
        window->doublings--;
        window->sized_ns += TRP_CALL_WINDOW_DECAY_NS;
    }
    window->weight += charge.weight;
    return charge;
}

/* Counts an answer from the servant. A call that is cancelled or times out may still be queued, and stays charged. */
static inline void trp_call_window_on_answer(trp_call_window_t *window, trp_call_charge_t charge,
                                             size_t size)
{
    window->weight -= charge.batch == window->batch ? charge.weight : 0;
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

/* Adapts the batch to the time that a probe has taken. */
static inline void trp_call_window_resize(trp_call_window_t *window, bool is_answered,
                                          uint64_t sent_ns, uint64_t now_ns)
{
    uint64_t took_ns = now_ns - sent_ns + 1;
    if (is_answered && (window->best_ns == 0 || took_ns < window->best_ns)) {
        window->best_ns = took_ns;
    }
    const uint64_t target_ns = window->best_ns + window->best_ns / 2 + TRP_CALL_WINDOW_DELAY_NS;
    const uint64_t len = trp_call_window_batch_len(window);
    if (!is_answered || took_ns > target_ns ||
        window->answers_size > TRP_CALL_WINDOW_ANSWERS_SIZE) {
        do {
            window->doublings -= window->doublings > 0 ? 1 : 0;
            took_ns /= 2;
        } while (took_ns > target_ns);
    } else if (len < TRP_CALL_WINDOW_BATCH_NEAR ||
               (len < TRP_CALL_WINDOW_BATCH_MAX &&
                (window->is_at_host || len * TRP_CALL_WINDOW_CALL_NS < window->best_ns))) {
        window->doublings++;
    }
    window->answers_size = 0;
    window->sized_ns = now_ns;
}

static inline void trp_call_window_on_probe_ended(trp_call_window_t *window, bool is_answered,
                                                  uint64_t sent_ns, uint64_t now_ns)
{
    trp_call_window_resize(window, is_answered, sent_ns, now_ns);
    window->probes--;
}

#endif
