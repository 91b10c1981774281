/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Receivers that hang or die cost the healthy ones nothing. */

#include "simulator/stage.h"

#define SIZE 250000u

static void check_order(troupe_inbox_t *orders)
{
    troupe_letter_t *letter = NULL;
    CHECK_OK(stage_publish(0, "orders", SIZE));
    CHECK_OK(troupe_inbox_receive(orders, 1000, &letter));
    troupe_letter_free(&letter);
}

/* Publishes twice the node's memory, to `topics` topics in turn. */
static void flood(uint32_t topics)
{
    const troupe_publish_options_t options = {sizeof(options), .to = TROUPE_TO_ALL};
    for (uint32_t i = 0; i < 2 * stage.memory / SIZE; i++, stage_sleep(25)) {
        const char name = (char)('A' + i % topics);
        troupe_topic_t topic;
        REQUIRE_OK(troupe_topic_open(stage_node(0), &name, 1, NULL, &topic));
        REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic, &options, TROUPE_TYPE_BLOB, zeros, SIZE, 60000));
    }
}

static void hung_worker(troupe_node_t *node TRP_UNUSED, void *inbox)
{
    troupe_letter_t *letter = NULL;
    CHECK_OK(troupe_inbox_receive(inbox, 60000, &letter));
    while (!stage.is_over) {
        stage_sleep(1000);
    }
    troupe_letter_free(&letter);
}

static void check_hung_threads(uint32_t len, bool is_pool)
{
    const troupe_subscribe_options_t options = {sizeof(options), .group = is_pool ? "pool" : NULL};
    stage_begin(1, 64 * MIB);
    troupe_inbox_t *orders = stage_inbox(0, "orders");
    for (uint32_t i = 0; i < len; i++) {
        const char name[2] = {(char)('A' + (is_pool ? 0 : i))};
        troupe_inbox_t *inbox = stage_inbox(0, NULL);
        REQUIRE_OK(troupe_inbox_subscribe(inbox, name, &options));
        REQUIRE_OK(troupe_sim_thread(stage.sim, 0, hung_worker, inbox));
    }
    flood(is_pool ? 1 : len);
    check_order(orders);
    stage_end();
}

static void hung_threads_leave_memory_for_the_others(void)
{
    check_hung_threads(8, true);
    check_hung_threads(24, true);
    check_hung_threads(24, false);
}

static troupe_err_t reader_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return stage_subscribe(self, "rows");
}

static troupe_err_t reader_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static void a_killed_subscriber_does_not_pause_its_topic(void)
{
    static const troupe_behavior_t reader = {sizeof(reader), .init = reader_init, .receive = reader_receive};
    stage_begin(3, 256 * MIB);
    (void)stage_spawn(2, &reader, NULL);
    stage_sleep(1000);
    troupe_port_close(&stage.ports[2]);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(10);
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    for (uint32_t i = 0; i < 14 * MIB / 50000; i++) {
        CHECK_OK(stage_publish(0, "rows", 50000));
    }
    CHECK_OK(troupe_port_flush(stage.ports[0], 3000));
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - begin_ms, 300);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(hung_threads_leave_memory_for_the_others),
    CHECK_CASE(a_killed_subscriber_does_not_pause_its_topic),
};

CHECK_MAIN("simulator.stalls", cases)
