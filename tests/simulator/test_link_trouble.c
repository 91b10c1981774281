/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A link that is paused, slow or reconnecting loses nothing, and one that is lost holds its senders for a bounded time. */

#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "support/check.h"

enum { FRAME_BODY = 50000, BULK_BODY = 500000, FLOOD_SIZE = 40000000, PATIENCE_MS = 600000 };

/* Node 0 publishes to node 1, which is never downed. */
typedef struct world {
    troupe_sim_t *sim;
    troupe_port_t *port;
    uint32_t stall_ms;
    bool is_direct;
    size_t size;
    uint64_t len; /* 0: a flood. */
    uint64_t sent;
    uint64_t received;
    uint64_t longest_ms; /* For one publish. */
    uint64_t held_ms;    /* For all. */
    uint64_t alarms;
    bool has_finished;
} world_t;

static world_t world;

static void count_alarm(const troupe_log_record_t *record, void *user)
{
    (void)user;
    world.alarms += strcmp(record->event, "link.stalled") == 0 || strcmp(record->event, "link.lost") == 0 ||
                    strcmp(record->event, "link.direct.failed") == 0;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->memory_size_max = 64u << 20;
    options->split_policy = TROUPE_SPLIT_KEEP_ALL;
    options->link_stall_ms = world.stall_ms;
    options->link_direct = world.is_direct;
    options->log = count_alarm;
}

static void run_reader(troupe_node_t *node, void *user)
{
    (void)user;
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "rows", NULL));
    for (; troupe_inbox_receive(inbox, PATIENCE_MS, &letter) == TROUPE_OK; world.received++) {
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&inbox);
}

static void run_flood(troupe_node_t *node, void *user)
{
    (void)node;
    (void)user;
    static char body[BULK_BODY];
    for (; world.sent < (world.len != 0 ? world.len : FLOOD_SIZE / world.size); world.sent++) {
        const uint64_t begin_ms = troupe_sim_now_ms(world.sim);
        CHECK_OK(troupe_port_publish(world.port, "rows", TROUPE_TYPE_BLOB, body, world.size, PATIENCE_MS));
        if (troupe_sim_now_ms(world.sim) - begin_ms > world.longest_ms) {
            world.longest_ms = troupe_sim_now_ms(world.sim) - begin_ms;
        }
        world.held_ms += troupe_sim_now_ms(world.sim) - begin_ms;
        troupe_sim_sleep(world.sim, 1);
    }
    world.has_finished = true;
}

static void run_confirmed(troupe_node_t *node, void *user)
{
    (void)user;
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(node, "rows", strlen("rows"), NULL, &topic));
    troupe_published_t published = {0};
    const troupe_err_t err =
        troupe_port_publish_confirmed(world.port, topic, NULL, TROUPE_TYPE_BYTES, "", 0, &published);
    CHECK_OK(err);
    CHECK_EQ_U64(published.subscribers, 1);
    world.sent++;
    world.has_finished = true;
}

static void start(world_t plan, void (*run)(troupe_node_t *node, void *user))
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.nodes = 2;
    options.configure = configure;
    world = plan;
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    REQUIRE_OK(troupe_sim_thread(world.sim, 1, run_reader, NULL));
    troupe_sim_sleep(world.sim, 3000);
    REQUIRE_OK(troupe_port_open(troupe_sim_node(world.sim, 0), &world.port));
    REQUIRE_OK(troupe_sim_thread(world.sim, 0, run, NULL));
    troupe_sim_sleep(world.sim, 10);
}

static void finish(void)
{
    while (!world.has_finished) {
        troupe_sim_sleep(world.sim, 100);
    }
    troupe_sim_sleep(world.sim, 5000);
    troupe_port_close(&world.port);
    troupe_sim_destroy(&world.sim);
}

static void a_pause_shorter_than_the_hold_loses_nothing(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        start((world_t){.size = i % 2 ? BULK_BODY : FRAME_BODY}, run_flood);
        CHECK_OK(troupe_sim_pause(world.sim, 1, true));
        troupe_sim_sleep(world.sim, i < 2 ? 3000 : 8000);
        CHECK_OK(troupe_sim_pause(world.sim, 1, false));
        finish();
        CHECK_EQ_U64(world.received, world.sent);
    }
}

static void a_sender_whose_messages_fit_the_queue_is_not_held_for_long(void)
{
    for (size_t size = FRAME_BODY; size <= BULK_BODY; size *= BULK_BODY / FRAME_BODY) {
        start((world_t){.size = size, .len = 16000000 / size}, run_flood);
        CHECK_OK(troupe_sim_pause(world.sim, 1, true));
        troupe_sim_sleep(world.sim, 8000);
        CHECK_OK(troupe_sim_pause(world.sim, 1, false));
        finish();
        CHECK_EQ_U64(world.received, world.sent);
        CHECK_LT_U64(world.longest_ms, 3000);
    }
}

static void a_lost_peer_holds_its_senders_for_a_bounded_time(void)
{
    static const struct {
        bool closes;
        uint32_t stall_ms;
        uint64_t held_ms;
    } losses[] = {{false, 0, 10000}, {true, 0, 2000}, {false, 2000, 2000}};
    for (size_t i = 0; i < sizeof(losses) / sizeof(losses[0]); i++) {
        start((world_t){.size = FRAME_BODY, .stall_ms = losses[i].stall_ms}, run_flood);
        CHECK_OK(losses[i].closes ? troupe_sim_crash(world.sim, 1)
                                  : troupe_sim_partition(world.sim, (uint32_t[]){1}, 1));
        finish();
        CHECK_LT_U64(losses[i].held_ms - 1000, world.held_ms);
        CHECK_LT_U64(world.held_ms, losses[i].held_ms + 1500);
    }
}

static void a_slow_link_is_not_a_silent_one(void)
{
    for (uint32_t i = 0; i < 3; i++) {
        start((world_t){.size = i == 0 ? BULK_BODY : FRAME_BODY, .is_direct = i == 2, .stall_ms = 2000}, run_flood);
        CHECK_OK(troupe_sim_bandwidth(world.sim, 0, 1, 10000));
        troupe_sim_sleep(world.sim, 40000);
        CHECK_EQ_U64(world.alarms, 0);
        CHECK_OK(troupe_sim_bandwidth(world.sim, 0, 1, 0));
        finish();
        CHECK_EQ_U64(world.received, world.sent);
    }
}

/* The connection breaks before, while and after the answer travels. */
static void a_reconnect_loses_no_answer_to_a_confirmed_publish(void)
{
    start((world_t){0}, run_confirmed);
    CHECK_OK(troupe_sim_delay(world.sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 10));
    for (uint32_t ms = 1; ms < 30; ms++) {
        troupe_sim_sleep(world.sim, 6000);
        REQUIRE_OK(troupe_sim_thread(world.sim, 0, run_confirmed, NULL));
        troupe_sim_sleep(world.sim, ms);
        CHECK_OK(troupe_sim_break_connection(world.sim, 1, 0));
    }
    finish();
    CHECK_EQ_U64(world.received, world.sent);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_pause_shorter_than_the_hold_loses_nothing),
    CHECK_CASE(a_sender_whose_messages_fit_the_queue_is_not_held_for_long),
    CHECK_CASE(a_lost_peer_holds_its_senders_for_a_bounded_time),
    CHECK_CASE(a_slow_link_is_not_a_silent_one),
    CHECK_CASE(a_reconnect_loses_no_answer_to_a_confirmed_publish),
};

CHECK_MAIN("simulator.link_trouble", cases)
