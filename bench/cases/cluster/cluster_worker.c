/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The worker's node, its actor, and its orders. */

#include "cluster_worker.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include <troupe/timer.h>
#include <troupe/topics.h>

#include "harness/clock.h"
#include "harness/node.h"
#include "harness/say.h"
#include "harness/settings.h"
#include "harness/worker.h"

#define MEMBER_POLL_NS (100 * BENCH_NS_PER_MS)
#define MEMBER_TIMER_KEY 1

typedef struct member {
    bench_cluster_order_t setup;
    bench_node_t node;
    troupe_topic_t topic;
    troupe_type_t event_type;
    troupe_ref_t actor;
    /* Relaxed: counters that the main thread reads. */
    _Atomic uint64_t received;
    _Atomic uint64_t log_lines;
    _Atomic uint64_t downed;
    _Atomic uint64_t unreachable;
    _Atomic uint64_t unreachable_ns;
} member_t;

typedef struct member_actor {
    member_t *member;
    uint64_t published;
    uint64_t next[BENCH_CLUSTER_NODES_MAX]; /* The sequence number due from each node. */
} member_actor_t;

static uint64_t member_read(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

static void member_count(_Atomic uint64_t *counter)
{
    (void)atomic_fetch_add_explicit(counter, 1, memory_order_relaxed);
}

static void member_on_log(const troupe_log_record_t *record, void *user)
{
    bench_node_on_log(record, NULL);
    member_count(&((member_t *)user)->log_lines);
    if (strcmp(record->event, "cluster.downed") == 0) {
        member_count(&((member_t *)user)->downed);
    }
}

/* ---- the actor -------------------------------------------------------------------------------- */

static troupe_err_t member_init(troupe_actor_t *self, void *state, const void *args)
{
    member_actor_t *actor = state;
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    *actor = *(const member_actor_t *)args;
    options.no_ack = true;
    troupe_err_t err = troupe_subscribe(self, actor->member->topic, &options);
    return err != TROUPE_OK ? err
                            : troupe_cluster_subscribe(self, TROUPE_MEMBER_EVENT_BIT(TROUPE_MEMBER_EVENT_UNREACHABLE));
}

static void member_publish(troupe_actor_t *self, member_actor_t *actor)
{
    const member_t *member = actor->member;
    const bench_message_t body = {.sequence = actor->published, .client = member->setup.index};
    bench_must(troupe_publish(self, member->topic, member->node.message, &body, sizeof(body)), "publish");
    actor->published++;
    if (actor->published < BENCH_CLUSTER_MESSAGES) {
        const bench_order_t more = {.op = BENCH_OP_MORE};
        bench_must(
            troupe_timer_once(self, MEMBER_TIMER_KEY, BENCH_CLUSTER_PERIOD_MS, member->node.order, &more, sizeof(more)),
            "timer");
    }
}

static troupe_err_t member_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_actor_t *actor = state;
    member_t *member = actor->member;
    if (message->type.id == member->node.order.id) {
        member_publish(self, actor);
    } else if (message->type.id == member->node.message.id) {
        bench_message_t body;
        memcpy(&body, message->body, sizeof(body));
        if (body.client != member->setup.index && body.sequence >= actor->next[body.client]) {
            actor->next[body.client] = body.sequence + 1;
            member_count(&member->received);
        }
    } else if (message->type.id == member->event_type.id) {
        atomic_store_explicit(&member->unreachable_ns, bench_clock_now(), memory_order_relaxed);
        member_count(&member->unreachable);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t member_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "member",
    .state_size = sizeof(member_actor_t),
    .init = member_init,
    .receive = member_receive,
};

/* ---- orders ----------------------------------------------------------------------------------- */

static bool member_start(member_t *member, const bench_cluster_order_t *order)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    const char *seeds[] = {member->setup.seed};
    const member_actor_t args = {.member = member};
    const char *keys[BENCH_CLUSTER_NODES_MAX];
    member->setup = *order;
    if (order->secret_key[0] != '\0') {
        for (size_t i = 0; i < order->keys; i++) {
            keys[i] = order->public_keys[i];
        }
        options.secret_key = order->secret_key;
        options.allowed_keys = (troupe_string_list_t){keys, order->keys};
    }
    options.cluster_name = "bench";
    options.bind = "127.0.0.1:0";
    options.guest = order->index >= order->nodes - order->guests;
    options.seeds.items = seeds;
    options.seeds.len = order->seed[0] != '\0' ? 1 : 0;
    options.log = member_on_log;
    options.log_user = member;
    if (!bench_node_open(&options, order->dispatchers, &member->node)) {
        return false;
    }
    bench_must(troupe_topic_open(member->node.node, "all", 3, NULL, &member->topic), "topic");
    bench_must(troupe_cluster_event_type(member->node.node, &member->event_type), "event type");
    return bench_node_spawn(&member->node, &member_behavior, TROUPE_PLACE_DEFAULT, &args, sizeof(args), &member->actor);
}

static bool member_is_ready(member_t *member)
{
    troupe_topic_info_t info;
    return troupe_node_is_up(member->node.node) &&
           troupe_topic_count(member->node.node, member->topic, &info) == TROUPE_OK &&
           info.nodes == member->setup.nodes;
}

static bool member_has_all(member_t *member)
{
    return member_read(&member->received) == (member->setup.nodes - 1) * BENCH_CLUSTER_MESSAGES;
}

static bool member_has_detected(member_t *member)
{
    return member_read(&member->unreachable_ns) != 0;
}

static bool member_await(member_t *member, bool (*is_done)(member_t *member))
{
    const uint64_t deadline = bench_clock_now() + BENCH_CLUSTER_PATIENCE_MS * BENCH_NS_PER_MS;
    while (!is_done(member) && bench_clock_now() < deadline) {
        bench_clock_sleep_until(bench_clock_now() + MEMBER_POLL_NS);
    }
    return is_done(member);
}

static bool member_obey(member_t *member, uint32_t tag, const bench_cluster_order_t *order)
{
    switch (tag) {
    case BENCH_CLUSTER_START:
        return member_start(member, order);
    case BENCH_CLUSTER_READY:
        return member_await(member, member_is_ready);
    case BENCH_CLUSTER_PUBLISH:
        if (!bench_node_order_op(&member->node, member->actor, BENCH_OP_GO, 0)) {
            return false;
        }
        (void)member_await(member, member_has_all); /* The answer says what is missing. */
        return true;
    case BENCH_CLUSTER_DETECT:
        return member_await(member, member_has_detected);
    case BENCH_CLUSTER_STOP:
        bench_node_close(&member->node);
        return true;
    default:
        return false;
    }
}

static bool member_answer(const member_t *member, int fd, uint32_t tag)
{
    bench_cluster_status_t status = {
        .received = member_read(&member->received),
        .log_lines = member_read(&member->log_lines),
        .downed = member_read(&member->downed),
        .unreachable = member_read(&member->unreachable),
        .unreachable_ns = member_read(&member->unreachable_ns),
    };
    if (member->node.node != NULL) {
        (void)snprintf(status.address, sizeof(status.address), "%s", troupe_node_address(member->node.node));
    }
    return bench_worker_send(fd, tag, &status, sizeof(status));
}

int bench_cluster_worker(int fd)
{
    member_t member = {0};
    bench_cluster_order_t order;
    uint32_t tag = 0;
    size_t size = 0;
    bool ok = true;
    while (ok && bench_worker_receive_any(fd, &tag, &order, sizeof(order), &size)) {
        ok = size == sizeof(order) && member_obey(&member, tag, &order) && member_answer(&member, fd, tag);
    }
    if (!ok) {
        bench_complain("node %u could not carry out order %u", (unsigned)member.setup.index, tag);
    }
    bench_node_close(&member.node);
    return ok ? BENCH_EXIT_OK : BENCH_EXIT_FAILED;
}
