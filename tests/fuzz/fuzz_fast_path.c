/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The fast paths for a contract's messages have the results of the general reader and writer.
 *
 *     fields | the layout's limit | the type's limit | 3 bytes for each field | message
 *
 * The message is read as MessagePack, and is also taken as the values of a struct, which may be invalid. */

/* Must reach: flat_body_unpack_common flat_body_pack_common flat_body_append_texts general_unpack general_pack */

#include <stdlib.h>

#include "actor/api/send.h"
#include "actor/memory/pool.h"
#include "base/assert.h"
#include "base/number.h"
#include "contract/fast_path.h"
#include "contract/flat_copy.h"
#include "contract/pack.h"

#include <troupe/contract.h>

/* The library's reader and writer try the fast path on every field. These copies never do. */
/* NOLINTBEGIN(bugprone-suspicious-include,readability-identifier-naming) */
#define trp_fast_path_pack(first, last, ...) ((void)(last), (first))
#define trp_fast_path_unpack(first, last, message, at, end) ((void)(last), (void)(message), (void)(end), (first))
typeof(troupe_layout_unpack) general_unpack;
typeof(troupe_layout_pack) general_pack, general_pack_answer;
typeof(troupe_layout_check) general_check;
#define troupe_layout_unpack general_unpack
#define troupe_layout_pack general_pack
#define trp_pack_answer general_pack_answer
#define troupe_layout_check general_check
#include "contract/pack.c"
#include "contract/unpack.c"
#undef troupe_layout_unpack
#undef troupe_layout_pack
/* NOLINTEND(bugprone-suspicious-include,readability-identifier-naming) */

#define FIELDS_MAX 17u
#define VALUE_SIZE 16u
#define SLOT_SIZE 24u /* A value, its `has_x`, and padding. */
#define STRUCT_SIZE_MAX (FIELDS_MAX * SLOT_SIZE)
#define MESSAGE_SIZE_MAX 1024u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static trp_depot_t depot;

static uint8_t take(trp_view_t *input)
{
    uint8_t byte = 0;
    return trp_view_take_u8(input, &byte) == TROUPE_OK ? byte : 0;
}

static void take_fields(trp_view_t *input, troupe_layout_field_t *fields, uint32_t len)
{
    static const troupe_layout_choice_t choices[] = {{1, "a"}, {2, "b"}, {4, "c"}, {300, "d"}};
    static const troupe_layout_enum_t letters = {"letters", choices, .choice_len = 4};
    uint16_t number = 0;
    for (uint32_t i = 0; i < len; i++) {
        const uint8_t kind = take(input);
        number = (uint16_t)(number + 1 + take(input));
        fields[i] =
            (troupe_layout_field_t){.name = "field",
                                    .type = {(troupe_value_t)trp_max(kind & 15u, 1), take(input), NULL, &letters},
                                    .offset = i * SLOT_SIZE,
                                    .side_offset = i * SLOT_SIZE + VALUE_SIZE,
                                    .number = number,
                                    .form = kind >> 4 == 1 ? TROUPE_FORM_OPTIONAL : TROUPE_FORM_PLAIN,
                                    .has_default = kind >> 4 == 2};
    }
}

/* The sender accepts exactly what the general writer packs and the general reader takes. */
static void check_writing(const trp_type_t *type, const void *message)
{
    alignas(max_align_t) char again[STRUCT_SIZE_MAX];
    uint8_t expected[TRP_FLAT_BODY_PACKED_SIZE];
    uint8_t packed[TRP_FLAT_BODY_PACKED_SIZE];
    size_t expected_size = 0;
    size_t size = 0;
    const troupe_layout_t *layout = type->layout;
    const troupe_err_t err = general_pack(layout, message, expected, sizeof(expected), &expected_size, NULL);
    TRP_ASSERT(troupe_layout_pack(layout, message, packed, sizeof(packed), &size, NULL) == err);
    TRP_ASSERT(size == expected_size && memcmp(packed, expected, size) == 0);
    const bool is_valid = err == TROUPE_OK && size <= type->size_max &&
                          general_unpack(layout, expected, size, NULL, again, NULL) == TROUPE_OK;
    memset(packed, 0, size);
    size = trp_flat_body_pack(type, message, packed);
    TRP_ASSERT(size == (is_valid ? expected_size : 0) && memcmp(packed, expected, size) == 0);
}

/* The body has the image of `message`, byte for byte. */
static void check_body(const troupe_layout_t *layout, const trp_body_t *body, const void *message)
{
    char image[STRUCT_SIZE_MAX + MESSAGE_SIZE_MAX];
    const size_t size = trp_layout_image_size(layout, message);
    TRP_ASSERT(body->weight == sizeof(trp_copy_head_t) + size);
    TRP_ASSERT(body->weight == troupe_layout_weigh(body->object));
    TRP_ASSERT(offsetof(trp_body_t, data) + body->weight <= body->charge);
    memcpy(image, body->object, size);
    trp_layout_image(layout, message, body->object);
    for (uint32_t i = 0; i < layout->field_len; i++) {
        const uint32_t at = layout->fields[i].offset;
        const troupe_text_t text = trp_value_text(image + at);
        if (trp_value_points(layout->fields[i].type.value) && text.size == 0 && text.data != NULL) {
            TRP_ASSERT(text.data[0] == '\0'); /* Two literals may differ in their address. */
            memcpy((char *)body->object + at, &text.data, sizeof(text.data));
        }
    }
    TRP_ASSERT(memcmp(image, body->object, size) == 0);
}

static void check_reading(const trp_type_t *type, trp_view_t bytes)
{
    alignas(max_align_t) char expected[STRUCT_SIZE_MAX];
    alignas(max_align_t) char message[STRUCT_SIZE_MAX];
    troupe_problem_t expected_problem;
    troupe_problem_t problem;
    const troupe_layout_t *layout = type->layout;
    const troupe_err_t err = general_unpack(layout, bytes.data, bytes.size, NULL, expected, &expected_problem);
    TRP_ASSERT(troupe_layout_unpack(layout, bytes.data, bytes.size, NULL, message, &problem) == err);
    TRP_ASSERT(strcmp(problem.text, expected_problem.text) == 0);
    trp_body_t *body = trp_flat_body_decode(&depot, type, bytes, trp_view_make(NULL, 0));
    TRP_ASSERT((body != NULL) == (err == TROUPE_OK && bytes.size <= type->size_max));
    if (body != NULL) {
        check_body(layout, body, expected);
        trp_body_unref(body);
    }
    if (err == TROUPE_OK) {
        TRP_ASSERT(memcmp(message, expected, layout->size) == 0);
        check_writing(type, expected);
    }
}

static void check_values(const trp_type_t *type, trp_view_t input)
{
    alignas(max_align_t) char message[STRUCT_SIZE_MAX] = {0};
    for (uint32_t i = 0; i < type->layout->field_len; i++) {
        const troupe_layout_field_t *field = &type->layout->fields[i];
        const uint8_t size = take(&input);
        trp_view_t value = {NULL, size};
        const bool has_value = trp_view_take_view(&input, size, &value) == TROUPE_OK && size > 0;
        message[field->side_offset] = (char)has_value;
        if (trp_value_points(field->type.value)) {
            const troupe_bytes_t bytes = {value.data, value.size};
            memcpy(message + field->offset, &bytes, sizeof(bytes));
        } else if (field->type.value == TROUPE_VALUE_BOOL) {
            message[field->offset] = (char)(size % 2);
        } else if (has_value) {
            memcpy(message + field->offset, value.data, trp_min(size, VALUE_SIZE));
        }
    }
    check_writing(type, message);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char defaults[STRUCT_SIZE_MAX];
    static bool has_depot;
    if (!has_depot) {
        has_depot = trp_depot_init(&depot, (size_t)16 << 20) == TROUPE_OK;
        TRP_ASSERT(has_depot);
    }
    trp_view_t input = trp_view_make(data, trp_min(size, MESSAGE_SIZE_MAX));
    troupe_layout_field_t fields[FIELDS_MAX];
    troupe_layout_t layout = {"message", fields, 1 + take(&input) % FIELDS_MAX, .defaults = defaults};
    layout.size = layout.field_len * SLOT_SIZE;
    layout.size_max = take(&input);
    const uint8_t limit = take(&input);
    trp_type_t type = {.layout = &layout, .size_max = limit > 0 ? limit : UINT16_MAX, .is_generated = true};
    take_fields(&input, fields, layout.field_len);
    type.is_common = trp_fast_path_is_common(&layout, &type.has_text);
    check_reading(&type, input);
    check_values(&type, input);
    return 0;
}
