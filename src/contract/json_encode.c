/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One walk prints a message either as JSON or as a short line for logs. The short form has unquoted names, and
 * truncates long values and lists.
 *
 *     {"id":7,"owner":"Ann","note":"AAEC","history":[{"at_ms":1}]}
 *     bank.account{id: 7, owner: "Ann", note: <00 01 02>, history: [{at_ms: 1}]}
 *
 * Only a valid message has JSON. To pack it first would take a third of the time, so the walk notices invalid values
 * itself. It then leaves the verdict and its text to the packer. */

#include <math.h>

#include <troupe/actor.h>

#include "base/assert.h"
#include "base/copy.h"
#include "base/decimal.h"
#include "base/json.h"
#include "base/number.h"
#include "base/utf8.h"
#include "contract/error_path.h"
#include "contract/float_text.h"
#include "contract/msgpack_write.h"
#include "contract/pack.h"
#include "contract/value.h"

/* Limits of the short form. */
constexpr size_t ENCODE_TEXT_SIZE_MAX = 64;
constexpr size_t ENCODE_BYTES_SIZE_MAX = 16;
constexpr uint32_t ENCODE_ELEMENTS_MAX = 8;

constexpr uint32_t ENCODE_STYLE = TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS | TRP_JSON_ESCAPE_DEL;

/* JavaScript's largest safe integer. Larger ones are quoted. */
constexpr uint64_t ENCODE_INTEGER_MAX = ((uint64_t)1 << 53) - 1;

/* A growing buffer begins with space for a usual message. */
constexpr size_t ENCODE_FIRST_CAPACITY = 512;

typedef struct encoder {
    char *out;
    size_t capacity;
    size_t size;      /* Includes the bytes that did not fit. */
    trp_buf_t *buf;   /* If not NULL, it owns `out`, and grows. */
    troupe_err_t err; /* Why `buf` could not grow. */
    uint32_t depth;
    bool is_json;
    bool is_invalid; /* JSON only. The walk goes into no further message. */
} encode_t;

static void encode_message(encode_t *encoder, const troupe_layout_t *layout, const char *message);

/* Also writes bytes that reach the end of the buffer. */
static TRP_NOINLINE void encode_put_slowly(encode_t *encoder, const char *text, size_t size)
{
    trp_buf_t *buf = encoder->buf;
    if (buf != nullptr && encoder->err == TROUPE_OK) {
        buf->size = encoder->size;
        encoder->err = trp_buf_reserve(buf, size);
        encoder->out = (char *)buf->data;
        encoder->capacity = buf->capacity;
    }

    if (encoder->size < encoder->capacity) {
        memcpy(encoder->out + encoder->size, text, trp_min(size, encoder->capacity - encoder->size));
    }
    encoder->size += size;
}

static TRP_ALWAYS_INLINE void encode_put(encode_t *encoder, const char *text, size_t size)
{
    const size_t used = encoder->size;
    if (TRP_UNLIKELY(used + size >= encoder->capacity)) {
        encode_put_slowly(encoder, text, size);
        return;
    }

    encoder->size = used + size;
    trp_copy(encoder->out + used, text, size);
}

/* It is inlined, so that a literal becomes a store. */
static TRP_ALWAYS_INLINE void encode_words(encode_t *encoder, const char *text)
{
    encode_put(encoder, text, strlen(text));
}

/* Writes the literal of the encoder's form. */
static TRP_ALWAYS_INLINE void encode_either(encode_t *encoder, const char *json, const char *brief)
{
    if (TRP_LIKELY(encoder->is_json)) {
        encode_words(encoder, json);
    } else {
        encode_put_slowly(encoder, brief, strlen(brief));
    }
}

/* ---- texts and bytes ------------------------------------------------------------------------- */

static bool encode_fits(const troupe_layout_type_t *type, const void *data, size_t size)
{
    return size <= trp_or(type->size_max, UINT32_MAX) && (data != nullptr || size == 0);
}

static bool encode_word_needs_escape(uint64_t word)
{
    /* A subtraction sets the top bit of an ASCII byte only if that byte, or one before it, is the smaller number. */
    constexpr uint64_t ones = UINT64_MAX / 0xff;
    const uint64_t borrows = (word - ones * ' ') | ((word ^ ones * '"') - ones) | ((word ^ ones * '\\') - ones) |
                             ((word ^ ones * 0x7f) - ones);
    return (borrows & ~word & TRP_UTF8_HIGH_BITS) != 0;
}

static TRP_ALWAYS_INLINE bool encode_is_plain(char byte)
{
    return (uint8_t)byte >= ' ' && byte != '"' && byte != '\\' && byte != 0x7f;
}

/* The number of bytes at the start that need no escape. */
static inline size_t encode_plain_size(const char *text, size_t size)
{
    size_t at = 0;
    while (size - at >= sizeof(uint64_t) && !encode_word_needs_escape(trp_load_le64(text + at))) {
        at += sizeof(uint64_t);
    }

    while (at < size && encode_is_plain(text[at])) {
        at++;
    }
    return at;
}

static inline void encode_escaped(encode_t *encoder, const char *text, size_t size)
{
    for (size_t at = 0; at < size; at++) {
        const size_t plain_size = encode_plain_size(text + at, size - at);
        encode_put(encoder, text + at, plain_size);
        at += plain_size;

        if (at < size) {
            char escaped[TRP_JSON_ESCAPE_SIZE_MAX];
            encode_put_slowly(encoder, escaped, trp_json_escape(escaped, text[at], ENCODE_STYLE));
        }
    }
}

static TRP_NOINLINE void encode_short_text(encode_t *encoder, troupe_text_t text)
{
    if (!trp_text_is_utf8(text.data, text.size)) {
        char escaped[ENCODE_TEXT_SIZE_MAX + sizeof("...")];
        encode_words(encoder, trp_text_escape(escaped, sizeof(escaped), text.data, text.size));
        return;
    }
    if (text.size <= ENCODE_TEXT_SIZE_MAX) {
        encode_escaped(encoder, text.data, text.size);
        return;
    }

    size_t size = ENCODE_TEXT_SIZE_MAX;
    while (size > 0 && (text.data[size] & 0xc0) == 0x80) {
        size -= 1; /* Do not split a UTF-8 character. */
    }
    encode_escaped(encoder, text.data, size);
    encode_words(encoder, "...");
}

static void encode_text(encode_t *encoder, const troupe_layout_type_t *type, troupe_text_t text)
{
    encode_words(encoder, "\"");
    if (!encoder->is_json) {
        encode_short_text(encoder, text);
    } else if (encode_fits(type, text.data, text.size) && trp_utf8_check(text.data, text.size)) {
        encode_escaped(encoder, text.data, text.size);
    } else {
        encoder->is_invalid = true;
    }
    encode_words(encoder, "\"");
}

static void encode_bytes(encode_t *encoder, const troupe_layout_type_t *type, troupe_bytes_t bytes)
{
    const uint8_t *data = bytes.data;
    char text[4];
    if (encoder->is_json && !encode_fits(type, data, bytes.size)) {
        encoder->is_invalid = true;
        return;
    }

    if (encoder->is_json) {
        encode_words(encoder, "\"");
        for (size_t i = 0; i < bytes.size; i += 3) {
            trp_base64_encode(data + i, bytes.size - i, text);
            encode_put(encoder, text, sizeof(text));
        }
        encode_words(encoder, "\"");
        return;
    }

    encode_words(encoder, "<");
    for (size_t i = 0; i < bytes.size && i < ENCODE_BYTES_SIZE_MAX; i++) {
        const size_t size = trp_text_format(text, sizeof(text), i > 0 ? " %02x" : "%02x", data[i]);
        encode_put_slowly(encoder, text, size);
    }
    encode_words(encoder, bytes.size > ENCODE_BYTES_SIZE_MAX ? " ...>" : ">");
}

/* ---- other values ---------------------------------------------------------------------------- */

static void encode_integer(encode_t *encoder, const troupe_layout_type_t *type, const char *at, bool is_key)
{
    uint64_t bits = trp_value_integer(type->value, at);
    bool is_negative = trp_value_is_signed(type->value) && (int64_t)bits < 0;
    uint64_t amount = is_negative ? 0 - bits : bits;
    bool is_text = encoder->is_json && (is_key || amount > ENCODE_INTEGER_MAX);

    /* The text is written from its end. */
    char text[TRP_DECIMAL_DIGITS_MAX + sizeof("\"-\"")];
    char *end = text + sizeof(text) - 1;
    char *first = trp_decimal_write(amount, end);
    if (is_negative) {
        *--first = '-';
    }
    if (is_text) {
        *--first = '"';
        *end++ = '"';
    }

    encode_put(encoder, first, (size_t)(end - first));
}

static void encode_real(encode_t *encoder, troupe_value_t value, const char *at)
{
    bool is_single = value == TROUPE_VALUE_F32;
    double real = is_single ? (double)trp_value_f32(at) : trp_value_f64(at);
    char text[TRP_FLOAT_TEXT_SIZE];
    if (isnan(real)) {
        encode_words(encoder, "\"NaN\"");
    } else if (isinf(real)) {
        encode_words(encoder, real > 0 ? "\"Infinity\"" : "\"-Infinity\"");
    } else if (encoder->size + sizeof(text) <= encoder->capacity) {
        encoder->size += trp_float_text_format(real, is_single, encoder->out + encoder->size);
    } else {
        encode_put_slowly(encoder, text, trp_float_text_format(real, is_single, text));
    }
}

static void encode_enum(encode_t *encoder, const troupe_layout_type_t *type, const char *at)
{
    uint32_t number = trp_value_u32(at);
    const troupe_layout_choice_t *choice = trp_enum_find(type->choices, number);
    encode_either(encoder, "\"", "");

    if (choice != nullptr) {
        encode_words(encoder, choice->name);
    } else {
        if (encoder->is_json && number != 0) {
            encoder->is_invalid = true;
        }
        char text[16];
        (void)trp_text_format(text, sizeof(text), "?%" PRIu32, number);
        encode_put_slowly(encoder, text, strlen(text));
    }

    encode_either(encoder, "\"", "");
}

static void encode_ref(encode_t *encoder, const char *at)
{
    troupe_ref_t ref;
    char text[TROUPE_REF_TEXT_SIZE];
    memcpy(&ref, at, sizeof(ref));
    encode_either(encoder, "\"", "");
    encode_words(encoder, troupe_ref_format(ref, text));
    encode_either(encoder, "\"", "");
}

static void encode_value(encode_t *encoder, const troupe_layout_type_t *type, const char *at)
{
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        encode_words(encoder, *(const uint8_t *)at != 0 ? "true" : "false");
        break;
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        encode_real(encoder, type->value, at);
        break;
    case TROUPE_VALUE_TEXT:
        encode_text(encoder, type, trp_value_text(at));
        break;
    case TROUPE_VALUE_BYTES:
        encode_bytes(encoder, type, trp_value_bytes(at));
        break;
    case TROUPE_VALUE_REF:
        encode_ref(encoder, at);
        break;
    case TROUPE_VALUE_ENUM:
        encode_enum(encoder, type, at);
        break;
    case TROUPE_VALUE_MESSAGE:
        encode_message(encoder, type->message, at);
        break;
    default:
        encode_integer(encoder, type, at, false);
        break;
    }
}

/* ---- fields ---------------------------------------------------------------------------------- */

static void encode_elements(encode_t *encoder, const troupe_layout_field_t *field, const char *message)
{
    bool is_map = field->form == TROUPE_FORM_MAP;
    uint32_t len = trp_field_len(field, message);
    const char *element = trp_value_pointer(message + field->offset);
    if (encoder->is_json && (element == nullptr || !trp_field_check_len(field, len, nullptr))) {
        encoder->is_invalid = true;
        return;
    }

    uint32_t shown = len;
    if (element == nullptr) {
        shown = 0; /* The short form shows an invalid message too. */
    } else if (!encoder->is_json) {
        shown = trp_min_u32(len, ENCODE_ELEMENTS_MAX);
    }

    encode_words(encoder, is_map ? "{" : "[");
    for (uint32_t i = 0; i < shown; i++, element += field->element_size) {
        if (i > 0) {
            encode_either(encoder, ",", ", ");
        }
        if (is_map) {
            bool is_integer = trp_value_is_signed(field->key->value) || trp_value_is_unsigned(field->key->value);
            if (is_integer) {
                encode_integer(encoder, field->key, element, true);
            } else {
                encode_value(encoder, field->key, element);
            }
            encode_either(encoder, ":", ": ");
        }
        encode_value(encoder, &field->type, element + field->value_offset);
    }

    if (shown < len) {
        char text[32];
        (void)trp_text_format(text, sizeof(text), ", %" PRIu32 " more", len - shown);
        encode_put_slowly(encoder, text, strlen(text));
    }
    encode_words(encoder, is_map ? "}" : "]");
}

/* Writes what precedes a field's value. Names are much of a message's JSON, so they take one step if they fit. */
static void encode_name(encode_t *encoder, const char *name, bool is_first)
{
    const size_t size = strlen(name);
    if (TRP_LIKELY(encoder->is_json && encoder->size + size + sizeof(",\"\":") <= encoder->capacity)) {
        char *at = encoder->out + encoder->size;
        if (!is_first) {
            *at++ = ',';
        }
        *at++ = '"';
        trp_copy(at, name, size);
        at += size;
        *at++ = '"';
        *at++ = ':';
        encoder->size = (size_t)(at - encoder->out);
        return;
    }

    if (!is_first) {
        encode_either(encoder, ",", ", ");
    }
    encode_either(encoder, "\"", "");
    encode_put_slowly(encoder, name, size);
    encode_either(encoder, "\":", ": ");
}

static void encode_field(encode_t *encoder, const troupe_layout_field_t *field, const char *message)
{
    if (field->form == TROUPE_FORM_LIST || field->form == TROUPE_FORM_MAP) {
        encode_elements(encoder, field, message);
    } else {
        encode_value(encoder, &field->type, trp_field_at(field, message));
    }
}

static void encode_message(encode_t *encoder, const troupe_layout_t *layout, const char *message)
{
    if (encoder->depth == TROUPE_LAYOUT_DEPTH_MAX || encoder->is_invalid) {
        encoder->is_invalid = encoder->is_json;
        encode_words(encoder, "...");
        return;
    }

    bool is_first = true;
    encoder->depth += 1;
    encode_words(encoder, "{");
    for (uint32_t i = 0; i < layout->field_len; i++) {
        const troupe_layout_field_t *field = &layout->fields[i];
        if (trp_field_is_set(field, message)) {
            encode_name(encoder, field->name, is_first);
            encode_field(encoder, field, message);
            is_first = false;
        }
    }
    encode_words(encoder, "}");
    encoder->depth -= 1;
}

/* ---- whole messages -------------------------------------------------------------------------- */

static troupe_err_t encode_json(encode_t *encoder, const troupe_layout_t *layout, const void *message,
                                troupe_problem_t *problem)
{
    if (layout == nullptr || message == nullptr) {
        return TROUPE_EINVAL;
    }

    encode_message(encoder, layout, message);

    /* A layout limits the packed size. No byte of JSON stands for more packed bytes than a one-digit double does. */
    const bool may_be_too_large = layout->size_max != 0 && encoder->size > layout->size_max / TRP_MSGPACK_HEAD_SIZE_MAX;
    if (encoder->is_invalid || may_be_too_large) {
        TROUPE_TRY(trp_pack_answer(layout, message, nullptr, 0, &(size_t){0}, problem));
    }
    TRP_ASSERT(!encoder->is_invalid);
    return encoder->err;
}

troupe_err_t troupe_layout_pack_json(const troupe_layout_t *layout, const void *message, char *out, size_t capacity,
                                     size_t *ret_size, troupe_problem_t *problem)
{
    trp_problem_clear(problem);
    if ((out == nullptr && capacity > 0) || ret_size == nullptr) {
        return TROUPE_EINVAL;
    }

    encode_t encoder = {.out = out, .capacity = capacity, .is_json = true};
    TROUPE_TRY(encode_json(&encoder, layout, message, problem));
    *ret_size = encoder.size;
    return TROUPE_OK;
}

const char *troupe_layout_print(const troupe_layout_t *layout, const void *message, char *out, size_t capacity)
{
    static const char dots[] = "...";
    if (layout == nullptr || message == nullptr) {
        return "";
    }
    if (out == nullptr || capacity == 0) {
        return "";
    }

    encode_t encoder = {.out = out, .capacity = capacity - 1};
    encode_words(&encoder, layout->name);
    encode_message(&encoder, layout, message);

    if (encoder.size < capacity) {
        out[encoder.size] = '\0';
    } else {
        /* The dots must not split a UTF-8 character. */
        size_t end = trp_sub_or_zero(capacity, sizeof(dots));
        while (end > 0 && (out[end] & 0xc0) == 0x80) {
            end -= 1;
        }
        (void)trp_text_copy(out + end, capacity - end, dots);
    }

    return out;
}

troupe_err_t trp_layout_write_json(const troupe_layout_t *layout, const void *message, trp_buf_t *out)
{
    trp_buf_clear(out);
    TROUPE_TRY(trp_buf_reserve(out, trp_min(ENCODE_FIRST_CAPACITY, out->limit)));

    encode_t encoder = {.out = (char *)out->data, .capacity = out->capacity, .buf = out, .is_json = true};
    const troupe_err_t err = encode_json(&encoder, layout, message, nullptr);
    out->size = err == TROUPE_OK ? encoder.size : 0;
    return err;
}
