/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The caller's block if there is one, then a chain of allocated blocks that are freed together.
 *
 *     blocks -> [next | ... taken ... | left] -> [next | taken ...] -> NULL
 *                                     ^ at */

#include "base/arena.h"

#include <stdckdint.h>
#include <string.h>

#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t ARENA_ALIGN = 16;
/* The first block, unless one value needs more; each next one is as large as all before. */
constexpr size_t ARENA_BLOCK_SIZE = 1024;

typedef struct arena_block {
    struct arena_block *next;
    uint64_t unused; /* Padding that aligns the bytes behind it. */
} arena_block_t;

static_assert(sizeof(arena_block_t) % ARENA_ALIGN == 0, "what follows a block is aligned");

/* Takes from what is at hand, if there is enough. */
static bool arena_take_here(troupe_memory_t *memory, size_t size, void **ret_data)
{
    size_t gap = (0 - (uintptr_t)memory->at) % ARENA_ALIGN;
    if (memory->left < gap || memory->left - gap < size) {
        return false;
    }

    *ret_data = memory->at + gap;
    memory->at += gap + size;
    memory->left -= gap + size;
    return true;
}

static troupe_err_t arena_grow(troupe_memory_t *memory, size_t size)
{
    const size_t allowed = memory->size_max - memory->allocated;
    if (size > allowed) {
        return TROUPE_ETOOBIG;
    }

    size_t wanted = trp_max(memory->allocated, ARENA_BLOCK_SIZE);
    wanted = trp_max(wanted, size);
    wanted = trp_min(wanted, allowed);

    arena_block_t *block = trp_alloc(sizeof(*block) + wanted);
    if (block == nullptr) {
        return TROUPE_ENOMEM;
    }

    block->next = memory->blocks;
    memory->blocks = block;
    memory->at = (char *)(block + 1);
    memory->left = wanted;
    memory->allocated += wanted;
    return TROUPE_OK;
}

troupe_err_t troupe_memory_take(troupe_memory_t *memory, size_t size, void **ret_data)
{
    if (memory == nullptr || ret_data == nullptr) {
        return TROUPE_EINVAL;
    }

    if (memory->at == nullptr && memory->room != nullptr) {
        memory->at = memory->room;
        memory->left = memory->room_size;
    }

    if (memory->at != nullptr && arena_take_here(memory, size, ret_data)) {
        return TROUPE_OK;
    }

    TROUPE_TRY(arena_grow(memory, size));
    (void)arena_take_here(memory, size, ret_data);
    return TROUPE_OK;
}

void troupe_memory_free(troupe_memory_t *memory)
{
    if (memory == nullptr) {
        return;
    }

    arena_block_t *block = memory->blocks;
    while (block != nullptr) {
        arena_block_t *next = block->next;
        trp_free(block);
        block = next;
    }

    memory->at = nullptr;
    memory->left = 0;
    memory->allocated = 0;
    memory->blocks = nullptr;
}

void trp_arena_init(trp_arena_t *arena)
{
    *arena = (trp_arena_t)TRP_ARENA_INIT;
}

void trp_arena_fini(trp_arena_t *arena)
{
    troupe_memory_free(arena);
}

void *trp_arena_take(trp_arena_t *arena, size_t len, size_t size)
{
    size_t total = 0;
    if (ckd_mul(&total, len, size)) {
        return nullptr;
    }

    void *data = nullptr;
    (void)troupe_memory_take(arena, total, &data); /* An error leaves `data` NULL. */
    if (data == nullptr) {
        return nullptr;
    }
    return memset(data, 0, total);
}

char *trp_arena_keep(trp_arena_t *arena, const char *text, size_t size)
{
    char *kept = trp_arena_take(arena, size + 1, 1);
    if (kept != nullptr && size > 0) {
        memcpy(kept, text, size);
    }
    return kept;
}
