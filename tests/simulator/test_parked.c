/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Entries that wait for a retry or for their key leave the default window, and hold up no other job. */

#include <troupe/store.h>

#include "base/random.h"
#include "durable/client.h"
#include "entity/shards.h"
#include "simulator/workers.h"

#define MINUTE_MS 60000u

static const troupe_consumer_options_t defaults;
static const job_t waits_once = {.end = JOB_RETRIES, .delay_ms = 10 * MINUTE_MS, .good_try = 1};

static uint64_t add_keyed(uint32_t key, job_t job, uint32_t len)
{
    const troupe_text_t text = {(const char *)&key, sizeof(key)};
    return work_add_with(job, len, sizeof(job), TROUPE_WITH(entry, .key = text));
}

static void count_row(void *len, size_t index TRP_UNUSED, const troupe_store_row_t *row)
{
    *(uint64_t *)len += row->name.data[0] == 'q' || row->name.data[0] == 'w';
}

static uint64_t parked_cells(void)
{
    const troupe_text_t key = troupe_text_from(TOPIC);
    const uint64_t shard = trp_shard_first_id(TROUPE_DURABLE_KIND, strlen(TROUPE_DURABLE_KIND)) + trp_shard_of_key(key);
    const troupe_store_query_t query = {TROUPE_STORE_CELLS, {.shard = shard, .key = key}, UINT32_MAX, UINT32_MAX};
    troupe_store_t *store = troupe_sim_store(stage.sim);
    uint64_t len = 0;
    REQUIRE_OK(store->read(store, &query, 1, count_row, &len));
    return len;
}

static troupe_durable_info_t topic_info(void)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    REQUIRE_OK(troupe_durable_info(stage_node(SERVER), TOPIC, PATIENCE_MS, NULL, NULL, &info));
    return info;
}

static void check_in_order(uint64_t first, uint64_t last)
{
    for (uint64_t seq = first + 1; seq <= last; seq++) {
        REQUIRE(work.tries[seq] > 0 && work.begin_ms[seq] >= work.end_ms[seq - 1]);
    }
}

/* Entry 1 waits for its retry, 1,500 wait behind it for their key, 1,500 more for their own retries, and 100 are
 * done. */
static void begin_with_parked_entries(void)
{
    work_begin(defaults);
    add_keyed(7, waits_once, 1);
    add_keyed(7, (job_t){.ms = 1}, 1500);
    work_add(waits_once, 1500);
    work_add((job_t){0}, 100);
    work_start_threads(GUEST, 4);
    stage_sleep(10000);
    REQUIRE_EQ_U64(work.done, 100);
    REQUIRE(parked_cells() > 2000);
}

static void jobs_that_wait_for_a_retry_hold_up_no_others(void)
{
    work_begin(defaults);
    work_add(waits_once, 1100);
    work_add((job_t){0}, 100);
    const uint64_t begin_ms = work_now_ms();
    work_start_threads(GUEST, 4);
    stage_sleep(9 * MINUTE_MS);
    CHECK(work.begun == 1200 && work.done == 100);
    CHECK_LE_U64(work.done_ms - begin_ms, 2000);
    const troupe_consumer_info_t info = work_consumer();
    CHECK(info.lag == 1100 && info.retrying == 1100 && info.next_seq == 1);
    stage_sleep(2 * MINUTE_MS);
    CHECK(work.begun == 2300 && work.done == 1200);
    CHECK_EQ_U64(work_consumer().lag + parked_cells(), 0);
    stage_end();
}

static void retries_that_fail_slowly_leave_half_of_the_time_to_new_jobs(void)
{
    static const struct {
        uint32_t len;
        uint32_t ms;
    } backlogs[] = {{200, 2000}, {3000, 200}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(backlogs); i++) {
        const uint32_t pass_ms = backlogs[i].len * backlogs[i].ms / 8;
        work_begin(defaults);
        work_add((job_t){.ms = backlogs[i].ms, .end = JOB_FAILS}, backlogs[i].len);
        work_add((job_t){0}, 100);
        work_start_threads(GUEST, 8);
        stage_sleep(2 * pass_ms + 10000);
        CHECK_EQ_U64(work.done, 100);
        CHECK_GE_U64(work.begun, 3 * backlogs[i].len / 2);
        CHECK_EQ_U64(work_consumer().lag, backlogs[i].len);
        stage_end();
    }
}

static void a_busy_key_holds_up_no_other_and_stays_in_order(void)
{
    work_begin(defaults);
    add_keyed(1, (job_t){.ms = 50}, 3000);
    add_keyed(2, (job_t){0}, 100);
    work_start_threads(GUEST, 4);
    stage_sleep(2000);
    check_in_order(3001, 3100);
    const troupe_consumer_info_t info = work_consumer();
    CHECK(info.lag > 2900 && info.blocked + 1 >= info.lag);
    add_keyed(1, (job_t){.ms = 50}, 900);
    stage_sleep(4 * MINUTE_MS);
    check_in_order(1, 3000);
    check_in_order(3101, 4000);
    CHECK_GE_U64(work.begin_ms[3101], work.end_ms[3000]);
    CHECK(work.begun == 4000 && parked_cells() == 0);
    stage_end();
}

static void quick_jobs_with_keys_are_not_parked(void)
{
    work_begin(defaults);
    for (uint32_t i = 0; i < 3000; i++) {
        add_keyed(i % 500, (job_t){0}, 1);
    }
    work_start_threads(GUEST, 16);
    while (work.done < 3000) {
        stage_sleep(1);
        REQUIRE_EQ_U64(parked_cells(), 0);
    }
    stage_end();
}

static void a_chosen_window_still_counts_the_jobs_that_wait(void)
{
    work_begin((troupe_consumer_options_t){.window = 1024});
    work_add(waits_once, 1100);
    work_start_threads(GUEST, 4);
    stage_sleep(MINUTE_MS);
    CHECK(work.begun == 1024 && parked_cells() == 0);
    stage_end();
}

static void parked_entries_outlast_a_crash_and_a_smaller_window(void)
{
    begin_with_parked_entries();
    work_restart_server(true);
    const troupe_consumer_info_t info = work_consumer();
    CHECK(info.lag == 3001 && info.retrying == 1501 && info.next_seq == 1);
    REQUIRE_OK(troupe_sim_stop(stage.sim, GUEST));
    work.options.window = 1;
    work_start_threads(OTHER_GUEST, 4);
    stage_sleep(9 * MINUTE_MS);
    CHECK_EQ_U64(work.done, 100);
    stage_sleep(3 * MINUTE_MS);
    check_in_order(1, 1501);
    CHECK(work.done == 3101 && work.begun == 4602 && parked_cells() == 0);
    stage_end();
}

static void a_queue_keeps_its_parked_entries_until_they_are_finished(void)
{
    begin_with_parked_entries();
    REQUIRE_OK(troupe_durable_remove_finished(stage_node(SERVER), TOPIC, true, PATIENCE_MS));
    stage_sleep(5000);
    CHECK_EQ_U64(topic_info().entries, 3101);
    stage_sleep(11 * MINUTE_MS);
    CHECK(work.done == 3101 && topic_info().entries == 0);
    stage_end();
}

static void a_purge_drops_parked_entries_and_frees_their_key(void)
{
    begin_with_parked_entries();
    REQUIRE_OK(troupe_durable_purge(stage_node(SERVER), TOPIC, 1000, PATIENCE_MS));
    stage_sleep(10000);
    CHECK_EQ_U64(work.done, 601);
    check_in_order(1001, 1501);
    CHECK_EQ_U64(work_count_warnings("consumer.missed topic=jobs consumer=work entries=1000 "), 1);
    REQUIRE_OK(troupe_durable_purge(stage_node(SERVER), TOPIC, 2000, PATIENCE_MS));
    work_restart_server(true);
    CHECK_EQ_U64(work_consumer().lag, 1001);
    stage_sleep(11 * MINUTE_MS);
    CHECK(work.done == 1602 && parked_cells() == 0);
    stage_end();
}

static void a_seek_or_a_deletion_drops_parked_entries_and_their_cells(void)
{
    for (uint32_t deletes = 0; deletes <= 1; deletes++) {
        begin_with_parked_entries();
        troupe_node_t *node = stage_node(SERVER);
        REQUIRE_OK(deletes ? troupe_durable_delete(node, TOPIC, PATIENCE_MS)
                           : troupe_consumer_seek(node, TOPIC, "work", TROUPE_DURABLE_END, PATIENCE_MS));
        stage_sleep(5000);
        CHECK_EQ_U64(work_consumer().lag + parked_cells(), 0);
        add_keyed(7, (job_t){0}, 1);
        stage_sleep(11 * MINUTE_MS);
        CHECK_EQ_U64(work.done, 101);
        stage_end();
    }
}

static void a_client_whose_pulls_never_wait_gets_past_the_jobs_that_wait(void)
{
    trp_durable_client_t client;
    trp_durable_answer_t answer = {0};
    work_begin(defaults);
    add_keyed(7, (job_t){0}, 1100);
    work_add((job_t){0}, 1);
    REQUIRE_OK(troupe_consumer_seek(stage_node(GUEST), TOPIC, "work", 0, PATIENCE_MS));
    REQUIRE_OK(trp_durable_client_init(&client, stage_node(GUEST), TOPIC));
    troupe_inbox_t *inbox = stage_inbox(GUEST, NULL);
    for (uint64_t worker = 1; worker <= 10; worker++) {
        const trp_durable_frame_t pull = {TRP_DURABLE_PULL, trp_view_from_string("work"),
                                          .pull = {.worker = worker, .len = 1}};
        REQUIRE_OK(trp_durable_client_call(&client, inbox, &pull, UINT64_MAX, &answer));
        stage_sleep(200);
    }
    troupe_letter_free(&answer.letter);
    CHECK_EQ_U64(work_consumer().in_flight, 2);
    stage_end();
}

/* Each key's jobs have consecutive numbers in each half of the log. */
static void keys_stay_in_order_through_random_failures_restarts_and_outages(void)
{
    enum { KEYS = 40, LEN = 60, HALF = KEYS * LEN };
    trp_random_t random;
    trp_random_seed(&random, check_seed());
    work_begin(defaults);
    for (uint32_t i = 0; i < 2 * HALF; i++) {
        const uint32_t failures = (uint32_t)trp_random_below(&random, 60);
        const job_t job = {.ms = 1 + (uint32_t)trp_random_below(&random, 100),
                           .end = failures > 0 && failures < 5 ? JOB_FAILS : JOB_SUCCEEDS,
                           .good_try = failures};
        add_keyed(i / LEN % KEYS, job, 1);
    }
    work_start_threads(GUEST, 40);
    for (uint32_t i = 0; i < 12; i++) {
        stage_sleep(trp_random_below(&random, 8000));
        if (i % 3 < 2) {
            work_restart_server(i % 3 == 0);
        } else {
            REQUIRE_OK(troupe_sim_store_lose_answers(stage.sim, SERVER, 2));
        }
    }
    stage_sleep(10 * MINUTE_MS);
    for (uint64_t first = 1; first < HALF; first += LEN) {
        check_in_order(first, first + LEN - 1);
        check_in_order(HALF + first, HALF + first + LEN - 1);
        CHECK_GE_U64(work.begin_ms[HALF + first], work.end_ms[first + LEN - 1]);
    }
    CHECK(work.done >= 2 * HALF && work_consumer().lag == 0 && parked_cells() == 0);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(jobs_that_wait_for_a_retry_hold_up_no_others),
    CHECK_CASE(retries_that_fail_slowly_leave_half_of_the_time_to_new_jobs),
    CHECK_CASE(a_busy_key_holds_up_no_other_and_stays_in_order),
    CHECK_CASE(quick_jobs_with_keys_are_not_parked),
    CHECK_CASE(a_chosen_window_still_counts_the_jobs_that_wait),
    CHECK_CASE(parked_entries_outlast_a_crash_and_a_smaller_window),
    CHECK_CASE(a_queue_keeps_its_parked_entries_until_they_are_finished),
    CHECK_CASE(a_purge_drops_parked_entries_and_frees_their_key),
    CHECK_CASE(a_seek_or_a_deletion_drops_parked_entries_and_their_cells),
    CHECK_CASE(a_client_whose_pulls_never_wait_gets_past_the_jobs_that_wait),
    CHECK_CASE(keys_stay_in_order_through_random_failures_restarts_and_outages),
};

CHECK_MAIN("simulator.parked", cases)
