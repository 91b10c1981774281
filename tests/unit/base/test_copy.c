/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Copies of a few bytes. */

#include "base/copy.h"

#include "support/check.h"

#define ROOM (3 * TRP_COPY_SHORT_MAX)

static void every_size_is_copied_and_nothing_beside_it(void)
{
    uint8_t from[ROOM];
    for (size_t i = 0; i < ROOM; i++) {
        from[i] = (uint8_t)(i + 1);
    }
    for (size_t size = 0; size <= 2 * TRP_COPY_SHORT_MAX; size++) {
        uint8_t to[ROOM] = {0};
        uint8_t expected[ROOM] = {0};
        memcpy(expected + 9, from + 3, size);
        trp_copy(to + 9, size > 0 ? from + 3 : NULL, size);
        CHECK_EQ_I64(memcmp(to, expected, ROOM), 0);
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(every_size_is_copied_and_nothing_beside_it),
};

CHECK_MAIN("base.copy", cases)
