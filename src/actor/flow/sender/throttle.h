/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sender's side of flow control. A node has a *throttle* for each destination that a congested
 * receiver limits. All actors and threads of the node share its credit, so that their number and
 * their lifetime do not matter.
 *
 * A thread waits here before it sends. An actor sends first, and is paused afterwards (pause.h).
 *
 * Sends that no throttle limits stay away from the mutex: the index's filter also has the key of each throttle. Testing a
 * topic is slow, so publishers keep the result in a stamp (api/runtime.h).
 *
 * Thread rule: any thread, or the given dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_SENDER_THROTTLE_H
#define TROUPE_ACTOR_FLOW_SENDER_THROTTLE_H

#include <pthread.h>

#include "actor/flow/sender/credits.h"
#include "actor/flow/sender/topic_index.h"
#include "base/list.h"
#include "base/map.h"
#include "base/token_bucket.h"

typedef struct trp_throttles {
    trp_runtime_t *runtime;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    trp_map_t by_key;
    trp_list_t all;
    trp_token_bucket_fill_t fetches;
    uint64_t searches;
    trp_list_t unsettled; /* Those with new notices. */
    trp_map_t readers;    /* Maps an inbox's id to the key that its reader had to wait for. */
    bool is_swept;        /* A sweep is scheduled. */
    bool is_closed;
    uint32_t epoch;       /* The last one that the runtime's `throttled` has shown. */
    uint32_t senders_len; /* Throttles of TRP_FLOW_SENDER. */
    trp_topic_index_t index;
} trp_throttles_t;

/* `throttles` is zeroed. */
void trp_throttles_init(trp_throttles_t *throttles, trp_runtime_t *runtime);
/* The node stops: ends all waits, now and later. */
void trp_throttles_close(trp_throttles_t *throttles);
void trp_throttles_fini(trp_throttles_t *throttles);

/* Applies a notice from a receiver on that node. Returns true if the caller must start the sweeps, or call
 * trp_throttles_miss_sweep if it cannot. */
bool trp_throttles_update(trp_throttles_t *throttles, trp_dispatcher_t *d, uint64_t node, const trp_notice_t *notice,
                          trp_view_t text);
void trp_throttles_miss_sweep(trp_throttles_t *throttles);
/* Expires leases, and marks all throttles unsettled. Returns false if there are no throttles, which ends the sweeps. */
bool trp_throttles_sweep(trp_throttles_t *throttles, trp_dispatcher_t *d);

typedef struct trp_throttle_waiters {
    uint64_t key;
    uint64_t dispatchers[TRP_DISPATCHERS_MAX / 64]; /* One bit for each with paused actors. */
} trp_throttle_waiters_t;

/* Settles one throttle, and wakes its threads. The caller sends `ret_fetch` unless its node is 0. False: none was left. */
bool trp_throttles_settle(trp_throttles_t *throttles, uint64_t now, trp_throttle_waiters_t *ret_waiters,
                          trp_notice_request_t *ret_fetch);

/* A send of an actor. */
typedef struct trp_spending {
    trp_payer_t payer;
    uint64_t sent_at; /* Its last send to a destination without credit, or 0. */
    bool is_reply;
    uint32_t owed; /* Earlier sends to the destination that are charged with this one. */
    /* Results: */
    uint64_t short_key; /* A throttle that had no credit, or 0. */
    uint64_t wait_key;  /* The throttle to wait for, or 0. */
    int64_t debt;       /* That throttle's debt. */
    trp_wait_root_t root;
    uint64_t overdrawn_key;       /* A throttle that is ignored because of a cycle, or 0. */
    trp_credit_verdict_t verdict; /* That throttle's. */
    bool must_tell;               /* The receiver is an inbox, and must learn that replies fill it. */
} trp_spending_t;

/* False if trp_throttle_spend has nothing to do. Takes no lock. */
bool trp_throttle_may_apply(const trp_runtime_t *runtime, const trp_destination_t *to, uint64_t sender);
void trp_throttle_spend(trp_throttles_t *throttles, const trp_destination_t *to, trp_spending_t *spending);

/* The sends that a throttle allows now. If it has no receiver left, returns INT64_MAX and stops notifying that
 * dispatcher. */
int64_t trp_throttle_left(trp_throttles_t *throttles, uint64_t key, uint32_t dispatcher);
/* The same for a caller that has no paused actors. */
int64_t trp_throttle_peek(trp_throttles_t *throttles, uint64_t key);
trp_credit_verdict_t trp_throttle_judge(trp_throttles_t *throttles, uint64_t key, const trp_payer_t *payer,
                                        trp_wait_root_t *ret_root);

/* As trp_external_pace. `ret_is_new` is always set: whether trp_throttle_take_reader has news for the thread's inbox. */
troupe_err_t trp_throttle_wait(trp_throttles_t *throttles, const trp_destination_t *to, uint64_t sender,
                               uint64_t deadline_ns, bool *ret_is_new);
/* Charges a thread's reply. True: the receiver is an inbox, and must learn that replies fill it. */
bool trp_throttle_charge_reply(trp_throttles_t *throttles, const trp_destination_t *to);
/* Whether even those sends of a thread must fail that need no credit. See TRP_NOTICE_REFUSE. */
bool trp_throttle_is_refusing(trp_throttles_t *throttles, const trp_destination_t *to);
/* As trp_external_has_credit. */
bool trp_throttle_is_open(trp_throttles_t *throttles, const trp_destination_t *to, uint64_t sender);
/* The key of a throttle that has lacked credit for a reader of the inbox since the last call, or 0. */
uint64_t trp_throttle_take_reader(trp_throttles_t *throttles, uint64_t inbox);

#endif
