/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Feeds: how a watcher of presence and a follower of a durable topic pass their messages to their parent. */

#include <troupe/timer.h>
#include <troupe/topics.h>
#include <troupe/typed.h>

#include "actor/api/send.h"
#include "actor/api/stats.h"
#include "base/backoff.h"
#include "base/bytes.h"

constexpr uint32_t FEED_BATCH_LEN = 256;
constexpr size_t FEED_BATCH_SIZE = (size_t)1024 * 1024;
constexpr uint32_t FEED_PAUSE_DOUBLINGS_MAX = 6;
constexpr uint64_t FEED_TIMER = UINT64_MAX;

/* A marker has `seq` and `missed`, and then the topic with a zero. */
constexpr size_t FEED_MARKER_HEAD_SIZE = 2 * sizeof(uint64_t);

static bool feed_has_room(trp_feed_t *feed, const troupe_actor_t *parent)
{
    if (feed->len >= FEED_BATCH_LEN || feed->size >= FEED_BATCH_SIZE) {
        const trp_backlog_t backlog = trp_mailbox_backlog(parent);
        if (backlog.len > 0 && (int32_t)(backlog.taken - feed->end) < 0) {
            return false;
        }
        *feed = (trp_feed_t){};
    }

    return !trp_mailbox_is_full(parent);
}

troupe_err_t trp_feed_send(troupe_actor_t *self, trp_feed_t *feed, troupe_type_t type, trp_view_t body)
{
    const troupe_actor_t *parent = trp_cell_find(self->dispatcher, self->parent);
    if (parent == nullptr || !feed_has_room(feed, parent)) {
        return TROUPE_EFULL;
    }

    TROUPE_TRY(troupe_tell(self, troupe_parent(self), type, body.data, body.size));

    const trp_backlog_t backlog = trp_mailbox_backlog(parent);
    *feed = (trp_feed_t){.len = feed->len + 1, .size = feed->size + body.size, .end = backlog.taken + backlog.len};
    return TROUPE_OK;
}

/* The first pause only lets the parent run. */
troupe_err_t trp_feed_pause(troupe_actor_t *self, trp_feed_t *feed)
{
    const uint64_t pause_ms = trp_backoff_doubled(1, feed->pauses, FEED_PAUSE_DOUBLINGS_MAX) / 2;
    feed->pauses++;
    return troupe_timer_once(self, FEED_TIMER, pause_ms, TROUPE_TYPE_BYTES, nullptr, 0);
}

static troupe_err_t feed_wake_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    return troupe_type_register(node, TROUPE_WITH(type, .name = "troupe.wake"), ret_type);
}

/* Registers the type first, so that no wake-up fails. */
troupe_err_t trp_feed_spawn(troupe_actor_t *parent, const troupe_behavior_t *behavior, trp_view_t args,
                            troupe_ref_t *ret_child)
{
    if (troupe_type_resolve(troupe_actor_node(parent), feed_wake_type).id == 0) {
        return TROUPE_ENOMEM;
    }

    troupe_ref_t unused;
    troupe_ref_t *child = ret_child != nullptr ? ret_child : &unused;
    return troupe_spawn(parent, behavior,
                        TROUPE_WITH(spawn, .args = args.data, .args_size = args.size, .place = TROUPE_PLACE_SAME),
                        child);
}

void trp_feed_wake(trp_dispatcher_t *d, troupe_ref_t child)
{
    const troupe_type_t type = troupe_type_resolve(d->runtime->node, feed_wake_type);
    trp_send_state_change(d, &(trp_letter_spec_t){.to = child, .type = type, .body = ""});
}

static bool feed_is_from(trp_message_t *message, const void *child)
{
    return (message->flags & TRP_MESSAGE_SYSTEM) == 0 && message->sender == ((const troupe_actor_t *)child)->id;
}

/* Returns whether there was such a message. */
static bool feed_withdraw_all(troupe_actor_t *cell, trp_message_match_fn matches, const void *context)
{
    trp_message_t *message = trp_mailbox_take_oldest(cell, matches, context, UINT32_MAX);
    const bool is_found = message != nullptr;
    for (; message != nullptr; message = trp_mailbox_take_oldest(cell, matches, context, UINT32_MAX)) {
        trp_balance_take(cell->dispatcher, TRP_USER);
        trp_message_free(&cell->dispatcher->pool, message);
    }
    return is_found;
}

void trp_feed_withdraw(troupe_actor_t *self)
{
    troupe_actor_t *parent = trp_cell_find(self->dispatcher, self->parent);
    if (parent != nullptr) {
        (void)feed_withdraw_all(parent, feed_is_from, self);
    }
}

/* ---- the marker ------------------------------------------------------------------------------ */

static troupe_err_t feed_marker_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    return troupe_type_register(node, TROUPE_WITH(type, .name = TROUPE_CAUGHT_UP_TYPE_NAME, .version = 1), ret_type);
}

typedef struct feed_marker {
    troupe_type_t type;
    size_t size;
    uint8_t body[FEED_MARKER_HEAD_SIZE + TROUPE_TOPIC_SIZE_MAX + 1];
} feed_marker_t;

static void feed_make_marker(const trp_dispatcher_t *d, trp_view_t topic, uint64_t seq, uint64_t missed,
                             feed_marker_t *ret_marker)
{
    ret_marker->type = troupe_type_resolve(d->runtime->node, feed_marker_type);
    ret_marker->size = FEED_MARKER_HEAD_SIZE + topic.size + 1;
    trp_store_le64(ret_marker->body, seq);
    trp_store_le64(ret_marker->body + sizeof(uint64_t), missed);
    memcpy(ret_marker->body + FEED_MARKER_HEAD_SIZE, topic.data, topic.size);
    ret_marker->body[FEED_MARKER_HEAD_SIZE + topic.size] = '\0';
}

troupe_err_t trp_feed_send_caught_up(troupe_actor_t *self, trp_feed_t *feed, trp_view_t topic, uint64_t seq,
                                     uint64_t missed)
{
    feed_marker_t marker;
    feed_make_marker(self->dispatcher, topic, seq, missed, &marker);
    return trp_feed_send(self, feed, marker.type, trp_view_make(marker.body, marker.size));
}

troupe_err_t trp_caught_up_send(trp_dispatcher_t *d, uint64_t id, const troupe_caught_up_t *caught_up)
{
    feed_marker_t marker;
    const trp_view_t topic = trp_view_make(caught_up->topic.data, caught_up->topic.size);
    feed_make_marker(d, topic, caught_up->seq, caught_up->missed, &marker);
    if (marker.type.id == 0) {
        return TROUPE_ENOMEM;
    }

    const trp_letter_spec_t spec = {
        .to = trp_dispatcher_ref(d, id), .type = marker.type, .body = marker.body, .size = marker.size};
    trp_send_state_change(d, &spec);
    return TROUPE_OK;
}

/* The marker's `missed` may differ. */
static bool feed_is_like(trp_message_t *message, const void *context)
{
    const feed_marker_t *marker = context;
    const uint8_t *body = trp_message_payload(message);
    const bool is_marker = message->flags == 0 && message->sender == 0 && message->type == marker->type.id;
    if (!is_marker || message->size != marker->size) {
        return false;
    }

    return trp_load_le64(body) == trp_load_le64(marker->body) &&
           memcmp(body + FEED_MARKER_HEAD_SIZE, marker->body + FEED_MARKER_HEAD_SIZE,
                  marker->size - FEED_MARKER_HEAD_SIZE) == 0;
}

bool trp_caught_up_withdraw(troupe_actor_t *cell, trp_view_t topic, uint64_t seq)
{
    feed_marker_t marker;
    feed_make_marker(cell->dispatcher, topic, seq, 0, &marker);
    return feed_withdraw_all(cell, feed_is_like, &marker);
}

bool troupe_caught_up_read(troupe_node_t *node, const troupe_message_t *message, troupe_caught_up_t *ret_caught_up)
{
    if (!trp_node_is_usable(node) || message == nullptr) {
        return false;
    }
    if (message->size <= FEED_MARKER_HEAD_SIZE || message->type.id != troupe_type_resolve(node, feed_marker_type).id) {
        return false;
    }

    const char *body = message->body;
    if (ret_caught_up != nullptr) {
        const troupe_text_t topic = {.data = body + FEED_MARKER_HEAD_SIZE,
                                     .size = message->size - FEED_MARKER_HEAD_SIZE - 1};
        *ret_caught_up = (troupe_caught_up_t){
            .topic = topic, .seq = trp_load_le64(body), .missed = trp_load_le64(body + sizeof(uint64_t))};
    }
    return true;
}
