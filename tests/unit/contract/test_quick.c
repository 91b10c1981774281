/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The short way of the codec against the long one: field 127 may take it, field 128 never does. */

#include <stdlib.h>
#include <string.h>

#include <troupe/contract.h>

#include "support/check.h"

#define VALUE_SIZE_MAX 34u
#define QUICK_NUMBER 127u

typedef struct single {
    uint64_t value[2];
    bool has_value;
} single_t;

/* What becomes of a value that is read and written again. */
typedef struct fate {
    troupe_err_t err;
    uint8_t value[2 * VALUE_SIZE_MAX];
} fate_t;

static const troupe_layout_choice_t choices[] = {{1, "one"}, {2, "two"}, {16, "sixteen"}};
static const troupe_layout_enum_t numbers = {
    .name = "numbers", .choices = choices, .choice_len = 3};
static const uint8_t unknown_field[] = {0xcc, 0xff, 0xcb, 0, 0, 0, 0, 0, 0, 0, 0};

/* The input has memory of exactly its size, so that a sanitizer sees what is read behind it. */
static fate_t fate_of(const troupe_layout_field_t *field, troupe_bytes_t value, bool is_last)
{
    static const single_t defaults;
    const troupe_layout_t layout = {.name = "single",
                                    .fields = field,
                                    .field_len = 1,
                                    .defaults = &defaults,
                                    .size = sizeof(single_t)};
    const size_t head = field->number == QUICK_NUMBER ? 2 : 3;
    const size_t tail = is_last ? 0 : sizeof(unknown_field);
    uint8_t *in = malloc(head + value.size + tail);
    uint8_t out[2 * VALUE_SIZE_MAX];
    size_t size = 0;
    single_t single;
    REQUIRE_NOT_NULL(in);
    in[0] = is_last ? 0x81 : 0x82;
    in[1] = 0xcc;
    in[head - 1] = (uint8_t)field->number;
    memcpy(in + head, value.data, value.size);
    memcpy(in + head + value.size, unknown_field, tail);
    fate_t fate = {troupe_layout_unpack(&layout, in, head + value.size + tail, NULL, &single, NULL),
                   {0}};
    if (fate.err == TROUPE_OK &&
        troupe_layout_pack(&layout, &single, out, sizeof(out), &size, NULL) == TROUPE_OK &&
        size > head) {
        memcpy(fate.value, out + head, size - head);
    }
    free(in);
    return fate;
}

/* Every head, with so many of these bytes behind it as it wants, and more and fewer. Returns how many were good. */
static uint64_t compare_all_heads(const troupe_layout_field_t *quick, uint8_t fill, bool is_last)
{
    troupe_layout_field_t slow = *quick;
    uint8_t bytes[VALUE_SIZE_MAX];
    uint64_t good = 0;
    slow.number++;
    memset(bytes, fill, sizeof(bytes));
    for (uint32_t i = 0; i < 256 * VALUE_SIZE_MAX; i++) {
        const troupe_bytes_t value = {bytes, 1 + i / 256};
        bytes[0] = (uint8_t)i;
        const fate_t one = fate_of(quick, value, is_last);
        const fate_t other = fate_of(&slow, value, is_last);
        if (one.err != other.err || memcmp(one.value, other.value, sizeof(one.value)) != 0) {
            CHECK_FAIL("kind %u, head %#x, %zu bytes of %#x", quick->type.value, bytes[0],
                       value.size, fill);
            break;
        }
        good += one.err == TROUPE_OK ? 1 : 0;
    }
    return good;
}

static void both_ways_agree_on_every_kind_of_value(void)
{
    static const uint8_t fills[] = {0x00, 0x10, 0x80, 0xff};
    for (uint8_t kind = TROUPE_VALUE_BOOL; kind <= TROUPE_VALUE_ENUM; kind++) {
        troupe_layout_field_t field = {.name = "value",
                                       .number = QUICK_NUMBER,
                                       .type = {.value = kind, .choices = &numbers},
                                       .side_offset = offsetof(single_t, has_value)};
        uint64_t good = 0;
        for (size_t i = 0; i < 2 * sizeof(fills); i++) {
            const bool is_last = i % 2 == 0;
            field.form = is_last ? TROUPE_FORM_PLAIN : TROUPE_FORM_OPTIONAL;
            field.type.size_max = is_last ? 0 : 20;
            good += compare_all_heads(&field, fills[i / 2], is_last);
        }
        CHECK_GE_U64(good, sizeof(fills) + 1); /* More than nil for the optional one. */
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(both_ways_agree_on_every_kind_of_value),
};

CHECK_MAIN("contract.quick", cases)
