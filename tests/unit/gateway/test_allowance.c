/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/listener/address_limit.h"
#include "support/check.h"

static const uint64_t start = 5 * TRP_NS_PER_S;

static void a_second_s_worth_may_come_at_once_and_the_rest_evenly(void)
{
    trp_shared_rate_t allowance = {.per_s = 4};
    for (int i = 0; i < 4; i++) {
        CHECK_TRUE(trp_shared_rate_take(&allowance, start));
    }
    CHECK_FALSE(trp_shared_rate_take(&allowance, start));
    CHECK_EQ_U64(trp_shared_rate_wait(&allowance, start), TRP_NS_PER_S / 4);
    CHECK_FALSE(trp_shared_rate_take(&allowance, start + TRP_NS_PER_S / 4 - 1));
    CHECK_TRUE(trp_shared_rate_take(&allowance, start + TRP_NS_PER_S / 4));
    CHECK_FALSE(trp_shared_rate_take(&allowance, start + TRP_NS_PER_S / 4));
}

static void what_was_not_used_is_there_again(void)
{
    trp_shared_rate_t allowance = {.per_s = 1};
    CHECK_TRUE(trp_shared_rate_take(&allowance, start));
    CHECK_FALSE(trp_shared_rate_take(&allowance, start));
    trp_shared_rate_return(&allowance);
    CHECK_TRUE(trp_shared_rate_take(&allowance, start));
    CHECK_FALSE(trp_shared_rate_take(&allowance, start));
}

static void without_a_rate_there_is_no_bound(void)
{
    trp_shared_rate_t allowance = {.per_s = 0};
    for (int i = 0; i < 100; i++) {
        CHECK_TRUE(trp_shared_rate_take(&allowance, start));
    }
    trp_shared_rate_return(&allowance);
    CHECK_EQ_U64(trp_shared_rate_wait(&allowance, start), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_second_s_worth_may_come_at_once_and_the_rest_evenly),
    CHECK_CASE(what_was_not_used_is_there_again),
    CHECK_CASE(without_a_rate_there_is_no_bound),
};

CHECK_MAIN("gateway.allowance", cases)
