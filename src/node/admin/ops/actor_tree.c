/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Lists actors: a task on each dispatcher writes what it has into one buffer, in turn. */

#include "node/admin/ops/actor_tree.h"

#include <stdlib.h>
#include <string.h>

#include "actor/api/mailbox.h"
#include "actor/api/stats.h"
#include "base/assert.h"
#include "base/buf.h"
#include "base/clock.h"
#include "base/memory.h"
#include "node/node_private.h"

#define TREE_SIZE_MAX ((size_t)512 * 1024 * 1024)

typedef struct tree_gather {
    trp_scatter_gather_t base;
    uint32_t len;
    uint32_t len_max;
    bool is_cut;
    troupe_err_t error;
    trp_buf_t rows;
} tree_gather_t;

/* ---- on the dispatchers ------------------------------------------------------------------------- */

static void gather_fini(trp_scatter_gather_t *gather)
{
    trp_buf_fini(&((tree_gather_t *)gather)->rows);
}

static troupe_err_t gather_append_text(trp_buf_t *rows, const char *text)
{
    return trp_buf_append(rows, text, strlen(text) + 1);
}

static troupe_err_t gather_add(tree_gather_t *gather, const troupe_actor_t *cell)
{
    char path[TROUPE_PATH_SIZE_MAX];
    troupe_err_t err = troupe_path(cell, path, sizeof(path));
    if (err != TROUPE_OK) {
        memcpy(path, "...", 4); /* Longer than a path can be written. */
    }
    const uint32_t numbers[] = {cell->dispatcher->index, trp_mailbox_backlog(cell).len,
                                trp_cell_children(cell), cell->flags};
    const char *behavior = cell->behavior->name != NULL ? cell->behavior->name : "";
    err = trp_buf_append(&gather->rows, numbers, sizeof(numbers));
    if (err == TROUPE_OK) {
        err = gather_append_text(&gather->rows, path);
    }
    return err == TROUPE_OK ? gather_append_text(&gather->rows, behavior) : err;
}

static void gather_visit(trp_scatter_gather_t *base, trp_dispatcher_t *d)
{
    tree_gather_t *gather = (tree_gather_t *)base;
    troupe_actor_t *cell = NULL;
    for (uint32_t slot = 0; (cell = trp_cell_next(d, &slot)) != NULL;) {
        if (gather->len == gather->len_max || gather->error != TROUPE_OK) {
            gather->is_cut = true;
            return;
        }
        gather->error = gather_add(gather, cell);
        gather->len += 1;
    }
}

/* ---- the asker ------------------------------------------------------------------------------------ */

static int tree_compare(const void *a, const void *b)
{
    return strcmp(((const trp_tree_row_t *)a)->path, ((const trp_tree_row_t *)b)->path);
}

/* Finds the rows in the memory that the dispatchers wrote. */
static troupe_err_t tree_index(trp_tree_t *tree)
{
    const uint8_t *at = tree->memory;
    tree->rows = trp_calloc(tree->len + 1, sizeof(*tree->rows));
    if (tree->rows == NULL) {
        return TROUPE_ENOMEM;
    }
    for (size_t i = 0; i < tree->len; i++) {
        uint32_t numbers[4];
        trp_tree_row_t *row = &tree->rows[i];
        memcpy(numbers, at, sizeof(numbers));
        row->dispatcher = numbers[0];
        row->mail = numbers[1];
        row->children = numbers[2];
        row->flags = numbers[3];
        row->path = (const char *)at + sizeof(numbers);
        row->behavior = row->path + strlen(row->path) + 1;
        at = (const uint8_t *)row->behavior + strlen(row->behavior) + 1;
    }
    qsort(tree->rows, tree->len, sizeof(*tree->rows), tree_compare);
    return TROUPE_OK;
}

troupe_err_t trp_node_tree(trp_node_t *node, uint32_t len_max, uint64_t deadline_ns,
                           trp_tree_t *ret_tree)
{
    TRP_ASSERT(len_max > 0 && len_max <= TRP_TREE_LEN_MAX);
    trp_tree_t tree = {NULL, 0, false, NULL};
    size_t size = 0;
    tree_gather_t *gather = trp_scatter_gather_new(sizeof(*gather), gather_visit, gather_fini);
    if (gather == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_buf_init(&gather->rows, TREE_SIZE_MAX);
    gather->error = TROUPE_OK;
    gather->len_max = len_max;
    troupe_err_t err = trp_scatter_gather_take(&gather->base, node->base.runtime, deadline_ns);
    err = err == TROUPE_OK ? gather->error : err;
    if (err == TROUPE_OK) {
        tree.memory = trp_buf_take(&gather->rows, &size);
        tree.len = gather->len;
        tree.is_cut = gather->is_cut;
    }
    trp_scatter_gather_unref(&gather->base);
    if (err == TROUPE_OK) {
        err = tree_index(&tree);
    }
    if (err != TROUPE_OK) {
        trp_tree_fini(&tree);
        return err;
    }
    *ret_tree = tree;
    return TROUPE_OK;
}

void trp_tree_fini(trp_tree_t *tree)
{
    trp_free(tree->rows);
    trp_free(tree->memory);
    tree->rows = NULL;
    tree->memory = NULL;
    tree->len = 0;
}
