/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts that JSON (RFC 8259) is made of, read in place, and strings written with escapes.
 * Functions return false when what they are to take is not there; the reader is then somewhere in it.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_BASE_JSON_H
#define TROUPE_BASE_JSON_H

#include <stdint.h>

#include <troupe/contract.h>

#include "base/buf.h"

/* Enough for the exact value of any double, which has up to 1,074 decimals. */
constexpr uint32_t TRP_JSON_NUMBER_SIZE_MAX = 1100;

/* ---- reading --------------------------------------------------------------------------------- */

/* A text that was found to be UTF-8. */
typedef struct trp_json_reader {
    const char *at;
    const char *end;
} trp_json_reader_t;

/* The text between a string's quotes, with its escapes. */
typedef struct trp_json_string {
    troupe_text_t raw;
    bool has_escapes;
} trp_json_string_t;

/* The next character behind white space, which is passed; 0, which is none of JSON's, at the
 * end. */
char trp_json_peek(trp_json_reader_t *json);

/* Whether a comment comes next, which JSON does not allow. For naming the cause of a failure. */
bool trp_json_is_at_comment(trp_json_reader_t json);

/* Takes that character, if it comes next. */
bool trp_json_take(trp_json_reader_t *json, char c);
bool trp_json_take_word(trp_json_reader_t *json, const char *word);

/* If the string is malformed, the reader stops at the bad escape, the control character or the end. */
bool trp_json_take_string(trp_json_reader_t *json, trp_json_string_t *ret_string);
/* The characters of a number, or what looks like one. */
bool trp_json_take_number(trp_json_reader_t *json, troupe_text_t *ret_number);
/* Passes a number of any length by the grammar, from where the reader stands. */
bool trp_json_pass_number(trp_json_reader_t *json);
/* Whether the text is one number of at most TRP_JSON_NUMBER_SIZE_MAX bytes. */
bool trp_json_is_number(const char *text, size_t size);

/* Writes a string with escapes as it is meant, in no more bytes than it has now. Returns the
 * size. */
size_t trp_json_unescape(const trp_json_string_t *string, char *out);

/* In a well-formed text, overwrites each lone surrogate escape with \ufffd, for parsers that refuse them. */
void trp_json_replace_surrogates(char *text, size_t size);

/* Takes any value, which has no more than `depth` levels. */
bool trp_json_skip(trp_json_reader_t *json, uint32_t depth);

/* ---- writing --------------------------------------------------------------------------------- */

constexpr uint32_t TRP_JSON_ESCAPE_SIZE_MAX = 6; /* The most that a byte takes in a string: \u001f. */

/* With a style of 0, control characters, the quote and the backslash become \u00XX. */
constexpr uint32_t TRP_JSON_SHORT_QUOTES = 1;   /* \" and \\ instead. */
constexpr uint32_t TRP_JSON_SHORT_CONTROLS = 2; /* \b, \f, \n, \r and \t instead. */
constexpr uint32_t TRP_JSON_ESCAPE_DEL = 4;     /* 0x7f is escaped too. */

/* Writes one byte of a string, escaped if it must be. Returns the size. */
size_t trp_json_escape(char *out, char c, unsigned style);
/* Writes a string in quotes; `out` has space for it. Returns the size. */
size_t trp_json_quote(char *out, trp_view_t text, unsigned style);
/* Appends a string in quotes, or nothing on error. ETOOBIG, ENOMEM. */
troupe_err_t trp_json_append_quoted(trp_buf_t *out, trp_view_t text, unsigned style);

#endif
