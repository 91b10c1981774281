/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handles of topics, and questions about them. */

#include <string.h>

#include "base/cancel.h"
#include "base/sized.h"
#include "pubsub/publish/incoming.h"

troupe_err_t troupe_topic_open(troupe_node_t *node, const void *name, size_t name_size,
                               const troupe_topic_options_t *options, troupe_topic_t *ret_topic)
{
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    const troupe_topic_options_t *used = TRP_SIZED_READ_OPTIONAL(options);
    TRP_REFUSE_NULL(node, name);
    TRP_REFUSE_NULL(node, ret_topic);
    TRP_REFUSE_IF(node, used == NULL, TRP_RULE_SIZED(options));
    TRP_REFUSE_IF(node, (unsigned)used->slow_node > TROUPE_SLOW_NODE_DROP,
                  "options.slow_node is unknown");
    if (pubsub == NULL) {
        return TROUPE_ENOTREADY;
    }
    TRP_REFUSE_IF(node, name_size == 0 || name_size > TROUPE_TOPIC_SIZE_MAX, TRP_ATOM_RULE);
    return trp_directory_open(&pubsub->directory, TRP_SPACE_TOPIC, trp_view_make(name, name_size),
                              options != NULL ? used : NULL, ret_topic);
}

void troupe_topic_close(troupe_node_t *node, troupe_topic_t *topic)
{
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    if (pubsub != NULL && topic != NULL && topic->generation != 0) {
        troupe_err_t err = trp_directory_close(&pubsub->directory, *topic);
        (void)err; /* Closing twice is harmless. */
        memset(topic, 0, sizeof(*topic));
    }
}

troupe_err_t troupe_topic_name(troupe_node_t *node, troupe_topic_t topic, void *ret_name,
                               size_t capacity, size_t *ret_size)
{
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    const trp_atom_t *name = NULL;
    if (pubsub == NULL) {
        return TROUPE_ENOTREADY;
    }
    if (topic.generation == 0 ||
        trp_intern_get(&pubsub->names, topic.id, topic.generation, &name) != TROUPE_OK) {
        return TROUPE_ENOENT;
    }
    troupe_err_t err = name->size <= capacity ? TROUPE_OK : TROUPE_ETOOBIG;
    *ret_size = name->size;
    if (err == TROUPE_OK) {
        memcpy(ret_name, name->bytes, name->size);
    }
    trp_intern_unref(&pubsub->names, &name);
    return err;
}

troupe_err_t troupe_topics_visit(troupe_node_t *node, troupe_topic_visit_fn visit, void *context)
{
    TRP_DEFER_CANCEL();
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    if (pubsub == NULL) {
        return TROUPE_ENOTREADY;
    }
    TRP_REFUSE_NULL(node, visit);
    trp_directory_visit(&pubsub->directory, visit, context);
    return TROUPE_OK;
}

troupe_err_t troupe_topic_count(troupe_node_t *node, troupe_topic_t topic,
                                troupe_topic_info_t *ret_info)
{
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    if (pubsub == NULL) {
        return TROUPE_ENOTREADY;
    }
    return topic.generation != 0 ? trp_directory_count(&pubsub->directory, topic, ret_info)
                                 : TROUPE_ENOENT;
}

troupe_err_t troupe_pubsub_stats(troupe_node_t *node, troupe_pubsub_stats_t *ret_stats)
{
    trp_pubsub_t *pubsub = trp_pubsub_of(node);
    if (pubsub == NULL) {
        return TROUPE_ENOTREADY;
    }
    pthread_mutex_lock(&pubsub->stats_lock);
    troupe_pubsub_stats_t stats = pubsub->stats;
    pthread_mutex_unlock(&pubsub->stats_lock);
    TRP_REFUSE_IF(node, !trp_sized_is_valid(ret_stats), TRP_RULE_SIZED(ret_stats));
    return TRP_SIZED_WRITE(ret_stats, &stats);
}

bool troupe_message_subscription(const troupe_actor_t *self, uint32_t *ret_id,
                                 troupe_text_t *ret_topic)
{
    trp_message_t *message = trp_is_here(self) ? self->dispatcher->message : NULL;
    if (message == NULL || (message->flags & TRP_MESSAGE_PUBLISHED) == 0) {
        return false;
    }
    trp_space_t space = TRP_SPACE_TOPIC;
    const trp_view_t name = trp_published_name(message, &space);
    if (ret_id != NULL) {
        *ret_id = trp_published_id(name);
    }
    if (ret_topic != NULL) {
        *ret_topic = (troupe_text_t){(const char *)name.data, name.size};
    }
    return true;
}

troupe_err_t troupe_message_topic(troupe_actor_t *self, troupe_topic_t *ret_topic)
{
    trp_pubsub_shard_t *shard = NULL;
    troupe_err_t err = trp_pubsub_shard_get(self, &shard);
    TROUPE_TRY(err);
    trp_message_t *message = shard->d->message;
    if (message == NULL || (message->flags & TRP_MESSAGE_PUBLISHED) == 0) {
        return TROUPE_ENOENT;
    }
    uint64_t word = trp_message_extension(message)[trp_message_words(message) - 1];
    trp_route_cache_topic_t *topic =
        trp_route_cache_at(&shard->cache, (uint32_t)word, (uint32_t)(word >> 32));
    if (topic == NULL) {
        trp_space_t space = TRP_SPACE_TOPIC;
        trp_view_t name = trp_published_name(message, &space);
        err = trp_route_cache_resolve(&shard->cache, space, name, &topic);
    }
    if (err == TROUPE_OK) {
        *ret_topic = trp_route_cache_handle(topic->name);
    }
    return err;
}
