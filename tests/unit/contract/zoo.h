/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A contract with one of each kind, as troupec would write it: what the tests of this folder pack
 * and unpack. */

#ifndef TROUPE_TESTS_CONTRACT_ZOO_H
#define TROUPE_TESTS_CONTRACT_ZOO_H

#include <troupe/actor.h>
#include <troupe/contract.h>

typedef enum zoo_color { ZOO_RED = 1, ZOO_GREEN = 2, ZOO_BLUE = 7 } zoo_color_t;

/* message point { 1 x: i32; 2 y: i32 = 5; } */
typedef struct zoo_point {
    int32_t x;
    int32_t y;
} zoo_point_t;

typedef struct zoo_price {
    troupe_text_t key;
    int64_t value;
} zoo_price_t;

typedef struct zoo_place {
    uint16_t key;
    zoo_point_t value;
} zoo_place_t;

typedef struct zoo_animal {
    bool is_tame;         /* 1 bool = true */
    uint8_t u8;           /* 2 */
    uint16_t u16;         /* 3 */
    uint32_t u32;         /* 4 */
    uint64_t u64;         /* 5 */
    int8_t i8;            /* 6 */
    int16_t i16;          /* 7 */
    int32_t i32;          /* 8 */
    int64_t i64;          /* 9 */
    float f32;            /* 10 */
    double f64;           /* 11 */
    troupe_text_t name;   /* 12 text(8) = "none" */
    troupe_bytes_t image; /* 13 bytes(4) */
    troupe_ref_t keeper;  /* 14 */
    zoo_color_t color;    /* 15 = green */
    zoo_point_t home;     /* 16 */
    bool has_age;         /* 17 u8? */
    uint8_t age;
    bool has_note; /* 18 text(10)? */
    troupe_text_t note;
    const struct zoo_animal *parent; /* 19 animal? */
    const zoo_point_t *path;         /* 20 [point](3) */
    uint32_t path_len;
    const troupe_text_t *tags; /* 200 [text(4)](2) */
    uint32_t tags_len;
    const zoo_price_t *prices; /* 201 {text(4): i64}(2) */
    uint32_t prices_len;
    const zoo_place_t *places; /* 202 {u16: point} */
    uint32_t places_len;
    const struct zoo_animal *children; /* 300 [animal] */
    uint32_t children_len;
} zoo_animal_t;

extern const troupe_layout_enum_t zoo_colors;
extern const troupe_layout_t zoo_point_layout;
extern const troupe_layout_t zoo_animal_layout;

/* As the layout's defaults are. */
zoo_animal_t zoo_animal_new(void);
/* One in which every field has a value of its own. */
zoo_animal_t zoo_animal_full(void);

#endif
