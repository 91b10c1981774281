/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The lease for kinds without a store. A node pings all members. With its pong, a member promises to let nobody claim
 * that node's shards for the time of a lease, even if the node goes down. The node may run entities while the members
 * that have promised could win a split, because every side that survives has one of them.
 *
 * A promise ends early if a later node of the same place answers (base/place.h).
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_PEER_LEASE_H
#define TROUPE_ENTITY_PLACEMENT_PEER_LEASE_H

#include "entity/state.h"

/* Pings if that is due. Returns when to call it again. */
uint64_t trp_peer_lease_step(trp_entities_t *entities, uint64_t now);

void trp_peer_lease_on_ping(trp_entities_t *entities, trp_entity_peer_t *peer, uint64_t stamp);
void trp_peer_lease_on_pong(trp_entities_t *entities, trp_entity_peer_t *peer, uint64_t stamp);

/* Notes the strategy that a member announces, which tells whether the database can decide a tie. */
void trp_peer_lease_on_strategy(trp_entities_t *entities, uint64_t uid, trp_quorum_strategy_t strategy);

/* Until then, a member that is down may still run entities. */
uint64_t trp_peer_lease_vacant_until(const trp_entities_t *entities);

/* Begins that wait. With the strategy `lease`, a minority can down members that have renewed each other's leases until now. */
void trp_peer_lease_on_down(trp_entities_t *entities, const trp_entity_peer_t *downed, uint64_t now);
/* A server that leaves may have been the only one to renew a lease, so this node keeps its promises for it. */
void trp_peer_lease_inherit(trp_entities_t *entities, const trp_entity_peer_t *leaver, uint64_t now);
/* Whether only the database can tell if this node has lost a split. It then gives no pong and no shard, or else newcomers
 * would run its entities. */
bool trp_peer_lease_may_have_lost(trp_entities_t *entities);

/* ---- notice ---------------------------------------------------------------------------------- */

/* Tells a node through the database that it is down. Cut off from its peers, it would otherwise keep its shards for as
 * long as it waits out a blackout.
 *
 * A member that wants a shard of a downed node stores a *notice*: a cell with that node's uid. A node looks for its
 * notice while a member is unreachable. If it finds one, it offers no durable kind, and so frees its shards. A node that
 * is too stalled to look does not renew its lease either.
 *
 * Thread rule: the system dispatcher. */

/* Stores a notice for a node that this node has seen go down. */
void trp_down_notice_post(trp_entities_t *entities, uint64_t node, uint64_t now);

/* Looks for this node's notice if that is due. Returns when to call it again. */
uint64_t trp_down_notice_step(trp_entities_t *entities, uint64_t now);

#endif
