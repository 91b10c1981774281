/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An exposed topic. On each node, an actor subscribes to it, and passes its messages to that node's shard actors.
 * So a message crosses each link once, and no node's clients depend on another node's hub. */

#include <troupe/hub.h>

#include <troupe/topics.h>
#include <troupe/type.h>
#include <troupe/typed.h>

#include "base/cancel.h"
#include "base/memory.h"
#include "base/sized.h"
#include "base/text.h"
#include "hub/broadcast/send.h"
#include "hub/codec/json.h"

constexpr uint32_t TOPIC_READY_MS = 30000; /* Much longer than the subscription's own timeout. */

/* Immutable except for the latch. The node owns it. */
typedef struct exposed_topic {
    trp_node_cleanup_t cleanup;
    troupe_hub_t *hub;
    trp_latch_t subscribed;
    bool is_public;
    char action[TROUPE_HUB_NAME_SIZE_MAX + 1];
    char pattern[];
} exposed_topic_t;

static troupe_err_t topic_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(exposed_topic_t *));
    const exposed_topic_t *exposed = *(exposed_topic_t **)state;

    const troupe_subscribe_options_t options = {.cluster = true};
    return troupe_subscribe_pattern(self, exposed->pattern, strlen(exposed->pattern), &options);
}

static troupe_err_t topic_deliver(troupe_actor_t *self, troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast)
{
    trp_hub_shard_t *shard = trp_hub_shard_of(hub, self);
    trp_buf_t *packed = trp_hub_buffer(shard, TRP_HUB_BUFFER_BROADCAST);

    trp_hub_broadcast_t checked;
    TROUPE_TRY(trp_hub_broadcast_of(hub, broadcast, trp_hub_buffer(shard, TRP_HUB_BUFFER_DATA), &checked));
    TROUPE_TRY(trp_hub_broadcast_pack(&checked, packed));

    for (uint32_t i = 0; i < hub->shards_len; i++) {
        const troupe_ref_t shard_actor = hub->shards[i].shard_actor;
        if (!troupe_ref_is_none(shard_actor)) {
            TROUPE_TRY(troupe_tell(self, shard_actor, hub->types[TRP_HUB_MAIL_BROADCAST], packed->data, packed->size));
        }
    }
    return TROUPE_OK;
}

/* Whether the body of such a message may be JSON. */
static bool topic_is_raw_type(troupe_type_t type)
{
    const bool is_binary =
        type.id == TROUPE_TYPE_BYTES.id || type.id == TROUPE_TYPE_BLOB.id || type.id == TROUPE_TYPE_BULK.id;
    return is_binary || type.id == TROUPE_TYPE_TEXT.id;
}

static troupe_err_t topic_forward(troupe_actor_t *self, const exposed_topic_t *exposed, const char *topic,
                                  const troupe_message_t *message)
{
    troupe_hub_broadcast_t broadcast = {.action = topic};
    if (exposed->action[0] != '\0') {
        broadcast.action = exposed->action;
    }
    if (!exposed->is_public) {
        broadcast.to = (troupe_hub_target_t){.kind = TROUPE_HUB_GROUP, .id = troupe_text_from(topic)};
    }

    troupe_node_t *node = exposed->hub->runtime->node;
    const troupe_layout_t *layout = troupe_type_layout(node, message->type);
    if (layout == nullptr) {
        if (!topic_is_raw_type(message->type)) {
            return TROUPE_ETYPE;
        }
        broadcast.data = troupe_hub_json((troupe_text_t){.data = message->body, .size = message->size});
        return topic_deliver(self, exposed->hub, &broadcast);
    }

    if (troupe_type_forms(node, message->type).bytes.id != message->type.id) {
        broadcast.data = troupe_hub_message(layout, message->body);
        return topic_deliver(self, exposed->hub, &broadcast);
    }

    /* The message is packed, and JSON is written only from a struct. */
    void *copy = nullptr;
    troupe_err_t err =
        troupe_layout_unpack_copy(layout, message->body, message->size, TROUPE_MESSAGE_MEMORY_MAX, &copy, nullptr);
    if (err == TROUPE_OK) {
        broadcast.data = troupe_hub_message(layout, copy);
        err = topic_deliver(self, exposed->hub, &broadcast);
    }

    troupe_layout_free(copy);
    return err;
}

static troupe_err_t topic_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    exposed_topic_t *exposed = *(exposed_topic_t **)state;
    trp_hub_shard_t *shard = trp_hub_shard_of(exposed->hub, self);

    troupe_text_t topic;
    if (!troupe_message_subscription(self, nullptr, &topic)) {
        if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id && trp_latch_set(&exposed->subscribed)) {
            trp_latch_wake(&exposed->subscribed);
        }
        return TROUPE_OK;
    }

    if (message->type.id == TROUPE_TYPE_CLEARED.id) {
        return TROUPE_OK; /* Browsers get only live messages, so they have no value to clear. */
    }

    char name[TROUPE_HUB_NAME_SIZE_MAX + 1] = "";
    troupe_err_t err = TROUPE_EINVAL;
    if (trp_hub_is_name(topic)) {
        memcpy(name, topic.data, topic.size);
        err = topic_forward(self, exposed, name, message);
    }

    if (err == TROUPE_OK) {
        trp_hub_count(shard, TRP_HUB_BROADCASTS, 1);
    } else {
        trp_hub_count(shard, TRP_HUB_DROPPED, 1);
        TRP_HUB_LOG(shard, TROUPE_LOG_WARN, "broadcast.dropped", "topic=%s type=%s error=%s",
                    trp_text_escape(name, sizeof(name), topic.data, topic.size),
                    troupe_type_name(exposed->hub->runtime->node, message->type), troupe_err_name(err));
    }
    return TROUPE_OK;
}

static const troupe_behavior_t topic_behavior = {
    .name = "hub relay",
    .state_size = sizeof(exposed_topic_t *),
    .init = topic_init,
    .receive = topic_receive,
};

static void topic_destroy(trp_node_cleanup_t *cleanup)
{
    trp_free(TRP_CONTAINER_OF(cleanup, exposed_topic_t, cleanup));
}

troupe_err_t troupe_hub_expose_topic(troupe_hub_t *hub, const char *pattern, const troupe_hub_topic_options_t *options)
{
    TRP_DEFER_CANCEL();
    options = TRP_SIZED_READ_OPTIONAL(options);
    TRP_HUB_ENTER(hub);
    TRP_REFUSE_NULL(hub->runtime, pattern);
    TRP_REFUSE_IF(hub->runtime, options == nullptr, TRP_RULE_SIZED(options));

    const char *action = options->action != nullptr ? options->action : pattern;
    if (!trp_hub_is_name(troupe_text_from(action)) || action[0] == '@') {
        TRP_LOG(hub->runtime->log, TROUPE_LOG_HUB, TROUPE_LOG_ERROR, "hub.options", "text=%s",
                "a topic's action must be 1 to 255 bytes of UTF-8, and must not begin with @");
        return TROUPE_EINVAL;
    }

    exposed_topic_t *exposed = trp_calloc(1, sizeof(*exposed) + strlen(pattern) + 1);
    if (exposed == nullptr) {
        return TROUPE_ENOMEM;
    }

    exposed->cleanup.destroy = topic_destroy;
    exposed->hub = hub;
    exposed->is_public = options->is_public;
    trp_latch_init(&exposed->subscribed);
    if (options->action != nullptr) {
        (void)trp_text_copy(exposed->action, sizeof(exposed->action), options->action);
    }
    memcpy(exposed->pattern, pattern, strlen(pattern) + 1);
    trp_runtime_add_cleanup(hub->runtime, &exposed->cleanup);

    /* The program only passes these messages on, so its code need not name their types. */
    atomic_store(&hub->runtime->types.takes_linked, true);

    const troupe_spawn_options_t spawn = TRP_SPAWN_WITH(exposed);
    TROUPE_TRY(troupe_node_spawn(hub->runtime->node, &topic_behavior, &spawn, nullptr));
    (void)trp_latch_wait(&exposed->subscribed, trp_clock_now() + trp_clock_from_ms(TOPIC_READY_MS));
    return TROUPE_OK;
}
