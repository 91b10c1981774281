/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of numbers and names, the token bucket, the scratches, the counters. */

#include <stdio.h>
#include <string.h>

#include "base/memory.h"
#include "base/random.h"
#include "protocol/key_table.h"
#include "protocol/rate.h"
#include "protocol/scratch.h"
#include "protocol/stats.h"
#include "support/check.h"

#define NUMBERS_LEN 3000u

/* ---- numbers --------------------------------------------------------------------------------- */

/* `step` apart, from `first` on. */
static void check_numbers(uint32_t len, uint32_t first, uint32_t step, bool is_dense)
{
    trp_key_numbers_t numbers;
    uint32_t last = first + (len - 1) * step;
    REQUIRE_OK(trp_key_numbers_init(&numbers, len, last));
    CHECK_EQ_U64(numbers.places != NULL, is_dense);
    for (uint32_t i = 0; i < len; i++) {
        CHECK_EQ_U64(trp_key_numbers_find(&numbers, first + i * step), TRP_ROW_NONE);
        trp_key_numbers_add(&numbers, first + i * step, i);
    }
    for (uint32_t i = 0; i < len; i++) {
        CHECK_EQ_U64(trp_key_numbers_find(&numbers, first + i * step), i);
        if (step > 1) {
            CHECK_EQ_U64(trp_key_numbers_find(&numbers, first + i * step + 1), TRP_ROW_NONE);
        }
    }
    CHECK_EQ_U64(trp_key_numbers_find(&numbers, last + 1), TRP_ROW_NONE);
    CHECK_EQ_U64(trp_key_numbers_find(&numbers, first - 1), TRP_ROW_NONE);
    CHECK_EQ_U64(trp_key_numbers_find(&numbers, UINT32_MAX), TRP_ROW_NONE);
    trp_key_numbers_fini(&numbers);
}

static void numbers_are_found_and_others_are_not(void)
{
    check_numbers(1, 0, 1, true);
    check_numbers(1, 1023, 1, true);
    check_numbers(1, 1024, 1, false);
    check_numbers(1, UINT32_MAX - 1, 1, false);
    check_numbers(NUMBERS_LEN, 1, 1, true);
    check_numbers(NUMBERS_LEN, 7, 7, true);
    check_numbers(NUMBERS_LEN, 1, 9, false);
    check_numbers(NUMBERS_LEN, 5, 65536, false);
    check_numbers(NUMBERS_LEN, 1u << 31, 3, false);
}

static void zeroed_tables_hold_nothing(void)
{
    trp_key_numbers_t numbers = {0};
    trp_key_names_t names = {0};
    CHECK_EQ_U64(trp_key_numbers_find(&numbers, 0), TRP_ROW_NONE);
    CHECK_EQ_U64(trp_key_names_find(&names, trp_view_from_string("a")), TRP_ROW_NONE);
    trp_key_numbers_fini(&numbers);
    trp_hash_table_fini(&names);
}

/* ---- names ----------------------------------------------------------------------------------- */

static void names_are_found_and_others_are_not(void)
{
    static char texts[NUMBERS_LEN][16];
    trp_key_names_t names;
    REQUIRE_OK(trp_key_names_init(&names, NUMBERS_LEN));
    for (uint32_t i = 0; i < NUMBERS_LEN; i++) {
        (void)snprintf(texts[i], sizeof(texts[i]), "name-%u", i);
        CHECK_EQ_U64(trp_key_names_find(&names, trp_view_from_string(texts[i])), TRP_ROW_NONE);
        trp_key_names_add(&names, trp_view_from_string(texts[i]), i);
    }
    for (uint32_t i = 0; i < NUMBERS_LEN; i++) {
        trp_view_t name = trp_view_from_string(texts[i]);
        CHECK_EQ_U64(trp_key_names_find(&names, name), i);
        CHECK_EQ_U64(trp_key_names_find(&names, trp_view_make(name.data, name.size + 1)),
                     TRP_ROW_NONE);
    }
    CHECK_EQ_U64(trp_key_names_find(&names, trp_view_from_string("name-")), TRP_ROW_NONE);
    CHECK_EQ_U64(trp_key_names_find(&names, trp_view_make(NULL, 0)), TRP_ROW_NONE);
    trp_hash_table_fini(&names);
}

/* ---- the bucket ------------------------------------------------------------------------------ */

static void a_new_session_has_a_burst_and_then_its_rate(void)
{
    trp_token_bucket_t bucket = {10, 3};
    troupe_protocol_session_t session = {0};
    uint64_t now = 5 * TRP_NS_PER_S;
    for (int i = 0; i < 3; i++) {
        CHECK_TRUE(trp_rate_take(&bucket, &session, 1, now));
    }
    CHECK_FALSE(trp_rate_take(&bucket, &session, 1, now));
    CHECK_FALSE(trp_rate_take(&bucket, &session, 1, now + TRP_NS_PER_S / 10 - 1));
    CHECK_TRUE(trp_rate_take(&bucket, &session, 1, now + TRP_NS_PER_S / 10));
    CHECK_FALSE(trp_rate_take(&bucket, &session, 1, now + TRP_NS_PER_S / 10));
    /* No more than the burst, however long it takes. */
    now = UINT64_MAX - 1;
    for (int i = 0; i < 3; i++) {
        CHECK_TRUE(trp_rate_take(&bucket, &session, 1, now));
    }
    CHECK_FALSE(trp_rate_take(&bucket, &session, 1, now));
}

static void a_clock_that_goes_back_gives_nothing(void)
{
    trp_token_bucket_t bucket = {1000000, 1};
    troupe_protocol_session_t session = {0};
    CHECK_TRUE(trp_rate_take(&bucket, &session, 1, 1000));
    CHECK_FALSE(trp_rate_take(&bucket, &session, 1, 10));
    CHECK_TRUE(trp_rate_take(&bucket, &session, 1, 10 + 1000));
}

static void a_costly_message_takes_all_of_its_cost_or_nothing(void)
{
    trp_token_bucket_t bucket = {1, 5};
    troupe_protocol_session_t session = {0};
    CHECK_TRUE(trp_rate_take(&bucket, &session, 3, 0));
    CHECK_FALSE(trp_rate_take(&bucket, &session, 3, 0));
    CHECK_TRUE(trp_rate_take(&bucket, &session, 2, 0));
    CHECK_FALSE(trp_rate_take(&bucket, &session, UINT32_MAX, UINT64_MAX));
}

/* Over any span no more passes than the burst and what the rate gives. */
static void what_passes_is_bounded_by_rate_and_burst(void)
{
    trp_random_t random;
    trp_random_seed(&random, check_seed());
    for (int round = 0; round < 200; round++) {
        trp_token_bucket_t bucket = {1 + (uint32_t)trp_random_below(&random, 1000000),
                                     1 + (uint32_t)trp_random_below(&random, 1000)};
        troupe_protocol_session_t session = {0};
        uint64_t now = 0;
        uint64_t passed = 0;
        for (int i = 0; i < 2000; i++) {
            now += trp_random_below(&random, 2 * TRP_NS_PER_S / bucket.per_s + 2);
            passed += trp_rate_take(&bucket, &session, 1, now) ? 1 : 0;
        }
        double most = (double)bucket.burst + (double)now * bucket.per_s / 1e9 + 1;
        CHECK_TRUE((double)passed <= most);
        CHECK_GE_U64(passed, bucket.burst < 2000 ? bucket.burst : 1);
    }
}

/* ---- scratches and counters ------------------------------------------------------------------ */

static void a_scratch_that_was_given_back_is_taken_again(void)
{
    trp_scratch_pool_t pool;
    REQUIRE_OK(trp_scratch_pool_init(&pool));
    trp_scratch_t *first = trp_scratch_take(&pool, 1);
    trp_scratch_t *second = trp_scratch_take(&pool, 1);
    REQUIRE_NOT_NULL(first);
    REQUIRE_NOT_NULL(second);
    CHECK_TRUE(first != second);
    CHECK_OK(trp_buf_append(&first->frame, "abc", 3));
    trp_scratch_t *kept = first;
    trp_scratch_give(&pool, 1, &second);
    trp_scratch_give(&pool, 1, &first); /* The second goes. */
    CHECK_NULL(first);
    uint64_t allocs = trp_memory_allocs();
    first = trp_scratch_take(&pool, 1);
    CHECK_EQ_PTR(first, kept);
    CHECK_EQ_U64(first->frame.size, 0);
    CHECK_EQ_U64(trp_memory_allocs(), allocs);
    trp_scratch_give(&pool, 1, &first);
    trp_scratch_give(&pool, 1, &first);
    trp_scratch_pool_fini(&pool);
}

static void a_scratch_keeps_no_large_buffer(void)
{
    trp_scratch_pool_t pool;
    REQUIRE_OK(trp_scratch_pool_init(&pool));
    trp_scratch_t *scratch = trp_scratch_take(&pool, 0);
    CHECK_OK(trp_buf_reserve(&scratch->frame, 1000000));
    trp_scratch_give(&pool, 0, &scratch);
    scratch = trp_scratch_take(&pool, TRP_PROTOCOL_SCRATCHES);
    CHECK_EQ_U64(scratch->frame.capacity, 0);
    trp_scratch_give(&pool, 0, &scratch);
    trp_scratch_pool_fini(&pool);
}

static void counters_of_all_shards_are_added(void)
{
    trp_protocol_stats_t counts;
    troupe_handler_info_t info = {.size = sizeof(info)};
    uint64_t lost = 1;
    REQUIRE_OK(trp_protocol_stats_init(&counts, 3));
    for (uint32_t i = 0; i < 3 * TRP_PROTOCOL_SHARDS; i++) {
        trp_protocol_stats_add(trp_protocol_stats_at(&counts, i, 1), TROUPE_OUTCOME_FAILED);
        trp_protocol_stats_time(trp_protocol_stats_at(&counts, i, 1),
                                100 + i % TRP_PROTOCOL_SHARDS);
    }
    trp_protocol_stats_sum(&counts, 1, &info, &lost);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_FAILED], 3 * TRP_PROTOCOL_SHARDS);
    CHECK_EQ_U64(info.timed, 3 * TRP_PROTOCOL_SHARDS);
    CHECK_EQ_U64(info.ns_max, 100 + TRP_PROTOCOL_SHARDS - 1);
    CHECK_EQ_U64(lost, 0);
    trp_protocol_stats_sum(&counts, 2, &info, &lost);
    CHECK_EQ_U64(info.counts[TROUPE_OUTCOME_FAILED], 0);
    trp_protocol_stats_fini(&counts);
}

static const check_case_t cases[] = {
    CHECK_CASE(numbers_are_found_and_others_are_not),
    CHECK_CASE(zeroed_tables_hold_nothing),
    CHECK_CASE(names_are_found_and_others_are_not),
    CHECK_CASE(a_new_session_has_a_burst_and_then_its_rate),
    CHECK_CASE(a_clock_that_goes_back_gives_nothing),
    CHECK_CASE(a_costly_message_takes_all_of_its_cost_or_nothing),
    CHECK_CASE(what_passes_is_bounded_by_rate_and_burst),
    CHECK_CASE(a_scratch_that_was_given_back_is_taken_again),
    CHECK_CASE(a_scratch_keeps_no_large_buffer),
    CHECK_CASE(counters_of_all_shards_are_added),
};

CHECK_MAIN("protocol.tables", cases)
