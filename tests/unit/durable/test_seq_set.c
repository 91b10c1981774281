/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The set of entry numbers, beside a plain array. */

#include "base/random.h"
#include "durable/owner/postpone/seq_set.h"
#include "support/check.h"

#define LEN 300u

/* The numbers are `stride` apart, so they share words, or lie far from each other. */
static void compare(uint64_t stride)
{
    bool has[LEN] = {0};
    trp_seq_set_t set = {0};
    trp_random_t random;
    trp_random_seed(&random, check_seed());
    for (uint32_t step = 0; step < 20000; step++) {
        const uint64_t at = trp_random_below(&random, LEN);
        if (step % 1000 == 0) {
            uint64_t len = 0;
            for (uint64_t i = 0; i <= at; i++) {
                len += has[i];
                has[i] = false;
            }
            REQUIRE_EQ_U64(trp_seq_set_remove_up_to(&set, at * stride), len);
        } else if (trp_random_below(&random, 3) == 0) {
            REQUIRE_OK(trp_seq_set_add(&set, at * stride));
            has[at] = true;
        } else {
            REQUIRE(trp_seq_set_remove(&set, at * stride) == has[at]);
            has[at] = false;
        }
        uint64_t lowest = 0;
        while (lowest < LEN && !has[lowest]) {
            lowest++;
        }
        REQUIRE_EQ_U64(trp_seq_set_lowest(&set), lowest < LEN ? lowest * stride : UINT64_MAX);
        REQUIRE(trp_seq_set_has(&set, at * stride) == has[at]);
    }
    trp_seq_set_fini(&set);
}

static void a_set_knows_its_members_and_its_lowest(void)
{
    compare(1);
    compare(1000003);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_set_knows_its_members_and_its_lowest),
};

CHECK_MAIN("durable.seq_set", cases)
