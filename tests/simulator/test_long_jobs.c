/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* With default options, a job runs once however long it takes, and its tries outlast an outage. */

#include <troupe/timer.h>

#include "actor/api/runtime.h"
#include "simulator/workers.h"

#define MINUTE_MS 60000u

typedef enum worker_kind { THREAD, BLOCKING_ACTOR, HOLDING_ACTOR, WORKER_KINDS } worker_kind_t;

static const troupe_consumer_options_t defaults;

static troupe_err_t on_slept(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                             void *context TRP_UNUSED)
{
    work.done++;
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t hold(const troupe_entry_t *entry, void *self)
{
    TROUPE_TRY(troupe_sleep(self, work_note_try(entry).ms + 1, on_slept, NULL));
    return troupe_hold(self, HOUR_MS);
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    *(worker_kind_t *)state = *(const worker_kind_t *)args;
    return troupe_consumer_spawn(self, &work.options, NULL);
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const bool holds = *(worker_kind_t *)state == HOLDING_ACTOR;
    if (!troupe_consumer_receive(self, message, holds ? hold : work_handle, self)) {
        return troupe_hold(self, HOUR_MS);
    }
    return TROUPE_OK;
}

static troupe_ref_t start_actor(uint32_t node, worker_kind_t kind)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "worker",
                                               .state_size = sizeof(worker_kind_t),
                                               .init = actor_init,
                                               .receive = actor_receive};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(stage_node(node), &behavior,
                                 TROUPE_WITH(spawn, .args = &kind, .args_size = sizeof(kind)), &ref));
    return ref;
}

static void start(uint32_t node, worker_kind_t kind)
{
    if (kind == THREAD) {
        work_start_threads(node, 1);
    } else {
        (void)start_actor(node, kind);
    }
    stage_sleep(500);
}

static uint64_t add_keyed(job_t job)
{
    return work_add_with(job, 1, sizeof(job), TROUPE_WITH(entry, .key = TROUPE_TEXT("order")));
}

/* ---- long jobs ------------------------------------------------------------------------------- */

static void a_long_job_runs_once_and_is_logged_ever_more_rarely(void)
{
    for (worker_kind_t kind = 0; kind < WORKER_KINDS; kind++) {
        work_begin(defaults);
        add_keyed((job_t){.ms = 10 * MINUTE_MS});
        add_keyed((job_t){0});
        start(GUEST, kind);
        start(OTHER_GUEST, THREAD);
        stage_sleep(100000);
        work_restart_server(true);
        stage_sleep(8 * MINUTE_MS);
        CHECK_EQ_U64(work.begun, 1);
        stage_sleep(MINUTE_MS);
        CHECK(work.begun == 2 && work.done == 2 && work_consumer().lag == 0);
        CHECK_EQ_U64(work_count_warnings("consumer.long_job topic=jobs consumer=work seq=1 "), 4);
        stage_end();
    }
}

static void the_rest_of_a_long_jobs_batch_goes_to_other_workers_and_nothing_runs_twice(void)
{
    for (worker_kind_t kind = 0; kind < WORKER_KINDS; kind++) {
        work_begin((troupe_consumer_options_t){.batch_len = 5});
        work_add((job_t){0}, 2);
        work_add((job_t){.ms = 2 * MINUTE_MS}, 1);
        work_add((job_t){0}, 2);
        start(GUEST, kind);
        start(OTHER_GUEST, THREAD);
        stage_sleep(15000);
        CHECK_EQ_U64(work.done, 4);
        CHECK_EQ_U64(work_consumer().retrying, 0);
        stage_sleep(3 * MINUTE_MS);
        CHECK(work.begun == 5 && work.done == 5 && work_consumer().lag == 0);
        stage_end();
    }
}

static void a_slow_job_without_a_key_runs_once_although_the_server_restarts(void)
{
    for (worker_kind_t kind = 0; kind < WORKER_KINDS; kind++) {
        work_begin((troupe_consumer_options_t){.batch_len = 2});
        work_add((job_t){.ms = 25000}, 1);
        work_add((job_t){0}, 1);
        start(GUEST, kind);
        start(OTHER_GUEST, THREAD);
        stage_sleep(1000);
        work_restart_server(true);
        stage_sleep(MINUTE_MS);
        CHECK(work.tries[1] == 1 && work_consumer().lag == 0);
        stage_end();
    }
}

static void a_chosen_timeout_still_takes_the_job_away(void)
{
    work_begin((troupe_consumer_options_t){.ack_timeout_ms = 30000});
    work_add((job_t){.ms = MINUTE_MS, .good_try = 1}, 1);
    work_start_threads(GUEST, 2);
    stage_sleep(45000);
    CHECK_EQ_U64(work.tries[1], 2);
    stage_sleep(MINUTE_MS);
    stage_end();
}

static void a_batch_that_a_held_actor_has_not_begun_goes_to_another_worker(void)
{
    work_begin(defaults);
    REQUIRE_OK(troupe_port_open(stage_node(GUEST), &stage.ports[GUEST]));
    CHECK_OK(stage_tell(GUEST, start_actor(GUEST, HOLDING_ACTOR), 1));
    stage_sleep(500);
    work_add((job_t){0}, 1);
    start(OTHER_GUEST, THREAD);
    stage_sleep(45000);
    CHECK(work.begun == 1 && work.done == 1);
    stage_end();
}

static troupe_err_t block(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                          const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(MINUTE_MS);
    return TROUPE_OK;
}

static void a_long_job_runs_once_although_its_topics_dispatcher_is_blocked(void)
{
    static const troupe_behavior_t blocker = {.size = sizeof(blocker), .receive = block};
    work_begin(defaults);
    work_add((job_t){.ms = 2 * MINUTE_MS}, 1);
    work_start_threads(GUEST, 2);
    stage_sleep(500);
    REQUIRE_OK(troupe_port_open(stage_node(SERVER), &stage.ports[SERVER]));
    for (uint32_t i = 0; i < trp_runtime_system_index(trp_node_runtime(stage_node(SERVER))); i++) {
        troupe_ref_t ref;
        REQUIRE_OK(troupe_node_spawn(stage_node(SERVER), &blocker, TROUPE_WITH(spawn, .place = TROUPE_PLACE(i)), &ref));
        CHECK_OK(stage_tell(SERVER, ref, 1));
    }
    stage_sleep(3 * (uint64_t)MINUTE_MS);
    CHECK(work.begun == 1 && work_consumer().lag == 0);
    stage_end();
}

static troupe_err_t ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                           const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static void a_batch_that_an_actor_ignores_goes_to_another_worker(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(worker_kind_t), .init = actor_init, .receive = ignore};
    const worker_kind_t kind = BLOCKING_ACTOR;
    work_begin(defaults);
    work_add((job_t){0}, 1);
    REQUIRE_OK(troupe_node_spawn(stage_node(GUEST), &behavior,
                                 TROUPE_WITH(spawn, .args = &kind, .args_size = sizeof(kind)), NULL));
    stage_sleep(500);
    work_start_threads(OTHER_GUEST, 8);
    stage_sleep(5 * (uint64_t)MINUTE_MS);
    CHECK_EQ_U64(work.done, 1);
    stage_end();
}

/* ---- stops and pauses ------------------------------------------------------------------------ */

static void a_default_stop_waits_for_a_long_job_and_takes_no_other(void)
{
    for (worker_kind_t kind = 0; kind < WORKER_KINDS; kind++) {
        work_begin(defaults);
        add_keyed((job_t){.ms = 100000});
        add_keyed((job_t){0});
        work_add((job_t){0}, 3);
        start(GUEST, kind);
        CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
        CHECK(work.begun == 1 && work.done == 1);
        CHECK_GE_U64(work_count_warnings("node.stop_waits_for_jobs jobs=1"), 1);
        start(OTHER_GUEST, THREAD);
        CHECK(work.begun == 5 && work_consumer().lag == 0);
        stage_end();
    }
}

static void a_default_stop_waits_for_a_hung_job_only_until_its_chosen_timeout(void)
{
    work_begin((troupe_consumer_options_t){.ack_timeout_ms = 20000});
    work_add((job_t){.ms = 100000}, 1);
    start(GUEST, THREAD);
    const uint64_t begin_ms = work_now_ms();
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    CHECK_LE_U64(work_now_ms() - begin_ms, 22000);
    stage_sleep(100000);
    stage_end();
}

static void end_outage_soon(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    stage_sleep(3000);
    REQUIRE_OK(troupe_sim_store_outage(stage.sim, SERVER, false));
}

static void a_stop_waits_a_while_for_its_acknowledgement_and_fails_without_it(void)
{
    for (uint32_t i = 0; i < 2 * WORKER_KINDS; i++) {
        const bool returns = i >= WORKER_KINDS;
        work_begin(defaults);
        work_add((job_t){.ms = 1000}, 1);
        start(GUEST, i % WORKER_KINDS);
        REQUIRE_OK(troupe_sim_store_outage(stage.sim, SERVER, true));
        if (returns) {
            REQUIRE_OK(troupe_sim_thread(stage.sim, OTHER_GUEST, end_outage_soon, NULL));
        }
        CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), returns ? TROUPE_OK : TROUPE_ETIMEOUT);
        CHECK(!returns || work_consumer().lag == 0);
        stage_end();
    }
}

static void a_chosen_stop_gives_a_hung_job_its_time_only_once(void)
{
    work_begin(defaults);
    work_add((job_t){.ms = 100000}, 1);
    start(GUEST, THREAD);
    const uint64_t begin_ms = work_now_ms();
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), TROUPE_ETIMEOUT);
    CHECK_LE_U64(work_now_ms() - begin_ms, 10500);
    stage_sleep(100000);
    stage_end();
}

static troupe_err_t stop_node(const troupe_entry_t *entry TRP_UNUSED, void *node)
{
    stage_sleep(5000);
    CHECK_OK(troupe_node_stop(node, TROUPE_STOP_DEFAULT));
    return TROUPE_OK;
}

static void run_stopping(troupe_node_t *node, void *user TRP_UNUSED)
{
    CHECK_ERR(troupe_consumer_run(node, &work.options, HOUR_MS, stop_node, node), TROUPE_ESTOPPED);
}

static void a_stop_does_not_wait_for_a_job_that_waits_for_the_stop(void)
{
    work_begin(defaults);
    work_add((job_t){0}, 1);
    REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, run_stopping, NULL));
    stage_sleep(500);
    const uint64_t begin_ms = work_now_ms();
    CHECK_OK(troupe_node_stop(stage_node(GUEST), 60000));
    CHECK_LE_U64(work_now_ms() - begin_ms, 10000);
    stage_sleep(1000);
    stage_end();
}

static bool has_returned;

static void consume_in_inbox(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    CHECK_ERR(troupe_inbox_consume(inbox, &work.options, HOUR_MS, work_handle, NULL), TROUPE_ESTOPPED);
    has_returned = true;
}

static void another_thread_can_end_a_worker_that_waits_in_an_inbox(void)
{
    work_begin(defaults);
    troupe_inbox_t *inbox = stage_inbox(GUEST, NULL);
    REQUIRE_OK(troupe_port_open(stage_node(GUEST), &stage.ports[GUEST]));
    work_add((job_t){0}, 3);
    REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, consume_in_inbox, inbox));
    stage_sleep(500);
    troupe_port_kill(stage.ports[GUEST], troupe_inbox_ref(inbox));
    stage_sleep(500);
    const troupe_consumer_info_t info = work_consumer();
    CHECK(has_returned && work.done == 3 && info.lag == 0 && info.waiting == 0);
    stage_end();
}

static void a_worker_that_wakes_from_a_pause_begins_no_stale_job(void)
{
    for (worker_kind_t kind = 0; kind < WORKER_KINDS; kind++) {
        work_begin(defaults);
        start(GUEST, kind);
        REQUIRE_OK(troupe_sim_pause(stage.sim, GUEST, true));
        add_keyed((job_t){0});
        add_keyed((job_t){0});
        start(OTHER_GUEST, THREAD);
        stage_sleep(10000);
        CHECK_EQ_U64(work.done, 2);
        REQUIRE_OK(troupe_sim_pause(stage.sim, GUEST, false));
        stage_sleep(20000);
        CHECK_EQ_U64(work.begun, 2);
        stage_end();
    }
}

/* ---- tries ----------------------------------------------------------------------------------- */

static void the_default_tries_begin_after_a_second_and_last_three_hours(void)
{
    work_begin(defaults);
    work_add((job_t){.end = JOB_FAILS}, 1);
    const uint64_t begin_ms = work_now_ms();
    start(GUEST, THREAD);
    stage_sleep(1000);
    CHECK_EQ_U64(work.tries[1], 2);
    stage_sleep(4 * (uint64_t)HOUR_MS);
    CHECK_EQ_U64(work.tries[1], 30);
    CHECK_GE_U64(work.begin_ms[1] - begin_ms, 3 * (uint64_t)HOUR_MS);
    CHECK_EQ_STR(work_dead_letters(), "1:TROUPE_ENOENT ");
    stage_end();
}

static troupe_err_t fail_and_then_crash(const troupe_entry_t *entry, void *context)
{
    return entry->failures < 6 ? TROUPE_ENOENT : work_handle(entry, context);
}

static void run_crashing(troupe_node_t *node, void *user TRP_UNUSED)
{
    (void)!troupe_consumer_run(node, &work.options, HOUR_MS, fail_and_then_crash, NULL);
}

/* Returns the number of crashes after which the job has become a dead letter. */
static uint32_t count_crashes(uint32_t node)
{
    uint32_t crashes = 0;
    work_add((job_t){.end = JOB_CRASHES}, 1);
    REQUIRE_OK(troupe_sim_thread(stage.sim, node, run_crashing, NULL));
    for (uint32_t i = 0; i < 1000; i++) {
        stage_sleep(1000);
        if (work.must_crash) {
            work.must_crash = false;
            crashes++;
            REQUIRE_OK(troupe_sim_crash(stage.sim, node));
            stage_sleep(10000);
            REQUIRE_OK(troupe_sim_start_all(stage.sim));
            REQUIRE_OK(troupe_sim_thread(stage.sim, node, run_crashing, NULL));
        }
    }
    CHECK_EQ_STR(work_dead_letters(), "1:node_lost ");
    stage_end();
    return crashes;
}

static void a_job_that_kills_its_process_ends_after_five_losses_whatever_its_other_failures(void)
{
    work_begin(defaults);
    CHECK_EQ_U64(count_crashes(GUEST), 5);
    work_begin(defaults);
    CHECK_EQ_U64(count_crashes(SERVER), 5);
    work_begin((troupe_consumer_options_t){.tries_max = 14});
    CHECK_EQ_U64(count_crashes(GUEST), 8);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_long_job_runs_once_and_is_logged_ever_more_rarely),
    CHECK_CASE(the_rest_of_a_long_jobs_batch_goes_to_other_workers_and_nothing_runs_twice),
    CHECK_CASE(a_slow_job_without_a_key_runs_once_although_the_server_restarts),
    CHECK_CASE(a_chosen_timeout_still_takes_the_job_away),
    CHECK_CASE(a_batch_that_a_held_actor_has_not_begun_goes_to_another_worker),
    CHECK_CASE(a_default_stop_waits_for_a_long_job_and_takes_no_other),
    CHECK_CASE(a_default_stop_waits_for_a_hung_job_only_until_its_chosen_timeout),
    CHECK_CASE(a_stop_waits_a_while_for_its_acknowledgement_and_fails_without_it),
    CHECK_CASE(a_chosen_stop_gives_a_hung_job_its_time_only_once),
    CHECK_CASE(another_thread_can_end_a_worker_that_waits_in_an_inbox),
    CHECK_CASE(a_long_job_runs_once_although_its_topics_dispatcher_is_blocked),
    CHECK_CASE(a_batch_that_an_actor_ignores_goes_to_another_worker),
    CHECK_CASE(a_stop_does_not_wait_for_a_job_that_waits_for_the_stop),
    CHECK_CASE(a_worker_that_wakes_from_a_pause_begins_no_stale_job),
    CHECK_CASE(the_default_tries_begin_after_a_second_and_last_three_hours),
    CHECK_CASE(a_job_that_kills_its_process_ends_after_five_losses_whatever_its_other_failures),
};

CHECK_MAIN("simulator.long_jobs", cases)
