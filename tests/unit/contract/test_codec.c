/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages to MessagePack, JSON, text and copies, and back; every limit. */

#include <stdlib.h>
#include <string.h>

#include <troupe/contract.h>

#include "base/memory.h"
#include "contract/flat_copy.h"
#include "base/json.h"
#include "contract/value.h"
#include "support/check.h"
#include "zoo.h"

#define PACKED_SIZE 4096

typedef struct packed {
    uint8_t data[PACKED_SIZE];
    size_t size;
} packed_t;

static packed_t pack(const troupe_layout_t *layout, const void *message)
{
    packed_t packed = {{0}, 0};
    troupe_problem_t problem;
    CHECK_OK(troupe_layout_pack(layout, message, packed.data, sizeof(packed.data), &packed.size,
                                &problem));
    CHECK_STR(problem.text, "");
    CHECK_LE_U64(packed.size, sizeof(packed.data));
    return packed;
}

/* Unpacks an animal with the memory that it needs, and checks that it packs to the same bytes. */
static void check_same(const packed_t *packed, const troupe_memory_t *room)
{
    troupe_memory_t memory = *room;
    troupe_problem_t problem;
    zoo_animal_t animal;
    CHECK_OK(troupe_layout_unpack(&zoo_animal_layout, packed->data, packed->size, &memory, &animal,
                                  &problem));
    CHECK_STR(problem.text, "");
    packed_t again = pack(&zoo_animal_layout, &animal);
    CHECK_EQ_BYTES(again.data, again.size, packed->data, packed->size);
    troupe_memory_free(&memory);
}

static void check_refused(const zoo_animal_t *animal, const char *text)
{
    troupe_problem_t problem;
    size_t size = 0;
    char out[64];
    CHECK_ERR(troupe_layout_check(&zoo_animal_layout, animal, &problem), TROUPE_EBODY);
    CHECK_STR(problem.text, text);
    CHECK_ERR(troupe_layout_pack_json(&zoo_animal_layout, animal, out, sizeof(out), &size, NULL),
              TROUPE_EBODY);
}

/* ---- round trips ----------------------------------------------------------------------------- */

static void every_kind_survives_messagepack(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    char room[8192];
    troupe_memory_t own = TROUPE_MEMORY_INIT(room, sizeof(room), 0);
    troupe_memory_t allocated = TROUPE_MEMORY_INIT(NULL, 0, sizeof(room));
    uint64_t before = trp_memory_allocs();
    check_same(&packed, &own);
    CHECK_EQ_U64(trp_memory_allocs(), before);
    check_same(&packed, &allocated);
    CHECK_GT_U64(trp_memory_allocs(), before);
    animal = zoo_animal_new();
    packed = pack(&zoo_animal_layout, &animal);
    check_same(&packed, &own);
}

static void texts_and_bytes_stay_in_the_input(void)
{
    zoo_animal_t animal = zoo_animal_new();
    animal.image = (troupe_bytes_t){"ab", 2};
    packed_t packed = pack(&zoo_animal_layout, &animal);
    zoo_animal_t read;
    REQUIRE_OK(
        troupe_layout_unpack(&zoo_animal_layout, packed.data, packed.size, NULL, &read, NULL));
    CHECK((const uint8_t *)read.name.data > packed.data);
    CHECK((const uint8_t *)read.name.data < packed.data + packed.size);
    CHECK((const uint8_t *)read.image.data > packed.data);
    CHECK(troupe_text_equal(read.name, troupe_text_from("none")));
}

static void every_kind_survives_json(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    char json[PACKED_SIZE];
    char room[8192];
    size_t size = 0;
    zoo_animal_t read;
    troupe_problem_t problem;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(room, sizeof(room), 0);
    REQUIRE_OK(
        troupe_layout_pack_json(&zoo_animal_layout, &animal, json, sizeof(json), &size, NULL));
    REQUIRE(size < sizeof(json));
    CHECK_OK(troupe_layout_unpack_json(&zoo_animal_layout, json, size, &memory, &read, &problem));
    CHECK_STR(problem.text, "");
    packed_t again = pack(&zoo_animal_layout, &read);
    CHECK_EQ_BYTES(again.data, again.size, packed.data, packed.size);
}

static void a_copy_is_one_block_that_stands_alone(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    int64_t live = trp_memory_live();
    void *copy = NULL;
    REQUIRE_OK(troupe_layout_copy(&zoo_animal_layout, &animal, &copy));
    CHECK_EQ_I64(trp_memory_live(), live + 1);
    CHECK_GT_U64(troupe_layout_weigh(copy), sizeof(animal) + animal.name.size);
    packed_t again = pack(&zoo_animal_layout, copy);
    CHECK_EQ_BYTES(again.data, again.size, packed.data, packed.size);
    troupe_layout_free(copy);
    REQUIRE_OK(
        troupe_layout_unpack_copy(&zoo_animal_layout, packed.data, packed.size, 8192, &copy, NULL));
    CHECK_EQ_I64(trp_memory_live(), live + 1);
    memset(packed.data, 0xff, packed.size);
    packed = pack(&zoo_animal_layout, copy);
    CHECK_EQ_BYTES(again.data, again.size, packed.data, packed.size);
    troupe_layout_free(copy);
    troupe_layout_free(NULL);
    CHECK_EQ_U64(troupe_layout_weigh(NULL), 0);
    CHECK_EQ_I64(trp_memory_live(), live);
}

static void a_message_is_printed_for_people(void)
{
    zoo_animal_t animal = zoo_animal_full();
    char line[1024];
    char shorter[sizeof(line)];
    animal.parent = NULL;
    animal.children_len = 0;
    CHECK_STR(troupe_layout_print(&zoo_animal_layout, &animal, line, sizeof(line)),
              "zoo.animal{is_tame: false, u8: 200, u16: 60000, u32: 4000000000, "
              "u64: 18000000000000000000, i8: -100, i16: -30000, i32: -2000000000, "
              "i64: -9000000000000000000, f32: 1.1, f64: -2.2, name: \"Z\xc3\xbc\\\"ri\", "
              "image: <00 01 02 ff>, keeper: #0000000000001234.0000000000005678, color: blue, "
              "home: {x: -1, y: -2}, age: 7, note: \"\", "
              "path: [{x: 1, y: 2}, {x: -3, y: -4}, {x: 5, y: 6}], tags: [\"big\", \"\"], "
              "prices: {\"eur\": 12, \"usd\": -1}, places: {7: {x: 8, y: 9}}}");
    size_t size = strlen(line);
    for (size_t capacity = 1; capacity <= size + 1; capacity++) {
        (void)troupe_layout_print(&zoo_animal_layout, &animal, shorter, capacity);
        REQUIRE(strlen(shorter) < capacity);
        REQUIRE(capacity > size || capacity < 4 ||
                strcmp(shorter + strlen(shorter) - 3, "...") == 0);
    }
    CHECK_STR(shorter, line);
}

/* ---- room ------------------------------------------------------------------------------------ */

static void too_little_room_says_how_much_is_needed(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    char json[PACKED_SIZE];
    size_t json_size = 0;
    REQUIRE_OK(
        troupe_layout_pack_json(&zoo_animal_layout, &animal, json, sizeof(json), &json_size, NULL));
    for (size_t capacity = 0; capacity <= json_size; capacity++) {
        uint8_t *out = malloc(capacity + 1);
        size_t size = 0;
        REQUIRE_NOT_NULL(out);
        out[capacity] = 0xee;
        REQUIRE_OK(troupe_layout_pack(&zoo_animal_layout, &animal, out, capacity, &size, NULL));
        REQUIRE_EQ_U64(size, packed.size);
        REQUIRE(capacity < size || memcmp(out, packed.data, size) == 0);
        REQUIRE_OK(troupe_layout_pack_json(&zoo_animal_layout, &animal, (char *)out, capacity,
                                           &size, NULL));
        REQUIRE_EQ_U64(size, json_size);
        REQUIRE_EQ_U64(out[capacity], 0xee);
        free(out);
    }
}

static void memory_is_bounded(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    zoo_animal_t read;
    troupe_problem_t problem;
    CHECK_ERR(
        troupe_layout_unpack(&zoo_animal_layout, packed.data, packed.size, NULL, &read, &problem),
        TROUPE_ETOOBIG);
    CHECK_NOT_NULL(strstr(problem.text, "parent: no memory for "));
    int64_t live = trp_memory_live();
    for (size_t most = 0; most < 2000; most += 100) {
        troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, most);
        troupe_err_t err = troupe_layout_unpack(&zoo_animal_layout, packed.data, packed.size,
                                                &memory, &read, NULL);
        CHECK(err == TROUPE_OK || err == TROUPE_ETOOBIG);
        CHECK_LE_U64(memory.allocated, most);
        troupe_memory_free(&memory);
    }
    CHECK_EQ_I64(trp_memory_live(), live);
    troupe_memory_free(NULL);
}

static troupe_err_t read_once(void *user)
{
    const packed_t *packed = user;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 100000);
    zoo_animal_t read;
    void *copy = NULL;
    troupe_err_t err =
        troupe_layout_unpack(&zoo_animal_layout, packed->data, packed->size, &memory, &read, NULL);
    troupe_memory_free(&memory);
    if (err == TROUPE_OK) {
        err = troupe_layout_unpack_copy(&zoo_animal_layout, packed->data, packed->size, 100000,
                                        &copy, NULL);
    }
    troupe_layout_free(copy);
    return err;
}

static void lack_of_memory_is_an_error(void)
{
    zoo_animal_t animal = zoo_animal_full();
    packed_t packed = pack(&zoo_animal_layout, &animal);
    CHECK_ALLOCATIONS(read_once, &packed);
}

/* ---- limits ---------------------------------------------------------------------------------- */

static void nothing_leaves_that_would_be_refused(void)
{
    static const troupe_text_t tags[] = {TROUPE_TEXT("good"), TROUPE_TEXT("worse")};
    zoo_animal_t animal = zoo_animal_full();
    animal.name = troupe_text_from("123456789");
    check_refused(&animal, "name: 9 bytes, at most 8");
    animal.name = (troupe_text_t){NULL, 3};
    check_refused(&animal, "name: 3 bytes at NULL");
    animal.name = troupe_text_from("a\xc0");
    check_refused(&animal, "name: not UTF-8");
    animal = zoo_animal_full();
    animal.image.size = 5;
    check_refused(&animal, "image: 5 bytes, at most 4");
    animal = zoo_animal_full();
    animal.color = (zoo_color_t)3;
    check_refused(&animal, "color: 3 is no zoo.color");
    animal = zoo_animal_full();
    animal.path_len = 4;
    check_refused(&animal, "path: 4 elements, at most 3");
    animal = zoo_animal_full();
    animal.path = NULL;
    check_refused(&animal, "path: 3 elements at NULL");
    animal = zoo_animal_full();
    animal.tags = tags;
    check_refused(&animal, "tags[1]: 5 bytes, at most 4");
    zoo_animal_t child = zoo_animal_full();
    child.tags = tags;
    animal = zoo_animal_new();
    animal.children = &child;
    animal.children_len = 1;
    check_refused(&animal, "children[0].tags[1]: 5 bytes, at most 4");
}

/* An old program reads a new value of an enum as 0. */
static void an_unknown_choice_has_a_form_in_json(void)
{
    zoo_animal_t animal = zoo_animal_full();
    char json[4096] = "";
    size_t size = 0;
    animal.color = (zoo_color_t)0;
    CHECK_OK(
        troupe_layout_pack_json(&zoo_animal_layout, &animal, json, sizeof(json) - 1, &size, NULL));
    CHECK(strstr(json, "\"color\":\"?0\"") != NULL);
}

static void levels_are_bounded(void)
{
    zoo_animal_t line[TROUPE_LAYOUT_DEPTH_MAX + 1];
    void *copy = NULL;
    for (size_t i = 0; i < TRP_ARRAY_LEN(line); i++) {
        line[i] = zoo_animal_new();
        line[i].parent = i > 0 ? &line[i - 1] : NULL;
        line[i].home.y = (int32_t)i;
    }
    /* The home of the last one is a level, too. */
    const zoo_animal_t *good = &line[TROUPE_LAYOUT_DEPTH_MAX - 2];
    packed_t packed = pack(&zoo_animal_layout, good);
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 100000);
    check_same(&packed, &memory);
    CHECK_ERR(troupe_layout_check(&zoo_animal_layout, good + 1, NULL), TROUPE_EBODY);
    CHECK_ERR(troupe_layout_copy(&zoo_animal_layout, good + 1, &copy), TROUPE_EBODY);
    char text[4096];
    CHECK_NOT_NULL(
        strstr(troupe_layout_print(&zoo_animal_layout, good + 2, text, sizeof(text)), "..."));
}

static void a_whole_message_has_a_limit(void)
{
    troupe_layout_t layout = zoo_animal_layout;
    zoo_animal_t animal = zoo_animal_new();
    packed_t packed = pack(&layout, &animal);
    troupe_problem_t problem;
    size_t size = 0;
    layout.size_max = (uint32_t)packed.size;
    CHECK_OK(troupe_layout_pack(&layout, &animal, NULL, 0, &size, NULL));
    layout.size_max -= 1;
    CHECK_ERR(troupe_layout_pack(&layout, &animal, NULL, 0, &size, &problem), TROUPE_ETOOBIG);
    CHECK_NOT_NULL(strstr(problem.text, "bytes packed, at most"));
    CHECK_ERR(troupe_layout_unpack(&layout, packed.data, packed.size, NULL, &animal, NULL),
              TROUPE_ETOOBIG);
}

static void json_respects_the_limit_of_the_packed_size(void)
{
    troupe_layout_t layout = zoo_animal_layout;
    const zoo_animal_t animal = zoo_animal_full();
    size_t size = 0;

    layout.size_max = (uint32_t)pack(&layout, &animal).size;
    CHECK_OK(troupe_layout_pack_json(&layout, &animal, nullptr, 0, &size, nullptr));
    layout.size_max -= 1;
    CHECK_ERR(troupe_layout_pack_json(&layout, &animal, nullptr, 0, &size, nullptr), TROUPE_ETOOBIG);
}

static void a_message_that_contains_itself_has_no_json(void)
{
    zoo_animal_t animal = zoo_animal_new();
    animal.parent = &animal;
    animal.children = &animal;
    animal.children_len = 1;
    CHECK_ERR(troupe_layout_pack_json(&zoo_animal_layout, &animal, nullptr, 0, &(size_t){0}, nullptr), TROUPE_EBODY);
}

static void json_grows_its_buffer_up_to_the_limit(void)
{
    const zoo_animal_t children[] = {zoo_animal_full(), zoo_animal_full(), zoo_animal_full()};
    zoo_animal_t animal = zoo_animal_new();
    animal.children = children;
    animal.children_len = TRP_ARRAY_LEN(children);
    char json[8192];
    size_t size = 0;
    REQUIRE_OK(troupe_layout_pack_json(&zoo_animal_layout, &animal, json, sizeof(json), &size, nullptr));
    REQUIRE(size > 1024 && size < sizeof(json));

    for (size_t limit = 1; limit <= size + 1; limit++) {
        trp_buf_t buf = {.limit = limit};
        CHECK_ERR(trp_layout_write_json(&zoo_animal_layout, &animal, &buf), limit < size ? TROUPE_ETOOBIG : TROUPE_OK);
        CHECK_EQ_BYTES(buf.data, buf.size, json, limit < size ? 0 : size);
        trp_buf_fini(&buf);
    }
}

static void each_byte_is_escaped_wherever_it_stands(void)
{
    const troupe_layout_field_t field = {.name = "t", .number = 1, .form = TROUPE_FORM_PLAIN, .type.value = TROUPE_VALUE_TEXT};
    const troupe_layout_t layout = {.name = "note", .fields = &field, .field_len = 1, .size = sizeof(troupe_text_t)};

    for (size_t at = 0; at < 19; at++) {
        for (char byte = 0x7f; byte > 0; byte--) {
            char text[] = "!!!!!!!!!!!!!!!!!!!\xc3\xa4";
            text[at] = byte;
            const troupe_text_t message = troupe_text_from(text);

            char json[64];
            char expected[64];
            size_t size = 0;
            REQUIRE_OK(troupe_layout_pack_json(&layout, &message, json, sizeof(json), &size, nullptr));
            const size_t expected_size = trp_json_quote(expected, trp_view_from_string(text), TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS | TRP_JSON_ESCAPE_DEL);
            CHECK_EQ_BYTES(json + strlen("{\"t\":"), size - strlen("{\"t\":}"), expected, expected_size);
        }
    }
}

typedef struct reals {
    const void *data;
    uint32_t len;
} reals_t;

static troupe_layout_t reals_layout(troupe_value_t value, troupe_layout_field_t *ret_field)
{
    static const reals_t none;
    *ret_field = (troupe_layout_field_t){.name = "list", .number = 1, .form = TROUPE_FORM_LIST, .type.value = value,
        .side_offset = offsetof(reals_t, len), .element_size = trp_value_kinds[value].size};
    return (troupe_layout_t){.name = "reals", .fields = ret_field, .field_len = 1, .size = sizeof(none), .defaults = &none};
}

/* The list is the same in any buffer that it fits, is cut off safely, and may mix the forms of numbers. */
static void check_list_of_reals(troupe_value_t value, const void *elements, trp_view_t expected)
{
    static const uint8_t mixed[] = "\x81\x01\x93\xca\x3f\xc0\0\0\xcb\xc0\0\0\0\0\0\0\0\x03";
    troupe_layout_field_t field;
    const troupe_layout_t layout = reals_layout(value, &field);
    const reals_t reals = {.data = elements, .len = 3};

    for (size_t capacity = 1; capacity < 64; capacity++) {
        uint8_t *out = malloc(capacity);
        size_t size = 0;
        REQUIRE_NOT_NULL(out);
        CHECK_OK(troupe_layout_pack(&layout, &reals, out, capacity, &size, nullptr));
        CHECK_EQ_U64(size, expected.size);
        CHECK(capacity < size || memcmp(out, expected.data, size) == 0);
        free(out);
    }

    troupe_memory_t memory = TROUPE_MEMORY_INIT(nullptr, 0, 100000);
    reals_t read;
    for (size_t size = 0; size < expected.size; size++) {
        CHECK_ERR(troupe_layout_unpack(&layout, expected.data, size, &memory, &read, nullptr), TROUPE_EBODY);
    }
    REQUIRE_OK(troupe_layout_unpack(&layout, expected.data, expected.size, &memory, &read, nullptr));
    CHECK_EQ_BYTES(read.data, (size_t)read.len * field.element_size, elements, (size_t)3 * field.element_size);
    REQUIRE_OK(troupe_layout_unpack(&layout, mixed, sizeof(mixed) - 1, &memory, &read, nullptr));
    CHECK_EQ_BYTES(read.data, (size_t)read.len * field.element_size, elements, (size_t)3 * field.element_size);
    troupe_memory_free(&memory);
}

static void lists_of_floats_and_doubles_survive_messagepack(void)
{
    static const char floats[] = "\x81\x01\x93\xca\x3f\xc0\0\0\xca\xc0\0\0\0\xca\x40\x40\0\0";
    static const char doubles[] = "\x81\x01\x93\xcb\x3f\xf8\0\0\0\0\0\0\xcb\xc0\0\0\0\0\0\0\0\xcb\x40\x08\0\0\0\0\0\0";
    check_list_of_reals(TROUPE_VALUE_F32, (float[]){1.5f, -2, 3}, trp_view_make(floats, sizeof(floats) - 1));
    check_list_of_reals(TROUPE_VALUE_F64, (double[]){1.5, -2, 3}, trp_view_make(doubles, sizeof(doubles) - 1));
}

static void misuse_is_an_error(void)
{
    zoo_animal_t animal = zoo_animal_new();
    char out[8];
    size_t size = 0;
    void *copy = NULL;
    const troupe_layout_t *layout = &zoo_animal_layout;
    CHECK_ERR(troupe_layout_pack(NULL, &animal, out, 8, &size, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_pack(layout, NULL, out, 8, &size, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_pack(layout, &animal, NULL, 8, &size, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_pack(layout, &animal, out, 8, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_pack_json(layout, &animal, NULL, 8, &size, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_pack_json(NULL, &animal, out, 8, &size, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_unpack(NULL, out, 8, NULL, &animal, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_unpack(layout, NULL, 8, NULL, &animal, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_unpack(layout, out, 8, NULL, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_unpack_json(layout, NULL, 8, NULL, &animal, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_copy(layout, NULL, &copy), TROUPE_EINVAL);
    CHECK_ERR(troupe_layout_unpack_copy(NULL, out, 8, 0, &copy, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_memory_take(NULL, 8, &copy), TROUPE_EINVAL);
    CHECK_STR(troupe_layout_print(NULL, &animal, out, 8), "");
}

static const check_case_t cases[] = {
    CHECK_CASE(every_kind_survives_messagepack),
    CHECK_CASE(texts_and_bytes_stay_in_the_input),
    CHECK_CASE(every_kind_survives_json),
    CHECK_CASE(a_copy_is_one_block_that_stands_alone),
    CHECK_CASE(a_message_is_printed_for_people),
    CHECK_CASE(too_little_room_says_how_much_is_needed),
    CHECK_CASE(memory_is_bounded),
    CHECK_CASE(lack_of_memory_is_an_error),
    CHECK_CASE(nothing_leaves_that_would_be_refused),
    CHECK_CASE(an_unknown_choice_has_a_form_in_json),
    CHECK_CASE(levels_are_bounded),
    CHECK_CASE(a_whole_message_has_a_limit),
    CHECK_CASE(json_respects_the_limit_of_the_packed_size),
    CHECK_CASE(a_message_that_contains_itself_has_no_json),
    CHECK_CASE(json_grows_its_buffer_up_to_the_limit),
    CHECK_CASE(each_byte_is_escaped_wherever_it_stands),
    CHECK_CASE(lists_of_floats_and_doubles_survive_messagepack),
    CHECK_CASE(misuse_is_an_error),
};

CHECK_MAIN("contract.codec", cases)
