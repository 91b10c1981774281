/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The replays that a shard actor fetches for its connections.
 *
 *     waiting --there is room--> asked --REPLAY--> sent to the client
 *        ^   '--its client is behind--> resting
 *        '---------each tick: these, and those that have no answer
 *
 * A short request gets a long answer, and after a restart all clients ask at once. So only a few
 * are asked for at a time, which the shard actor's mailbox has room for, and each client is paced. A
 * replay is asked for again for as long as its request is open: a history owner that has died gets a
 * successor.
 *
 * Thread rule: in the shard actor's callbacks. */

#ifndef TROUPE_HUB_HISTORY_REPLAYS_H
#define TROUPE_HUB_HISTORY_REPLAYS_H

#include "hub/history/resume.h"
#include "pubsub/history/history_wire.h"

typedef struct trp_hub_replays {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t by_tag; /* All. */
    trp_list_t waiting;
    trp_list_t asked;
    trp_list_t resting;
    uint32_t asked_len;
    uint64_t last_tag;
} trp_hub_replays_t;

void trp_hub_replays_init(trp_hub_replays_t *replays, troupe_actor_t *self, troupe_hub_t *hub);
void trp_hub_replays_fini(trp_hub_replays_t *replays);

/* A connection's wish. Without memory for it the connection is cut. */
void trp_hub_replays_add(trp_hub_replays_t *replays, troupe_ref_t connection,
                         const trp_hub_resume_t *wish);

/* A history owner's answer. */
void trp_hub_replays_take(trp_hub_replays_t *replays, const trp_history_note_t *answer);

/* For TRP_HUB_MAIL_WAKE, which a timer sends while there are any. */
void trp_hub_replays_tick(trp_hub_replays_t *replays);

#endif
