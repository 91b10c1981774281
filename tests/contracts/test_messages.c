/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What troupec generates for kinds.troupe, in use: messages with every kind of member go out and come back. */

#include <string.h>

#include <troupe/node.h>

#include "base/attr.h"
#include "kinds.troupe.h"
#include "support/check.h"

#define MESSAGES_SIZE_MAX 65536u

static char messages_room[MESSAGES_SIZE_MAX];

/* ---- one after the other --------------------------------------------------------------------- */

static void scalars_are_what_they_were(void)
{
    char packed[512];
    size_t size = 0;
    const kinds_scalars_t before = {.truth = true,
                                    .u8 = 200,
                                    .u16 = 60000,
                                    .u32 = 4000000000u,
                                    .u64 = UINT64_MAX,
                                    .i8 = -100,
                                    .i16 = -30000,
                                    .i32 = INT32_MIN,
                                    .i64 = INT64_MIN,
                                    .f32 = 0.25f,
                                    .f64 = -1e300,
                                    .text = TROUPE_TEXT("gr\xc3\xbc\xc3\x9f"),
                                    .bytes = {"\0\xff", 2},
                                    .ref = {5, 6},
                                    .color = KINDS_COLOR_BLUE,
                                    .point = {3, -4}};
    kinds_scalars_t after = KINDS_SCALARS_INIT;
    CHECK_OK(kinds_scalars_pack(&before, packed, sizeof(packed), &size, NULL));
    /* Flat: no memory is needed. */
    CHECK_OK(kinds_scalars_unpack(packed, size, NULL, &after, NULL));
    CHECK(after.truth && after.u8 == 200 && after.u16 == 60000 && after.u32 == 4000000000u);
    CHECK_EQ_U64(after.u64, UINT64_MAX);
    CHECK(after.i8 == -100 && after.i16 == -30000 && after.i32 == INT32_MIN);
    CHECK_EQ_I64(after.i64, INT64_MIN);
    CHECK(after.f32 == 0.25f && after.f64 == -1e300);
    CHECK(troupe_text_equal(after.text, before.text));
    CHECK_EQ_BYTES(after.bytes.data, after.bytes.size, "\0\xff", 2);
    CHECK(troupe_ref_equal(after.ref, before.ref));
    CHECK_STR(kinds_color_name(after.color), "blue");
    CHECK_NULL(kinds_color_name(KINDS_COLOR_NONE));
    CHECK(after.point.x == 3 && after.point.y == -4);
}

static void what_was_not_written_has_its_default(void)
{
    static const uint8_t nothing[] = {0x80};
    kinds_defaults_t message;
    memset(&message, 0xff, sizeof(message));
    CHECK_OK(kinds_defaults_unpack(nothing, sizeof(nothing), NULL, &message, NULL));
    CHECK(message.truth && message.u8 == 255 && message.i8 == -128 && message.f32 == 1.0f);
    CHECK_EQ_U64(message.u64, UINT64_MAX);
    CHECK_EQ_I64(message.i64, INT64_MIN);
    CHECK(message.f64 == -2.5e-3 && message.color == KINDS_COLOR_BLUE);
    CHECK(troupe_text_equal(message.text, troupe_text_from("a \"b\"\n\\ ?\?( \xc3\xa4")));
}

static void what_is_required_must_be_there(void)
{
    static const uint8_t nothing[] = {0x80};
    kinds_scalars_t message;
    troupe_problem_t problem;
    CHECK_ERR(kinds_scalars_unpack(nothing, sizeof(nothing), NULL, &message, &problem),
              TROUPE_EBODY);
    CHECK(strstr(problem.text, "truth") != NULL);
    const kinds_scalars_t blank = KINDS_SCALARS_INIT;
    /* A color that nobody chose. */
    CHECK_ERR(kinds_scalars_check(&blank, &problem), TROUPE_EBODY);
    CHECK(strstr(problem.text, "color") != NULL);
}

static void absent_ones_stay_absent(void)
{
    char packed[256];
    size_t size = 0;
    const kinds_point_t point = {1, 2};
    kinds_optionals_t before = KINDS_OPTIONALS_INIT;
    kinds_optionals_t after;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(messages_room, sizeof(messages_room), 0);
    CHECK_OK(kinds_optionals_pack(&before, packed, sizeof(packed), &size, NULL));
    CHECK_OK(kinds_optionals_unpack(packed, size, NULL, &after, NULL));
    CHECK(!after.has_truth && !after.has_i64 && !after.has_text && after.point == NULL);
    before.has_truth = true;
    before.has_i64 = true;
    before.i64 = -5;
    before.point = &point;
    CHECK_OK(kinds_optionals_pack(&before, packed, sizeof(packed), &size, NULL));
    CHECK_OK(kinds_optionals_unpack(packed, size, &memory, &after, NULL));
    CHECK(after.has_truth && !after.truth && after.has_i64 && after.i64 == -5 && !after.has_f64);
    REQUIRE_NOT_NULL(after.point);
    CHECK(after.point->x == 1 && after.point->y == 2);
    troupe_memory_free(&memory);
}

/* ---- many ------------------------------------------------------------------------------------ */

static kinds_lists_t messages_lists(void)
{
    static const bool truths[] = {true, false};
    static const uint16_t numbers[] = {0, 1, 65535};
    static const float floats[] = {0.5f};
    static const troupe_text_t texts[] = {TROUPE_TEXT("a"), TROUPE_TEXT("")};
    static const troupe_bytes_t blobs[] = {{"\0", 1}};
    static const troupe_ref_t refs[] = {{1, 2}};
    static const kinds_color_t colors[] = {KINDS_COLOR_RED, KINDS_COLOR_BLUE};
    static const kinds_point_t points[] = {{1, 2}, {3, 4}};
    return (kinds_lists_t){truths, 2, numbers, 3, floats, 1, texts,  2,
                           blobs,  1, refs,    1, colors, 2, points, 2};
}

static void lists_come_back_in_order(void)
{
    char packed[512];
    size_t size = 0;
    kinds_lists_t before = messages_lists();
    kinds_lists_t after;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(messages_room, sizeof(messages_room), 0);
    CHECK_OK(kinds_lists_pack(&before, packed, sizeof(packed), &size, NULL));
    REQUIRE_OK(kinds_lists_unpack(packed, size, &memory, &after, NULL));
    CHECK(after.truths_len == 2 && after.truths[0] && !after.truths[1]);
    CHECK(after.numbers_len == 3 && after.numbers[2] == 65535);
    CHECK(after.texts_len == 2 && troupe_text_equal(after.texts[0], before.texts[0]));
    CHECK(after.colors_len == 2 && after.colors[1] == KINDS_COLOR_BLUE);
    CHECK(after.points_len == 2 && after.points[1].y == 4);
    before.points_len = 11;
    CHECK_ERR(kinds_lists_check(&before, NULL), TROUPE_EBODY);
    troupe_memory_free(&memory);
}

static void maps_come_back_with_their_entries(void)
{
    char packed[512];
    size_t size = 0;
    const kinds_maps_by_number_entry_t numbers[] = {{7, TROUPE_TEXT("seven")}};
    const kinds_maps_by_text_entry_t texts[] = {{TROUPE_TEXT("p"), {1, 2}}};
    const kinds_maps_by_color_entry_t colors[] = {{KINDS_COLOR_RED, KINDS_COLOR_GREEN}};
    const kinds_maps_by_sign_entry_t signs[] = {{-1, 0.5}, {1, 1.5}};
    const kinds_maps_t before = {numbers, 1, texts, 1, colors, 1, signs, 2};
    kinds_maps_t after;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(messages_room, sizeof(messages_room), 0);
    CHECK_OK(kinds_maps_pack(&before, packed, sizeof(packed), &size, NULL));
    REQUIRE_OK(kinds_maps_unpack(packed, size, &memory, &after, NULL));
    CHECK(after.by_number_len == 1 && after.by_number[0].key == 7);
    CHECK(troupe_text_equal(after.by_number[0].value, numbers[0].value));
    CHECK(after.by_text_len == 1 && after.by_text[0].value.y == 2);
    CHECK(after.by_color_len == 1 && after.by_color[0].value == KINDS_COLOR_GREEN);
    CHECK(after.by_sign_len == 2 && after.by_sign[0].key == -1 && after.by_sign[1].value == 1.5);
    troupe_memory_free(&memory);
}

static void a_message_may_hold_others_of_its_kind(void)
{
    char text[1024];
    size_t size = 0;
    const kinds_tree_t leaf = {.name = TROUPE_TEXT("leaf")};
    const kinds_tree_named_entry_t named[] = {{TROUPE_TEXT("x"), leaf}};
    const kinds_tree_t root = {TROUPE_TEXT("root"), &leaf, &leaf, 1, named, 1};
    kinds_tree_t after;
    kinds_tree_t *copy = NULL;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(messages_room, sizeof(messages_room), 0);
    CHECK_OK(kinds_tree_pack_json(&root, text, sizeof(text), &size, NULL));
    REQUIRE_OK(kinds_tree_unpack_json(text, size, &memory, &after, NULL));
    REQUIRE_OK(kinds_tree_copy(&after, &copy));
    troupe_memory_free(&memory);
    CHECK(troupe_text_equal(copy->left->name, leaf.name));
    CHECK(copy->children_len == 1 && troupe_text_equal(copy->children[0].name, leaf.name));
    CHECK(copy->named_len == 1 && troupe_text_equal(copy->named[0].value.name, leaf.name));
    CHECK(strstr(kinds_tree_print(copy, text, sizeof(text)), "leaf") != NULL);
    kinds_tree_free(copy);
}

static void an_empty_message_is_one(void)
{
    char packed[8];
    size_t size = 0;
    kinds_nothing_t message = KINDS_NOTHING_INIT;
    CHECK_OK(kinds_nothing_pack(&message, packed, sizeof(packed), &size, NULL));
    CHECK_OK(kinds_nothing_unpack(packed, size, NULL, &message, NULL));
}

/* ---- as a type ------------------------------------------------------------------------------- */

static void a_message_is_a_type_of_a_node(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_type_t type = {0};
    troupe_type_t again = {0};
    REQUIRE_OK(troupe_node_create(&options, &node));
    CHECK_OK(kinds_tree_type(node, &type));
    CHECK_OK(kinds_tree_type(node, &again));
    CHECK_EQ_U64(type.id, again.id);
    CHECK_STR(troupe_type_name(node, type), "kinds.tree");
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(scalars_are_what_they_were),
    CHECK_CASE(what_was_not_written_has_its_default),
    CHECK_CASE(what_is_required_must_be_there),
    CHECK_CASE(absent_ones_stay_absent),
    CHECK_CASE(lists_come_back_in_order),
    CHECK_CASE(maps_come_back_with_their_entries),
    CHECK_CASE(a_message_may_hold_others_of_its_kind),
    CHECK_CASE(an_empty_message_is_one),
    CHECK_CASE(a_message_is_a_type_of_a_node),
};

CHECK_MAIN("contracts.messages", cases)
