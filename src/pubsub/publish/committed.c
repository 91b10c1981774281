/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/committed.h"

#include "actor/api/stats.h"

typedef struct committed_publish {
    trp_effect_t effect;
    trp_publish_form_t form;
    uint64_t sender;
    trp_deadline_t deadline;
    trp_body_t *body;
    trp_space_t space;
    char topic[TRP_ATOM_SIZE_MAX]; /* It ends where the effect ends. */
} committed_publish_t;

/* The topic is kept by name, because its id may be evicted meanwhile. */
static void committed_release(trp_dispatcher_t *d, const trp_effect_t *effect, troupe_err_t loss)
{
    const committed_publish_t *publish = (const committed_publish_t *)effect;
    const trp_view_t name = trp_view_make(publish->topic, effect->size - offsetof(committed_publish_t, topic));
    const trp_publication_t what = {.sender = publish->sender,
                                    .shared = publish->body,
                                    .size = (uint32_t)publish->body->size,
                                    .type = publish->body->type,
                                    .deadline = publish->deadline};

    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_route_cache_topic_t *topic = nullptr;
    if (loss == TROUPE_OK && shard != nullptr &&
        trp_route_cache_resolve(&shard->cache, publish->space, name, &topic) == TROUPE_OK) {
        publish->form.send(shard, topic, &what, &publish->form);
    } else {
        const troupe_drop_t reason = loss == TROUPE_OK ? TROUPE_DROP_NO_MEMORY : TROUPE_DROP_STOPPED;
        trp_drop_new(d, TRP_MADE, reason, troupe_ref_none(), trp_dispatcher_ref(d, what.sender), what.type);
        if (shard != nullptr && publish->form.abandon != nullptr) {
            publish->form.abandon(shard, &publish->form);
        }
    }

    trp_body_unref(publish->body);
}

troupe_err_t trp_committed_defer(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                 const trp_publication_t *what, const trp_publish_form_t *form)
{
    trp_dispatcher_t *d = shard->d;
    trp_publication_t copy = *what;
    if (copy.shared != nullptr) {
        (void)trp_body_ref(copy.shared);
    } else if (!trp_publication_share(d, &copy)) {
        trp_events_overload(d);
        return TROUPE_EOVERLOAD;
    }

    committed_publish_t publish; /* An initializer would also clear the long name. */
    const trp_view_t name = trp_atom_view(topic->name);
    TRP_ASSERT(name.size <= sizeof(publish.topic));

    publish.effect = (trp_effect_t){.fn = committed_release,
                                    .size = (uint32_t)(offsetof(committed_publish_t, topic) + name.size),
                                    .weight = trp_body_weight(copy.shared)};
    publish.form = *form;
    publish.sender = copy.sender;
    publish.deadline = copy.deadline;
    publish.body = copy.shared;
    publish.space = (trp_space_t)topic->name->space;
    memcpy(publish.topic, name.data, name.size);

    const troupe_err_t err = d->runtime->entities.defer_effect(d, &publish.effect);
    if (err != TROUPE_OK) {
        trp_events_overload(d);
        trp_body_unref(copy.shared);
    }
    return err;
}
