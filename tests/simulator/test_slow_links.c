/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The clients of a durable topic behind a slow link. */

#include <troupe/inbox.h>

#include "simulator/workers.h"

#define SLOW_RATE 250000u /* Bytes a second. */
#define LARGE_SIZE 1000000u

static uint32_t finished;

static void begin(troupe_consumer_options_t options)
{
    finished = 0;
    work_begin(options);
}

static void slow_down(uint64_t bytes_per_s)
{
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SERVER, GUEST, bytes_per_s));
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, GUEST, SERVER, bytes_per_s));
}

/* Copies would make the link take longer than this for its load. */
static void sleep_for_load(uint64_t size, uint64_t bytes_per_s)
{
    stage_sleep((uint32_t)(size * 1200 / bytes_per_s + 5000));
}

static void each_large_job_crosses_once_and_does_not_time_out(void)
{
    begin((troupe_consumer_options_t){0});
    work_add_with((job_t){0}, 32, LARGE_SIZE, NULL);
    slow_down(SLOW_RATE);
    work_start_threads(GUEST, 16);

    sleep_for_load(32 * LARGE_SIZE, SLOW_RATE);
    CHECK(work.done == 32 && work.begun == 32);
    CHECK_EQ_U64(work_count_warnings("consumer.timed_out"), 0);
    stage_end();
}

static void a_job_on_its_way_does_not_go_to_an_idle_worker(void)
{
    begin((troupe_consumer_options_t){});
    work_add_with((job_t){}, 4, LARGE_SIZE, nullptr);
    slow_down(SLOW_RATE / 4);
    work_start_threads(GUEST, 4);
    stage_sleep(5000);
    work_start_threads(OTHER_GUEST, 1);

    sleep_for_load(4 * LARGE_SIZE, SLOW_RATE / 4);
    CHECK(work.done == 4 && work.begun == 4);
    CHECK_EQ_U64(work_count_warnings("consumer.timed_out"), 0);
    stage_end();
}

static troupe_err_t follower_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_durable_follow(self, TROUPE_WITH(follow, .topic = TOPIC, .last = 1000), NULL);
}

static troupe_err_t follower_receive(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    finished += troupe_caught_up_read(troupe_actor_node(self), message, NULL);
    return TROUPE_OK;
}

static void start_followers(uint32_t node, uint32_t len)
{
    static const troupe_behavior_t behavior = {.name = "session", .init = follower_init, .receive = follower_receive};
    for (uint32_t i = 0; i < len; i++) {
        REQUIRE_OK(troupe_node_spawn(stage_node(node), &behavior, NULL, NULL));
    }
}

static void many_followers_catch_up_and_delay_no_other_node(void)
{
    /* Small pages share the ordinary lane, and large ones take the bulk lane. */
    for (size_t size = 5000; size <= 25000; size += 20000) {
        begin((troupe_consumer_options_t){0});
        work_add_with((job_t){0}, 10, size, NULL);
        slow_down(4 * SLOW_RATE);
        start_followers(GUEST, 400);
        stage_sleep(1000);

        const uint64_t began_ms = work_now_ms();
        CHECK_OK(troupe_durable_read(stage_node(OTHER_GUEST), TOPIC, 0, PATIENCE_MS, work_handle, NULL));
        CHECK_LT_U64(work_now_ms() - began_ms, 1000);

        sleep_for_load(400 * 10 * size, 4 * SLOW_RATE);
        CHECK_EQ_U64(finished, 400);
        stage_end();
    }
}

static troupe_err_t give_large_value(const troupe_entry_t *entry, void *)
{
    CHECK_OK(troupe_entry_set_result(entry, TROUPE_TYPE_BULK, zeros, LARGE_SIZE));
    return TROUPE_EEND;
}

static void wait_in_thread(troupe_node_t *node, void *)
{
    finished += troupe_job_wait(node, &(troupe_job_t){TOPIC, "work", 1}, 10 * PATIENCE_MS, NULL, NULL) == TROUPE_OK;
}

static void wait_as_event_loop(troupe_node_t *node, void *)
{
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    for (bool has_value = false; !has_value && !stage.is_over; stage_sleep(100)) {
        REQUIRE_OK(troupe_inbox_job_ask_begin(inbox, &(troupe_job_t){TOPIC, "work", 1}, 10 * PATIENCE_MS,
                                              TROUPE_WITH(ask, .timeout_ms = 4000)));
        has_value = troupe_inbox_receive(inbox, 10 * PATIENCE_MS, &letter) == TROUPE_OK &&
                    troupe_letter_message(letter)->size > LARGE_SIZE;
        finished += has_value;
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&inbox);
}

static void a_large_result_crosses_once_in_each_direction(void)
{
    begin((troupe_consumer_options_t){.results = true});
    work_add((job_t){0}, 1);
    slow_down(SLOW_RATE / 4);
    const uint64_t began_ms = work_now_ms();
    CHECK_OK(troupe_consumer_run(stage_node(GUEST), &work.options, PATIENCE_MS, give_large_value, NULL));
    CHECK_LT_U64(work_now_ms() - began_ms, 20000);

    slow_down(SLOW_RATE);
    for (uint32_t i = 0; i < 4; i++) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, wait_in_thread, NULL));
        REQUIRE_OK(troupe_sim_thread(stage.sim, GUEST, wait_as_event_loop, NULL));
    }
    sleep_for_load(8 * LARGE_SIZE, SLOW_RATE);
    CHECK_EQ_U64(finished, 8);
    stage_end();
}

static void flood_guest(troupe_node_t *node, void *)
{
    troupe_port_t *port = NULL;
    REQUIRE_OK(troupe_port_open(node, &port));
    while (!stage.is_over) {
        (void)troupe_port_publish(port, "noise", TROUPE_TYPE_BYTES, zeros, 10000, 1000);
        stage_sleep(100);
    }
    troupe_port_close(&port);
}

static troupe_err_t listener_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_topic_subscribe(self, "noise", NULL);
}

static troupe_err_t listener_receive(troupe_actor_t *, void *, const troupe_message_t *)
{
    return TROUPE_OK;
}

/* The topic has one dead letter. */
static void begin_with_busy_links(void)
{
    static const troupe_behavior_t listener = {.name = "listener", .init = listener_init, .receive = listener_receive};
    begin((troupe_consumer_options_t){0});
    work_add((job_t){.end = JOB_GIVES_UP}, 1);
    work_start_threads(SERVER, 1);
    REQUIRE_OK(troupe_node_spawn(stage_node(GUEST), &listener, NULL, NULL));
    REQUIRE_OK(troupe_sim_thread(stage.sim, OTHER_GUEST, flood_guest, NULL));
    stage_sleep(3000);
}

static troupe_store_t real_store;

static uint64_t corrupt_until_ms;

/* A corrupt page of dead letters fails the topic, which then never answers the request. */
static troupe_err_t read_corrupt(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                                 troupe_store_row_fn fn, void *context)
{
    return work_now_ms() < corrupt_until_ms ? TROUPE_EBODY : real_store.read(store, queries, len, fn, context);
}

static void a_lost_request_is_repeated_although_the_links_are_busy(void)
{
    begin_with_busy_links();
    real_store = *troupe_sim_store(stage.sim);
    troupe_sim_store(stage.sim)->read = read_corrupt;
    const uint64_t began_ms = work_now_ms();
    corrupt_until_ms = began_ms + 500;
    CHECK_OK(troupe_durable_read_dead(stage_node(GUEST), TOPIC, 0, PATIENCE_MS, work_note_dead, NULL));
    CHECK_EQ_STR(work.dead, "1:hopeless ");
    CHECK(work_now_ms() >= began_ms + 2000 && work_now_ms() < began_ms + 4000);
    troupe_sim_store(stage.sim)->read = real_store.read;
    stage_end();
}

static uint32_t pages;

static troupe_err_t read_and_count(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                                   troupe_store_row_fn fn, void *context)
{
    for (size_t i = 0; i < len; i++) {
        pages += queries[i].range == TROUPE_STORE_LOG && queries[i].from.seq == 1;
    }
    return real_store.read(store, queries, len, fn, context);
}

static void a_request_that_waits_for_a_slow_store_is_not_taken_for_lost(void)
{
    begin_with_busy_links();
    real_store = *troupe_sim_store(stage.sim);
    troupe_sim_store(stage.sim)->read = read_and_count;
    REQUIRE_OK(troupe_sim_store_delay(stage.sim, SERVER, 1500));
    stage_sleep(2000);

    CHECK_OK(troupe_durable_read_dead(stage_node(GUEST), TOPIC, 0, PATIENCE_MS, work_note_dead, NULL));
    CHECK_EQ_U64(pages, 1);
    troupe_sim_store(stage.sim)->read = real_store.read;
    stage_end();
}

static void a_busy_node_without_a_store_says_so_in_time(void)
{
    static const troupe_behavior_t listener = {.name = "listener", .init = listener_init, .receive = listener_receive};
    work_begin_with((troupe_consumer_options_t){}, true);
    REQUIRE_OK(troupe_node_spawn(stage_node(GUEST), &listener, nullptr, nullptr));
    REQUIRE_OK(troupe_sim_thread(stage.sim, OTHER_GUEST, flood_guest, nullptr));
    stage_sleep(3000);

    const uint64_t began_ms = work_now_ms();
    CHECK_ERR(troupe_consumer_run(stage_node(GUEST), &work.options, 1000, work_handle, nullptr), TROUPE_ETIMEOUT);
    CHECK_LT_U64(work_now_ms() - began_ms, 5000);
    CHECK_EQ_U64(work_count_warnings("consumer.no_store"), 1);
    stage_end();
}

static void saturate_guest(troupe_node_t *node, void *size)
{
    troupe_port_t *port = nullptr;
    REQUIRE_OK(troupe_port_open(node, &port));
    while (!stage.is_over) {
        (void)troupe_port_publish(port, "noise", TROUPE_TYPE_BULK, zeros, *(size_t *)size, 1000);
    }
    troupe_port_close(&port);
}

static void a_feed_that_fills_a_link_starves_no_worker_and_delays_no_other_node(void)
{
    static const troupe_behavior_t listener = {.name = "listener", .init = listener_init, .receive = listener_receive};

    /* The feed fills the ordinary lane, or the bulk lane. */
    static size_t sizes[] = {10000, 300000};
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        begin((troupe_consumer_options_t){});
        slow_down(4 * SLOW_RATE);
        REQUIRE_OK(troupe_node_spawn(stage_node(GUEST), &listener, nullptr, nullptr));
        stage_sleep(1000);
        REQUIRE_OK(troupe_sim_thread(stage.sim, SERVER, saturate_guest, &sizes[i]));
        stage_sleep(20000);

        work_add((job_t){}, 100);
        work_start_threads(GUEST, 2);
        for (uint32_t second = 0; second < 100 && work.done < 100; second++) {
            troupe_durable_info_t info = {};
            REQUIRE_OK(troupe_durable_info(stage_node(OTHER_GUEST), TOPIC, 500, nullptr, nullptr, &info));
            stage_sleep(1000);
        }
        CHECK_EQ_U64(work.done, 100);
        stage_end();
    }
}

static void jobs_run_while_other_mail_holds_half_of_the_memory(void)
{
    troupe_inbox_t *inboxes[8] = {};
    begin((troupe_consumer_options_t){});
    work_add_with((job_t){}, 100, 1000, nullptr);

    for (size_t i = 0; i < TRP_ARRAY_LEN(inboxes); i++) {
        REQUIRE_OK(troupe_inbox_open(stage_node(SERVER), nullptr, &inboxes[i]));
        const troupe_ref_t to = troupe_inbox_ref(inboxes[i]);
        while (troupe_inbox_tell(inboxes[0], to, TROUPE_TYPE_BULK, zeros, LARGE_SIZE, 10) == TROUPE_OK) {
        }
    }

    work_start_threads(GUEST, 1);
    work_start_threads(SERVER, 1);
    stage_sleep(2000);
    CHECK_EQ_U64(work.done, 100);
    CHECK_OK(troupe_durable_read(stage_node(OTHER_GUEST), TOPIC, 0, 2000, work_handle, nullptr));

    for (size_t i = 0; i < TRP_ARRAY_LEN(inboxes); i++) {
        troupe_inbox_close(&inboxes[i]);
    }
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(each_large_job_crosses_once_and_does_not_time_out),
    CHECK_CASE(a_job_on_its_way_does_not_go_to_an_idle_worker),
    CHECK_CASE(many_followers_catch_up_and_delay_no_other_node),
    CHECK_CASE(a_large_result_crosses_once_in_each_direction),
    CHECK_CASE(a_request_that_waits_for_a_slow_store_is_not_taken_for_lost),
    CHECK_CASE(a_lost_request_is_repeated_although_the_links_are_busy),
    CHECK_CASE(a_busy_node_without_a_store_says_so_in_time),
    CHECK_CASE(a_feed_that_fills_a_link_starves_no_worker_and_delays_no_other_node),
    CHECK_CASE(jobs_run_while_other_mail_holds_half_of_the_memory),
};

CHECK_MAIN("simulator.slow_links", cases)
