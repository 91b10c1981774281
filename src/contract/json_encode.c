/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One walk prints a message either as JSON or as a short line for logs. The short form has unquoted names, and
 * truncates long values and lists.
 *
 *     {"id":7,"owner":"Ann","note":"AAEC","history":[{"at_ms":1}]}
 *     bank.account{id: 7, owner: "Ann", note: <00 01 02>, history: [{at_ms: 1}]} */

#include <math.h>

#include <troupe/ref.h>

#include "base/json.h"
#include "base/text.h"
#include "contract/error_path.h"
#include "contract/float_text.h"
#include "contract/pack.h"
#include "contract/value.h"

/* Limits of the short form. */
#define ENCODE_TEXT_SIZE_MAX 64u
#define ENCODE_BYTES_SIZE_MAX 16u
#define ENCODE_ELEMENTS_MAX 8u

#define ENCODE_STYLE (TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS | TRP_JSON_ESCAPE_DEL)

/* JavaScript's largest safe integer. Larger ones are quoted. */
#define ENCODE_INTEGER_MAX (((uint64_t)1 << 53) - 1)

typedef struct encoder {
    char *out;
    size_t capacity;
    size_t size; /* Includes the bytes that did not fit. */
    uint32_t depth;
    bool is_json;
} encode_t;

static void encode_message(encode_t *encoder, const troupe_layout_t *layout, const char *message);

static void encode_put(encode_t *encoder, const char *text, size_t size)
{
    if (encoder->size < encoder->capacity) {
        size_t left = encoder->capacity - encoder->size;
        memcpy(encoder->out + encoder->size, text, size < left ? size : left);
    }
    encoder->size += size;
}

static void encode_words(encode_t *encoder, const char *text)
{
    encode_put(encoder, text, strlen(text));
}

/* ---- texts and bytes ------------------------------------------------------------------------- */

static void encode_text(encode_t *encoder, troupe_text_t text)
{
    char escaped[ENCODE_TEXT_SIZE_MAX + sizeof("...")];
    encode_words(encoder, "\"");
    if (!encoder->is_json && !trp_text_is_utf8(text.data, text.size)) {
        encode_words(encoder, trp_text_escape(escaped, sizeof(escaped), text.data, text.size));
        text.size = 0;
    }
    bool is_cut = !encoder->is_json && text.size > ENCODE_TEXT_SIZE_MAX;
    size_t size = is_cut ? ENCODE_TEXT_SIZE_MAX : text.size;
    while (is_cut && size > 0 && (text.data[size] & 0xc0) == 0x80) {
        size -= 1; /* Do not split a UTF-8 character. */
    }
    for (size_t i = 0; i < size; i++) {
        encode_put(encoder, escaped, trp_json_escape(escaped, text.data[i], ENCODE_STYLE));
    }
    encode_words(encoder, is_cut ? "...\"" : "\"");
}

static void encode_bytes(encode_t *encoder, troupe_bytes_t bytes)
{
    const uint8_t *data = bytes.data;
    char text[4];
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
        encode_put(encoder, text, trp_text_format(text, sizeof(text), i > 0 ? " %02x" : "%02x", data[i]));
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
    char text[32];
    encode_put(encoder, text,
               trp_text_format(text, sizeof(text), "%s%s%" PRIu64 "%s", is_text ? "\"" : "", is_negative ? "-" : "",
                               amount, is_text ? "\"" : ""));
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
    } else {
        encode_put(encoder, text, trp_float_text_format(real, is_single, text));
    }
}

static void encode_enum(encode_t *encoder, const troupe_layout_type_t *type, const char *at)
{
    uint32_t number = trp_value_u32(at);
    const troupe_layout_choice_t *choice = trp_enum_find(type->choices, number);
    char text[16];
    encode_words(encoder, encoder->is_json ? "\"" : "");
    if (choice != NULL) {
        encode_words(encoder, choice->name);
    } else {
        (void)trp_text_format(text, sizeof(text), "?%" PRIu32, number);
        encode_words(encoder, text);
    }
    encode_words(encoder, encoder->is_json ? "\"" : "");
}

static void encode_ref(encode_t *encoder, const char *at)
{
    troupe_ref_t ref;
    char text[TROUPE_REF_TEXT_SIZE];
    memcpy(&ref, at, sizeof(ref));
    encode_words(encoder, encoder->is_json ? "\"" : "");
    encode_words(encoder, troupe_ref_format(ref, text));
    encode_words(encoder, encoder->is_json ? "\"" : "");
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
        encode_text(encoder, trp_value_text(at));
        break;
    case TROUPE_VALUE_BYTES:
        encode_bytes(encoder, trp_value_bytes(at));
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
    uint32_t shown = encoder->is_json || len < ENCODE_ELEMENTS_MAX ? len : ENCODE_ELEMENTS_MAX;
    const char *element = trp_value_pointer(message + field->offset);
    char text[32];
    if (element == NULL) {
        shown = 0; /* The short form may get an invalid message. */
    }
    encode_words(encoder, is_map ? "{" : "[");
    for (uint32_t i = 0; i < shown; i++, element += field->element_size) {
        encode_words(encoder, i == 0 ? "" : encoder->is_json ? "," : ", ");
        if (is_map) {
            bool is_integer = trp_value_is_signed(field->key->value) || trp_value_is_unsigned(field->key->value);
            if (is_integer) {
                encode_integer(encoder, field->key, element, true);
            } else {
                encode_value(encoder, field->key, element);
            }
            encode_words(encoder, encoder->is_json ? ":" : ": ");
        }
        encode_value(encoder, &field->type, element + field->value_offset);
    }
    if (shown < len) {
        (void)trp_text_format(text, sizeof(text), ", %" PRIu32 " more", len - shown);
        encode_words(encoder, text);
    }
    encode_words(encoder, is_map ? "}" : "]");
}

static void encode_field(encode_t *encoder, const troupe_layout_field_t *field, const char *message)
{
    encode_words(encoder, encoder->is_json ? "\"" : "");
    encode_words(encoder, field->name);
    encode_words(encoder, encoder->is_json ? "\":" : ": ");
    if (field->form == TROUPE_FORM_LIST || field->form == TROUPE_FORM_MAP) {
        encode_elements(encoder, field, message);
    } else {
        encode_value(encoder, &field->type, trp_field_at(field, message));
    }
}

static void encode_message(encode_t *encoder, const troupe_layout_t *layout, const char *message)
{
    const char *between = "";
    if (encoder->depth == TROUPE_LAYOUT_DEPTH_MAX) {
        encode_words(encoder, "..."); /* Short form only: JSON input is validated. */
        return;
    }
    encoder->depth += 1;
    encode_words(encoder, "{");
    for (uint32_t i = 0; i < layout->field_len; i++) {
        if (trp_field_is_set(&layout->fields[i], message)) {
            encode_words(encoder, between);
            encode_field(encoder, &layout->fields[i], message);
            between = encoder->is_json ? "," : ", ";
        }
    }
    encode_words(encoder, "}");
    encoder->depth -= 1;
}

/* ---- whole messages -------------------------------------------------------------------------- */

troupe_err_t troupe_layout_pack_json(const troupe_layout_t *layout, const void *message, char *out, size_t capacity,
                                     size_t *ret_size, troupe_problem_t *problem)
{
    if ((out == NULL && capacity > 0) || ret_size == NULL) {
        trp_problem_clear(problem);
        return TROUPE_EINVAL;
    }
    TROUPE_TRY(trp_pack_answer(layout, message, NULL, 0, &(size_t){0}, problem));
    encode_t encoder = {out, capacity, 0, 0, true};
    encode_message(&encoder, layout, message);
    *ret_size = encoder.size;
    return TROUPE_OK;
}

const char *troupe_layout_print(const troupe_layout_t *layout, const void *message, char *out, size_t capacity)
{
    static const char dots[] = "...";
    if (layout == NULL || message == NULL || out == NULL || capacity == 0) {
        return "";
    }
    encode_t encoder = {out, capacity - 1, 0, 0, false};
    encode_words(&encoder, layout->name);
    encode_message(&encoder, layout, message);
    if (encoder.size < capacity) {
        out[encoder.size] = '\0';
    } else {
        size_t end = capacity > sizeof(dots) ? capacity - sizeof(dots) : 0;
        while (end > 0 && (out[end] & 0xc0) == 0x80) {
            end -= 1;
        }
        (void)trp_text_copy(out + end, capacity - end, dots);
    }
    return out;
}

troupe_err_t trp_layout_write_json(const troupe_layout_t *layout, const void *message, trp_buf_t *out)
{
    troupe_err_t err = TROUPE_OK;
    size_t size = 0;
    trp_buf_clear(out);
    do {
        err = trp_buf_reserve(out, size);
        if (err == TROUPE_OK) {
            err = troupe_layout_pack_json(layout, message, (char *)out->data, out->capacity, &size, NULL);
        }
    } while (err == TROUPE_OK && size > out->capacity);
    out->size = err == TROUPE_OK ? size : 0;
    return err;
}
