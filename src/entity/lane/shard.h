/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shard on the dispatcher that runs it.
 *
 *     absent --held--> (restoring) --> open --closing--> closing --no entity is left--> absent
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_LANE_SHARD_H
#define TROUPE_ENTITY_LANE_SHARD_H

#include "entity/mail/envelope.h"

void trp_shard_init(trp_shard_t *shard, trp_kind_lane_t *lane, uint32_t number);

/* A task with a kind's index: opens and closes the shards of its lane, as the kind's sets say. */
void trp_shards_follow(trp_dispatcher_t *d, void *payload, size_t size);

/* Takes over an envelope with TRP_OP_DELIVER, and delivers or returns it. */
void trp_shard_take(trp_local_t *local, trp_envelope_view_t *envelope);

#endif
