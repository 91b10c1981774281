/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub's presence: the replication state under a lock. Connections and a shard actor change it directly, and wake
 * the sync actor to report the change. Messages instead of a lock could be dropped under load, and a dropped leave
 * would keep a member listed for ever.
 *
 * Thread rule: in the callbacks of the connection, or of `self`; the lock on any thread. */

#ifndef TROUPE_HUB_PRESENCE_PRESENCE_STATE_H
#define TROUPE_HUB_PRESENCE_PRESENCE_STATE_H

#include "base/buf.h"
#include "hub/connection/call.h"
#include "hub/presence/replication.h"
#include "hub/presence/table.h"
#include "hub/state.h"

typedef struct trp_hub_presence {
    troupe_ref_t sync_actor; /* Immutable once there are shard actors. */
    _Atomic bool is_woken;   /* A wake-up of the sync actor is pending. */
    pthread_mutex_t mutex;
    trp_replication_t replication;
} trp_hub_presence_t;

/* Creates `hub->presence` if a rule needs it and the hub is not send-only. Call after trp_bridge_create. ENOMEM. */
troupe_err_t trp_hub_presence_create(troupe_hub_t *hub);
void trp_hub_presence_destroy(troupe_hub_t *hub);

/* Whether that group has presence here. */
bool trp_hub_presence_covers(const troupe_hub_t *hub, troupe_text_t group);

trp_replication_t *trp_hub_presence_lock(const troupe_hub_t *hub);
void trp_hub_presence_unlock(const troupe_hub_t *hub);

void trp_hub_presence_wake(troupe_actor_t *self, const troupe_hub_t *hub);

/* As trp_replication_enter and _exit, but they ignore groups without presence. */
troupe_err_t trp_hub_presence_enter(trp_hub_connection_t *connection, troupe_text_t group);
void trp_hub_presence_exit(const trp_hub_connection_t *connection, troupe_text_t group);

/* Answers a member's `@presence`. The answer is built and sent in one callback, so no newer event overtakes it. */
troupe_err_t trp_hub_presence_answer(trp_hub_call_t *call, troupe_text_t group);

/* Each shard actor calls this with the data of each sync message. */
void trp_hub_presence_receive(troupe_actor_t *self, troupe_hub_t *hub, troupe_text_t text);

/* ---- notify ---------------------------------------------------------------------------------- */

/* Reports joins and leaves on this node: to the group's members through the shard actors, and to watchers.
 *
 * Thread rule: in the callbacks of `self`, which is the sync actor. */

typedef struct trp_hub_presence_notify {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t watchers;
    uint64_t number;            /* The current change's number, from 1. */
    uint32_t shard_actors_told; /* Progress within the current change. */
} trp_hub_presence_notify_t;

void trp_hub_presence_notify_init(trp_hub_presence_notify_t *notify, troupe_actor_t *self, troupe_hub_t *hub);
void trp_hub_presence_notify_fini(trp_hub_presence_notify_t *notify);

/* As troupe_hub_presence_watch and _unwatch. */
void trp_hub_presence_notify_watch(trp_hub_presence_notify_t *notify, troupe_ref_t ref, troupe_text_t prefix);
void trp_hub_presence_notify_unwatch(trp_hub_presence_notify_t *notify, troupe_ref_t ref);

/* After an error of troupe_tell, call this again with the same change. It resumes where it stopped. */
troupe_err_t trp_hub_presence_notify_tell(trp_hub_presence_notify_t *notify, trp_hub_presence_change_t *change);

/* ---- formatting ------------------------------------------------------------------------------ */

/* JSON for clients (spec/hub.md), and structs for the program. Thread rule: pure. */

#define TRP_HUB_PRESENCE_ACTION "@presence"

#endif
