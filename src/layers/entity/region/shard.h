/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shard on the dispatcher that runs it.
 *
 *     absent --held--> (restoring) --> open --closing--> closing --no entity is left--> absent
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_REGION_SHARD_H
#define TROUPE_ENTITY_REGION_SHARD_H

#include "entity/mail/keyed_message.h"

void trp_shard_init(trp_shard_t *shard, trp_kind_region_t *region, uint32_t number);

/* A task with a kind's index: opens and closes the shards of its region, as the kind's sets say. */
void trp_shards_follow(trp_dispatcher_t *d, void *payload, size_t size);

/* The running entity of a key, if the ticket is valid and its mailbox is plain. NULL: the mail needs trp_shard_take. */
troupe_actor_t *trp_shard_find(trp_local_t *local, uint64_t ticket, uint32_t number, troupe_text_t key);

/* The hook `prefetch`. */
void trp_shard_prefetch(trp_dispatcher_t *d, trp_message_t *const *messages, uint32_t len);

/* Takes over a keyed message with TRP_OP_DELIVER, and delivers or returns it. */
void trp_shard_take(trp_local_t *local, trp_keyed_message_view_t *keyed);

#endif
