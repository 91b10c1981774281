/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/membership/keep_all.h"

#include "base/number.h"
#include "cluster/core/send.h"
#include "cluster/core/view.h"
#include "cluster/membership/voter_set.h"

#define KEEP_ALL_CHECK_MS 20 /* Changes of the view come in bursts, and are checked together. */

/* Takes an up number above all known ones. The uid separates members that become up at the same time. */
static void keep_all_promote_self(trp_cluster_core_t *core)
{
    uint64_t epoch = 0;
    if (core->self->state >= TROUPE_MEMBER_UP || (core->self->flags & TRP_FLAG_READY) == 0 ||
        core->members.len < core->keep_all.welcomed_len) {
        return;
    }
    for (size_t i = 0; i < core->members.len; i++) {
        uint64_t other = trp_member_up_epoch(core->members.items[i]->up_number);
        epoch = trp_max(epoch, other);
    }
    if (epoch == 0 && core->totals.live_len < core->members_min) {
        return;
    }
    trp_view_set_up_number(core, core->self,
                           trp_voters_up_number(epoch + 1, core->self->uid & UINT16_MAX));
    trp_view_set_state(core, core->self, TROUPE_MEMBER_UP);
}

static bool keep_all_is_lost(const trp_member_t *member)
{
    return member->reach == TRP_UNREACHABLE && trp_member_is_live(member);
}

/* True if this side has no more than half of the members, and not the lowest address in a tie. */
static bool keep_all_is_outnumbered(const trp_cluster_core_t *core)
{
    const trp_member_t *lowest = core->self;
    size_t lost_len = 0;
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (trp_member_is_guest(member)) {
            continue;
        }
        lost_len += keep_all_is_lost(member) ? 1 : 0;
        if (trp_identity_compare(member->identity, lowest->identity) < 0) {
            lowest = member;
        }
    }
    size_t side_len = core->totals.live_len;
    return side_len != lost_len ? side_len < lost_len : keep_all_is_lost(lowest);
}

/* True if another process is known to listen at the member's address. */
static bool keep_all_is_replaced(const trp_cluster_core_t *core, const trp_member_t *member)
{
    const trp_member_t *other =
        trp_members_find_address(&core->members, member->identity->address, member->uid);
    return other != NULL && !trp_uids_has(&core->hidden, member->uid) &&
           !trp_uids_has(&core->hidden, other->uid) &&
           (other == core->self || trp_view_is_connected(core, other->uid));
}

/* Returns when to check the member again. Only long-lost members enter `larger_side`. One that is removed sooner has
 * left by itself, and its process may still be calling. */
static uint64_t keep_all_watch(trp_cluster_core_t *core, trp_member_t *member, bool is_outnumbered)
{
    trp_uids_t *larger_side = &core->keep_all.larger_side;
    if (!keep_all_is_lost(member)) {
        if (member->reach == TRP_REACHABLE && trp_member_is_live(member)) {
            trp_uids_remove(larger_side, member->uid);
        }
        return TRP_CLOCK_NEVER;
    }
    if (larger_side->len == TRP_TOMBSTONES_MAX + core->members.len_max) {
        trp_uids_clear(larger_side);
    }
    uint64_t due = member->suspect_until + core->timings.remove_after;
    uint64_t long_lost_at = due - core->timings.remove_after / 2;
    if (is_outnumbered && !trp_member_is_guest(member) && core->time.now >= long_lost_at &&
        trp_uids_add(larger_side, member->uid) != TROUPE_OK) {
        core->stats.out_of_memory++;
    }
    if (core->time.now < due && !keep_all_is_replaced(core, member)) {
        return core->time.now < long_lost_at ? long_lost_at : due;
    }
    trp_view_set_state(core, member, TROUPE_MEMBER_DOWN);
    return TRP_CLOCK_NEVER;
}

void trp_keep_all_tick(trp_cluster_core_t *core)
{
    trp_keep_all_t *state = &core->keep_all;
    if (core->time.now < trp_keep_all_wakeup(core)) {
        return;
    }
    state->checked_at = core->time.now;
    state->due_at = TRP_CLOCK_NEVER;
    if (core->time.now >= core->join.welcome_until) {
        state->welcomed_len = 0; /* The member that welcomed this node may be gone. */
    } else if (core->members.len < state->welcomed_len) {
        state->due_at = core->join.welcome_until;
    }
    keep_all_promote_self(core);
    if (core->self->state == TROUPE_MEMBER_LEAVING) {
        trp_view_set_state(core, core->self, TROUPE_MEMBER_EXITING);
    }
    bool is_outnumbered = keep_all_is_outnumbered(core);
    for (size_t i = 0; i < core->members.len; i++) {
        uint64_t due = keep_all_watch(core, core->members.items[i], is_outnumbered);
        state->due_at = trp_min(state->due_at, due);
    }
}

uint64_t trp_keep_all_wakeup(const trp_cluster_core_t *core)
{
    const trp_keep_all_t *state = &core->keep_all;
    if (trp_member_is_guest(core->self)) {
        return TRP_CLOCK_NEVER;
    }
    uint64_t check_at = state->checked_at + trp_clock_from_ms(KEEP_ALL_CHECK_MS);
    return core->changed_at >= state->checked_at && check_at < state->due_at ? check_at
                                                                             : state->due_at;
}

void trp_keep_all_on_removed_alive(trp_cluster_core_t *core, uint64_t uid)
{
    if (trp_members_find(&core->members, uid) == NULL &&
        trp_uids_has(&core->keep_all.larger_side, uid)) {
        trp_gossip_send_all(core, TRP_WIRE_YIELD);
        trp_gossip_send_stop(core, TRP_STOP_YIELDED);
    }
}
