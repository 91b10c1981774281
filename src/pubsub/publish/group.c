/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishing to one member of a group. The publisher's dispatcher chooses the node and dispatcher by the
 * weights of its snapshot; the dispatcher chosen picks the member. */

#include "pubsub/publish/group.h"

#include <string.h>

#include "base/assert.h"
#include "base/hash.h"
#include "base/memory.h"
#include "pubsub/confirm/confirm_reply.h"
#include "pubsub/publish/fanout.h"

/* ---- the dispatcher or node ------------------------------------------------------------------- */

/* Members on this node come first among a group's. */
static uint32_t group_local_len(const trp_snapshot_t *targets, const trp_target_group_t *group)
{
    uint32_t len = 0;
    while (len < group->member_len && targets->members[group->member_first + len].node == 0) {
        len++;
    }
    return len;
}

/* The one of the members from `first` to before `end` that the hash falls on; NULL when there are none. */
static const trp_target_member_t *group_best(const trp_target_member_t *members, uint32_t first,
                                             uint32_t end, uint32_t hash, uint64_t *ret_score)
{
    const trp_target_member_t *best = NULL;
    uint64_t best_score = 0;
    for (uint32_t i = first; i < end; i++) {
        uint64_t who = members[i].node != 0 ? members[i].node : members[i].cache;
        uint32_t weight = members[i].through - (i > 0 ? members[i - 1].through : 0);
        uint64_t score = trp_choose_score(hash, who, weight);
        if (best == NULL || score > best_score) {
            best = &members[i];
            best_score = score;
        }
    }
    *ret_score = best_score;
    return best;
}

/* First the node, since all nodes know the same of it; then, if it is this one, the dispatcher. */
static const trp_target_member_t *group_choose_hash(const trp_pubsub_shard_t *shard,
                                                    const trp_snapshot_t *targets,
                                                    const trp_target_group_t *group, uint32_t hash)
{
    uint64_t score = 0;
    uint32_t local_len = group_local_len(targets, group);
    const trp_target_member_t *members = &targets->members[group->member_first];
    const trp_target_member_t *best =
        group_best(members, local_len, group->member_len, hash, &score);
    if (local_len > 0 &&
        (best == NULL || trp_choose_score(hash, shard->d->uid, group->local_weight) > score)) {
        best = group_best(members, 0, local_len, hash, &score);
    }
    return best;
}

const trp_target_member_t *trp_group_choose(trp_pubsub_shard_t *shard,
                                            const trp_route_cache_topic_t *topic,
                                            const trp_target_group_t *group,
                                            const trp_choice_t *choice)
{
    const trp_snapshot_t *targets = topic->targets;
    if (trp_choice_is_hashed(shard, choice)) {
        return group_choose_hash(shard, targets, group, trp_choice_hash(choice));
    }
    uint64_t which = (uint64_t)topic->name->id << 32 | group->id;
    return trp_snapshot_member(targets, group, trp_choose(shard, choice, which, group->weight));
}

bool trp_group_send(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_target_member_t *member, const trp_publication_t *what,
                    const trp_routing_words_t *words)
{
    if (member->node != 0) {
        return trp_publish_remote(shard, topic, member->node, what, words);
    }
    if (member->cache != shard->d->index) {
        return trp_publish_routed(shard, topic, member->cache, what, words);
    }
    trp_group_take(shard, topic, what, words);
    return true;
}

/* ---- the member ------------------------------------------------------------------------------ */

/* Whether it takes the message: one that is stopping does not, though its subscription is still there. */
static bool group_is_active(trp_pubsub_shard_t *shard, const trp_subscriber_t *subscriber,
                            const trp_publication_t *what)
{
    const trp_subscription_t *subscription = trp_subscriber_subscription(subscriber);
    if (subscription->state != TRP_SUBSCRIPTION_ACTIVE ||
        trp_fanout_is_echo(shard, subscription, what)) {
        return false;
    }
    const troupe_actor_t *cell = trp_cell_find(shard->d, subscriber->actor);
    return cell != NULL && (cell->flags & TRP_CELL_STOPPING) == 0;
}

static const trp_subscriber_t *group_pick_hash(trp_pubsub_shard_t *shard,
                                               const trp_route_cache_topic_t *topic,
                                               const trp_publication_t *what,
                                               const trp_routing_words_t *words)
{
    const trp_subscriber_t *best = NULL;
    uint64_t best_score = 0;
    for (uint32_t list = 0; list <= topic->targets->pattern_len; list++) {
        trp_route_cache_group_t *group = trp_fanout_group(shard, topic, words->group, list);
        for (uint32_t i = 0; group != NULL && i < group->members.len; i++) {
            const trp_subscriber_t *member = &trp_subscribers_items(&group->members)[i];
            uint64_t score = trp_choose_score((uint32_t)words->token, member->actor, 1);
            if ((best == NULL || score > best_score) && group_is_active(shard, member, what)) {
                best = member;
                best_score = score;
            }
        }
    }
    return best;
}

/* Which of the group's lists is tried first: each in proportion to its members. */
static uint32_t group_first_list(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                                 uint32_t group_id)
{
    uint32_t first = 0;
    uint64_t seen = 0;
    for (uint32_t list = 0; topic->targets->pattern_len > 0 && list <= topic->targets->pattern_len;
         list++) {
        const trp_route_cache_group_t *group = trp_fanout_group(shard, topic, group_id, list);
        if (group != NULL) {
            seen += group->members.len;
            first = trp_random_below(&shard->d->random, seen) < group->members.len ? list : first;
        }
    }
    return first;
}

/* An active member, in turn; NULL when there is none. */
static const trp_subscriber_t *group_pick_next(trp_pubsub_shard_t *shard,
                                               const trp_route_cache_topic_t *topic,
                                               const trp_publication_t *what, uint32_t group_id)
{
    uint32_t lists = topic->targets->pattern_len + 1;
    uint32_t first = group_first_list(shard, topic, group_id);
    for (uint32_t list = 0; list < lists; list++) {
        trp_route_cache_group_t *group =
            trp_fanout_group(shard, topic, group_id, (first + list) % lists);
        for (uint32_t i = 0; group != NULL && i < group->members.len; i++) {
            uint32_t at = group->next % group->members.len;
            const trp_subscriber_t *member = &trp_subscribers_items(&group->members)[at];
            group->next = at + 1;
            if (group_is_active(shard, member, what)) {
                return member;
            }
        }
    }
    return NULL;
}

/* Whether a member is a place to try when this dispatcher has none. What another node asks to have
 * confirmed stays on this one, for only this one can answer it. */
static bool group_may_try(const trp_pubsub_shard_t *shard, const trp_target_member_t *member,
                          const trp_routing_words_t *words)
{
    if (member->node == 0) {
        return member->cache != shard->d->index;
    }
    return words->origin == 0 || (words->route & TRP_ROUTE_CONFIRM) == 0;
}

/* Another dispatcher or node of the group, at random; NULL when there is none. */
static const trp_target_member_t *group_other(trp_pubsub_shard_t *shard,
                                              const trp_route_cache_topic_t *topic,
                                              const trp_routing_words_t *words)
{
    const trp_target_group_t *group = trp_snapshot_group(topic->targets, words->group);
    if (group == NULL || words->hops >= TRP_ROUTE_HOPS_MAX) {
        return NULL;
    }
    uint32_t start = (uint32_t)trp_random_below(&shard->d->random, group->member_len);
    for (uint32_t i = 0; i < group->member_len; i++) {
        uint32_t at = group->member_first + (start + i) % group->member_len;
        if (group_may_try(shard, &topic->targets->members[at], words)) {
            return &topic->targets->members[at];
        }
    }
    return NULL;
}

/* Passes it on. False: there is nobody to pass it to, or it could not be sent, which is counted then. */
static bool group_pass(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                       const trp_publication_t *what, const trp_routing_words_t *words,
                       trp_publish_reach_t *ret_reach)
{
    trp_routing_words_t next = *words;
    const trp_target_member_t *other = group_other(shard, topic, words);
    next.hops++;
    if (other == NULL) {
        return false;
    }
    if (!trp_group_send(shard, topic, other, what, &next)) {
        ret_reach->found = 1;
        return false;
    }
    if (other->node != 0 && (words->route & TRP_ROUTE_CONFIRM) != 0) {
        trp_confirm_reply_by(shard, words, other->node);
    }
    return true;
}

static void group_nobody(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                         const trp_publication_t *what, const trp_routing_words_t *words)
{
    trp_publish_reach_t reach = {0, 0};
    if ((words->route & TRP_ROUTE_WAIT) != 0 && trp_fanout_is_pending(shard, topic, words->group)) {
        trp_confirm_reply_hold(shard, topic, what, words);
        return;
    }
    if (group_pass(shard, topic, what, words, &reach)) {
        return;
    }
    if ((words->route & TRP_ROUTE_CONFIRM) != 0) {
        trp_confirm_reply(shard, words, reach);
    } else if (reach.found == 0) {
        trp_publish_drop(shard, topic->name, what, TROUPE_DROP_NO_SUBSCRIBER);
    }
}

void trp_group_take(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_publication_t *what, const trp_routing_words_t *words)
{
    const trp_subscriber_t *member = (words->route & TRP_ROUTE_HASHED) != 0
                                         ? group_pick_hash(shard, topic, what, words)
                                         : group_pick_next(shard, topic, what, words->group);
    if (member == NULL) {
        group_nobody(shard, topic, what, words);
        return;
    }
    trp_publish_reach_t reach = trp_fanout_one(shard, topic, member, what);
    if ((words->route & TRP_ROUTE_CONFIRM) != 0) {
        trp_confirm_reply(shard, words, reach);
    }
}

void trp_group_here(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                    const trp_publication_t *what, const trp_routing_words_t *words)
{
    const trp_snapshot_t *targets = topic->targets;
    const trp_target_group_t *group = trp_snapshot_group(targets, words->group);
    uint32_t len = group != NULL ? group_local_len(targets, group) : 0;
    if (len == 0) {
        group_nobody(shard, topic, what, words);
        return;
    }
    const trp_target_member_t *members = &targets->members[group->member_first];
    const trp_target_member_t *member = NULL;
    if ((words->route & TRP_ROUTE_HASHED) != 0) {
        uint64_t score = 0;
        member = group_best(members, 0, len, (uint32_t)words->token, &score);
    } else {
        uint64_t which = (uint64_t)topic->name->id << 32 | group->id;
        member =
            trp_snapshot_member(targets, group, trp_choose_next(shard, which, group->local_weight));
    }
    (void)trp_group_send(shard, topic, member, what, words);
}

/* ---- all groups of a topic ------------------------------------------------------------------- */

void trp_group_here_by_keys(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                            const trp_publication_t *what, trp_routing_words_t *words,
                            trp_view_t keys)
{
    const trp_snapshot_t *targets = topic->targets;
    uint64_t key = 0;
    uint32_t at = 0; /* Both nodes mostly list the groups in the same order. */
    while (trp_view_take_u64(&keys, &key) == TROUPE_OK) {
        uint32_t tried = 0;
        while (tried < targets->group_len && targets->groups[at].key != key) {
            at = (at + 1) % targets->group_len;
            tried++;
        }
        words->group = tried < targets->group_len ? targets->groups[at].id : 0;
        trp_group_here(shard, topic, what, words);
    }
}

/* Room for a node and a key of each group. NULL without memory. */
static uint64_t *group_scratch(trp_pubsub_shard_t *shard, uint32_t len)
{
    if (len > shard->scratch_len) {
        trp_free(shard->scratch);
        shard->scratch = trp_calloc(len, 2 * sizeof(*shard->scratch));
        shard->scratch_len = shard->scratch != NULL ? len : 0;
    }
    return shard->scratch;
}

/* Sends one envelope to each node in `nodes`, which has an entry for each group; 0: that group is served. */
static void group_send_by_node(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                               const trp_publication_t *what, trp_routing_words_t *words,
                               uint64_t *nodes)
{
    const trp_snapshot_t *targets = topic->targets;
    uint8_t *keys = (uint8_t *)(nodes + targets->group_len);
    for (uint32_t first = 0; first < targets->group_len; first++) {
        uint64_t node = nodes[first];
        size_t size = 0;
        for (uint32_t i = first; node != 0 && i < targets->group_len; i++) {
            if (nodes[i] == node) {
                nodes[i] = 0;
                trp_store_le64(keys + size, targets->groups[i].key);
                size += sizeof(uint64_t);
            }
        }
        words->group = targets->groups[first].id;
        if (size > sizeof(uint64_t)) {
            trp_publish_remote_groups(shard, topic, node, what, words, trp_view_make(keys, size));
        } else if (size > 0) {
            (void)trp_publish_remote(shard, topic, node, what, words);
        }
    }
}

void trp_group_publish(trp_pubsub_shard_t *shard, trp_route_cache_topic_t *topic,
                       const trp_publication_t *what, const trp_choice_t *choice)
{
    const trp_snapshot_t *targets = topic->targets;
    bool is_object = what->shared != NULL && what->shared->is_object;
    uint64_t *nodes =
        targets->group_len > 1 && !is_object ? group_scratch(shard, targets->group_len) : NULL;
    trp_routing_words_t words;
    trp_group_words(shard, choice, &words);
    for (uint32_t i = 0; i < targets->group_len; i++) {
        const trp_target_member_t *member =
            trp_group_choose(shard, topic, &targets->groups[i], choice);
        bool is_shared =
            nodes != NULL && member->node != 0 && trp_link_takes_trailers(shard->d, member->node);
        if (nodes != NULL) {
            nodes[i] = is_shared ? member->node : 0;
        }
        if (!is_shared) {
            words.group = targets->groups[i].id;
            (void)trp_group_send(shard, topic, member, what, &words);
        }
    }
    if (nodes != NULL) {
        group_send_by_node(shard, topic, what, &words, nodes);
    }
}

/* ---- public ---------------------------------------------------------------------------------- */

troupe_err_t troupe_publish_to_groups(troupe_actor_t *self, troupe_topic_t handle,
                                      troupe_routing_t routing, uint64_t key, troupe_body_t *body)
{
    trp_pubsub_shard_t *shard = NULL;
    trp_route_cache_topic_t *topic = NULL;
    troupe_err_t err = body != NULL && (unsigned)routing <= TROUPE_ROUTING_HASH
                           ? trp_pubsub_shard_get(self, &shard)
                           : TROUPE_EINVAL;
    if (err == TROUPE_OK) {
        err = trp_route_cache_resolve_id(&shard->cache, handle.id, handle.generation, &topic);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    trp_publication_t what = {self->id, 0, NULL, body, (uint32_t)body->size, body->type};
    trp_choice_t choice = {routing, key};
    if (topic->targets->group_len == 0) {
        trp_publish_drop(shard, topic->name, &what, TROUPE_DROP_NO_SUBSCRIBER);
    }
    trp_group_publish(shard, topic, &what, &choice);
    return TROUPE_OK;
}

void trp_group_words(const trp_pubsub_shard_t *shard, const trp_choice_t *choice,
                     trp_routing_words_t *ret_words)
{
    memset(ret_words, 0, sizeof(*ret_words));
    ret_words->route = TRP_ROUTE_GROUP;
    if (trp_choice_is_hashed(shard, choice)) {
        ret_words->route |= TRP_ROUTE_HASHED;
        ret_words->token = trp_choice_hash(choice);
    }
}

/* ---- choosing a member ----------------------------------------------------------------------- */

#define CHOOSE_DRAWS_MAX 64u

static troupe_routing_t choice_routing(const trp_pubsub_shard_t *shard, const trp_choice_t *choice)
{
    troupe_routing_t routing = choice->routing != TROUPE_ROUTING_DEFAULT
                                   ? choice->routing
                                   : shard->pubsub->options.routing;
    return routing != TROUPE_ROUTING_DEFAULT ? routing : TROUPE_ROUTING_RANDOM;
}

bool trp_choice_is_hashed(const trp_pubsub_shard_t *shard, const trp_choice_t *choice)
{
    return choice_routing(shard, choice) == TROUPE_ROUTING_HASH;
}

uint32_t trp_choice_hash(const trp_choice_t *choice)
{
    return (uint32_t)trp_hash_u64(choice->key);
}

uint32_t trp_choose_next(trp_pubsub_shard_t *shard, uint64_t which, uint32_t len)
{
    uint64_t *next = trp_map_find(&shard->rotations, which);
    if (next == NULL) {
        uint64_t start = trp_random_below(&shard->d->random, len);
        if (trp_map_put(&shard->rotations, which, start) != TROUPE_OK) {
            return (uint32_t)start; /* Without memory for a rotation it is random. */
        }
        next = trp_map_find(&shard->rotations, which);
    }
    uint32_t chosen = (uint32_t)(*next % len);
    *next = (uint64_t)chosen + 1;
    return chosen;
}

uint32_t trp_choose(trp_pubsub_shard_t *shard, const trp_choice_t *choice, uint64_t which,
                    uint32_t len)
{
    TRP_ASSERT(len > 0);
    if (choice_routing(shard, choice) == TROUPE_ROUTING_ROUND_ROBIN) {
        return trp_choose_next(shard, which, len);
    }
    return (uint32_t)trp_random_below(&shard->d->random, len);
}

/* One draw for each unit of weight, of which the best counts. */
uint64_t trp_choose_score(uint32_t hash, uint64_t who, uint32_t weight)
{
    uint32_t draws = weight < CHOOSE_DRAWS_MAX ? weight : CHOOSE_DRAWS_MAX;
    uint64_t best = 0;
    for (uint32_t draw = 0; draw < draws; draw++) {
        uint64_t score = trp_hash_u64(hash ^ trp_hash_u64(who + ((uint64_t)draw << 32)));
        best = score > best ? score : best;
    }
    return best;
}
