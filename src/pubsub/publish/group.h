/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishing to one member of a group.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_PUBLISH_GROUP_H
#define TROUPE_PUBSUB_PUBLISH_GROUP_H

#include "pubsub/publish/outgoing.h"
#include "pubsub/shard.h"

/* ---- choosing a member ----------------------------------------------------------------------- */

/* Choosing one of many: at random, in rotation, or by a key.
 *
 * A choice by key uses rendezvous hashing: the candidate with the highest score wins. The score depends only on the
 * key's hash, and on the candidate's identity and weight. So all nodes choose alike, and a departure moves only that
 * candidate's keys. spec/pubsub.md specifies the score.
 *
 * Thread rule: the shard's dispatcher. */

typedef struct trp_choice {
    troupe_routing_t routing;
    bool never_wait; /* As in troupe_publish_options_t. */
    bool retain;     /* Likewise. Only a port's record has it. */
    bool is_entity;  /* With `retain`: an entity publishes, so it may have left values on other nodes. */
    uint64_t key;
} trp_choice_t;

bool trp_choice_is_hashed(const trp_pubsub_shard_t *shard, const trp_choice_t *choice);
/* The key's hash, which is also its form on the wire. */
uint32_t trp_choice_hash(const trp_choice_t *choice);

/* Chooses a number below `len`, at random or in rotation. `which` names the rotation's counter. */
uint32_t trp_choose(trp_pubsub_shard_t *shard, const trp_choice_t *choice, uint64_t which, uint32_t len);
/* The same in rotation, whatever the routing. */
uint32_t trp_choose_next(trp_pubsub_shard_t *shard, uint64_t which, uint32_t len);

/* The candidate's score for the key. It wins in proportion to its weight, up to 64. */
uint64_t trp_choose_score(uint32_t hash, uint64_t who, uint32_t weight);

/* ---- group ----------------------------------------------------------------------------------- */

/* To one member of each of the topic's groups. */
void trp_group_publish(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                       const trp_choice_t *choice);
/* The same has come from another node, for the groups with these keys. */
void trp_group_here_by_keys(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                            trp_routing_words_t *words, trp_view_t keys);
/* Gives the job to a member on this dispatcher, or passes it on to another member. */
void trp_group_take(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                    const trp_routing_words_t *words);
/* Gives another node's job to a member on this node. */
void trp_group_here(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_publication_t *what,
                    const trp_routing_words_t *words);
/* One of a group's members. */
const trp_target_member_t *trp_group_choose(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                            const trp_target_group_t *group, const trp_choice_t *choice);
/* A member that is not on that other node. NULL: the group has none. */
const trp_target_member_t *trp_group_choose_other(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                                  const trp_routing_words_t *words, uint64_t node);
/* The runtime's hooks `shed` and `unread`. */
void trp_group_shed_fn(void *context, trp_dispatcher_t *d, troupe_actor_t *cell);
bool trp_group_unread_fn(void *context, trp_dispatcher_t *d, uint64_t id, trp_message_t *message);
/* Whether the message is a job of that actor whose loss nobody would notice, because it is no request. */
bool trp_group_is_one_way_job(uint64_t id, trp_message_t *message);
/* Sends the job to the chosen member. True: it is in flight. */
bool trp_group_send(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic, const trp_target_member_t *member,
                    const trp_publication_t *what, const trp_routing_words_t *words);
/* The words of a publication to one member of a group; `group` is left to be set. */
void trp_group_words(const trp_pubsub_shard_t *shard, const trp_choice_t *choice, trp_routing_words_t *ret_words);

/* The receivers that a pair of switches chooses. If neither is set, a publish reaches all. */
static inline troupe_publish_to_t trp_publish_audience(bool to_groups, bool to_subscribers)
{
    if (to_groups == to_subscribers) {
        return TROUPE_TO_ALL;
    }
    return to_groups ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS;
}

#endif
