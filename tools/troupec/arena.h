/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The compiler's use of an arena: what a run reads and builds lives until it ends. Without memory the
 * program says so and exits, so no caller checks for NULL.
 *
 * Thread rule: an arena belongs to its thread. */

#ifndef TROUPEC_ARENA_H
#define TROUPEC_ARENA_H

#include "base/arena.h"
#include "base/attr.h"

/* Zeroed and aligned for any type; never NULL. */
void *trc_arena_take(trp_arena_t *arena, size_t size);

/* Copies the bytes and adds a terminating zero. */
char *trc_arena_text(trp_arena_t *arena, const char *text, size_t size);

/* As printf, into the arena. */
char *trc_arena_format(trp_arena_t *arena, const char *format, ...) TRP_PRINTF(2, 3);

#endif
