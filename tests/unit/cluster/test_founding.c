/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Promises between nodes that lost a split, with messages that cross or come late. One core is real,
 * and the test speaks for the others. */

#include <string.h>

#include "base/clock.h"
#include "cluster/core/core.h"
#include "cluster/wire/wire.h"
#include "support/check.h"
#include "support/cluster_core.h"

/* The members of the last view. A uid's last digit is the place of its address. */
enum { A = 10, B = 11, C = 12, NEXT_INCARNATION = 10 };
static const char *const addresses[] = {"a:1", "b:1", "c:1"};

typedef struct node {
    trp_cluster_core_t *core;
    uint64_t now;
    bool is_disk_slow; /* The test itself reports a promise as saved. */
    uint32_t saves;
    trp_wire_t sent[TRP_WIRE_TYPE_LAST + 1]; /* The last of each type. */
} node_t;

static uint64_t promised_uid(const node_t *node)
{
    trp_last_view_t view = {0};
    REQUIRE(trp_cluster_core_last_view(node->core, &view));
    return view.promise.uid;
}

static void drain(node_t *node)
{
    trp_output_t output;
    while (trp_cluster_core_next(node->core, &output)) {
        if (output.kind == TRP_OUTPUT_SEND) {
            trp_wire_t wire;
            trp_unpack_t items;
            trp_unpack_zone_t *zone = NULL;
            REQUIRE_OK(trp_wire_decode(&zone, trp_view_make(output.data, output.size), &wire, &items));
            trp_unpack_zone_destroy(&zone);
            node->sent[wire.type] = wire;
        }
        node->saves += output.kind == TRP_OUTPUT_PROMISE ? 1 : 0;
        if (output.kind == TRP_OUTPUT_PROMISE && !node->is_disk_slow) {
            trp_cluster_core_promise_saved(node->core, node->now, promised_uid(node));
        }
        trp_output_fini(&output);
    }
}

static void run(node_t *node, uint32_t duration_ms)
{
    for (uint32_t i = 0; i < duration_ms; i++) {
        node->now += TRP_NS_PER_MS;
        trp_cluster_core_tick(node->core, node->now);
        drain(node);
    }
}

static void meet(node_t *node, uint64_t uid)
{
    trp_cluster_core_peer_connected(node->core, node->now, uid, addresses[uid % 10]);
    drain(node);
}

static void say(node_t *node, uint64_t from, trp_wire_t wire)
{
    static trp_items_t items;
    uint8_t bytes[TRP_MESSAGE_SIZE_MAX];
    trp_item_t item = {.kind = TRP_ITEM_MEMBER,
                       .uid = from,
                       .state = TROUPE_MEMBER_JOINING,
                       .incarnation = 1,
                       .identity = {.uid = from, .address = trp_view_from_string(addresses[from % 10])}};
    trp_items_clear(&items);
    if (wire.type != TRP_WIRE_ANSWER) {
        REQUIRE(trp_items_add(&items, &item, TRP_ITEMS_SIZE_MAX));
    }
    size_t size = trp_wire_encode(&wire, &items, bytes);
    trp_cluster_core_message(node->core, node->now, from, bytes, size);
    drain(node);
}

static void answer(node_t *node, uint64_t from, uint64_t seq, bool is_promise)
{
    say(node, from, (trp_wire_t){.type = TRP_WIRE_ANSWER, .seq = seq, .code = is_promise});
}

/* Waits for the node's next SEEK. */
static trp_wire_t next_seek(node_t *node)
{
    const uint64_t last = node->sent[TRP_WIRE_SEEK].seq;
    for (uint32_t i = 0; i < 1000 && node->sent[TRP_WIRE_SEEK].seq == last; i++) {
        run(node, 1);
    }
    REQUIRE(node->sent[TRP_WIRE_SEEK].seq != last);
    return node->sent[TRP_WIRE_SEEK];
}

/* True if the node promises. The candidate first shows that it has no cluster. */
static bool ask(node_t *node, uint64_t from, uint64_t seq)
{
    answer(node, from, node->now, false);
    say(node, from, (trp_wire_t){.type = TRP_WIRE_SEEK, .seq = seq, .code = 1});
    REQUIRE(node->sent[TRP_WIRE_ANSWER].seq == seq);
    return node->sent[TRP_WIRE_ANSWER].code == 1;
}

static void withdraw(node_t *node, uint64_t from, uint64_t seq)
{
    say(node, from, (trp_wire_t){.type = TRP_WIRE_SEEK, .seq = seq});
}

/* Starts a node, and lets its waits for the others pass. Without a view it remembers all three. */
static node_t start(uint64_t uid, const trp_last_view_t *view)
{
    trp_last_view_t all = {.members = {{.address = "a:1"}, {.address = "b:1"}, {.address = "c:1"}}, .len = 3};
    all.members[uid % 10].is_self = true;
    const trp_cluster_options_t options = {.uid = uid,
                                           .address = addresses[uid % 10],
                                           .seeds = addresses,
                                           .seeds_len = 3,
                                           .saves_promise = true,
                                           .last_view = view != NULL ? view : &all};
    node_t node = {.now = TRP_NS_PER_S};
    REQUIRE_OK(trp_cluster_core_create(&options, node.now, &node.core));
    run(&node, 6000);
    return node;
}

/* Node C, which reaches both others and has promised to A. */
static node_t start_promised(uint64_t candidate)
{
    node_t node = start(C, NULL);
    meet(&node, candidate);
    meet(&node, B);
    REQUIRE(ask(&node, candidate, 100));
    REQUIRE(!ask(&node, B, 101));
    return node;
}

/* With a long round trip, the majority comes and goes between two answers. */
static void a_candidate_does_not_use_a_promise_that_crossed_its_withdrawal(void)
{
    node_t node = start(A, NULL);
    meet(&node, C);
    const uint64_t first = node.now;
    run(&node, 700);
    answer(&node, C, first, false);
    trp_wire_t asking = next_seek(&node);
    REQUIRE(asking.code == 1);
    while (node.sent[TRP_WIRE_SEEK].code == 1) {
        asking = node.sent[TRP_WIRE_SEEK];
        (void)next_seek(&node);
    }
    answer(&node, C, asking.seq, true);
    REQUIRE(!trp_cluster_core_is_member(node.core));
    answer(&node, C, next_seek(&node).seq, true);
    CHECK(trp_cluster_core_is_member(node.core));
    trp_cluster_core_destroy(&node.core);
}

static void a_candidate_does_not_use_the_promise_of_a_replaced_process(void)
{
    node_t node = start(A, NULL);
    meet(&node, B);
    meet(&node, C);
    answer(&node, B, node.now, false);
    answer(&node, C, node.now, false);
    const uint64_t seq = next_seek(&node).seq;
    answer(&node, C, seq, true);
    meet(&node, C + NEXT_INCARNATION);
    answer(&node, B, seq, true);
    REQUIRE(!trp_cluster_core_is_member(node.core));
    answer(&node, C + NEXT_INCARNATION, next_seek(&node).seq, true);
    CHECK(trp_cluster_core_is_member(node.core));
    trp_cluster_core_destroy(&node.core);
}

static void only_a_withdrawal_after_the_request_ends_a_promise(void)
{
    node_t node = start_promised(A);
    CHECK(ask(&node, A, 98));
    withdraw(&node, A, 99);
    CHECK(!ask(&node, B, 102));
    withdraw(&node, A, 103);
    CHECK(ask(&node, B, 104));
    trp_cluster_core_destroy(&node.core);
}

static void only_a_later_process_at_the_address_ends_a_promise(void)
{
    node_t node = start_promised(A + NEXT_INCARNATION);
    withdraw(&node, A, 200);
    CHECK(!ask(&node, B, 102));
    meet(&node, A + 2 * NEXT_INCARNATION);
    withdraw(&node, A + 2 * NEXT_INCARNATION, 1);
    CHECK(ask(&node, B, 103));
    trp_cluster_core_destroy(&node.core);
}

static void a_promise_binds_the_next_incarnation_if_the_join_fails(void)
{
    trp_last_view_t view = {0};
    node_t node = start_promised(A);
    say(&node, A, (trp_wire_t){.type = TRP_WIRE_WELCOME, .cluster = 7, .epoch = 1});
    REQUIRE(trp_cluster_core_is_member(node.core));
    run(&node, 4000);
    REQUIRE(!trp_cluster_core_is_member(node.core));
    (void)trp_cluster_core_last_view(node.core, &view);
    trp_cluster_core_destroy(&node.core);

    node = start(C + NEXT_INCARNATION, view.len > 0 ? &view : NULL);
    meet(&node, B);
    CHECK(!ask(&node, B, 102));
    meet(&node, A + NEXT_INCARNATION);
    withdraw(&node, A + NEXT_INCARNATION, 1);
    CHECK(ask(&node, B, 103));
    trp_cluster_core_destroy(&node.core);
}

/* True if the node's last answer is a promise, after a write has ended. */
static bool save(node_t *node, uint64_t uid)
{
    trp_cluster_core_promise_saved(node->core, node->now, uid);
    drain(node);
    return node->sent[TRP_WIRE_ANSWER].code == 1;
}

static void a_promise_is_sent_only_after_it_is_saved(void)
{
    node_t node = start(C, NULL);
    node.is_disk_slow = true;
    meet(&node, A);
    meet(&node, B);
    CHECK(!ask(&node, A, 100));
    CHECK(!ask(&node, B, 101));
    CHECK(!ask(&node, A, 102));
    CHECK_EQ_U64(promised_uid(&node), A);
    CHECK(strstr(trp_cluster_core_obstacle(node.core), "peers_file") != NULL);
    CHECK(save(&node, A));
    CHECK_EQ_U64(node.sent[TRP_WIRE_ANSWER].seq, 102);

    node.saves = 0;
    CHECK(ask(&node, A, 103));
    CHECK_EQ_U64(node.saves, 0);
    withdraw(&node, A, 104);
    CHECK_EQ_U64(node.saves, 1);
    CHECK(!ask(&node, B, 105));
    CHECK(!save(&node, A));
    CHECK(save(&node, B));
    trp_cluster_core_destroy(&node.core);
}

static void an_operator_waits_neither_for_a_promise_nor_for_the_disk(void)
{
    node_t node = start_promised(A);
    node.is_disk_slow = true;
    run(&node, 4000);
    say(&node, B, (trp_wire_t){.type = TRP_WIRE_SEEK, .seq = 102, .code = 1, .to = 1});
    CHECK_EQ_U64(node.sent[TRP_WIRE_ANSWER].code, 1);
    trp_cluster_core_destroy(&node.core);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_candidate_does_not_use_a_promise_that_crossed_its_withdrawal),
    CHECK_CASE(a_candidate_does_not_use_the_promise_of_a_replaced_process),
    CHECK_CASE(only_a_withdrawal_after_the_request_ends_a_promise),
    CHECK_CASE(only_a_later_process_at_the_address_ends_a_promise),
    CHECK_CASE(a_promise_binds_the_next_incarnation_if_the_join_fails),
    CHECK_CASE(a_promise_is_sent_only_after_it_is_saved),
    CHECK_CASE(an_operator_waits_neither_for_a_promise_nor_for_the_disk),
};

CHECK_MAIN("unit.cluster.founding", cases)
