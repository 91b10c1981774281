/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes a session that stands: the peer says whatever it likes on any lane, while this node sends to it
 * and the session ends and begins again. The link's own code runs here in the place of its thread, with
 * real dispatchers; only the peer's sockets are missing.
 *
 *     input:  [what: lane or below | size | bytes] ...
 *
 * Whatever was said, in the end nothing may be left over: no bytes that wait, and no memory. */

/* Must reach: socket_send_message trp_socket_send_chunk receive_new trp_bulk_lane_on_chunk trp_credit_on_ack
 * trp_control_dispatch session_reset forward_find */

#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>

#include "actor/runtime.h"
#include "actor/scheduler/dispatcher.h"
#include "base/clock.h"
#include "base/memory.h"
#include "net/link/link.h"
#include "net/link/loop.h"
#include "net/link/peer/session.h"
#include "net/link/receive/receive.h"
#include "net/link/send/bulk_lane.h"
#include "net/link/send/transmit.h"
#include "net/link/socket/inbound.h"
#include "net/link/socket/outbound.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* What a record says. */
enum {
    SAY_LANE = 0x03,  /* A frame on that lane; 3: none. */
    SAY_NEXT = 0x04,  /* Its sequence is made that of the next in its lane. */
    SAY_SEND = 0x10,  /* A message to the peer, of so many bytes. */
    SAY_BULK = 0x20,  /* A large body to it. */
    SAY_RENEW = 0x40, /* Another session; bytes: next of both streams, tables. */
};

#define FUZZ_SEND_MAX 60000u
#define FUZZ_PATIENCE_NS (UINT64_C(8) * TRP_NS_PER_S)
#define FUZZ_BULK_MAX 8u /* Large bodies that wait at a time. */

static trp_runtime_t *runtime;
static trp_link_t *fuzzed;
static void *feed; /* Leads to what the link takes for its ROUTER. */
static trp_peer_t *peer;
static uint64_t last_uid = 1000;
static uint64_t last_nonce;

static void must(bool is_so)
{
    if (!is_so) {
        abort();
    }
}

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t fuzz_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    return TROUPE_OK;
}

static const troupe_behavior_t fuzz_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "fuzz", .receive = fuzz_receive};

static uint32_t fuzz_define(void *context, uint64_t uid, uint8_t space, trp_view_t name)
{
    (void)context;
    (void)uid;
    (void)space;
    return (uint32_t)name.size;
}

static void fuzz_mask(void *context, uint32_t topic, uint32_t group, uint8_t route,
                      uint64_t ret_mask[TRP_LINK_MASK_WORDS])
{
    (void)context;
    (void)group;
    (void)route;
    ret_mask[0] = topic & 3u;
}

static bool fuzz_deliver(void *context, trp_dispatcher_t *d, const trp_link_topic_in_t *in)
{
    (void)context;
    if (in->is_first) {
        trp_balance_enter(d, TRP_USER, TRP_RECEIVED);
        trp_balance_take(d, TRP_USER);
    }
    return true;
}

static void fuzz_on_service(void *context, trp_dispatcher_t *d, uint64_t uid, trp_view_t data)
{
    (void)context;
    (void)d;
    (void)uid;
    (void)data;
}

/* The ROUTER is one end of a pair, whose other end says who has sent what. */
static void fuzz_open_router(void)
{
    int zero = 0;
    fuzzed->context = zmq_ctx_new();
    (void)zmq_ctx_set(fuzzed->context, ZMQ_MAX_SOCKETS, 16384);
    fuzzed->router = zmq_socket(fuzzed->context, ZMQ_PAIR);
    feed = zmq_socket(fuzzed->context, ZMQ_PAIR);
    must(fuzzed->router != NULL && feed != NULL);
    (void)zmq_setsockopt(feed, ZMQ_SNDHWM, &zero, sizeof(zero));
    must(zmq_bind(fuzzed->router, "inproc://router") == 0);
    must(zmq_connect(feed, "inproc://router") == 0);
}

static void fuzz_open(void)
{
    trp_runtime_options_t options = {.uid = 1, .dispatchers = 2};
    must(trp_runtime_create(&options, &runtime) == TROUPE_OK);
    trp_link_options_t link = {0};
    link.runtime = runtime;
    link.uid = 1;
    link.cluster = "fuzz";
    link.name = "fuzz";
    link.listen = "127.0.0.1:0";
    must(trp_link_create(&link, &fuzzed) == TROUPE_OK);
    const trp_link_topic_hooks_t hooks = {
        .define = fuzz_define, .mask = fuzz_mask, .deliver = fuzz_deliver};
    trp_link_set_topic_hooks(fuzzed, &hooks);
    must(trp_link_service_register(fuzzed, TRP_SERVICE_TEST, 0, fuzz_on_service, NULL) ==
         TROUPE_OK);
    must(trp_runtime_start(runtime) == TROUPE_OK);
    must(trp_channel_set_open(&fuzzed->channel_set, &fuzzed->pool, runtime) == TROUPE_OK);
    fuzzed->has_channel_set = true;
    fuzzed->work_queue.waker = &fuzzed->channel_set.waker;
    fuzz_open_router();
    troupe_ref_t actor;
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    must(trp_runtime_spawn(runtime, runtime->guardian_user, &fuzz_behavior, &spawn, &actor) ==
         TROUPE_OK);
}

/* ---- the peer -------------------------------------------------------------------------------- */

/* ZeroMQ frees sockets later, in a thread of its own: there may be none for a moment. */
static void *fuzz_socket(void)
{
    void *socket = zmq_socket(fuzzed->context, ZMQ_PUB);
    while (socket == NULL && (errno == EMFILE || errno == EINTR)) {
        (void)sched_yield();
        socket = zmq_socket(fuzzed->context, ZMQ_PUB);
    }
    must(socket != NULL);
    return socket;
}

/* Our connections to it: what is published to nobody is sent, and gone. */
static trp_outbound_t *fuzz_connect(void)
{
    trp_outbound_t *conn = trp_calloc(1, sizeof(*conn));
    must(conn != NULL);
    for (uint8_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        conn->lanes[lane].dealer = fuzz_socket();
        conn->lanes[lane].is_open = true;
        conn->lanes[lane].conn = conn;
        conn->lanes[lane].lane = lane;
        conn->lanes[lane].fd = -1;
    }
    conn->owner = fuzzed;
    conn->nonce = ++last_nonce << 32;
    conn->partner = last_nonce;
    conn->answered = last_nonce;
    conn->generation = last_nonce;
    conn->peer = trp_peer_ref(peer);
    trp_timer_init(&conn->deadline, NULL, conn);
    trp_list_push_back(&fuzzed->conns, &conn->link);
    return conn;
}

static uint64_t fuzz_byte(trp_view_t bytes, size_t at)
{
    return at < bytes.size ? bytes.data[at] : 0;
}

static void fuzz_begin_session(trp_view_t said)
{
    trp_outbound_t *conn = fuzz_connect();
    trp_inbound_t *ins[TRP_LANE_LEN];
    for (uint8_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        const uint64_t id = last_nonce << 8 | lane;
        const trp_sender_t sender = {.routing_id = trp_view_make(&id, sizeof(id)), .fd = -1};
        must(trp_inbound_add(fuzzed, &sender, lane, peer, conn->partner, &ins[lane]) == TROUPE_OK);
        ins[lane]->session = conn->nonce ^ conn->partner;
    }
    const trp_hello_pair_t theirs = {.nonce = conn->partner,
                                     .echo = conn->nonce,
                                     .next_ordinary = fuzz_byte(said, 0),
                                     .next_control = fuzz_byte(said, 1),
                                     .tables = fuzz_byte(said, 2) + 1,
                                     .window = 1u << 18};
    trp_session_prove(fuzzed, conn, ins[TRP_LANE_CONTROL], &theirs);
}

/* A signal may come in between, as fuzzers have timers. */
static void fuzz_feed(const void *data, size_t size, int flags)
{
    int sent = -1;
    do {
        sent = zmq_send(feed, data, size, flags);
    } while (sent < 0 && errno == EINTR);
    must(sent >= 0);
}

static void fuzz_say(uint8_t what, trp_view_t said)
{
    uint8_t lane = what & SAY_LANE;
    uint64_t id = last_nonce << 8 | lane;
    uint8_t frame[1 << 13];
    size_t size = said.size < sizeof(frame) ? said.size : sizeof(frame);
    if (size > 0) {
        memcpy(frame, said.data, size);
    }
    if ((what & SAY_NEXT) != 0 && size >= TRP_WIRE_FRAME_SIZE) {
        trp_store_le64(frame + 8,
                       lane == TRP_LANE_CONTROL ? peer->next_control : peer->next_ordinary);
    }
    bool has_bytes = lane == TRP_LANE_BULK && size > TRP_WIRE_CHUNK_SIZE;
    size_t head = has_bytes ? TRP_WIRE_CHUNK_SIZE : size;
    fuzz_feed(&id, sizeof(id), ZMQ_SNDMORE);
    fuzz_feed(frame, head, has_bytes ? ZMQ_SNDMORE : 0);
    if (has_bytes) {
        fuzz_feed(frame + head, size - head, 0);
    }
}

/* ---- what is sent to it ---------------------------------------------------------------------- */

static void fuzz_send(size_t size, uint8_t lane)
{
    trp_frame_t *frame = trp_frame_take(&fuzzed->frames);
    must(frame != NULL);
    const trp_envelope_t envelope = {
        .kind = TRP_ENVELOPE_USER, .type = 1, .size = (uint32_t)size, .target = 1, .sender = 1};
    memset(trp_wire_put_envelope(frame->data + frame->size, &envelope), 0, size);
    frame->size += (uint32_t)trp_wire_envelope_size(0, size);
    frame->user_len = 1;
    frame->lane = lane;
    frame->epoch = atomic_load(&peer->epoch);
    frame->peer = trp_peer_ref(peer);
    atomic_fetch_add(&peer->outstanding, frame->size);
    trp_transmit_frame(fuzzed, frame);
}

static void fuzz_send_bulk(size_t size)
{
    trp_bulk_out_t *out = trp_alloc(sizeof(*out));
    trp_body_t *body = trp_body_new(runtime->depot, size + 1, false);
    must(out != NULL && body != NULL);
    uint64_t id = atomic_fetch_add(&peer->bulk_next, 1);
    *out = (trp_bulk_out_t){
        .item = {NULL, TRP_WORK_ITEM_BULK}, .peer = trp_peer_ref(peer), .body = body, .id = id};
    atomic_fetch_add(&peer->bulk_outstanding, body->size);
    trp_bulk_lane_push(fuzzed, out);
}

/* ---- a round --------------------------------------------------------------------------------- */

/* With the turn, as the link thread works. Dispatchers are woken without it: they may send at once. */
static void fuzz_round(void)
{
    fuzzed->now = trp_clock_now();
    (void)trp_loop_take(fuzzed);
    (void)trp_receive_run(fuzzed, SIZE_MAX);
    (void)trp_transmit_run(fuzzed);
    (void)trp_task_retry_run(&fuzzed->task_retry);
    trp_thread_lock_end(&fuzzed->thread_lock);
    (void)trp_channel_set_flush(&fuzzed->channel_set);
    trp_thread_lock_begin(&fuzzed->thread_lock);
    trp_outbound_free_closed(fuzzed);
    uint8_t refusal[TRP_LINK_HELLO_SIZE_MAX];
    while (zmq_recv(feed, refusal, sizeof(refusal), ZMQ_DONTWAIT) >= 0) {
    }
}

static void fuzz_take(uint8_t what, trp_view_t said)
{
    size_t size = said.size > 0 ? said.data[0] * (size_t)256 : 0;
    if ((what & SAY_RENEW) != 0 || !peer->session.is_up) {
        fuzz_begin_session(said);
    } else if ((what & SAY_SEND) != 0) {
        fuzz_send(size < FUZZ_SEND_MAX ? size : FUZZ_SEND_MAX, (what & SAY_LANE) != 0);
    } else if ((what & SAY_BULK) != 0 && peer->bulk_out.len < FUZZ_BULK_MAX) {
        fuzz_send_bulk(size * 4);
    } else if ((what & SAY_LANE) < TRP_LANE_LEN) {
        fuzz_say(what, said);
    }
    fuzz_round();
}

/* Dispatchers may still be at a frame, or answer it. */
static void fuzz_end(void)
{
    const uint64_t end = trp_clock_now() + FUZZ_PATIENCE_NS;
    trp_session_mark_dead(fuzzed, peer, TROUPE_DROP_NODE_UNREACHABLE);
    while (fuzzed->received_out > 0 || atomic_load(&peer->outstanding) != 0) {
        must(trp_clock_now() < end);
        fuzz_round();
        (void)sched_yield();
    }
    must(atomic_load(&peer->bulk_outstanding) == 0);
    must(fuzzed->budget.used == 0);
    trp_peer_unref(&peer);
    fuzz_round();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (fuzzed == NULL) {
        fuzz_open();
    }
    trp_thread_lock_begin(&fuzzed->thread_lock);
    must(trp_link_peer_table_want(&fuzzed->registry, fuzzed, ++last_uid, &peer) == TROUPE_OK);
    trp_session_prepare(fuzzed, peer);
    trp_peer_set_capabilities(peer, TRP_PEER_CAPS_ASSUMED | TRP_LINK_CAP_RELAY);
    fuzz_begin_session(trp_view_make(NULL, 0));
    while (size >= 3) {
        size_t len = trp_load_le16(data + 1);
        len = len < size - 3 ? len : size - 3;
        fuzz_take(data[0], trp_view_make(data + 3, len));
        data += 3 + len;
        size -= 3 + len;
    }
    fuzz_end();
    trp_thread_lock_end(&fuzzed->thread_lock);
    return 0;
}
