/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order and the pace in which data lanes open. */

#include <string.h>

#include "base/clock.h"
#include "net/link/dial/lane_queue.h"
#include "support/check.h"

#define PEERS 20u

static trp_lane_queue_t queue;
static trp_random_t order;
static trp_outbound_t conns[PEERS];

static trp_socket_t *lane(uint32_t index)
{
    return &conns[index].lanes[TRP_LANE_ORDINARY];
}

/* Only the first three peers answer pings. */
static void want_all(void)
{
    static trp_peer_t peers[PEERS];
    for (uint32_t i = 0; i < PEERS; i++) {
        peers[i].silence.lanes[TRP_LANE_CONTROL].silent_ns = i < 3 ? 0 : 2 * TRP_NS_PER_S;
        conns[i].peer = &peers[i];
        lane(i)->conn = &conns[i];
        trp_lane_queue_add(&queue, lane(i));
        trp_lane_queue_add(&queue, lane(i));
    }
}

static void begin(void)
{
    memset(conns, 0, sizeof(conns));
    trp_lane_queue_init(&queue);
    want_all();
}

static uint32_t open_lanes(uint64_t now_ms, bool is_paced)
{
    uint32_t len = 0;
    while (trp_lane_queue_next(&queue, &order, trp_clock_from_ms(now_ms), is_paced) != NULL) {
        len++;
    }
    return len;
}

static void an_overloaded_host_opens_one_lane_at_a_time(void)
{
    begin();
    CHECK_EQ_U64(open_lanes(0, true), 1);
    for (uint32_t i = 0; i < 100; i++) {
        trp_lane_queue_tick(&queue, i % 10 == 0);
        CHECK_EQ_U64(open_lanes(i, true), 0);
    }
    trp_list_unlink(trp_list_first(&queue.opening));
    CHECK_EQ_U64(open_lanes(0, true), 1);
    CHECK_EQ_U64(open_lanes(TRP_LINK_SILENT_MS, true), 1); /* The other is blocked. */
}

static void the_width_doubles_on_an_idle_host_until_all_lanes_are_open(void)
{
    begin();
    trp_lane_queue_tick(&queue, false);
    trp_lane_queue_tick(&queue, false);
    CHECK_EQ_U64(open_lanes(0, true), 4);
    for (uint32_t i = 0; i < PEERS; i++) {
        trp_list_unlink(&lane(i)->queued);
    }
    want_all();
    CHECK_EQ_U64(open_lanes(0, true), 1);
}

static void without_pacing_no_lane_waits(void)
{
    begin();
    trp_lane_queue_tick(&queue, true);
    CHECK_EQ_U64(open_lanes(0, false), PEERS);
}

static void nodes_choose_different_peers_and_no_silent_one_first(void)
{
    uint32_t chosen = 0;
    for (uint64_t seed = 0; seed < 50; seed++) {
        begin();
        trp_random_seed(&order, seed);
        chosen |= 1u << (trp_lane_queue_next(&queue, &order, 0, true)->conn - conns);
    }
    CHECK_EQ_U64(chosen, 7);
}

static void only_an_overloaded_host_gives_a_handshake_more_time(void)
{
    begin();
    trp_socket_t *socket = trp_lane_queue_next(&queue, &order, 0, true);
    CHECK_FALSE(trp_lane_queue_excuses(&queue, socket, 5 * TRP_NS_PER_S));
    trp_lane_queue_tick(&queue, true);
    CHECK_TRUE(trp_lane_queue_excuses(&queue, socket, 5 * TRP_NS_PER_S));
    CHECK_FALSE(trp_lane_queue_excuses(&queue, socket, 12 * TRP_NS_PER_S));
    trp_list_unlink(&socket->queued);
    CHECK_FALSE(trp_lane_queue_excuses(&queue, socket, 5 * TRP_NS_PER_S));
}

static const check_case_t cases[] = {
    CHECK_CASE(an_overloaded_host_opens_one_lane_at_a_time),
    CHECK_CASE(the_width_doubles_on_an_idle_host_until_all_lanes_are_open),
    CHECK_CASE(without_pacing_no_lane_waits),
    CHECK_CASE(only_an_overloaded_host_gives_a_handshake_more_time),
    CHECK_CASE(nodes_choose_different_peers_and_no_silent_one_first),
};

CHECK_MAIN("link.lane_queue", cases)
