/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* All nodes stop at the same time. */

#include <stdlib.h>

#include "simulator/stage.h"

#define NODES 3u
#define JOBS 1000u

static struct run {
    uint32_t restarts_max;
    troupe_routing_t routing;
    bool is_feeder_slow; /* It still has jobs to publish when the nodes stop. */
    uint64_t handled;
    uint32_t stopped;
    uint32_t timed_out;
} run;

static void stop_node(troupe_node_t *node, void *user TRP_UNUSED)
{
    const troupe_err_t err = troupe_node_stop(node, 10000);
    run.timed_out += err == TROUPE_ETIMEOUT;
    run.stopped++;
}

static void stop_all(troupe_sim_t *sim)
{
    for (uint32_t i = 0; i < NODES; i++) {
        REQUIRE_OK(troupe_sim_thread(sim, i, stop_node, NULL));
    }
    while (run.stopped < NODES) {
        troupe_sim_sleep(sim, 100);
    }
}

static void a_node_that_is_still_joining_does_not_wait_for_members_that_have_gone(void)
{
    for (uint64_t seed = 0; seed < check_count(40, 2000); seed++) {
        const troupe_sim_options_t options = {sizeof(options), seed, .nodes = NODES};
        troupe_sim_t *sim = NULL;
        run = (struct run){0};
        REQUIRE_OK(troupe_sim_create(&options, &sim));
        REQUIRE_OK(troupe_sim_start(sim, 0));
        REQUIRE_OK(troupe_sim_start(sim, 1));
        REQUIRE_OK(troupe_node_wait_up(troupe_sim_node(sim, 1), 60000));
        troupe_sim_sleep(sim, 300);
        REQUIRE_OK(troupe_sim_start(sim, 2));
        troupe_sim_sleep(sim, seed % 40 * 2);
        stop_all(sim);
        if (run.timed_out > 0) {
            CHECK_FAIL("a stop timed out with the seed %u", (unsigned)seed);
        }
        troupe_sim_destroy(&sim);
    }
}

static troupe_topic_t jobs_topic(const troupe_actor_t *self)
{
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), "jobs", strlen("jobs"), NULL, &topic));
    return topic;
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_subscribe_options_t options = {sizeof(options), .group = "g", .group_size = 1, .no_ack = true};
    return troupe_subscribe(self, jobs_topic(self), &options);
}

static troupe_err_t worker_receive(troupe_actor_t *self TRP_UNUSED, void *state,
                                   const troupe_message_t *message TRP_UNUSED)
{
    run.handled++;
    return ++*(uint32_t *)state < 100 ? TROUPE_OK : TROUPE_EFAILED;
}

static troupe_err_t supervisor_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    static const troupe_behavior_t worker = {
        .size = sizeof(worker), .state_size = sizeof(uint32_t), .init = worker_init, .receive = worker_receive};
    return troupe_spawn(self, &worker, NULL, &(troupe_ref_t){0});
}

static troupe_err_t feeder_receive(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    const troupe_publish_options_t options = {sizeof(options), TROUPE_TO_GROUPS, run.routing,
                                              .key = ++*(uint32_t *)state};
    if (run.is_feeder_slow) {
        stage_sleep(1);
    }
    return troupe_publish_with(self, jobs_topic(self), &options, TROUPE_TYPE_BYTES, "", 0);
}

/* Node 0 publishes the jobs. So many other nodes have a worker, which fails at every 100th job. */
static void work_and_stop(struct run plan, uint32_t workers)
{
    static const troupe_behavior_t supervisor = {
        .size = sizeof(supervisor), .init = supervisor_init, .receive = feeder_receive};
    static const troupe_behavior_t feeder = {
        .size = sizeof(feeder), .state_size = sizeof(uint32_t), .receive = feeder_receive};
    const troupe_spawn_options_t options = {
        sizeof(options),
        .supervision = {.restarts_max = plan.restarts_max, .backoff_min_ms = 200, .backoff_max_ms = 200}};
    run = plan;
    stage_begin(NODES, 0);
    for (uint32_t i = 1; i <= workers; i++) {
        REQUIRE_OK(troupe_node_spawn(stage_node(i), &supervisor, &options, &(troupe_ref_t){0}));
    }
    const troupe_ref_t ref = stage_spawn(0, &feeder, NULL);
    stage_sleep(500);
    for (uint32_t i = 0; i < JOBS; i++) {
        REQUIRE_OK(stage_tell(0, ref, 0));
    }
    stage_sleep(50);
    stage.warnings[0] = '\0';
    stop_all(stage.sim);
    stage_end();
}

static void workers_that_restart_finish_their_jobs(void)
{
    work_and_stop((struct run){0}, 2);
    CHECK_EQ_U64(run.handled, JOBS);
    CHECK_EQ_U64(run.timed_out, 0);
}

static void a_stop_reports_the_jobs_that_it_loses(void)
{
    static const char record[] = "node.jobs_lost count=";
    static const struct run plans[] = {
        {.restarts_max = 2},
        {.restarts_max = 2, .routing = TROUPE_ROUTING_HASH},
        {.is_feeder_slow = true},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(plans); i++) {
        work_and_stop(plans[i], 2);
        uint64_t reported = 0;
        for (const char *at = stage.warnings; (at = strstr(at, record)) != NULL; at++) {
            reported += strtoull(at + strlen(record), NULL, 10);
        }
        CHECK_EQ_U64(run.handled + reported, JOBS);
        CHECK_GT_U64(run.timed_out, 0);
    }
}

static void a_topic_without_a_group_loses_no_jobs(void)
{
    work_and_stop((struct run){.is_feeder_slow = true}, 0);
    CHECK_EQ_U64(run.timed_out, 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_that_is_still_joining_does_not_wait_for_members_that_have_gone),
    CHECK_CASE(workers_that_restart_finish_their_jobs),
    CHECK_CASE(a_stop_reports_the_jobs_that_it_loses),
    CHECK_CASE(a_topic_without_a_group_loses_no_jobs),
};

CHECK_MAIN("simulator.stop_together", cases)
