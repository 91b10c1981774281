/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that is taken in small pieces and given back at once: what a run of the compiler reads and builds
 * lives until it ends. Who has no memory left can't compile: the program says so and ends, and nobody
 * below has to look.
 *
 * Thread rule: an arena belongs to its thread. */

#ifndef TROUPEC_ARENA_H
#define TROUPEC_ARENA_H

#include <stddef.h>

typedef struct trc_arena {
    struct trc_chunk *chunks; /* The newest first. */
} trc_arena_t;

#define TRC_ARENA_INIT                                                                             \
    {                                                                                              \
        NULL                                                                                       \
    }

void trc_arena_fini(trc_arena_t *arena);

/* Zeroed and aligned for any type; never NULL. */
void *trc_arena_take(trc_arena_t *arena, size_t size);

/* The bytes anew, with a zero behind them. */
char *trc_arena_text(trc_arena_t *arena, const char *text, size_t size);

/* As printf, into the arena. */
char *trc_arena_format(trc_arena_t *arena, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

#endif
