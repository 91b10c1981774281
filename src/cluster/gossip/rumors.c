/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rumor queue as a binary heap. Filling a message touches only the rumors that fit, however long the queue
 * is. Finding a rumor is a scan, because the queue is short except while many members fail at once. */

#include "cluster/gossip/rumors.h"

#include <string.h>

#include "base/array.h"
#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"
#include "cluster/limits.h"

constexpr int RUMORS_CAPACITY_MIN = 32;
constexpr int RUMORS_MISSES_MAX = 3; /* A small rumor may still fit after a large one has not. */

void trp_rumors_fini(trp_rumors_t *rumors)
{
    trp_free(rumors->items);
    memset(rumors, 0, sizeof(*rumors));
}

static trp_rumor_t *rumors_find(const trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid, uint64_t by)
{
    for (size_t i = 0; i < rumors->len; i++) {
        trp_rumor_t *rumor = &rumors->items[i];
        if (rumor->uid == uid && rumor->kind == kind && rumor->by == by) {
            return rumor;
        }
    }
    return nullptr;
}

bool trp_rumors_has(const trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid)
{
    return rumors_find(rumors, kind, uid, 0) != nullptr;
}

static void rumors_swap(trp_rumor_t *a, trp_rumor_t *b)
{
    trp_rumor_t kept = *a;
    *a = *b;
    *b = kept;
}

static void rumors_rise(trp_rumor_t *heap, size_t at)
{
    while (at > 0) {
        const size_t parent = (at - 1) / 2;
        if (heap[at].left <= heap[parent].left) {
            return;
        }
        rumors_swap(&heap[at], &heap[parent]);
        at = parent;
    }
}

/* Moves the top of a heap of `len` rumors to its last place, and leaves a heap of the others. */
static void rumors_pop(trp_rumor_t *heap, size_t len)
{
    len--;
    rumors_swap(&heap[0], &heap[len]);

    size_t at = 0;
    while (2 * at + 1 < len) {
        size_t child = 2 * at + 1;
        if (child + 1 < len && heap[child + 1].left > heap[child].left) {
            child++;
        }
        if (heap[child].left <= heap[at].left) {
            return;
        }

        rumors_swap(&heap[at], &heap[child]);
        at = child;
    }
}

/* The first `heap_len` rumors are a heap. Adds the others to it, except those whose count is 0. */
static void rumors_restore(trp_rumors_t *rumors, size_t heap_len)
{
    for (size_t i = heap_len; i < rumors->len; i++) {
        if (rumors->items[i].left > 0) {
            rumors->items[heap_len] = rumors->items[i];
            rumors_rise(rumors->items, heap_len);
            heap_len++;
        }
    }

    rumors->len = heap_len;
}

static trp_rumor_t *rumors_append(trp_rumors_t *rumors)
{
    if (rumors->len == TRP_RUMORS_MAX ||
        TRP_ARRAY_RESERVE(rumors->items, rumors->capacity, rumors->len + 1, RUMORS_CAPACITY_MIN) != TROUPE_OK) {
        return nullptr;
    }

    trp_rumor_t *rumor = &rumors->items[rumors->len];
    rumors->len++;
    rumor->left = 0;
    return rumor;
}

void trp_rumors_add(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid, uint64_t by, uint32_t incarnation,
                    uint32_t count)
{
    TRP_ASSERT(count > 0);

    trp_rumor_t *rumor = rumors_find(rumors, kind, uid, by);
    if (rumor == nullptr) {
        rumor = rumors_append(rumors);
    }
    if (rumor == nullptr) {
        rumors->dropped++;
        return;
    }

    rumor->kind = kind;
    rumor->uid = uid;
    rumor->by = by;
    rumor->incarnation = incarnation;
    rumor->left = trp_max_u32(rumor->left, count);
    rumors_rise(rumors->items, (size_t)(rumor - rumors->items));
}

void trp_rumors_forget(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid)
{
    size_t first = rumors->len;
    for (size_t i = rumors->len; i > 0; i--) {
        trp_rumor_t *rumor = &rumors->items[i - 1];
        if (rumor->kind == kind && (uid == TRP_RUMORS_ANY_UID || rumor->uid == uid)) {
            rumor->left = 0;
            first = i - 1;
        }
    }

    rumors_restore(rumors, first);
}

void trp_rumors_fill(trp_rumors_t *rumors, trp_rumor_put_fn put, void *context)
{
    size_t heap_len = rumors->len;
    for (size_t misses = 0; heap_len > 0 && misses < RUMORS_MISSES_MAX; heap_len--) {
        rumors_pop(rumors->items, heap_len);
        trp_rumor_t *rumor = &rumors->items[heap_len - 1];
        switch (put(context, rumor)) {
        case TRP_RUMOR_SENT:
            rumor->left--;
            break;
        case TRP_RUMOR_NO_SPACE:
            misses++;
            break;
        case TRP_RUMOR_OBSOLETE:
            rumor->left = 0;
            break;
        }
    }

    rumors_restore(rumors, heap_len);
}
