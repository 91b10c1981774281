/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests of the callers' figures: every call is counted once, by whichever thread and however it ends. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <string.h>

#include "booth.h"

#define THREADS 100 /* More than there are places of their own. */
#define CALLS 200

typedef struct seen {
    const char *method;
    troupe_proxy_stats_t stats;
    uint64_t by_error[128];
    uint64_t failed;
} seen_t;

static void seen_note(void *user, const troupe_proxy_stats_t *stats)
{
    seen_t *seen = user;
    if (strcmp(stats->method, seen->method) != 0) {
        return;
    }
    CHECK_EQ_STR(stats->service, "calc.desk");
    seen->stats = *stats;
    for (size_t i = 0; i < stats->failed_len; i++) {
        seen->by_error[stats->failed[i].error % TRP_ARRAY_LEN(seen->by_error)] =
            stats->failed[i].count;
        seen->failed += stats->failed[i].count;
    }
}

static seen_t usage_of(troupe_node_t *node, const char *method)
{
    seen_t seen = {.method = method};
    troupe_proxy_stats(node, seen_note, &seen);
    return seen;
}

static troupe_proxy_t *usage_proxy(troupe_node_t *node, uint32_t calls_max)
{
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe_proxy_t *proxy = NULL;
    options.service = &calc_desk_service;
    options.calls_max = calls_max;
    options.timeout_ms = 20000 * (uint32_t)check_slowness();
    REQUIRE_OK(troupe_proxy_open(node, &options, &proxy));
    return proxy;
}

static void *crowd_main(void *argument)
{
    troupe_proxy_t *proxy = argument;
    const calc_pair_t pair = {1, 2};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    for (int i = 0; i < CALLS; i++) {
        CHECK_OK(booth_add(proxy, i, 1));
        CHECK_OK(troupe_proxy_send(&note));
    }
    return NULL;
}

static void no_call_of_many_threads_is_missed(void)
{
    booth_t booth;
    pthread_t threads[THREADS];
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    booth_open_node(&booth, &options);
    troupe_proxy_t *proxy = usage_proxy(booth.node, 0);
    for (int round = 0; round < 2;
         round++) { /* The second crowd inherits the first one's places. */
        for (int i = 0; i < THREADS; i++) {
            REQUIRE(pthread_create(&threads[i], NULL, crowd_main, proxy) == 0);
        }
        for (int i = 0; i < THREADS; i++) {
            CHECK(pthread_join(threads[i], NULL) == 0);
        }
    }
    seen_t add = usage_of(booth.node, "add");
    seen_t note = usage_of(booth.node, "note");
    CHECK_EQ_U64(add.stats.calls, 2 * THREADS * CALLS);
    CHECK_EQ_U64(note.stats.calls, 2 * THREADS * CALLS);
    CHECK_EQ_U64(add.stats.errors + add.failed + note.stats.errors, 0);
    CHECK_GT_U64(add.stats.p50_ns, 0);
    CHECK_GE_U64(add.stats.p99_ns, add.stats.p50_ns);
    CHECK_GE_U64(add.stats.bytes_out, add.stats.calls * 5);
    CHECK_GE_U64(add.stats.bytes_in, add.stats.calls * 3);
    CHECK_GE_U64(note.stats.bytes_out, note.stats.calls * 5);
    CHECK_EQ_U64(note.stats.bytes_in, 0);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void errors_are_counted_by_kind(void)
{
    booth_t booth;
    troupe_slot_t *slot = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_call_options_t quick = TROUPE_CALL_OPTIONS_INIT;
    const calc_pair_t pair = {1, 2};
    quick.timeout_ms = 20;
    booth_open_node(&booth, &options);
    troupe_proxy_t *proxy = usage_proxy(booth.node, 1);
    CHECK_ERR(booth_add(proxy, 2000000, 1), TROUPE_ERAISED);
    CHECK_ERR(booth_add(proxy, 2000000, 1), TROUPE_ERAISED);
    CHECK_OK(booth_add(proxy, 2, 1));
    troupe_request_t later = calc_request(proxy, CALC_LATER, &pair);
    REQUIRE_OK(troupe_proxy_begin(&later, &slot));
    CHECK_ERR(booth_add(proxy, 2, 1), TROUPE_EFULL);
    troupe_slot_cancel(&slot);
    later.options = &quick;
    CHECK_ERR(troupe_proxy_call(&later, NULL), TROUPE_ETIMEOUT);
    seen_t add = usage_of(booth.node, "add");
    CHECK_EQ_U64(add.stats.calls, 4);
    CHECK_EQ_U64(add.stats.errors, 3);
    CHECK_EQ_U64(add.failed, 3);
    CHECK_EQ_U64(add.by_error[TROUPE_ERAISED], 2);
    CHECK_EQ_U64(add.by_error[TROUPE_EFULL], 1);
    seen_t ended = usage_of(booth.node, "later");
    CHECK_EQ_U64(ended.stats.calls, 2);
    CHECK_EQ_U64(ended.by_error[TROUPE_ECANCELED], 1);
    CHECK_EQ_U64(ended.by_error[TROUPE_ETIMEOUT], 1);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static void a_stream_that_ends_well_is_one_call(void)
{
    booth_t booth;
    troupe_slot_t *slot = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_result_t result = TROUPE_RESULT_INIT;
    const calc_pair_t pair = {1, 1000};
    booth_open_node(&booth, &options);
    troupe_proxy_t *proxy = usage_proxy(booth.node, 0);
    const troupe_request_t count = calc_request(proxy, CALC_COUNT, &pair);
    REQUIRE_OK(troupe_proxy_begin(&count, &slot));
    for (int i = 0; i < 1000; i++) {
        REQUIRE_OK(troupe_slot_next(slot, 20000, &result));
    }
    CHECK_ERR(troupe_slot_next(slot, 20000, &result), TROUPE_EEND);
    troupe_result_free(&result);
    troupe_slot_cancel(&slot);
    seen_t seen = usage_of(booth.node, "count");
    CHECK_EQ_U64(seen.stats.calls, 1);
    CHECK_EQ_U64(seen.stats.errors, 0);
    CHECK_GE_U64(seen.stats.bytes_in, 3000);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

/* ---- servants that have no room ---------------------------------------------------------------- */

/* Answers, and takes nothing more for a while. */
static troupe_err_t tired_add(troupe_actor_t *self, void *state, troupe_call_t *call,
                              const calc_pair_t *request)
{
    (void)state;
    CHECK_OK(troupe_hold(self, 2000 * (uint32_t)check_slowness()));
    return troupe_call_reply(call, &(calc_sum_t){request->a + request->b});
}

static void tired_serve(troupe_node_t *node, const char *name, uint32_t place)
{
    static const calc_desk_methods_t methods = {.add = tired_add};
    const troupe_servant_t servant = calc_desk_servant(&methods, NULL);
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    spawn.place = place;
    options.name = name;
    options.spawn = &spawn;
    options.queue_len_max = 1;
    REQUIRE_OK(troupe_serve(node, &servant, &options, &ref));
}

static void retries_are_counted(void)
{
    troupe_node_t *node = NULL;
    troupe_slot_t *slots[2];
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    const calc_pair_t pair = {1, 2};
    options.dispatchers = 2;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    tired_serve(node, "left", TROUPE_PLACE(0));
    tired_serve(node, "right", TROUPE_PLACE(1));
    troupe_proxy_t *proxy = usage_proxy(node, 0);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    for (uint32_t i = 0; i < 2; i++) { /* Both hold now, and have room for one each. */
        CHECK_OK(booth_add(proxy, 1, 2));
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        REQUIRE_OK(troupe_proxy_begin(&add, &slots[i]));
    }
    CHECK_ERR(booth_add(proxy, 1, 2), TROUPE_EFULL);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(slots); i++) {
        CHECK_OK(troupe_slot_take(&slots[i], NULL));
    }
    seen_t seen = usage_of(node, "add");
    CHECK_EQ_U64(seen.stats.calls, 2 + TRP_ARRAY_LEN(slots) + 1);
    CHECK_EQ_U64(seen.by_error[TROUPE_EFULL], 1);
    CHECK_GE_U64(seen.stats.retries, 1);
    troupe_proxy_close(&proxy);
    CHECK_OK(troupe_node_stop(node, 20000));
    troupe_node_destroy(&node);
}

static void asking_for_nothing_does_nothing(void)
{
    seen_t seen = {.method = "add"};
    troupe_proxy_stats(NULL, seen_note, &seen);
    CHECK_EQ_U64(seen.stats.calls, 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(no_call_of_many_threads_is_missed),   CHECK_CASE(errors_are_counted_by_kind),
    CHECK_CASE(a_stream_that_ends_well_is_one_call), CHECK_CASE(retries_are_counted),
    CHECK_CASE(asking_for_nothing_does_nothing),
};

CHECK_MAIN("rpc.usage", cases)
