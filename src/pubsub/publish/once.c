/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The subscriber's message is made at once, with the name in it. A task takes it to the subscriber's dispatcher, in
 * order with other publishes. */

#include "pubsub/publish/once.h"

#include "pubsub/link_hooks.h"
#include "pubsub/publish/incoming.h"

typedef struct once_task {
    trp_message_t *message;
    uint32_t pattern;
} once_task_t;

static void once_drop(trp_dispatcher_t *d, trp_message_t *message, troupe_drop_t reason)
{
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    trp_drop(d, message, reason);
}

static void once_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    trp_balance_drop(d, TRP_USER, TROUPE_DROP_STOPPED);
    trp_message_free(&d->pool, TRP_PAYLOAD(once_task_t, payload, size).message);
}

static void once_deliver(trp_dispatcher_t *d, void *payload, size_t size)
{
    const once_task_t task = TRP_PAYLOAD(once_task_t, payload, size);
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_message_t *message = task.message;
    trp_space_t space = TRP_SPACE_TOPIC;
    const trp_view_t name = trp_published_name(message, &space);
    trp_route_cache_topic_t *topic = NULL;
    uint32_t id = 0;
    troupe_actor_t *cell =
        shard != NULL ? trp_pubsub_hooks_once_cell(shard, task.pattern, name, &id) : NULL;
    if (cell != NULL && cell->id != message->sender) {
        trp_store_le32(
            trp_published_name_at(message) + TRP_PUBLISHED_NAME_EXTRA + name.size - sizeof(id), id);
        message->target = cell->id;
        trp_balance_enter(d, TRP_USER, TRP_MADE);
        trp_mailbox_append(d, cell, message);
    } else if (shard != NULL &&
               trp_route_cache_resolve(&shard->cache, space, name, &topic) == TROUPE_OK) {
        trp_publication_t what;
        trp_routing_words_t words;
        trp_publication_of(message, &what, &words);
        trp_incoming_publish(shard, topic, &what, &words);
        trp_message_free(&d->pool, message);
    } else {
        once_drop(d, message, TROUPE_DROP_OVERLOAD);
    }
}

bool trp_once_publish(trp_pubsub_shard_t *shard, trp_view_t name, const trp_publication_t *what)
{
    trp_dispatcher_t *d = shard->d;
    trp_only_place_t place;
    if (trp_is_throttled(d->runtime) || what->size > TRP_MESSAGE_WEIGHT ||
        !trp_directory_only_place(&shard->pubsub->directory, name, true, &place) ||
        place.has_other_nodes) {
        return false;
    }
    once_task_t task = {trp_publish_block(shard, what, 1, TRP_PUBLISHED_NAME_EXTRA + name.size),
                        place.pattern};
    if (task.message == NULL) {
        return true;
    }
    task.message->target = 0;
    trp_published_mark(task.message, 0, TRP_SPACE_TOPIC, name, 0);
    if (place.cache == d->index) {
        once_deliver(d, &task, sizeof(task));
    } else if (trp_dispatcher_post_task(
                   d, place.cache,
                   &(trp_task_t){once_deliver, once_abandon, &task, sizeof(task)}) != TROUPE_OK) {
        once_drop(d, task.message, TROUPE_DROP_OVERLOAD);
    }
    return true;
}
