/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node's event stream. Raising a kind without subscribers costs one relaxed load. Thread rule: only dispatchers
 * raise events. The hub has a mutex. */

#ifndef TROUPE_ACTOR_EVENTS_H
#define TROUPE_ACTOR_EVENTS_H

#include <pthread.h>
#include <stdatomic.h>

#include <troupe/monitor.h>

#include "actor/api/stats.h"
#include "actor/scheduler/dispatcher.h"

constexpr uint32_t TRP_EVENT_SUBSCRIBERS_MAX = 256;

typedef struct trp_event_subscriber {
    uint64_t id;
    uint32_t mask;
} trp_event_subscriber_t;

struct trp_event_hub {
    _Atomic uint32_t mask; /* Kinds with a subscriber. */
    pthread_mutex_t mutex;
    uint32_t len;
    trp_event_subscriber_t subscribers[TRP_EVENT_SUBSCRIBERS_MAX];
    trp_incidents_t incidents;
    trp_log_limit_t incident_limits[TRP_INCIDENT_KINDS];
    trp_log_limit_t repeat_limit;
    trp_log_limit_t keeps_failing_limit;
    trp_log_limit_t dead_letter_limit;
    trp_log_limit_t refusal_limit;
    trp_log_limit_t stall_limit;
    _Atomic uint64_t overload_episode; /* The last episode that was reported. */
    uint64_t overload_ended;           /* The last one whose end was reported. Watchdog only. */
};

troupe_err_t trp_events_create(trp_event_hub_t **ret_hub);
void trp_events_destroy(trp_event_hub_t **hub);

/* Records that the reader of this inbox has failed. `text` is a label. */
void trp_events_inbox_failure(const troupe_actor_t *cell, const char *text);
/* Logs and records an incident of the actor. */
void trp_events_incident(const troupe_actor_t *cell, trp_incident_kind_t kind, troupe_err_t error);
void trp_events_failure(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t error);
void trp_events_keeps_failing(trp_dispatcher_t *d, const troupe_actor_t *parent, uint64_t child);
void trp_events_mailbox_full(trp_dispatcher_t *d, troupe_actor_t *cell);
/* Reports a stalled receiver, for which senders no longer wait. `text` may come from another node. */
void trp_events_stalled(trp_dispatcher_t *d, troupe_ref_t receiver, trp_view_t text);
/* Reports the end of an overload, if there is one. The watchdog calls it periodically. */
void trp_events_overload_end(trp_dispatcher_t *d);
/* Unsubscribes an actor that ends. */
void trp_events_forget(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Writes the actor's path into the event's text. */
void trp_event_set_path(troupe_event_t *event, const troupe_actor_t *cell);

#endif
