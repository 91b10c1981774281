/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts entities: `init`, the saved state, the events after it, and `start`. Their mail waits in their mailboxes
 * meanwhile.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_LOADER_H
#define TROUPE_ENTITY_STATE_LOADER_H

#include "entity/local.h"

/* A new entity's first read. It is made before the entity, so that nothing can fail afterwards. NULL: no memory. */
trp_read_t *trp_loader_prepare(const trp_shard_t *shard, troupe_text_t key);

/* Takes the read over. The entity starts later, outside all callbacks.
 * `is_retry`: its predecessor has failed, so it waits a moment. */
void trp_loader_begin(trp_local_t *local, trp_entity_t *entity, trp_read_t *read, bool is_retry);

void trp_loader_fini(trp_local_t *local);

#endif
