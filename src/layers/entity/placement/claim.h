/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Claims the shards that this node wants and does not hold: from the store, or from all other members.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_CLAIM_H
#define TROUPE_ENTITY_PLACEMENT_CLAIM_H

#include "entity/state.h"

/* Starts over, because the offers have changed. */
void trp_claim_reset(troupe_kind_t *kind, uint64_t now);

/* Asks again if shards are missing and that is due. Returns when to call it again. */
uint64_t trp_claim_step(troupe_kind_t *kind, uint64_t now);

/* Frees shards in the store, behind all that their entities have written. ENOMEM. */
troupe_err_t trp_claim_release(troupe_kind_t *kind, const trp_shard_set_t *shards);

void trp_claim_on_claim(trp_entities_t *entities, const trp_entity_peer_t *peer, const trp_control_t *claim);
void trp_claim_on_grant(trp_entities_t *entities, const trp_entity_peer_t *peer, const trp_control_t *grant);

/* ---- proof ----------------------------------------------------------------------------------- */

/* Checks that all members write to one live database. Each database would give out every shard, so only the oldest
 * member's database counts. A node with another database runs no durable kind until an older member vouches for it.
 * Otherwise it would take over with stale data when the oldest member restarts.
 *
 * A copy has the id of its original. So a node sends its writer's turn to the oldest member that writes, and that member
 * looks for the turn in its own database. A node offers no durable kind before the first proof, and asks again every
 * few seconds, because a failover can leave two primaries. A database that has gone back may be a copy, so the node then
 * needs a new proof before it offers a durable kind again.
 *
 * Until a node is admitted, every member that has offered a durable kind counts as older. If none of these members reaches
 * its database, the node looks for their last writes in its own (fence/loss/recheck.h).
 *
 * Thread rule: the system dispatcher. */

/* Returns when to look again. */
uint64_t trp_proof_step(trp_entities_t *entities, uint64_t now);

void trp_proof_on_challenge(trp_entities_t *entities, trp_entity_peer_t *peer, const trp_control_t *challenge);
void trp_proof_on_proof(trp_entities_t *entities, const trp_entity_peer_t *peer, const trp_control_t *answer);

#endif
