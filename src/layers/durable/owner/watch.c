/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether a topic must stay running. */

#include "durable/owner/watch.h"

#include "durable/owner/consumer/cursor.h"
#include "entity/state/journal.h"

static trp_durable_use_t watch_use(const trp_durable_topic_t *topic)
{
    if (topic->cursors_len > 0 || topic->entries.last == topic->entries.expired) {
        return TRP_DURABLE_CONSUMED;
    }
    return topic->queue.removes_finished ? TRP_DURABLE_UNCONSUMED_QUEUE : TRP_DURABLE_UNCONSUMED_LOG;
}

void trp_durable_watch_show(trp_durable_topic_t *topic)
{
    atomic_store_explicit(&topic->gauge.use, (uint8_t)watch_use(topic), memory_order_relaxed);
    if (!topic->has_gauge &&
        (topic->entries.last > topic->deleted_last || topic->cursors_len > 0 || topic->queue.delayed_len > 0)) {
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
    topic->is_caught_up = topic->is_caught_up || !trp_durable_cursors_lag(topic);
    if (topic->is_caught_up && topic->dead.last == topic->dead.expired && topic->queue.delayed_len == 0 &&
        watch_use(topic) != TRP_DURABLE_UNCONSUMED_QUEUE) {
        return TROUPE_OK;
    }
    trp_entity_touch(trp_entity_of(topic->self));
    return trp_durable_log_wake_later(topic, TRP_DURABLE_TIMER_WATCH, TRP_DURABLE_WATCH_MS);
}
