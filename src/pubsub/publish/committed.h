/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes that wait for the commit of their entity. Every form of publish hands a stateful entity's publication to
 * this file, so that it leaves in order with the entity's tells, and not at all if the callback fails.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_COMMITTED_H
#define TROUPE_PUBSUB_PUBLISH_COMMITTED_H

#include "pubsub/publish/group.h"

/* How a form of publish sends a publication that it has accepted. Only its two functions read the other fields. */
typedef struct trp_publish_form {
    void (*send)(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                 const struct trp_publish_form *form);
    /* Called instead if the publication is dropped. May be NULL. */
    void (*abandon)(trp_pubsub_shard_t *shard, const struct trp_publish_form *form);
    trp_choice_t choice;
    troupe_publish_to_t to;
    uint32_t detail;
} trp_publish_form_t;

/* Keeps a copy of the running entity's publication until its writes so far are committed. EOVERLOAD. */
troupe_err_t trp_committed_defer(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                 const trp_publication_t *what, const trp_publish_form_t *form);

/* Sends the running actor's publication now, or after the commit. EOVERLOAD. */
static TRP_ALWAYS_INLINE troupe_err_t trp_committed_send(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                                                         const trp_publication_t *what, const trp_publish_form_t *form)
{
    if (TRP_UNLIKELY(trp_cell_is_stateful(shard->d->current))) {
        return trp_committed_defer(shard, topic, what, form);
    }
    form->send(shard, topic, what, form);
    return TROUPE_OK;
}

#endif
