/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages from JSON, by their layout and without a tree between: integers keep all their digits,
 * texts without escapes stay where they are, and what is wrong is said with its place.
 *
 * Functions return false when the message is not good; `err` and the problem say why. */

#include <math.h>

#include <troupe/ref.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/text.h"
#include "contract/base64.h"
#include "contract/json_token.h"
#include "contract/problem.h"
#include "contract/real.h"
#include "contract/value.h"

/* What is shown of a name or a value that is wrong. */
#define HEAR_SHOWN_SIZE 48u
/* Names of members with escapes are read up to this size; no field has a longer one. */
#define HEAR_NAME_SIZE 512u

typedef struct hearer {
    trp_json_t json;
    troupe_memory_t *memory; /* NULL: there is none. */
    uint32_t depth;          /* Messages that are open. */
    troupe_err_t err;
    troupe_problem_t *problem;
    bool has_stranger; /* The problem names a member that was skipped. */
} hearer_t;

static bool hear_message(hearer_t *hearer, const troupe_layout_t *layout, char *message);

/* ---- trouble and memory ---------------------------------------------------------------------- */

/* The value that begins at `at`, and is shown up to the next comma or bracket, is not what it must
 * be. */
static bool hear_wrong(const hearer_t *hearer, const char *at, const char *wanted)
{
    char shown[HEAR_SHOWN_SIZE];
    size_t size = 0;
    while (at + size < hearer->json.end && size < sizeof(shown) &&
           (size == 0 || strchr(",}]", at[size]) == NULL)) {
        size += 1;
    }
    return trp_problem_say(hearer->problem, "no %s: %s", wanted,
                           trp_text_escape(shown, sizeof(shown), at, size));
}

static void *hear_take(hearer_t *hearer, uint64_t size)
{
    void *data = NULL;
    troupe_err_t err = TROUPE_ETOOBIG;
    if (hearer->memory != NULL && size <= PTRDIFF_MAX) {
        err = troupe_memory_take(hearer->memory, (size_t)size, &data);
    }
    if (err != TROUPE_OK) {
        hearer->err = err;
        (void)trp_problem_say(hearer->problem, "no memory for %" PRIu64 " bytes", size);
    }
    return data;
}

/* ---- texts ----------------------------------------------------------------------------------- */

/* A string as it is meant: where it stands, or in memory when it has escapes. */
static bool hear_string(hearer_t *hearer, troupe_text_t *ret_text)
{
    const char *from = hearer->json.at;
    trp_json_string_t string = {{NULL, 0}, false};
    if (!trp_json_take_string(&hearer->json, &string)) {
        return hear_wrong(hearer, from, "text");
    }
    *ret_text = string.raw;
    if (!string.has_escapes) {
        return true;
    }
    char *data = hear_take(hearer, string.raw.size);
    if (data == NULL) {
        return false;
    }
    *ret_text = (troupe_text_t){data, trp_json_unescape(&string, data)};
    return true;
}

static bool hear_check_size(const hearer_t *hearer, const troupe_layout_type_t *type, size_t size)
{
    return type->size_max == 0 || size <= type->size_max ||
           trp_problem_say(hearer->problem, "%zu bytes, at most %" PRIu32, size, type->size_max);
}

static bool hear_text(hearer_t *hearer, const troupe_layout_type_t *type, char *to)
{
    troupe_text_t text = {NULL, 0};
    if (!hear_string(hearer, &text)) {
        return false;
    }
    memcpy(to, &text, sizeof(text));
    return hear_check_size(hearer, type, text.size);
}

static bool hear_bytes(hearer_t *hearer, const troupe_layout_type_t *type, char *to)
{
    const char *from = hearer->json.at;
    troupe_text_t text = {NULL, 0};
    troupe_bytes_t bytes = {NULL, 0};
    if (!hear_string(hearer, &text)) {
        return false;
    }
    uint8_t *data = hear_take(hearer, TRP_BASE64_SIZE_MAX(text.size));
    if (data == NULL) {
        return false;
    }
    if (!trp_base64_decode(text.data, text.size, data, &bytes.size)) {
        return hear_wrong(hearer, from, "base64");
    }
    bytes.data = data;
    memcpy(to, &bytes, sizeof(bytes));
    return hear_check_size(hearer, type, bytes.size);
}

/* A short string, zero-terminated; false: it is none, or does not fit. */
static bool hear_short(hearer_t *hearer, char *out, size_t capacity)
{
    trp_json_string_t string;
    if (!trp_json_take_string(&hearer->json, &string) || string.raw.size >= capacity) {
        return false;
    }
    size_t size = trp_json_unescape(&string, out);
    out[size] = '\0';
    return strlen(out) == size;
}

static bool hear_ref(hearer_t *hearer, char *to)
{
    const char *from = hearer->json.at;
    char text[TROUPE_REF_TEXT_SIZE];
    troupe_ref_t ref;
    if (!hear_short(hearer, text, sizeof(text)) || troupe_ref_parse(text, &ref) != TROUPE_OK) {
        return hear_wrong(hearer, from, "ref");
    }
    memcpy(to, &ref, sizeof(ref));
    return true;
}

static bool hear_enum(hearer_t *hearer, const troupe_layout_type_t *type, char *to)
{
    const char *from = hearer->json.at;
    char name[HEAR_SHOWN_SIZE + 1];
    const troupe_layout_choice_t *choice = NULL;
    if (hear_short(hearer, name, sizeof(name))) {
        choice = trp_enum_find_name(type->choices, troupe_text_from(name));
    }
    if (choice == NULL) {
        return hear_wrong(hearer, from, type->choices->name);
    }
    trp_value_set_integer(TROUPE_VALUE_ENUM, to, choice->number);
    return true;
}

/* ---- numbers --------------------------------------------------------------------------------- */

/* A whole decimal number. False: it is none, or has more than 64 bits. */
static bool hear_digits(troupe_text_t text, uint64_t *ret_amount, bool *ret_negative)
{
    const char *at = text.data;
    const char *end = at + text.size;
    uint64_t amount = 0;
    *ret_negative = at < end && *at == '-';
    at += *ret_negative ? 1 : 0;
    if (at == end || (*at == '0' && end - at > 1)) {
        return false;
    }
    for (; at < end; at++) {
        uint64_t digit = (uint64_t)(uint8_t)*at - '0';
        if (digit > 9 || amount > (UINT64_MAX - digit) / 10) {
            return false;
        }
        amount = amount * 10 + digit;
    }
    *ret_amount = amount;
    return true;
}

/* Integers may be texts: those of JavaScript beyond 2^53, and all keys. */
static bool hear_integer(hearer_t *hearer, troupe_value_t value, char *to)
{
    const trp_value_kind_t *kind = &trp_value_kinds[value];
    const char *from = hearer->json.at;
    trp_json_string_t string;
    troupe_text_t digits = {NULL, 0};
    uint64_t amount = 0;
    bool is_negative = false;
    bool is_there = false;
    if (trp_json_peek(&hearer->json) == '"') {
        is_there = trp_json_take_string(&hearer->json, &string);
        digits = is_there ? string.raw : digits;
    } else {
        is_there = trp_json_take_number(&hearer->json, &digits);
    }
    if (!is_there || !hear_digits(digits, &amount, &is_negative)) {
        return hear_wrong(hearer, from, kind->name);
    }
    if (is_negative ? amount > 0 - (uint64_t)kind->min : amount > kind->max) {
        return trp_problem_say(hearer->problem, "a number beyond %s", kind->name);
    }
    trp_value_set_integer(value, to, is_negative ? 0 - amount : amount);
    return true;
}

/* What JSON has no numbers for. */
static bool hear_special(hearer_t *hearer, double *ret_real)
{
    static const char *const names[] = {"\"NaN\"", "\"Infinity\"", "\"-Infinity\""};
    const double reals[] = {(double)NAN, (double)INFINITY, -(double)INFINITY};
    for (size_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        if (trp_json_take_word(&hearer->json, names[i])) {
            *ret_real = reals[i];
            return true;
        }
    }
    return false;
}

static bool hear_real(hearer_t *hearer, troupe_value_t value, char *to)
{
    const char *from = hearer->json.at;
    troupe_text_t number;
    double real = 0;
    if (!hear_special(hearer, &real) && (!trp_json_take_number(&hearer->json, &number) ||
                                         !trp_real_parse(number.data, number.size, &real))) {
        return hear_wrong(hearer, from, trp_value_kinds[value].name);
    }
    float narrow = (float)real;
    if (value == TROUPE_VALUE_F64) {
        memcpy(to, &real, sizeof(real));
        return true;
    }
    memcpy(to, &narrow, sizeof(narrow));
    return !isinf(narrow) || isinf(real) || trp_problem_say(hearer->problem, "a number beyond f32");
}

static bool hear_bool(hearer_t *hearer, char *to)
{
    const char *from = hearer->json.at;
    bool value = trp_json_take_word(&hearer->json, "true");
    memcpy(to, &value, sizeof(value));
    return value || trp_json_take_word(&hearer->json, "false") || hear_wrong(hearer, from, "bool");
}

static bool hear_value(hearer_t *hearer, const troupe_layout_type_t *type, char *to)
{
    (void)trp_json_peek(&hearer->json);
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return hear_bool(hearer, to);
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        return hear_real(hearer, type->value, to);
    case TROUPE_VALUE_TEXT:
        return hear_text(hearer, type, to);
    case TROUPE_VALUE_BYTES:
        return hear_bytes(hearer, type, to);
    case TROUPE_VALUE_REF:
        return hear_ref(hearer, to);
    case TROUPE_VALUE_ENUM:
        return hear_enum(hearer, type, to);
    case TROUPE_VALUE_MESSAGE:
        return hear_message(hearer, type->message, to);
    default:
        return hear_integer(hearer, type->value, to);
    }
}

/* ---- fields ---------------------------------------------------------------------------------- */

/* Elements up to the bracket that closes them, which are passed only to be counted. */
static bool hear_count(const hearer_t *hearer, bool is_map, uint32_t *ret_len)
{
    trp_json_t ahead = hearer->json;
    trp_json_string_t key;
    uint32_t len = 0;
    if (trp_json_peek(&ahead) == (is_map ? '}' : ']')) {
        *ret_len = 0;
        return true;
    }
    do {
        if (is_map && (!trp_json_take_string(&ahead, &key) || !trp_json_take(&ahead, ':'))) {
            return hear_wrong(hearer, ahead.at, "key");
        }
        if (!trp_json_skip(&ahead, TROUPE_LAYOUT_DEPTH_MAX)) {
            return hear_wrong(hearer, ahead.at, "value");
        }
        len += 1;
    } while (trp_json_take(&ahead, ','));
    *ret_len = len;
    return true;
}

static bool hear_element(hearer_t *hearer, const troupe_layout_field_t *field, char *element)
{
    if (field->form == TROUPE_FORM_MAP &&
        !(hear_value(hearer, field->key, element) && trp_json_take(&hearer->json, ':'))) {
        return false;
    }
    return hear_value(hearer, &field->type, element + field->value_offset);
}

static bool hear_elements(hearer_t *hearer, const troupe_layout_field_t *field, char *message)
{
    bool is_map = field->form == TROUPE_FORM_MAP;
    uint32_t len = 0;
    if (!trp_json_take(&hearer->json, is_map ? '{' : '[')) {
        return hear_wrong(hearer, hearer->json.at, is_map ? "map" : "list");
    }
    if (!hear_count(hearer, is_map, &len) || !trp_field_check_len(field, len, hearer->problem)) {
        return false;
    }
    char *element = len > 0 ? hear_take(hearer, (uint64_t)len * field->element_size) : NULL;
    if (element == NULL && len > 0) {
        return false;
    }
    trp_field_set_elements(field, message, element, len);
    for (uint32_t i = 0; i < len; i++, element += field->element_size) {
        if ((i > 0 && !trp_json_take(&hearer->json, ',')) ||
            !hear_element(hearer, field, element)) {
            trp_problem_at(hearer->problem, i);
            return false;
        }
    }
    return trp_json_take(&hearer->json, is_map ? '}' : ']') ||
           hear_wrong(hearer, hearer->json.at, is_map ? "end of the map" : "end of the list");
}

static bool hear_field(hearer_t *hearer, const troupe_layout_field_t *field, char *message)
{
    void *pointed = NULL;
    if (field->form == TROUPE_FORM_PLAIN) {
        return hear_value(hearer, &field->type, message + field->offset);
    }
    if (field->form != TROUPE_FORM_OPTIONAL) {
        return hear_elements(hearer, field, message);
    }
    if (field->type.value != TROUPE_VALUE_MESSAGE) {
        message[field->side_offset] = (char)true;
        return hear_value(hearer, &field->type, message + field->offset);
    }
    pointed = hear_take(hearer, field->type.message->size);
    memcpy(message + field->offset, &pointed, sizeof(pointed));
    return pointed != NULL && hear_value(hearer, &field->type, pointed);
}

/* ---- messages -------------------------------------------------------------------------------- */

/* The first member that the layout does not have is named, once. */
static void hear_stranger(hearer_t *hearer, const troupe_layout_t *layout, troupe_text_t name)
{
    const char *names[TROUPE_LAYOUT_FIELDS_MAX];
    char shown[HEAR_SHOWN_SIZE];
    if (hearer->problem == NULL || hearer->has_stranger) {
        return;
    }
    for (uint32_t i = 0; i < layout->field_len; i++) {
        names[i] = layout->fields[i].name;
    }
    (void)trp_text_escape(shown, sizeof(shown), name.data, name.size);
    const char *near = trp_text_suggest(shown, names, layout->field_len);
    (void)trp_problem_say(hearer->problem, "%s has no \"%s\"%s%s%s", layout->name, shown,
                          near != NULL ? ": is it \"" : "", near != NULL ? near : "",
                          near != NULL ? "\"?" : "");
    hearer->has_stranger = true;
}

/* A member behind its name. `seen` has a bit for each field. */
static bool hear_member(hearer_t *hearer, const troupe_layout_t *layout, troupe_text_t name,
                        uint64_t *seen, char *message)
{
    const troupe_layout_field_t *field = trp_layout_find_name(layout, name);
    if (field == NULL) {
        hear_stranger(hearer, layout, name);
        return trp_json_skip(&hearer->json, TROUPE_LAYOUT_DEPTH_MAX) ||
               hear_wrong(hearer, hearer->json.at, "value");
    }
    if (trp_json_take_word(&hearer->json, "null")) {
        return true;
    }
    size_t index = (size_t)(field - layout->fields);
    bool is_twice = (seen[index / 64] >> index % 64 & 1) != 0;
    seen[index / 64] |= (uint64_t)1 << index % 64;
    if (is_twice ? !trp_problem_say(hearer->problem, "there twice")
                 : !hear_field(hearer, field, message)) {
        trp_problem_in(hearer->problem, field->name);
        return false;
    }
    return true;
}

static bool hear_members(hearer_t *hearer, const troupe_layout_t *layout, uint64_t *seen,
                         char *message)
{
    if (trp_json_take(&hearer->json, '}')) {
        return true;
    }
    do {
        const char *from = hearer->json.at;
        trp_json_string_t name;
        if (!trp_json_take_string(&hearer->json, &name) || !trp_json_take(&hearer->json, ':')) {
            return hear_wrong(hearer, from, "name");
        }
        char plain[HEAR_NAME_SIZE];
        if (name.has_escapes && name.raw.size <= sizeof(plain)) {
            name.raw = (troupe_text_t){plain, trp_json_unescape(&name, plain)};
        }
        if (!hear_member(hearer, layout, name.raw, seen, message)) {
            return false;
        }
    } while (trp_json_take(&hearer->json, ','));
    return trp_json_take(&hearer->json, '}') ||
           hear_wrong(hearer, hearer->json.at, "end of the message");
}

static bool hear_message(hearer_t *hearer, const troupe_layout_t *layout, char *message)
{
    uint64_t seen[TROUPE_LAYOUT_FIELDS_MAX / 64] = {0};
    TRP_ASSERT(layout->field_len <= TROUPE_LAYOUT_FIELDS_MAX);
    if (hearer->depth == TROUPE_LAYOUT_DEPTH_MAX) {
        return trp_problem_say(hearer->problem, "more than %u levels of messages",
                               TROUPE_LAYOUT_DEPTH_MAX);
    }
    if (!trp_json_take(&hearer->json, '{')) {
        return hear_wrong(hearer, hearer->json.at, "message");
    }
    memcpy(message, layout->defaults, layout->size);
    hearer->depth += 1;
    bool is_good = hear_members(hearer, layout, seen, message);
    hearer->depth -= 1;
    for (uint32_t i = 0; i < layout->field_len && is_good; i++) {
        if ((seen[i / 64] >> i % 64 & 1) == 0 &&
            !trp_field_check_missing(&layout->fields[i], hearer->problem)) {
            trp_problem_in(hearer->problem, layout->fields[i].name);
            is_good = false;
        }
    }
    return is_good;
}

troupe_err_t troupe_layout_unpack_json(const troupe_layout_t *layout, const char *text, size_t size,
                                       troupe_memory_t *memory, void *ret_message,
                                       troupe_problem_t *problem)
{
    trp_problem_clear(problem);
    if (layout == NULL || (text == NULL && size > 0) || ret_message == NULL) {
        return TROUPE_EINVAL;
    }
    const char *from = size > 0 ? text : "";
    hearer_t hearer = {{from, from + size}, memory, 0, TROUPE_EBODY, problem, false};
    bool is_good = trp_text_is_utf8(from, size) || trp_problem_say(problem, "not UTF-8");
    is_good = is_good && hear_message(&hearer, layout, ret_message);
    if (is_good && (trp_json_peek(&hearer.json) != '\0' || hearer.json.at < hearer.json.end)) {
        is_good = hear_wrong(&hearer, hearer.json.at, "end of the text");
    }
    trp_problem_end(problem);
    return is_good ? TROUPE_OK : hearer.err;
}
