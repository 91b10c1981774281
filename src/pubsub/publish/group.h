/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishing to one member of a group.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_GROUP_H
#define TROUPE_PUBSUB_PUBLISH_GROUP_H

#include "pubsub/publish/choose.h"
#include "pubsub/publish/outgoing.h"

/* Gives it to a member of a group on this dispatcher, or to another that is there. */
void trp_group_take(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_publication_t *what, const trp_routing_words_t *words);
/* A publication to a group has come from another node: to a member of this one. */
void trp_group_here(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_publication_t *what, const trp_routing_words_t *words);
/* One of a group's members. */
const trp_target_member_t *trp_group_choose(trp_pubsub_shard_t *shard,
                                            const trp_route_cache_topic_t *topic,
                                            const trp_target_group_t *group,
                                            const trp_choice_t *choice);
/* Sends to a chosen member, with words that say how. True when it is under way. */
bool trp_group_send(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_target_member_t *member, const trp_publication_t *what,
                    const trp_routing_words_t *words);
/* The words of a publication to one member of a group; `group` is left to be set. */
void trp_group_words(const trp_pubsub_shard_t *shard, const trp_choice_t *choice,
                     trp_routing_words_t *ret_words);

#endif
