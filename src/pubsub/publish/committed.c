/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes that wait for the commit of their entity. */

#include "actor/api/send.h"
#include "base/sized.h"
#include "pubsub/publish/headers.h"
#include "pubsub/publish/request.h"

typedef struct committed_publish {
    trp_effect_t effect;
    uint64_t sender;
    trp_body_t *body;
    trp_choice_t choice;
    troupe_publish_to_t to;
    char topic[TRP_ATOM_SIZE_MAX]; /* It ends where the effect ends. */
} committed_publish_t;

static void committed_send(trp_dispatcher_t *d, const trp_effect_t *effect, troupe_err_t loss)
{
    const committed_publish_t *publish = (const committed_publish_t *)effect;
    const trp_view_t name =
        trp_view_make(publish->topic, effect->size - offsetof(committed_publish_t, topic));
    const trp_publication_t what = {.sender = publish->sender,
                                    .shared = publish->body,
                                    .size = (uint32_t)publish->body->size,
                                    .type = publish->body->type};
    trp_pubsub_shard_t *shard = loss == TROUPE_OK ? trp_pubsub_shard_of(d) : NULL;
    trp_route_cache_topic_t *topic = NULL;
    if (shard != NULL &&
        trp_route_cache_resolve(&shard->cache, TRP_SPACE_TOPIC, name, &topic) == TROUPE_OK) {
        trp_publish_to(shard, topic, &what, publish->to, &publish->choice);
    } else {
        trp_drop_new(d, TRP_MADE, shard != NULL ? TROUPE_DROP_NO_MEMORY : TROUPE_DROP_STOPPED,
                     troupe_ref_none(), trp_dispatcher_ref(d, what.sender), what.type);
    }
    trp_body_unref(publish->body);
}

/* The caller releases `publish->body`, also after an error. */
static troupe_err_t committed_copy(trp_dispatcher_t *d, const trp_letter_spec_t *spec,
                                   const troupe_publish_options_t *options,
                                   committed_publish_t *publish)
{
    const trp_type_t *type = trp_types_at(d->types, spec->type.id);
    const bool is_object = type != NULL && type->encode != NULL;
    const size_t size = is_object ? TROUPE_SIZE_OBJECT : spec->size;
    if ((!is_object && !trp_types_fits(d->types, spec->type, size)) ||
        (spec->body == NULL && size > 0)) {
        return trp_send_invalid(d, spec);
    }
    return trp_publish_headers_body_new(d->runtime, spec->type.id, trp_view_make(spec->body, size),
                                        options->headers, options->headers_len, &publish->body);
}

/* Flow control charges the publish now, while its sender runs. */
static troupe_err_t committed_accept(troupe_actor_t *self, trp_view_t name,
                                     committed_publish_t *publish)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_route_cache_topic_t *topic = NULL;
    const uint32_t weight = trp_body_weight(publish->body);
    TROUPE_TRY(trp_route_cache_resolve(&shard->cache, TRP_SPACE_TOPIC, name, &topic));
    TROUPE_TRY(trp_publish_admit(shard, topic, weight));
    TRP_ASSERT(name.size <= sizeof(publish->topic));
    memcpy(publish->topic, name.data, name.size);
    publish->effect = (trp_effect_t){
        committed_send, (uint32_t)(offsetof(committed_publish_t, topic) + name.size), weight};
    if (!publish->choice.never_wait) {
        trp_publish_pace(shard, topic, publish->to, self->id);
    }
    if (trp_cell_is_stateful(self)) {
        return d->runtime->entities.defer_effect(d, &publish->effect);
    }
    committed_send(d, &publish->effect, TROUPE_OK);
    return TROUPE_OK;
}

troupe_err_t troupe_publish_committed(troupe_actor_t *self, const char *topic,
                                      const troupe_publish_options_t *options, troupe_type_t type,
                                      const void *body, size_t size)
{
    trp_pubsub_shard_t *shard = NULL;
    options = TRP_SIZED_READ_OPTIONAL(options);
    TRP_REFUSE_NULL(self, topic);
    TRP_REFUSE_IF(self, !trp_publish_options_are_valid(options),
                  "options have a wrong `size`, or an unknown `to` or `routing`");
    TRP_REFUSE_IF(self, !troupe_ref_is_none(options->from), "options.from is only for ports");
    TROUPE_TRY(trp_pubsub_shard_get(self, &shard));
    const trp_letter_spec_t spec = {troupe_ref_none(), self->id, type, body, size};
    committed_publish_t publish = {.sender = self->id,
                                   .choice = {options->routing, options->never_wait, options->key},
                                   .to = options->to};
    troupe_err_t err = committed_copy(shard->d, &spec, options, &publish);
    if (err == TROUPE_OK && publish.body != NULL) {
        err = committed_accept(self, trp_view_from_string(topic), &publish);
    }
    if (err != TROUPE_OK) {
        trp_body_unref(publish.body);
    }
    return err;
}
