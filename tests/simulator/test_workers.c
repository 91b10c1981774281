/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Workers of a durable topic share any mix of jobs, choose their retries, and say what goes wrong. */

#include <troupe/entity.h>

#include "simulator/workers.h"

static const troupe_consumer_options_t defaults;

/* ---- sharing --------------------------------------------------------------------------------- */

static void workers_that_have_had_quick_jobs_share_slow_ones(void)
{
    work_begin(defaults);
    work_start_threads(GUEST, 16);
    work_add((job_t){0}, 5000);
    stage_sleep(3000);
    const uint64_t begin_ms = work_now_ms();
    work_add((job_t){.ms = 3000}, 32);
    stage_sleep(45000);
    CHECK_EQ_U64(work.done, 5032);
    CHECK_EQ_U64(work.begun, 5032);
    CHECK_LE_U64(work.done_ms - begin_ms, 7000);
    stage_end();
}

static void slow_jobs_in_a_backlog_leave_no_worker_idle(void)
{
    work_begin(defaults);
    for (uint32_t i = 0; i < 40; i++) {
        work_add((job_t){0}, 150);
        work_add((job_t){.ms = 20000}, 1);
    }
    work_start_threads(GUEST, 64);
    stage_sleep(5000);
    CHECK_EQ_U64(work.done, 40 * 150);
    CHECK_EQ_U64(work.begun, 40 * 151);
    CHECK_EQ_U64(work_consumer().lag, 40);
    stage_sleep(20000);
    stage_end();
}

/* The thread has reached its full batch when it meets the slow job. */
static uint64_t begin_slow_job_in_a_batch(job_t before)
{
    work_begin(defaults);
    work_add((job_t){0}, 300);
    work_add(before, 1);
    const uint64_t slow = work_add((job_t){.ms = 25000}, 1);
    work_add((job_t){0}, 100);
    work_start_threads(GUEST, 1);
    while (work.tries[slow] == 0) {
        stage_sleep(10);
    }
    work_start_threads(OTHER_GUEST, 1);
    stage_sleep(1000);
    return slow;
}

static void a_slow_job_gives_up_its_batch_and_outlasts_the_server(void)
{
    const uint64_t slow = begin_slow_job_in_a_batch((job_t){0});
    CHECK_EQ_U64(work.done, 401);
    CHECK_EQ_U64(work_consumer().lag, 1);
    work_restart_server(true);
    stage_sleep(40000);
    CHECK_EQ_U64(work.tries[slow], 1);
    CHECK_EQ_U64(work.begun, 402);
    CHECK_EQ_U64(work_consumer().lag, 0);
    stage_end();
}

static void a_failure_before_a_slow_job_keeps_its_delay_and_its_text(void)
{
    uint64_t slow = begin_slow_job_in_a_batch((job_t){.end = JOB_RETRIES, .delay_ms = 60000, .good_try = 1});
    stage_sleep(55000);
    CHECK_EQ_U64(work.tries[slow - 1], 1);
    stage_sleep(10000);
    CHECK_EQ_U64(work.tries[slow - 1], 2);
    stage_end();

    slow = begin_slow_job_in_a_batch((job_t){.end = JOB_GIVES_UP});
    stage_sleep(30000);
    CHECK_EQ_U64(work.tries[slow - 1], 1);
    CHECK_EQ_STR(work_dead_letters(), "301:hopeless ");
    stage_end();
}

static void large_jobs_occupy_all_workers(void)
{
    for (uint32_t node = SERVER; node <= GUEST; node++) {
        work_begin(defaults);
        work_start_threads(node, 32);
        work_add_with((job_t){.ms = 10000, .end = JOB_FAILS, .good_try = 1}, 32, 500000, NULL);
        stage_sleep(3000);
        CHECK_EQ_U64(work.begun, 32);
        stage_sleep(15000);
        CHECK_EQ_U64(work.done, 32);
        stage_end();
    }
}

static void only_the_job_that_kills_its_process_becomes_a_dead_letter(void)
{
    work_begin(defaults);
    work_add((job_t){.ms = 2000}, 2);
    work_add((job_t){.ms = 500, .end = JOB_CRASHES}, 1);
    work_add((job_t){.ms = 2000}, 1);
    work_start_threads(GUEST, 4);
    for (uint32_t i = 0; i < 1200; i++) {
        stage_sleep(100);
        if (work.must_crash) {
            work.must_crash = false;
            REQUIRE_OK(troupe_sim_crash(stage.sim, GUEST));
            REQUIRE_OK(troupe_sim_start_all(stage.sim));
            work_start_threads(GUEST, 4);
        }
    }
    CHECK_EQ_STR(work_dead_letters(), "3:node_lost ");
    CHECK_EQ_U64(work_consumer().lag, 0);
    stage_end();
}

/* ---- actors ---------------------------------------------------------------------------------- */

static job_t held_job;

static troupe_err_t end_held_job(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                                 void *context TRP_UNUSED)
{
    if (held_job.end == JOB_RETRIES) {
        CHECK_OK(troupe_consumer_retry(self, held_job.delay_ms));
    }
    troupe_abort(self, held_job.end == JOB_CRASHES ? TROUPE_ABORT_CRASH : TROUPE_ABORT_REFUSAL, TROUPE_EFAILED,
                 "not today");
    return TROUPE_OK;
}

/* A job that takes time holds the actor, and then aborts. A held actor does not read its own question. */
static troupe_err_t begin_job(const troupe_entry_t *entry, void *self)
{
    memcpy(&held_job, entry->bytes.data, sizeof(held_job));
    if (held_job.end == JOB_ABORTS && entry->failures == 0) {
        (void)work_note_try(entry);
        troupe_abort(self, TROUPE_ABORT_CRASH, TROUPE_EEND, NULL);
        return TROUPE_OK;
    }
    if (held_job.ms == 0 || (held_job.good_try != 0 && entry->failures >= held_job.good_try)) {
        return work_handle(entry, NULL);
    }
    (void)work_note_try(entry);
    CHECK_OK(troupe_hold(self, HOUR_MS));
    return troupe_ask(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0, held_job.ms, end_held_job, NULL);
}

static troupe_err_t clerk_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    CHECK_ERR(troupe_consumer_retry(self, 1), TROUPE_EPERM);
    return troupe_consumer_spawn(self, &work.options, NULL);
}

static troupe_err_t clerk_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, begin_job, self);
    return TROUPE_OK;
}

static void start_worker(bool is_actor)
{
    static const troupe_behavior_t clerk = {.size = sizeof(clerk), .init = clerk_init, .receive = clerk_receive};
    if (is_actor) {
        REQUIRE_OK(troupe_node_spawn(stage_node(GUEST), &clerk, NULL, NULL));
    } else {
        work_start_threads(GUEST, 1);
    }
}

static uint64_t bytes_sent(void)
{
    troupe_sim_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_sim_stats(stage.sim, &stats));
    return stats.bytes_sent;
}

static void the_worker_of_a_stuck_actor_does_not_flood_its_topic(void)
{
    work_begin((troupe_consumer_options_t){.ack_timeout_ms = 2000});
    work_add((job_t){.ms = 60000}, 1);
    start_worker(true);
    stage_sleep(5000);
    const uint64_t before = bytes_sent();
    stage_sleep(10000);
    CHECK_LE_U64(bytes_sent() - before, 50000);
    stage_end();
}

static troupe_err_t save_and_stop(const troupe_entry_t *entry, void *self)
{
    TROUPE_TRY(troupe_entity_save(self, TROUPE_TYPE_TEXT, "done", 4));
    troupe_stop(self);
    return work_handle(entry, NULL);
}

static troupe_err_t saver_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, save_and_stop, self);
    return TROUPE_OK;
}

static troupe_err_t saver_start(troupe_actor_t *self, void *state TRP_UNUSED)
{
    return troupe_consumer_spawn(self, &work.options, NULL);
}

static troupe_err_t saver_restore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                  const troupe_message_t *saved TRP_UNUSED)
{
    return TROUPE_OK;
}

/* The entity's child has ended by the time of the commit, which the verdict must wait for. */
static void an_entity_that_stops_before_its_commit_still_acknowledges_its_job(void)
{
    static const troupe_behavior_t saver = {.size = sizeof(saver), .receive = saver_receive};
    troupe_kind_t *kind = NULL;
    work_begin(defaults);
    work_add((job_t){0}, 1);
    REQUIRE_OK(troupe_kind_offer(stage_node(SERVER),
                                 TROUPE_WITH(kind, .name = "saver", .behavior = &saver, .is_durable = true,
                                             .start = saver_start, .restore = saver_restore),
                                 &kind));
    REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 200));
    REQUIRE_OK(troupe_inbox_entity_tell(stage_inbox(SERVER, NULL), troupe_entity(kind, "s"), TROUPE_TYPE_TEXT, "", 0,
                                        PATIENCE_MS));
    stage_sleep(10000);
    CHECK_EQ_U64(work.done, 1);
    CHECK_EQ_U64(work_consumer().lag, 0);
    work_start_threads(GUEST, 1);
    stage_sleep(PATIENCE_MS);
    CHECK_EQ_U64(work.tries[1], 1);
    stage_end();
}

/* ---- retries and errors ---------------------------------------------------------------------- */

static void a_retry_comes_after_its_own_delay_also_through_a_crash(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        const uint32_t job_ms = i % 2 * 100;
        work_begin((troupe_consumer_options_t){.backoff_ms = 60000});
        work_add((job_t){job_ms, JOB_RETRIES, 2000, .good_try = 1}, 1);
        work_add((job_t){job_ms, JOB_RETRIES, 300000, .good_try = 1}, 1);
        start_worker(i >= 2);
        stage_sleep(1900);
        CHECK_EQ_U64(work.begun, 2);
        stage_sleep(600);
        CHECK_EQ_U64(work.done, 1);
        work_restart_server(true);
        stage_sleep(work.begin_ms[2] + 299000 - work_now_ms());
        CHECK_EQ_U64(work.done, 1);
        stage_sleep(2000);
        CHECK_EQ_U64(work.done, 2);
        CHECK_EQ_U64(work.begun, 4);
        stage_end();
    }
}

static void an_abort_fails_its_job_whatever_its_error(void)
{
    work_begin(defaults);
    work_add((job_t){.end = JOB_ABORTS}, 1);
    start_worker(true);
    stage_sleep(10000);
    CHECK_EQ_U64(work.tries[1], 2);
    stage_end();
}

static void a_retry_keeps_its_delay_if_a_later_job_of_the_batch_fails_the_actor(void)
{
    for (uint32_t i = 0; i < 2; i++) {
        work_begin((troupe_consumer_options_t){.batch_len = 2});
        work_add((job_t){.end = JOB_RETRIES, .delay_ms = 300000, .good_try = 1}, 1);
        work_add(i == 0 ? (job_t){.end = JOB_ABORTS} : (job_t){100, JOB_CRASHES, .good_try = 1}, 1);
        start_worker(true);
        stage_sleep(290000);
        CHECK_EQ_U64(work.tries[1], 1);
        CHECK_EQ_U64(work.tries[2], 2);
        stage_sleep(20000);
        CHECK_EQ_U64(work.tries[1], 2);
        stage_end();
    }
}

/* The first try fails while the second one runs, which then times out. */
static void a_dead_letter_does_not_get_the_late_text_of_an_earlier_try(void)
{
    work_begin((troupe_consumer_options_t){.ack_timeout_ms = 1000, .tries_max = 2});
    work_add((job_t){3000, .end = JOB_FAILS_WITH_TEXT}, 1);
    work_start_threads(GUEST, 2);
    stage_sleep(10000);
    CHECK_EQ_STR(work_dead_letters(), "1:timed_out ");
    stage_end();
}

static troupe_err_t fail_in_outage(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_crash(stage.sim, SERVER));
    return work_handle(entry, NULL);
}

static void a_delay_and_a_text_outlast_an_outage_and_their_thread(void)
{
    for (uint32_t gives_up = 0; gives_up < 2; gives_up++) {
        work_begin(defaults);
        work_add((job_t){0, gives_up ? JOB_GIVES_UP : JOB_RETRIES, 100000, .good_try = 1}, 1);
        CHECK_ERR(troupe_consumer_run(stage_node(GUEST), &work.options, 500, fail_in_outage, NULL), TROUPE_ETIMEOUT);
        stage_sleep(20000);
        REQUIRE_OK(troupe_sim_start_all(stage.sim));
        work_start_threads(OTHER_GUEST, 1);
        stage_sleep(90000);
        CHECK_EQ_U64(work.begun, 1);
        stage_sleep(30000);
        CHECK_EQ_U64(work.done, !gives_up);
        CHECK_EQ_STR(work_dead_letters(), gives_up ? "1:hopeless " : "");
        stage_end();
    }
}

static void a_dead_letter_keeps_its_last_error(void)
{
    for (uint32_t is_actor = 0; is_actor < 2; is_actor++) {
        work_begin((troupe_consumer_options_t){.window = 1, .tries_max = 2});
        work_add((job_t){.end = JOB_FAILS}, 1);
        work_add_with((job_t){.end = JOB_FAILS_WITH_TEXT}, 1, MIB, NULL);
        work_add((job_t){.end = JOB_GIVES_UP}, 1);
        work_add((job_t){.end = JOB_RETRIES}, 1);
        start_worker(is_actor);
        stage_sleep(10000);
        work_restart_server(true);
        CHECK_EQ_STR(work_dead_letters(), "1:TROUPE_ENOENT 2:no price 3:hopeless 4:failed ");
        CHECK_OK(troupe_consumer_seek(stage_node(SERVER), TOPIC, "other", 0, PATIENCE_MS));
        CHECK_OK(troupe_durable_resend(stage_node(SERVER), TOPIC, "other", PATIENCE_MS));
        CHECK_EQ_STR(work_dead_letters(), "1:TROUPE_ENOENT 2:no price 3:hopeless 4:failed ");
        stage_end();
    }
}

static void the_text_of_an_abort_is_the_dead_letters_error(void)
{
    work_begin((troupe_consumer_options_t){.window = 1, .tries_max = 2});
    work_add((job_t){100, .end = JOB_FAILS}, 1);
    work_add((job_t){100, .end = JOB_CRASHES}, 1);
    start_worker(true);
    stage_sleep(20000);
    CHECK_EQ_STR(work_dead_letters(), "1:not today 2:not today ");
    stage_end();
}

static troupe_err_t count_hopeless(const troupe_entry_t *entry, void *len)
{
    *(uint32_t *)len += troupe_text_equal(troupe_entry_error(entry), troupe_text_from("hopeless"));
    return TROUPE_OK;
}

static void the_errors_of_many_dead_letters_are_read_in_pages(void)
{
    uint32_t len = 0;
    work_begin((troupe_consumer_options_t){.batch_len = 1000});
    work_add((job_t){.end = JOB_GIVES_UP}, 2500);
    start_worker(false);
    stage_sleep(5000);
    CHECK_OK(troupe_durable_read_dead(stage_node(GUEST), TOPIC, 0, PATIENCE_MS, count_hopeless, &len));
    CHECK_EQ_U64(len, 2500);
    stage_end();
}

/* ---- warnings -------------------------------------------------------------------------------- */

static void a_timeout_is_logged(void)
{
    work_begin((troupe_consumer_options_t){.ack_timeout_ms = 1000});
    work_add((job_t){.ms = 3000, .good_try = 1}, 1);
    work_start_threads(GUEST, 2);
    stage_sleep(5000);
    CHECK_EQ_U64(work_count_warnings("consumer.timed_out topic=jobs consumer=work seq=1 worker="), 1);
    stage_end();
}

static void the_removal_of_waiting_jobs_is_logged_without_filling_the_log(void)
{
    work_begin(defaults);
    CHECK_OK(troupe_consumer_seek(stage_node(SERVER), TOPIC, "work", 0, PATIENCE_MS));
    CHECK_OK(troupe_durable_retain(stage_node(SERVER), TOPIC, 1000, 0, PATIENCE_MS));
    for (uint32_t i = 0; i < 10; i++) {
        work_add((job_t){0}, 5);
        stage_sleep(5000);
    }
    CHECK_EQ_U64(work_count_warnings("consumer.missed"), 1);
    start_worker(false);
    stage_sleep(10000);
    CHECK_EQ_U64(work_count_warnings("consumer.missed topic=jobs consumer=work entries=50 before_seq=51"), 1);
    CHECK_EQ_U64(work_count_warnings("consumer.missed"), 2);
    stage_end();
}

static void a_worker_says_once_that_no_server_has_a_store(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        const bool lacks_store = i < 2;
        work_begin_with(defaults, lacks_store);
        start_worker(i % 2 == 1);
        stage_sleep(200000);
        CHECK_EQ_U64(work_count_warnings("consumer.no_store topic=jobs"), lacks_store);
        stage_end();
    }
}

static void a_worker_that_stops_without_its_acknowledgement_says_so(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        const bool loses_server = i < 2;
        work_begin(defaults);
        work_add((job_t){.ms = 2000}, 1);
        start_worker(i % 2 == 1);
        stage_sleep(1000);
        if (loses_server) {
            REQUIRE_OK(troupe_sim_stop(stage.sim, SERVER));
        }
        stage_sleep(1200);
        REQUIRE_OK(troupe_sim_stop(stage.sim, GUEST));
        stage_sleep(30000);
        CHECK_EQ_U64(work_count_warnings("consumer.unacknowledged topic=jobs consumer=work"), loses_server);
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(workers_that_have_had_quick_jobs_share_slow_ones),
    CHECK_CASE(slow_jobs_in_a_backlog_leave_no_worker_idle),
    CHECK_CASE(a_slow_job_gives_up_its_batch_and_outlasts_the_server),
    CHECK_CASE(a_failure_before_a_slow_job_keeps_its_delay_and_its_text),
    CHECK_CASE(large_jobs_occupy_all_workers),
    CHECK_CASE(only_the_job_that_kills_its_process_becomes_a_dead_letter),
    CHECK_CASE(the_worker_of_a_stuck_actor_does_not_flood_its_topic),
    CHECK_CASE(an_entity_that_stops_before_its_commit_still_acknowledges_its_job),
    CHECK_CASE(a_retry_comes_after_its_own_delay_also_through_a_crash),
    CHECK_CASE(an_abort_fails_its_job_whatever_its_error),
    CHECK_CASE(a_retry_keeps_its_delay_if_a_later_job_of_the_batch_fails_the_actor),
    CHECK_CASE(a_dead_letter_does_not_get_the_late_text_of_an_earlier_try),
    CHECK_CASE(a_delay_and_a_text_outlast_an_outage_and_their_thread),
    CHECK_CASE(a_dead_letter_keeps_its_last_error),
    CHECK_CASE(the_text_of_an_abort_is_the_dead_letters_error),
    CHECK_CASE(the_errors_of_many_dead_letters_are_read_in_pages),
    CHECK_CASE(a_timeout_is_logged),
    CHECK_CASE(the_removal_of_waiting_jobs_is_logged_without_filling_the_log),
    CHECK_CASE(a_worker_says_once_that_no_server_has_a_store),
    CHECK_CASE(a_worker_that_stops_without_its_acknowledgement_says_so),
};

CHECK_MAIN("simulator.workers", cases)
