/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Each table is a treap of immutable rows. A transaction lists the rows that it adds or removes, so it can be undone.
 *
 *     table     ordered by                 other fields
 *     writers   shard: the writer's id     seq: turn, version: node
 *     shards    shard                      seq: epoch, version: writer
 *     log       shard, key, seq            all
 *     cells     shard, key, name           all
 *     due       shard, time, key, name     seq, version */

#include "testkit/store/memory_store.h"

#include <string.h>

#include "base/hash.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"
#include "base/view.h"
#include "store/rows.h"

typedef enum memory_table {
    MEMORY_WRITERS,
    MEMORY_SHARDS,
    MEMORY_LOG,
    MEMORY_CELLS,
    MEMORY_DUE,
    MEMORY_TABLES_LEN,
} memory_table_t;

typedef struct memory_node memory_node_t;
struct memory_node {
    memory_node_t *children[2];
    memory_node_t *changed_before; /* The transaction's list, newest first. */
    uint64_t priority;
    memory_table_t table;
    bool is_added; /* By the last transaction. */
    bool is_removed;
    troupe_store_row_t row;
    char bytes[]; /* The bytes of the row's texts. */
};

typedef struct memory_store {
    troupe_store_t base;
    uint64_t id;
    uint64_t nodes_created;
    memory_node_t *roots[MEMORY_TABLES_LEN];
    memory_node_t *changed; /* By the last transaction. */
} memory_store_t;

/* ---- treaps ---------------------------------------------------------------------------------- */

static int memory_compare_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static int memory_compare_texts(troupe_text_t a, troupe_text_t b)
{
    return trp_view_compare(trp_view_make(a.data, a.size), trp_view_make(b.data, b.size));
}

static int memory_compare(const memory_node_t *node, const troupe_store_row_t *row)
{
    int order = memory_compare_numbers(node->row.shard, row->shard);
    if (order != 0 || node->table == MEMORY_WRITERS || node->table == MEMORY_SHARDS) {
        return order;
    }
    if (node->table == MEMORY_DUE && node->row.time_ms != row->time_ms) {
        return memory_compare_numbers(node->row.time_ms, row->time_ms);
    }

    order = memory_compare_texts(node->row.key, row->key);
    if (order != 0) {
        return order;
    }
    if (node->table == MEMORY_LOG) {
        return memory_compare_numbers(node->row.seq, row->seq);
    }

    return memory_compare_texts(node->row.name, row->name);
}

/* The first node above the row, or else the equal one if `takes_equal` is set. */
static memory_node_t *memory_seek(memory_node_t *node, const troupe_store_row_t *row, bool takes_equal)
{
    memory_node_t *above = nullptr;
    while (node != nullptr) {
        int order = memory_compare(node, row);
        if (order == 0 && takes_equal) {
            return node;
        }
        if (order > 0) {
            above = node;
        }
        node = node->children[order <= 0];
    }

    return above;
}

static memory_node_t *memory_find(const memory_store_t *self, memory_table_t table, const troupe_store_row_t *row)
{
    memory_node_t *node = memory_seek(self->roots[table], row, true);
    if (node == nullptr || memory_compare(node, row) != 0) {
        return nullptr;
    }
    return node;
}

static void memory_link(memory_store_t *self, memory_node_t *node)
{
    memory_node_t **place = &self->roots[node->table];
    while (*place != nullptr && (*place)->priority > node->priority) {
        place = &(*place)->children[memory_compare(*place, &node->row) < 0];
    }

    /* The subtree that was there is split into the node's two children. */
    memory_node_t **ends[2] = {&node->children[0], &node->children[1]};
    for (memory_node_t *rest = *place; rest != nullptr;) {
        bool side = memory_compare(rest, &node->row) > 0;
        *ends[side] = rest;
        ends[side] = &rest->children[!side];
        rest = rest->children[!side];
    }

    *ends[0] = nullptr;
    *ends[1] = nullptr;
    *place = node;
}

static void memory_unlink(memory_store_t *self, const memory_node_t *node)
{
    memory_node_t **place = &self->roots[node->table];
    while (*place != node) {
        place = &(*place)->children[memory_compare(*place, &node->row) < 0];
    }

    /* The node's two children are merged in its place. */
    memory_node_t *rests[2] = {node->children[0], node->children[1]};
    while (rests[0] != nullptr && rests[1] != nullptr) {
        bool side = rests[1]->priority > rests[0]->priority;
        *place = rests[side];
        place = &rests[side]->children[!side];
        rests[side] = *place;
    }

    *place = rests[0] != nullptr ? rests[0] : rests[1];
}

/* ---- transactions ---------------------------------------------------------------------------- */

/* Begins a transaction. The last one can no longer be undone. */
static void memory_begin(memory_store_t *self)
{
    while (self->changed != nullptr) {
        memory_node_t *node = self->changed;
        self->changed = node->changed_before;
        node->is_added = false;
        if (node->is_removed) {
            trp_free(node);
        }
    }
}

void trp_memory_store_roll_back(troupe_store_t *store)
{
    memory_store_t *self = (memory_store_t *)store;
    while (self->changed != nullptr) {
        memory_node_t *node = self->changed;
        self->changed = node->changed_before;
        if (!node->is_added) {
            node->is_removed = false;
            memory_link(self, node);
            continue;
        }

        if (!node->is_removed) {
            memory_unlink(self, node);
        }

        trp_free(node);
    }
}

/* Ends a transaction, and undoes it after an error. */
static troupe_err_t memory_finish(memory_store_t *self, troupe_err_t err)
{
    if (err == TROUPE_OK) {
        return TROUPE_OK;
    }

    trp_memory_store_roll_back(&self->base);
    if (err == TROUPE_EBODY) {
        trp_text_copy(self->base.problem, sizeof(self->base.problem), "the log has that row already");
    } else {
        trp_text_copy(self->base.problem, sizeof(self->base.problem), troupe_err_text(err));
    }
    return err;
}

/* `node` may be NULL. */
static void memory_remove(memory_store_t *self, memory_node_t *node)
{
    if (node == nullptr) {
        return;
    }

    memory_unlink(self, node);
    node->is_removed = true;
    if (!node->is_added) {
        node->changed_before = self->changed;
        self->changed = node;
    }
}

/* Adds a copy of the row, in place of an equal one. */
static troupe_err_t memory_put(memory_store_t *self, memory_table_t table, troupe_store_row_t row)
{
    memory_node_t *node = trp_alloc(sizeof(*node) + row.key.size + row.name.size + row.type.size + row.body.size);
    if (node == nullptr) {
        return TROUPE_ENOMEM;
    }

    memory_remove(self, memory_find(self, table, &row));
    row.op = 0;
    self->nodes_created++;
    *node = (memory_node_t){.changed_before = self->changed,
                            .priority = trp_hash_u64(self->nodes_created),
                            .table = table,
                            .is_added = true,
                            .row = row};

    troupe_text_t *texts[] = {&node->row.key, &node->row.name, &node->row.type, &node->row.body};
    char *at = node->bytes;
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        if (texts[i]->size > 0) {
            memcpy(at, texts[i]->data, texts[i]->size);
        }
        texts[i]->data = at;
        at += texts[i]->size;
    }

    self->changed = node;
    memory_link(self, node);
    return TROUPE_OK;
}

/* ---- writers and shards ---------------------------------------------------------------------- */

static memory_node_t *memory_find_id(const memory_store_t *self, memory_table_t table, uint64_t id)
{
    return memory_find(self, table, &(troupe_store_row_t){.shard = id});
}

static troupe_err_t memory_put_id(memory_store_t *self, memory_table_t table, uint64_t id, uint64_t seq,
                                  uint64_t version)
{
    return memory_put(self, table, (troupe_store_row_t){.shard = id, .seq = seq, .version = version});
}

static troupe_err_t memory_refuse(memory_store_t *self)
{
    trp_text_copy(self->base.problem, sizeof(self->base.problem), "the writer has another turn, or was ended");
    return TROUPE_EREFUSED;
}

static troupe_err_t memory_open(troupe_store_t *store, uint64_t writer, uint64_t node, uint64_t *ret_id)
{
    memory_store_t *self = (memory_store_t *)store;
    memory_begin(self);
    troupe_err_t err = memory_put_id(self, MEMORY_WRITERS, writer, 1, node);
    if (err == TROUPE_OK) {
        *ret_id = self->id;
    }
    return memory_finish(self, err);
}

static troupe_err_t memory_end(troupe_store_t *store, uint64_t writer, uint64_t turn)
{
    memory_store_t *self = (memory_store_t *)store;
    memory_node_t *node = memory_find_id(self, MEMORY_WRITERS, writer);
    if (node == nullptr) {
        return TROUPE_OK;
    }
    if (node->row.seq != turn) {
        return memory_refuse(self);
    }

    memory_begin(self);
    memory_remove(self, node);
    return TROUPE_OK;
}

/* In order. Simulations spend much of their time here, so this does not seek each row from the root. */
/* NOLINTNEXTLINE(misc-no-recursion): as deep as the treap. */
static void memory_visit(const memory_node_t *at, uint64_t first, uint64_t len,
                         void (*visit)(void *context, uint64_t, uint64_t, uint64_t), void *context)
{
    while (at != nullptr) {
        bool is_below = at->row.shard < first;
        bool is_inside = !is_below && at->row.shard - first < len;
        if (is_inside) {
            memory_visit(at->children[0], first, len, visit, context);
            visit(context, at->row.shard, at->row.version, at->row.seq);
        }
        at = at->children[is_below || is_inside];
    }
}

static troupe_err_t memory_look(troupe_store_t *store, uint64_t first, uint64_t len,
                                const troupe_store_visitor_t *visitor)
{
    const memory_store_t *self = (memory_store_t *)store;
    memory_visit(self->roots[MEMORY_WRITERS], 0, UINT64_MAX, visitor->writer, visitor->context);
    memory_visit(self->roots[MEMORY_SHARDS], first, len, visitor->shard, visitor->context);
    return TROUPE_OK;
}

/* ---- commit ---------------------------------------------------------------------------------- */

static troupe_err_t memory_change_cell(memory_store_t *self, troupe_store_row_t row)
{
    memory_node_t *old = memory_find(self, MEMORY_CELLS, &row);
    if (old != nullptr) {
        memory_remove(self, memory_find(self, MEMORY_DUE, &old->row));
        memory_remove(self, old);
    }

    if (row.op == TROUPE_STORE_DELETE) {
        return TROUPE_OK;
    }

    TROUPE_TRY(memory_put(self, MEMORY_CELLS, row));
    if (row.time_ms == 0) {
        return TROUPE_OK;
    }

    row.type = (troupe_text_t){};
    row.body = (troupe_text_t){};
    return memory_put(self, MEMORY_DUE, row);
}

static troupe_err_t memory_change_shard(memory_store_t *self, uint64_t writer, const troupe_store_row_t *row)
{
    const memory_node_t *shard = memory_find_id(self, MEMORY_SHARDS, row->shard);
    const uint64_t owner = shard != nullptr ? shard->row.version : 0;
    const uint64_t epoch = shard != nullptr ? shard->row.seq : 0;

    if (row->op == TROUPE_STORE_FREE) {
        if (owner != writer) {
            return TROUPE_OK;
        }
        return memory_put_id(self, MEMORY_SHARDS, row->shard, epoch, 0);
    }

    bool wins = epoch == row->seq && memory_find_id(self, MEMORY_WRITERS, owner) == nullptr;
    if (!wins) {
        return TROUPE_OK;
    }

    const uint64_t next = row->time_ms > epoch ? row->time_ms : epoch + 1;
    return memory_put_id(self, MEMORY_SHARDS, row->shard, next, writer);
}

static troupe_err_t memory_append(memory_store_t *self, troupe_store_row_t row)
{
    row.name = troupe_text_from("");
    if (memory_find(self, MEMORY_LOG, &row) != nullptr) {
        return TROUPE_EBODY;
    }
    return memory_put(self, MEMORY_LOG, row);
}

static troupe_err_t memory_change(memory_store_t *self, uint64_t writer, const troupe_store_row_t *row)
{
    switch (row->op) {
    case TROUPE_STORE_APPEND:
        return memory_append(self, *row);
    case TROUPE_STORE_PUT:
    case TROUPE_STORE_DELETE:
        return memory_change_cell(self, *row);
    case TROUPE_STORE_CLAIM:
    case TROUPE_STORE_FREE:
        return memory_change_shard(self, writer, row);
    case TROUPE_STORE_TRIM: /* After all appends. */
        break;
    }

    return TROUPE_OK;
}

static void memory_trim(memory_store_t *self, const troupe_store_row_t *row)
{
    const troupe_store_row_t start = {.shard = row->shard, .key = row->key};
    memory_node_t *node = memory_seek(self->roots[MEMORY_LOG], &start, true);
    while (node != nullptr && memory_compare(node, row) <= 0) {
        memory_remove(self, node);
        node = memory_seek(self->roots[MEMORY_LOG], &start, true);
    }
}

static bool memory_lacks_outbox_cell(const memory_store_t *self, const troupe_store_batch_t *batch)
{
    for (size_t i = 0; i < batch->len; i++) {
        if (trp_store_row_drains_outbox(&batch->rows[i]) &&
            memory_find(self, MEMORY_CELLS, &batch->rows[i]) == nullptr) {
            return true;
        }
    }
    return false;
}

static troupe_err_t memory_commit(troupe_store_t *store, const troupe_store_batch_t *batch, uint64_t *ret_turn)
{
    memory_store_t *self = (memory_store_t *)store;
    const memory_node_t *writer = memory_find_id(self, MEMORY_WRITERS, batch->writer);
    if (writer == nullptr || writer->row.seq != batch->turn || memory_lacks_outbox_cell(self, batch)) {
        *ret_turn = writer != nullptr ? writer->row.seq : 0;
        return memory_refuse(self);
    }

    memory_begin(self);
    troupe_err_t err = memory_put_id(self, MEMORY_WRITERS, batch->writer, batch->turn + 1, writer->row.version);
    for (size_t i = 0; i < batch->len && err == TROUPE_OK; i++) {
        err = memory_change(self, batch->writer, &batch->rows[i]);
    }

    for (size_t i = 0; i < batch->len && err == TROUPE_OK; i++) {
        if (batch->rows[i].op == TROUPE_STORE_TRIM) {
            memory_trim(self, &batch->rows[i]);
        }
    }

    return memory_finish(self, err);
}

static troupe_err_t memory_swap(troupe_store_t *store, const troupe_store_row_t *cell, uint64_t seq)
{
    memory_store_t *self = (memory_store_t *)store;
    const memory_node_t *old = memory_find(self, MEMORY_CELLS, cell);
    memory_begin(self);

    const uint64_t old_seq = old != nullptr ? old->row.seq : 0;
    if (old_seq != seq) {
        return memory_finish(self, TROUPE_EREFUSED);
    }
    return memory_finish(self, memory_change_cell(self, *cell));
}

/* ---- read ------------------------------------------------------------------------------------ */

/* `node` may be NULL. */
static bool memory_has_key(const memory_node_t *node, const troupe_store_row_t *row)
{
    return node != nullptr && node->row.shard == row->shard && troupe_text_equal(node->row.key, row->key);
}

/* The first row of the log or the cells that has this key or, with `is_after`, a later one. NULL: there is none. */
static const troupe_store_row_t *memory_next_key(const memory_store_t *self, troupe_store_row_t from, bool is_after)
{
    const memory_node_t *first = nullptr;
    for (memory_table_t table = MEMORY_LOG; table <= MEMORY_CELLS; table++) {
        const memory_node_t *at = memory_seek(self->roots[table], &from, true);
        while (is_after && memory_has_key(at, &from)) {
            at = memory_seek(self->roots[table], &at->row, false);
        }
        if (at != nullptr && (first == nullptr || memory_compare(first, &at->row) > 0)) {
            first = at;
        }
    }

    return first != nullptr ? &first->row : nullptr;
}

static bool memory_has_prefix(troupe_text_t key, troupe_text_t prefix)
{
    return key.size >= prefix.size && troupe_text_equal((troupe_text_t){.data = key.data, .size = prefix.size}, prefix);
}

static void memory_read_all(const memory_store_t *self, const troupe_store_query_t *query, size_t index,
                            troupe_store_row_fn fn, void *context)
{
    const memory_table_t table = query->range == TROUPE_STORE_ALL_CELLS ? MEMORY_CELLS : MEMORY_LOG;
    memory_node_t *root = self->roots[table];
    const troupe_store_row_t from = {.shard = query->from.shard, .key = query->from.key};
    const memory_node_t *at = memory_seek(root, &from, true);

    size_t rows = 0;
    size_t size = 0;
    while (rows < query->len_max && size < query->size_max) {
        if (at == nullptr || at->row.shard > query->from.seq) {
            break;
        }

        if (memory_has_prefix(at->row.key, query->from.name)) {
            fn(context, index, &at->row);
            size += at->row.body.size;
            rows++;
        }
        at = memory_seek(root, &at->row, false);
    }
}

static void memory_read_keys(const memory_store_t *self, const troupe_store_query_t *query, size_t index,
                             troupe_store_row_fn fn, void *context)
{
    const troupe_text_t prefix = query->from.name;
    troupe_store_row_t row = {.shard = query->from.shard, .key = query->from.key};
    const troupe_store_row_t *at = memory_next_key(self, row, false);
    for (size_t rows = 0; rows < query->len_max && at != nullptr && at->shard <= query->from.seq;) {
        row = (troupe_store_row_t){.shard = at->shard, .key = at->key};
        if (memory_has_prefix(row.key, prefix)) {
            fn(context, index, &row);
            rows++;
        }
        at = memory_next_key(self, row, true);
    }
}

/* Reads the cells or the log of one key, or the due cells of one shard. */
static void memory_read_range(const memory_store_t *self, const troupe_store_query_t *query, size_t index,
                              troupe_store_row_fn fn, void *context)
{
    static const memory_table_t tables[] = {
        [TROUPE_STORE_CELLS] = MEMORY_CELLS, [TROUPE_STORE_LOG] = MEMORY_LOG, [TROUPE_STORE_DUE] = MEMORY_DUE};

    memory_node_t *root = self->roots[tables[query->range]];
    const memory_node_t *at = memory_seek(root, &query->from, true);
    for (size_t rows = 0, size = 0; rows < query->len_max && size < query->size_max; rows++) {
        if (at == nullptr || at->row.shard != query->from.shard) {
            break;
        }
        if (at->table != MEMORY_DUE && memory_compare_texts(at->row.key, query->from.key) != 0) {
            break;
        }

        fn(context, index, &at->row);
        size += at->row.body.size;
        at = memory_seek(root, &at->row, false);
    }
}

static troupe_err_t memory_read(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                                troupe_store_row_fn fn, void *context)
{
    const memory_store_t *self = (memory_store_t *)store;
    for (size_t i = 0; i < len; i++) {
        const troupe_store_query_t *query = &queries[i];
        if (query->range < TROUPE_STORE_KEYS) {
            memory_read_range(self, query, i, fn, context);
        } else if (query->range == TROUPE_STORE_KEYS) {
            memory_read_keys(self, query, i, fn, context);
        } else {
            memory_read_all(self, query, i, fn, context);
        }
    }

    return TROUPE_OK;
}

/* ---- life cycle ------------------------------------------------------------------------------ */

static void memory_clear(memory_store_t *self)
{
    memory_begin(self);
    for (size_t i = 0; i < MEMORY_TABLES_LEN; i++) {
        while (self->roots[i] != nullptr) {
            memory_node_t *node = self->roots[i];
            memory_unlink(self, node);
            trp_free(node);
        }
    }
}

static void memory_destroy(troupe_store_t *store)
{
    memory_clear((memory_store_t *)store);
    trp_free(store);
}

troupe_err_t trp_memory_store_copy(troupe_store_t *to, const troupe_store_t *from)
{
    memory_store_t *self = (memory_store_t *)to;
    const memory_store_t *original = (const memory_store_t *)from;
    troupe_err_t err = TROUPE_OK;
    memory_clear(self);
    self->id = original->id;

    for (memory_table_t table = 0; table < MEMORY_TABLES_LEN; table++) {
        memory_node_t *root = original->roots[table];
        for (const memory_node_t *at = memory_seek(root, &(troupe_store_row_t){}, true);
             at != nullptr && err == TROUPE_OK; at = memory_seek(root, &at->row, false)) {
            err = memory_put(self, table, at->row);
        }
    }

    memory_begin(self);
    return err;
}

troupe_err_t trp_memory_store_create(uint64_t id, troupe_store_t **ret_store)
{
    memory_store_t *self = trp_calloc(1, sizeof(*self));
    if (self == nullptr) {
        return TROUPE_ENOMEM;
    }

    self->id = id;
    self->base = (troupe_store_t){.open = memory_open,
                                  .commit = memory_commit,
                                  .read = memory_read,
                                  .look = memory_look,
                                  .end = memory_end,
                                  .destroy = memory_destroy,
                                  .range_max = TROUPE_STORE_ALL_LOGS,
                                  .swap = memory_swap};
    *ret_store = &self->base;
    return TROUPE_OK;
}
