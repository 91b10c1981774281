/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Streams, bulk bodies and walks, without sockets. */

#include <string.h>

#include "actor/memory/pool.h"
#include "base/memory.h"
#include "net/link/peer/peer.h"
#include "net/link/peer/retransmit_queue.h"
#include "net/link/peer/session.h"
#include "net/link/receive/frame_scan.h"
#include "net/link/send/bulk.h"
#include "net/link/send/frame.h"
#include "net/link/wire/ids_in.h"
#include "support/check.h"

/* ---- streams --------------------------------------------------------------------------------- */

static trp_frame_pool_t pool;

static trp_frame_t *frame_of(uint32_t user, uint32_t system)
{
    trp_frame_t *frame = trp_frame_take(&pool);
    REQUIRE_NOT_NULL(frame);
    frame->user_len = user;
    frame->system_len = system;
    frame->size += 10 * (user + system);
    return frame;
}

static void a_small_frame_gives_its_large_buffer_back(void)
{
    trp_frame_pool_t small;
    trp_retransmit_t stream;
    trp_retransmit_tally_t tally = {0, 0, 0};
    trp_frame_pool_init(&pool);
    trp_frame_pool_init_small(&small);
    trp_retransmit_init(&stream);
    trp_frame_t *frame = frame_of(1, 0);
    frame->size = TRP_LINK_SMALL_FRAME_SIZE;
    frame->data[frame->size - 1] = 7;
    frame = trp_frame_shrink(&small, frame);
    CHECK_EQ_U64(pool.out_len, 0);
    CHECK_EQ_U64(frame->data[frame->size - 1], 7);
    trp_retransmit_push(&stream, frame);
    frame = frame_of(1, 0);
    CHECK_FALSE(trp_retransmit_join(&stream, frame)); /* The small buffer is full. */
    frame->size = TRP_LINK_SMALL_FRAME_SIZE + 1;
    CHECK(trp_frame_shrink(&small, frame) == frame);
    trp_retransmit_push(&stream, frame);
    while (trp_retransmit_next(&stream) != NULL) {
    }
    CHECK_EQ_U64(stream.sent_weight, 1 + TRP_LINK_FRAME_WEIGHT);
    CHECK_OK(trp_retransmit_ack(&stream, 2, &tally));
    CHECK_EQ_U64(stream.sent_weight, 0);
    trp_frame_pool_fini(&small);
    trp_frame_pool_fini(&pool);
}

static void a_stream_numbers_keeps_and_lets_go(void)
{
    trp_frame_pool_init(&pool);
    trp_retransmit_t stream;
    trp_retransmit_init(&stream);
    trp_retransmit_push(&stream, frame_of(3, 0));
    trp_retransmit_push(&stream, frame_of(2, 1));
    trp_frame_t *first = trp_retransmit_next(&stream);
    CHECK_EQ_U64(first->sequence, 0);
    trp_frame_t *second = trp_retransmit_next(&stream);
    CHECK_EQ_U64(second->sequence, 3);
    CHECK_NULL(trp_retransmit_next(&stream));
    trp_retransmit_tally_t tally = {0, 0, 0};
    CHECK_ERR(trp_retransmit_ack(&stream, 7, &tally), TROUPE_EPROTOCOL);
    CHECK_ERR(trp_retransmit_ack(&stream, 2, &tally), TROUPE_EPROTOCOL);
    CHECK_EQ_U64(tally.user, 0);
    CHECK_OK(trp_retransmit_ack(&stream, 3, &tally));
    CHECK_EQ_U64(tally.user, 3);
    CHECK_OK(trp_retransmit_ack(&stream, 3, &tally));
    CHECK_OK(trp_retransmit_ack(&stream, 0, &tally)); /* An older one. */
    CHECK_OK(trp_retransmit_ack(&stream, 6, &tally));
    CHECK_EQ_U64(tally.user, 5);
    CHECK_EQ_U64(tally.system, 1);
    CHECK_NULL(stream.first);
    CHECK_EQ_U64(pool.out_len, 0);
    trp_frame_pool_fini(&pool);
}

static void a_rewound_stream_sends_the_same_numbers_again(void)
{
    trp_frame_pool_init(&pool);
    trp_retransmit_t stream;
    trp_retransmit_init(&stream);
    for (uint32_t i = 0; i < 3; i++) {
        trp_retransmit_push(&stream, frame_of(2, 0));
    }
    (void)trp_retransmit_next(&stream);
    (void)trp_retransmit_next(&stream);
    CHECK_EQ_U64(trp_retransmit_rewind(&stream), 2 * (TRP_WIRE_FRAME_SIZE + 20));
    trp_retransmit_tally_t tally = {0, 0, 0};
    CHECK_OK(trp_retransmit_ack(&stream, 2, &tally)); /* The peer had taken the first. */
    CHECK_EQ_U64(trp_retransmit_next(&stream)->sequence, 2);
    CHECK_EQ_U64(trp_retransmit_next(&stream)->sequence, 4);
    trp_retransmit_tally_t sent = {0, 0, 0};
    trp_retransmit_tally_t unsent = {0, 0, 0};
    trp_retransmit_push(&stream, frame_of(1, 0));
    trp_retransmit_clear(&stream, &sent, &unsent);
    CHECK_EQ_U64(sent.user, 4);
    CHECK_EQ_U64(unsent.user, 1);
    trp_frame_pool_fini(&pool);
}

static void small_frames_become_one_until_it_was_sent(void)
{
    trp_frame_pool_init(&pool);
    trp_retransmit_t stream;
    trp_retransmit_init(&stream);
    trp_frame_t *frame = frame_of(2, 0);
    CHECK_FALSE(trp_retransmit_join(&stream, frame)); /* There is none yet. */
    trp_retransmit_push(&stream, frame);
    frame = frame_of(1, 1);
    memset(frame->data + TRP_WIRE_FRAME_SIZE, 7, 20);
    CHECK_TRUE(trp_retransmit_join(&stream, frame));
    CHECK_EQ_U64(pool.out_len, 1);
    CHECK_EQ_U64(stream.waiting_size, TRP_WIRE_FRAME_SIZE + 40);
    frame = frame_of(1, 0);
    frame->epoch = 1;
    CHECK_FALSE(trp_retransmit_join(&stream, frame)); /* It builds on other definitions. */
    frame->epoch = 0;
    frame->size = TRP_LINK_BATCH_SIZE;
    CHECK_FALSE(trp_retransmit_join(&stream, frame)); /* It is large. */
    frame->size = TRP_WIRE_FRAME_SIZE + 10;
    const trp_frame_t *sent = trp_retransmit_next(&stream);
    CHECK_EQ_U64(trp_frame_len(sent), 4);
    CHECK_EQ_U64(sent->data[TRP_WIRE_FRAME_SIZE + 20], 7);
    CHECK_FALSE(trp_retransmit_join(&stream, frame));
    (void)trp_retransmit_rewind(&stream);
    CHECK_FALSE(trp_retransmit_join(&stream, frame)); /* The peer may have it as it was. */
    trp_retransmit_push(&stream, frame);
    trp_retransmit_tally_t tally = {0, 0, 0};
    CHECK_EQ_U64(trp_retransmit_next(&stream)->sequence, 0);
    CHECK_EQ_U64(trp_retransmit_next(&stream)->sequence, 4);
    CHECK_OK(trp_retransmit_ack(&stream, 5, &tally));
    CHECK_EQ_U64(tally.user, 4);
    CHECK_EQ_U64(tally.system, 1);
    CHECK_EQ_U64(pool.out_len, 0);
    trp_frame_pool_fini(&pool);
}

static void frames_are_judged_by_their_numbers(void)
{
    CHECK_EQ_U64(trp_retransmit_classify(10, 10, 5), TRP_TAKE_NEW);
    CHECK_EQ_U64(trp_retransmit_classify(10, 5, 5), TRP_TAKE_DUPLICATE);
    CHECK_EQ_U64(trp_retransmit_classify(10, 0, 3), TRP_TAKE_DUPLICATE);
    CHECK_EQ_U64(trp_retransmit_classify(10, 5, 6), TRP_TAKE_GAP);
    CHECK_EQ_U64(trp_retransmit_classify(10, 11, 1), TRP_TAKE_GAP);
    CHECK_EQ_U64(trp_retransmit_classify(UINT64_MAX, UINT64_MAX - 1, UINT32_MAX), TRP_TAKE_GAP);
}

static void both_sides_choose_the_same_of_two_sessions(void)
{
    CHECK_TRUE(trp_session_is_better(2, 1, 1, 9));
    CHECK_FALSE(trp_session_is_better(1, 9, 2, 1));
    CHECK_TRUE(trp_session_is_better(1, 9, 1, 1));
    CHECK_FALSE(trp_session_is_better(1, 1, 1, 1));
}

/* ---- bulk bodies ----------------------------------------------------------------------------- */

typedef struct bulk_bench {
    trp_depot_t depot;
    trp_bulk_set_t set;
    trp_bulk_budget_t budget;
} bulk_bench_t;

static void bulk_open(bulk_bench_t *bench, size_t size_max)
{
    REQUIRE_OK(trp_depot_init(&bench->depot, 64u << 20));
    trp_bulk_set_init(&bench->set, 1);
    bench->budget = (trp_bulk_budget_t){.depot = &bench->depot, .size_max = size_max};
}

static void bulk_close(bulk_bench_t *bench)
{
    trp_bulk_set_fini(&bench->set, &bench->budget);
    CHECK_EQ_U64(bench->budget.used, 0);
    trp_depot_fini(&bench->depot);
}

static troupe_err_t bulk_chunk(bulk_bench_t *bench, uint64_t id, uint64_t size, uint64_t offset,
                               size_t len, trp_bulk_in_t **ret_bulk)
{
    static uint8_t bytes[TRP_LINK_LARGE_CHUNK_SIZE + 1];
    for (size_t i = 0; i < len && i < sizeof(bytes); i++) {
        bytes[i] = (uint8_t)(offset + i);
    }
    const trp_chunk_t chunk = {id, size, offset, 0};
    return trp_bulk_set_chunk(&bench->set, &bench->budget, &chunk, trp_view_make(bytes, len), NULL,
                              ret_bulk);
}

static void a_body_is_put_together_and_given_away_once(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 1u << 20);
    trp_bulk_in_t *bulk = NULL;
    CHECK_OK(bulk_chunk(&bench, 1, 1000, 0, 600, &bulk));
    CHECK_NULL(bulk);
    CHECK_OK(bulk_chunk(&bench, 1, 1000, 0, 600, &bulk)); /* Again, after a broken session. */
    CHECK_NULL(bulk);
    CHECK_OK(bulk_chunk(&bench, 1, 1000, 500, 500, &bulk));
    REQUIRE_NOT_NULL(bulk);
    CHECK_EQ_U64(bulk->state, TRP_BULK_WHOLE);
    const uint64_t mask[TRP_LINK_MASK_WORDS] = {1};
    const trp_placeholder_t standin = {1, 1000};
    CHECK_OK(trp_bulk_set_placeholder(&bench.set, &standin, 7, mask, &bulk));
    REQUIRE_NOT_NULL(bulk);
    trp_body_t *body = trp_bulk_set_take(&bench.set, &bench.budget, bulk);
    REQUIRE_NOT_NULL(body);
    CHECK_EQ_U64(body->type, 7);
    for (uint32_t i = 0; i < 1000; i++) {
        CHECK_EQ_U64(body->data[i], (uint8_t)i);
    }
    trp_body_unref(body);
    CHECK_OK(bulk_chunk(&bench, 1, 1000, 0, 600, &bulk));
    REQUIRE_NOT_NULL(bulk);
    CHECK_EQ_U64(bulk->state, TRP_BULK_DONE);
    CHECK_ERR(trp_bulk_set_placeholder(&bench.set, &standin, 7, mask, &bulk), TROUPE_EPROTOCOL);
    bulk_close(&bench);
}

static void contradictions_of_chunks_are_refused(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 1u << 20);
    trp_bulk_in_t *bulk = NULL;
    CHECK_ERR(bulk_chunk(&bench, 1, 1000, 0, 0, &bulk), TROUPE_EPROTOCOL);
    CHECK_ERR(bulk_chunk(&bench, 1, 10, 0, 11, &bulk), TROUPE_EPROTOCOL);
    CHECK_ERR(bulk_chunk(&bench, 1, 1000, UINT64_MAX, 11, &bulk), TROUPE_EPROTOCOL);
    CHECK_ERR(bulk_chunk(&bench, 1, 1u << 30, 0, TRP_LINK_LARGE_CHUNK_SIZE + 1, &bulk),
              TROUPE_EPROTOCOL);
    CHECK_OK(bulk_chunk(&bench, 1, 1000, 0, 100, &bulk));
    CHECK_ERR(bulk_chunk(&bench, 1, 1000, 101, 100, &bulk), TROUPE_EPROTOCOL);
    CHECK_ERR(bulk_chunk(&bench, 1, 999, 100, 100, &bulk), TROUPE_EPROTOCOL);
    bulk_close(&bench);
}

static void a_body_beyond_the_budget_fails_and_takes_nothing(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 6000);
    trp_bulk_in_t *bulk = NULL;
    CHECK_OK(bulk_chunk(&bench, 1, 4000, 0, 100, &bulk));
    CHECK_NULL(bulk);
    CHECK_OK(bulk_chunk(&bench, 2, 4000, 0, 100, &bulk));
    REQUIRE_NOT_NULL(bulk);
    CHECK_EQ_U64(bulk->state, TRP_BULK_FAILED);
    CHECK_NULL(trp_bulk_set_take(&bench.set, &bench.budget, bulk));
    CHECK_EQ_U64(bench.budget.used, 4000);
    CHECK_OK(bulk_chunk(&bench, 3, (uint64_t)TROUPE_BULK_SIZE_MAX + 1, 0, 100, &bulk));
    CHECK_EQ_U64(bulk->state, TRP_BULK_FAILED);
    bulk_close(&bench);
}

static void the_number_of_open_bodies_is_bounded(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 1u << 20);
    trp_bulk_in_t *bulk = NULL;
    for (uint64_t i = 1; i <= TRP_LINK_BULK_OPEN_MAX; i++) {
        CHECK_OK(bulk_chunk(&bench, i, 100, 0, 50, &bulk));
    }
    CHECK_ERR(bulk_chunk(&bench, TRP_LINK_BULK_OPEN_MAX + 1, 100, 0, 50, &bulk), TROUPE_EFULL);
    bulk_close(&bench);
}

static void declined_offers_do_not_block_a_half_sent_body(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 1u << 20);
    trp_body_t *body = trp_body_new(&bench.depot, 2 * TRP_LINK_LARGE_CHUNK_SIZE, false);
    REQUIRE_NOT_NULL(body);
    trp_bulk_queue_t queue;
    trp_bulk_queue_init(&queue);
    trp_bulk_out_t outs[TRP_BULK_TURNS_MAX + 1];
    trp_bulk_out_t *out = NULL;
    trp_chunk_t chunk;
    uint32_t size = 0;
    for (uint32_t i = 0; i <= TRP_BULK_TURNS_MAX; i++) {
        outs[i] = (trp_bulk_out_t){.id = i + 1, .body = body};
        trp_bulk_queue_push(&queue, &outs[i]);
        REQUIRE(trp_bulk_queue_next(&queue, TRP_LINK_CHUNK_SIZE, &out, &chunk, &size));
        if (i < TRP_BULK_TURNS_MAX) {
            trp_bulk_queue_offer(&queue, out);
        }
    }
    trp_bulk_queue_decline(&queue, NULL);
    uint64_t sent = size;
    while (trp_bulk_queue_next(&queue, TRP_LINK_CHUNK_SIZE, &out, &chunk, &size)) {
        sent += size;
    }
    CHECK_EQ_U64(sent, (TRP_BULK_TURNS_MAX + 1) * body->size);
    trp_body_unref(body);
    bulk_close(&bench);
}

static void bodies_take_turns_and_start_again_after_a_rewind(void)
{
    bulk_bench_t bench;
    bulk_open(&bench, 1u << 20);
    trp_bulk_queue_t queue;
    trp_bulk_queue_init(&queue);
    trp_bulk_out_t outs[2];
    memset(outs, 0, sizeof(outs));
    for (uint32_t i = 0; i < 2; i++) {
        outs[i].id = i + 1;
        outs[i].body = trp_body_new(&bench.depot, 2 * TRP_LINK_CHUNK_SIZE + 1, false);
        REQUIRE_NOT_NULL(outs[i].body);
        trp_bulk_queue_push(&queue, &outs[i]);
    }
    static const uint64_t order[] = {1, 2, 1, 2, 1, 2};
    trp_bulk_out_t *out = NULL;
    trp_chunk_t chunk;
    uint32_t size = 0;
    for (uint32_t i = 0; i < 6; i++) {
        CHECK_TRUE(trp_bulk_queue_next(&queue, TRP_LINK_CHUNK_SIZE, &out, &chunk, &size));
        CHECK_EQ_U64(chunk.bulk_id, order[i]);
        CHECK_EQ_U64(chunk.offset, i / 2 * TRP_LINK_CHUNK_SIZE);
        CHECK_EQ_U64(size, i < 4 ? TRP_LINK_CHUNK_SIZE : 1);
        CHECK_EQ_U64(chunk.floor, 1);
    }
    CHECK_FALSE(trp_bulk_queue_next(&queue, TRP_LINK_CHUNK_SIZE, &out, &chunk, &size));
    trp_bulk_queue_rewind(&queue);
    CHECK_TRUE(trp_bulk_queue_next(&queue, TRP_LINK_CHUNK_SIZE, &out, &chunk, &size));
    CHECK_EQ_U64(chunk.offset, 0);
    CHECK_EQ_PTR(trp_bulk_queue_end(&queue, 1), &outs[0]);
    CHECK_NULL(trp_bulk_queue_end(&queue, 1));
    CHECK_EQ_PTR(trp_bulk_queue_pop(&queue), &outs[1]);
    CHECK_NULL(trp_bulk_queue_pop(&queue));
    trp_body_unref(outs[0].body);
    trp_body_unref(outs[1].body);
    bulk_close(&bench);
}

/* The receiver must keep all that passes the oldest body, and drops what exceeds its memory. */
static void later_bodies_do_not_starve_the_oldest(void)
{
    bulk_bench_t bench;
    trp_bulk_queue_t queue;
    trp_bulk_out_t outs[4 * TRP_BULK_TURNS_MAX];
    trp_bulk_out_t *out = NULL;
    trp_chunk_t chunk;
    uint32_t size = 0;
    uint32_t passed = 0;
    bulk_open(&bench, 1u << 20);
    trp_bulk_queue_init(&queue);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(outs); i++) {
        outs[i] = (trp_bulk_out_t){.id = i + 1,
                                   .body = trp_body_new(&bench.depot, i == 0 ? 200 : 100, false)};
        REQUIRE_NOT_NULL(outs[i].body);
        trp_bulk_queue_push(&queue, &outs[i]);
    }
    CHECK_TRUE(trp_bulk_queue_next(&queue, 100, &out, &chunk, &size));
    while (trp_bulk_queue_next(&queue, 100, &out, &chunk, &size) && out != &outs[0]) {
        CHECK_EQ_PTR(trp_bulk_queue_end(&queue, chunk.bulk_id), out);
        passed++;
    }
    CHECK_EQ_U64(passed, TRP_BULK_TURNS_MAX - 1);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(outs); i++) {
        trp_body_unref(outs[i].body);
    }
    bulk_close(&bench);
}

/* ---- walks ----------------------------------------------------------------------------------- */

static uint32_t walk_define(void *context, uint64_t uid, uint8_t space, trp_view_t name)
{
    (void)context;
    (void)uid;
    (void)space;
    return (uint32_t)(100 + name.size);
}

static void walk_mask(void *context, uint32_t topic, uint32_t group, uint8_t route,
                      uint64_t ret_mask[TRP_LINK_MASK_WORDS])
{
    (void)context;
    (void)group;
    (void)route;
    ret_mask[0] = topic == 103 ? 6 : topic == 104 ? 4 : 0;
}

static bool walk_deliver(void *context, trp_dispatcher_t *d, const trp_link_topic_in_t *in)
{
    (void)context;
    (void)d;
    (void)in;
    return true;
}

typedef struct walk_bench {
    trp_ids_in_t numbers;
    trp_link_topic_hooks_t hooks;
    uint8_t bytes[1024];
    size_t size;
} walk_bench_t;

static void walk_open(walk_bench_t *bench)
{
    memset(bench, 0, sizeof(*bench));
    bench->hooks =
        (trp_link_topic_hooks_t){.define = walk_define, .mask = walk_mask, .deliver = walk_deliver};
    trp_ids_in_init(&bench->numbers, 9, NULL, &bench->hooks);
}

static uint8_t *walk_put(walk_bench_t *bench, trp_envelope_t envelope, const char *body,
                         size_t size)
{
    uint8_t *at = bench->bytes + bench->size;
    envelope.size = (uint32_t)size;
    memcpy(trp_wire_put_envelope(at, &envelope), body, size);
    bench->size += trp_wire_envelope_size(envelope.flags, size);
    return at;
}

static void a_walk_notes_who_must_see_the_frame(void)
{
    walk_bench_t bench;
    walk_open(&bench);
    trp_frame_scan_t walk = {.numbers = &bench.numbers, .dispatchers = 3};
    const trp_envelope_t user = {
        .kind = TRP_ENVELOPE_USER, .type = 1, .target = trp_id_make(1, 5, 5)};
    const trp_envelope_t far = {
        .kind = TRP_ENVELOPE_USER, .type = 1, .target = trp_id_make(3, 5, 5)};
    const trp_envelope_t slot = {
        .kind = TRP_ENVELOPE_USER, .type = 1, .target = trp_id_make(2, TRP_SLOT_DISPATCHER, 0)};
    const trp_envelope_t unknown = {
        .kind = TRP_ENVELOPE_USER, .type = 99, .target = trp_id_make(1, 5, 5)};
    (void)walk_put(&bench, user, "hello", 5);
    uint8_t *at_far = walk_put(&bench, far, "", 0);
    uint8_t *at_slot = walk_put(&bench, slot, "", 0);
    uint8_t *at_unknown = walk_put(&bench, unknown, "", 0);
    CHECK_OK(trp_frame_scan_frame(&walk, bench.bytes, bench.size));
    CHECK_EQ_U64(walk.numbered, 4);
    CHECK_EQ_U64(walk.unknown_types, 1);
    CHECK_EQ_U64(walk.mask[0], 3); /* Dispatcher 1, and 0 for what can't be delivered. */
    CHECK_EQ_U64(at_far[4], TRP_ENVELOPE_VOID);
    CHECK_EQ_U64(at_slot[4], TRP_ENVELOPE_VOID);
    CHECK_EQ_U64(trp_load_le16(at_unknown + 6), 0);
    trp_ids_in_fini(&bench.numbers);
}

static void a_walk_writes_our_numbers_over_the_peers(void)
{
    walk_bench_t bench;
    walk_open(&bench);
    trp_frame_scan_t walk = {.numbers = &bench.numbers, .dispatchers = 3};
    const trp_envelope_t name = {.kind = TRP_ENVELOPE_NAME, .target = 7};
    const trp_envelope_t topic = {
        .kind = TRP_ENVELOPE_TOPIC, .type = TROUPE_TYPE_TEXT.id, .target = 7};
    const trp_envelope_t other = {.kind = TRP_ENVELOPE_TOPIC, .type = 1, .target = 8};
    (void)walk_put(&bench, name, "\1\0\0\0\0abc", 8);
    uint8_t *at_topic = walk_put(&bench, topic, "x", 1);
    uint8_t *at_other = walk_put(&bench, other, "x", 1);
    CHECK_OK(trp_frame_scan_frame(&walk, bench.bytes, bench.size));
    CHECK_EQ_U64(walk.numbered, 2);
    CHECK_EQ_U64(trp_load_le64(at_topic + 8), 103);
    CHECK_EQ_U64(at_other[4], TRP_ENVELOPE_VOID);
    CHECK_EQ_U64(walk.mask[0], 7);
    trp_ids_in_fini(&bench.numbers);
}

static void a_plain_publish_for_one_dispatcher_is_placed_there(void)
{
    walk_bench_t bench;
    walk_open(&bench);
    trp_frame_scan_t walk = {.numbers = &bench.numbers, .dispatchers = 3};
    const trp_envelope_t name = {.kind = TRP_ENVELOPE_NAME, .target = 7};
    const trp_envelope_t plain = {.kind = TRP_ENVELOPE_TOPIC, .type = 1, .target = 7};
    const trp_envelope_t routed = {
        .kind = TRP_ENVELOPE_TOPIC, .flags = 1 << TRP_ENVELOPE_ROUTE_SHIFT, .type = 1, .target = 7};
    const trp_envelope_t nameless = {.kind = TRP_ENVELOPE_TOPIC, .type = 1, .target = 0};
    uint8_t *at_nameless = walk_put(&bench, nameless, "", 0);
    (void)walk_put(&bench, name, "\1\0\0\0\0abcd", 9);
    uint8_t *at_first = walk_put(&bench, plain, "x", 1);
    uint8_t *at_second = walk_put(&bench, plain, "x", 1);
    uint8_t *at_routed = walk_put(&bench, routed, "x", 1);
    (void)walk_put(&bench, name, "\2\0\0\0\0abc", 8);
    uint8_t *at_renamed = walk_put(&bench, plain, "x", 1);
    CHECK_OK(trp_frame_scan_frame(&walk, bench.bytes, bench.size));
    CHECK_EQ_U64(at_nameless[4], TRP_ENVELOPE_VOID);
    CHECK_EQ_U64(at_first[4], TRP_ENVELOPE_PLACED);
    CHECK_EQ_U64(at_second[4], TRP_ENVELOPE_PLACED);
    CHECK_EQ_U64(trp_load_le64(at_first + 8), trp_frame_scan_place(104, 2));
    CHECK_EQ_U64(trp_load_le64(at_second + 8), trp_frame_scan_place(104, 2));
    CHECK_EQ_U64(at_routed[4], TRP_ENVELOPE_TOPIC);
    CHECK_EQ_U64(at_renamed[4], TRP_ENVELOPE_TOPIC);
    CHECK_EQ_U64(trp_load_le64(at_renamed + 8), 103);
    CHECK_EQ_U64(walk.numbered, 5);
    CHECK_EQ_U64(walk.topics, 2);
    trp_ids_in_fini(&bench.numbers);
}

static void a_malformed_frame_is_refused_by_the_walk(void)
{
    walk_bench_t bench;
    walk_open(&bench);
    trp_frame_scan_t walk = {.numbers = &bench.numbers, .dispatchers = 3};
    const trp_envelope_t user = {.kind = TRP_ENVELOPE_USER, .type = 1, .target = 5};
    (void)walk_put(&bench, user, "hello", 5);
    for (size_t cut = 1; cut < bench.size; cut++) {
        CHECK_ERR(trp_frame_scan_frame(&walk, bench.bytes, cut), TROUPE_EPROTOCOL);
    }
    bench.bytes[4] = 0;
    CHECK_ERR(trp_frame_scan_frame(&walk, bench.bytes, bench.size), TROUPE_EPROTOCOL);
    bench.bytes[4] = TRP_ENVELOPE_USER;
    bench.bytes[5] = TRP_ENVELOPE_PLACEHOLDER;
    CHECK_ERR(trp_frame_scan_frame(&walk, bench.bytes, bench.size), TROUPE_EPROTOCOL);
    trp_ids_in_fini(&bench.numbers);
}

/* Also of kinds that only this node writes. */
static void envelopes_of_unknown_kinds_become_void(void)
{
    const uint8_t kinds[] = {TRP_ENVELOPE_VOID, TRP_ENVELOPE_PLACED, 255};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(kinds); i++) {
        walk_bench_t bench;
        walk_open(&bench);
        trp_frame_scan_t walk = {.numbers = &bench.numbers, .dispatchers = 3};
        const trp_envelope_t user = {.kind = TRP_ENVELOPE_USER, .type = 1, .target = 5};
        uint8_t *at = walk_put(&bench, user, "hello", 5);
        at[4] = kinds[i];
        CHECK_OK(trp_frame_scan_frame(&walk, bench.bytes, bench.size));
        CHECK_EQ_U64(at[4], TRP_ENVELOPE_VOID);
        CHECK_EQ_U64(trp_load_le16(at + 6), TROUPE_DROP_UNKNOWN_TYPE);
        CHECK_EQ_U64(walk.numbered, 1);
        CHECK_EQ_U64(walk.unknown_types, 1);
        CHECK_EQ_U64(walk.mask[0], 1);
        trp_ids_in_fini(&bench.numbers);
    }
}

static void definitions_out_of_bounds_are_refused(void)
{
    walk_bench_t bench;
    walk_open(&bench);
    trp_ids_in_t *numbers = &bench.numbers;
    const trp_view_t type = trp_view_make("\0\0\0\0\0\0\0\0name", 12);
    const trp_view_t name = trp_view_make("\1\0\0\0\0name", 9);
    CHECK_OK(trp_ids_in_define_type(numbers, 5, type));
    CHECK_OK(trp_ids_in_define_type(numbers, 5, type));
    CHECK_ERR(trp_ids_in_define_type(numbers, 0, type), TROUPE_EPROTOCOL);
    CHECK_ERR(trp_ids_in_define_type(numbers, TRP_LINK_TYPES_MAX, type), TROUPE_EPROTOCOL);
    CHECK_ERR(trp_ids_in_define_type(numbers, 6, trp_view_make(type.data, 8)), TROUPE_EPROTOCOL);
    CHECK_OK(trp_ids_in_define_name(numbers, 5, name));
    CHECK_ERR(trp_ids_in_define_name(numbers, 0, name), TROUPE_EPROTOCOL);
    CHECK_ERR(trp_ids_in_define_name(numbers, TRP_LINK_NAMES_MAX, name), TROUPE_EPROTOCOL);
    CHECK_ERR(trp_ids_in_define_name(numbers, 6, trp_view_make(name.data, 4)), TROUPE_EPROTOCOL);
    CHECK_EQ_U64(trp_ids_in_name(numbers, 5), 104);
    CHECK_EQ_U64(trp_ids_in_name(numbers, UINT32_MAX), 0);
    trp_ids_in_fini(numbers);
}

/* Descriptions of types that the program has not registered yet: what a peer may have us keep is bounded. */
static void descriptions_are_kept_up_to_a_bound(void)
{
    static uint8_t definition[8 + 5 + TRP_LINK_DESCRIPTION_SIZE_MAX] = "12345678name";
    walk_bench_t bench;
    walk_open(&bench);
    trp_ids_in_t *numbers = &bench.numbers;
    const trp_view_t nameless = trp_view_make("12345678\0name", 13);
    CHECK_ERR(trp_ids_in_define_type(numbers, 1, nameless), TROUPE_EPROTOCOL);
    uint32_t fitting = TRP_LINK_DESCRIPTIONS_MAX / TRP_LINK_DESCRIPTION_SIZE_MAX;
    for (uint16_t i = 1; i <= 2 * fitting; i++) {
        CHECK_OK(trp_ids_in_define_type(numbers, (uint16_t)(i + 10),
                                        trp_view_make(definition, sizeof(definition))));
        CHECK_EQ_U64(numbers->described_size,
                     (i < fitting ? i : fitting) * (uint64_t)TRP_LINK_DESCRIPTION_SIZE_MAX);
        CHECK_EQ_U64(trp_ids_in_type(numbers, (uint16_t)(i + 10)), 0);
    }
    trp_ids_in_fini(numbers);
}

static troupe_err_t define_step(void *user)
{
    (void)user;
    walk_bench_t bench;
    walk_open(&bench);
    troupe_err_t err =
        trp_ids_in_define_type(&bench.numbers, 5, trp_view_make("\0\0\0\0\0\0\0\0name", 12));
    if (err == TROUPE_OK) {
        err = trp_ids_in_define_name(&bench.numbers, 5, trp_view_make("\1\0\0\0\0name", 9));
    }
    trp_ids_in_fini(&bench.numbers);
    return err;
}

static void definitions_without_memory_fail_cleanly(void)
{
    CHECK_ALLOCATIONS(define_step, NULL);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_small_frame_gives_its_large_buffer_back),
    CHECK_CASE(a_stream_numbers_keeps_and_lets_go),
    CHECK_CASE(a_rewound_stream_sends_the_same_numbers_again),
    CHECK_CASE(small_frames_become_one_until_it_was_sent),
    CHECK_CASE(frames_are_judged_by_their_numbers),
    CHECK_CASE(both_sides_choose_the_same_of_two_sessions),
    CHECK_CASE(a_body_is_put_together_and_given_away_once),
    CHECK_CASE(contradictions_of_chunks_are_refused),
    CHECK_CASE(a_body_beyond_the_budget_fails_and_takes_nothing),
    CHECK_CASE(the_number_of_open_bodies_is_bounded),
    CHECK_CASE(later_bodies_do_not_starve_the_oldest),
    CHECK_CASE(declined_offers_do_not_block_a_half_sent_body),
    CHECK_CASE(bodies_take_turns_and_start_again_after_a_rewind),
    CHECK_CASE(a_walk_notes_who_must_see_the_frame),
    CHECK_CASE(a_walk_writes_our_numbers_over_the_peers),
    CHECK_CASE(a_plain_publish_for_one_dispatcher_is_placed_there),
    CHECK_CASE(a_malformed_frame_is_refused_by_the_walk),
    CHECK_CASE(envelopes_of_unknown_kinds_become_void),
    CHECK_CASE(definitions_out_of_bounds_are_refused),
    CHECK_CASE(descriptions_are_kept_up_to_a_bound),
    CHECK_CASE(definitions_without_memory_fail_cleanly),
};

CHECK_MAIN("link.stream", cases)
