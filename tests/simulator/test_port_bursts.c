/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A port takes a burst with a timeout of 0 up to a size in bytes, and delivers it in order. */

#include "simulator/stage.h"

constexpr uint32_t SOURCE = 0;
constexpr uint32_t TARGET = 1;
constexpr size_t BURST_SIZE = 4 * MIB; /* As in inbox.h. */
constexpr size_t OVERHEAD_SIZE_MAX = 128;
constexpr size_t NAME_SIZE = sizeof("px.00000") - 1;

static struct {
    uint32_t sent;
    uint32_t got;
} feed;

static troupe_err_t screen_init(troupe_actor_t *self, void *, const void *)
{
    return troupe_topic_subscribe(self, "px.>", nullptr);
}

static troupe_err_t screen_receive(troupe_actor_t *, void *, const troupe_message_t *message)
{
    if (message->type.id == TROUPE_TYPE_BLOB.id) {
        REQUIRE(memcmp(message->body, &feed.got, sizeof(feed.got)) == 0);
        feed.got++;
    }
    return TROUPE_OK;
}

static void begin(size_t memory)
{
    static const troupe_behavior_t screen = {.init = screen_init, .receive = screen_receive};
    memset(&feed, 0, sizeof(feed));
    stage_begin(2, memory);
    (void)stage_spawn(TARGET, &screen, nullptr);
    stage_sleep(1000);
}

/* Returns how many publishes the port has taken. The node is paused, so no dispatcher makes room meanwhile. */
static uint32_t burst(uint32_t len, size_t size)
{
    static uint8_t body[60000];
    REQUIRE_OK(troupe_sim_pause(stage.sim, SOURCE, true));

    uint32_t taken = 0;
    for (troupe_err_t err = TROUPE_OK; taken < len && err == TROUPE_OK;) {
        char name[NAME_SIZE + 1];
        troupe_topic_t topic;
        (void)snprintf(name, sizeof(name), "px.%05u", taken % 5000);
        REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), name, NAME_SIZE, nullptr, &topic));
        memcpy(body, &feed.sent, sizeof(feed.sent));
        err = troupe_port_publish_with(stage.ports[SOURCE], topic, TROUPE_WITH(publish, .to = TROUPE_TO_SUBSCRIBERS),
                                       TROUPE_TYPE_BLOB, body, size, 0);
        REQUIRE(err == TROUPE_OK || err == TROUPE_EFULL);
        if (err == TROUPE_OK) {
            taken++;
            feed.sent++;
        }
    }

    REQUIRE_OK(troupe_sim_pause(stage.sim, SOURCE, false));
    return taken;
}

static void bursts_of_thousands_of_prices_are_taken_and_arrive_in_order(void)
{
    static const uint32_t lens[] = {1023, 1025, 5000, 20000, 1, 5000};
    begin(1024 * MIB);
    for (size_t i = 0; i < TRP_ARRAY_LEN(lens); i++) {
        CHECK_EQ_U64(burst(lens[i], 40), lens[i]);
        stage_sleep(1000);
        CHECK_EQ_U64(feed.got, feed.sent);
    }
    stage_end();
}

static void check_bound(size_t memory, size_t bound, size_t size)
{
    begin(memory);
    const uint32_t taken = burst(UINT32_MAX, size);
    CHECK_GE_U64(taken * (size + NAME_SIZE + OVERHEAD_SIZE_MAX), bound);
    CHECK_LT_U64((taken - 2) * size, bound);

    stage_sleep(2000);
    CHECK_EQ_U64(feed.got, feed.sent);
    stage_end();
}

static void the_bound_is_in_bytes_whatever_the_bodies_are(void)
{
    check_bound(1024 * MIB, BURST_SIZE, 41);
    check_bound(1024 * MIB, BURST_SIZE, 8000);
    check_bound(1024 * MIB, BURST_SIZE, 60000);
}

static void a_small_node_has_a_smaller_bound(void)
{
    check_bound(32 * MIB, 2 * MIB, 1000);
}

static void a_flood_gets_one_burst_until_it_pauses(void)
{
    begin(1024 * MIB);
    CHECK_GE_U64(burst(UINT32_MAX, 60000), 69);
    for (int i = 0; i < 10; i++) {
        stage_sleep(200);
        CHECK_LT_U64(burst(UINT32_MAX, 60000), 20);
    }

    stage_sleep(1100);
    CHECK_GE_U64(burst(UINT32_MAX, 60000), 69);
    stage_sleep(1000);
    CHECK_EQ_U64(feed.got, feed.sent);
    stage_end();
}

static void a_stop_delivers_bursts_over_a_slow_link(void)
{
    begin(1024 * MIB);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, TARGET, 2000000));
    while (burst(UINT32_MAX, 1000) > 0) {
        stage_sleep(1);
    }

    CHECK_OK(troupe_node_stop(stage_node(SOURCE), TROUPE_STOP_DEFAULT));
    stage_sleep(1000);
    CHECK_EQ_U64(feed.got, feed.sent);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(bursts_of_thousands_of_prices_are_taken_and_arrive_in_order),
    CHECK_CASE(the_bound_is_in_bytes_whatever_the_bodies_are),
    CHECK_CASE(a_small_node_has_a_smaller_bound),
    CHECK_CASE(a_flood_gets_one_burst_until_it_pauses),
    CHECK_CASE(a_stop_delivers_bursts_over_a_slow_link),
};

CHECK_MAIN("simulator.port_bursts", cases)
