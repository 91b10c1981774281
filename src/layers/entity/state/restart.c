/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/state/restart.h"

#include "entity/fence/rows.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"

constexpr size_t RESTART_ROW_SIZE_MAX = 1024;

/* The shard itself starts a singleton, and a durable topic has timers of its own. */
static bool restart_applies(const trp_entity_t *entity)
{
    const trp_kind_config_t *config = trp_entity_config(entity);
    return config->options.is_durable && !config->options.is_singleton && config->extension.on_cell == nullptr;
}

static troupe_store_row_t restart_row(const trp_entity_t *entity, troupe_store_op_t op)
{
    static const char key[TROUPE_ENTITY_KEY_SIZE_MAX + 1];
    const uint64_t time_ms = op == TROUPE_STORE_PUT ? TRP_RESTART_DUE_MS : 0;
    return (troupe_store_row_t){.op = op,
                                .shard = trp_entity_config(entity)->kind->id + entity->shard->number,
                                .key = {.data = key, .size = sizeof(key)},
                                .name = trp_entity_key(entity),
                                .time_ms = time_ms};
}

troupe_err_t trp_restart_note_consumer(trp_entity_t *entity)
{
    trp_entity_extra_t *extra = trp_entity_extra(entity);
    if (extra == nullptr) {
        return TROUPE_ENOMEM;
    }

    /* The cell that has started this entity may have been removed since it was read, so each instance stores it. */
    if (!extra->is_consumer && !entity->is_deleted && restart_applies(entity)) {
        troupe_store_row_t row = restart_row(entity, TROUPE_STORE_PUT);
        TROUPE_TRY(trp_transaction_write(entity, &row));
    }

    extra->is_consumer = true;
    return TROUPE_OK;
}

/* An entity that has failed may have left a cell of which this instance knows nothing. */
troupe_err_t trp_restart_delete(trp_entity_t *entity)
{
    if (!restart_applies(entity)) {
        return TROUPE_OK;
    }

    troupe_store_row_t row = restart_row(entity, TROUPE_STORE_DELETE);
    return trp_transaction_write(entity, &row);
}

void trp_restart_cancel(const trp_entity_t *entity)
{
    const trp_entity_extra_t *extra = entity->extra;
    const bool has_cell = extra != nullptr && (extra->is_consumer || extra->was_consumer);
    if (!has_cell || !restart_applies(entity)) {
        return;
    }

    /* A move may have stopped the entity before its shard opened again. */
    if (entity->is_deleted || extra->must_restart) {
        return;
    }

    uint8_t bytes[RESTART_ROW_SIZE_MAX];
    trp_buf_t rows = trp_buf_fixed(bytes, sizeof(bytes));
    const troupe_store_row_t row = restart_row(entity, TROUPE_STORE_DELETE);
    trp_writer_t *writer = atomic_load(&trp_entity_config(entity)->kind->entities->writer);
    uint64_t position = 0;
    if (trp_rows_add(&rows, &row) == TROUPE_OK) {
        (void)trp_writer_append(writer, entity->cell->dispatcher->index, entity->cell->id, entity->shard->generation,
                                trp_buf_view(&rows), &position);
    }
}
