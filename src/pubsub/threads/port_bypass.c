/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/threads/port_bypass.h"

#include <sched.h>

#include "actor/api/send.h"
#include "base/cancel.h"
#include "base/cond.h"
#include "base/lock.h"
#include "base/number.h"
#include "pubsub/publish/publish.h"

/* A flood has ended if no thread has waited for this long. A longer wait is left to the buffers. */
constexpr uint64_t BYPASS_WAIT_NS = 10 * TRP_NS_PER_MS;
/* A dispatcher that has only drained the port or flushed a frame falls asleep within so many yields. */
constexpr uint32_t BYPASS_YIELDS_MAX = 32;

/* The buffers deal with everything unusual, such as a stop or a slow subscriber. */
static bool bypass_is_allowed(const trp_runtime_t *runtime)
{
    return !trp_is_throttled(runtime) && !trp_runtime_is_away(runtime) &&
           !trp_runtime_is_closed(runtime, TRP_CLOSED_PORTS);
}

/* Returns whether the port's earlier records are all published. Only the first bypass of a flood waits for that. */
static bool bypass_await_buffers(trp_port_publisher_t *publisher, uint64_t deadline_ns)
{
    TRP_LOCK(&publisher->mutex);
    const uint64_t number = publisher->bypass.has_begun ? 0 : publisher->begun;
    while (publisher->done < number && !publisher->is_over &&
           trp_cond_wait(&publisher->changed, &publisher->mutex, deadline_ns)) {
    }

    const bool is_empty = publisher->done == publisher->begun && !publisher->is_over;
    publisher->bypass.has_begun = is_empty;
    return is_empty;
}

/* Returns the reservation, or NULL if the link has no room by the deadline. */
static void *bypass_await_link(trp_port_publisher_t *publisher, uint64_t node, size_t size, uint64_t deadline_ns)
{
    const trp_remote_port_t *remote = &publisher->runtime->remote;
    void *place = nullptr;
    if (remote->reserve(remote->context, node, size, 0, &place) == TROUPE_OK) {
        return place;
    }

    if (remote->reserve(remote->context, node, size, deadline_ns, &place) != TROUPE_OK) {
        return nullptr;
    }
    trp_port_note_wait(publisher);
    return place;
}

static trp_dispatcher_t *bypass_borrow(const trp_port_publisher_t *publisher)
{
    const uint32_t index = trp_id_dispatcher(trp_port_actor(publisher));
    trp_dispatcher_t *d = trp_dispatcher_borrow(publisher->runtime, index);
    for (uint32_t i = 0; d == nullptr && i < BYPASS_YIELDS_MAX; i++) {
        (void)sched_yield();
        d = trp_dispatcher_borrow(publisher->runtime, index);
    }
    return d;
}

/* NULL unless all subscribers are on that node. */
static trp_route_cache_topic_t *bypass_find_topic(trp_pubsub_shard_t *shard, const trp_bypass_publish_t *publish,
                                                  uint64_t node)
{
    trp_route_cache_topic_t *topic = nullptr;
    if (publish->name.size > 0) {
        (void)trp_route_cache_resolve(&shard->cache, TRP_SPACE_TOPIC, publish->name, &topic);
    } else if (!trp_route_cache_is_stale(&shard->cache)) {
        topic = trp_route_cache_at(&shard->cache, publish->handle.id, publish->handle.generation);
    }

    if (topic == nullptr || !trp_topic_has_one_node(topic) || topic->targets->nodes[0] != node) {
        return nullptr;
    }
    return topic;
}

typedef struct bypass_call {
    trp_route_cache_topic_t *topic;
    const trp_publication_t *what;
} bypass_call_t;

static void bypass_on_call(troupe_actor_t *self, void *context)
{
    const bypass_call_t *call = context;
    trp_publish_all(trp_pubsub_shard_of(self->dispatcher), call->topic, call->what, TRP_SCOPE_ALL);
}

/* Publishes as the port's actor would. */
static bool bypass_write(trp_port_publisher_t *publisher, trp_bypass_publish_t *publish, uint64_t node)
{
    trp_dispatcher_t *d = bypass_borrow(publisher);
    if (d == nullptr) {
        return false;
    }

    troupe_actor_t *cell = trp_cell_find(d, trp_port_actor(publisher));
    const bool is_idle =
        cell != nullptr && (cell->flags & (TRP_CELL_BLOCKED | TRP_CELL_SCHEDULED | TRP_CELL_STOPPING)) == 0;
    bypass_call_t call = {.what = &publish->what};
    if (is_idle && bypass_is_allowed(publisher->runtime)) {
        call.topic = bypass_find_topic(trp_pubsub_shard_of(d), publish, node);
    }
    if (call.topic == nullptr) {
        trp_dispatcher_give_back(d);
        return false;
    }

    if (publish->what.sender == 0) {
        publish->what.sender = cell->id;
    }
    trp_activation_call(d, cell, true, bypass_on_call, &call);
    trp_dispatcher_give_back_unflushed(d);
    return true;
}

static bool bypass_try(trp_port_publisher_t *publisher, trp_bypass_publish_t *publish, uint64_t node,
                       uint64_t deadline_ns)
{
    TRP_DEFER_CANCEL();
    const size_t size = publish->what.size;
    if (!bypass_is_allowed(publisher->runtime) || !bypass_await_buffers(publisher, deadline_ns)) {
        return false;
    }

    void *place = bypass_await_link(publisher, node, size, deadline_ns);
    if (place == nullptr) {
        return false;
    }

    const bool is_written = bypass_write(publisher, publish, node);
    publisher->runtime->remote.vacate(place, size);
    return is_written;
}

bool trp_port_bypass_publish(trp_port_publisher_t *publisher, trp_bypass_publish_t *publish, uint32_t *timeout_ms)
{
    trp_port_bypass_t *bypass = &publisher->bypass;
    const uint64_t node = atomic_load_explicit(&bypass->node, memory_order_relaxed);
    if (node == 0 || *timeout_ms == 0) {
        return false;
    }

    const uint64_t now = trp_clock_now();
    if (now >= atomic_load_explicit(&bypass->waited_ns, memory_order_relaxed) + BYPASS_WAIT_NS) {
        return false;
    }

    const uint64_t end_ns = now + trp_clock_from_ms(*timeout_ms);
    const bool is_published = bypass_try(publisher, publish, node, trp_min(now + BYPASS_WAIT_NS, end_ns));

    /* After a failure, the next try comes when the link and the buffer have been full again. */
    if (!is_published) {
        atomic_store_explicit(&bypass->node, 0, memory_order_relaxed);
        atomic_store_explicit(&bypass->waited_ns, 0, memory_order_relaxed);
        *timeout_ms = trp_clock_left_ms(end_ns);
    }
    return is_published;
}
