/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rules for structs that begin with their size. */

#include "base/sized.h"
#include "support/check.h"

typedef struct known {
    size_t size;
    size_t first;
    size_t second;
} known_t;

typedef struct newer {
    known_t known;
    size_t third;
} newer_t;

static void missing_fields_are_read_as_zero(void)
{
    const known_t older = {offsetof(known_t, second), 1, 2};
    const known_t *none = NULL;
    const known_t *given = &older;
    const known_t expected = {sizeof(known_t), 1, 0};
    const known_t defaults = {sizeof(known_t), 0, 0};
    CHECK_EQ_BYTES(TRP_SIZED_READ(given), sizeof(known_t), &expected, sizeof(expected));
    CHECK_EQ_BYTES(TRP_SIZED_READ_OPTIONAL(none), sizeof(known_t), &defaults, sizeof(defaults));
    CHECK_NULL(TRP_SIZED_READ(none));
    given = &expected;
    CHECK_EQ_PTR(TRP_SIZED_READ(given), given);
}

static void unknown_fields_must_be_zero(void)
{
    newer_t newer = {{sizeof(newer), 1, 2}, 0};
    const known_t *given = &newer.known;
    const known_t expected = {sizeof(known_t), 1, 2};
    CHECK_EQ_BYTES(TRP_SIZED_READ(given), sizeof(known_t), &expected, sizeof(expected));
    newer.third = 3;
    CHECK_NULL(TRP_SIZED_READ(given));
}

static void only_common_fields_are_written(void)
{
    const known_t result = {0, 1, 2};
    for (size_t len = 2; len <= 4; len++) {
        newer_t to = {{len * sizeof(size_t), 7, 7}, 7};
        const newer_t expected = {{to.known.size, 1, len > 2 ? 2 : 7}, 7};
        CHECK_OK(TRP_SIZED_WRITE(&to.known, &result));
        CHECK_EQ_BYTES(&to, sizeof(to), &expected, sizeof(expected));
    }
}

static void impossible_sizes_are_refused(void)
{
    const size_t sizes[] = {0, 1, sizeof(size_t), sizeof(known_t) - 1, 1u << 20, SIZE_MAX};
    const known_t result = {0, 1, 2};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        known_t *wrong = &(known_t){sizes[i], 7, 7};
        CHECK_NULL(TRP_SIZED_READ(wrong));
        CHECK_ERR(TRP_SIZED_WRITE(wrong, &result), TROUPE_EINVAL);
        CHECK_EQ_U64(wrong->first, 7);
    }
    CHECK_ERR(TRP_SIZED_WRITE((known_t *)NULL, &result), TROUPE_EINVAL);
}

static const check_case_t cases[] = {
    CHECK_CASE(missing_fields_are_read_as_zero),
    CHECK_CASE(unknown_fields_must_be_zero),
    CHECK_CASE(only_common_fields_are_written),
    CHECK_CASE(impossible_sizes_are_refused),
};

CHECK_MAIN("base.sized", cases)
