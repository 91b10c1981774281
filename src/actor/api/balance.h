/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The message balance. For user messages and for system messages:
 *
 *     made + received = taken + handed over + dropped + in flight
 *
 * The counters change only through this header, which scripts/check enforces.
 *
 * Thread rule: the dispatcher's own thread. Any thread may use shared counters. */

#ifndef TROUPE_ACTOR_API_BALANCE_H
#define TROUPE_ACTOR_API_BALANCE_H

#include "actor/api/dispatcher.h"

/* Values of `is_system`. */
#define TRP_USER false
#define TRP_SYSTEM true

typedef enum trp_origin {
    TRP_MADE,     /* Created on this node. */
    TRP_RECEIVED, /* Received from a link. */
} trp_origin_t;

/* A message starts to exist on this node. */
static inline void trp_balance_enter(trp_dispatcher_t *d, bool is_system, trp_origin_t origin)
{
    trp_counters_t *counters = &d->counters[is_system];
    ++*(origin == TRP_RECEIVED ? &counters->received : &counters->made);
}

/* Counts `len` publishes from a link, each of which was replaced by a message for its subscriber. */
static inline void trp_balance_expand_many(trp_dispatcher_t *d, uint32_t len)
{
    d->counters[TRP_USER].received += len;
    d->counters[TRP_USER].taken += len;
}

/* A message reaches its receiver. */
static inline void trp_balance_take(trp_dispatcher_t *d, bool is_system)
{
    d->counters[is_system].taken++;
}

/* An inbox's readers have taken `len` user messages. */
static inline void trp_balance_take_many(trp_dispatcher_t *d, uint32_t len)
{
    d->counters[TRP_USER].taken += len;
    d->turn_base += len;
}

/* A user message that was taken is in flight again: it is forwarded or stashed. */
static inline void trp_balance_requeue(trp_dispatcher_t *d)
{
    d->counters[TRP_USER].taken--;
    d->turn_base--;
}

/* Adjusts the number of user messages that are in flight in queues outside the core. */
static inline void trp_balance_keep(trp_dispatcher_t *d, int len)
{
    d->kept += (uint64_t)len;
}

/* Counts a drop, but does not report it or fail its ask. Prefer the functions below. */
static inline void trp_balance_drop(trp_dispatcher_t *d, bool is_system, troupe_drop_t reason)
{
    TRP_ASSERT(reason < TROUPE_DROP_LEN);
    d->counters[is_system].dropped[reason]++;
}

/* ---- dead letters ---------------------------------------------------------------------------- */

/* Each of these four counts a drop, reports a dead letter, and fails the ask if there is one. */

/* Also frees the message. */
void trp_drop(trp_dispatcher_t *d, trp_message_t *message, troupe_drop_t reason);
/* For a user message that has entered the balance. `text` may be NULL. */
void trp_dispatcher_drop(trp_dispatcher_t *d, troupe_drop_t reason, troupe_ref_t target,
                         troupe_ref_t sender, uint16_t type, const char *text);
/* For a user message that has not. */
void trp_drop_new(trp_dispatcher_t *d, trp_origin_t origin, troupe_drop_t reason,
                  troupe_ref_t target, troupe_ref_t sender, uint16_t type);
/* For the message that the actor is handling. */
void trp_drop_taken(troupe_actor_t *self, const troupe_message_t *message, troupe_drop_t reason);

/* The error of an ask whose message was dropped. */
troupe_err_t trp_drop_error(troupe_drop_t reason);
/* Whether a subscriber or the log wants dead letters. */
bool trp_dead_letters_are_told(const trp_dispatcher_t *d);
/* Reports a drop that is counted already. */
void trp_dead_letter_tell(trp_dispatcher_t *d, const troupe_event_t *event);

/* ---- threads other than dispatchers ---------------------------------------------------------- */

/* Indexes of shared counters. Lower indexes are troupe_drop_t. */
enum {
    TRP_SHARED_MADE = TROUPE_DROP_LEN,
    TRP_SHARED_RECEIVED,
    TRP_SHARED_TAKEN,
    TRP_SHARED_HANDED_OVER,
    TRP_SHARED_IN_FLIGHT, /* Unread, in inboxes whose actors have ended. */
    TRP_SHARED_LEN,
};

typedef struct trp_shared_counters {
    _Atomic uint64_t counters[2][TRP_SHARED_LEN];
} trp_shared_counters_t;

static inline void trp_balance_add_shared(trp_shared_counters_t *shared, bool is_system,
                                          unsigned entry, uint64_t len)
{
    /* Relaxed: a counter orders nothing. */
    atomic_fetch_add_explicit(&shared->counters[is_system][entry], len, memory_order_relaxed);
}

/* ---- reading --------------------------------------------------------------------------------- */

static inline const trp_counters_t *trp_balance_of(const trp_dispatcher_t *d, bool is_system)
{
    return &d->counters[is_system];
}

/* These add to their outputs. The last adds what application threads and offloaded jobs sent. */
void trp_balance_sum(const trp_counters_t *counters, troupe_flow_t *sum);
void trp_balance_sum_shared(const trp_shared_counters_t *shared, troupe_flow_t *user,
                            troupe_flow_t *system);
void trp_balance_sum_external(trp_runtime_t *runtime, troupe_flow_t *user, troupe_flow_t *system);

#endif
