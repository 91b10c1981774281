/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decodes JSON directly into a struct, without a tree. Integers keep all their digits, and texts without escapes are
 * not copied.
 *
 * Functions return false for an invalid message, and `err` and the problem say why. */

#include <math.h>
#include <stdckdint.h>

#include <troupe/actor.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/json.h"
#include "base/text.h"
#include "contract/error_path.h"
#include "contract/float_text.h"
#include "contract/value.h"

/* The longest excerpt in an error text. */
constexpr size_t DECODE_SHOWN_SIZE = 48;
/* The buffer for unescaping a member's name. No field's name is longer. */
constexpr size_t DECODE_NAME_SIZE = 512;
#define DECODE_COMMENT_TEXT "a comment, which JSON does not allow"

typedef struct decoder {
    trp_json_reader_t json;
    troupe_memory_t *memory; /* May be NULL. */
    uint32_t depth;
    troupe_err_t err;
    troupe_problem_t *problem;
    bool is_for_people;      /* See trp_layout_read_json. */
    bool has_unknown;        /* The problem names an unknown member or value of an enum. */
    bool has_unknown_choice; /* It is the latter, which gets the path of its field. */
    const char *extra;       /* See trp_layout_read_request. */
} decoder_t;

static bool decode_message(decoder_t *decoder, const troupe_layout_t *layout, char *message);

/* ---- errors and memory ----------------------------------------------------------------------- */

/* Reports an unexpected value at `at`, and quotes it up to the next comma or bracket. `wanted` is the short word
 * for programs, and `explained` the one for people. */
static bool decode_wrong(const decoder_t *decoder, const char *at, const char *wanted, const char *explained)
{
    if (trp_json_is_at_comment(decoder->json)) {
        return trp_problem_set(decoder->problem, DECODE_COMMENT_TEXT);
    }

    trp_json_reader_t rest = {.at = at, .end = decoder->json.end};
    if (decoder->is_for_people) {
        (void)trp_json_peek(&rest);
        at = rest.at;
    }

    char shown[DECODE_SHOWN_SIZE];
    size_t size = 0;
    for (; at + size < decoder->json.end && size < sizeof(shown); size++) {
        if (size > 0 && strchr(",}]", at[size]) != nullptr) {
            break;
        }
    }

    /* Quotes stay as they are, because whoever puts the text into JSON or a log escapes it. */
    char found[sizeof(shown) + 1];
    (void)trp_text_format(found, sizeof(found), "%.*s", (int)size, at);
    (void)trp_text_printable(shown, sizeof(shown), found);

    if (!decoder->is_for_people) {
        return trp_problem_set(decoder->problem, "no %s: %s", wanted, shown);
    }
    if (trp_json_pass_number(&rest) && (size_t)(rest.at - at) > TRP_JSON_NUMBER_SIZE_MAX) {
        return trp_problem_set(decoder->problem, "a number of more than %u characters", TRP_JSON_NUMBER_SIZE_MAX);
    }

    const char *excerpt = size > 0 ? shown : "the end of the input";
    return trp_problem_set(decoder->problem, "expected %s, but found %s", explained, excerpt);
}

static void *decode_take(decoder_t *decoder, uint64_t size)
{
    return trp_value_take(decoder->memory, size, decoder->problem, &decoder->err);
}

/* ---- texts ----------------------------------------------------------------------------------- */

/* Reads a string. It points into the input, or into the arena if it has escapes. */
static bool decode_string(decoder_t *decoder, troupe_text_t *ret_text)
{
    const char *from = decoder->json.at;
    trp_json_string_t string = {.raw = {.data = nullptr, .size = 0}, .has_escapes = false};
    if (!trp_json_take_string(&decoder->json, &string)) {
        return decode_wrong(decoder, from, "text", "a JSON string");
    }

    *ret_text = string.raw;
    if (!string.has_escapes) {
        return true;
    }

    char *data = decode_take(decoder, string.raw.size);
    if (data == nullptr) {
        return false;
    }

    *ret_text = (troupe_text_t){.data = data, .size = trp_json_unescape(&string, data)};
    return true;
}

static bool decode_check_size(const decoder_t *decoder, const troupe_layout_type_t *type, size_t size)
{
    if (type->size_max != 0 && size > type->size_max) {
        return trp_problem_set(decoder->problem, "%zu bytes, at most %" PRIu32, size, type->size_max);
    }
    return true;
}

static bool decode_text(decoder_t *decoder, const troupe_layout_type_t *type, char *to)
{
    troupe_text_t text = {.data = nullptr, .size = 0};
    if (!decode_string(decoder, &text)) {
        return false;
    }

    memcpy(to, &text, sizeof(text));
    return decode_check_size(decoder, type, text.size);
}

static bool decode_bytes(decoder_t *decoder, const troupe_layout_type_t *type, char *to)
{
    const char *from = decoder->json.at;
    troupe_text_t text = {.data = nullptr, .size = 0};
    troupe_bytes_t bytes = {.data = nullptr, .size = 0};
    if (!decode_string(decoder, &text)) {
        return false;
    }

    uint8_t *data = decode_take(decoder, TRP_BASE64_SIZE_MAX(text.size));
    if (data == nullptr) {
        return false;
    }
    if (!trp_base64_decode(text.data, text.size, data, &bytes.size)) {
        return decode_wrong(decoder, from, "base64", "a string in base64");
    }

    bytes.data = data;
    memcpy(to, &bytes, sizeof(bytes));
    return decode_check_size(decoder, type, bytes.size);
}

/* Reads a string into `out`, with a NUL. False: the value is not a string, or does not fit. */
static bool decode_short(decoder_t *decoder, char *out, size_t capacity)
{
    trp_json_string_t string;
    if (!trp_json_take_string(&decoder->json, &string) || string.raw.size >= capacity) {
        return false;
    }

    size_t size = trp_json_unescape(&string, out);
    out[size] = '\0';
    return strlen(out) == size;
}

static bool decode_ref(decoder_t *decoder, char *to)
{
    const char *from = decoder->json.at;
    char text[TROUPE_REF_TEXT_SIZE];
    troupe_ref_t ref;
    if (!decode_short(decoder, text, sizeof(text)) || troupe_ref_parse(text, &ref) != TROUPE_OK) {
        return decode_wrong(decoder, from, "ref", "an actor's reference");
    }

    memcpy(to, &ref, sizeof(ref));
    return true;
}

/* An unknown value is read as 0. Like an unknown member, it is named in the problem. */
static bool decode_enum(decoder_t *decoder, const troupe_layout_type_t *type, char *to)
{
    const char *from = decoder->json.at;
    trp_json_string_t name;
    if (!trp_json_take_string(&decoder->json, &name)) {
        return decode_wrong(decoder, from, type->choices->name, "a name in double quotes");
    }

    char plain[DECODE_NAME_SIZE];
    if (name.has_escapes && name.raw.size <= sizeof(plain)) {
        name.raw = (troupe_text_t){.data = plain, .size = trp_json_unescape(&name, plain)};
    }

    const troupe_layout_choice_t *choice = trp_enum_find_name(type->choices, name.raw);
    if (choice == nullptr && !decoder->has_unknown) {
        char shown[DECODE_SHOWN_SIZE];
        (void)trp_problem_set(decoder->problem, "%s has no value \"%s\"", type->choices->name,
                              trp_text_escape(shown, sizeof(shown), name.raw.data, name.raw.size));
        decoder->has_unknown_choice = true;
        decoder->has_unknown = true;
    }

    const uint64_t number = choice != nullptr ? choice->number : 0;
    trp_value_set_integer(TROUPE_VALUE_ENUM, to, number);
    return true;
}

/* ---- numbers --------------------------------------------------------------------------------- */

/* Parses the exponent after "e". It saturates where the digits of no number could make up for it. */
static int32_t decode_exponent(const char *at, const char *end)
{
    const bool is_negative = *at == '-';
    if (*at == '-' || *at == '+') {
        at++;
    }

    int32_t exponent = 0;
    for (; at < end && exponent < 2 * (int32_t)TRP_JSON_NUMBER_SIZE_MAX; at++) {
        exponent = exponent * 10 + (*at - '0');
    }
    return is_negative ? -exponent : exponent;
}

static bool decode_append_digit(uint64_t *amount, uint64_t digit)
{
    return !ckd_mul(amount, *amount, 10) && !ckd_add(amount, *amount, digit);
}

/* A whole number in any form, such as 1200.0 or 1e+15, read exactly. False: it is not whole, or has more than 64
 * bits. */
static bool decode_digits(troupe_text_t text, uint64_t *ret_amount, bool *ret_negative)
{
    if (!trp_json_is_number(text.data, text.size)) {
        return false;
    }

    *ret_negative = text.data[0] == '-';
    *ret_amount = 0;

    const char *at = *ret_negative ? text.data + 1 : text.data;
    const char *end = text.data + text.size;
    const char *last = at; /* One past the mantissa. */
    const char *point = nullptr;
    for (; last < end && *last != 'e' && *last != 'E'; last++) {
        if (*last == '.') {
            point = last;
        }
    }

    /* The first `whole` digits make the number, and all others must be zeros. */
    const char *whole_end = point != nullptr ? point : last;
    int32_t whole = (int32_t)(whole_end - at);
    if (last < end) {
        whole += decode_exponent(last + 1, end);
    }

    for (; at < last; at++) {
        if (at == point) {
            continue;
        }
        if (whole > 0 && !decode_append_digit(ret_amount, (uint64_t)(*at - '0'))) {
            return false;
        }
        if (whole <= 0 && *at != '0') {
            return false;
        }
        whole--;
    }

    for (; whole > 0 && *ret_amount != 0; whole--) {
        if (!decode_append_digit(ret_amount, 0)) {
            return false;
        }
    }
    return true;
}

/* An integer may be quoted, as map keys and JavaScript's values beyond 2^53 are. */
static bool decode_integer(decoder_t *decoder, troupe_value_t value, char *to)
{
    const trp_value_kind_t *kind = &trp_value_kinds[value];
    const char *from = decoder->json.at;
    trp_json_string_t string;
    troupe_text_t digits = {.data = nullptr, .size = 0};
    bool is_there = false;

    if (trp_json_peek(&decoder->json) == '"') {
        is_there = trp_json_take_string(&decoder->json, &string);
        if (is_there) {
            digits = string.raw;
        }
    } else {
        is_there = trp_json_take_number(&decoder->json, &digits);
    }

    uint64_t amount = 0;
    bool is_negative = false;
    if (!is_there || !decode_digits(digits, &amount, &is_negative)) {
        return decode_wrong(decoder, from, kind->name, "a whole number within the field's range");
    }

    const uint64_t amount_max = is_negative ? 0 - (uint64_t)kind->min : kind->max;
    if (amount > amount_max) {
        return trp_problem_set(decoder->problem, "a number beyond %s", kind->name);
    }

    trp_value_set_integer(value, to, is_negative ? 0 - amount : amount);
    return true;
}

static bool decode_special(decoder_t *decoder, double *ret_real)
{
    static const char *const names[] = {"\"NaN\"", "\"Infinity\"", "\"-Infinity\""};
    const double reals[] = {(double)NAN, (double)INFINITY, -(double)INFINITY};
    for (size_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        if (trp_json_take_word(&decoder->json, names[i])) {
            *ret_real = reals[i];
            return true;
        }
    }

    return false;
}

static bool decode_real(decoder_t *decoder, troupe_value_t value, char *to)
{
    const char *from = decoder->json.at;
    troupe_text_t number;
    double real = 0;
    const bool is_special = decode_special(decoder, &real);
    if (!is_special &&
        (!trp_json_take_number(&decoder->json, &number) || !trp_float_text_parse(number.data, number.size, &real))) {
        return decode_wrong(decoder, from, trp_value_kinds[value].name, "a number");
    }

    if (value == TROUPE_VALUE_F64) {
        memcpy(to, &real, sizeof(real));
        if (isinf(real) && !is_special) {
            return trp_problem_set(decoder->problem, "a number beyond f64");
        }
        return true;
    }

    const float narrow = (float)real;
    memcpy(to, &narrow, sizeof(narrow));
    if (isinf(narrow) && !is_special) {
        return trp_problem_set(decoder->problem, "a number beyond f32");
    }
    return true;
}

static bool decode_bool(decoder_t *decoder, char *to)
{
    const char *from = decoder->json.at;
    bool value = trp_json_take_word(&decoder->json, "true");
    memcpy(to, &value, sizeof(value));
    if (!value && !trp_json_take_word(&decoder->json, "false")) {
        return decode_wrong(decoder, from, "bool", "true or false");
    }
    return true;
}

static bool decode_value(decoder_t *decoder, const troupe_layout_type_t *type, char *to)
{
    (void)trp_json_peek(&decoder->json);
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return decode_bool(decoder, to);
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        return decode_real(decoder, type->value, to);
    case TROUPE_VALUE_TEXT:
        return decode_text(decoder, type, to);
    case TROUPE_VALUE_BYTES:
        return decode_bytes(decoder, type, to);
    case TROUPE_VALUE_REF:
        return decode_ref(decoder, to);
    case TROUPE_VALUE_ENUM:
        return decode_enum(decoder, type, to);
    case TROUPE_VALUE_MESSAGE:
        return decode_message(decoder, type->message, to);
    default:
        return decode_integer(decoder, type->value, to);
    }
}

/* ---- fields ---------------------------------------------------------------------------------- */

/* Looks ahead to count the elements before the closing bracket. */
static bool decode_count(const decoder_t *decoder, bool is_map, uint32_t *ret_len)
{
    trp_json_reader_t ahead = decoder->json;
    const char closer = is_map ? '}' : ']';
    if (trp_json_peek(&ahead) == closer) {
        *ret_len = 0;
        return true;
    }

    uint32_t len = 0;
    do {
        trp_json_string_t key;
        if (is_map && (!trp_json_take_string(&ahead, &key) || !trp_json_take(&ahead, ':'))) {
            return decode_wrong(decoder, ahead.at, "key", "a key in double quotes and a colon");
        }
        if (!trp_json_skip(&ahead, TROUPE_LAYOUT_DEPTH_MAX)) {
            return decode_wrong(decoder, ahead.at, "value", "valid JSON");
        }
        len += 1;
    } while (trp_json_take(&ahead, ','));

    *ret_len = len;
    return true;
}

static bool decode_element(decoder_t *decoder, const troupe_layout_field_t *field, char *element)
{
    if (field->form == TROUPE_FORM_MAP) {
        if (!decode_value(decoder, field->key, element) || !trp_json_take(&decoder->json, ':')) {
            return false;
        }
    }
    return decode_value(decoder, &field->type, element + field->value_offset);
}

static bool decode_open(decoder_t *decoder, bool is_map)
{
    if (trp_json_take(&decoder->json, is_map ? '{' : '[')) {
        return true;
    }
    if (is_map) {
        return decode_wrong(decoder, decoder->json.at, "map", "a JSON object");
    }
    return decode_wrong(decoder, decoder->json.at, "list", "a JSON array");
}

static bool decode_close(decoder_t *decoder, bool is_map)
{
    if (trp_json_take(&decoder->json, is_map ? '}' : ']')) {
        return true;
    }
    if (is_map) {
        return decode_wrong(decoder, decoder->json.at, "end of the map", "a comma or }");
    }
    return decode_wrong(decoder, decoder->json.at, "end of the list", "a comma or ]");
}

static bool decode_elements(decoder_t *decoder, const troupe_layout_field_t *field, char *message)
{
    bool is_map = field->form == TROUPE_FORM_MAP;
    uint32_t len = 0;
    if (!decode_open(decoder, is_map) || !decode_count(decoder, is_map, &len) ||
        !trp_field_check_len(field, len, decoder->problem)) {
        return false;
    }

    char *element = nullptr;
    if (len > 0) {
        element = decode_take(decoder, (uint64_t)len * field->element_size);
        if (element == nullptr) {
            return false;
        }
    }

    trp_field_set_elements(field, message, element, len);
    for (uint32_t i = 0; i < len; i++, element += field->element_size) {
        if ((i > 0 && !trp_json_take(&decoder->json, ',')) || !decode_element(decoder, field, element)) {
            trp_problem_at(decoder->problem, i);
            return false;
        }
    }

    return decode_close(decoder, is_map);
}

static bool decode_field(decoder_t *decoder, const troupe_layout_field_t *field, char *message)
{
    if (field->form == TROUPE_FORM_PLAIN) {
        return decode_value(decoder, &field->type, message + field->offset);
    }
    if (field->form != TROUPE_FORM_OPTIONAL) {
        return decode_elements(decoder, field, message);
    }

    if (field->type.value != TROUPE_VALUE_MESSAGE) {
        message[field->side_offset] = (char)true;
        return decode_value(decoder, &field->type, message + field->offset);
    }

    void *pointed = decode_take(decoder, field->type.message->size);
    memcpy(message + field->offset, &pointed, sizeof(pointed));
    return pointed != nullptr && decode_value(decoder, &field->type, pointed);
}

/* ---- messages -------------------------------------------------------------------------------- */

/* Names the first unknown member in the problem. */
static void decode_unknown(decoder_t *decoder, const troupe_layout_t *layout, troupe_text_t name)
{
    const bool is_extra =
        decoder->depth == 1 && decoder->extra != nullptr && troupe_text_equal(name, troupe_text_from(decoder->extra));
    if (decoder->problem == nullptr || decoder->has_unknown || is_extra) {
        return;
    }

    const char *names[TROUPE_LAYOUT_FIELDS_MAX];
    for (uint32_t i = 0; i < layout->field_len; i++) {
        names[i] = layout->fields[i].name;
    }

    char shown[DECODE_SHOWN_SIZE];
    (void)trp_text_escape(shown, sizeof(shown), name.data, name.size);
    const char *near = trp_text_suggest(shown, names, layout->field_len);
    if (near != nullptr) {
        (void)trp_problem_set(decoder->problem, "%s has no \"%s\": is it \"%s\"?", layout->name, shown, near);
    } else {
        (void)trp_problem_set(decoder->problem, "%s has no \"%s\"", layout->name, shown);
    }
    decoder->has_unknown = true;
}

/* Decodes the value of the member `name`. `seen` has a bit for each field. */
static bool decode_member(decoder_t *decoder, const troupe_layout_t *layout, troupe_text_t name, uint64_t *seen,
                          char *message)
{
    const troupe_layout_field_t *field = trp_layout_find_name(layout, name);
    if (field == nullptr) {
        decode_unknown(decoder, layout, name);
        return trp_json_skip(&decoder->json, TROUPE_LAYOUT_DEPTH_MAX) ||
               decode_wrong(decoder, decoder->json.at, "value", "valid JSON");
    }

    size_t index = (size_t)(field - layout->fields);
    const bool had_unknown_choice = decoder->has_unknown_choice;
    bool is_good = false;
    if ((seen[index / 64] >> index % 64 & 1) != 0) {
        (void)trp_problem_set(decoder->problem, "there twice");
    } else if (trp_json_take_word(&decoder->json, "null")) {
        is_good = trp_field_check_missing(field, decoder->problem);
    } else {
        is_good = decode_field(decoder, field, message);
    }

    seen[index / 64] |= (uint64_t)1 << index % 64;
    if (!is_good || decoder->has_unknown_choice != had_unknown_choice) {
        trp_problem_in(decoder->problem, field->name);
    }
    return is_good;
}

static bool decode_members(decoder_t *decoder, const troupe_layout_t *layout, uint64_t *seen, char *message)
{
    if (trp_json_take(&decoder->json, '}')) {
        return true;
    }

    do {
        const char *from = decoder->json.at;
        trp_json_string_t name;
        if (!trp_json_take_string(&decoder->json, &name) || !trp_json_take(&decoder->json, ':')) {
            return decode_wrong(decoder, from, "name", "a name in double quotes and a colon");
        }

        char plain[DECODE_NAME_SIZE];
        if (name.has_escapes && name.raw.size <= sizeof(plain)) {
            name.raw = (troupe_text_t){.data = plain, .size = trp_json_unescape(&name, plain)};
        }

        if (!decode_member(decoder, layout, name.raw, seen, message)) {
            return false;
        }
    } while (trp_json_take(&decoder->json, ','));

    return trp_json_take(&decoder->json, '}') ||
           decode_wrong(decoder, decoder->json.at, "end of the message", "a comma or }");
}

static bool decode_message(decoder_t *decoder, const troupe_layout_t *layout, char *message)
{
    uint64_t seen[TROUPE_LAYOUT_FIELDS_MAX / 64] = {0};
    TRP_ASSERT(layout->field_len <= TROUPE_LAYOUT_FIELDS_MAX);

    if (decoder->depth == TROUPE_LAYOUT_DEPTH_MAX) {
        return trp_problem_set(decoder->problem, "more than %u levels of messages", TROUPE_LAYOUT_DEPTH_MAX);
    }
    if (!trp_json_take(&decoder->json, '{')) {
        return decode_wrong(decoder, decoder->json.at, "message", "a JSON object");
    }

    memcpy(message, layout->defaults, layout->size);
    decoder->depth += 1;
    bool is_good = decode_members(decoder, layout, seen, message);
    decoder->depth -= 1;

    for (uint32_t i = 0; i < layout->field_len && is_good; i++) {
        if ((seen[i / 64] >> i % 64 & 1) == 0 && !trp_field_check_missing(&layout->fields[i], decoder->problem)) {
            trp_problem_in(decoder->problem, layout->fields[i].name);
            is_good = false;
        }
    }
    return is_good;
}

/* Decodes a text that holds one message and nothing else. */
static bool decode_document(decoder_t *decoder, const troupe_layout_t *layout, void *ret_message)
{
    if (!trp_text_is_utf8(decoder->json.at, (size_t)(decoder->json.end - decoder->json.at))) {
        return trp_problem_set(decoder->problem, "not UTF-8");
    }
    if (!decode_message(decoder, layout, ret_message)) {
        return false;
    }

    if (trp_json_peek(&decoder->json) == '\0' && decoder->json.at >= decoder->json.end) {
        return true;
    }
    if (trp_json_is_at_comment(decoder->json)) {
        return trp_problem_set(decoder->problem, DECODE_COMMENT_TEXT);
    }
    return trp_problem_set(decoder->problem, "more text follows the message");
}

/* The caller has set the decoder's memory, problem and options. */
static troupe_err_t decode_whole(decoder_t *decoder, const troupe_layout_t *layout, trp_view_t json, void *ret_message)
{
    troupe_problem_t *problem = decoder->problem;
    trp_problem_clear(problem);
    if (layout == nullptr || ret_message == nullptr) {
        return TROUPE_EINVAL;
    }
    if (json.data == nullptr && json.size > 0) {
        return TROUPE_EINVAL;
    }

    const char *from = json.size > 0 ? (const char *)json.data : "";
    decoder->json = (trp_json_reader_t){.at = from, .end = from + json.size};
    decoder->err = TROUPE_EBODY;

    const bool is_good = decode_document(decoder, layout, ret_message);
    trp_problem_end(problem);
    return is_good ? TROUPE_OK : decoder->err;
}

troupe_err_t trp_layout_read_json(const troupe_layout_t *layout, trp_view_t json, bool is_for_people,
                                  troupe_memory_t *memory, void *ret_message, troupe_problem_t *problem)
{
    decoder_t decoder = {.memory = memory, .problem = problem, .is_for_people = is_for_people};
    return decode_whole(&decoder, layout, json, ret_message);
}

troupe_err_t trp_layout_read_request(const troupe_layout_t *layout, trp_view_t json, const char *extra,
                                     troupe_memory_t *memory, void *ret_message, troupe_problem_t *problem)
{
    decoder_t decoder = {.memory = memory, .problem = problem, .extra = extra};
    TROUPE_TRY(decode_whole(&decoder, layout, json, ret_message));
    if (decoder.has_unknown) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

troupe_err_t troupe_layout_unpack_json(const troupe_layout_t *layout, const char *text, size_t size,
                                       troupe_memory_t *memory, void *ret_message, troupe_problem_t *problem)
{
    const trp_view_t json = {.data = (const uint8_t *)text, .size = size};
    return trp_layout_read_json(layout, json, false, memory, ret_message, problem);
}
