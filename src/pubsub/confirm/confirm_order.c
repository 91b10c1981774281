/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The turns of confirmed publishes at a topic: one that waits, or may yet have to, is not overtaken by the
 * next one of its publisher.
 *
 * One that is under way to the targets of now holds up nobody: the next one takes the same ways behind it. One
 * that went to others does, until somebody has taken it, for it is sent again if those had left; and so does
 * one that is sent again. */

#include "base/assert.h"
#include "base/clock.h"
#include "pubsub/confirm/confirm_reply.h"
#include "pubsub/confirm/confirm_state.h"

/* Between two tries at the same targets, whose subscribers may change without a new version: on another node one
 * leaves as another one comes; or too many were held for a pending one. Each pause is twice the last. */
#define RETRY_MIN_MS 2u
#define RETRY_MAX_MS 256u

static trp_confirm_t *order_of(trp_node_link_t *link)
{
    return TRP_CONTAINER_OF(link, trp_confirm_t, link);
}

static bool order_is_before(const trp_confirm_t *confirm, const trp_confirm_t *other)
{
    return confirm->number < other->number && confirm->actor == other->actor &&
           confirm->to_groups == other->to_groups;
}

/* Whether the next one can't just follow it. */
static bool order_is_open(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    return confirm->retry_ns != 0 || confirm->version != topic->targets->version;
}

bool trp_confirm_is_behind(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    trp_waiting_t *waiting = topic->waiting;
    if (waiting == NULL) {
        return false;
    }
    TRP_LIST_FOREACH (link, &waiting->sent) {
        if (!order_is_open(order_of(link), topic)) {
            break; /* Nor is any that follows. */
        }
        if (order_is_before(order_of(link), confirm)) {
            return true;
        }
    }
    TRP_LIST_FOREACH (link, &waiting->confirms) {
        if (order_of(link)->number >= confirm->number) {
            break;
        }
        if (order_is_before(order_of(link), confirm)) {
            return true;
        }
    }
    return false;
}

bool trp_confirm_follows(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    trp_waiting_t *waiting = topic->waiting;
    if (waiting == NULL) {
        return false;
    }
    TRP_LIST_FOREACH (link, &waiting->sent) {
        if (order_is_before(order_of(link), confirm)) {
            return true;
        }
    }
    return trp_confirm_is_behind(confirm, topic);
}

static bool order_has_targets(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    const trp_snapshot_t *targets = topic->targets;
    return confirm->to_groups ? targets->group_len > 0 : targets->cache_len + targets->node_len > 0;
}

static bool order_is_pausing(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    return confirm->version == topic->targets->version &&
           confirm->shard->d->now < confirm->retry_at;
}

bool trp_confirm_may_go(const trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    return (order_has_targets(confirm, topic) || !confirm->may_wait) &&
           !order_is_pausing(confirm, topic) && !trp_confirm_is_behind(confirm, topic);
}

void trp_confirm_rest(trp_confirm_t *confirm, const trp_route_cache_topic_t *topic)
{
    bool is_pausing = order_is_pausing(confirm, topic) && confirm->retry_at < confirm->wait_until;
    trp_alarm_set(confirm->shard->d, &confirm->alarm,
                  is_pausing ? confirm->retry_at : confirm->wait_until);
}

void trp_confirm_pause(trp_confirm_t *confirm)
{
    uint64_t max_ns = trp_clock_from_ms(RETRY_MAX_MS);
    uint64_t next_ns = confirm->retry_ns * 2;
    confirm->retry_ns = next_ns == 0 ? trp_clock_from_ms(RETRY_MIN_MS) : next_ns;
    confirm->retry_ns = confirm->retry_ns < max_ns ? confirm->retry_ns : max_ns;
    confirm->retry_at = trp_clock_add(confirm->shard->d->now, confirm->retry_ns);
}

troupe_err_t trp_confirm_wait(trp_confirm_t *confirm, trp_route_cache_topic_t *topic)
{
    trp_waiting_t *waiting = trp_waiting_get(topic);
    if (waiting == NULL) {
        return TROUPE_ENOMEM;
    }
    if (waiting->len >= TRP_WAITING_MAX) {
        return TROUPE_EFULL;
    }
    trp_node_link_t *place = &waiting->confirms.head;
    while (place->prev != &waiting->confirms.head &&
           order_of(place->prev)->number > confirm->number) {
        place = place->prev;
    }
    trp_list_insert_before(place, &confirm->link);
    waiting->len++;
    confirm->is_waiting = true;
    trp_confirm_rest(confirm, topic);
    return TROUPE_OK;
}

troupe_err_t trp_confirm_depart(trp_confirm_t *confirm, trp_route_cache_topic_t *topic)
{
    trp_waiting_t *waiting = trp_waiting_get(topic);
    if (waiting == NULL) {
        return TROUPE_ENOMEM;
    }
    if (confirm->retry_ns != 0) {
        trp_list_push_front(&waiting->sent, &confirm->link);
    } else {
        trp_list_push_back(&waiting->sent, &confirm->link);
    }
    return TROUPE_OK;
}

/* By an alarm, for whoever leaves may be in the middle of something. */
static void order_pass(const trp_confirm_t *confirm, trp_waiting_t *waiting)
{
    TRP_LIST_FOREACH (link, &waiting->confirms) {
        if (order_is_before(confirm, order_of(link))) {
            trp_alarm_set(confirm->shard->d, &order_of(link)->alarm, confirm->shard->d->now);
            return;
        }
    }
}

void trp_confirm_leave(trp_confirm_t *confirm)
{
    if (!trp_list_is_linked(&confirm->link)) {
        return;
    }
    trp_route_cache_topic_t *topic =
        trp_route_cache_at(&confirm->shard->cache, confirm->topic_id, confirm->topic_generation);
    TRP_ASSERT(topic != NULL && topic->waiting != NULL);
    trp_waiting_t *waiting = topic->waiting;
    trp_list_remove(&confirm->link);
    if (confirm->is_waiting) {
        waiting->len--;
        confirm->is_waiting = false;
    } else if (order_is_open(confirm, topic)) {
        order_pass(confirm, waiting);
    }
    trp_waiting_put(topic);
}
