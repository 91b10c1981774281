/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Random contracts and messages. */

#include "breed.h"

#include <stdio.h>
#include <string.h>

#include <troupe/actor.h>

#include "contract/value.h"
#include "support/check.h"

#define BREED_ENUMS 2
#define BREED_FIELDS_MAX 12
#define BREED_LEN_MAX 20   /* More than a head counts itself. */
#define BREED_TEXT_MAX 300 /* More than a byte counts. */
#define BREED_DEPTH_MAX 4

static void *take(troupe_memory_t *memory, size_t len, size_t size)
{
    void *data = NULL;
    REQUIRE_OK(troupe_memory_take(memory, len * size, &data));
    memset(data, 0, len * size);
    return data;
}

static troupe_text_t name_of(troupe_memory_t *memory, const char *kind, uint32_t index)
{
    char *name = take(memory, 16, 1);
    (void)snprintf(name, 16, "x.%s%u", kind, (unsigned)index);
    return troupe_text_from(name);
}

/* ---- contracts ------------------------------------------------------------------------------- */

/* A number above the last one, mostly the next, sometimes far away. */
static uint16_t next_number(trp_random_t *random, uint32_t *last)
{
    *last += 1 + (trp_random_below(random, 8) == 0 ? (uint32_t)trp_random_below(random, 400) : 0);
    return (uint16_t)*last;
}

static trp_description_type_t breed_type(trp_random_t *random, troupe_memory_t *memory,
                                         uint32_t message_len)
{
    trp_description_type_t type = {0};
    uint64_t kinds = message_len > 0 ? TROUPE_VALUE_MESSAGE : TROUPE_VALUE_ENUM;
    type.kind = (troupe_value_t)(1 + trp_random_below(random, kinds));
    type.has_name = type.kind >= TROUPE_VALUE_ENUM;
    if (type.kind == TROUPE_VALUE_ENUM) {
        type.name = name_of(memory, "e", (uint32_t)trp_random_below(random, BREED_ENUMS));
    } else if (type.kind == TROUPE_VALUE_MESSAGE) {
        type.name = name_of(memory, "m", (uint32_t)trp_random_below(random, message_len));
    } else if (type.kind == TROUPE_VALUE_TEXT || type.kind == TROUPE_VALUE_BYTES) {
        type.has_size_max = trp_random_below(random, 2) == 0;
        type.size_max = type.has_size_max ? 1 + (uint32_t)trp_random_below(random, 40) : 0;
    }
    return type;
}

static trp_description_type_t breed_key(trp_random_t *random, troupe_memory_t *memory)
{
    trp_description_type_t key = breed_type(random, memory, 0);
    while (key.kind == TROUPE_VALUE_BOOL || key.kind == TROUPE_VALUE_F32 ||
           key.kind == TROUPE_VALUE_F64 || key.kind == TROUPE_VALUE_BYTES ||
           key.kind == TROUPE_VALUE_REF) {
        key = breed_type(random, memory, 0);
    }
    return key;
}

/* A message may be held by value only by those behind it. */
static trp_description_field_t breed_field(trp_random_t *random, troupe_memory_t *memory,
                                           uint32_t message, uint32_t *last)
{
    trp_description_field_t field = {.number = next_number(random, last)};
    field.name = name_of(memory, "f", field.number);
    field.name.data += 2;
    field.name.size -= 2;
    field.form = (troupe_form_t)(1 + trp_random_below(random, 4));
    field.type =
        breed_type(random, memory, field.form == TROUPE_FORM_PLAIN ? message : BREED_MESSAGES);
    if (field.form >= TROUPE_FORM_LIST) {
        field.has_len_max = trp_random_below(random, 2) == 0;
        field.len_max = field.has_len_max ? 1 + (uint32_t)trp_random_below(random, 5) : 0;
    }
    if (field.form == TROUPE_FORM_MAP) {
        trp_description_type_t *key = take(memory, 1, sizeof(*key));
        *key = breed_key(random, memory);
        field.key = key;
    }
    if (field.form == TROUPE_FORM_PLAIN && field.type.kind == TROUPE_VALUE_TEXT) {
        field.has_text = trp_random_below(random, 2) == 0;
        field.text = troupe_text_from(field.has_text ? "a" : NULL);
    } else if (field.form == TROUPE_FORM_PLAIN && field.type.kind <= TROUPE_VALUE_U64) {
        field.has_unsigned_value = trp_random_below(random, 2) == 0;
        field.unsigned_value = field.has_unsigned_value ? 1 : 0;
    }
    return field;
}

trp_description_t breed_contract(trp_random_t *random, troupe_memory_t *memory)
{
    trp_description_choices_t *enums = take(memory, BREED_ENUMS, sizeof(*enums));
    trp_description_layout_t *messages = take(memory, BREED_MESSAGES, sizeof(*messages));
    for (uint32_t i = 0; i < BREED_ENUMS; i++) {
        uint32_t last = 0;
        uint32_t len = 1 + (uint32_t)trp_random_below(random, 5);
        trp_description_choice_t *choices = take(memory, len, sizeof(*choices));
        for (uint32_t j = 0; j < len; j++) {
            choices[j].number = next_number(random, &last);
            choices[j].name = name_of(memory, "c", choices[j].number);
        }
        enums[i] = (trp_description_choices_t){
            .name = name_of(memory, "e", i), .choices = choices, .choices_len = len};
    }
    for (uint32_t i = 0; i < BREED_MESSAGES; i++) {
        uint32_t last = 0;
        uint32_t len = (uint32_t)trp_random_below(random, BREED_FIELDS_MAX);
        trp_description_field_t *fields = take(memory, len, sizeof(*fields));
        for (uint32_t j = 0; j < len; j++) {
            fields[j] = breed_field(random, memory, i, &last);
        }
        messages[i] = (trp_description_layout_t){
            .name = name_of(memory, "m", i), .fields = fields, .fields_len = len};
    }
    return (trp_description_t){.name = troupe_text_from("x"),
                               .enums = enums,
                               .enums_len = BREED_ENUMS,
                               .messages = messages,
                               .messages_len = BREED_MESSAGES};
}

/* ---- messages -------------------------------------------------------------------------------- */

static void fill(trp_random_t *random, troupe_memory_t *memory, const troupe_layout_t *layout,
                 char *message, uint32_t depth);

/* Integers of every size, not large ones alone. */
static uint64_t breed_integer(trp_random_t *random, const trp_value_kind_t *kind)
{
    uint64_t bits = trp_random_next(random) >> trp_random_below(random, 64);
    bool is_negative = kind->min < 0 && trp_random_below(random, 2) == 0;
    if (is_negative) {
        uint64_t lowest = 0 - (uint64_t)kind->min;
        return 0 - (bits > lowest ? lowest : bits);
    }
    return bits > kind->max ? kind->max : bits;
}

/* Characters of one to four bytes, those that JSON escapes among them; none is zero, where cJSON would end. */
static troupe_text_t breed_text(trp_random_t *random, troupe_memory_t *memory, uint32_t size_max)
{
    static const char *const characters[] = {"a",
                                             "Z",
                                             "\n",
                                             "\"",
                                             "\\",
                                             "\x01",
                                             "\x7f",
                                             "/",
                                             "\xc3\xa9",
                                             "\xe2\x82\xac",
                                             "\xf0\x9f\x98\x80"};
    uint32_t most = size_max > 0 ? size_max : BREED_TEXT_MAX;
    size_t wanted = (size_t)trp_random_below(random, most + 1);
    char *data = take(memory, wanted + 1, 1);
    size_t size = 0;
    for (;;) {
        const char *character = characters[trp_random_below(random, TRP_ARRAY_LEN(characters))];
        size_t width = strlen(character);
        if (size + width > wanted) {
            return (troupe_text_t){data, size};
        }
        memcpy(data + size, character, width);
        size += width;
    }
}

static void breed_value(trp_random_t *random, troupe_memory_t *memory,
                        const troupe_layout_type_t *type, char *at, uint32_t depth)
{
    const trp_value_kind_t *kind = &trp_value_kinds[type->value];
    double real = (trp_random_unit(random) - 0.3) * 1e6;
    float narrow = (float)real;
    troupe_text_t text;
    troupe_ref_t ref;
    switch (type->value) {
    case TROUPE_VALUE_F32:
        memcpy(at, &narrow, sizeof(narrow));
        break;
    case TROUPE_VALUE_F64:
        memcpy(at, &real, sizeof(real));
        break;
    case TROUPE_VALUE_TEXT:
    case TROUPE_VALUE_BYTES:
        text = breed_text(random, memory, type->size_max);
        memcpy(at, &text, sizeof(text));
        break;
    case TROUPE_VALUE_REF:
        ref = (troupe_ref_t){1 + trp_random_below(random, UINT64_MAX), trp_random_next(random)};
        memcpy(at, &ref, sizeof(ref));
        break;
    case TROUPE_VALUE_ENUM:
        trp_value_set_integer(
            type->value, at,
            type->choices->choices[trp_random_below(random, type->choices->choice_len)].number);
        break;
    case TROUPE_VALUE_MESSAGE:
        fill(random, memory, type->message, at, depth + 1);
        break;
    default:
        trp_value_set_integer(type->value, at, breed_integer(random, kind));
        break;
    }
}

static void breed_elements(trp_random_t *random, troupe_memory_t *memory,
                           const troupe_layout_field_t *field, char *message, uint32_t depth)
{
    uint32_t most = field->len_max > 0 ? field->len_max : BREED_LEN_MAX;
    uint32_t len = depth < 2 ? (uint32_t)trp_random_below(random, most + 1) : 0;
    char *element = take(memory, len, field->element_size);
    trp_field_set_elements(field, message, element, len);
    for (uint32_t i = 0; i < len; i++, element += field->element_size) {
        if (field->key != NULL) {
            breed_value(random, memory, field->key, element, depth);
        }
        breed_value(random, memory, &field->type, element + field->value_offset, depth);
    }
}

static void fill(trp_random_t *random, troupe_memory_t *memory, const troupe_layout_t *layout,
                 char *message, uint32_t depth)
{
    memcpy(message, layout->defaults, layout->size);
    for (uint32_t i = 0; i < layout->field_len; i++) {
        const troupe_layout_field_t *field = &layout->fields[i];
        char *at = message + field->offset;
        if (field->form >= TROUPE_FORM_LIST) {
            breed_elements(random, memory, field, message, depth);
            continue;
        }
        if (field->form == TROUPE_FORM_OPTIONAL) {
            if (depth > BREED_DEPTH_MAX || trp_random_below(random, 2) == 0) {
                continue;
            }
            if (field->type.value == TROUPE_VALUE_MESSAGE) {
                char *pointed = take(memory, 1, field->type.message->size);
                memcpy(at, &pointed, sizeof(pointed));
                at = pointed;
            } else {
                message[field->side_offset] = (char)true;
            }
        }
        breed_value(random, memory, &field->type, at, depth);
    }
}

void *breed_message(trp_random_t *random, troupe_memory_t *memory, const troupe_layout_t *layout)
{
    char *message = take(memory, 1, layout->size);
    fill(random, memory, layout, message, 0);
    return message;
}
