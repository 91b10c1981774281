/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tells a node through the database that it is down. Cut off from its peers, it would otherwise keep its shards for as
 * long as it waits out a blackout.
 *
 * A member that wants a shard of a downed node stores a *notice*: a cell with that node's uid. A node looks for its
 * notice while a member is unreachable. If it finds one, it offers no durable kind, and so frees its shards. A node that
 * is too stalled to look does not renew its lease either.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_NOTICE_H
#define TROUPE_ENTITY_PLACEMENT_NOTICE_H

#include "entity/state.h"

/* Stores a notice for a node that this node has seen go down. */
void trp_down_notice_post(trp_entities_t *entities, uint64_t node, uint64_t now);

/* Looks for this node's notice if that is due. Returns when to call it again. */
uint64_t trp_down_notice_step(trp_entities_t *entities, uint64_t now);

#endif
