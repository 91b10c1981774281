/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether a topic must stay running. */

#include "durable/owner/watch.h"

#include "base/clock.h"
#include "durable/owner/consumer/cursor.h"
#include "entity/state/journal.h"

constexpr uint64_t WATCH_UNREAD_MS = 24 * 3600 * 1000;

static trp_durable_use_t watch_use(const trp_durable_topic_t *topic)
{
    if (topic->cursors_len > 0 || topic->entries.last == topic->entries.expired) {
        return TRP_DURABLE_CONSUMED;
    }
    if (topic->queue.removes_finished) {
        return TRP_DURABLE_UNCONSUMED_QUEUE;
    }
    return topic->has_reader ? TRP_DURABLE_UNCONSUMED_LOG : TRP_DURABLE_UNREAD;
}

/* Entries that nobody reads may be jobs whose worker was never started. But a program may also write any number of logs
 * that it rarely reads, so only a few such topics stay running, and only while their entries are new. */
static bool watch_awaits_first_worker(trp_durable_topic_t *topic)
{
    const bool is_wanted =
        watch_use(topic) == TRP_DURABLE_UNREAD && trp_clock_wall_ms() < topic->last_ms + WATCH_UNREAD_MS;
    return trp_durable_pin_gauge(troupe_actor_node(topic->self), &topic->gauge, is_wanted);
}

void trp_durable_watch_show(trp_durable_topic_t *topic)
{
    atomic_store_explicit(&topic->gauge.use, watch_use(topic), memory_order_relaxed);

    const bool is_used =
        topic->entries.last > topic->deleted_last || topic->cursors_len > 0 || topic->queue.delayed_len > 0;
    if (!topic->has_gauge && is_used) {
        topic->has_gauge = true;
        trp_durable_add_gauge(troupe_actor_node(topic->self), &topic->gauge);
    }
}

troupe_err_t trp_durable_watch(trp_durable_topic_t *topic)
{
    trp_durable_watch_show(topic);
    if (troupe_entity_timer_is_active(topic->self, TRP_DURABLE_TIMER_WATCH)) {
        return TROUPE_OK;
    }

    if (!topic->is_caught_up) {
        topic->is_caught_up = !trp_durable_cursors_lag(topic);
    }
    const bool awaits_worker = watch_awaits_first_worker(topic);
    const bool has_jobs = !topic->is_caught_up || awaits_worker || watch_use(topic) == TRP_DURABLE_UNCONSUMED_QUEUE;
    if (!has_jobs && topic->dead.last == topic->dead.expired && topic->queue.delayed_len == 0) {
        return TROUPE_OK;
    }

    trp_entity_touch(trp_entity_of(topic->self));
    return trp_durable_log_wake_later(topic, TRP_DURABLE_TIMER_WATCH, TRP_DURABLE_WATCH_MS);
}
