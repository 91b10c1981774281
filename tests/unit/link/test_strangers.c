/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who knocks at a node and never becomes its peer: silent clients, and nodes that can't be dialled back. They
 * are forgotten, and keep nobody out. */

#include "puppeteer.h"

#define UID_A UINT64_C(0xa1a1a1a1a1)
#define UID_B UINT64_C(0xb2b2b2b2b2)
#define CROWD 100u
#define SILENT 10u
#define NOWHERE "127.0.0.1:1"

static pair_end_t node;
static puppet_t puppet;    /* Speaks for all of the crowd. */
static void *crowd[CROWD]; /* Their connections. */
static uint32_t crowd_len;

static void begin(uint32_t connections_max, uint32_t stranger_ms)
{
    crowd_len = 0;
    puppet_open(&puppet, 1);
    pair_prepare(&node, UID_A);
    node.options.connections_max = connections_max;
    node.options.unverified_peer_ms = stranger_ms;
    REQUIRE_OK(pair_start(&node));
}

static void finish(void)
{
    for (uint32_t i = 0; i < crowd_len; i++) {
        (void)zmq_close(crowd[i]);
    }
    trp_link_destroy(&node.link);
    puppet_close(&puppet);
}

static bool is_connected(void *client)
{
    int events = 0;
    size_t size = sizeof(events);
    return zmq_getsockopt(client, ZMQ_EVENTS, &events, &size) == 0 && (events & ZMQ_POLLOUT) != 0;
}

/* A ZeroMQ client that says nothing; returns when it is connected. */
static void come_silently(void)
{
    char endpoint[96];
    int one = 1;
    int never = -1;
    void *client = zmq_socket(puppet.context, ZMQ_DEALER);
    (void)snprintf(endpoint, sizeof(endpoint), "tcp://%s", trp_link_address(node.link));
    (void)zmq_setsockopt(client, ZMQ_RECONNECT_IVL, &never, sizeof(never));
    (void)zmq_setsockopt(client, ZMQ_IMMEDIATE, &one, sizeof(one)); /* Nothing is sent before. */
    CHECK_EQ_I64(zmq_connect(client, endpoint), 0);
    CHECK_EVENTUALLY(is_connected(client), PAIR_WAIT_MS);
    crowd[crowd_len++] = client;
}

/* A node that never was here says HELLO, and no more. It is dialled back, or told that it can't be. */
static void come_as_node(bool has_address)
{
    puppet.uid++;
    uint32_t conn = puppet_hello(&puppet, node.link, puppet.uid, 0);
    if (has_address) {
        CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_HELLO).kind, TRP_FRAME_HELLO);
    } else {
        CHECK_EQ_U64(puppet_hear_reply(&puppet, conn), TRP_FRAME_REFUSE);
    }
    crowd[crowd_len++] = puppet.conns[conn];
    puppet.conns_len = 0;
}

static size_t known(void)
{
    return trp_link_peers(node.link, NULL, 0);
}

static void open_node(pair_end_t *other)
{
    pair_open(other, UID_B);
    CHECK_OK(trp_link_dial(other->link, trp_link_address(node.link), 0));
    CHECK_EVENTUALLY(pair_is_up(other, UID_A) && pair_is_up(&node, UID_B), PAIR_WAIT_MS);
}

static void a_node_comes_up(void)
{
    pair_end_t other;
    open_node(&other);
    trp_link_destroy(&other.link);
}

static void who_proves_nothing_is_sent_away_and_forgotten(void)
{
    pair_end_t other;
    begin(0, 1000);
    open_node(&other);
    come_silently();
    (void)snprintf(puppet.address, sizeof(puppet.address), "%s", NOWHERE);
    for (uint32_t i = 1; i < CROWD; i++) {
        come_as_node(false);
    }
    CHECK_EVENTUALLY(known() == 1, PAIR_WAIT_MS);
    CHECK_EVENTUALLY(!is_connected(crowd[0]), PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&node, TRP_LINK_EVENT_LOST), 0);
    CHECK_EQ_U64(pair_events(&other, TRP_LINK_EVENT_LOST), 0);
    trp_link_destroy(&other.link);
    finish();
}

/* They can be dialled, and never answer: each attempt goes on until its end. */
static void a_crowd_of_nodes_keeps_none_out(void)
{
    begin(4 * TRP_LINK_UNVERIFIED_MIN, 0);
    for (uint32_t i = 0; i < CROWD; i++) {
        come_as_node(true);
    }
    a_node_comes_up();
    CHECK_LE_U64(known(), TRP_LINK_UNVERIFIED_MIN + 1);
    finish();
}

static void silent_clients_keep_no_node_out(void)
{
    begin(SILENT, 0);
    for (uint32_t i = 0; i < SILENT; i++) {
        come_silently();
    }
    a_node_comes_up();
    finish();
}

/* A session has each lane once. */
static void lanes_of_one_peer_keep_no_node_out(void)
{
    uint64_t theirs = 0;
    begin(SILENT, 0);
    uint32_t control = puppet_meet(&puppet, &node, 77, &theirs);
    for (uint32_t i = 1; i < SILENT; i++) {
        come_silently();
        puppet.conns[control + 1] = crowd[i - 1];
        puppet_welcome_lane(&puppet, control + 1, TRP_LANE_ORDINARY,
                            (const uint64_t[]){77, theirs});
    }
    puppet_ping(&puppet, control, 1); /* What came before is taken then. */
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_PONG).kind, TRP_FRAME_PONG);
    a_node_comes_up();
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(who_proves_nothing_is_sent_away_and_forgotten),
    CHECK_CASE(a_crowd_of_nodes_keeps_none_out),
    CHECK_CASE(silent_clients_keep_no_node_out),
    CHECK_CASE(lanes_of_one_peer_keep_no_node_out),
};

CHECK_MAIN("link.strangers", cases)
