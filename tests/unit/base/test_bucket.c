/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Token buckets. Costs, bursts and clocks that go back: tests/unit/protocol/test_tables.c. */

#include "base/random.h"
#include "base/token_bucket.h"
#include "support/check.h"

/* Whatever the pace of those who come, no window of a second has more than twice the rate, and in the long
 * run it is the rate. */
static void no_more_happen_than_the_rate_lets(void)
{
    enum { RATE = 50, SECONDS = 40 };
    trp_random_t random;
    const trp_token_bucket_t bucket = {RATE, RATE};
    trp_token_bucket_fill_t fill = {0};
    uint64_t now = UINT64_C(1000000000000);
    const uint64_t begin = now;
    uint64_t taken = 0;
    uint64_t times[4096] = {0};
    trp_random_seed(&random, check_seed());
    while (now < begin + SECONDS * TRP_NS_PER_S) {
        uint64_t wait = trp_token_bucket_wait(&bucket, &fill, now);
        if (wait == 0) {
            CHECK_TRUE(trp_token_bucket_take(&bucket, &fill, 1, now));
            times[taken++] = now;
            CHECK_TRUE(taken <= 2 * RATE || now - times[taken - 1 - 2 * RATE] >= TRP_NS_PER_S);
            now += trp_random_below(&random, 3000000);
        } else {
            CHECK_TRUE(trp_token_bucket_wait(&bucket, &fill, now + wait) == 0);
            now += wait;
        }
    }
    CHECK_TRUE(taken >= RATE * SECONDS && taken <= RATE * (SECONDS + 1) + 1);
}

static void without_a_rate_nobody_waits(void)
{
    const trp_token_bucket_t bucket = {0, 0};
    trp_token_bucket_fill_t fill = {0};
    for (uint32_t i = 0; i < 1000; i++) {
        CHECK_EQ_U64(trp_token_bucket_wait(&bucket, &fill, 77), 0);
        CHECK_TRUE(trp_token_bucket_take(&bucket, &fill, 1, 77));
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(no_more_happen_than_the_rate_lets),
    CHECK_CASE(without_a_rate_nobody_waits),
};

CHECK_MAIN("base.bucket", cases)
