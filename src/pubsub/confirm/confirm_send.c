/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending a confirmed publish, and noting who owes an answer. */

#include <string.h>

#include "base/clock.h"
#include "pubsub/confirm/confirm_state.h"
#include "pubsub/publish/incoming.h"

static void confirm_words(const trp_confirm_t *confirm, trp_routing_words_t *ret_words)
{
    if (confirm->to_groups) {
        trp_group_words(confirm->shard, &confirm->choice, ret_words);
    } else {
        memset(ret_words, 0, sizeof(*ret_words));
    }
    ret_words->route |= TRP_ROUTE_CONFIRM;
    ret_words->route |= confirm->may_wait ? TRP_ROUTE_WAIT : 0;
    ret_words->token |= (uint64_t)confirm->key << 32;
}

static void confirm_send_plain(trp_confirm_t *confirm, trp_route_cache_topic_t *topic,
                               const trp_publication_t *what, const trp_routing_words_t *words)
{
    trp_pubsub_shard_t *shard = confirm->shard;
    const trp_snapshot_t *targets = topic->targets;
    for (uint32_t i = 0; i < targets->node_len; i++) {
        if (trp_publish_remote(shard, topic, targets->nodes[i], what, words)) {
            trp_pending_acks_expect(&confirm->awaited, targets->nodes[i], TRP_PENDING_ACKS_PARTS);
        } else {
            confirm->is_lost = true;
        }
    }
    for (uint32_t i = 0; i < targets->cache_len; i++) {
        if (targets->caches[i] == shard->d->index) {
            trp_incoming_publish(shard, topic, what, words);
        } else if (!trp_publish_routed(shard, topic, targets->caches[i], what, words)) {
            confirm->is_lost = true;
            continue;
        }
        trp_pending_acks_expect(&confirm->awaited, 0, 1);
    }
}

static void confirm_send_groups(trp_confirm_t *confirm, trp_route_cache_topic_t *topic,
                                const trp_publication_t *what, trp_routing_words_t *words)
{
    trp_pubsub_shard_t *shard = confirm->shard;
    for (uint32_t i = 0; i < topic->targets->group_len; i++) {
        const trp_target_group_t *group = &topic->targets->groups[i];
        const trp_target_member_t *member = trp_group_choose(shard, topic, group, &confirm->choice);
        words->group = group->id;
        if (trp_group_send(shard, topic, member, what, words)) {
            trp_pending_acks_expect(&confirm->awaited, member->node, 1);
        } else {
            confirm->is_lost = true;
        }
    }
}

troupe_err_t trp_confirm_send(trp_confirm_t *confirm, trp_route_cache_topic_t *topic)
{
    trp_pubsub_shard_t *shard = confirm->shard;
    trp_body_t *body = confirm->body;
    uint32_t len = topic->targets->node_len + topic->targets->group_len;
    trp_publication_t what = {confirm->actor, 0, NULL, body, (uint32_t)body->size, body->type};
    trp_routing_words_t words;
    troupe_err_t err = trp_pending_acks_begin(&confirm->awaited, len);
    if (err == TROUPE_OK && confirm->may_wait) {
        err = trp_confirm_depart(confirm, topic);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    confirm->version = topic->targets->version;
    confirm_words(confirm, &words);
    trp_alarm_set(shard->d, &confirm->alarm,
                  trp_clock_add(trp_dispatcher_now(shard->d), confirm->timeout_ns));
    confirm->is_sending = true;
    if (confirm->to_groups) {
        confirm_send_groups(confirm, topic, &what, &words);
    } else {
        confirm_send_plain(confirm, topic, &what, &words);
    }
    confirm->is_sending = false;
    if (!trp_confirm_found_nobody(confirm)) {
        trp_confirm_leave(confirm);
    }
    return TROUPE_OK;
}
