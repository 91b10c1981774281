/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Both sides of a hand-over. */

#include "pubsub/history/handoff.h"

#include "base/array.h"
#include "base/clock.h"
#include "pubsub/history/history.h"
#include "pubsub/history/ownership.h"

#define HANDOFF_ANSWER_NS (3 * TRP_NS_PER_S) /* The time for all PAUSED answers of a round. */
#define HANDOFF_PAUSE_NS (10 * TRP_NS_PER_S) /* Renewed while the transfers last. */

/* The other nodes that send requests. */
typedef struct handoff_peers {
    const trp_snapshot_t *owners;
    const trp_snapshot_t *guests;
} handoff_peers_t;

static uint32_t handoff_reachable_len(const handoff_peers_t *peers)
{
    return peers->owners->reachable_len + peers->guests->reachable_len;
}

static uint64_t handoff_reachable_at(const handoff_peers_t *peers, uint32_t index)
{
    const uint32_t owners_len = peers->owners->reachable_len;
    return index < owners_len ? peers->owners->nodes[index]
                              : peers->guests->nodes[index - owners_len];
}

/* A node of the map that is neither among the first `len` history owners nor a reachable guest; 0: there is none. */
static uint64_t handoff_find_gone(const trp_map_t *nodes, const handoff_peers_t *peers,
                                  uint32_t len)
{
    TRP_MAP_FOREACH(entry, nodes)
    {
        if (!trp_array_has(peers->owners->nodes, len, entry->key) &&
            !trp_array_has(peers->guests->nodes, peers->guests->reachable_len, entry->key)) {
            return entry->key;
        }
    }
    return 0;
}

static void handoff_forget_gone(trp_map_t *nodes, const handoff_peers_t *peers, uint32_t len)
{
    uint64_t gone = 0;
    while ((gone = handoff_find_gone(nodes, peers, len)) != 0) {
        (void)trp_map_remove(nodes, gone, NULL);
    }
}

/* ---- who leaves ------------------------------------------------------------------------------ */

/* The phase is the tag, so that a late answer to the first round does not count for the second. */
static void handoff_begin_round(trp_history_owner_t *history_owner, const handoff_peers_t *peers,
                                trp_history_owner_phase_t phase)
{
    const trp_history_note_t pause = {.kind = TRP_NOTE_PAUSE, .tag = phase};
    history_owner->phase = phase;
    history_owner->awaited_until = troupe_now(history_owner->self) + HANDOFF_ANSWER_NS;
    for (uint32_t i = 0; i < handoff_reachable_len(peers); i++) {
        troupe_err_t err =
            trp_ownership_send(history_owner, handoff_reachable_at(peers, i), &pause, NULL);
        if (err == TROUPE_OK) {
            err = trp_map_put(&history_owner->awaited, handoff_reachable_at(peers, i), 0);
        }
        trp_history_owner_report(history_owner, "pause", err);
    }
}

static bool handoff_is_round_over(trp_history_owner_t *history_owner, const handoff_peers_t *peers)
{
    handoff_forget_gone(&history_owner->awaited, peers, peers->owners->reachable_len);
    return history_owner->awaited.len == 0 ||
           troupe_now(history_owner->self) >= history_owner->awaited_until;
}

static troupe_err_t handoff_send(trp_history_owner_t *history_owner, trp_history_t *history,
                                 uint64_t heir)
{
    const troupe_history_position_t none = {0, 0};
    const trp_history_note_t transfer = {
        .kind = TRP_NOTE_TRANSFER,
        .retention = history->retention,
        .topic = history->topic,
    };
    trp_excerpt_t all = trp_history_store_excerpt(&history_owner->store, history, none, UINT64_MAX,
                                                  troupe_now(history_owner->self));
    TROUPE_TRY(trp_ownership_send(history_owner, heir, &transfer, &all));
    trp_counter_add_shared(&history_owner->counts.handed_over, 1);
    return TROUPE_OK;
}

/* Transfers one history in each receive, so that a full link can park the history owner in between. */
static troupe_err_t handoff_transfer(trp_history_owner_t *history_owner,
                                     const handoff_peers_t *peers)
{
    trp_history_t *history = trp_history_store_any(&history_owner->store);
    trp_candidate_t heir = {0};
    troupe_err_t err =
        history != NULL ? trp_ownership_best(history_owner, history->topic, &heir) : TROUPE_OK;
    if (heir.node == 0) {
        handoff_begin_round(history_owner, peers, TRP_HISTORY_OWNER_CONFIRMING);
        return err;
    }
    if (troupe_now(history_owner->self) >= history_owner->awaited_until) {
        handoff_begin_round(history_owner, peers,
                            TRP_HISTORY_OWNER_TRANSFERRING); /* Renews the pause. */
    }
    trp_history_owner_report(history_owner, "transfer",
                             handoff_send(history_owner, history, heir.node));
    trp_history_store_remove(&history_owner->store, history);
    return troupe_tell(history_owner->self, troupe_self(history_owner->self), TROUPE_TYPE_BYTES,
                       NULL, 0);
}

static void handoff_resume(trp_history_owner_t *history_owner, const handoff_peers_t *peers)
{
    const trp_history_note_t resume = {.kind = TRP_NOTE_RESUME};
    for (uint32_t i = 0; i < handoff_reachable_len(peers); i++) {
        troupe_err_t err =
            trp_ownership_send(history_owner, handoff_reachable_at(peers, i), &resume, NULL);
        trp_history_owner_report(history_owner, "resume", err);
    }
}

static void handoff_retire(trp_history_owner_t *history_owner)
{
    history_owner->phase = TRP_HISTORY_OWNER_RETIRED;
    trp_latch_open(&history_owner->retired);
}

/* A history owner that was never used makes nobody pause. */
static troupe_err_t handoff_withdraw(trp_history_owner_t *history_owner)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = true;
    handoff_retire(history_owner);
    return troupe_remove(history_owner->self, &options);
}

static bool handoff_is_leaving(trp_history_owner_t *history_owner)
{
    return history_owner->phase != TRP_HISTORY_OWNER_RETIRED &&
           atomic_load_explicit(&history_owner->must_leave, memory_order_relaxed);
}

static troupe_err_t handoff_leave(trp_history_owner_t *history_owner, const handoff_peers_t *peers)
{
    troupe_err_t err = TROUPE_OK;
    if (!atomic_load_explicit(&history_owner->is_used, memory_order_relaxed)) {
        return handoff_withdraw(history_owner);
    }
    if (history_owner->is_guest) {
        const bool can_flush =
            history_owner->stash_size > 0 && history_owner->phase != TRP_HISTORY_OWNER_JOINING;
        return can_flush ? TROUPE_OK : handoff_withdraw(history_owner);
    }
    if (history_owner->phase < TRP_HISTORY_OWNER_PAUSING) {
        handoff_begin_round(history_owner, peers, TRP_HISTORY_OWNER_PAUSING);
    }
    if (history_owner->phase == TRP_HISTORY_OWNER_PAUSING &&
        handoff_is_round_over(history_owner, peers)) {
        history_owner->phase = TRP_HISTORY_OWNER_TRANSFERRING;
    }
    if (history_owner->phase == TRP_HISTORY_OWNER_TRANSFERRING) {
        err = handoff_transfer(history_owner, peers);
    }
    if (history_owner->phase == TRP_HISTORY_OWNER_CONFIRMING &&
        handoff_is_round_over(history_owner, peers)) {
        /* It stays in the registry until its node goes, and passes on what still comes. */
        handoff_resume(history_owner, peers);
        handoff_retire(history_owner);
    }
    return err;
}

/* ---- who stays ------------------------------------------------------------------------------- */

/* A node that answers a PAUSE may inherit histories, and so must not withdraw without a hand-over. If it has
 * withdrawn already, it sends RESUME, which tells the leaver to choose another heir. */
static troupe_err_t handoff_stand_as_heir(trp_history_owner_t *history_owner, troupe_ref_t leaver)
{
    const trp_history_note_t resume = {.kind = TRP_NOTE_RESUME};
    bool is_handing_over = history_owner->phase >= TRP_HISTORY_OWNER_PAUSING &&
                           history_owner->phase < TRP_HISTORY_OWNER_RETIRED;
    atomic_store(&history_owner->is_used, true);
    if (is_handing_over || !atomic_load(&history_owner->must_leave)) {
        return TROUPE_OK;
    }
    return trp_history_tell(history_owner->self, leaver, &resume, NULL);
}

static troupe_err_t handoff_pause(trp_history_owner_t *history_owner, troupe_ref_t leaver,
                                  uint64_t tag)
{
    const trp_history_note_t paused = {.kind = TRP_NOTE_PAUSED, .tag = tag};
    uint64_t until = troupe_now(history_owner->self) + HANDOFF_PAUSE_NS;
    TROUPE_TRY(trp_map_put(&history_owner->leavers, leaver.node, until));
    return trp_history_tell(history_owner->self, leaver, &paused, NULL);
}

static void handoff_expire(trp_history_owner_t *history_owner, const handoff_peers_t *peers)
{
    handoff_forget_gone(&history_owner->leavers, peers, peers->owners->node_len);
    TRP_MAP_FOREACH(leaver, &history_owner->leavers)
    {
        if (leaver->value <= troupe_now(history_owner->self)) {
            leaver->value = 0;
        }
    }
}

/* ---- both ------------------------------------------------------------------------------------ */

troupe_err_t trp_handoff_receive(trp_history_owner_t *history_owner, troupe_ref_t sender,
                                 const trp_history_note_t *note)
{
    if (troupe_ref_is_none(sender)) {
        return TROUPE_EPROTOCOL;
    }
    if (note->kind == TRP_NOTE_PAUSE) {
        trp_history_owner_report(history_owner, "decline",
                                 handoff_stand_as_heir(history_owner, sender));
        return handoff_pause(history_owner, sender, note->tag);
    }
    if (note->kind == TRP_NOTE_RESUME) {
        return trp_map_put(&history_owner->leavers, sender.node, 0);
    }
    if (note->tag == history_owner->phase) {
        (void)trp_map_remove(&history_owner->awaited, sender.node, NULL);
    }
    return TROUPE_OK;
}

troupe_err_t trp_handoff_advance(trp_history_owner_t *history_owner)
{
    handoff_peers_t peers = {0};
    TROUPE_TRY(trp_ownership_owners(history_owner, &peers.owners));
    TROUPE_TRY(trp_ownership_guests(history_owner, &peers.guests));
    handoff_expire(history_owner, &peers);
    return handoff_is_leaving(history_owner) ? handoff_leave(history_owner, &peers) : TROUPE_OK;
}

bool trp_handoff_is_under_way(trp_history_owner_t *history_owner)
{
    return history_owner->leavers.len > 0 || handoff_is_leaving(history_owner);
}

bool trp_handoff_is_paused(const trp_history_owner_t *history_owner)
{
    TRP_MAP_FOREACH(leaver, &history_owner->leavers)
    {
        if (leaver->value != 0) {
            return true;
        }
    }
    return false;
}
