/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Offering a kind. The *front* is the actor that makes the offer. It has a child on each dispatcher that runs entities,
 * the *host* of a region, whose children the entities are.
 *
 *     front --+-- host on dispatcher 0 -- entities
 *             `-- host on dispatcher 1 -- entities
 *
 * Thread rule: each function says. */

#ifndef TROUPE_ENTITY_REGION_HOST_H
#define TROUPE_ENTITY_REGION_HOST_H

#include "entity/local.h"

/* Checks and copies the options. `extension` may be NULL. The errors of troupe_kind_offer. Any thread. */
troupe_err_t trp_host_configure(trp_entities_t *entities, const troupe_kind_options_t *options,
                                const trp_kind_extension_t *extension, const trp_kind_config_t **ret_config);

/* Makes the calling actor the kind's front. EEXIST: it has one; the errors of troupe_spawn. */
troupe_err_t trp_host_offer(troupe_actor_t *front, const trp_kind_config_t *config);

/* Ends the offer, if the calling actor has made it. Call it in `stop`, or when `init` fails. */
void trp_host_withdraw(troupe_actor_t *front, const trp_kind_config_t *config);

/* troupe_kind_offer with an extension. */
troupe_err_t trp_host_spawn_front(troupe_node_t *node, const troupe_kind_options_t *options,
                                  const trp_kind_extension_t *extension, troupe_kind_t **ret_kind);

/* Frees a dispatcher's regions, after its actors have ended. */
void trp_host_fini(trp_local_t *local);

#endif
