/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The history of a child's restarts: never too many within any window, and a back-off that grows until
 * the child has been calm. The time is made up. */

#include "actor/lifecycle/supervise.h"

#include "base/clock.h"
#include "support/check.h"

#define MS TRP_NS_PER_MS

static trp_random_t random_source;

static troupe_supervision_t wish_of(uint32_t restarts_max, uint32_t window_ms)
{
    return (troupe_supervision_t){.restarts_max = restarts_max, .window_ms = window_ms};
}

/* ---- intensity ------------------------------------------------------------------------------- */

static void restarts_on_both_sides_of_an_edge_count_together(void)
{
    trp_restart_window_t restarts = {0};
    troupe_supervision_t wish = wish_of(3, 1000);
    CHECK_TRUE(trp_restart_window_add(&restarts, &wish, 1 * MS));
    CHECK_TRUE(trp_restart_window_add(&restarts, &wish, 990 * MS));
    CHECK_TRUE(trp_restart_window_add(&restarts, &wish, 1000 * MS));
    CHECK_FALSE(trp_restart_window_add(&restarts, &wish, 1001 * MS));
    CHECK_TRUE(
        trp_restart_window_add(&restarts, &wish, 1002 * MS)); /* The first has left the window. */
    CHECK_FALSE(trp_restart_window_add(&restarts, &wish, 1003 * MS));
    CHECK_EQ_U64(trp_restart_window_count(&restarts, &wish, 1990 * MS), 3);
    CHECK_EQ_U64(trp_restart_window_count(&restarts, &wish, 1991 * MS), 2);
    CHECK_EQ_U64(trp_restart_window_count(&restarts, &wish, 9000 * MS), 0);
    trp_restart_window_fini(&restarts);
}

/* All restarts that were allowed, and those among them that are within the window. */
#define MODEL_LEN_MAX 4000u
static uint64_t model[MODEL_LEN_MAX];
static uint32_t model_len;

static uint32_t model_count(uint64_t window_ns, uint64_t now)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < model_len; i++) {
        count += now - model[i] <= window_ns;
    }
    return count;
}

static uint64_t random_step(uint64_t window_ns)
{
    switch (trp_random_below(&random_source, 4)) {
    case 0:
        return 0;
    case 1:
        return window_ns;
    case 2:
        return window_ns + 1;
    default:
        return trp_random_below(&random_source, window_ns / 2);
    }
}

static void random_failures_are_allowed_as_a_plain_model_says(void)
{
    trp_random_seed(&random_source, check_fresh_seed());
    for (uint64_t round = 0; round < check_count(500, 20000); round++) {
        trp_restart_window_t restarts = {0};
        troupe_supervision_t wish = wish_of((uint32_t)trp_random_below(&random_source, 20) + 1,
                                            (uint32_t)trp_random_below(&random_source, 100) + 1);
        uint64_t window_ns = trp_clock_from_ms(wish.window_ms);
        uint64_t now = trp_random_below(&random_source, 10);
        model_len = 0;
        for (int i = 0; i < 200; i++) {
            uint64_t many = trp_random_below(&random_source, 8);
            now += many == 0 ? random_step(window_ns) : trp_random_below(&random_source, MS);
            uint32_t count = model_count(window_ns, now);
            CHECK_EQ_U64(trp_restart_window_count(&restarts, &wish, now), count);
            bool is_allowed = trp_restart_window_add(&restarts, &wish, now);
            if (is_allowed != (count < wish.restarts_max)) {
                CHECK_FAIL("%u of %u in %u ms", count, wish.restarts_max, wish.window_ms);
            }
            model[model_len] = now;
            model_len += is_allowed;
        }
        trp_restart_window_fini(&restarts);
    }
}

static void a_generous_bound_takes_little_memory_and_holds_all_the_same(void)
{
    static const uint32_t bounds[] = {TRP_RESTART_WINDOW_TIMES_MAX,
                                      TRP_RESTART_WINDOW_TIMES_MAX + 1, 3000};
    for (size_t i = 0; i < TRP_ARRAY_LEN(bounds); i++) {
        trp_restart_window_t restarts = {0};
        troupe_supervision_t wish = wish_of(bounds[i], 1000);
        uint64_t now = 0;
        model_len = 0;
        while (trp_restart_window_add(&restarts, &wish, now)) {
            model[model_len++] = now;
            now += MS / 10;
        }
        CHECK_EQ_U64(model_len, bounds[i]);
        for (int k = 0; k < 20000 && model_len < MODEL_LEN_MAX; k++) {
            now += MS / 10;
            if (trp_restart_window_add(&restarts, &wish, now)) {
                model[model_len++] = now;
                CHECK_LE_U64(model_count(1000 * MS, now), bounds[i]);
            }
        }
        CHECK_GT_U64(model_len, bounds[i]);
        CHECK_LE_U64(restarts.capacity, TRP_RESTART_WINDOW_TIMES_MAX);
        trp_restart_window_fini(&restarts);
    }
}

static void without_a_bound_to_speak_of_it_is_never_reached(void)
{
    trp_restart_window_t restarts = {0};
    troupe_supervision_t wish = wish_of(UINT32_MAX, UINT32_MAX);
    for (uint64_t i = 0; i < 100000; i++) {
        CHECK_TRUE(trp_restart_window_add(&restarts, &wish, i));
    }
    CHECK_EQ_U64(trp_restart_window_count(&restarts, &wish, 100000), 100000);
    trp_restart_window_fini(&restarts);
}

static void without_memory_a_restart_is_not_allowed(void)
{
    trp_restart_window_t restarts = {0};
    troupe_supervision_t wish = wish_of(3, 1000);
    trp_memory_fail_once(0);
    CHECK_FALSE(trp_restart_window_add(&restarts, &wish, 0));
    (void)trp_memory_fail_off();
    CHECK_TRUE(trp_restart_window_add(&restarts, &wish, 0));
    trp_restart_window_fini(&restarts);
}

/* ---- back-off -------------------------------------------------------------------------------- */

/* A child that fails again `runs_ms` after each start. Returns the wait after that many failures. */
static uint64_t wait_ms_after(const troupe_supervision_t *wish, uint32_t failures, uint64_t runs_ms)
{
    trp_restart_window_t restarts = {0};
    uint64_t delay_ns = 0;
    uint64_t now = 5 * MS;
    for (uint32_t i = 0; i < failures; i++) {
        now += delay_ns + trp_clock_from_ms(runs_ms);
        delay_ns = trp_restart_window_delay(&restarts, wish, now, &random_source);
    }
    return delay_ns / MS;
}

static void the_back_off_of_a_child_that_always_fails_stays_at_its_maximum(void)
{
    troupe_supervision_t wish = wish_of(10, 60000);
    wish.backoff_min_ms = 1000;
    wish.backoff_max_ms = 30000;
    static const uint64_t waits_ms[] = {1000, 2000, 4000, 8000, 16000, 30000, 30000, 30000, 30000};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(waits_ms); i++) {
        CHECK_EQ_U64(wait_ms_after(&wish, i + 1, 10), waits_ms[i]);
    }
    CHECK_EQ_U64(wait_ms_after(&wish, 1000, 59000), 30000);
}

static void a_back_off_that_is_longer_than_the_window_doubles_too(void)
{
    troupe_supervision_t wish = wish_of(10, 1000);
    wish.backoff_min_ms = 5000;
    wish.backoff_max_ms = 60000;
    CHECK_EQ_U64(wait_ms_after(&wish, 2, 0), 10000);
    CHECK_EQ_U64(wait_ms_after(&wish, 3, 1000), 20000);
}

static void a_calm_child_begins_with_the_first_wait_again(void)
{
    troupe_supervision_t wish = wish_of(10, 1000);
    wish.backoff_min_ms = 10;
    wish.backoff_max_ms = 60000;
    CHECK_EQ_U64(wait_ms_after(&wish, 5, 1000), 160);
    CHECK_EQ_U64(wait_ms_after(&wish, 5, 1001), 10);
}

static void without_a_back_off_nothing_waits(void)
{
    troupe_supervision_t wish = wish_of(10, 1000);
    wish.backoff_max_ms = 60000;
    CHECK_EQ_U64(wait_ms_after(&wish, 5, 0), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(restarts_on_both_sides_of_an_edge_count_together),
    CHECK_CASE(random_failures_are_allowed_as_a_plain_model_says),
    CHECK_CASE(a_generous_bound_takes_little_memory_and_holds_all_the_same),
    CHECK_CASE(without_a_bound_to_speak_of_it_is_never_reached),
    CHECK_CASE(without_memory_a_restart_is_not_allowed),
    CHECK_CASE(the_back_off_of_a_child_that_always_fails_stays_at_its_maximum),
    CHECK_CASE(a_back_off_that_is_longer_than_the_window_doubles_too),
    CHECK_CASE(a_calm_child_begins_with_the_first_wait_again),
    CHECK_CASE(without_a_back_off_nothing_waits),
};

CHECK_MAIN("actor.restarts", cases)
