/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Text: bounded formatting, numbers, foreign bytes made fit for logs, percent-encoding, suggestions, base64.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_TEXT_H
#define TROUPE_BASE_TEXT_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/attr.h"

/* As snprintf, but returns the bytes that are in `out` (cut off to fit, always zero-terminated). */
size_t trp_text_format(char *out, size_t capacity, const char *format, ...) TRP_PRINTF(3, 4);

/* Copies a string, cut off to fit, always zero-terminated. Returns the bytes copied. */
size_t trp_text_copy(char *out, size_t capacity, const char *text);

/* Returns the text of an errno, such as "Permission denied"; never NULL. The text is static: unlike with strerror,
 * no buffer is shared and no locale is asked. */
const char *trp_text_of_errno(int number);

/* Whether a POSIX extended regular expression matches. Each call compiles it; false without memory. */
bool trp_text_matches(const char *text, const char *pattern);

/* A whole decimal number without sign or space. TROUPE_EINVAL when it is none or above `max`. */
troupe_err_t trp_text_parse_u64(const char *text, uint64_t max, uint64_t *ret_value);

/* The value of a hexadecimal digit in either case; -1 if it is none. */
int trp_text_hex_digit(char c);

/* Reads `len` hexadecimal digits, in lower case only, so that a number has one text. Reads nothing past a zero byte. */
bool trp_text_parse_hex(const char *text, size_t len, uint64_t *ret_value);

/* A whole number for the setting `name`. If the name ends in _ms or _us, the number may have a unit (us, ms, s, m, min
 * or h), and is converted. TROUPE_EINVAL when it is none, has a fraction in the setting's unit, or is above `max`. */
troupe_err_t trp_text_parse_setting(const char *name, const char *text, uint64_t max, uint64_t *ret_value);

/* Makes any bytes printable UTF-8. Visible characters of all scripts stay, and other bytes become \n, \t, \\, \" and
 * \xHH. The text ends with "..." if it does not fit, and no character is split.
 * Always zero-terminated; returns `out`, so that it can stand in an argument list. */
const char *trp_text_escape(char *out, size_t capacity, const void *data, size_t size);

/* The number of printable ASCII bytes at the start, rounded down to whole words. Most text can be passed over so. */
size_t trp_text_skip_ascii(const void *data, size_t size);

/* Whether the bytes are well-formed UTF-8 (no surrogates, no overlong forms). */
bool trp_text_is_utf8(const void *data, size_t size);

/* Writes a code point as UTF-8, and returns its size of 1 to 4 bytes. */
size_t trp_text_put_utf8(char *out, uint32_t code);

/* The size of the first character. It is 0 for invalid UTF-8, for a control character (C0, DEL or C1), and for a
 * character that ends a line or overrides the direction of writing. */
size_t trp_text_printable_size(const char *text, size_t size);

/* Copies a string for a terminal: the bytes of all other characters become \xhh. Cuts between characters to fit, and
 * returns `out`. */
const char *trp_text_printable(char *out, size_t capacity, const char *text);

/* The most bytes that percent-encoding makes of `size`. */
#define TRP_TEXT_PERCENT_SIZE_MAX(size) ((size) * 3)

/* Writes `data` with everything but letters, digits and -._~!$&'()+,;=:@ as %HH, and a zero. So what
 * means something in paths and patterns (/ * > # % ?) never stands unencoded. One meaning, one
 * encoding. TROUPE_ETOOBIG when `out` is too small for it. */
troupe_err_t trp_text_percent_encode(const void *data, size_t size, char *out, size_t capacity, size_t *ret_size);

/* Reads %HH (either case); other bytes stand for themselves. Adds no zero. TROUPE_EINVAL when a % is
 * not followed by two digits, TROUPE_ETOOBIG when `out` is too small. `out` may be `text` itself. */
troupe_err_t trp_text_percent_decode(const char *text, size_t size, void *out, size_t capacity, size_t *ret_size);

/* Insertions, deletions, replacements and swaps of neighbours that lead from `a` to `b`; strings
 * longer than TRP_TEXT_DISTANCE_SIZE_MAX are as far apart as can be (SIZE_MAX). */
constexpr int TRP_TEXT_DISTANCE_SIZE_MAX = 64;
size_t trp_text_distance(const char *a, const char *b);

/* The candidate that `word` most likely meant; NULL when none is near. */
const char *trp_text_suggest(const char *word, const char *const *candidates, size_t len);

/* Encodes one to three bytes as base64 (RFC 4648, section 4). */
void trp_base64_encode(const uint8_t *data, size_t size, char out[4]);

/* Bytes that a text of that size may stand for, at most. */
#define TRP_BASE64_SIZE_MAX(size) ((size) / 4 * 3 + 3)

/* Decodes a whole text; the padding at its end may be missing. False: it is none. */
bool trp_base64_decode(const char *text, size_t size, uint8_t *out, size_t *ret_size);

#endif
