/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Both sides of a hand-over. */

#include "pubsub/handover.h"

#include "base/clock.h"
#include "pubsub/claims.h"
#include "pubsub/history.h"

#define HANDOVER_ANSWER_NS (3 * TRP_NS_PER_S) /* For all PAUSED of a round. */
#define HANDOVER_PAUSE_NS (10 * TRP_NS_PER_S) /* Renewed while the transfers last. */

/* A node of the map that is not among the first `len` keepers; 0: there is none. */
static uint64_t handover_find_gone(const trp_map_t *nodes, const trp_targets_t *keepers,
                                   uint32_t len)
{
    TRP_MAP_FOREACH(entry, nodes)
    {
        if (!trp_claims_has_node(keepers, len, entry->key)) {
            return entry->key;
        }
    }
    return 0;
}

static void handover_forget_gone(trp_map_t *nodes, const trp_targets_t *keepers, uint32_t len)
{
    uint64_t gone = 0;
    while ((gone = handover_find_gone(nodes, keepers, len)) != 0) {
        (void)trp_map_remove(nodes, gone, NULL);
    }
}

/* ---- who leaves ------------------------------------------------------------------------------ */

/* The phase is the tag, so that a late answer to the first round is none to the second. */
static void handover_begin_round(trp_keeper_t *keeper, const trp_targets_t *keepers,
                                 trp_keeper_phase_t phase)
{
    const trp_note_t pause = {.kind = TRP_NOTE_PAUSE, .tag = phase};
    keeper->phase = phase;
    keeper->awaited_until = troupe_now(keeper->self) + HANDOVER_ANSWER_NS;
    for (uint32_t i = 0; i < keepers->reachable_len; i++) {
        troupe_err_t err = trp_claims_send(keeper, keepers->nodes[i], &pause, NULL);
        if (err == TROUPE_OK) {
            err = trp_map_put(&keeper->awaited, keepers->nodes[i], 0);
        }
        trp_keeper_report(keeper, "pause", err);
    }
}

static bool handover_is_round_over(trp_keeper_t *keeper, const trp_targets_t *keepers)
{
    handover_forget_gone(&keeper->awaited, keepers, keepers->reachable_len);
    return keeper->awaited.len == 0 || troupe_now(keeper->self) >= keeper->awaited_until;
}

static troupe_err_t handover_send(trp_keeper_t *keeper, trp_history_t *history, uint64_t heir)
{
    const troupe_history_position_t none = {0, 0};
    const trp_note_t transfer = {
        .kind = TRP_NOTE_TRANSFER,
        .retention = history->retention,
        .topic = history->topic,
    };
    trp_excerpt_t all =
        trp_archive_excerpt(&keeper->archive, history, none, UINT64_MAX, troupe_now(keeper->self));
    troupe_err_t err = trp_claims_send(keeper, heir, &transfer, &all);
    if (err == TROUPE_OK) {
        trp_keeper_count(&keeper->counts.handed_over);
    }
    return err;
}

/* One history a receive, so that a link that is full can park the keeper in between. */
static troupe_err_t handover_transfer(trp_keeper_t *keeper, const trp_targets_t *keepers)
{
    trp_history_t *history = trp_archive_any(&keeper->archive);
    trp_candidate_t heir = {0};
    troupe_err_t err = history != NULL ? trp_claims_best(keeper, history->topic, &heir) : TROUPE_OK;
    if (heir.node == 0) {
        handover_begin_round(keeper, keepers, TRP_KEEPER_CONFIRMING);
        return err;
    }
    if (troupe_now(keeper->self) >= keeper->awaited_until) {
        handover_begin_round(keeper, keepers, TRP_KEEPER_TRANSFERRING); /* Renews the pause. */
    }
    trp_keeper_report(keeper, "transfer", handover_send(keeper, history, heir.node));
    trp_archive_remove(&keeper->archive, history);
    return troupe_tell(keeper->self, troupe_self(keeper->self), TROUPE_TYPE_BYTES, NULL, 0);
}

static void handover_resume(trp_keeper_t *keeper, const trp_targets_t *keepers)
{
    const trp_note_t resume = {.kind = TRP_NOTE_RESUME};
    for (uint32_t i = 0; i < keepers->reachable_len; i++) {
        troupe_err_t err = trp_claims_send(keeper, keepers->nodes[i], &resume, NULL);
        trp_keeper_report(keeper, "resume", err);
    }
}

static void handover_retire(trp_keeper_t *keeper)
{
    keeper->phase = TRP_KEEPER_RETIRED;
    if (trp_latch_set(&keeper->retired)) {
        trp_latch_wake(&keeper->retired);
    }
}

/* A keeper that was never used makes nobody pause. */
static troupe_err_t handover_withdraw(trp_keeper_t *keeper)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = true;
    handover_retire(keeper);
    return troupe_remove(keeper->self, &options);
}

static bool handover_is_leaving(trp_keeper_t *keeper)
{
    return keeper->phase != TRP_KEEPER_RETIRED &&
           atomic_load_explicit(&keeper->must_leave, memory_order_relaxed);
}

static troupe_err_t handover_leave(trp_keeper_t *keeper, const trp_targets_t *keepers)
{
    troupe_err_t err = TROUPE_OK;
    if (!atomic_load_explicit(&keeper->is_used, memory_order_relaxed)) {
        return handover_withdraw(keeper);
    }
    if (keeper->phase < TRP_KEEPER_PAUSING) {
        handover_begin_round(keeper, keepers, TRP_KEEPER_PAUSING);
    }
    if (keeper->phase == TRP_KEEPER_PAUSING && handover_is_round_over(keeper, keepers)) {
        keeper->phase = TRP_KEEPER_TRANSFERRING;
    }
    if (keeper->phase == TRP_KEEPER_TRANSFERRING) {
        err = handover_transfer(keeper, keepers);
    }
    if (keeper->phase == TRP_KEEPER_CONFIRMING && handover_is_round_over(keeper, keepers)) {
        /* It stays in the registry until its node goes, and passes on what still comes. */
        handover_resume(keeper, keepers);
        handover_retire(keeper);
    }
    return err;
}

/* ---- who stays ------------------------------------------------------------------------------- */

/* Who answers a PAUSE may inherit, and so can't just withdraw any more. If it is too late for that,
 * a RESUME tells the leaver not to choose this one, as its own PAUSE does during a hand-over. */
static troupe_err_t handover_stand_as_heir(trp_keeper_t *keeper, troupe_ref_t leaver)
{
    const trp_note_t resume = {.kind = TRP_NOTE_RESUME};
    bool is_handing_over =
        keeper->phase >= TRP_KEEPER_PAUSING && keeper->phase < TRP_KEEPER_RETIRED;
    atomic_store(&keeper->is_used, true);
    if (is_handing_over || !atomic_load(&keeper->must_leave)) {
        return TROUPE_OK;
    }
    return trp_history_tell(keeper->self, leaver, &resume, NULL);
}

static troupe_err_t handover_pause(trp_keeper_t *keeper, troupe_ref_t leaver, uint64_t tag)
{
    const trp_note_t paused = {.kind = TRP_NOTE_PAUSED, .tag = tag};
    uint64_t until = troupe_now(keeper->self) + HANDOVER_PAUSE_NS;
    troupe_err_t err = trp_map_put(&keeper->leavers, leaver.node, until);
    return err == TROUPE_OK ? trp_history_tell(keeper->self, leaver, &paused, NULL) : err;
}

static void handover_expire(trp_keeper_t *keeper, const trp_targets_t *keepers)
{
    handover_forget_gone(&keeper->leavers, keepers, keepers->node_len);
    TRP_MAP_FOREACH(leaver, &keeper->leavers)
    {
        if (leaver->value <= troupe_now(keeper->self)) {
            leaver->value = 0;
        }
    }
}

/* ---- both ------------------------------------------------------------------------------------ */

troupe_err_t trp_handover_receive(trp_keeper_t *keeper, troupe_ref_t sender, const trp_note_t *note)
{
    if (troupe_ref_is_none(sender)) {
        return TROUPE_EPROTOCOL;
    }
    if (note->kind == TRP_NOTE_PAUSE) {
        trp_keeper_report(keeper, "decline", handover_stand_as_heir(keeper, sender));
        return handover_pause(keeper, sender, note->tag);
    }
    if (note->kind == TRP_NOTE_RESUME) {
        return trp_map_put(&keeper->leavers, sender.node, 0);
    }
    if (note->tag == keeper->phase) {
        (void)trp_map_remove(&keeper->awaited, sender.node, NULL);
    }
    return TROUPE_OK;
}

troupe_err_t trp_handover_advance(trp_keeper_t *keeper)
{
    const trp_targets_t *keepers = NULL;
    troupe_err_t err = trp_claims_keepers(keeper, &keepers);
    if (err != TROUPE_OK) {
        return err;
    }
    handover_expire(keeper, keepers);
    return handover_is_leaving(keeper) ? handover_leave(keeper, keepers) : TROUPE_OK;
}

bool trp_handover_is_under_way(trp_keeper_t *keeper)
{
    return keeper->leavers.len > 0 || handover_is_leaving(keeper);
}

bool trp_handover_is_paused(const trp_keeper_t *keeper)
{
    TRP_MAP_FOREACH(leaver, &keeper->leavers)
    {
        if (leaver->value != 0) {
            return true;
        }
    }
    return false;
}
