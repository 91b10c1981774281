/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/membership/voter_propose.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/number.h"
#include "cluster/core/send.h"
#include "cluster/core/view.h"
#include "cluster/membership/voter_set.h"

/* Changes of the view are batched. This is the least time between proposals, and between other members' checks. */
#define PROPOSE_CHECK_DELAY_MS 20
#define PROPOSE_NOTE_INTERVAL_MS 10000

/* ---- removing ----- ---------------------------------------------------------------------------- */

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

/* ---- the batch -------------------------------------------------------------------------------- */

static bool propose_may_enter(const trp_member_t *member)
{
    return member->state < TROUPE_MEMBER_UP && (member->flags & TRP_FLAG_READY) != 0 &&
           member->reach == TRP_REACHABLE && !member->is_settled && !trp_member_is_guest(member);
}

/* Whether a settled uid is leaving or down, or was removed before the proposal that added it was settled. */
static bool propose_must_go(const trp_cluster_core_t *core, uint64_t uid)
{
    const trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == NULL) {
        return trp_tombstones_find(&core->tombstones, uid) != NULL;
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

/* The hash of the set that the change leads to. ENOMEM. */
static troupe_err_t propose_fill_hashes(const trp_cluster_core_t *core, trp_member_change_t *change)
{
    trp_uids_t next = {0};
    change->base = trp_uids_hash(&core->settle.settled);
    troupe_err_t err = trp_uids_copy(&next, &core->settle.settled);
    for (size_t i = 0; i < change->added_len && err == TROUPE_OK; i++) {
        err = trp_uids_add(&next, change->added[i]);
    }
    for (size_t i = 0; i < change->removed_len; i++) {
        trp_uids_remove(&next, change->removed[i]);
    }
    change->result = trp_uids_hash(&next);
    trp_uids_fini(&next);
    return err;
}

/* ---- proposing -------------------------------------------------------------------------------- */

/* Sends the proposal to those that don't hold it. */
static void propose_send_open(trp_cluster_core_t *core)
{
    core->settle.resend_at = core->time.now + core->timings.settle_resend;
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        trp_member_t *member = trp_members_find(&core->members, core->settle.settled.items[i]);
        if (member != NULL && member != core->self && !member->acked &&
            member->state < TROUPE_MEMBER_DOWN) {
            trp_voters_send_proposal(core, member->uid);
        }
    }
}

static void propose_change(trp_cluster_core_t *core, trp_member_change_t *change)
{
    change->epoch = core->settle.epoch + 1;
    change->ballot = core->settle.ballot_seen + 1;
    change->proposer = core->self->uid;
    if (propose_fill_hashes(core, change) != TROUPE_OK ||
        trp_voters_hold(core, change, false) != TROUPE_OK) {
        core->stats.out_of_memory++;
        return;
    }
    propose_send_open(core);
}

static bool propose_is_down(const trp_cluster_core_t *core, uint64_t uid)
{
    const trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == NULL) {
        return trp_tombstones_find(&core->tombstones, uid) != NULL;
    }
    return member->state >= TROUPE_MEMBER_DOWN;
}

/* A settled uid whose acceptance of the proposal is missing; 0: all have accepted. */
static uint64_t propose_awaited(const trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->settle.settled.len; i++) {
        uint64_t uid = core->settle.settled.items[i];
        const trp_member_t *member = trp_members_find(&core->members, uid);
        if ((member == NULL || !member->acked) && !propose_is_down(core, uid)) {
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
        if (member != NULL) {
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
    if (trp_voters_apply(core, &core->settle.change) == TROUPE_OK) {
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

/* ---- unknown voters--------------------------------------------------------------------------- */

/* A settled uid that has neither a member nor a tombstone here. Its record may just not have arrived yet. It never
 * will if the member was removed while a proposal that added it was held elsewhere, and was settled later. */
static bool propose_is_unknown(const trp_cluster_core_t *core, uint64_t uid)
{
    return trp_members_find(&core->members, uid) == NULL &&
           trp_tombstones_find(&core->tombstones, uid) == NULL;
}

/* Asks a random member for their records. After a long time, treats them as removed instead, because a living member
 * would have made contact. */
static void propose_ask_about_unknown(trp_cluster_core_t *core, bool is_over)
{
    uint64_t helper = 0;
    trp_wire_t wire = {.type = TRP_WIRE_RECORDS};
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
        propose_ask_about_unknown(core, core->time.now - settle->unknown_since >=
                                            core->timings.leave_timeout);
    }
}

/* ---- leading ---------------------------------------------------------------------------------- */

/* A settled member that is unreachable but not down, or 0. */
static uint64_t propose_blocker(const trp_cluster_core_t *core)
{
    for (size_t i = 0; core->totals.unreachable_len > 0 && i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->reach == TRP_UNREACHABLE && member->state < TROUPE_MEMBER_DOWN &&
            member->is_settled) {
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
        const trp_member_t *member =
            trp_members_find(&core->members, core->settle.settled.items[i]);
        if (member != NULL && member->state < TROUPE_MEMBER_DOWN &&
            member->reach != TRP_UNREACHABLE &&
            trp_identity_compare(member->identity, core->self->identity) < 0) {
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
static bool propose_strands_newcomer(const trp_cluster_core_t *core,
                                     const trp_member_change_t *change)
{
    if (change->added_len > 0 || change->removed_len < core->settle.settled.len) {
        return false;
    }
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->state < TROUPE_MEMBER_UP && member->reach != TRP_UNREACHABLE &&
            !trp_member_is_guest(member)) {
            return true;
        }
    }
    return false;
}

static void propose_lead(trp_cluster_core_t *core)
{
    trp_member_change_t change = {0};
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
    propose_fill_batch(core, &change);
    if (core->self->state < TROUPE_MEMBER_UP &&
        core->settle.settled.len + change.added_len < core->members_min) {
        return;
    }
    if (change.added_len + change.removed_len > 0 && !propose_strands_newcomer(core, &change)) {
        propose_change(core, &change);
    }
}

/* One tick may take several steps: a sole voter can settle its proposal at once, and a settled change may leave more
 * to do. */
#define PROPOSE_ROUNDS_MAX 4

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
        if (member != core->self && member->state >= TROUPE_MEMBER_EXITING &&
            member->exit_at < next) {
            next = member->exit_at;
        }
    }
    return next;
}

uint64_t trp_propose_wakeup(const trp_cluster_core_t *core)
{
    const trp_voters_t *settle = &core->settle;
    uint64_t delay = trp_clock_from_ms(PROPOSE_CHECK_DELAY_MS);
    if (settle->epoch == 0) {
        return TRP_CLOCK_NEVER;
    }
    uint64_t next = propose_exit_wakeup(core);
    next = trp_min(next, settle->unknown_ask_at);
    if (core->changed_at >= settle->checked_at) {
        const bool proposes = trp_voters_leader(core) == core->self;
        next = trp_min(next, (proposes ? settle->proposed_at : settle->checked_at) + delay);
    }
    if (propose_is_mine(core)) {
        uint64_t step = settle->accept_came ? core->time.now : settle->resend_at;
        next = trp_min(next, step);
    }
    return next;
}
