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

void trp_claim_on_claim(trp_entities_t *entities, const trp_entity_peer_t *peer,
                        const trp_control_t *claim);
void trp_claim_on_grant(trp_entities_t *entities, const trp_entity_peer_t *peer,
                        const trp_control_t *grant);

#endif
