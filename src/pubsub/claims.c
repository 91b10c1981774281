/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keepers and their claims, as this dispatcher's replica has them. */

#include "pubsub/claims.h"

#include "base/hash.h"
#include "pubsub/choose.h"
#include "pubsub/history.h"
#include "pubsub/outgoing.h"
#include "pubsub/tasks.h"

#define CLAIMS_KEEPERS "/system/" TRP_KEEPER_NAME
#define CLAIMS_PREFIX CLAIMS_KEEPERS "/"
#define CLAIMS_PREFIX_SIZE (sizeof(CLAIMS_PREFIX) - 1)

_Static_assert(CLAIMS_PREFIX_SIZE + TROUPE_HISTORY_NAME_SIZE_MAX <= TROUPE_TOPIC_SIZE_MAX,
               "a claim is a name");

static troupe_err_t claims_resolve_keepers(trp_keeper_t *keeper, trp_replica_topic_t **ret_path)
{
    return trp_replica_resolve(&keeper->site->replica, TRP_SPACE_PATH,
                               trp_view_from_string(CLAIMS_KEEPERS), ret_path);
}

static troupe_err_t claims_resolve(trp_keeper_t *keeper, trp_view_t topic,
                                   trp_replica_topic_t **ret_claim)
{
    uint8_t path[TROUPE_TOPIC_SIZE_MAX];
    memcpy(path, CLAIMS_PREFIX, sizeof(CLAIMS_PREFIX));
    memcpy(path + CLAIMS_PREFIX_SIZE, topic.data, topic.size);
    return trp_replica_resolve(&keeper->site->replica, TRP_SPACE_PATH,
                               trp_view_make(path, CLAIMS_PREFIX_SIZE + topic.size), ret_claim);
}

/* Not trp_hash_bytes: other implementations must come to the same, from a line of the docs. */
static uint32_t claims_hash(trp_view_t topic)
{
    uint64_t hash = topic.size;
    for (size_t i = 0; i < topic.size; i++) {
        hash = trp_hash_u64(hash ^ topic.data[i]);
    }
    return (uint32_t)hash;
}

/* A place without a subscription: nothing is sent to a claim. */
troupe_err_t trp_claims_set(trp_keeper_t *keeper, trp_view_t topic, bool is_claimed)
{
    trp_pubsub_t *pubsub = keeper->pubsub;
    trp_replica_topic_t *claim = NULL;
    troupe_err_t err = claims_resolve(keeper, topic, &claim);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_place_message_t place = {
        .name = trp_atoms_ref(&pubsub->names, claim->name),
        .weight = is_claimed ? 1 : 0,
        .replica = keeper->site->d->index,
    };
    err = trp_dispatcher_post(keeper->site->d, trp_runtime_system_index(pubsub->runtime),
                              trp_mediator_place, &place, sizeof(place));
    if (err != TROUPE_OK) {
        trp_atoms_unref(&pubsub->names, &place.name);
    }
    return err;
}

troupe_err_t trp_claims_keepers(trp_keeper_t *keeper, const trp_targets_t **ret_keepers)
{
    trp_replica_topic_t *path = NULL;
    troupe_err_t err = claims_resolve_keepers(keeper, &path);
    if (err == TROUPE_OK) {
        *ret_keepers = path->targets;
    }
    return err;
}

bool trp_claims_has_node(const trp_targets_t *targets, uint32_t len, uint64_t node)
{
    for (uint32_t i = 0; i < len; i++) {
        if (targets->nodes[i] == node) {
            return true;
        }
    }
    return false;
}

trp_candidate_t trp_claims_own(const trp_keeper_t *keeper, trp_view_t topic, bool has_claim)
{
    uint64_t node = keeper->site->d->uid;
    return (trp_candidate_t){node, trp_choose_score(claims_hash(topic), node, 1), has_claim, true};
}

static trp_candidate_t claims_choose(const trp_keeper_t *keeper, const trp_targets_t *keepers,
                                     const trp_targets_t *claimants, uint32_t hash)
{
    trp_candidate_t best = {0};
    for (uint32_t i = 0; i < keepers->node_len; i++) {
        uint64_t node = keepers->nodes[i];
        const trp_candidate_t next = {
            .node = node,
            .score = trp_choose_score(hash, node, 1),
            .has_claim = trp_claims_has_node(claimants, claimants->node_len, node),
            .is_reachable = i < keepers->reachable_len,
        };
        if (trp_candidate_beats(&next, &best) && trp_map_find(&keeper->leavers, node) == NULL) {
            best = next;
        }
    }
    return best;
}

troupe_err_t trp_claims_best(trp_keeper_t *keeper, trp_view_t topic, trp_candidate_t *ret_best)
{
    const trp_targets_t *keepers = NULL;
    trp_replica_topic_t *claim = NULL;
    troupe_err_t err = trp_claims_keepers(keeper, &keepers);
    if (err == TROUPE_OK) {
        err = claims_resolve(keeper, topic, &claim);
    }
    if (err == TROUPE_OK) {
        *ret_best = claims_choose(keeper, keepers, claim->targets, claims_hash(topic));
    }
    return err;
}

/* A claim holds while its node is unreachable: it may come back, and has gone on numbering. */
bool trp_candidate_beats(const trp_candidate_t *one, const trp_candidate_t *other)
{
    if (one->has_claim != other->has_claim) {
        return one->has_claim;
    }
    if (!one->has_claim && one->is_reachable != other->is_reachable) {
        return one->is_reachable;
    }
    return one->score > other->score;
}

troupe_err_t trp_claims_send(trp_keeper_t *keeper, uint64_t node, const trp_note_t *note,
                             const trp_excerpt_t *excerpt)
{
    TRP_CLEANUP(troupe_body_unref) troupe_body_t *body = NULL;
    trp_replica_topic_t *path = NULL;
    troupe_err_t err = claims_resolve_keepers(keeper, &path);
    if (err == TROUPE_OK) {
        err = trp_history_pack(keeper->self, note, excerpt, &body);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    trp_publication_t what = {keeper->self->id, 0, NULL, body, (uint32_t)body->size, body->type};
    bool is_sent = trp_publish_remote(keeper->site, path, node, &what, NULL);
    return is_sent ? TROUPE_OK : TROUPE_EUNREACHABLE;
}
