/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* No peer uses up a node's memory: what waits for dispatchers that hang is bounded, and of what peers share
 * each gets a part. */

#include "actor/api/budget.h"
#include "base/fair_share.h"
#include "net/link/receive/reorder.h"
#include "net/link/state.h"
#include "puppeteer.h"
#include "scene.h"

#define NODE UINT64_C(0xa1a1a1a1a1)
#define PEER UINT64_C(0xb2b2b2b2b2)
#define OTHER UINT64_C(0xc3c3c3c3c3)
#define NONCE UINT64_C(77)
#define MIB (UINT64_C(1) << 20)

static scene_t node;
static puppet_t puppet;
static probe_t probe;
static troupe_ref_t actor;
static uint64_t nonce;   /* Of the node's control connection. */
static uint32_t control; /* The puppet's. */

/* A node with that ceiling for message memory, and a puppet that has a session with it. */
static void begin(size_t ceiling)
{
    memset(&probe, 0, sizeof(probe));
    scene_prepare_below(&node, NODE, ceiling);
    scene_start(&node);
    puppet_open(&puppet, PEER);
    actor = stage_puppet_at(&node.stage, &probe, 1);
    control = puppet_meet(&puppet, &node.end, NONCE, &nonce);
}

static void finish(void)
{
    scene_close(&node);
    puppet_close(&puppet);
}

static trp_link_peer_info_t info_of_peer(void)
{
    trp_link_peer_info_t info = {0};
    CHECK_OK(trp_link_peer(node.end.link, PEER, &info));
    return info;
}

/* ---- dispatchers that hang ------------------------------------------------------------------- */

static _Atomic bool is_blocked;
static _Atomic bool hangs;

static void block_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)payload;
    (void)size;
    atomic_store(&hangs, true);
    while (atomic_load(&is_blocked)) {
        check_rest();
    }
}

static void block(uint32_t dispatcher)
{
    const uint8_t nothing = 0;
    atomic_store(&is_blocked, true);
    atomic_store(&hangs, false);
    REQUIRE_OK(trp_runtime_post(node.stage.node.runtime, dispatcher, block_task, &nothing,
                                sizeof(nothing)));
    CHECK_EVENTUALLY(atomic_load(&hangs), PAIR_WAIT_MS); /* What comes now waits. */
}

#define FLOOD_LEN 200000u /* Frames that take more memory than one peer may, whatever they carry. */

/* Says one frame again and again on the control lane, until the session ends; false: it does not. */
static bool flood_ends_session(trp_frame_header_t header, trp_view_t body)
{
    uint8_t frame[1024] = {0};
    size_t size = TRP_WIRE_FRAME_SIZE + body.size;
    REQUIRE(size <= sizeof(frame));
    memcpy(frame + TRP_WIRE_FRAME_SIZE, body.data, body.size);
    for (uint32_t i = 0; i < FLOOD_LEN && pair_events(&node.end, TRP_LINK_EVENT_LOST) == 0; i++) {
        trp_wire_put_frame(frame, &header);
        header.sequence += header.count;
        CHECK_EQ_I64(zmq_send(puppet.conns[control], frame, size, 0), (int64_t)size);
    }
    return CHECK_WAIT(pair_events(&node.end, TRP_LINK_EVENT_LOST) == 1, PAIR_WAIT_MS);
}

static void who_sends_urgent_mail_to_a_dispatcher_that_hangs_loses_the_session(void)
{
    begin(0);
    uint8_t mail[TRP_WIRE_ENVELOPE_SIZE + sizeof(uint64_t)] = {0};
    const trp_envelope_t envelope = {.kind = TRP_ENVELOPE_USER,
                                     .type = TROUPE_TYPE_BYTES.id,
                                     .size = sizeof(uint64_t),
                                     .target = actor.id,
                                     .sender = 1};
    (void)trp_wire_put_envelope(mail, &envelope);
    const trp_frame_header_t header = {
        .kind = TRP_FRAME_DATA, .lane = TRP_LANE_CONTROL, .count = 1};
    /* Below this mark, the frames of a blocked dispatcher would count as message memory instead. */
    const size_t used = trp_budget_mark(node.end.link->runtime, TRP_MARK_LOSSY);
    CHECK(trp_depot_charge(node.end.link->runtime->depot, used, false));
    block(1);
    CHECK_TRUE(flood_ends_session(header, trp_view_make(mail, sizeof(mail))));
    uint64_t taken = info_of_peer().messages_in;
    CHECK_LE_U64(taken * sizeof(trp_received_t), TRP_LINK_CONTROL_HELD_MAX);
    trp_depot_discharge(node.end.link->runtime->depot, used);
    atomic_store(&is_blocked, false);
    CHECK_EVENTUALLY(probe_count(&probe, PROBE_MESSAGE) == taken, PAIR_WAIT_MS);
    finish();
}

static void who_sends_services_to_a_dispatcher_that_hangs_loses_the_session(void)
{
    begin(0);
    static const uint8_t body[900];
    const trp_frame_header_t header = {
        .kind = TRP_FRAME_SERVICE, .lane = TRP_LANE_CONTROL, .sequence = TRP_SERVICE_TEST};
    block(SCENE_DISPATCHERS);
    CHECK_TRUE(flood_ends_session(header, trp_view_make(body, sizeof(body))));
    CHECK_EQ_U64(atomic_load(&node.end.received), 0);
    atomic_store(&is_blocked, false);
    CHECK_EVENTUALLY(atomic_load(&node.end.received) > 0, PAIR_WAIT_MS);
    finish();
}

/* ---- large bodies ---------------------------------------------------------------------------- */

/* Begins a body of that size, and never ends it. */
static void claim(uint32_t bulk, uint64_t id, uint64_t size)
{
    uint8_t head[TRP_WIRE_CHUNK_SIZE];
    const trp_chunk_t chunk = {.bulk_id = id, .size = size};
    trp_wire_put_chunk(head, &chunk);
    CHECK_EQ_I64(zmq_send(puppet.conns[bulk], head, sizeof(head), ZMQ_SNDMORE), sizeof(head));
    CHECK_EQ_I64(zmq_send(puppet.conns[bulk], head, 1, 0), 1);
}

static uint32_t open_bulk(void)
{
    return puppet_open_lane(&puppet, node.end.link, TRP_LANE_BULK,
                            (const uint64_t[]){NONCE, nonce});
}

static troupe_err_t act_send_large(troupe_actor_t *self, probe_t *own, void *argument)
{
    (void)own;
    static const uint8_t body[TRP_LINK_ORDINARY_SIZE_MAX + 1];
    return troupe_tell(self, actor, *(const troupe_type_t *)argument, body, sizeof(body));
}

static void who_fills_the_memory_for_large_bodies_leaves_room_for_others(void)
{
    static scene_t other;
    static probe_t source;
    begin(0);
    uint32_t bulk = open_bulk();
    claim(bulk, 1, TROUPE_BULK_SIZE_MAX);
    claim(bulk, 2, TROUPE_BULK_SIZE_MAX);
    claim(bulk, 3, TRP_LINK_ORDINARY_SIZE_MAX + 1);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_BULK_END).sequence, 3); /* It has its share. */
    memset(&source, 0, sizeof(source));
    scene_open(&other, OTHER);
    scene_connect(&other, &node, NULL);
    (void)scene_type(&node, "large", MIB);
    troupe_type_t type = scene_type(&other, "large", MIB);
    troupe_ref_t sender = stage_puppet_at(&other.stage, &source, 0);
    CHECK_OK(stage_do(&other.stage, sender, act_send_large, &type));
    CHECK_EVENTUALLY(probe_count(&probe, PROBE_MESSAGE) == 1, PAIR_WAIT_MS);
    scene_close(&other);
    finish();
}

static void a_large_body_leaves_a_node_with_little_memory_some_of_it(void)
{
    begin(32 * MIB);
    uint32_t bulk = open_bulk();
    claim(bulk, 1, 20 * MIB);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_BULK_END).sequence, 1);
    claim(bulk, 2, 16 * MIB);
    claim(bulk, 3, MIB);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_BULK_END).sequence, 3);
    finish();
}

/* ---- what is held back ----------------------------------------------------------------------- */

#define HELD_LEN_MAX 64u

typedef struct held_bench {
    trp_link_t link;
    trp_depot_t depot;
    trp_peer_t peers[2];
    trp_held_t *held[HELD_LEN_MAX];
    uint32_t len;
} held_bench_t;

static held_bench_t bench;

static void bench_begin(void)
{
    memset(&bench, 0, sizeof(bench));
    REQUIRE_OK(trp_depot_init(&bench.depot, 64 * MIB));
    bench.link.budget.depot = &bench.depot;
    bench.link.budget.size_max = MIB;
    for (uint32_t i = 0; i < 2; i++) {
        bench.peers[i].link = &bench.link;
        atomic_init(&bench.peers[i].refs, 1);
    }
}

static troupe_err_t bench_hold(uint32_t peer, const trp_envelope_t *envelope, size_t size)
{
    static const uint8_t body[TRP_LINK_ORDINARY_SIZE_MAX];
    REQUIRE(bench.len < HELD_LEN_MAX);
    troupe_err_t err = trp_held_new(&bench.peers[peer], envelope, trp_view_make(body, size),
                                    &bench.held[bench.len]);
    bench.len += err == TROUPE_OK;
    return err;
}

static void mail_that_one_has_held_back_leaves_room_for_that_of_others(void)
{
    const trp_envelope_t envelope = {.kind = TRP_ENVELOPE_USER};
    bench_begin();
    while (bench_hold(0, &envelope, TRP_LINK_ORDINARY_SIZE_MAX) == TROUPE_OK) {
    }
    CHECK_EQ_U64(bench.len, 10); /* Two thirds. */
    CHECK_EQ_U64(trp_depot_used(&bench.depot), atomic_load(&bench.link.held_size));
    CHECK_ERR(bench_hold(0, &envelope, TRP_LINK_ORDINARY_SIZE_MAX), TROUPE_EFULL);
    CHECK_OK(bench_hold(1, &envelope, TRP_LINK_ORDINARY_SIZE_MAX));
    while (bench.len > 0) {
        trp_held_free(bench.held[--bench.len]);
    }
    CHECK_EQ_U64(trp_depot_used(&bench.depot), 0);
    CHECK_EQ_U64(atomic_load(&bench.link.held_size), 0);
    CHECK_EQ_U64(atomic_load(&bench.peers[0].held_size), 0);
    CHECK_EQ_U64(atomic_load(&bench.peers[0].refs), 1);
}

/* A hold with two stand-ins behind it, whose bodies come first: only one has room. */
static void bodies_that_come_before_their_turn_count_as_held_back(void)
{
    const trp_envelope_t envelope = {
        .kind = TRP_ENVELOPE_USER, .flags = TRP_ENVELOPE_PLACEHOLDER, .target = 1, .sender = 1};
    static trp_body_t body = {.refs = 1, .size = MIB / 2};
    trp_reorder_t holds;
    bench_begin();
    trp_reorder_init(&holds);
    CHECK_OK(trp_reorder_begin(&holds, PEER, &envelope, 1, false));
    trp_reorder_entry_t *hold = trp_reorder_match(&holds, PEER, &envelope);
    REQUIRE_NOT_NULL(hold);
    for (uint64_t id = 2; id <= 3; id++) {
        const trp_placeholder_t standin = {id, body.size};
        CHECK_OK(bench_hold(0, &envelope, TRP_WIRE_PLACEHOLDER_SIZE));
        trp_wire_put_placeholder(bench.held[id - 2]->body, &standin);
        trp_reorder_add(&holds, hold, bench.held[id - 2]);
        trp_reorder_arrive(&holds, PEER, id, &body);
        CHECK_TRUE(bench.held[id - 2]->has_arrived);
    }
    CHECK_TRUE(bench.held[0]->bulk == &body);
    CHECK_NULL(bench.held[1]->bulk);
    CHECK_TRUE(trp_reorder_end(&holds, PEER, 1) == hold);
    for (trp_held_t *held = NULL; (held = trp_reorder_entry_next(hold)) != NULL;) {
        trp_held_free(held);
    }
    trp_free(hold);
    CHECK_EQ_U64(atomic_load(&bench.link.held_size), 0);
    CHECK_EQ_U64(atomic_load(&body.refs), 1);
}

/* ---- the arithmetic -------------------------------------------------------------------------- */

static void one_gets_two_thirds_and_the_next_two_thirds_of_the_rest(void)
{
    CHECK_TRUE(trp_fair_share_allows(0, 0, 900, 600));
    CHECK_FALSE(trp_fair_share_allows(0, 0, 900, 601));
    CHECK_FALSE(trp_fair_share_allows(600, 600, 900, 1));
    CHECK_TRUE(trp_fair_share_allows(0, 600, 900, 200));
    CHECK_FALSE(trp_fair_share_allows(0, 600, 900, 201));
    CHECK_FALSE(trp_fair_share_allows(0, 901, 900, 0));
    CHECK_FALSE(trp_fair_share_allows(0, 0, 900, UINT64_MAX));
}

static const check_case_t cases[] = {
    CHECK_CASE(who_sends_urgent_mail_to_a_dispatcher_that_hangs_loses_the_session),
    CHECK_CASE(who_sends_services_to_a_dispatcher_that_hangs_loses_the_session),
    CHECK_CASE(who_fills_the_memory_for_large_bodies_leaves_room_for_others),
    CHECK_CASE(a_large_body_leaves_a_node_with_little_memory_some_of_it),
    CHECK_CASE(mail_that_one_has_held_back_leaves_room_for_that_of_others),
    CHECK_CASE(bodies_that_come_before_their_turn_count_as_held_back),
    CHECK_CASE(one_gets_two_thirds_and_the_next_two_thirds_of_the_rest),
};

CHECK_MAIN("link.share", cases)
