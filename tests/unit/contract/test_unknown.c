/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests the parts of a packed message that its layout does not know. */

#include "contract/unknown.h"
#include "support/check.h"

static const troupe_layout_choice_t choices[] = {{1, "red"}};
static const troupe_layout_enum_t color = {"color", choices, 1, 1, (const uint16_t[]){2}, 0};
static const troupe_layout_type_t number_type = {.value = TROUPE_VALUE_U8};
static troupe_layout_field_t inner_fields[] = {
    {.number = 1, .name = "id", .form = TROUPE_FORM_PLAIN, .type = {.value = TROUPE_VALUE_U32}},
    {.number = 2, .form = TROUPE_FORM_PLAIN, .type = {.value = TROUPE_VALUE_ENUM, .choices = &color}}};
static const troupe_layout_t inner = {"inner", .fields = inner_fields, .field_len = 2};
static const troupe_layout_field_t outer_fields[] = {
    {.number = 2, .form = TROUPE_FORM_PLAIN, .type = {.value = TROUPE_VALUE_U8}},
    {.number = 4, .form = TROUPE_FORM_LIST, .type = {.value = TROUPE_VALUE_MESSAGE, .message = &inner}},
    {.number = 5,
     .form = TROUPE_FORM_MAP,
     .key = &number_type,
     .type = {.value = TROUPE_VALUE_MESSAGE, .message = &inner}}};
static const troupe_layout_t outer = {"outer", .fields = outer_fields, .field_len = 3,
                                      .reserved = (const uint16_t[]){6}, .reserved_len = 1};

#define PACKED(...) trp_view_make((const uint8_t[]){__VA_ARGS__}, sizeof((const uint8_t[]){__VA_ARGS__}))

#define NOTHING trp_view_make(NULL, 0)

static bool merges_to(trp_view_t message, trp_view_t old, trp_view_t elements, trp_view_t expected)
{
    uint8_t bytes[64];
    trp_buf_t out = trp_buf_fixed(bytes, sizeof(bytes));
    CHECK_OK(trp_unknown_merge(&outer, message, old, elements, &out));
    return trp_view_equal(trp_buf_view(&out), expected);
}

static void unknown_fields_go_back_to_their_places(void)
{
    const trp_view_t stored = PACKED(0x85, 1, 10, 2, 20, 3, 0x91, 30, 6, 60, 7, 70);
    CHECK_EQ_U64(trp_unknown_find(&outer, stored), TRP_UNKNOWN_FIELD);
    CHECK(merges_to(PACKED(0x82, 2, 21, 4, 0x90), stored, NOTHING,
                    PACKED(0x85, 1, 10, 2, 21, 3, 0x91, 30, 4, 0x90, 7, 70)));
}

static void unknown_parts_are_found_at_any_depth(void)
{
    CHECK_EQ_U64(trp_unknown_find(&outer, PACKED(0x82, 4, 0x92, 0x81, 2, 1, 0x81, 2, 2, 5, 0x81, 9, 0x80)),
                 TRP_UNKNOWN_NONE);
    CHECK_EQ_U64(trp_unknown_find(&outer, PACKED(0x82, 4, 0x92, 0x80, 0x81, 2, 3, 7, 70)), TRP_UNKNOWN_CHOICE);
    CHECK_EQ_U64(trp_unknown_find(&outer, PACKED(0x81, 5, 0x81, 9, 0x81, 3, 1)), TRP_UNKNOWN_FIELD);
}

/* An element with its id; then with a known field too; and each of these with an unknown field. */
#define PLAIN(id) 0x81, 1, id
#define RED(id) 0x82, 1, id, 2, 1
#define NOTED(id, note) 0x82, 1, id, 9, note
#define RED_NOTED(id, note) 0x83, 1, id, 2, 1, 9, note

static void an_element_keeps_its_fields_when_it_moves_or_changes(void)
{
    CHECK(merges_to(PACKED(0x81, 4, 0x93, PLAIN(4), PLAIN(3), RED(2)),
                    PACKED(0x81, 4, 0x93, NOTED(1, 10), NOTED(2, 20), NOTED(3, 30)), NOTHING,
                    PACKED(0x81, 4, 0x93, PLAIN(4), NOTED(3, 30), RED_NOTED(2, 20))));
    CHECK(merges_to(PACKED(0x81, 5, 0x82, 7, PLAIN(1), 8, PLAIN(2)), PACKED(0x81, 5, 0x81, 8, NOTED(1, 10)), NOTHING,
                    PACKED(0x81, 5, 0x82, 7, PLAIN(1), 8, NOTED(2, 10))));
}

static void no_element_gets_the_fields_of_another(void)
{
    const trp_view_t twins = PACKED(0x81, 4, 0x92, NOTED(1, 10), NOTED(1, 20));
    CHECK(merges_to(PACKED(0x81, 4, 0x93, PLAIN(1), PLAIN(1), PLAIN(1)), twins, NOTHING,
                    PACKED(0x81, 4, 0x93, NOTED(1, 10), NOTED(1, 20), PLAIN(1))));
    CHECK(merges_to(PACKED(0x81, 4, 0x91, RED(1)), twins, NOTHING, PACKED(0x81, 4, 0x91, RED(1))));
    const trp_view_t one = PACKED(0x81, 4, 0x91, PLAIN(1));
    const trp_view_t noted = PACKED(0x81, 4, 0x91, NOTED(1, 10));
    const trp_view_t reds = PACKED(0x81, 4, 0x92, RED(1), RED(1));
    CHECK(merges_to(one, twins, NOTHING, one));
    CHECK(merges_to(one, PACKED(0x81, 4, 0x92, NOTED(1, 10), NOTED(1, 10)), NOTHING, noted));
    CHECK(merges_to(reds, noted, NOTHING, reds));
}

static void only_its_name_makes_a_field_an_id(void)
{
    const trp_view_t noted = PACKED(0x81, 4, 0x91, NOTED(1, 10));
    const trp_view_t red = PACKED(0x81, 4, 0x91, RED(1));
    inner_fields[0].name = "count";
    CHECK(merges_to(red, noted, NOTHING, red));
    CHECK(merges_to(PACKED(0x81, 4, 0x92, RED(1), PLAIN(1)), noted, NOTHING,
                    PACKED(0x81, 4, 0x92, RED(1), NOTED(1, 10))));
    inner_fields[0].name = "key";
    CHECK(merges_to(red, noted, NOTHING, PACKED(0x81, 4, 0x91, RED_NOTED(1, 10))));
    inner_fields[0].name = "id";
}

static void an_event_is_kept_only_in_a_list_of_its_type(void)
{
    uint8_t bytes[2][64];
    trp_buf_t events = trp_buf_fixed(bytes[0], sizeof(bytes[0]));
    trp_buf_t out = trp_buf_fixed(bytes[1], sizeof(bytes[1]));
    CHECK_OK(trp_unknown_add_element(&events, &inner, PACKED(NOTED(2, 20))));
    CHECK(merges_to(PACKED(0x81, 4, 0x92, PLAIN(1), PLAIN(2)), NOTHING, trp_buf_view(&events),
                    PACKED(0x81, 4, 0x92, PLAIN(1), NOTED(2, 20))));
    CHECK(merges_to(PACKED(0x80), NOTHING, trp_buf_view(&events), PACKED(0x80)));
    const trp_view_t state = PACKED(0x84, 4, 0x92, PLAIN(1), NOTED(2, 20), 5, 0x81, 8, NOTED(1, 10), 6, 60, 7, 70);
    CHECK_EQ_U64(trp_unknown_count(&outer, state, trp_buf_view(&events)), 4);
    troupe_layout_field_t lists[] = {outer_fields[1], outer_fields[1]};
    const troupe_layout_t both = {"both", .fields = lists, .field_len = 2};
    lists[1].number++;
    CHECK_ERR(trp_unknown_merge(&both, PACKED(0x80), NOTHING, trp_buf_view(&events), &out), TROUPE_EVERSION);
    CHECK_OK(trp_unknown_add_element(&events, &outer, PACKED(0x81, 7, 70)));
    CHECK_ERR(trp_unknown_merge(&outer, PACKED(0x80), NOTHING, trp_buf_view(&events), &out), TROUPE_EVERSION);
}

static const check_case_t cases[] = {
    CHECK_CASE(unknown_fields_go_back_to_their_places),
    CHECK_CASE(unknown_parts_are_found_at_any_depth),
    CHECK_CASE(an_element_keeps_its_fields_when_it_moves_or_changes),
    CHECK_CASE(no_element_gets_the_fields_of_another),
    CHECK_CASE(only_its_name_makes_a_field_an_id),
    CHECK_CASE(an_event_is_kept_only_in_a_list_of_its_type),
};

CHECK_MAIN("contract.unknown", cases)
