/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes with `retain`: they store or clear their topic's value, and then go on like other publishes.
 *
 * Thread rule: the shard's dispatcher, unless a function says otherwise. */

#ifndef TROUPE_PUBSUB_LAST_RETAIN_H
#define TROUPE_PUBSUB_LAST_RETAIN_H

#include "pubsub/publish/group.h"

/* Decides whether such a publish is accepted. EINVAL, EOVERLOAD. Any thread. */
troupe_err_t trp_retain_admit(trp_pubsub_t *pubsub, uint32_t topic, troupe_publish_to_t to,
                              const trp_publication_t *what);

/* Stores or clears the value of an accepted publish. `is_entity`: an entity publishes. */
void trp_retain_apply(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *what,
                      bool is_entity);

#endif
