/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/state/guard.h"

#include "entity/fence/rows.h"
#include "entity/state/stored.h"

#define GUARD_TRIES_MAX 3u
/* After this time, a quarantined entity gets another try, because the program may have been fixed. */
#define GUARD_PAUSE_MS 900000u
#define GUARD_NEVER_MS (UINT64_C(1) << 61)
#define GUARD_ROW_SIZE_MAX 512u

static bool guard_applies(const trp_entity_t *entity)
{
    const trp_kind_config_t *config = trp_entity_config(entity);
    return config->options.is_durable && config->extension.on_cell == NULL;
}

void trp_guard_want(trp_entity_t *entity)
{
    if (guard_applies(entity) && trp_entity_extra(entity) != NULL) {
        entity->extra->guard = TRP_GUARD_WANTED;
    }
}

/* Writes the guard outside the entity's transactions, which a failure would discard. A count of 0 removes the cell. */
static troupe_err_t guard_write(const trp_entity_t *entity, uint64_t tries)
{
    uint8_t bytes[GUARD_ROW_SIZE_MAX];
    trp_buf_t rows = trp_buf_fixed(bytes, sizeof(bytes));
    const troupe_kind_t *kind = trp_entity_config(entity)->kind;
    const troupe_store_row_t row = {.op = tries > 0 ? TROUPE_STORE_PUT : TROUPE_STORE_DELETE,
                                    .shard = kind->id + entity->shard->number,
                                    .key = trp_entity_key(entity),
                                    .name = {TRP_GUARD_NAME, sizeof(TRP_GUARD_NAME) - 1},
                                    .seq = tries,
                                    .time_ms = GUARD_NEVER_MS,
                                    .version = trp_clock_wall_ms()};
    uint64_t position = 0;
    TROUPE_TRY(trp_rows_add(&rows, &row));
    return trp_writer_append(atomic_load(&kind->entities->writer), entity->cell->dispatcher->index,
                             entity->cell->id, entity->shard->generation, trp_buf_view(&rows),
                             &position);
}

static troupe_err_t guard_suspect(trp_entity_t *entity, const troupe_store_row_t *guard)
{
    trp_entities_t *entities = trp_entity_config(entity)->kind->entities;
    const uint64_t resumed_ms = atomic_load(&entities->resumed_ms);
    /* The wall clock may have been set back since either time. */
    const uint64_t now_ms = trp_clock_wall_ms();
    if (guard->seq >= GUARD_TRIES_MAX && now_ms - guard->version < GUARD_PAUSE_MS &&
        (guard->version >= resumed_ms || resumed_ms > now_ms)) {
        trp_stored_log(
            entity, TROUPE_LOG_ERROR, "entity.quarantined",
            "its last starts have crashed the process; it gets a new try after 15 minutes, "
            "or after `troupe resume entities`");
        return TROUPE_EFAILED;
    }
    if (trp_entity_extra(entity) == NULL) {
        return TROUPE_ENOMEM;
    }
    if (atomic_exchange(&entities->has_suspect, true)) {
        return TROUPE_EBUSY;
    }
    entity->extra->guard = TRP_GUARD_SUSPECT;
    trp_stored_log(entity, TROUPE_LOG_WARN, "entity.suspect",
                   "a process has ended while it started this entity");
    return TROUPE_OK;
}

troupe_err_t trp_guard_check(trp_entity_t *entity, const trp_read_t *read)
{
    const trp_guard_state_t state = entity->extra != NULL ? entity->extra->guard : TRP_GUARD_NONE;
    trp_view_t rows = trp_buf_view(&read->rows);
    troupe_store_row_t row = {0};
    bool is_found = false;
    troupe_err_t err = TROUPE_OK;
    if (state > TRP_GUARD_WANTED || read->error != TROUPE_OK ||
        read->query.range != TROUPE_STORE_CELLS || !guard_applies(entity)) {
        return TROUPE_OK;
    }
    while (!is_found && trp_rows_take(&rows, &row)) {
        is_found = trp_cell_is_guard(&row);
    }
    if (is_found) {
        err = guard_suspect(entity, &row);
    } else if (state == TRP_GUARD_WANTED && !read->is_full) {
        entity->extra->guard = TRP_GUARD_STORED;
    } else {
        return TROUPE_OK;
    }
    TROUPE_TRY(err);
    TROUPE_TRY(guard_write(entity, is_found ? row.seq + 1 : 1));
    return TROUPE_EAGAIN;
}

/* If the removal is lost, the entity is a suspect once. */
void trp_guard_release(trp_entity_t *entity)
{
    if (entity->extra == NULL || entity->extra->guard <= TRP_GUARD_WANTED) {
        return;
    }
    (void)!guard_write(entity, 0);
    if (entity->extra->guard == TRP_GUARD_SUSPECT) {
        atomic_store(&trp_entity_config(entity)->kind->entities->has_suspect, false);
    }
    entity->extra->guard = TRP_GUARD_NONE;
}
