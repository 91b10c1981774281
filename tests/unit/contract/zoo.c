/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of the zoo. */

#include "zoo.h"

#include "base/attr.h"

/* ---- point ----------------------------------------------------------------------------------- */

static const zoo_point_t point_defaults = {.y = 5};
static const troupe_layout_field_t point_fields[] = {
    {.number = 1,
     .name = "x",
     .form = TROUPE_FORM_PLAIN,
     .type.value = TROUPE_VALUE_I32,
     .offset = offsetof(zoo_point_t, x)},
    {.number = 2,
     .name = "y",
     .form = TROUPE_FORM_PLAIN,
     .type.value = TROUPE_VALUE_I32,
     .has_default = true,
     .offset = offsetof(zoo_point_t, y)},
};
const troupe_layout_t zoo_point_layout = {.name = "zoo.point",
                                          .fields = point_fields,
                                          .field_len = TRP_ARRAY_LEN(point_fields),
                                          .defaults = &point_defaults,
                                          .size = sizeof(zoo_point_t)};

/* ---- animal ---------------------------------------------------------------------------------- */

static const troupe_layout_choice_t color_choices[] = {
    {ZOO_RED, "red"}, {ZOO_GREEN, "green"}, {ZOO_BLUE, "blue"}};
const troupe_layout_enum_t zoo_colors = {
    .name = "zoo.color", .choices = color_choices, .choice_len = TRP_ARRAY_LEN(color_choices)};

#define ANIMAL_DEFAULTS                                                                            \
    {                                                                                              \
        .is_tame = true, .name = TROUPE_TEXT("none"), .color = ZOO_GREEN, .home = {.y = 5 }        \
    }
static const zoo_animal_t animal_defaults = ANIMAL_DEFAULTS;

#define PLAIN(n, member, kind)                                                                     \
    .number = (n), .name = #member, .form = TROUPE_FORM_PLAIN,                                     \
    .offset = offsetof(zoo_animal_t, member), .type.value = TROUPE_VALUE_##kind
#define OPTIONAL(n, member, kind)                                                                  \
    .number = (n), .name = #member, .form = TROUPE_FORM_OPTIONAL,                                  \
    .offset = offsetof(zoo_animal_t, member), .side_offset = offsetof(zoo_animal_t, has_##member), \
    .type.value = TROUPE_VALUE_##kind
#define MANY(n, member, kind, how)                                                                 \
    .number = (n), .name = #member, .form = TROUPE_FORM_##how,                                     \
    .offset = offsetof(zoo_animal_t, member), .side_offset = offsetof(zoo_animal_t, member##_len), \
    .element_size = sizeof(*animal_defaults.member), .type.value = TROUPE_VALUE_##kind

static const troupe_layout_type_t price_key = {.value = TROUPE_VALUE_TEXT, .size_max = 4};
static const troupe_layout_type_t place_key = {.value = TROUPE_VALUE_U16};

static const troupe_layout_field_t animal_fields[] = {
    {PLAIN(1, is_tame, BOOL), .has_default = true},
    {PLAIN(2, u8, U8)},
    {PLAIN(3, u16, U16)},
    {PLAIN(4, u32, U32)},
    {PLAIN(5, u64, U64)},
    {PLAIN(6, i8, I8)},
    {PLAIN(7, i16, I16)},
    {PLAIN(8, i32, I32)},
    {PLAIN(9, i64, I64)},
    {PLAIN(10, f32, F32)},
    {PLAIN(11, f64, F64)},
    {PLAIN(12, name, TEXT), .type.size_max = 8, .has_default = true},
    {PLAIN(13, image, BYTES), .type.size_max = 4},
    {PLAIN(14, keeper, REF)},
    {PLAIN(15, color, ENUM), .type.choices = &zoo_colors, .has_default = true},
    {PLAIN(16, home, MESSAGE), .type.message = &zoo_point_layout},
    {OPTIONAL(17, age, U8)},
    {OPTIONAL(18, note, TEXT), .type.size_max = 10},
    {.number = 19,
     .name = "parent",
     .form = TROUPE_FORM_OPTIONAL,
     .type = {.value = TROUPE_VALUE_MESSAGE, .message = &zoo_animal_layout},
     .offset = offsetof(zoo_animal_t, parent)},
    {MANY(20, path, MESSAGE, LIST), .type.message = &zoo_point_layout, .len_max = 3},
    {MANY(200, tags, TEXT, LIST), .type.size_max = 4, .len_max = 2},
    {MANY(201, prices, I64, MAP), .key = &price_key, .len_max = 2,
     .value_offset = offsetof(zoo_price_t, value)},
    {MANY(202, places, MESSAGE, MAP), .key = &place_key, .type.message = &zoo_point_layout,
     .value_offset = offsetof(zoo_place_t, value)},
    {MANY(300, children, MESSAGE, LIST), .type.message = &zoo_animal_layout},
};

const troupe_layout_t zoo_animal_layout = {.name = "zoo.animal",
                                           .fields = animal_fields,
                                           .field_len = TRP_ARRAY_LEN(animal_fields),
                                           .defaults = &animal_defaults,
                                           .size = sizeof(zoo_animal_t),
                                           .size_max = 100000};

zoo_animal_t zoo_animal_new(void)
{
    return animal_defaults;
}

zoo_animal_t zoo_animal_full(void)
{
    static const zoo_point_t path[] = {{1, 2}, {-3, -4}, {5, 6}};
    static const troupe_text_t tags[] = {TROUPE_TEXT("big"), TROUPE_TEXT("")};
    static const zoo_price_t prices[] = {{TROUPE_TEXT("eur"), 12}, {TROUPE_TEXT("usd"), -1}};
    static const zoo_place_t places[] = {{7, {8, 9}}};
    static const zoo_animal_t parent = ANIMAL_DEFAULTS;
    static const zoo_animal_t children[] = {ANIMAL_DEFAULTS, ANIMAL_DEFAULTS};
    zoo_animal_t animal = {.is_tame = false,
                           .u8 = 200,
                           .u16 = 60000,
                           .u32 = 4000000000,
                           .u64 = 18000000000000000000u,
                           .i8 = -100,
                           .i16 = -30000,
                           .i32 = -2000000000,
                           .i64 = -9000000000000000000,
                           .f32 = 1.1f,
                           .f64 = -2.2,
                           .name = TROUPE_TEXT("Z\xc3\xbc\"ri"),
                           .image = {"\0\1\2\xff", 4},
                           .keeper = {0x1234, 0x5678},
                           .color = ZOO_BLUE,
                           .home = {-1, -2},
                           .has_age = true,
                           .age = 7,
                           .has_note = true,
                           .note = TROUPE_TEXT(""),
                           .parent = &parent,
                           .path = path,
                           .path_len = TRP_ARRAY_LEN(path),
                           .tags = tags,
                           .tags_len = TRP_ARRAY_LEN(tags),
                           .prices = prices,
                           .prices_len = TRP_ARRAY_LEN(prices),
                           .places = places,
                           .places_len = TRP_ARRAY_LEN(places),
                           .children = children,
                           .children_len = TRP_ARRAY_LEN(children)};
    return animal;
}
