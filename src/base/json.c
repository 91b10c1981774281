/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JSON's tokens, values that are skipped, and escapes. */

#include "base/json.h"

#include "base/attr.h"
#include "base/bytes.h"
#include "base/text.h"

#define JSON_EACH_BYTE UINT64_C(0x0101010101010101)
constexpr int JSON_REPLACEMENT = 0xfffd;

/* The short escapes: the letter behind the backslash, and the byte that it stands for. */
static const char json_escape_names[] = "\"\\/bfnrt";
static const char json_escape_bytes[] = "\"\\/\b\f\n\r\t";

/* ---- characters ------------------------------------------------------------------------------ */

char trp_json_peek(trp_json_reader_t *json)
{
    for (; json->at < json->end; json->at += 1) {
        const char c = *json->at;
        if (TRP_LIKELY(c > ' ') || (c != ' ' && c != '\n' && c != '\t' && c != '\r')) {
            return c;
        }
    }
    return '\0';
}

bool trp_json_is_at_comment(trp_json_reader_t json)
{
    if (trp_json_peek(&json) != '/' || json.end - json.at < 2) {
        return false;
    }
    return json.at[1] == '/' || json.at[1] == '*';
}

bool trp_json_take(trp_json_reader_t *json, char c)
{
    if (trp_json_peek(json) != c || json->at >= json->end) {
        return false;
    }
    json->at += 1;
    return true;
}

bool trp_json_take_word(trp_json_reader_t *json, const char *word)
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
    if (end - at < 4) {
        return -1;
    }

    int32_t value = 0;
    for (int i = 0; i < 4; i++) {
        int32_t digit = trp_text_hex_digit(at[i]);
        if (digit < 0) {
            return -1;
        }
        value = value * 16 + digit;
    }

    return value;
}

/* The character of an escape behind its backslash, and how many bytes that has. -1: there is none.
 * A surrogate without its partner, as in a text that was cut inside an emoji, is U+FFFD. */
static TRP_NOINLINE int32_t json_read_escape(const char *at, const char *end, size_t *ret_size)
{
    *ret_size = 1;
    if (at < end && *at != '\0') {
        const char *name = strchr(json_escape_names, *at);
        if (name != nullptr) {
            return json_escape_bytes[name - json_escape_names];
        }
    }

    if (end - at < 5 || *at != 'u') {
        return -1;
    }

    int32_t first = json_hex(at + 1, end);
    *ret_size = 5;
    if (first < 0xd800 || first > 0xdfff) {
        return first;
    }

    /* A high surrogate needs a low one in the next escape. */
    const bool has_next_escape = end - at >= 11 && at[5] == '\\' && at[6] == 'u';
    if (first > 0xdbff || !has_next_escape) {
        return JSON_REPLACEMENT;
    }

    int32_t second = json_hex(at + 7, end);
    if (second < 0xdc00 || second > 0xdfff) {
        return JSON_REPLACEMENT;
    }

    *ret_size = 11;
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
        const uint64_t found =
            word_below(word ^ JSON_EACH_BYTE * ('"' ^ ' '), ' ' + 1) | word_below(word ^ JSON_EACH_BYTE * '\\', 1);
        if (found != 0) {
            return at + __builtin_ctzll(found) / 8;
        }
    }

    while (at < end && *at != '"' && *at != '\\' && (uint8_t)*at >= ' ') {
        at += 1;
    }
    return at;
}

bool trp_json_take_string(trp_json_reader_t *json, trp_json_string_t *ret_string)
{
    if (!trp_json_take(json, '"')) {
        return false;
    }

    const char *from = json->at;
    ret_string->has_escapes = false;
    for (;;) {
        json->at = json_pass_plain(json->at, json->end);
        if (json->at >= json->end || *json->at == '"') {
            break;
        }

        size_t size = 0;
        if (*json->at != '\\' || json_read_escape(json->at + 1, json->end, &size) < 0) {
            return false;
        }
        ret_string->has_escapes = true;
        json->at += 1 + size;
    }

    ret_string->raw = (troupe_text_t){.data = from, .size = (size_t)(json->at - from)};
    return trp_json_take(json, '"');
}

size_t trp_json_unescape(const trp_json_string_t *string, char *out)
{
    const char *at = string->raw.data;
    const char *end = at + string->raw.size;
    size_t written = 0;
    while (at < end) {
        if (*at != '\\') {
            out[written++] = *at++;
            continue;
        }

        size_t size = 0;
        written += trp_text_put_utf8(out + written, (uint32_t)json_read_escape(at + 1, end, &size));
        at += 1 + size;
    }

    return written;
}

void trp_json_replace_surrogates(char *text, size_t size)
{
    char *end = text + size;
    char *at = text;
    while (at < end) {
        at = memchr(at, '\\', (size_t)(end - at));
        if (at == nullptr) {
            return;
        }

        size_t escape_size = 0;
        if (json_read_escape(at + 1, end, &escape_size) == JSON_REPLACEMENT) {
            memset(at + 2, 'f', 3);
            at[5] = 'd';
        }
        at += 1 + escape_size;
    }
}

/* ---- other values ---------------------------------------------------------------------------- */

bool trp_json_take_number(trp_json_reader_t *json, troupe_text_t *ret_number)
{
    (void)trp_json_peek(json);
    const char *from = json->at;
    while (json->at < json->end && *json->at != '\0' && strchr("0123456789+-.eE", *json->at)) {
        json->at += 1;
    }

    *ret_number = (troupe_text_t){.data = from, .size = (size_t)(json->at - from)};
    return json->at > from;
}

/* Passes that character, with no white space before it. */
static bool json_pass(trp_json_reader_t *json, char c)
{
    if (json->at >= json->end || *json->at != c) {
        return false;
    }
    json->at += 1;
    return true;
}

static bool json_pass_digits(trp_json_reader_t *json)
{
    const char *from = json->at;
    while (json->at < json->end && *json->at >= '0' && *json->at <= '9') {
        json->at += 1;
    }
    return json->at > from;
}

/* No plus, no leading zeros, and digits on both sides of the point. */
bool trp_json_pass_number(trp_json_reader_t *json)
{
    (void)json_pass(json, '-');
    if (!json_pass(json, '0') && !json_pass_digits(json)) {
        return false;
    }
    if (json_pass(json, '.') && !json_pass_digits(json)) {
        return false;
    }

    if (!json_pass(json, 'e') && !json_pass(json, 'E')) {
        return true;
    }
    if (!json_pass(json, '+')) {
        (void)json_pass(json, '-');
    }
    return json_pass_digits(json);
}

bool trp_json_is_number(const char *text, size_t size)
{
    if (size == 0 || size > TRP_JSON_NUMBER_SIZE_MAX) {
        return false;
    }
    trp_json_reader_t json = {.at = text, .end = text + size};
    return trp_json_pass_number(&json) && json.at == json.end;
}

static TRP_NOINLINE bool json_skip_real(trp_json_reader_t *json)
{
    troupe_text_t number;
    return trp_json_take_number(json, &number) && trp_json_is_number(number.data, number.size);
}

/* Most are some digits, with a comma or a bracket behind them. */
static bool json_skip_number(trp_json_reader_t *json)
{
    const char *at = json->at;
    while (at < json->end && *at >= '0' && *at <= '9') {
        at += 1;
    }

    const size_t size = (size_t)(at - json->at);
    const bool is_whole = size == 1 || (size > 1 && size <= TRP_JSON_NUMBER_SIZE_MAX && *json->at != '0');
    if (!is_whole || at == json->end || (*at != ',' && *at != ']' && *at != '}')) {
        return json_skip_real(json);
    }

    json->at = at;
    return true;
}

/* The members of an object or a list, behind the bracket. */
static TRP_NOINLINE TRP_FLATTEN bool json_skip_members(trp_json_reader_t *json, uint32_t depth, bool is_object)
{
    char close = is_object ? '}' : ']';
    if (trp_json_take(json, close)) {
        return true;
    }

    trp_json_string_t name;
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

bool trp_json_skip(trp_json_reader_t *json, uint32_t depth)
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

/* ---- writing --------------------------------------------------------------------------------- */

static TRP_NOINLINE size_t json_write_escape(char *out, char c, unsigned style)
{
    const char *special = c != '\0' ? strchr(json_escape_bytes, c) : nullptr;
    const unsigned short_style = c < ' ' ? TRP_JSON_SHORT_CONTROLS : TRP_JSON_SHORT_QUOTES;
    out[0] = '\\';
    if (special != nullptr && (style & short_style) != 0) {
        out[1] = json_escape_names[special - json_escape_bytes];
        return 2;
    }

    static const char digits[] = "0123456789abcdef";
    const char code[] = {'u', '0', '0', digits[(uint8_t)c >> 4], digits[(uint8_t)c & 15]};
    memcpy(out + 1, code, sizeof(code));
    return TRP_JSON_ESCAPE_SIZE_MAX;
}

size_t trp_json_escape(char *out, char c, unsigned style)
{
    if (TRP_UNLIKELY((uint8_t)c < ' ' || c == '"' || c == '\\' || (c == 0x7f && (style & TRP_JSON_ESCAPE_DEL) != 0))) {
        return json_write_escape(out, c, style);
    }
    out[0] = c;
    return 1;
}

TRP_FLATTEN size_t trp_json_quote(char *out, trp_view_t text, unsigned style)
{
    char *at = out;
    *at++ = '"';
    for (size_t i = 0; i < text.size; i++) {
        at += trp_json_escape(at, (char)text.data[i], style);
    }
    *at++ = '"';
    return (size_t)(at - out);
}

TRP_FLATTEN troupe_err_t trp_json_append_quoted(trp_buf_t *out, trp_view_t text, unsigned style)
{
    size_t plain_size = trp_text_skip_ascii(text.data, text.size);
    if (plain_size > 0 &&
        (memchr(text.data, '"', plain_size) != nullptr || memchr(text.data, '\\', plain_size) != nullptr)) {
        plain_size = 0;
    }

    char escaped[TRP_JSON_ESCAPE_SIZE_MAX];
    size_t size = 2 + plain_size;
    for (size_t i = plain_size; i < text.size; i++) {
        size += trp_json_escape(escaped, (char)text.data[i], style);
    }

    TROUPE_TRY(trp_buf_reserve(out, size));
    char *at = (char *)out->data + out->size;
    if (size == 2 + text.size && text.size > 0) { /* Nothing needs an escape. */
        at[0] = '"';
        memcpy(at + 1, text.data, text.size);
        at[size - 1] = '"';
    } else {
        (void)trp_json_quote(at, text, style);
    }

    out->size += size;
    return TROUPE_OK;
}
