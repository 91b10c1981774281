/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Restart cells, by which a shard's next owner learns which durable entities were consuming. An entry of a durable topic
 * starts no entity, so after a crash nothing else would start them.
 *
 * The cell is always due, so a shard that opens finds it with its timers. Its name is the entity's key. Its own key is
 * longer than any entity's, so no entity loads it and no listing shows it.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_RESTART_H
#define TROUPE_ENTITY_STATE_RESTART_H

#include "entity/local.h"

constexpr uint64_t TRP_RESTART_DUE_MS = 1; /* This is earlier than every timer. */

/* The side key of a durable topic has the same size, but begins with the topic's name. */
static inline bool trp_cell_is_restart(const troupe_store_row_t *row)
{
    return row->time_ms == TRP_RESTART_DUE_MS && row->key.size == TROUPE_ENTITY_KEY_SIZE_MAX + 1 &&
           row->key.data[0] == '\0';
}

/* Notes that the entity spawns a worker, and stores its cell in the running transaction. ENOMEM, ETOOBIG. */
troupe_err_t trp_restart_note_consumer(trp_entity_t *entity);

/* Removes the cell in the transaction that deletes the entity. */
troupe_err_t trp_restart_delete(trp_entity_t *entity);

/* Removes the cell of an entity that has ended for good. If that fails, the entity starts once more than it needs to. */
void trp_restart_cancel(const trp_entity_t *entity);

#endif
