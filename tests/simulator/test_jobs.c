/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Slow jobs on the workers of a durable topic, with default options: they are shared, and outlast the servers. */

#include <troupe/durable.h>

#include "simulator/reconnecting.h"

#define JOBS_MAX 1000u
#define HOUR_MS 3600000u

static const troupe_consumer_options_t consumer = {
    .size = sizeof(consumer), .topic = "jobs", .name = "workers", .ack_timeout_ms = HOUR_MS};

static struct jobs {
    uint32_t job_ms;
    uint32_t quick_len; /* The first jobs take no time. */
    uint32_t slow_each; /* If it is set, only each such job takes time. */
    uint32_t begun;
    uint32_t ended;
    uint32_t tries_max;
    bool crashes;
} jobs;

static void add_jobs(uint32_t len)
{
    troupe_producer_t *producer = NULL;
    REQUIRE_OK(troupe_producer_open(stage_node(scene.guest), consumer.topic, 0, &producer));
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE_OK(troupe_producer_send(producer, EMPTY, 10000));
    }
    CHECK_OK(troupe_producer_flush(producer, 10000, NULL));
    troupe_producer_close(&producer);
}

static void begin(uint32_t servers, struct jobs plan, uint32_t len)
{
    jobs = plan;
    scene_begin((struct scene){.servers = servers}, check_seed());
    add_jobs(len);
}

static void note_lag(const troupe_consumer_info_t *info, void *lag)
{
    *(uint64_t *)lag = info->lag;
}

static uint64_t lag(void)
{
    troupe_durable_info_t info = {.size = sizeof(info)};
    uint64_t value = UINT64_MAX;
    REQUIRE_OK(troupe_durable_info(stage_node(0), consumer.topic, 10000, note_lag, &value, &info));
    return value;
}

/* ---- workers --------------------------------------------------------------------------------- */

static troupe_err_t end_job(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                            void *context TRP_UNUSED)
{
    jobs.ended += reply->error == TROUPE_ETIMEOUT;
    troupe_release(self);
    return TROUPE_OK;
}

/* A held actor does not read its own question, so the ask lasts as long as the job. */
static troupe_err_t begin_job(const troupe_entry_t *entry, void *self)
{
    jobs.begun++;
    if (entry->seq <= jobs.quick_len || entry->seq % trp_or(jobs.slow_each, 1) != 0) {
        jobs.ended++;
        return TROUPE_OK;
    }
    CHECK_OK(troupe_hold(self, HOUR_MS));
    return troupe_ask(self, troupe_self(self), EMPTY, jobs.job_ms, end_job, NULL);
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    troupe_consumer_options_t options = consumer;
    options.tries_max = jobs.tries_max;
    return troupe_consumer_spawn(self, &options, NULL);
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    (void)troupe_consumer_receive(self, message, begin_job, self);
    return TROUPE_OK;
}

static void spawn_worker(uint32_t guest)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = worker_init, .receive = worker_receive};
    REQUIRE_OK(troupe_node_spawn(stage_node(scene.guest + guest), &behavior, NULL, NULL));
}

/* ---- batches --------------------------------------------------------------------------------- */

static void actors_share_a_backlog_also_after_quick_jobs(void)
{
    for (uint32_t quick_len = 0; quick_len <= 200; quick_len += 200) {
        begin(1, (struct jobs){.job_ms = 500, .quick_len = quick_len}, quick_len + 24);
        for (uint32_t i = 0; i < 4; i++) {
            spawn_worker(i % GUESTS);
        }
        stage_sleep(quick_len == 0 ? 3500 : 5000);
        CHECK_EQ_U64(jobs.ended, quick_len + 24);
        CHECK_EQ_U64(jobs.begun, jobs.ended);
        stage_end();
    }
}

static void slow_jobs_among_quick_ones_run_side_by_side(void)
{
    begin(1, (struct jobs){.job_ms = 10000, .slow_each = 5}, 40);
    for (uint32_t i = 0; i < 4; i++) {
        spawn_worker(i % GUESTS);
    }
    stage_sleep(32000);
    CHECK_EQ_U64(jobs.ended, 40);
    stage_end();
}

static void a_distant_worker_spends_little_time_on_round_trips(void)
{
    begin(1, (struct jobs){.job_ms = 130}, 200);
    REQUIRE_OK(troupe_sim_delay(stage.sim, scene.guest, 0, 40));
    REQUIRE_OK(troupe_sim_delay(stage.sim, 0, scene.guest, 40));
    spawn_worker(0);
    stage_sleep(200 * 130 * 11 / 10);
    CHECK_EQ_U64(jobs.ended, 200);
    stage_end();
}

static troupe_err_t check_progress(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    stage_sleep(100);
    CHECK_LE_U64(lag(), 50 - entry->seq + 3);
    jobs.ended++;
    return TROUPE_OK;
}

static void a_thread_acknowledges_slow_jobs_as_it_goes(void)
{
    begin(1, (struct jobs){0}, 50);
    CHECK_ERR(troupe_consumer_run(stage_node(1), &consumer, 1000, check_progress, NULL), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(jobs.ended, 50);
    stage_end();
}

static void a_slow_store_does_not_shrink_batches(void)
{
    begin(1, (struct jobs){.quick_len = JOBS_MAX}, JOBS_MAX);
    spawn_worker(0);
    REQUIRE_OK(troupe_sim_plan_run(stage.sim, "store-delay@0+15000:0/=300"));
    CHECK_EQ_U64(jobs.ended, JOBS_MAX);
    stage_end();
}

/* ---- outages --------------------------------------------------------------------------------- */

/* The first guest has the only job, and the second is idle. */
static void begin_long_job(uint32_t servers)
{
    begin(servers, (struct jobs){.job_ms = 120000}, 1);
    spawn_worker(0);
    stage_sleep(1000);
    spawn_worker(1);
}

static void a_running_job_outlasts_all_servers(void)
{
    for (uint32_t servers = 1; servers <= 3; servers += 2) {
        begin_long_job(servers);
        for (uint32_t i = 0; i < 3; i++) {
            (void)scene_outlive(i == 1 ? SERVERS_RESTART : SERVERS_CRASH);
            stage_sleep(20000);
        }
        stage_sleep(60000);
        CHECK_EQ_U64(jobs.begun, 1);
        CHECK_EQ_U64(lag(), 0);
        stage_end();
    }
}

static void a_running_job_outlasts_each_server(void)
{
    begin_long_job(3);
    for (uint32_t i = 0; i < 3; i++) {
        REQUIRE_OK(troupe_sim_crash(stage.sim, i));
        stage_sleep(20000);
        REQUIRE_OK(troupe_sim_start_all(stage.sim));
        stage_sleep(25000);
    }
    CHECK_EQ_U64(jobs.begun, 1);
    CHECK_EQ_U64(lag(), 0);
    stage_end();
}

static void the_job_of_a_dead_worker_comes_again(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        const bool dies_in_outage = i < 2;
        begin_long_job(1);
        troupe_port_close(&stage.ports[0]);
        scene_end_servers(i % 2 == 0);
        if (!dies_in_outage) {
            scene_start_servers();
            stage_sleep(20000);
        }
        CHECK_EQ_U64(jobs.begun, 1);
        REQUIRE_OK(troupe_sim_crash(stage.sim, scene.guest));
        if (dies_in_outage) {
            scene_start_servers();
        }
        stage_sleep(15000);
        CHECK_EQ_U64(jobs.begun, 2);
        stage_end();
    }
}

static void the_crash_of_a_worker_makes_no_dead_letter_of_a_backlog(void)
{
    for (uint64_t job = 0; job < 3; job++) {
        begin(1, (struct jobs){.job_ms = 2000, .tries_max = 1}, 3);
        spawn_worker(1);
        stage_sleep(job * 2000 + 1000);
        REQUIRE_OK(troupe_sim_crash(stage.sim, scene.guest + 1));
        spawn_worker(0);
        stage_sleep(20000);
        CHECK_EQ_U64(jobs.ended, 3);
        stage_end();
    }
}

static troupe_err_t lose_servers(const troupe_entry_t *entry TRP_UNUSED, void *context TRP_UNUSED)
{
    stage_sleep(1000);
    scene_end_servers(jobs.crashes);
    return TROUPE_OK;
}

static void a_job_that_ends_in_an_outage_is_acknowledged_after_its_thread_has_returned(void)
{
    for (uint32_t i = 0; i < 2; i++) {
        begin(1, (struct jobs){.crashes = i == 0}, 1);
        CHECK_ERR(troupe_consumer_run(stage_node(1), &consumer, 500, lose_servers, NULL), TROUPE_ETIMEOUT);
        spawn_worker(1);
        stage_sleep(120000);
        scene_start_servers();
        stage_sleep(20000);
        CHECK_EQ_U64(jobs.begun, 0);
        CHECK_EQ_U64(lag(), 0);
        CHECK_OK(troupe_node_stop(stage_node(1), 1000));
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(actors_share_a_backlog_also_after_quick_jobs),
    CHECK_CASE(slow_jobs_among_quick_ones_run_side_by_side),
    CHECK_CASE(a_distant_worker_spends_little_time_on_round_trips),
    CHECK_CASE(a_thread_acknowledges_slow_jobs_as_it_goes),
    CHECK_CASE(a_slow_store_does_not_shrink_batches),
    CHECK_CASE(a_running_job_outlasts_all_servers),
    CHECK_CASE(a_running_job_outlasts_each_server),
    CHECK_CASE(the_job_of_a_dead_worker_comes_again),
    CHECK_CASE(the_crash_of_a_worker_makes_no_dead_letter_of_a_backlog),
    CHECK_CASE(a_job_that_ends_in_an_outage_is_acknowledged_after_its_thread_has_returned),
};

CHECK_MAIN("simulator.jobs", cases)
