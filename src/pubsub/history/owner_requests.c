/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Numbering, publishing and replaying. An epoch is drawn by one history owner and moves only with a
 * transfer, whose sender forgets it: so no two ever number in the same, whatever they believe. */

#include "pubsub/history/owner_requests.h"

#include "pubsub/history/history.h"
#include "pubsub/history/ownership.h"

/* While views of the registry differ a request could go in circles. It is then served where it is:
 * readers are told of a conflict, and would not be of a drop. */
#define SERVE_HOPS_MAX 4u

static troupe_err_t serve_begin(trp_history_owner_t *history_owner, trp_view_t topic,
                                trp_history_t **ret_history)
{
    trp_history_t *history = NULL;
    troupe_err_t err = trp_history_store_add(&history_owner->store, topic, &history);
    if (err != TROUPE_OK) {
        return err;
    }
    err = trp_ownership_set(history_owner, topic, true);
    if (err != TROUPE_OK) {
        trp_history_store_remove(&history_owner->store, history);
        return err;
    }
    *ret_history = history;
    return TROUPE_OK;
}

/* ---- conflicts ------------------------------------------------------------------------------- */

/* Two nodes have kept the topic, so neither has all of it. A new epoch tells the readers so. */
static void serve_conflict(trp_history_owner_t *history_owner, trp_history_t *history,
                           uint64_t rival)
{
    history->rival = rival;
    trp_history_store_renew(&history_owner->store, history);
    trp_history_owner_count(&history_owner->counts.conflicts);
    TRP_LOG_LIMITED(history_owner->pubsub->options.log, &history_owner->log_limit,
                    troupe_now(history_owner->self), TROUPE_LOG_PUBSUB, TROUPE_LOG_WARN,
                    "history.conflict", "node=%016llx", (unsigned long long)rival);
}

/* A rival's claim is seen for a while after it was told to yield. */
static void serve_oust(trp_history_owner_t *history_owner, trp_history_t *history,
                       const trp_candidate_t *other)
{
    if (!other->has_claim) {
        history->rival = 0;
    } else if (other->node != history->rival) {
        const trp_history_note_t yield = {.kind = TRP_NOTE_YIELD, .topic = history->topic};
        serve_conflict(history_owner, history, other->node);
        trp_history_owner_report(history_owner, "yield",
                                 trp_ownership_send(history_owner, other->node, &yield, NULL));
    }
}

/* ---- requests -------------------------------------------------------------------------------- */

/* An entry that nobody is subscribed to is no dead letter: it is kept. */
static troupe_err_t serve_publish(trp_history_owner_t *history_owner,
                                  const trp_history_note_t *entry)
{
    TRP_CLEANUP(troupe_body_unref) troupe_body_t *body = NULL;
    trp_route_cache_topic_t *topic = NULL;
    troupe_err_t err = trp_route_cache_resolve(&history_owner->shard->cache, TRP_SPACE_TOPIC,
                                               entry->topic, &topic);
    if (err != TROUPE_OK || topic->targets->cache_len + topic->targets->node_len == 0) {
        return err;
    }
    err = trp_history_pack(history_owner->self, entry, NULL, &body);
    if (err != TROUPE_OK) {
        return err;
    }
    return troupe_publish_shared(history_owner->self, trp_route_cache_handle(topic->name), body);
}

static troupe_err_t serve_append(trp_history_owner_t *history_owner, trp_history_t *history,
                                 const trp_history_note_t *append)
{
    trp_history_store_append(&history_owner->store, history, append,
                             troupe_now(history_owner->self));
    trp_history_owner_count(&history_owner->counts.appended);
    const trp_history_note_t entry = {
        .kind = TRP_NOTE_ENTRY,
        .position = history->head,
        .origin = append->origin,
        .topic = append->topic,
        .entries = append->entries,
    };
    return serve_publish(history_owner, &entry);
}

static troupe_err_t serve_ask(trp_history_owner_t *history_owner, trp_history_t *history,
                              const trp_history_note_t *ask)
{
    const trp_history_note_t replay = {
        .kind = TRP_NOTE_REPLAY, .tag = ask->tag, .topic = ask->topic};
    trp_excerpt_t excerpt = trp_history_store_excerpt(&history_owner->store, history, ask->position,
                                                      ask->count, troupe_now(history_owner->self));
    trp_history_owner_count(&history_owner->counts.replays);
    return trp_history_tell(history_owner->self, ask->origin, &replay, &excerpt);
}

static troupe_err_t serve_forward(trp_history_owner_t *history_owner, uint64_t node,
                                  const trp_history_note_t *request)
{
    trp_history_note_t forwarded = *request;
    forwarded.hops++;
    return trp_ownership_send(history_owner, node, &forwarded, NULL);
}

static bool serve_is_own(const trp_history_owner_t *history_owner, trp_view_t topic, bool is_kept,
                         const trp_candidate_t *other)
{
    if (other->node == 0 || (is_kept && !other->has_claim)) {
        return true;
    }
    trp_candidate_t own = trp_ownership_own(history_owner, topic, is_kept);
    return history_owner->phase < TRP_HISTORY_OWNER_TRANSFERRING &&
           trp_candidate_beats(&own, other);
}

troupe_err_t trp_history_owner_serve(trp_history_owner_t *history_owner,
                                     const trp_history_note_t *request)
{
    trp_history_t *history = trp_history_store_find(&history_owner->store, request->topic);
    trp_candidate_t other;
    troupe_err_t err = trp_ownership_best(history_owner, request->topic, &other);
    if (err != TROUPE_OK) {
        return err;
    }
    if (request->hops < SERVE_HOPS_MAX &&
        !serve_is_own(history_owner, request->topic, history != NULL, &other)) {
        return serve_forward(history_owner, other.node, request);
    }
    err = history == NULL ? serve_begin(history_owner, request->topic, &history) : TROUPE_OK;
    if (err != TROUPE_OK) {
        return err;
    }
    serve_oust(history_owner, history, &other);
    return request->kind == TRP_NOTE_APPEND ? serve_append(history_owner, history, request)
                                            : serve_ask(history_owner, history, request);
}

/* An heir that has enlisted after the PAUSE would take the leaver's claim for a rival's. */
static void serve_note_leaver(trp_history_owner_t *history_owner, uint64_t node)
{
    if (node != 0 && trp_map_find(&history_owner->leavers, node) == NULL) {
        trp_history_owner_report(history_owner, "inherit",
                                 trp_map_put(&history_owner->leavers, node, 0));
    }
}

troupe_err_t trp_history_owner_inherit(trp_history_owner_t *history_owner,
                                       const trp_history_note_t *transfer)
{
    trp_history_t *history = trp_history_store_find(&history_owner->store, transfer->topic);
    serve_note_leaver(history_owner, troupe_sender(history_owner->self).node);
    if (history != NULL) {
        serve_conflict(history_owner, history, troupe_sender(history_owner->self).node);
        return TROUPE_OK;
    }
    troupe_err_t err = serve_begin(history_owner, transfer->topic, &history);
    if (err == TROUPE_OK) {
        history->head = transfer->position;
        trp_history_store_append(&history_owner->store, history, transfer,
                                 troupe_now(history_owner->self));
    }
    return err;
}

void trp_history_owner_yield(trp_history_owner_t *history_owner, trp_view_t topic)
{
    trp_history_t *history = trp_history_store_find(&history_owner->store, topic);
    if (history != NULL) {
        trp_history_store_remove(&history_owner->store, history);
    }
}
