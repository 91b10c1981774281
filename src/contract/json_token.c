/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON's tokens, and values that nobody wants. */

#include "contract/json_token.h"

#include "base/attr.h"
#include "base/bytes.h"
#include "contract/float_text.h"

#define JSON_EACH_BYTE UINT64_C(0x0101010101010101)

/* ---- characters ------------------------------------------------------------------------------ */

char trp_json_peek(trp_json_t *json)
{
    for (; json->at < json->end; json->at += 1) {
        const char c = *json->at;
        if (TRP_LIKELY(c > ' ') || (c != ' ' && c != '\n' && c != '\t' && c != '\r')) {
            return c;
        }
    }
    return '\0';
}

bool trp_json_take(trp_json_t *json, char c)
{
    bool is_there = trp_json_peek(json) == c && json->at < json->end;
    json->at += is_there ? 1 : 0;
    return is_there;
}

bool trp_json_take_word(trp_json_t *json, const char *word)
{
    size_t size = strlen(word);
    (void)trp_json_peek(json);
    if ((size_t)(json->end - json->at) < size || memcmp(json->at, word, size) != 0) {
        return false;
    }
    json->at += size;
    return true;
}

/* ---- strings --------------------------------------------------------------------------------- */

/* Four hexadecimal digits; -1: they aren't. */
static int32_t json_hex(const char *at, const char *end)
{
    int32_t value = 0;
    for (int i = 0; i < 4; i++) {
        char c = at < end ? at[i] : '\0';
        int32_t digit = c >= '0' && c <= '9'   ? c - '0'
                        : c >= 'a' && c <= 'f' ? c - 'a' + 10
                        : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                               : -1;
        if (digit < 0) {
            return -1;
        }
        value = value * 16 + digit;
    }
    return value;
}

/* The character of an escape behind its backslash, and how many bytes that has. -1: there is none.
 * Surrogates come in pairs only. */
static TRP_NOINLINE int32_t json_escape(const char *at, const char *end, size_t *ret_size)
{
    static const char names[] = "\"\\/bfnrt";
    static const char plain[] = "\"\\/\b\f\n\r\t";
    const char *name = at < end && *at != '\0' ? strchr(names, *at) : NULL;
    *ret_size = 1;
    if (name != NULL) {
        return plain[name - names];
    }
    if (end - at < 5 || *at != 'u') {
        return -1;
    }
    int32_t first = json_hex(at + 1, end);
    *ret_size = 5;
    if (first < 0xd800 || first > 0xdfff) {
        return first;
    }
    if (first > 0xdbff || end - at < 11 || at[5] != '\\' || at[6] != 'u') {
        return -1;
    }
    int32_t second = json_hex(at + 7, end);
    *ret_size = 11;
    if (second < 0xdc00 || second > 0xdfff) {
        return -1;
    }
    return 0x10000 + ((first - 0xd800) << 10) + (second - 0xdc00);
}

/* The high bit of the first byte below `bound` is the lowest that is set (Mycroft's test for a zero byte). */
static uint64_t word_below(uint64_t word, uint8_t bound)
{
    return (word - JSON_EACH_BYTE * bound) & ~word & JSON_EACH_BYTE * 0x80;
}

/* The first quote, backslash or control character; `end` if there is none. Eight bytes at a time. */
static const char *json_pass_plain(const char *at, const char *end)
{
    for (; (size_t)(end - at) >= sizeof(uint64_t); at += sizeof(uint64_t)) {
        const uint64_t word = trp_load_le64(at);
        /* With this bit flipped the quote is next to the control characters. */
        const uint64_t found = word_below(word ^ JSON_EACH_BYTE * ('"' ^ ' '), ' ' + 1) |
                               word_below(word ^ JSON_EACH_BYTE * '\\', 1);
        if (found != 0) {
            return at + __builtin_ctzll(found) / 8;
        }
    }
    while (at < end && *at != '"' && *at != '\\' && (uint8_t)*at >= ' ') {
        at += 1;
    }
    return at;
}

bool trp_json_take_string(trp_json_t *json, trp_json_string_t *ret_string)
{
    if (!trp_json_take(json, '"')) {
        return false;
    }
    const char *from = json->at;
    ret_string->has_escapes = false;
    while ((json->at = json_pass_plain(json->at, json->end)) < json->end && *json->at != '"') {
        size_t size = 0;
        if (*json->at != '\\' || json_escape(json->at + 1, json->end, &size) < 0) {
            return false;
        }
        ret_string->has_escapes = true;
        json->at += 1 + size;
    }
    ret_string->raw = (troupe_text_t){from, (size_t)(json->at - from)};
    return trp_json_take(json, '"');
}

/* Writes a character as UTF-8; returns the size, which is never more than that of its escape. */
static size_t json_put(char *out, int32_t c)
{
    if (c < 0x80) {
        out[0] = (char)c;
        return 1;
    }
    size_t size = c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    for (size_t i = size - 1; i > 0; i--) {
        out[i] = (char)(0x80 | (c & 0x3f));
        c >>= 6;
    }
    out[0] = (char)(0xf00 >> size | c);
    return size;
}

size_t trp_json_unescape(const trp_json_string_t *string, char *out)
{
    const char *at = string->raw.data;
    const char *end = at + string->raw.size;
    size_t written = 0;
    while (at < end) {
        size_t size = 0;
        if (*at != '\\') {
            out[written++] = *at++;
            continue;
        }
        written += json_put(out + written, json_escape(at + 1, end, &size));
        at += 1 + size;
    }
    return written;
}

/* ---- other values ---------------------------------------------------------------------------- */

bool trp_json_take_number(trp_json_t *json, troupe_text_t *ret_number)
{
    (void)trp_json_peek(json);
    const char *from = json->at;
    while (json->at < json->end && *json->at != '\0' && strchr("0123456789+-.eE", *json->at)) {
        json->at += 1;
    }
    *ret_number = (troupe_text_t){from, (size_t)(json->at - from)};
    return json->at > from;
}

static TRP_NOINLINE bool json_skip_real(trp_json_t *json)
{
    troupe_text_t number;
    return trp_json_take_number(json, &number) && trp_float_text_check(number.data, number.size);
}

/* Most are some digits, with a comma or a bracket behind them. */
static bool json_skip_number(trp_json_t *json)
{
    const char *at = json->at;
    while (at < json->end && *at >= '0' && *at <= '9') {
        at += 1;
    }
    const size_t size = (size_t)(at - json->at);
    const bool is_whole =
        size == 1 || (size > 1 && size <= TRP_FLOAT_TEXT_DIGITS_MAX && *json->at != '0');
    if (!is_whole || at == json->end || (*at != ',' && *at != ']' && *at != '}')) {
        return json_skip_real(json);
    }
    json->at = at;
    return true;
}

/* The members of an object or a list, behind the bracket. */
static TRP_NOINLINE TRP_FLATTEN bool json_skip_members(trp_json_t *json, uint32_t depth,
                                                       bool is_object)
{
    char close = is_object ? '}' : ']';
    trp_json_string_t name;
    if (trp_json_take(json, close)) {
        return true;
    }
    do {
        if (is_object && (!trp_json_take_string(json, &name) || !trp_json_take(json, ':'))) {
            return false;
        }
        if (!trp_json_skip(json, depth)) {
            return false;
        }
    } while (trp_json_take(json, ','));
    return trp_json_take(json, close);
}

bool trp_json_skip(trp_json_t *json, uint32_t depth)
{
    trp_json_string_t string;
    switch (trp_json_peek(json)) {
    case '{':
    case '[':
        json->at += 1;
        return depth > 0 && json_skip_members(json, depth - 1, json->at[-1] == '{');
    case '"':
        return trp_json_take_string(json, &string);
    case 't':
        return trp_json_take_word(json, "true");
    case 'f':
        return trp_json_take_word(json, "false");
    case 'n':
        return trp_json_take_word(json, "null");
    default:
        return json_skip_number(json);
    }
}
