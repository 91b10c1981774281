/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/lifecycle/children.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t CAPACITY_MIN = 12; /* With the marks, less than two cache lines. */
constexpr size_t ENTRY_SIZE = sizeof(uint64_t) + sizeof(uint8_t);
constexpr uint64_t FREE_ENTRY_MARK = UINT64_MAX << 32; /* Never an actor's id: there is no dispatcher 255. */

/* Each name is an allocation of its own, so a search fetches the names of this many children ahead. */
constexpr uint32_t CHILDREN_PREFETCH_LEN = 16;

static bool entry_is_free(uint64_t entry)
{
    return (entry & FREE_ENTRY_MARK) == FREE_ENTRY_MARK;
}

static void children_free(const trp_children_t *children, trp_cell_slab_t *cells)
{
    if (children->ids != nullptr) {
        trp_cell_slab_put(cells, children->ids, children->capacity * ENTRY_SIZE);
    }
}

static troupe_err_t children_reserve_names(trp_children_t *children, uint32_t capacity)
{
    trp_name_t **names = trp_calloc(capacity, sizeof(*names));
    if (names == nullptr) {
        return TROUPE_ENOMEM;
    }

    if (children->names != nullptr) {
        memcpy(names, children->names, children->len * sizeof(*names));
    }
    trp_free(children->names);
    children->names = names;
    return TROUPE_OK;
}

/* Ids and marks lie in one block: ids first. */
static troupe_err_t children_grow(trp_children_t *children, trp_cell_slab_t *cells)
{
    uint32_t capacity = children->capacity == 0 ? CAPACITY_MIN : children->capacity * 2;
    if (capacity > TRP_CHILDREN_MAX) {
        return TROUPE_EFULL;
    }
    if (children->names != nullptr) {
        TROUPE_TRY(children_reserve_names(children, capacity));
    }

    uint64_t *ids = trp_cell_slab_take(cells, capacity * ENTRY_SIZE);
    if (ids == nullptr) {
        return TROUPE_ENOMEM;
    }

    uint8_t *marks = (uint8_t *)(ids + capacity);
    if (children->len > 0) {
        memcpy(ids, children->ids, children->len * sizeof(*ids));
        memcpy(marks, children->marks, children->len);
    }

    children_free(children, cells);
    children->ids = ids;
    children->marks = marks;
    children->capacity = capacity;
    return TROUPE_OK;
}

troupe_err_t trp_children_add(trp_children_t *children, trp_cell_slab_t *cells, uint64_t id, uint32_t *ret_index)
{
    uint32_t index = 0;
    if (children->free_first != 0) {
        index = children->free_first - 1;
        children->free_first = (uint32_t)children->ids[index];
    } else {
        if (children->len == children->capacity) {
            TROUPE_TRY(children_grow(children, cells));
        }
        index = children->len++;
    }

    children->ids[index] = id;
    children->marks[index] = 0;
    children->alive++;
    *ret_index = index;
    return TROUPE_OK;
}

troupe_err_t trp_children_add_named(trp_children_t *children, trp_cell_slab_t *cells, trp_name_t *name,
                                    uint32_t *ret_index)
{
    if (children->names == nullptr) {
        TROUPE_TRY(children_reserve_names(children, trp_max_u32(children->capacity, CAPACITY_MIN)));
    }

    TROUPE_TRY(trp_children_add(children, cells, name->id, ret_index));
    children->names[*ret_index] = trp_names_ref(name);
    return TROUPE_OK;
}

bool trp_children_has(const trp_children_t *children, uint64_t id, uint32_t index)
{
    return index < children->len && children->ids[index] == id;
}

bool trp_children_remove(trp_children_t *children, uint64_t id, uint32_t index)
{
    if (!trp_children_has(children, id, index)) {
        return false;
    }

    children->ids[index] = FREE_ENTRY_MARK | children->free_first;
    children->free_first = index + 1;
    children->alive--;
    if (children->alive == 0) { /* Start afresh, so that a long life does not scatter the entries. */
        children->len = 0;
        children->free_first = 0;
    }

    if (children->names != nullptr) {
        trp_name_t *name = children->names[index];
        children->names[index] = nullptr;
        trp_names_unref(name);
    }
    return true;
}

void trp_children_fini(trp_children_t *children, trp_cell_slab_t *cells)
{
    if (children->names != nullptr) {
        for (uint32_t i = 0; i < children->len; i++) {
            trp_names_unref(children->names[i]);
        }
        trp_free(children->names);
    }

    children_free(children, cells);
    *children = (trp_children_t){};
}

uint64_t trp_children_next(const trp_children_t *children, uint32_t *index)
{
    while (*index < children->len) {
        const uint64_t entry = children->ids[*index];
        *index += 1;
        if (!entry_is_free(entry)) {
            return entry;
        }
    }
    return 0;
}

uint64_t trp_children_next_match(const trp_children_t *children, const trp_name_pattern_t *pattern, uint32_t *index)
{
    for (uint64_t child = trp_children_next(children, index); child != 0; child = trp_children_next(children, index)) {
        const trp_name_t *name = children->names != nullptr ? children->names[*index - 1] : nullptr;
        if (children->names != nullptr && *index + CHILDREN_PREFETCH_LEN < children->len) {
            trp_names_prefetch(children->names[*index + CHILDREN_PREFETCH_LEN]);
        }

        if (trp_names_match_actor(pattern, name, child)) {
            return child;
        }
    }
    return 0;
}

void trp_children_tell(trp_dispatcher_t *d, troupe_actor_t *cell, trp_system_kind_t kind, const void *body, size_t size)
{
    if (cell->extra == nullptr) {
        return;
    }

    uint32_t index = 0;
    uint64_t child = trp_children_next(&cell->extra->children, &index);
    while (child != 0) {
        trp_system_send(d, trp_dispatcher_ref(d, child), kind, cell->id, body, size);
        child = trp_children_next(&cell->extra->children, &index);
    }
}
