/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The replays that a shard actor fetches for its connections.
 *
 *     waiting --a free slot----> asked --REPLAY--> sent to the client
 *        ^   '--its client is behind--> paused
 *        '---------each tick: these, and those that have no answer
 *
 * A short request gets a long answer, and after a restart all clients ask at once. So only a few are requested at a
 * time, as many as the shard actor's mailbox can hold, and each client is paced. A replay is retried while its
 * request is open, because a history's owner is replaced if it dies.
 *
 * Thread rule: in the shard actor's callbacks. */

#ifndef TROUPE_HUB_HISTORY_REPLAYS_H
#define TROUPE_HUB_HISTORY_REPLAYS_H

#include "hub/history/resume.h"
#include "pubsub/history/history_wire.h"

typedef struct trp_hub_replays {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t by_tag; /* All replays. */
    trp_list_t waiting;
    trp_list_t asked;
    trp_list_t paused;
    uint32_t asked_len;
    uint64_t last_tag;
} trp_hub_replays_t;

void trp_hub_replays_init(trp_hub_replays_t *replays, troupe_actor_t *self, troupe_hub_t *hub);
void trp_hub_replays_fini(trp_hub_replays_t *replays);

/* Queues a connection's replay. Without memory, the client is disconnected. */
void trp_hub_replays_add(trp_hub_replays_t *replays, troupe_ref_t connection,
                         const trp_hub_resume_t *resume);

/* Handles a history owner's answer. */
void trp_hub_replays_take(trp_hub_replays_t *replays, const trp_history_note_t *answer);

/* Handles TRP_HUB_MAIL_WAKE, which a timer sends while there are replays. */
void trp_hub_replays_tick(trp_hub_replays_t *replays);

#endif
