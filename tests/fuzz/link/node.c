/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Starts the node, runs its loop, and checks it after each input. */

#include "fuzz/link/node.h"

#include <sched.h>
#include <string.h>

#include "actor/runtime.h"
#include "actor/scheduler/dispatcher.h"
#include "base/clock.h"
#include "fuzz/link/mock_network.h"
#include "net/link/direct/lane.h"

static uint64_t node_now_ns;

/* The loop's rounds are static functions, and read the clock. So the loop is compiled here again, with other names. */
/* NOLINTBEGIN(bugprone-suspicious-include,readability-identifier-naming) */
#define trp_clock_now() node_now_ns
#define trp_in_flight_count node_in_flight_count
#define trp_link_end node_link_end
#define trp_link_forget node_link_forget
#define trp_link_note_exit node_link_note_exit
#define trp_link_note_gone_before_stop node_link_note_gone_before_stop
#define trp_loop_main node_loop_main
#define trp_loop_take node_loop_take
#define trp_loop_take_returned node_loop_take_returned
#include "net/link/loop.c"
#undef trp_clock_now
/* NOLINTEND(bugprone-suspicious-include,readability-identifier-naming) */

#define NODE_PATIENCE_NS (UINT64_C(8) * TRP_NS_PER_S)
#define NODE_ROUNDS_MAX 32u

static size_t node_sockets_len; /* Without any peer. */

/* ---- the layers above the link --------------------------------------------------------------- */

static troupe_err_t node_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static uint32_t node_define(void *context TRP_UNUSED, uint64_t uid TRP_UNUSED, uint8_t space TRP_UNUSED,
                            trp_view_t name)
{
    return (uint32_t)name.size;
}

static void node_mask(void *context TRP_UNUSED, uint32_t topic, uint32_t group TRP_UNUSED, uint8_t route TRP_UNUSED,
                      uint64_t ret_mask[TRP_LINK_MASK_WORDS])
{
    ret_mask[0] = topic & 3u;
}

static bool node_deliver(void *context TRP_UNUSED, trp_dispatcher_t *d, const trp_link_topic_in_t *in)
{
    if (in->is_first) {
        trp_balance_enter(d, TRP_USER, TRP_RECEIVED);
        trp_balance_take(d, TRP_USER);
    }
    return true;
}

static void node_on_service(void *context TRP_UNUSED, trp_dispatcher_t *d TRP_UNUSED, uint64_t uid TRP_UNUSED,
                            trp_view_t data TRP_UNUSED)
{
}

/* ---- starting -------------------------------------------------------------------------------- */

static trp_link_t *node_create_link(trp_runtime_t *runtime, const node_options_t *options)
{
    static const trp_link_key_t allow = {MOCK_KEY};
    static const trp_link_topic_hooks_t hooks = {.define = node_define, .mask = node_mask, .deliver = node_deliver};
    const trp_link_key_t *key = options->has_keys ? &allow : NULL;
    const trp_link_options_t link_options = {.runtime = runtime,
                                             .uid = NODE_UID,
                                             .cluster = NODE_CLUSTER,
                                             .name = "node",
                                             .listen = "127.0.0.1:4",
                                             .public_key = key,
                                             .secret_key = key,
                                             .allow = &allow,
                                             .allow_len = 1,
                                             .is_direct = options->is_direct,
                                             .is_guest = options->is_guest,
                                             .links_on_demand = options->is_guest};
    trp_link_t *link = NULL;
    TRP_ASSERT(trp_link_create(&link_options, &link) == TROUPE_OK);
    trp_link_set_topic_hooks(link, &hooks);
    TRP_ASSERT(trp_link_service_register(link, TRP_SERVICE_TEST, 0, node_on_service, NULL) == TROUPE_OK);
    return link;
}

/* As trp_link_start, but without a port or a thread. */
static void node_open_link(trp_link_t *link)
{
    link->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    TRP_ASSERT(trp_channel_set_open(&link->channel_set, &link->pool, link->runtime) == TROUPE_OK);
    link->has_channel_set = true;
    link->work_queue.waker = &link->channel_set.waker;
    link->shared_read.index = TRP_SHARED_READ_NOBODY;
    link->shared_read.wait_fd = -1;
    link->tls = trp_psk_tls_context_create();
    TRP_ASSERT(link->tls != NULL);
    TRP_ASSERT(trp_router_open(link) == TROUPE_OK);
    TRP_ASSERT(trp_direct_open(link) == TROUPE_OK);
    atomic_store(&link->is_running, true);
}

trp_link_t *node_start(const node_options_t *options)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t), .name = "fuzz", .receive = node_receive};
    const trp_runtime_options_t runtime_options = {.uid = NODE_UID, .dispatchers = 2};
    const troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    trp_runtime_t *runtime = NULL;
    troupe_ref_t actor;
    TRP_ASSERT(trp_runtime_create(&runtime_options, &runtime) == TROUPE_OK);
    trp_link_t *link = node_create_link(runtime, options);
    trp_thread_lock_begin(&link->thread_lock);
    TRP_ASSERT(trp_runtime_start(runtime) == TROUPE_OK);
    node_open_link(link);
    TRP_ASSERT(trp_runtime_spawn(runtime, runtime->guardian_user, &behavior, &spawn, &actor) == TROUPE_OK);
    node_now_ns = link->now;
    node_sockets_len = mock_count_sockets();
    node_reset(link);
    return link;
}

/* ---- running --------------------------------------------------------------------------------- */

void node_run(trp_link_t *link)
{
    uint32_t rounds = 0;
    (void)loop_round(link);
    do {
        loop_poll(link, 0);
    } while (loop_round(link) && ++rounds < NODE_ROUNDS_MAX);
}

void node_wait(uint64_t ms)
{
    node_now_ns += trp_clock_from_ms(ms);
}

void node_send(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane, size_t size)
{
    trp_frame_t *frame = trp_frame_take(&link->frames);
    TRP_ASSERT(frame != NULL);
    const trp_envelope_t envelope = {
        .kind = TRP_ENVELOPE_USER, .type = 1, .size = (uint32_t)size, .target = 1, .sender = 1};
    memset(trp_wire_put_envelope(frame->data + frame->size, &envelope), 0, size);
    frame->size += (uint32_t)trp_wire_envelope_size(0, size);
    frame->user_len = 1;
    frame->lane = (uint8_t)lane;
    frame->epoch = atomic_load(&peer->epoch);
    frame->peer = trp_peer_ref(peer);
    atomic_fetch_add(&peer->outstanding, frame->size);
    trp_work_queue_push(&link->work_queue, &frame->item);
}

void node_send_bulk(trp_link_t *link, trp_peer_t *peer, size_t size)
{
    trp_bulk_out_t *out = trp_alloc(sizeof(*out));
    trp_body_t *body = trp_body_new(link->runtime->depot, size, false);
    TRP_ASSERT(out != NULL && body != NULL);
    *out = (trp_bulk_out_t){.item = {NULL, TRP_WORK_ITEM_BULK},
                            .peer = trp_peer_ref(peer),
                            .body = body,
                            .id = atomic_fetch_add(&peer->bulk_next, 1)};
    atomic_fetch_add(&peer->bulk_outstanding, body->size);
    trp_work_queue_push(&link->work_queue, &out->item);
}

/* ---- after an input -------------------------------------------------------------------------- */

/* Lets the other threads work. They may still hold a frame, answer it, or look up a name. */
static void node_yield(trp_link_t *link, uint64_t deadline_ns)
{
    TRP_ASSERT(trp_clock_now() < deadline_ns);
    (void)sched_yield();
    (void)loop_round(link);
}

/* Returns false if there was no peer. */
static bool node_end_first_peer(trp_link_t *link, uint64_t deadline_ns)
{
    loop_first_t first = {NULL};
    trp_link_peer_table_visit(&link->registry, loop_take_first, &first);
    if (first.peer == NULL) {
        return false;
    }
    trp_session_mark_dead(link, first.peer, TROUPE_DROP_NODE_UNREACHABLE);
    while (atomic_load(&first.peer->outstanding) != 0) {
        node_yield(link, deadline_ns);
    }
    TRP_ASSERT(atomic_load(&first.peer->bulk_outstanding) == 0);
    trp_peer_unref(&first.peer);
    return true;
}

void node_reset(trp_link_t *link)
{
    const uint64_t deadline_ns = trp_clock_now() + NODE_PATIENCE_NS;
    node_run(link);
    while (node_end_first_peer(link, deadline_ns)) {
    }
    /* Every input begins at a whole second, so that a fault can be replayed. */
    node_now_ns += TRP_NS_PER_S - node_now_ns % TRP_NS_PER_S;
    node_wait(2 * (uint64_t)TRP_LINK_UNVERIFIED_PEER_MS);
    (void)loop_round(link);
    while (link->received_out > 0 || trp_wheel_len(&link->wheel) > 0) {
        node_wait(1000);
        node_yield(link, deadline_ns);
    }
    TRP_ASSERT(link->budget.used == 0 && atomic_load(&link->relayed_size) == 0);
    TRP_ASSERT(link->hops.len == 0 && trp_list_is_empty(&link->routes));
    TRP_ASSERT(trp_list_is_empty(&link->conns) && mock_count_sockets() == node_sockets_len);
    TRP_ASSERT(trp_list_is_empty(&link->acceptor.inbounds_order));
    TRP_ASSERT(trp_table_len(&link->tls_server.connections) == 0);
    TRP_ASSERT(link->direct == NULL ||
               (link->direct->charged_size == 0 && trp_list_is_empty(&link->direct->handovers)));
    (void)pthread_mutex_lock(&link->registry.mutex);
    link->registry.dead_len = 0;
    link->registry.dead_at = 0;
    (void)pthread_mutex_unlock(&link->registry.mutex);
    trp_random_seed(&link->random, 1);
    link->last_route = 0;
}
