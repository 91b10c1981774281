/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "arena.h"

#include <stdalign.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/memory.h"

#define ARENA_CHUNK_SIZE (64u * 1024u)

typedef struct trc_chunk {
    struct trc_chunk *next;
    size_t used; /* Of data. */
    size_t size;
    alignas(max_align_t) char data[];
} trc_chunk_t;

void trc_arena_fini(trc_arena_t *arena)
{
    while (arena->chunks != NULL) {
        trc_chunk_t *chunk = arena->chunks;
        arena->chunks = chunk->next;
        trp_free(chunk);
    }
}

static void arena_grow(trc_arena_t *arena, size_t size)
{
    size = size > ARENA_CHUNK_SIZE ? size : ARENA_CHUNK_SIZE;
    trc_chunk_t *chunk = trp_calloc(1, sizeof(trc_chunk_t) + size);
    if (chunk == NULL) {
        (void)fputs("troupec: out of memory\n", stderr);
        _Exit(EXIT_FAILURE);
    }
    chunk->next = arena->chunks;
    chunk->size = size;
    arena->chunks = chunk;
}

void *trc_arena_take(trc_arena_t *arena, size_t size)
{
    const size_t align = alignof(max_align_t);
    size = (size + align - 1) / align * align;
    if (arena->chunks == NULL || arena->chunks->size - arena->chunks->used < size) {
        arena_grow(arena, size);
    }
    void *block = arena->chunks->data + arena->chunks->used;
    arena->chunks->used += size;
    return block;
}

char *trc_arena_text(trc_arena_t *arena, const char *text, size_t size)
{
    char *copy = trc_arena_take(arena, size + 1);
    if (size > 0) {
        memcpy(copy, text, size);
    }
    return copy;
}

char *trc_arena_format(trc_arena_t *arena, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    va_list again;
    va_copy(again, args);
    int size = vsnprintf(NULL, 0, format, args);
    char *text = trc_arena_take(arena, size > 0 ? (size_t)size + 1 : 1);
    if (size > 0) {
        (void)vsnprintf(text, (size_t)size + 1, format, again);
    }
    va_end(again);
    va_end(args);
    return text;
}
