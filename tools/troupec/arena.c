/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "arena.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

static void *arena_or_exit(void *block)
{
    if (block == nullptr) {
        (void)fputs("troupec: out of memory\n", stderr);
        _Exit(EXIT_FAILURE);
    }
    return block;
}

void *trc_arena_take(trp_arena_t *arena, size_t size)
{
    return arena_or_exit(trp_arena_take(arena, 1, size));
}

char *trc_arena_text(trp_arena_t *arena, const char *text, size_t size)
{
    return arena_or_exit(trp_arena_keep(arena, text, size));
}

char *trc_arena_format(trp_arena_t *arena, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    va_list again;
    va_copy(again, args);

    int size = vsnprintf(nullptr, 0, format, args);
    if (size < 0) {
        size = 0;
    }

    char *text = trc_arena_take(arena, (size_t)size + 1);
    if (size > 0) {
        (void)vsnprintf(text, (size_t)size + 1, format, again);
    }

    va_end(again);
    va_end(args);
    return text;
}
