/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Listing, showing and deleting stored entities, for a program or an operator. A node that stops
 * reads the outbox in the same way. */

#include "actor/api/threads.h"
#include "base/cancel.h"
#include "base/hash.h"
#include "base/number.h"
#include "entity/entities.h"
#include "entity/fence/outbox.h"
#include "entity/fence/rows.h"
#include "entity/kind.h"
#include "entity/state.h"
#include "store/rows.h"

#define INSPECT_PAGE_LEN 256u
#define INSPECT_PAGE_SIZE (256u * 1024u)
/* How often a waiting thread checks whether the node stops. */
#define INSPECT_LOOK_NS (100 * TRP_NS_PER_MS)

typedef struct inspect_walk {
    trp_entities_t *entities;
    uint32_t timeout_ms;
    troupe_stored_fn fn;
    void *user;
} inspect_walk_t;

static troupe_err_t inspect_read(const inspect_walk_t *walk, const troupe_store_query_t *query,
                                 trp_read_t **ret_read)
{
    trp_entities_t *entities = walk->entities;
    trp_writer_t *writer = atomic_load(&entities->writer);
    const uint64_t deadline_ns = trp_clock_now() + trp_clock_from_ms(walk->timeout_ms);
    if (trp_external_is_inside(entities->runtime)) {
        return TROUPE_ETHREAD;
    }
    if (writer == NULL || atomic_load(&entities->is_store_refused) ||
        atomic_load(&entities->store.has_failed)) {
        return writer == NULL ? TROUPE_ENOENT : TROUPE_EUNREACHABLE;
    }
    trp_read_t *read = trp_read_create(query);
    if (read == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_writer_read(writer, 0, read);
    while (
        !trp_latch_wait(&read->answered, trp_min(deadline_ns, trp_clock_now() + INSPECT_LOOK_NS))) {
        const bool is_stopping = atomic_load(&entities->phase) == TRP_ENTITIES_WITHDRAWN;
        if (is_stopping || trp_clock_now() >= deadline_ns) {
            trp_writer_abandon(writer, read);
            return is_stopping ? TROUPE_ESTOPPED : TROUPE_ETIMEOUT;
        }
    }
    *ret_read = read;
    return TROUPE_OK;
}

/* Moves a query past that row. `after` has room for a key and one more byte. */
static troupe_err_t inspect_advance(troupe_store_query_t *query, const troupe_store_row_t *last,
                                    char *after)
{
    const bool has_keys = query->range == TROUPE_STORE_KEYS;
    const troupe_text_t text = has_keys ? last->key : last->name;
    if (query->range == TROUPE_STORE_LOG) {
        query->from.seq = last->seq + 1;
        return TROUPE_OK;
    }
    if (text.size > TROUPE_STORE_KEY_SIZE_MAX) {
        return TROUPE_EBODY;
    }
    memcpy(after, text.data, text.size);
    after[text.size] = '\0';
    *(has_keys ? &query->from.key : &query->from.name) = (troupe_text_t){after, text.size + 1};
    query->from.shard = last->shard;
    return TROUPE_OK;
}

static troupe_err_t inspect_walk(const inspect_walk_t *walk, troupe_store_range_t range,
                                 const troupe_store_row_t *from, troupe_store_op_t op)
{
    char after[TROUPE_STORE_KEY_SIZE_MAX + 1];
    troupe_store_query_t query = {range, *from, INSPECT_PAGE_LEN, INSPECT_PAGE_SIZE};
    troupe_err_t err = TROUPE_OK;
    for (bool is_full = true; is_full && err == TROUPE_OK;) {
        trp_read_t *read = NULL;
        troupe_store_row_t row = {.key = {"", 0}, .name = {"", 0}};
        err = inspect_read(walk, &query, &read);
        if (err != TROUPE_OK) {
            return err;
        }
        err = read->error;
        for (trp_view_t rows = trp_buf_view(&read->rows);
             err == TROUPE_OK && trp_rows_take(&rows, &row);) {
            row.op = op;
            /* A longer key belongs to no entity. Durable topics keep their dead letters under such keys. */
            err = row.key.size <= TROUPE_ENTITY_KEY_SIZE_MAX ? walk->fn(walk->user, &row) : err;
        }
        is_full = read->is_full;
        err = err == TROUPE_OK ? inspect_advance(&query, &row, after) : err;
        trp_read_destroy(read);
    }
    return err;
}

static troupe_err_t inspect_check(const troupe_entity_t *entity, troupe_stored_fn fn)
{
    if (entity->kind == NULL || fn == NULL || (entity->key.data == NULL && entity->key.size > 0)) {
        return TROUPE_EINVAL;
    }
    return entity->key.size <= TROUPE_ENTITY_KEY_SIZE_MAX ? TROUPE_OK : TROUPE_ETOOBIG;
}

troupe_err_t troupe_entity_list(troupe_entity_t prefix, uint32_t timeout_ms, troupe_stored_fn fn,
                                void *user)
{
    TRP_DEFER_CANCEL();
    const troupe_err_t err = inspect_check(&prefix, fn);
    if (err != TROUPE_OK) {
        return err;
    }
    const inspect_walk_t walk = {prefix.kind->entities, timeout_ms, fn, user};
    const troupe_store_row_t from = {.shard = prefix.kind->id,
                                     .seq = prefix.kind->id + TROUPE_KIND_SHARDS - 1,
                                     .name = prefix.key};
    return inspect_walk(&walk, TROUPE_STORE_KEYS, &from, 0);
}

troupe_err_t troupe_entity_show(troupe_entity_t entity, uint32_t timeout_ms, troupe_stored_fn fn,
                                void *user)
{
    TRP_DEFER_CANCEL();
    troupe_err_t err = inspect_check(&entity, fn);
    if (err != TROUPE_OK) {
        return err;
    }
    const inspect_walk_t walk = {entity.kind->entities, timeout_ms, fn, user};
    const troupe_store_row_t from = {.shard = entity.kind->id + trp_shard_of_key(entity.key),
                                     .key = entity.key};
    err = inspect_walk(&walk, TROUPE_STORE_CELLS, &from, TROUPE_STORE_PUT);
    return err == TROUPE_OK ? inspect_walk(&walk, TROUPE_STORE_LOG, &from, TROUPE_STORE_APPEND)
                            : err;
}

troupe_err_t troupe_inbox_entity_delete(troupe_inbox_t *inbox, troupe_entity_t entity,
                                        uint32_t timeout_ms)
{
    troupe_letter_t *reply = NULL;
    const troupe_err_t err =
        entity.kind == NULL
            ? TROUPE_EINVAL
            : troupe_inbox_entity_ask(inbox, entity, entity.kind->entities->delete_type, NULL, 0,
                                      timeout_ms, &reply);
    troupe_letter_free(&reply);
    return err;
}

static bool inspect_wants_topics(trp_entities_t *entities)
{
    bool wants = false;
    pthread_mutex_lock(&entities->mutex);
    TRP_KINDS_FOREACH (kind, entities) {
        wants |= trp_kind_has_topics(kind) && trp_shard_set_len(&kind->wanted) > 0;
    }
    pthread_mutex_unlock(&entities->mutex);
    return wants;
}

troupe_err_t trp_entities_flush_outbox(trp_entities_t *entities, uint32_t timeout_ms,
                                       uint64_t *digest)
{
    const troupe_store_query_t query = {
        TROUPE_STORE_DUE, {.shard = TRP_STORE_OUTBOX_SHARD, .time_ms = 1}, INSPECT_PAGE_LEN, 1};
    trp_writer_t *writer = atomic_load(&entities->writer);
    troupe_store_info_t info;
    trp_read_t *read = NULL;
    if (writer == NULL || !inspect_wants_topics(entities)) {
        return TROUPE_OK;
    }
    trp_writer_info(writer, &info);
    troupe_err_t err =
        info.problem[0] != '\0'
            ? TROUPE_EUNREACHABLE
            : inspect_read(&(inspect_walk_t){entities, .timeout_ms = timeout_ms}, &query, &read);
    if (err != TROUPE_OK) {
        return err;
    }
    troupe_store_row_t cell;
    troupe_text_t topic = {"", 0};
    for (trp_view_t rows = trp_buf_view(&read->rows); trp_rows_take(&rows, &cell);
         topic = cell.key) {
        *digest += trp_hash_stable(cell.name.data, cell.name.size, 0);
        if (cell.key.size <= TROUPE_ENTITY_KEY_SIZE_MAX && !troupe_text_equal(cell.key, topic)) {
            trp_outbox_report(writer, &cell);
        }
    }
    err = read->len > 0 ? TROUPE_EAGAIN : read->error;
    trp_read_destroy(read);
    return err;
}
