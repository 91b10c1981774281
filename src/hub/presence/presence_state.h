/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub's presence: its replication behind a lock. Connections and a shard actor change it themselves, and
 * wake the sync actor, which tells everybody. Messages in the place of the lock could be shed, and a
 * leave that is shed would leave a ghost.
 *
 * Thread rule: in the callbacks of the connection, or of `self`; the lock on any thread. */

#ifndef TROUPE_HUB_PRESENCE_PRESENCE_STATE_H
#define TROUPE_HUB_PRESENCE_PRESENCE_STATE_H

#include "hub/connection/call.h"
#include "hub/presence/replication.h"

typedef struct trp_presence {
    troupe_ref_t sync_actor; /* Immutable once there are shard actors. */
    _Atomic bool is_woken;   /* TRP_HUB_MAIL_WAKE is on its way to it. */
    pthread_mutex_t mutex;
    trp_replication_t replication;
} trp_presence_t;

/* Makes `hub->presence` after the bridge, if a rule asks for it and there are connections.
 * ENOMEM. */
troupe_err_t trp_presence_create(troupe_hub_t *hub);
void trp_presence_destroy(troupe_hub_t *hub);

/* Whether that group has presence here. */
bool trp_presence_covers(const troupe_hub_t *hub, troupe_text_t group);

trp_replication_t *trp_presence_lock(const troupe_hub_t *hub);
void trp_presence_unlock(const troupe_hub_t *hub);

void trp_presence_wake(troupe_actor_t *self, const troupe_hub_t *hub);

/* As trp_replication_enter and _exit, for any group. */
troupe_err_t trp_presence_enter(trp_hub_connection_t *connection, troupe_text_t group);
void trp_presence_exit(const trp_hub_connection_t *connection, troupe_text_t group);

/* Answers `@presence` for a member of a group that has it. The answer is written and sent in one
 * callback, so that no event which is newer gets before it. */
troupe_err_t trp_presence_answer(trp_hub_call_t *call, troupe_text_t group);

/* Each shard actor gives it the data of casts that are sync messages. */
void trp_presence_hear(troupe_actor_t *self, troupe_hub_t *hub, troupe_text_t text);

#endif
