/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/retain.h"

#include "pubsub/last/page_codec.h"
#include "pubsub/last/values.h"
#include "pubsub/publish/publish.h"
#include "pubsub/remote.h"
#include "pubsub/tasks.h"

troupe_err_t trp_retain_admit(trp_pubsub_t *pubsub, uint32_t topic, troupe_publish_to_t to,
                              const trp_publication_t *what)
{
    const trp_caller_t caller = {.call = "a publish", .runtime = pubsub->runtime};
    TRP_REFUSE_IF(caller, to == TROUPE_TO_GROUPS, "`retain` does not go with TROUPE_TO_GROUPS");

    if (what->type == TROUPE_TYPE_CLEARED.id) {
        return TROUPE_OK;
    }
    return trp_values_admit(pubsub, topic, trp_publication_weight(what));
}

/* Other nodes ask only the sources for values. Without memory, the next store tries again. */
static void retain_become_source(trp_pubsub_shard_t *shard)
{
    trp_pubsub_t *pubsub = shard->pubsub;
    if (!shard->has_announced) {
        const uint32_t system = trp_runtime_system_index(pubsub->runtime);
        shard->has_announced = trp_dispatcher_post(shard->d, system, trp_mediator_become_source, "", 0) == TROUPE_OK;
    }
}

static void retain_store(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *what)
{
    retain_become_source(shard);

    if (trp_values_store(shard, topic, what) != TROUPE_OK) {
        /* The publish was accepted, so the node's stop must report the loss of its value. */
        trp_runtime_note_loss(shard->d->runtime, &(trp_remote_mail_t){.len = 1});
        trp_publish_dead_letter(shard, topic->name, what, TROUPE_DROP_OVERLOAD);
    }
}

static trp_publication_t retain_clear_of(const trp_publication_t *what)
{
    return (trp_publication_t){.sender = what->sender, .data = "", .type = TROUPE_TYPE_CLEARED.id};
}

/* Any source may have a value of the topic. */
static void retain_clear(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *what)
{
    const trp_publication_t clear = retain_clear_of(what);
    trp_values_clear(shard, topic, &clear);

    TRP_MAP_FOREACH (source, &shard->sources) {
        const troupe_drop_t reason = trp_remote_send_value(shard, topic, source->key, &clear, TRP_PAGE_TOKEN_CLEAR);
        if (reason != TROUPE_DROP_LEN) {
            trp_publish_drop(shard, topic->name, &clear, reason);
        }
    }
}

/* An entity that has moved here may have left a value behind, which would count again once this node has ended. */
static void retain_supersede(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                             const trp_publication_t *what)
{
    const trp_publication_t clear = retain_clear_of(what);
    TRP_MAP_FOREACH (source, &shard->sources) {
        if (source->value == TRP_SOURCE_REACHABLE) {
            (void)trp_remote_send_value(shard, topic, source->key, &clear, TRP_PAGE_TOKEN_SUPERSEDE);
        }
    }
}

void trp_retain_apply(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                      bool is_entity)
{
    if (what->type == TROUPE_TYPE_CLEARED.id) {
        retain_clear(shard, topic, what);
        return;
    }

    if (is_entity && !trp_values_has(shard->pubsub->values, topic->id)) {
        retain_supersede(shard, topic, what);
    }
    retain_store(shard, topic, what);
}
