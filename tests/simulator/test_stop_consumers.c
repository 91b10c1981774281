/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node stops while a thread in troupe_consumer_run is handling an entry. */

#include "simulator/stage.h"

enum { SERVER, GUEST, NODES };

#define STOP_MS 10000u
#define ENTRIES 5u

static struct consumers_scene {
    uint32_t job_ms;
    uint32_t batch_len;
    uint32_t ack_timeout_ms;
    uint64_t followed_seq;
    bool stops_in_job;
    troupe_ref_t next_stage; /* Each job ends with a tell to this actor, if there is one. */
    uint32_t stop_callback_ms;
    uint32_t runs[ENTRIES + 1]; /* By the entry's number. */
    uint32_t begun, failures, passed_on;
    troupe_err_t run_result, stop_result;
} scene;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 1;
    if (index == GUEST) {
        options->guest = true;
        options->store_url = NULL;
    }
}

static troupe_err_t handle(const troupe_entry_t *entry, void *node)
{
    scene.begun++;
    scene.failures += entry->failures;
    if (scene.stops_in_job) {
        scene.stops_in_job = false;
        scene.stop_result = troupe_node_stop(node, STOP_MS);
    }
    stage_sleep(scene.job_ms);
    if (!troupe_ref_is_none(scene.next_stage)) {
        CHECK_OK(stage_tell(GUEST, scene.next_stage, 1));
    }
    scene.runs[entry->seq]++;
    return TROUPE_OK;
}

static void consume(troupe_node_t *node, void *user TRP_UNUSED)
{
    const troupe_consumer_options_t options = {sizeof(options), "orders", "shipping", .batch_len = scene.batch_len,
                                               .ack_timeout_ms = scene.ack_timeout_ms};
    scene.run_result = troupe_consumer_run(node, &options, 40000, handle, node);
}

static void begin(struct consumers_scene given)
{
    troupe_producer_t *producer = NULL;
    scene = given;
    stage = (struct stage){.memory = 256 * MIB};
    REQUIRE_OK(
        troupe_sim_create(TROUPE_WITH(sim, .nodes = NODES, .has_store = true, .configure = configure), &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    REQUIRE_OK(troupe_port_open(stage_node(GUEST), &stage.ports[GUEST]));
    REQUIRE_OK(troupe_producer_open(stage_node(SERVER), "orders", 0, &producer));
    for (uint32_t i = 0; i < ENTRIES; i++) {
        REQUIRE_OK(troupe_producer_publish(producer, TROUPE_TYPE_BYTES, "", 0, 20000, NULL));
    }
    troupe_producer_close(&producer);
}

static void start_first_job(uint32_t node)
{
    REQUIRE_OK(troupe_sim_thread(stage.sim, node, consume, NULL));
    stage_sleep(500);
    CHECK_EQ_U64(scene.begun, 1);
}

/* Returns the time of a stop that must succeed. */
static uint64_t stop(uint32_t node)
{
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    CHECK_OK(troupe_node_stop(stage_node(node), STOP_MS));
    return troupe_sim_now_ms(stage.sim) - begin_ms;
}

/* A worker on the server takes the rest. Returns how many jobs have run twice. */
static uint32_t end(void)
{
    uint32_t repeated = 0;
    stage_sleep(scene.job_ms);
    scene.job_ms = 0;
    scene.next_stage = troupe_ref_none();
    REQUIRE_OK(troupe_sim_thread(stage.sim, SERVER, consume, NULL));
    stage_sleep(90000);
    for (uint32_t seq = 1; seq <= ENTRIES; seq++) {
        CHECK_GE_U64(scene.runs[seq], 1);
        repeated += scene.runs[seq] - 1;
    }
    stage_end();
    return repeated;
}

static void a_stop_waits_for_the_job_and_the_thread_takes_no_other(void)
{
    for (uint32_t batch_len = 0; batch_len <= ENTRIES; batch_len += ENTRIES) {
        begin((struct consumers_scene){.job_ms = 2000, .batch_len = batch_len});
        start_first_job(GUEST);
        CHECK_LE_U64(stop(GUEST), 2000);
        stage_sleep(100);
        CHECK_EQ_U64(scene.begun, 1);
        CHECK_ERR(scene.run_result, TROUPE_ESTOPPED);
        CHECK_EQ_U64(end(), 0);
        CHECK_EQ_U64(scene.failures, 0);
    }
}

static void the_topics_own_server_waits_for_the_job_too(void)
{
    begin((struct consumers_scene){.job_ms = 2000});
    start_first_job(SERVER);
    CHECK_LE_U64(stop(SERVER), 2500);
    stage_sleep(100);
    REQUIRE_OK(troupe_sim_start(stage.sim, SERVER));
    CHECK_EQ_U64(end(), 0);
}

static void a_leave_waits_for_the_job_and_ends_the_call_only_afterwards(void)
{
    begin((struct consumers_scene){.job_ms = 2000});
    start_first_job(GUEST);
    REQUIRE_OK(troupe_node_work_begin(stage_node(GUEST)));
    REQUIRE_OK(troupe_node_leave(stage_node(GUEST)));
    stage_sleep(4000);
    CHECK_OK(scene.run_result);
    troupe_node_work_end(stage_node(GUEST));
    stage_sleep(1000);
    CHECK_ERR(scene.run_result, TROUPE_ESTOPPED);
    CHECK_EQ_U64(scene.begun, 1);
    CHECK_EQ_U64(end(), 0);
}

static troupe_err_t on_slept(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                             const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    scene.passed_on++;
    return TROUPE_OK;
}

static troupe_err_t stage_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    return troupe_sleep(self, 1500, on_slept, NULL);
}

static void stage_stop(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_err_t reason TRP_UNUSED)
{
    stage_sleep(scene.stop_callback_ms);
}

static const troupe_behavior_t next_stage = {sizeof(next_stage), .receive = stage_receive, .stop = stage_stop};

static void a_stop_finishes_the_work_that_the_job_passes_on(void)
{
    begin((struct consumers_scene){.job_ms = 8000});
    scene.next_stage = stage_spawn(GUEST, &next_stage, NULL);
    start_first_job(GUEST);
    (void)stop(GUEST);
    CHECK_EQ_U64(scene.passed_on, 1);
    CHECK_EQ_U64(end(), 0);
}

static void a_job_that_outlasts_the_stop_fails_it_and_takes_no_time_from_later_steps(void)
{
    begin((struct consumers_scene){.job_ms = 20000, .stop_callback_ms = 3000});
    (void)stage_spawn(GUEST, &next_stage, NULL);
    start_first_job(GUEST);
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), STOP_MS), TROUPE_ETIMEOUT);
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - begin_ms, STOP_MS + 3500);
    CHECK(strstr(stage.warnings, "node.entries_unfinished") != NULL);
    CHECK(strstr(stage.warnings, "node.stop_cut_short") == NULL);
    CHECK_EQ_U64(end(), 1);
}

static void a_job_that_outlasts_its_own_timeout_fails_the_stop(void)
{
    begin((struct consumers_scene){.job_ms = 20000, .ack_timeout_ms = 3000});
    start_first_job(GUEST);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    CHECK(strstr(stage.warnings, "node.entries_unfinished") != nullptr);
    CHECK_EQ_U64(end(), 1);
}

static troupe_err_t note_value(const troupe_entry_t *entry, void *)
{
    scene.followed_seq = entry->seq;
    return TROUPE_OK;
}

static troupe_err_t reader_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_durable_follow(self, TROUPE_WITH(follow, .topic = "limits", .last = 1), nullptr);
}

static troupe_err_t reader_receive(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    return troupe_follower_receive(troupe_actor_node(self), message, note_value, nullptr);
}

/* Goes on beyond the guest's stop, which the values must not hold up. */
static void publish_values(troupe_node_t *node, void *)
{
    troupe_producer_t *producer = nullptr;
    REQUIRE_OK(troupe_producer_open(node, "limits", 0, &producer));
    for (uint32_t i = 0; i < 300; i++) {
        CHECK_OK(troupe_producer_publish(producer, TROUPE_TYPE_BYTES, "", 0, 5000, nullptr));
        stage_sleep(100);
    }
    troupe_producer_close(&producer);
}

static void a_job_in_a_stopping_node_sees_the_values_that_the_node_follows(void)
{
    static const troupe_behavior_t reader = {.init = reader_init, .receive = reader_receive};
    begin((struct consumers_scene){.job_ms = 8000});
    (void)stage_spawn(GUEST, &reader, nullptr);
    start_first_job(GUEST);
    REQUIRE_OK(troupe_sim_thread(stage.sim, SERVER, publish_values, nullptr));
    CHECK_LE_U64(stop(GUEST), 9000);
    CHECK_GE_U64(scene.followed_seq, 50);
    CHECK_EQ_U64(end(), 0);
}

static void a_stop_in_a_cut_fails_because_the_verdict_cannot_be_sent(void)
{
    begin((struct consumers_scene){.job_ms = 2000});
    start_first_job(GUEST);
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){GUEST}, 1));
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), STOP_MS), TROUPE_ETIMEOUT);
    CHECK(strstr(stage.warnings, "consumer.unacknowledged") != NULL);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    CHECK_EQ_U64(end(), 1);
}

static void an_idle_thread_in_a_cut_fails_no_stop(void)
{
    begin((struct consumers_scene){0});
    REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, consume, NULL));
    stage_sleep(3000); /* The topic has confirmed the last verdicts by then. */
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){GUEST}, 1));
    stage_sleep(8000);
    (void)stop(GUEST);
    stage_end();
}

static void a_stop_in_a_cut_fails_if_it_loses_a_producers_entry(void)
{
    for (uint32_t cut_ms = 4000; cut_ms <= 8000; cut_ms += 4000) {
        troupe_producer_t *producer = NULL;
        begin((struct consumers_scene){0});
        REQUIRE_OK(troupe_producer_open(stage_node(GUEST), "invoices", 0, &producer));
        REQUIRE_OK(troupe_producer_publish(producer, TROUPE_TYPE_BYTES, "", 0, 5000, NULL));
        REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){GUEST}, 1));
        stage_sleep(cut_ms);
        REQUIRE_OK(troupe_producer_send(producer, TROUPE_TYPE_BYTES, "", 0, 1000));
        CHECK_ERR(troupe_node_stop(stage_node(GUEST), STOP_MS), TROUPE_ETIMEOUT);
        troupe_producer_close(&producer);
        stage_end();
    }
}

static void a_job_that_stops_its_own_node_does_not_wait_for_itself(void)
{
    begin((struct consumers_scene){.stops_in_job = true, .stop_result = TROUPE_EAGAIN});
    start_first_job(GUEST);
    CHECK_OK(scene.stop_result);
    CHECK_EQ_U64(end(), 1);
}

static void an_idle_thread_delays_no_stop(void)
{
    begin((struct consumers_scene){0});
    REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, consume, NULL));
    stage_sleep(500);
    CHECK_EQ_U64(scene.begun, ENTRIES);
    CHECK_LE_U64(stop(GUEST), 1200);
    CHECK_EQ_U64(end(), 0);
}

static void poll_for_entries(troupe_node_t *node, void *user TRP_UNUSED)
{
    const troupe_consumer_options_t options = {sizeof(options), "orders", .name = "shipping"};
    do {
        scene.run_result = troupe_consumer_run(node, &options, 0, handle, node);
    } while (scene.run_result == TROUPE_ETIMEOUT);
}

/* Its calls would fetch entries and give them back, which the stop would take for work. */
static void a_thread_that_polls_fetches_nothing_during_the_stop(void)
{
    begin((struct consumers_scene){.job_ms = 2000});
    REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, poll_for_entries, NULL));
    stage_sleep(500);
    CHECK_LE_U64(stop(GUEST), 2000);
    stage_sleep(200);
    CHECK_ERR(scene.run_result, TROUPE_ESTOPPED);
    CHECK_EQ_U64(scene.begun, 1);
    CHECK_EQ_U64(end(), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_waits_for_the_job_and_the_thread_takes_no_other),
    CHECK_CASE(the_topics_own_server_waits_for_the_job_too),
    CHECK_CASE(a_leave_waits_for_the_job_and_ends_the_call_only_afterwards),
    CHECK_CASE(a_stop_finishes_the_work_that_the_job_passes_on),
    CHECK_CASE(a_job_that_outlasts_the_stop_fails_it_and_takes_no_time_from_later_steps),
    CHECK_CASE(a_job_that_outlasts_its_own_timeout_fails_the_stop),
    CHECK_CASE(a_job_in_a_stopping_node_sees_the_values_that_the_node_follows),
    CHECK_CASE(a_stop_in_a_cut_fails_because_the_verdict_cannot_be_sent),
    CHECK_CASE(an_idle_thread_in_a_cut_fails_no_stop),
    CHECK_CASE(a_stop_in_a_cut_fails_if_it_loses_a_producers_entry),
    CHECK_CASE(a_job_that_stops_its_own_node_does_not_wait_for_itself),
    CHECK_CASE(an_idle_thread_delays_no_stop),
    CHECK_CASE(a_thread_that_polls_fetches_nothing_during_the_stop),
};

CHECK_MAIN("simulator.stop_consumers", cases)
