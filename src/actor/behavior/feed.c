/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Feeds: how a watcher of presence and a follower of a durable topic pass their messages to their parent. */

#include <troupe/caught_up.h>
#include <troupe/messages.h>
#include <troupe/timer.h>

#include "actor/api/send.h"
#include "actor/api/stats.h"
#include "base/backoff.h"
#include "base/bytes.h"

#define FEED_BATCH_LEN 256u
#define FEED_BATCH_SIZE ((size_t)1024 * 1024)
#define FEED_PAUSE_DOUBLINGS_MAX 6u
#define FEED_TIMER UINT64_MAX

/* A marker has `seq` and `missed`, and then the topic with a zero. */
#define FEED_MARKER_HEAD_SIZE (2 * sizeof(uint64_t))

static bool feed_has_room(trp_feed_t *feed, const troupe_actor_t *parent)
{
    if (feed->len >= FEED_BATCH_LEN || feed->size >= FEED_BATCH_SIZE) {
        const trp_backlog_t backlog = trp_mailbox_backlog(parent);
        if (backlog.len > 0 && (int32_t)(backlog.taken - feed->end) < 0) {
            return false;
        }
        *feed = (trp_feed_t){0};
    }
    return !trp_mailbox_is_full(parent);
}

troupe_err_t trp_feed_send(troupe_actor_t *self, trp_feed_t *feed, troupe_type_t type, trp_view_t body)
{
    const troupe_actor_t *parent = trp_cell_find(self->dispatcher, self->parent);
    if (parent == NULL || !feed_has_room(feed, parent)) {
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
    const uint64_t pause_ms = trp_backoff_doubled(1, feed->pauses++, FEED_PAUSE_DOUBLINGS_MAX) / 2;
    return troupe_timer_once(self, FEED_TIMER, pause_ms, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t feed_wake_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    return troupe_type_register(node, TROUPE_WITH(type, .name = "troupe.wake"), ret_type);
}

/* Registers the type first, so that no wake-up fails. */
troupe_err_t trp_feed_spawn(troupe_actor_t *parent, const troupe_behavior_t *behavior, trp_view_t args,
                            troupe_ref_t *ret_child)
{
    troupe_ref_t child;
    if (troupe_type_resolve(troupe_actor_node(parent), feed_wake_type).id == 0) {
        return TROUPE_ENOMEM;
    }
    return troupe_spawn(parent, behavior,
                        TROUPE_WITH(spawn, .args = args.data, .args_size = args.size, .place = TROUPE_PLACE_SAME),
                        ret_child != NULL ? ret_child : &child);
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

void trp_feed_withdraw(troupe_actor_t *self)
{
    trp_dispatcher_t *d = self->dispatcher;
    troupe_actor_t *parent = trp_cell_find(d, self->parent);
    trp_message_t *message = NULL;
    while (parent != NULL && (message = trp_mailbox_take_oldest(parent, feed_is_from, self, UINT32_MAX)) != NULL) {
        trp_balance_take(d, TRP_USER);
        trp_message_free(&d->pool, message);
    }
}

/* ---- the marker ------------------------------------------------------------------------------ */

static troupe_err_t feed_marker_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    return troupe_type_register(node, TROUPE_WITH(type, .name = TROUPE_CAUGHT_UP_TYPE_NAME, .version = 1), ret_type);
}

troupe_err_t trp_feed_send_caught_up(troupe_actor_t *self, trp_feed_t *feed, trp_view_t topic, uint64_t seq,
                                     uint64_t missed)
{
    uint8_t body[FEED_MARKER_HEAD_SIZE + TROUPE_TOPIC_SIZE_MAX + 1];
    trp_store_le64(body, seq);
    trp_store_le64(body + sizeof(uint64_t), missed);
    memcpy(body + FEED_MARKER_HEAD_SIZE, topic.data, topic.size);
    body[FEED_MARKER_HEAD_SIZE + topic.size] = '\0';
    return trp_feed_send(self, feed, troupe_type_resolve(troupe_actor_node(self), feed_marker_type),
                         trp_view_make(body, FEED_MARKER_HEAD_SIZE + topic.size + 1));
}

bool troupe_caught_up_read(troupe_node_t *node, const troupe_message_t *message, troupe_caught_up_t *ret_caught_up)
{
    if (!trp_node_is_usable(node) || message == NULL || message->size <= FEED_MARKER_HEAD_SIZE ||
        message->type.id != troupe_type_resolve(node, feed_marker_type).id) {
        return false;
    }
    const char *body = message->body;
    if (ret_caught_up != NULL) {
        *ret_caught_up =
            (troupe_caught_up_t){.topic = {body + FEED_MARKER_HEAD_SIZE, message->size - FEED_MARKER_HEAD_SIZE - 1},
                                 .seq = trp_load_le64(body),
                                 .missed = trp_load_le64(body + sizeof(uint64_t))};
    }
    return true;
}
