/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An actor's subscriptions and publishes by a topic's name. */

#include <string.h>

#include <troupe/messages.h>

#include "pubsub/shard.h"
#include "pubsub/subscribe/subscribe.h"

/* The handle is borrowed from the dispatcher's cache, and valid for the next call. */
static troupe_err_t by_name_find(const troupe_actor_t *self, const char *name,
                                 troupe_topic_t *ret_topic)
{
    trp_pubsub_shard_t *shard = NULL;
    trp_route_cache_topic_t *topic = NULL;
    TROUPE_TRY(trp_pubsub_shard_get(self, &shard));
    TROUPE_TRY(trp_route_cache_resolve(&shard->cache, TRP_SPACE_TOPIC, trp_view_from_string(name),
                                       &topic));
    *ret_topic = trp_route_cache_handle(topic->name);
    return TROUPE_OK;
}

static troupe_err_t by_name_change(troupe_actor_t *self, const char *name,
                                   const troupe_subscribe_options_t *given, bool is_leaving)
{
    troupe_subscribe_options_t options;
    const trp_caller_t caller = {"troupe_topic_*subscribe", NULL};
    TRP_REFUSE_NULL(caller, name);
    TRP_REFUSE_IF(caller, !trp_subscribe_options_read(given, &options),
                  "options have a wrong `size`, or an unknown `slow`");
    options.no_ack |= is_leaving ? !options.drain : !options.cluster;
    if (strpbrk(name, "*>") != NULL) {
        return (is_leaving ? troupe_unsubscribe_pattern
                           : troupe_subscribe_pattern)(self, name, strlen(name), &options);
    }
    troupe_topic_t topic;
    TROUPE_TRY(by_name_find(self, name, &topic));
    return (is_leaving ? troupe_unsubscribe : troupe_subscribe)(self, topic, &options);
}

troupe_err_t troupe_topic_subscribe(troupe_actor_t *self, const char *name,
                                    const troupe_subscribe_options_t *options)
{
    return by_name_change(self, name, options, false);
}

troupe_err_t troupe_topic_unsubscribe(troupe_actor_t *self, const char *name,
                                      const troupe_subscribe_options_t *options)
{
    return by_name_change(self, name, options, true);
}

troupe_err_t troupe_topic_publish(troupe_actor_t *self, const char *name,
                                  const troupe_publish_options_t *options, troupe_type_t type,
                                  const void *body, size_t size)
{
    TRP_REFUSE_NULL(self, name);
    if (options == NULL) {
        return troupe_publish_name(self, name, strlen(name), type, body, size);
    }
    troupe_topic_t topic;
    TROUPE_TRY(by_name_find(self, name, &topic));
    return troupe_publish_with(self, topic, options, type, body, size);
}
