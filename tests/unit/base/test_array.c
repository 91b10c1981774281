/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Arrays that grow by doubling. */

#include "base/array.h"

#include "base/memory.h"
#include "support/check.h"

static void an_array_doubles_and_keeps_its_elements(void)
{
    uint64_t *items = NULL;
    uint32_t capacity = 0;
    const uint64_t allocs = trp_memory_allocs();
    for (uint32_t len = 0; len < 64; len++) {
        REQUIRE_OK(TRP_ARRAY_RESERVE(items, capacity, len + 1, 4));
        items[len] = len;
    }
    CHECK_EQ_U64(trp_memory_allocs() - allocs, 5);
    REQUIRE_OK(TRP_ARRAY_RESERVE(items, capacity, 1000, 4));
    CHECK_EQ_U64(capacity, 1024);
    for (uint32_t i = 0; i < 64; i++) {
        CHECK_EQ_U64(items[i], i);
    }
    trp_free(items);
}

static void a_failure_leaves_the_array_unchanged(void)
{
    char *items = NULL;
    size_t capacity = 0;
    REQUIRE_OK(TRP_ARRAY_RESERVE(items, capacity, 1, 8));
    const char *before = items;
    trp_memory_fail_once(0);
    CHECK_ERR(TRP_ARRAY_RESERVE(items, capacity, 9, 8), TROUPE_ENOMEM);
    (void)trp_memory_fail_off();
    CHECK_ERR(TRP_ARRAY_RESERVE(items, capacity, UINT32_MAX, 8), TROUPE_ENOMEM);
    CHECK_ERR(TRP_ARRAY_RESERVE(items, capacity, SIZE_MAX, 8), TROUPE_ENOMEM);
    CHECK_EQ_PTR(items, before);
    CHECK_EQ_U64(capacity, 8);
    trp_free(items);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_array_doubles_and_keeps_its_elements),
    CHECK_CASE(a_failure_leaves_the_array_unchanged),
};

CHECK_MAIN("base.array", cases)
