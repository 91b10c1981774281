/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Node 0 publishes a batch of jobs for two guests, whose actors block on each job. The first guest stops. */

#include <stdlib.h>

#include "simulator/stage.h"

static struct run {
    uint32_t jobs;
    uint32_t job_ms;
    size_t size;
    uint32_t stop_after_ms;
    bool stops_all;
    uint64_t handled;
    uint64_t reported; /* As lost. */
    uint64_t stop_ms;
    troupe_err_t result;
} run;

static void on_log(const troupe_log_record_t *record, void *user TRP_UNUSED)
{
    static const char start[] = "node.jobs_lost count=";
    char line[256];
    (void)troupe_log_format_text(record, line, sizeof(line));
    const char *at = strstr(line, start);
    if (at != NULL) {
        run.reported += strtoull(at + strlen(start), NULL, 10);
    }
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user TRP_UNUSED)
{
    static const char *const seeds[] = {"10.0.0.1:7000"};
    static const char *const group = "blocking=1";
    options->seeds = (troupe_string_list_t){seeds, 1};
    options->guest = index > 0;
    options->groups = (troupe_string_list_t){&group, 1};
    options->log = on_log;
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_topic_subscribe(self, "jobs", TROUPE_WITH(subscribe, .group = "g", .group_size = 1, .no_ack = true));
}

static troupe_err_t worker_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(run.job_ms);
    run.handled++;
    return TROUPE_OK;
}

static troupe_err_t feeder_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    const troupe_publish_options_t options = {sizeof(options), TROUPE_TO_GROUPS, .routing = TROUPE_ROUTING_ROUND_ROBIN};
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), "jobs", strlen("jobs"), NULL, &topic));
    for (uint32_t i = 0; i < run.jobs; i++) {
        REQUIRE_OK(troupe_publish_with(self, topic, &options, TROUPE_TYPE_BYTES, zeros, run.size));
    }
    return TROUPE_OK;
}

static void stop_node(troupe_node_t *node, void *is_watched)
{
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    const troupe_err_t err = troupe_node_stop(node, 10000);
    if (is_watched != NULL) {
        run.result = err;
        run.stop_ms = troupe_sim_now_ms(stage.sim) - begin_ms;
    }
}

static void work_and_stop(struct run plan)
{
    static const troupe_behavior_t worker = {sizeof(worker), .init = worker_init, .receive = worker_receive};
    static const troupe_behavior_t feeder = {sizeof(feeder), .receive = feeder_receive};
    const troupe_sim_options_t options = {sizeof(options), 1, .nodes = 3, .configure = configure};
    run = plan;
    REQUIRE_OK(troupe_sim_create(&options, &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    for (uint32_t i = 1; i < options.nodes; i++) {
        REQUIRE_OK(troupe_node_spawn(stage_node(i), &worker, TROUPE_WITH(spawn, .group = "blocking"), NULL));
    }
    const troupe_ref_t ref = stage_spawn(0, &feeder, NULL);
    troupe_probe_t *probe = NULL;
    REQUIRE_OK(troupe_sim_probe(stage.sim, 0, &probe));
    stage_sleep(500);
    REQUIRE_OK(troupe_probe_tell(probe, ref, TROUPE_TYPE_BYTES, "", 0));
    stage_sleep(run.stop_after_ms);
    REQUIRE_OK(troupe_sim_thread(stage.sim, 1, stop_node, &run));
    if (run.stops_all) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, 2, stop_node, NULL));
        REQUIRE_OK(troupe_sim_thread(stage.sim, 0, stop_node, NULL));
    }
    stage_sleep((uint64_t)run.jobs * run.job_ms + 20000);
    troupe_sim_destroy(&stage.sim);
}

static void a_guest_finishes_its_jobs_after_the_servers_have_left(void)
{
    work_and_stop((struct run){.jobs = 100, .job_ms = 100, .stop_after_ms = 50, .stops_all = true});
    CHECK_EQ_U64(run.handled, run.jobs);
    CHECK_OK(run.result);
}

static void a_worker_passes_its_jobs_on_after_the_running_one(void)
{
    static const struct run plans[] = {
        {.jobs = 200, .job_ms = 1000, .stop_after_ms = 500},
        {.jobs = 200, .job_ms = 3000, .stop_after_ms = 51500},
        {.jobs = 100, .job_ms = 5000, .stop_after_ms = 500},
        {.jobs = 300, .job_ms = 2000, .size = 60000, .stop_after_ms = 36500},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        work_and_stop(plans[i]);
        CHECK_EQ_U64(run.handled, run.jobs);
        CHECK_LE_U64(run.stop_ms, run.job_ms + 1000);
        CHECK_OK(run.result);
    }
}

static void jobs_behind_a_callback_that_outlasts_the_stop_are_reported(void)
{
    work_and_stop((struct run){.jobs = 40, .job_ms = 12000, .stop_after_ms = 500});
    CHECK_EQ_U64(run.handled + run.reported, run.jobs);
    CHECK_ERR(run.result, TROUPE_ETIMEOUT);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_guest_finishes_its_jobs_after_the_servers_have_left),
    CHECK_CASE(a_worker_passes_its_jobs_on_after_the_running_one),
    CHECK_CASE(jobs_behind_a_callback_that_outlasts_the_stop_are_reported),
};

CHECK_MAIN("simulator.stop_workers", cases)
