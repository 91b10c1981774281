/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a packed message has that its layout does not know. */

#include "contract/unknown.h"
#include "support/check.h"

static const troupe_layout_choice_t choices[] = {{1, "red"}};
static const troupe_layout_enum_t color = {"color", choices, 1, 1, (const uint16_t[]){2}, 0};
static const troupe_layout_type_t number_type = {.value = TROUPE_VALUE_U8};
static const troupe_layout_field_t inner_fields[] = {
    {.number = 1,
     .form = TROUPE_FORM_PLAIN,
     .type = {.value = TROUPE_VALUE_ENUM, .choices = &color}}};
static const troupe_layout_t inner = {.fields = inner_fields, .field_len = 1};
static const troupe_layout_field_t outer_fields[] = {
    {.number = 2, .form = TROUPE_FORM_PLAIN, .type = {.value = TROUPE_VALUE_U8}},
    {.number = 4,
     .form = TROUPE_FORM_LIST,
     .type = {.value = TROUPE_VALUE_MESSAGE, .message = &inner}},
    {.number = 5,
     .form = TROUPE_FORM_MAP,
     .key = &number_type,
     .type = {.value = TROUPE_VALUE_MESSAGE, .message = &inner}}};
static const troupe_layout_t outer = {
    .fields = outer_fields, .field_len = 3, .reserved = (const uint16_t[]){6}, .reserved_len = 1};

#define PACKED(...)                                                                                \
    trp_view_make((const uint8_t[]){__VA_ARGS__}, sizeof((const uint8_t[]){__VA_ARGS__}))

static void unknown_fields_go_back_to_their_places(void)
{
    uint8_t bytes[2][32];
    trp_buf_t fields = trp_buf_fixed(bytes[0], sizeof(bytes[0]));
    trp_buf_t out = trp_buf_fixed(bytes[1], sizeof(bytes[1]));
    const trp_view_t stored = PACKED(0x85, 1, 10, 2, 20, 3, 0x91, 30, 6, 60, 7, 70);
    CHECK_ERR(trp_unknown_find(&outer, stored, NULL), TROUPE_EVERSION);
    CHECK_OK(trp_unknown_find(&outer, stored, &fields));
    CHECK_OK(trp_unknown_merge(PACKED(0x82, 2, 21, 4, 0x90), trp_buf_view(&fields), &out));
    CHECK(trp_view_equal(trp_buf_view(&out),
                         PACKED(0x85, 1, 10, 2, 21, 3, 0x91, 30, 4, 0x90, 7, 70)));
}

static void what_lies_deeper_cannot_be_kept(void)
{
    uint8_t bytes[32];
    trp_buf_t fields = trp_buf_fixed(bytes, sizeof(bytes));
    CHECK_OK(trp_unknown_find(
        &outer, PACKED(0x82, 4, 0x92, 0x81, 1, 1, 0x81, 1, 2, 5, 0x81, 9, 0x80), NULL));
    CHECK_ERR(trp_unknown_find(&outer, PACKED(0x81, 4, 0x92, 0x80, 0x81, 1, 3), &fields),
              TROUPE_EVERSION);
    CHECK_ERR(trp_unknown_find(&outer, PACKED(0x81, 5, 0x81, 9, 0x81, 2, 1), &fields),
              TROUPE_EVERSION);
}

static const check_case_t cases[] = {
    CHECK_CASE(unknown_fields_go_back_to_their_places),
    CHECK_CASE(what_lies_deeper_cannot_be_kept),
};

CHECK_MAIN("contract.unknown", cases)
