/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts that JSON (RFC 8259) is made of, read in place. Functions return false when what they
 * are to take is not there; the reader is then somewhere in it.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_JSON_TOKEN_H
#define TROUPE_CONTRACT_JSON_TOKEN_H

#include <stdbool.h>
#include <stdint.h>

#include <troupe/layout.h>

/* A text that was found to be UTF-8. */
typedef struct trp_json {
    const char *at;
    const char *end;
} trp_json_t;

/* What is between the quotes, as it stands there. */
typedef struct trp_json_string {
    troupe_text_t raw;
    bool has_escapes;
} trp_json_string_t;

/* The next character behind white space, which is passed; 0, which is none of JSON's, at the
 * end. */
char trp_json_peek(trp_json_t *json);

/* Takes that character, if it comes next. */
bool trp_json_take(trp_json_t *json, char c);
bool trp_json_take_word(trp_json_t *json, const char *word);

bool trp_json_take_string(trp_json_t *json, trp_json_string_t *ret_string);
/* The characters of a number, or what looks like one. */
bool trp_json_take_number(trp_json_t *json, troupe_text_t *ret_number);

/* Writes a string with escapes as it is meant, in no more bytes than it has now. Returns the
 * size. */
size_t trp_json_unescape(const trp_json_string_t *string, char *out);

/* Takes any value, which has no more than `depth` levels. */
bool trp_json_skip(trp_json_t *json, uint32_t depth);

#endif
