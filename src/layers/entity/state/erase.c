/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/state/erase.h"

#include "actor/api/mailbox.h"
#include "actor/api/send.h"
#include "base/number.h"
#include "entity/fence/rows.h"
#include "entity/state/lease.h"
#include "entity/state/stored.h"
#include "entity/state/transaction.h"

constexpr uint32_t ERASE_PAGE_LEN = 2000;
constexpr size_t ERASE_PAGE_SIZE = 1024u * 1024u;

static void erase_on_page(trp_dispatcher_t *d, trp_read_t *read);

static troupe_err_t erase_read(trp_entity_t *entity, troupe_ref_t asker, troupe_store_query_t query)
{
    troupe_kind_t *kind = trp_entity_config(entity)->kind;
    query.from.shard = kind->id + entity->shard->number;
    query.from.key = trp_entity_key(entity);
    query.len_max = entity->has_started ? 1 : ERASE_PAGE_LEN;
    query.size_max = ERASE_PAGE_SIZE;

    trp_read_t *read = trp_read_create(&query);
    if (read == nullptr) {
        return TROUPE_ENOMEM;
    }

    read->done = erase_on_page;
    read->owner = entity->cell->id;
    read->asker = asker;
    trp_writer_read(atomic_load(&kind->entities->writer), entity->cell->dispatcher->index, read);
    return TROUPE_OK;
}

static troupe_err_t erase_finish(troupe_actor_t *self, troupe_ref_t asker)
{
    TROUPE_TRY(troupe_entity_delete(self));
    return troupe_tell(self, asker, TROUPE_TYPE_BYTES, nullptr, 0);
}

/* The log comes first, for its last number. The state is deleted last, so the entity never loads with a part of its data. */
static troupe_err_t erase_take_rows(trp_entity_t *entity, const trp_read_t *read)
{
    TROUPE_TRY(read->error);

    troupe_store_row_t row = {};
    for (trp_view_t rows = trp_buf_view(&read->rows); trp_rows_take(&rows, &row);) {
        if (row.name.size == 0) {
            entity->seq = trp_max(entity->seq, row.seq);
        } else {
            TROUPE_TRY(trp_transaction_write(
                entity, &(troupe_store_row_t){.op = TROUPE_STORE_DELETE, .key = row.key, .name = row.name}));
        }
    }

    const bool has_cells = read->query.range == TROUPE_STORE_CELLS;
    if (read->is_full || !has_cells) {
        /* The next page of cells lacks those that were deleted. */
        troupe_store_query_t next = {.range = TROUPE_STORE_CELLS, .from.name.data = ""};
        if (has_cells) {
            next.from.name.size = 1; /* It begins behind the state, which has no name. */
        } else if (read->is_full) {
            next = (troupe_store_query_t){.range = TROUPE_STORE_LOG, .from.seq = row.seq + 1};
        }

        trp_transaction_settle(entity->cell->dispatcher, entity->cell);
        return erase_read(entity, read->asker, next);
    }

    trp_cell_set_loading(entity->cell, false);
    atomic_fetch_sub(&trp_entity_config(entity)->kind->loading, 1);
    entity->is_deleted = false;
    entity->has_started = true;
    return erase_finish(entity->cell, read->asker);
}

static void erase_take_page(troupe_actor_t *self, void *context)
{
    const trp_read_t *read = context;
    trp_entity_t *entity = trp_entity_of(self);
    troupe_err_t err = TROUPE_OK;
    if (entity->has_started) {
        err = erase_finish(self, read->asker);
    } else {
        err = erase_take_rows(entity, read);
    }

    if (err != TROUPE_OK) {
        trp_stored_report(entity, "delete", entity->seq, err);
        trp_ask_reply_fail(self->dispatcher, read->asker, err);
        trp_fail(self->dispatcher, self, err);
    }
}

static bool erase_is_ending(const troupe_actor_t *cell)
{
    return cell == nullptr || (cell->flags & TRP_CELL_STOPPING) != 0 || trp_entity_of(cell)->has_failed;
}

static void erase_on_page(trp_dispatcher_t *d, trp_read_t *read)
{
    troupe_actor_t *cell = trp_cell_find(d, read->owner);
    if (erase_is_ending(cell) || trp_shard_is_lost(trp_local_of(d), trp_entity_of(cell)->shard)) {
        trp_ask_reply_fail(d, read->asker, TROUPE_EBUSY);
    } else {
        trp_activation_call(d, cell, false, erase_take_page, read);
    }
    trp_read_destroy(read);
}

/* This may run inside another actor's callback, so even an entity that runs is deleted only after a read. */
void trp_erase_take(trp_local_t *local, trp_entity_t *entity, trp_message_t *request)
{
    trp_dispatcher_t *d = local->d;
    const trp_kind_config_t *config = trp_entity_config(entity);
    const troupe_ref_t asker = trp_message_sender(d, request);
    trp_balance_take(d, TRP_USER);
    trp_message_free(&d->pool, request);

    troupe_err_t err = TROUPE_OK;
    if (!config->options.is_durable || config->extension.on_cell != nullptr) {
        err = TROUPE_EPERM;
    } else if (erase_is_ending(entity->cell) || entity->is_deleted) {
        err = TROUPE_EBUSY;
    } else {
        err = erase_read(entity, asker, (troupe_store_query_t){.range = TROUPE_STORE_LOG});
        entity->is_deleted = err == TROUPE_OK && !entity->has_started;
    }

    if (err != TROUPE_OK) {
        trp_ask_reply_fail(d, asker, err);
    }
}
