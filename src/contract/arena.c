/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The memory of a reader: the caller's room, then a chain of blocks. Nothing is freed but all.
 *
 *     blocks -> [next | ... taken ... | left] -> [next | taken ...] -> NULL
 *                                     ^ at */

#include <troupe/contract.h>

#include "base/memory.h"

#define ARENA_ALIGN 16u
/* The first block, unless one value needs more; each next one is as large as all before. */
#define ARENA_BLOCK_SIZE 1024u

typedef struct arena_block {
    struct arena_block *next;
    uint64_t unused; /* What follows is aligned. */
} arena_block_t;

_Static_assert(sizeof(arena_block_t) % ARENA_ALIGN == 0, "what follows a block is aligned");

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
    size_t allowed = memory->size_max - memory->allocated;
    size_t wanted = memory->allocated > ARENA_BLOCK_SIZE ? memory->allocated : ARENA_BLOCK_SIZE;
    if (size > allowed) {
        return TROUPE_ETOOBIG;
    }
    wanted = wanted < size ? size : wanted;
    wanted = wanted > allowed ? allowed : wanted;
    arena_block_t *block = trp_alloc(sizeof(*block) + wanted);
    if (block == NULL) {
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
    if (memory == NULL || ret_data == NULL) {
        return TROUPE_EINVAL;
    }
    if (memory->at == NULL && memory->room != NULL) {
        memory->at = memory->room;
        memory->left = memory->room_size;
    }
    if (memory->at != NULL && arena_take_here(memory, size, ret_data)) {
        return TROUPE_OK;
    }
    troupe_err_t err = arena_grow(memory, size);
    if (err == TROUPE_OK) {
        (void)arena_take_here(memory, size, ret_data);
    }
    return err;
}

void troupe_memory_free(troupe_memory_t *memory)
{
    if (memory == NULL) {
        return;
    }
    arena_block_t *block = memory->blocks;
    while (block != NULL) {
        arena_block_t *next = block->next;
        trp_free(block);
        block = next;
    }
    memory->at = NULL;
    memory->left = 0;
    memory->allocated = 0;
    memory->blocks = NULL;
}
