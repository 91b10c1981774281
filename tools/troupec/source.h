/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The text of a contract and places in it.
 *
 * Thread rule: a source belongs to its thread. */

#ifndef TROUPEC_SOURCE_H
#define TROUPEC_SOURCE_H

#include <stddef.h>
#include <stdint.h>

#include "arena.h"
#include "token.h"

constexpr uint32_t TRC_SOURCE_SIZE_MAX = 1024u * 1024u;

typedef struct trc_source {
    const char *path; /* For people, and for finding what is imported. */
    char *text;       /* Two zeros behind it, which the scanner wants. */
    uint32_t size;
    trc_token_t *tokens; /* All of them, remarks too; ended by one of kind TRC_TOKEN_END. */
    uint32_t tokens_len; /* Without that one. */
} trc_source_t;

/* Some bytes of a source; `end` is behind the last. A place without a source is none. */
typedef struct trc_place {
    const trc_source_t *source;
    uint32_t begin;
    uint32_t end;
} trc_place_t;

/* From 1 on; columns count characters, not bytes. */
typedef struct trc_position {
    uint32_t line;
    uint32_t column;
    uint32_t line_begin; /* Offsets of the whole line, without its end. */
    uint32_t line_end;
} trc_position_t;

/* A source of a copy of these bytes, which are at most TRC_SOURCE_SIZE_MAX. */
trc_source_t *trc_source_make(trp_arena_t *arena, const char *path, const char *text, size_t size);

/* Reads a file; "-" is the standard input. NULL when that fails, and `ret_reason` says why. */
trc_source_t *trc_source_read(trp_arena_t *arena, const char *path, const char **ret_reason);

/* Its path without folders: "bank.troupe". */
const char *trc_source_name(const trc_source_t *source);

/* The characters of a text in UTF-8. */
size_t trc_source_width(const char *text, size_t size);

/* The bytes of the first character if it is printable or a tab, and otherwise 0. */
size_t trc_source_visible_size(const char *text, size_t size);

trc_position_t trc_source_position(const trc_source_t *source, uint32_t offset);

#endif
