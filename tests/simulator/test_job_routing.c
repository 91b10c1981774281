/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One dispatcher routes all the jobs of a topic that come from other nodes. */

#include "stage.h"

#define TOPICS_LEN 6u
#define DISPATCHERS_LEN 3u
#define BLOCK_MS 400u

static struct {
    uint32_t sent;
    uint32_t received;
} jobs;

static void topic_name(uint32_t index, char ret_name[8])
{
    (void)snprintf(ret_name, 8, "jobs%u", index);
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true, .group = "g", .group_size = 1};
    for (uint32_t i = 0; i < TOPICS_LEN; i++) {
        char name[8];
        topic_name(i, name);
        TROUPE_TRY(troupe_topic_subscribe(self, name, &options));
    }
    return TROUPE_OK;
}

static troupe_err_t worker_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    jobs.received++;
    return TROUPE_OK;
}

static troupe_err_t blocker_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(BLOCK_MS);
    return TROUPE_OK;
}

static troupe_ref_t spawn_at(const troupe_behavior_t *behavior, uint32_t dispatcher)
{
    const troupe_spawn_options_t options = {.size = sizeof(options), .place = TROUPE_PLACE(dispatcher)};
    troupe_ref_t ref = {0};
    REQUIRE_OK(troupe_node_spawn(stage_node(1), behavior, &options, &ref));
    return ref;
}

static troupe_ref_t spawn_worker(uint32_t dispatcher)
{
    static const troupe_behavior_t worker = {.size = sizeof(worker), .init = worker_init, .receive = worker_receive};
    const troupe_ref_t ref = spawn_at(&worker, dispatcher);
    stage_sleep(1000);
    return ref;
}

static void block(uint32_t dispatcher)
{
    static const troupe_behavior_t blocker = {.size = sizeof(blocker), .receive = blocker_receive};
    REQUIRE_OK(stage_tell(1, spawn_at(&blocker, dispatcher), 1));
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->dispatchers = DISPATCHERS_LEN;
}

static void begin(void)
{
    jobs.sent = jobs.received = 0;
    stage_begin_with(2, 256 * MIB, configure);
}

static void publish_to_each_topic(void)
{
    const troupe_publish_options_t options = {.size = sizeof(options), .to = TROUPE_TO_GROUPS};
    for (uint32_t i = 0; i < TOPICS_LEN; i++, jobs.sent++) {
        char name[8];
        troupe_topic_t topic;
        topic_name(i, name);
        REQUIRE_OK(troupe_topic_open(stage_node(0), name, strlen(name), NULL, &topic));
        REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic, &options, TROUPE_TYPE_BYTES, "job", 3, 1000));
    }
}

static void jobs_need_only_the_dispatcher_that_has_all_members(void)
{
    for (uint32_t place = 0; place < DISPATCHERS_LEN; place++) {
        begin();
        (void)spawn_worker(place);
        block((place + 1) % DISPATCHERS_LEN);
        block((place + 2) % DISPATCHERS_LEN);

        publish_to_each_topic();
        stage_sleep(BLOCK_MS / 4);
        CHECK_EQ_U64(jobs.received, jobs.sent);
        stage_end();
    }
}

/* The jobs that wait for the blocked dispatcher were scanned before the members changed. */
static void each_job_arrives_once_although_the_members_move(void)
{
    begin();
    const troupe_ref_t first = spawn_worker(0);
    publish_to_each_topic();
    (void)spawn_worker(1);

    block(0);
    publish_to_each_topic();
    stage_sleep(1000);
    troupe_port_kill(stage.ports[1], first);
    stage_sleep(1000);

    publish_to_each_topic();
    stage_sleep(1000);
    CHECK_EQ_U64(jobs.received, jobs.sent);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(jobs_need_only_the_dispatcher_that_has_all_members),
    CHECK_CASE(each_job_arrives_once_although_the_members_move),
};

CHECK_MAIN("simulator.job_routing", cases)
