/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes JSON straight into a buffer.
 *
 * Text that is not UTF-8, or has a zero byte in it, is written in hexadecimal under the key with
 * "_hex" behind it, so that topics and bodies of any bytes come through unharmed. Uids are written as
 * 16 hexadecimal digits in quotes, for JSON's readers round numbers above 2^53.
 *
 * The first error is kept and everything after it does nothing: look once, at the end.
 * Thread rule: a writer belongs to its thread. */

#ifndef TROUPE_BASE_JSON_WRITER_H
#define TROUPE_BASE_JSON_WRITER_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/buf.h"

constexpr uint32_t TRP_JSON_DEPTH_MAX = 32;

typedef struct trp_json {
    trp_buf_t *out; /* Borrowed. */
    troupe_err_t error;
    uint32_t depth;
    uint32_t has_members;  /* Bit i: a comma goes before the next member at depth i. */
    uint32_t indent_depth; /* Members down to this depth get their own lines. 0: no white space. */
    unsigned style;        /* The style of strings: see base/json.h. */
} trp_json_t;

void trp_json_init(trp_json_t *json, trp_buf_t *out);

/* `key` is NULL in arrays and for the outermost value; plain ASCII otherwise. */
void trp_json_object_begin(trp_json_t *json, const char *key);
void trp_json_object_end(trp_json_t *json);
void trp_json_array_begin(trp_json_t *json, const char *key);
void trp_json_array_end(trp_json_t *json);

void trp_json_text(trp_json_t *json, const char *key, const char *text);
void trp_json_bytes(trp_json_t *json, const char *key, const void *data, size_t size);
void trp_json_u64(trp_json_t *json, const char *key, uint64_t number);
void trp_json_uid(trp_json_t *json, const char *key, uint64_t uid);
void trp_json_bool(trp_json_t *json, const char *key, bool is_true);
/* A value that is JSON already. */
void trp_json_raw(trp_json_t *json, const char *key, trp_view_t value);
/* Adds a line break after a value, which is white space to a parser. */
void trp_json_end_line(trp_json_t *json);

/* OK when all was written and every begin has its end; the writer's error otherwise. */
troupe_err_t trp_json_finish(const trp_json_t *json);

#endif
