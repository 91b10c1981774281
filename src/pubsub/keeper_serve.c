/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Numbering, publishing and replaying. An epoch is drawn by one keeper and moves only with a
 * transfer, whose sender forgets it: so no two ever number in the same, whatever they believe. */

#include "pubsub/keeper_serve.h"

#include "pubsub/claims.h"
#include "pubsub/history.h"

/* While views of the registry differ a request could go in circles. It is then served where it is:
 * readers are told of a conflict, and would not be of a drop. */
#define SERVE_HOPS_MAX 4u

static troupe_err_t serve_begin(trp_keeper_t *keeper, trp_view_t topic, trp_history_t **ret_history)
{
    trp_history_t *history = NULL;
    troupe_err_t err = trp_archive_add(&keeper->archive, topic, &history);
    if (err != TROUPE_OK) {
        return err;
    }
    err = trp_claims_set(keeper, topic, true);
    if (err != TROUPE_OK) {
        trp_archive_remove(&keeper->archive, history);
        return err;
    }
    *ret_history = history;
    return TROUPE_OK;
}

/* ---- conflicts ------------------------------------------------------------------------------- */

/* Two nodes have kept the topic, so neither has all of it. A new epoch tells the readers so. */
static void serve_conflict(trp_keeper_t *keeper, trp_history_t *history, uint64_t rival)
{
    history->rival = rival;
    trp_archive_renew(&keeper->archive, history);
    trp_keeper_count(&keeper->counts.conflicts);
    TRP_LOG_LIMITED(keeper->pubsub->options.log, &keeper->log_limit, troupe_now(keeper->self),
                    TROUPE_LOG_PUBSUB, TROUPE_LOG_WARN, "history.conflict", "node=%016llx",
                    (unsigned long long)rival);
}

/* A rival's claim is seen for a while after it was told to yield. */
static void serve_oust(trp_keeper_t *keeper, trp_history_t *history, const trp_candidate_t *other)
{
    if (!other->has_claim) {
        history->rival = 0;
    } else if (other->node != history->rival) {
        const trp_note_t yield = {.kind = TRP_NOTE_YIELD, .topic = history->topic};
        serve_conflict(keeper, history, other->node);
        trp_keeper_report(keeper, "yield", trp_claims_send(keeper, other->node, &yield, NULL));
    }
}

/* ---- requests -------------------------------------------------------------------------------- */

/* An entry that nobody is subscribed to is no dead letter: it is kept. */
static troupe_err_t serve_publish(trp_keeper_t *keeper, const trp_note_t *entry)
{
    TRP_CLEANUP(troupe_body_unref) troupe_body_t *body = NULL;
    trp_replica_topic_t *topic = NULL;
    troupe_err_t err =
        trp_replica_resolve(&keeper->site->replica, TRP_SPACE_TOPIC, entry->topic, &topic);
    if (err != TROUPE_OK || topic->targets->replica_len + topic->targets->node_len == 0) {
        return err;
    }
    err = trp_history_pack(keeper->self, entry, NULL, &body);
    if (err != TROUPE_OK) {
        return err;
    }
    return troupe_publish_shared(keeper->self, trp_replica_handle(topic->name), body);
}

static troupe_err_t serve_append(trp_keeper_t *keeper, trp_history_t *history,
                                 const trp_note_t *append)
{
    trp_archive_append(&keeper->archive, history, append, troupe_now(keeper->self));
    trp_keeper_count(&keeper->counts.appended);
    const trp_note_t entry = {
        .kind = TRP_NOTE_ENTRY,
        .position = history->head,
        .origin = append->origin,
        .topic = append->topic,
        .entries = append->entries,
    };
    return serve_publish(keeper, &entry);
}

static troupe_err_t serve_ask(trp_keeper_t *keeper, trp_history_t *history, const trp_note_t *ask)
{
    const trp_note_t replay = {.kind = TRP_NOTE_REPLAY, .tag = ask->tag, .topic = ask->topic};
    trp_excerpt_t excerpt = trp_archive_excerpt(&keeper->archive, history, ask->position,
                                                ask->count, troupe_now(keeper->self));
    trp_keeper_count(&keeper->counts.replays);
    return trp_history_tell(keeper->self, ask->origin, &replay, &excerpt);
}

static troupe_err_t serve_forward(trp_keeper_t *keeper, uint64_t node, const trp_note_t *request)
{
    trp_note_t forwarded = *request;
    forwarded.hops++;
    return trp_claims_send(keeper, node, &forwarded, NULL);
}

static bool serve_is_own(const trp_keeper_t *keeper, trp_view_t topic, bool is_kept,
                         const trp_candidate_t *other)
{
    if (other->node == 0 || (is_kept && !other->has_claim)) {
        return true;
    }
    trp_candidate_t own = trp_claims_own(keeper, topic, is_kept);
    return keeper->phase < TRP_KEEPER_TRANSFERRING && trp_candidate_beats(&own, other);
}

troupe_err_t trp_keeper_serve(trp_keeper_t *keeper, const trp_note_t *request)
{
    trp_history_t *history = trp_archive_find(&keeper->archive, request->topic);
    trp_candidate_t other;
    troupe_err_t err = trp_claims_best(keeper, request->topic, &other);
    if (err != TROUPE_OK) {
        return err;
    }
    if (request->hops < SERVE_HOPS_MAX &&
        !serve_is_own(keeper, request->topic, history != NULL, &other)) {
        return serve_forward(keeper, other.node, request);
    }
    err = history == NULL ? serve_begin(keeper, request->topic, &history) : TROUPE_OK;
    if (err != TROUPE_OK) {
        return err;
    }
    serve_oust(keeper, history, &other);
    return request->kind == TRP_NOTE_APPEND ? serve_append(keeper, history, request)
                                            : serve_ask(keeper, history, request);
}

/* An heir that has enlisted after the PAUSE would take the leaver's claim for a rival's. */
static void serve_note_leaver(trp_keeper_t *keeper, uint64_t node)
{
    if (node != 0 && trp_map_find(&keeper->leavers, node) == NULL) {
        trp_keeper_report(keeper, "inherit", trp_map_put(&keeper->leavers, node, 0));
    }
}

troupe_err_t trp_keeper_inherit(trp_keeper_t *keeper, const trp_note_t *transfer)
{
    trp_history_t *history = trp_archive_find(&keeper->archive, transfer->topic);
    serve_note_leaver(keeper, troupe_sender(keeper->self).node);
    if (history != NULL) {
        serve_conflict(keeper, history, troupe_sender(keeper->self).node);
        return TROUPE_OK;
    }
    troupe_err_t err = serve_begin(keeper, transfer->topic, &history);
    if (err == TROUPE_OK) {
        history->head = transfer->position;
        trp_archive_append(&keeper->archive, history, transfer, troupe_now(keeper->self));
    }
    return err;
}

void trp_keeper_yield(trp_keeper_t *keeper, trp_view_t topic)
{
    trp_history_t *history = trp_archive_find(&keeper->archive, topic);
    if (history != NULL) {
        trp_archive_remove(&keeper->archive, history);
    }
}
