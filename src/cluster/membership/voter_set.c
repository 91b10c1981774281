/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Accepts proposals, adopts changes, and transfers whole sets. The proposer's side follows below. */

#include "cluster/membership/voter_set.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/number.h"
#include "cluster/core/send.h"
#include "cluster/core/view.h"

constexpr int VOTERS_SLOW_MS = 400; /* After this, proposals and acceptances are gossiped. */

void trp_voters_init(trp_cluster_core_t *core)
{
    core->settle.unknown_since = TRP_CLOCK_NEVER;
    core->settle.unknown_ask_at = TRP_CLOCK_NEVER;
}

bool trp_voters_has(const trp_cluster_core_t *core, uint64_t uid)
{
    const trp_voters_t *settle = &core->settle;
    return trp_uids_has(&settle->settled, uid) || (settle->has_proposal && trp_uids_has(&settle->proposed, uid));
}

bool trp_voters_is_out(const trp_cluster_core_t *core, uint64_t uid, uint64_t up_number)
{
    uint64_t epoch = trp_member_up_epoch(up_number);
    const bool has_entered = epoch != 0 && epoch <= core->settle.epoch;
    return core->strategy != TRP_QUORUM_KEEP_ALL && has_entered && !trp_voters_has(core, uid);
}

trp_member_t *trp_voters_leader(const trp_cluster_core_t *core)
{
    return core->holders.proposer;
}

troupe_err_t trp_voters_form(trp_cluster_core_t *core)
{
    trp_voters_t *settle = &core->settle;
    TRP_ASSERT(settle->epoch == 0);

    TROUPE_TRY(trp_uids_add(&settle->settled, core->self->uid));
    settle->epoch = 1;
    settle->proposed_at = core->time.now; /* So the nodes that have waited enter in one batch. */
    trp_view_set_up_number(core, core->self, trp_voters_up_number(1, 0));
    trp_view_changed(core);
    return TROUPE_OK;
}

bool trp_voters_are_known(const trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        const uint64_t uid = core->settle.settled.items[i];
        if (trp_members_find(&core->members, uid) == nullptr &&
            trp_tombstones_find(&core->tombstones, uid) == nullptr) {
            return false;
        }
    }

    return core->settle.epoch != 0;
}

/* ---- adopting -------------------------------------------------------------------------------- */

/* This node was removed from the set, because it is leaving or was downed. */
static void voters_leave_self(trp_cluster_core_t *core)
{
    if (core->self->state < TROUPE_MEMBER_LEAVING) {
        trp_view_stop(core, TRP_STOP_DOWNED);
        return;
    }
    trp_view_set_state(core, core->self, TROUPE_MEMBER_EXITING);
}

/* Handles the members that have left the set. Iterates backwards, because a removal shifts later entries. */
static void voters_sweep(trp_cluster_core_t *core)
{
    for (size_t i = core->members.len; i > 0; i--) {
        trp_member_t *member = core->members.items[i - 1];
        if (member->is_settled || !trp_voters_is_out(core, member->uid, member->up_number)) {
            continue;
        }

        if (member == core->self) {
            voters_leave_self(core);
        } else if (member->state == TROUPE_MEMBER_DOWN) {
            trp_view_remove(core, member);
        } else {
            trp_view_set_state(core, member, TROUPE_MEMBER_EXITING);
        }
    }
}

static void voters_drop_proposal(trp_cluster_core_t *core)
{
    trp_voters_t *settle = &core->settle;
    settle->has_proposal = false;
    memset(&settle->change, 0, sizeof(settle->change));

    for (size_t i = 0; i < core->members.len; i++) {
        core->members.items[i]->acked = false;
    }

    trp_rumors_forget(&core->rumors, TRP_RUMOR_ACKED, TRP_RUMORS_ANY_UID);
    trp_rumors_forget(&core->rumors, TRP_RUMOR_PROPOSED, 0);
}

/* Makes `next` the settled set; its old contents end up in `next`. */
static void voters_adopt(trp_cluster_core_t *core, trp_uids_t *next, uint64_t epoch)
{
    trp_voters_t *settle = &core->settle;
    TRP_ASSERT(epoch > settle->epoch);

    trp_uids_swap(&settle->settled, next);
    settle->epoch = epoch;
    settle->ballot_seen = 0;
    voters_drop_proposal(core);
    trp_view_changed(core);
}

/* The set that `change` leads to from the settled one. ENOMEM. */
static troupe_err_t voters_derive(const trp_cluster_core_t *core, const trp_member_change_t *change, trp_uids_t *set)
{
    TROUPE_TRY(trp_uids_copy(set, &core->settle.settled));
    for (size_t i = 0; i < change->added_len; i++) {
        TROUPE_TRY(trp_uids_add(set, change->added[i]));
    }
    for (size_t i = 0; i < change->removed_len; i++) {
        trp_uids_remove(set, change->removed[i]);
    }
    return TROUPE_OK;
}

/* The same, but also EPROTOCOL if the set's hash is not the one that the change names. */
static troupe_err_t voters_compute(const trp_cluster_core_t *core, const trp_member_change_t *change, trp_uids_t *set)
{
    TROUPE_TRY(voters_derive(core, change, set));
    if (trp_uids_hash(set) != change->result) {
        return TROUPE_EPROTOCOL;
    }
    return TROUPE_OK;
}

static void voters_raise_added(trp_cluster_core_t *core, const trp_member_change_t *change)
{
    for (size_t i = 0; i < change->added_len; i++) {
        trp_member_t *member = trp_members_find(&core->members, change->added[i]);
        if (member != nullptr) {
            trp_view_set_up_number(core, member, trp_voters_up_number(change->epoch, i));
        }
    }

    for (size_t i = 0; i < core->members.len; i++) {
        trp_member_t *member = core->members.items[i];
        if (member->up_number != 0 && (member->flags & TRP_FLAG_READY) != 0 && member->is_settled) {
            trp_view_set_state(core, member, TROUPE_MEMBER_UP);
        }
    }
}

/* Adopts a change that is settled. ENOMEM; EPROTOCOL: its hash doesn't fit. */
static troupe_err_t voters_apply(trp_cluster_core_t *core, const trp_member_change_t *change)
{
    TRP_CLEANUP(trp_uids_fini) trp_uids_t next = {};
    trp_member_change_t kept = *change; /* May be the proposal, which adopting drops. */
    TROUPE_TRY(voters_compute(core, &kept, &next));

    voters_adopt(core, &next, kept.epoch);
    core->settle.last = kept;
    voters_raise_added(core, &kept);
    voters_sweep(core);
    return TROUPE_OK;
}

void trp_voters_note_behind(trp_cluster_core_t *core, uint64_t uid)
{
    core->settle.behind_of = uid;
}

/* True when the change follows on the set that this node has. */
static bool voters_fits(trp_cluster_core_t *core, uint64_t from, const trp_member_change_t *change)
{
    const trp_voters_t *settle = &core->settle;
    if (change->epoch > TRP_EPOCH_MAX) {
        core->stats.malformed++;
        return false;
    }

    if (settle->epoch == 0 || change->epoch > settle->epoch + 1) {
        trp_voters_note_behind(core, from);
        return false;
    }

    return change->epoch == settle->epoch + 1 && change->base == core->settled_hash;
}

void trp_voters_on_settled(trp_cluster_core_t *core, uint64_t from, const trp_member_change_t *change)
{
    if (!voters_fits(core, from, change)) {
        return;
    }

    if (voters_apply(core, change) != TROUPE_OK) {
        core->stats.malformed++;
        return;
    }

    if (from != change->proposer) {
        trp_view_gossip(core, TRP_RUMOR_SETTLED, 0, 0, 0);
    }
}

/* ---- proposals ------------------------------------------------------------------------------- */

static int voters_compare(const trp_member_change_t *a, const trp_member_change_t *b)
{
    if (a->ballot != b->ballot) {
        return a->ballot > b->ballot ? 1 : -1;
    }
    return (a->proposer > b->proposer) - (a->proposer < b->proposer);
}

/* The proposal has been open for so long that somebody must be hard to reach. */
static bool voters_is_slow(const trp_cluster_core_t *core)
{
    return core->time.now - core->settle.proposed_at >= trp_clock_from_ms(VOTERS_SLOW_MS);
}

/* If the proposal was relayed, the link to its proposer may be cut, so the acceptance is gossiped too. */
static void voters_accept(trp_cluster_core_t *core, bool is_relayed)
{
    const trp_member_change_t *change = &core->settle.change;
    if (!trp_uids_has(&core->settle.settled, core->self->uid)) {
        return;
    }

    core->self->acked = true;
    if (change->proposer == core->self->uid) {
        return;
    }

    trp_wire_t wire = {.type = TRP_WIRE_ACCEPT,
                       .epoch = change->epoch,
                       .seq = change->ballot,
                       .uid = change->proposer,
                       .digest = change->result};
    bool sent = trp_gossip_send(core, change->proposer, &wire, nullptr);
    if (!sent || is_relayed || voters_is_slow(core)) {
        trp_view_gossip(core, TRP_RUMOR_ACKED, core->self->uid, 0, 0);
    }
}

/* Adopts and accepts a proposal that is higher than the current one. `is_relayed`: it did not come from its
 * proposer. Errors as above. */
static troupe_err_t voters_hold(trp_cluster_core_t *core, const trp_member_change_t *change, bool is_relayed)
{
    trp_voters_t *settle = &core->settle;
    TRP_CLEANUP(trp_uids_fini) trp_uids_t next = {};
    TROUPE_TRY(voters_compute(core, change, &next));

    voters_drop_proposal(core);
    trp_uids_swap(&settle->proposed, &next);
    settle->change = *change;
    settle->has_proposal = true;
    settle->ballot_seen = trp_max(settle->ballot_seen, change->ballot);
    settle->proposed_at = core->time.now;

    voters_accept(core, is_relayed);
    return TROUPE_OK;
}

/* Handles a repeat of the current proposal. If the proposer repeats it, the proposal or an acceptance has not got
 * through, so a slow one is gossiped. */
static void voters_hear_again(trp_cluster_core_t *core, bool is_relayed)
{
    if (!is_relayed || voters_is_slow(core)) {
        voters_accept(core, is_relayed);
    }
    if (!is_relayed && voters_is_slow(core)) {
        trp_view_gossip(core, TRP_RUMOR_PROPOSED, 0, 0, 0);
    }
}

void trp_voters_on_proposed(trp_cluster_core_t *core, uint64_t from, const trp_member_change_t *change)
{
    const trp_voters_t *settle = &core->settle;
    if (!voters_fits(core, from, change)) {
        if (change->epoch <= settle->epoch && from == change->proposer) {
            trp_voters_send_set(core, from); /* The proposer has missed that it is settled. */
        }
        return;
    }

    const bool is_relayed = from != change->proposer;
    if (settle->has_proposal) {
        const int order = voters_compare(change, &settle->change);
        if (order < 0) {
            trp_voters_send_proposal(core, from);
            return;
        }
        if (order == 0) {
            voters_hear_again(core, is_relayed);
            return;
        }
    }

    if (voters_hold(core, change, is_relayed) != TROUPE_OK) {
        core->stats.malformed++;
        return;
    }

    if (is_relayed) {
        /* Its proposer may be down already. The successor must then take it over, although no view changes. */
        core->settle.checked_at = 0;
        trp_view_gossip(core, TRP_RUMOR_PROPOSED, 0, 0, 0);
    }
}

static bool voters_is_held(const trp_voters_t *settle, const trp_member_change_t *change)
{
    if (!settle->has_proposal || change->epoch != settle->change.epoch) {
        return false;
    }
    return voters_compare(change, &settle->change) == 0 && change->result == settle->change.result;
}

void trp_voters_on_accepted(trp_cluster_core_t *core, uint64_t uid, const trp_member_change_t *change,
                            uint64_t gossiper)
{
    trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == nullptr || !voters_is_held(&core->settle, change)) {
        return;
    }

    if (!member->acked) {
        member->acked = true;
        core->settle.accept_came = true;
        if (gossiper != 0) {
            trp_view_gossip(core, TRP_RUMOR_ACKED, uid, 0, 0);
        }
        return;
    }

    /* A member that repeats its acceptance cannot reach the proposer, and the first rumor may have died out. */
    if (gossiper == uid && voters_is_slow(core)) {
        trp_view_gossip(core, TRP_RUMOR_ACKED, uid, 0, 0);
    }
}

void trp_voters_send_proposal(trp_cluster_core_t *core, uint64_t to)
{
    if (!core->settle.has_proposal) {
        return;
    }

    trp_wire_t wire = {.type = TRP_WIRE_CHANGE};
    trp_item_t item = {.kind = TRP_ITEM_PROPOSED, .change = core->settle.change};
    trp_items_clear(&core->items);
    (void)trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
    (void)trp_gossip_send(core, to, &wire, &core->items);
}

/* ---- whole sets ------------------------------------------------------------------------------ */

void trp_voters_send_set(trp_cluster_core_t *core, uint64_t to)
{
    const trp_uids_t *settled = &core->settle.settled;
    trp_wire_t wire = {
        .type = TRP_WIRE_SET, .epoch = core->settle.epoch, .digest = core->settled_hash, .to = settled->len};
    for (size_t start = 0; start < settled->len; start += TRP_SET_PART_LEN) {
        trp_items_clear(&core->items);
        for (size_t i = start; i < settled->len && i < start + TRP_SET_PART_LEN; i++) {
            trp_item_t item = {.kind = TRP_ITEM_UID, .uid = settled->items[i]};
            bool fits = trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
            TRP_ASSERT(fits);
        }
        wire.from = start;
        (void)trp_gossip_send(core, to, &wire, &core->items);
    }

    trp_voters_send_proposal(core, to);
}

/* The parts of a set may come in any order and from several members. */
static bool voters_begin_part(trp_cluster_core_t *core, const trp_wire_t *wire)
{
    trp_voters_t *settle = &core->settle;
    if (wire->epoch <= settle->epoch || wire->to > core->members.len_max) {
        return false;
    }

    /* A set that is complete and still here had the wrong hash. */
    if (wire->epoch != settle->partial_epoch || wire->digest != settle->partial_hash ||
        settle->partial.len >= wire->to) {
        trp_uids_clear(&settle->partial);
        settle->partial_epoch = wire->epoch;
        settle->partial_hash = wire->digest;
    }
    return true;
}

void trp_voters_on_set(trp_cluster_core_t *core, const trp_wire_t *wire, trp_unpack_t items)
{
    trp_voters_t *settle = &core->settle;
    if (wire->epoch > TRP_EPOCH_MAX) {
        core->stats.malformed++;
        return;
    }

    if (!voters_begin_part(core, wire)) {
        return;
    }

    trp_item_t item;
    while (trp_wire_next(&items, &item) == TROUPE_OK && settle->partial.len < wire->to) {
        if (item.kind != TRP_ITEM_UID || item.uid == 0 || trp_uids_add(&settle->partial, item.uid) != TROUPE_OK) {
            return;
        }
    }

    if (settle->partial.len < wire->to || settle->partial.len == 0 || trp_uids_hash(&settle->partial) != wire->digest) {
        return;
    }

    voters_adopt(core, &settle->partial, wire->epoch);
    trp_uids_clear(&settle->partial);
    memset(&settle->last, 0, sizeof(settle->last));
    trp_rumors_forget(&core->rumors, TRP_RUMOR_SETTLED, 0);
    voters_sweep(core);
}

/* ---- voter propose --------------------------------------------------------------------------- */

/* Changes of the view are batched. This is the least time between proposals, and between other members' checks. */
constexpr int PROPOSE_CHECK_DELAY_MS = 20;
constexpr int PROPOSE_NOTE_INTERVAL_MS = 10000;

/* ---- removing -------------------------------------------------------------------------------- */

static bool propose_is_gone(const trp_cluster_core_t *core, const trp_member_t *member)
{
    if (member->state == TROUPE_MEMBER_EXITING) {
        return core->time.now >= member->exit_at;
    }
    return member->state == TROUPE_MEMBER_DOWN && !trp_voters_has(core, member->uid);
}

static void propose_clear_gone(trp_cluster_core_t *core)
{
    for (size_t i = core->members.len; core->totals.ending_len > 0 && i > 0; i--) {
        trp_member_t *member = core->members.items[i - 1];
        if (member == core->self) {
            continue;
        }

        if (propose_is_gone(core, member)) {
            trp_view_remove(core, member);
        } else if (member->state == TROUPE_MEMBER_DOWN && core->time.now >= member->exit_at) {
            /* Its removal needs the other voters, but messages for it must not wait that long. */
            member->exit_at = TRP_CLOCK_NEVER;
            trp_view_cut(core, member);
        }
    }
}

/* ---- the batch ------------------------------------------------------------------------------- */

static bool propose_may_enter(const trp_member_t *member)
{
    if (member->is_settled || trp_member_is_guest(member)) {
        return false;
    }
    return member->state < TROUPE_MEMBER_UP && (member->flags & TRP_FLAG_READY) != 0 && member->reach == TRP_REACHABLE;
}

/* Whether a settled uid is leaving or down, or was removed before the proposal that added it was settled. */
static bool propose_must_go(const trp_cluster_core_t *core, uint64_t uid)
{
    const trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == nullptr) {
        return trp_tombstones_find(&core->tombstones, uid) != nullptr;
    }
    return member->state >= TROUPE_MEMBER_LEAVING;
}

static void propose_fill_batch(const trp_cluster_core_t *core, trp_member_change_t *change)
{
    const trp_uids_t *settled = &core->settle.settled;
    for (size_t i = 0; i < core->members.len && change->added_len < TRP_CHANGE_MAX; i++) {
        const trp_member_t *member = core->members.items[i];
        if (propose_may_enter(member)) {
            change->added[change->added_len] = member->uid;
            change->added_len++;
        }
    }

    for (size_t i = 0; i < settled->len && change->removed_len < TRP_CHANGE_MAX; i++) {
        if (propose_must_go(core, settled->items[i])) {
            change->removed[change->removed_len] = settled->items[i];
            change->removed_len++;
        }
    }
}

/* Fills in the hashes of the sets before and after the change. ENOMEM. */
static troupe_err_t propose_fill_hashes(const trp_cluster_core_t *core, trp_member_change_t *change)
{
    TRP_CLEANUP(trp_uids_fini) trp_uids_t next = {};
    TROUPE_TRY(voters_derive(core, change, &next));

    change->base = trp_uids_hash(&core->settle.settled);
    change->result = trp_uids_hash(&next);
    return TROUPE_OK;
}

/* ---- proposing ------------------------------------------------------------------------------- */

/* Sends the proposal to those that don't hold it. */
static void propose_send_open(trp_cluster_core_t *core)
{
    core->settle.resend_at = core->time.now + core->timings.settle_resend;
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        trp_member_t *member = trp_members_find(&core->members, core->settle.settled.items[i]);
        const bool is_other = member != nullptr && member != core->self;
        if (is_other && !member->acked && member->state < TROUPE_MEMBER_DOWN) {
            trp_voters_send_proposal(core, member->uid);
        }
    }
}

static void propose_change(trp_cluster_core_t *core, trp_member_change_t *change)
{
    change->epoch = core->settle.epoch + 1;
    change->ballot = core->settle.ballot_seen + 1;
    change->proposer = core->self->uid;
    if (propose_fill_hashes(core, change) != TROUPE_OK || voters_hold(core, change, false) != TROUPE_OK) {
        core->stats.out_of_memory++;
        return;
    }

    propose_send_open(core);
}

static bool propose_is_down(const trp_cluster_core_t *core, uint64_t uid)
{
    const trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == nullptr) {
        return trp_tombstones_find(&core->tombstones, uid) != nullptr;
    }
    return member->state >= TROUPE_MEMBER_DOWN;
}

/* A settled uid whose acceptance of the proposal is missing; 0: all have accepted. */
static uint64_t propose_awaited(const trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        uint64_t uid = core->settle.settled.items[i];
        const trp_member_t *member = trp_members_find(&core->members, uid);
        if ((member == nullptr || !member->acked) && !propose_is_down(core, uid)) {
            return uid;
        }
    }
    return 0;
}

static void propose_note_blocker(trp_cluster_core_t *core, uint64_t blocker)
{
    if (core->time.now >= core->settle.blocked_note_at) {
        core->settle.blocked_note_at = core->time.now + trp_clock_from_ms(PROPOSE_NOTE_INTERVAL_MS);
        trp_view_note(core, TRP_NOTE_BLOCKED, blocker, 0);
    }
}

/* Adds the status of each member that the change removes, so that receivers learn the reason first. */
static void propose_fill_reasons(const trp_cluster_core_t *core, trp_items_t *items)
{
    const trp_member_change_t *change = &core->settle.change;
    trp_item_t item;
    trp_items_clear(items);

    for (size_t i = 0; i < change->removed_len; i++) {
        const trp_member_t *member = trp_members_find(&core->members, change->removed[i]);
        if (member != nullptr) {
            trp_gossip_status_item(member, &item);
            (void)trp_items_add(items, &item, TRP_ITEMS_SIZE_MAX);
        }
    }
}

/* Sends the settled change to all members that are not down, and gossips it too. */
static void propose_announce(trp_cluster_core_t *core, trp_items_t *items)
{
    trp_wire_t wire = {.type = TRP_WIRE_CHANGE};
    trp_item_t item = {.kind = TRP_ITEM_SETTLED, .change = core->settle.last};
    bool fits = trp_items_add(items, &item, TRP_ITEMS_SIZE_MAX);
    TRP_ASSERT(fits);

    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member != core->self && member->state < TROUPE_MEMBER_DOWN) {
            (void)trp_gossip_send(core, member->uid, &wire, items);
        }
    }

    trp_view_gossip(core, TRP_RUMOR_SETTLED, 0, 0, 0);
}

static void propose_finish(trp_cluster_core_t *core)
{
    trp_items_t items;
    propose_fill_reasons(core, &items);
    if (voters_apply(core, &core->settle.change) == TROUPE_OK) {
        propose_announce(core, &items);
    } else {
        core->settle.resend_at = core->time.now + core->timings.settle_resend;
    }
}

static bool propose_is_mine(const trp_cluster_core_t *core)
{
    return core->settle.has_proposal && core->settle.change.proposer == core->self->uid;
}

static void propose_push_on(trp_cluster_core_t *core)
{
    const trp_voters_t *settle = &core->settle;
    if (!propose_is_mine(core)) {
        if (propose_is_down(core, settle->change.proposer)) {
            trp_member_change_t change = settle->change; /* Take over its proposal. */
            propose_change(core, &change);
        }
        return;
    }

    uint64_t awaited = propose_awaited(core);
    if (awaited == 0) {
        propose_finish(core);
        return;
    }

    if (core->time.now >= settle->resend_at) {
        propose_send_open(core);
        trp_view_gossip(core, TRP_RUMOR_PROPOSED, 0, 0, 0);
    }

    if (core->time.now - settle->proposed_at >= core->timings.stable_after) {
        propose_note_blocker(core, awaited);
    }
}

/* ---- unknown voters -------------------------------------------------------------------------- */

/* A settled uid that has neither a member nor a tombstone here. Its record may just not have arrived yet. It never
 * will if the member was removed while a proposal that added it was held elsewhere, and was settled later. */
static bool propose_is_unknown(const trp_cluster_core_t *core, uint64_t uid)
{
    return trp_members_find(&core->members, uid) == nullptr && trp_tombstones_find(&core->tombstones, uid) == nullptr;
}

/* Asks a random member for their records. After a long time, treats them as removed instead, because a living member
 * would have made contact. */
static void propose_ask_about_unknown(trp_cluster_core_t *core, bool is_over)
{
    trp_items_clear(&core->items);
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        trp_item_t item = {.kind = TRP_ITEM_UID, .uid = core->settle.settled.items[i]};
        if (!propose_is_unknown(core, item.uid)) {
            continue;
        }
        if (is_over && !trp_member_is_guest(core->self)) {
            trp_view_add_tombstone(core, item.uid);
        } else if (!trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX)) {
            break;
        }
    }

    uint64_t helper = 0;
    trp_wire_t wire = {.type = TRP_WIRE_RECORDS};
    if (core->items.len > 0 && trp_gossip_choose(core, 0, &helper, 1) == 1) {
        (void)trp_gossip_send(core, helper, &wire, &core->items);
    }
}

static bool propose_has_unknown(const trp_cluster_core_t *core)
{
    if (core->totals.settled_len == core->settle.settled.len) {
        return false;
    }

    for (size_t i = 0; i < core->settle.settled.len; i++) {
        if (propose_is_unknown(core, core->settle.settled.items[i])) {
            return true;
        }
    }
    return false;
}

static void propose_resolve_unknown(trp_cluster_core_t *core)
{
    trp_voters_t *settle = &core->settle;
    if (!propose_has_unknown(core)) {
        settle->unknown_since = TRP_CLOCK_NEVER;
        settle->unknown_ask_at = TRP_CLOCK_NEVER;
        return;
    }

    if (settle->unknown_since == TRP_CLOCK_NEVER) {
        settle->unknown_since = core->time.now;
        settle->unknown_ask_at = core->time.now + core->timings.settle_resend;
    }

    if (core->time.now >= settle->unknown_ask_at) {
        settle->unknown_ask_at = core->time.now + core->timings.settle_resend;
        propose_ask_about_unknown(core, core->time.now - settle->unknown_since >= core->timings.leave_timeout);
    }
}

/* ---- leading --------------------------------------------------------------------------------- */

/* A settled member that is unreachable but not down, or 0. */
static uint64_t propose_blocker(const trp_cluster_core_t *core)
{
    for (size_t i = 0; core->totals.unreachable_len > 0 && i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->reach == TRP_UNREACHABLE && member->state < TROUPE_MEMBER_DOWN && member->is_settled) {
            return member->uid;
        }
    }
    return 0;
}

static void propose_wait(trp_cluster_core_t *core, uint64_t blocker)
{
    for (size_t i = 0; i < core->members.len; i++) {
        trp_member_t *member = core->members.items[i];
        if (propose_may_enter(member)) {
            trp_view_set_state(core, member, TROUPE_MEMBER_WEAKLY_UP);
        }
    }
    propose_note_blocker(core, blocker);
}

/* Whether this node has the lowest address among the reachable settled members. It then makes newcomers weakly up in
 * place of the proposer. It is harmless if several nodes do that. */
static bool propose_stands_in(const trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        const trp_member_t *member = trp_members_find(&core->members, core->settle.settled.items[i]);
        const bool is_reachable =
            member != nullptr && member->state < TROUPE_MEMBER_DOWN && member->reach != TRP_UNREACHABLE;
        if (is_reachable && trp_identity_compare(member->identity, core->self->identity) < 0) {
            return false;
        }
    }

    return trp_uids_has(&core->settle.settled, core->self->uid);
}

/* A leaving member that is in no set needs no proposal. */
static void propose_let_go(trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->members.len; i++) {
        trp_member_t *member = core->members.items[i];
        if (member->state == TROUPE_MEMBER_LEAVING && !trp_voters_has(core, member->uid)) {
            trp_view_set_state(core, member, TROUPE_MEMBER_EXITING);
        }
    }
}

/* The tick of a member that is not the proposer. */
static void propose_follow(trp_cluster_core_t *core)
{
    uint64_t blocker = propose_blocker(core);
    if (propose_is_mine(core)) {
        propose_push_on(core); /* Finish a proposal from its time as the proposer. */
    }
    if (blocker != 0 && propose_stands_in(core)) {
        propose_wait(core, blocker);
    }
}

/* If the last voters left now, a newcomer that is not yet ready would have to start again. */
static bool propose_strands_newcomer(const trp_cluster_core_t *core, const trp_member_change_t *change)
{
    if (change->added_len > 0 || change->removed_len < core->settle.settled.len) {
        return false;
    }

    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->state < TROUPE_MEMBER_UP && member->reach != TRP_UNREACHABLE && !trp_member_is_guest(member)) {
            return true;
        }
    }
    return false;
}

static void propose_lead(trp_cluster_core_t *core)
{
    propose_let_go(core);

    uint64_t blocker = propose_blocker(core);
    if (blocker != 0) {
        propose_wait(core, blocker);
    }

    if (core->settle.has_proposal) {
        propose_push_on(core);
        return;
    }

    if (blocker != 0) {
        return;
    }

    trp_member_change_t change = {};
    propose_fill_batch(core, &change);
    if (core->self->state < TROUPE_MEMBER_UP && core->settle.settled.len + change.added_len < core->members_min) {
        return;
    }

    if (change.added_len + change.removed_len > 0 && !propose_strands_newcomer(core, &change)) {
        propose_change(core, &change);
    }
}

/* One tick may take several steps: a sole voter can settle its proposal at once, and a settled change may leave more
 * to do. */
constexpr int PROPOSE_ROUNDS_MAX = 4;

void trp_propose_tick(trp_cluster_core_t *core)
{
    if (core->settle.epoch == 0 || core->time.now < trp_propose_wakeup(core)) {
        return;
    }

    core->settle.accept_came = false;
    core->settle.checked_at = core->time.now;
    propose_clear_gone(core);
    propose_resolve_unknown(core);

    for (size_t i = 0; i < PROPOSE_ROUNDS_MAX && core->phase == TRP_PHASE_MEMBER; i++) {
        uint64_t epoch = core->settle.epoch;
        uint64_t ballot = core->settle.change.ballot;
        if (trp_voters_leader(core) == core->self) {
            propose_lead(core);
        } else {
            propose_follow(core);
        }

        if (epoch == core->settle.epoch && ballot == core->settle.change.ballot) {
            return;
        }
    }
}

static uint64_t propose_exit_wakeup(const trp_cluster_core_t *core)
{
    uint64_t next = TRP_CLOCK_NEVER;
    for (size_t i = 0; core->totals.ending_len > 0 && i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member != core->self && member->state >= TROUPE_MEMBER_EXITING && member->exit_at < next) {
            next = member->exit_at;
        }
    }
    return next;
}

uint64_t trp_propose_wakeup(const trp_cluster_core_t *core)
{
    const trp_voters_t *settle = &core->settle;
    if (settle->epoch == 0) {
        return TRP_CLOCK_NEVER;
    }

    uint64_t next = propose_exit_wakeup(core);
    next = trp_min(next, settle->unknown_ask_at);
    if (core->changed_at >= settle->checked_at) {
        const bool proposes = trp_voters_leader(core) == core->self;
        const uint64_t since = proposes ? settle->proposed_at : settle->checked_at;
        next = trp_min(next, since + trp_clock_from_ms(PROPOSE_CHECK_DELAY_MS));
    }

    if (propose_is_mine(core)) {
        uint64_t step = settle->accept_came ? core->time.now : settle->resend_at;
        next = trp_min(next, step);
    }
    return next;
}
