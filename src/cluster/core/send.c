/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/core/send.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"
#include "cluster/core/view.h"

constexpr int GOSSIP_SEND_DRAWS = 4; /* Random draws per wanted member, before falling back to a scan. */

/* ---- sending --------------------------------------------------------------------------------- */

bool trp_gossip_send(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire, const trp_items_t *items)
{
    TRP_ASSERT(to != core->self->uid);

    if (!trp_view_is_connected(core, to)) {
        trp_member_t *member = trp_members_find(&core->members, to);
        if (member != nullptr) {
            trp_view_dial(core, member);
        }
        return false;
    }

    uint8_t bytes[TRP_MESSAGE_SIZE_MAX];
    trp_wire_t full = *wire;
    full.cluster = core->cluster;
    trp_output_t output = {.kind = TRP_OUTPUT_SEND, .uid = to};
    output.size = trp_wire_encode(&full, items, bytes);
    output.data = trp_memdup(bytes, output.size);
    if (output.data == nullptr) {
        core->stats.out_of_memory++;
        return false;
    }

    core->stats.messages_out++;
    core->stats.bytes_out += output.size;
    trp_outputs_push(&core->outputs, &output);
    return true;
}

static bool gossip_send_member(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire, const trp_member_t *about)
{
    trp_item_t item;
    trp_gossip_member_item(about, &item);
    trp_items_clear(&core->items);
    bool fits = trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
    TRP_ASSERT(fits);
    return trp_gossip_send(core, to, wire, &core->items);
}

bool trp_gossip_send_self(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire)
{
    return gossip_send_member(core, to, wire, core->self);
}

void trp_gossip_send_record(trp_cluster_core_t *core, const trp_member_t *to, const trp_member_t *about)
{
    if (to != nullptr && to->state < TROUPE_MEMBER_DOWN && trp_view_is_connected(core, to->uid)) {
        (void)gossip_send_member(core, to->uid, &(trp_wire_t){.type = TRP_WIRE_GOSSIP}, about);
    }
}

bool trp_gossip_send_plain(trp_cluster_core_t *core, uint64_t to, trp_wire_type_t type)
{
    trp_wire_t wire = {.type = type};
    return trp_gossip_send(core, to, &wire, nullptr);
}

static void gossip_send_each(trp_cluster_core_t *core, trp_wire_type_t type, bool is_guest)
{
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        const bool is_addressee =
            trp_member_is_guest(member) == is_guest && member != core->self && member->state < TROUPE_MEMBER_DOWN;
        if (is_addressee && trp_view_is_connected(core, member->uid)) {
            (void)trp_gossip_send_plain(core, member->uid, type);
        }
    }
}

/* Guests come first, because a server forwards nothing after a BYE. */
void trp_gossip_send_all(trp_cluster_core_t *core, trp_wire_type_t type)
{
    gossip_send_each(core, type, true);
    gossip_send_each(core, type, false);
}

void trp_gossip_send_command(trp_cluster_core_t *core, uint64_t target, troupe_member_state_t state)
{
    const trp_wire_t wire = {.type = TRP_WIRE_GOSSIP, .code = state, .to = target};

    trp_gossip_note_command(core, core->self->uid, &wire);
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member != core->self && (member->uid == target || !trp_member_is_guest(member))) {
            (void)trp_gossip_send(core, member->uid, &wire, nullptr);
        }
    }
}

void trp_gossip_note_command(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *gossip)
{
    if (gossip->code == TROUPE_MEMBER_DOWN) {
        trp_view_note(core, TRP_NOTE_ASKED_TO_DOWN, from, gossip->to);
    } else if (gossip->code == TROUPE_MEMBER_LEAVING) {
        trp_view_note(core, TRP_NOTE_ASKED_TO_LEAVE, from, gossip->to);
    }
}

void trp_gossip_send_verdict(trp_cluster_core_t *core, trp_member_t *member)
{
    trp_output_t output = {.kind = TRP_OUTPUT_DOWNED, .uid = member->uid, .who = trp_identity_ref(member->identity)};
    trp_outputs_push(&core->outputs, &output);
    trp_view_set_state(core, member, TROUPE_MEMBER_DOWN);

    /* If it is only paused, it reads this first when it resumes. */
    (void)trp_gossip_send_plain(core, member->uid, TRP_WIRE_FENCED);
}

void trp_gossip_send_stop(trp_cluster_core_t *core, trp_stop_reason_t reason)
{
    if (core->phase == TRP_PHASE_MEMBER) {
        trp_gossip_send_all(core, TRP_WIRE_BYE);
    }
    trp_view_stop(core, reason);
}

/* ---- items ----------------------------------------------------------------------------------- */

void trp_gossip_removed_item(uint64_t uid, trp_item_t *ret_item)
{
    memset(ret_item, 0, sizeof(*ret_item));
    ret_item->kind = TRP_ITEM_STATUS;
    ret_item->uid = uid;
    ret_item->state = TROUPE_MEMBER_REMOVED;
}

static bool gossip_send_suspect_item(const trp_rumor_t *rumor, const trp_member_t *member, trp_item_t *item)
{
    if (member == nullptr || member->incarnation > rumor->incarnation) {
        return false;
    }

    memset(item, 0, sizeof(*item));
    item->kind = TRP_ITEM_SUSPECT;
    item->uid = rumor->uid;
    item->incarnation = rumor->incarnation;
    item->by = rumor->by;
    return true;
}

static bool gossip_send_change_item(const trp_cluster_core_t *core, const trp_rumor_t *rumor, trp_item_t *item)
{
    memset(item, 0, sizeof(*item));
    item->uid = rumor->uid;
    if (rumor->kind == TRP_RUMOR_SETTLED) {
        item->kind = TRP_ITEM_SETTLED;
        item->change = core->settle.last;
        return core->settle.last.epoch != 0;
    }

    item->kind = rumor->kind == TRP_RUMOR_PROPOSED ? TRP_ITEM_PROPOSED : TRP_ITEM_ACKED;
    item->change = core->settle.change;
    return core->settle.has_proposal;
}

/* Builds the rumor's item from the current state. Returns false if the rumor is obsolete. */
static bool gossip_send_rumor_item(const trp_cluster_core_t *core, const trp_rumor_t *rumor, trp_item_t *item)
{
    const trp_member_t *member = trp_members_find(&core->members, rumor->uid);
    switch (rumor->kind) {
    case TRP_RUMOR_STATUS:
    case TRP_RUMOR_MEMBER:
        if (member == nullptr) {
            trp_gossip_removed_item(rumor->uid, item);
        } else if (rumor->kind == TRP_RUMOR_MEMBER) {
            trp_gossip_member_item(member, item);
        } else {
            trp_gossip_status_item(member, item);
        }
        return true;
    case TRP_RUMOR_SUSPECT:
        return gossip_send_suspect_item(rumor, member, item);
    case TRP_RUMOR_PROPOSED:
    case TRP_RUMOR_SETTLED:
    case TRP_RUMOR_ACKED:
        break;
    }

    return gossip_send_change_item(core, rumor, item);
}

/* The message that rumors are put into: core->items, up to a size. */
typedef struct gossip_send_fill {
    trp_cluster_core_t *core;
    size_t size_max;
} gossip_send_fill_t;

static trp_rumor_fate_t gossip_send_put(void *context, const trp_rumor_t *rumor)
{
    const gossip_send_fill_t *fill = context;
    trp_item_t item;
    if (!gossip_send_rumor_item(fill->core, rumor, &item)) {
        return TRP_RUMOR_OBSOLETE;
    }
    if (!trp_items_add(&fill->core->items, &item, fill->size_max)) {
        return TRP_RUMOR_NO_SPACE;
    }
    return TRP_RUMOR_SENT;
}

bool trp_gossip_send_rumors(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire, size_t rumors_size)
{
    trp_wire_t full = *wire;
    full.digest = trp_view_digest(core);
    full.epoch = core->settle.epoch;

    trp_items_clear(&core->items);
    if (rumors_size > 0 && trp_view_is_connected(core, to)) {
        gossip_send_fill_t fill = {.core = core, .size_max = rumors_size};
        trp_rumors_fill(&core->rumors, gossip_send_put, &fill);
    }

    return trp_gossip_send(core, to, &full, &core->items);
}

/* ---- gossip ---------------------------------------------------------------------------------- */

static bool gossip_send_may_hear(const trp_cluster_core_t *core, const trp_member_t *member, uint64_t except,
                                 bool is_guest)
{
    if (trp_member_is_guest(member) != is_guest || member == core->self || member->uid == except) {
        return false;
    }
    if (!trp_member_is_live(member) || member->reach == TRP_UNREACHABLE) {
        return false;
    }
    return trp_view_is_connected(core, member->uid) && !trp_uids_has(&core->standby, member->uid);
}

/* Draws members at random. False if that did not soon give `len` different ones that qualify. */
static bool gossip_send_draw(trp_cluster_core_t *core, uint64_t except, bool is_guest, uint64_t *ret_uids, size_t len)
{
    size_t found = 0;
    for (size_t draw = 0; draw < len * GOSSIP_SEND_DRAWS && found < len; draw++) {
        const trp_member_t *member = core->members.items[trp_random_below(&core->random, core->members.len)];
        bool qualifies = gossip_send_may_hear(core, member, except, is_guest);
        for (size_t i = 0; i < found; i++) {
            if (ret_uids[i] == member->uid) {
                qualifies = false;
            }
        }
        if (qualifies) {
            ret_uids[found] = member->uid;
            found++;
        }
    }

    return found == len;
}

/* Chooses either guests or servers. */
static size_t gossip_send_choose(trp_cluster_core_t *core, uint64_t except, bool is_guest, uint64_t *ret_uids,
                                 size_t len)
{
    if (core->members.len > len * GOSSIP_SEND_DRAWS && gossip_send_draw(core, except, is_guest, ret_uids, len)) {
        return len;
    }

    size_t seen = 0;
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (!gossip_send_may_hear(core, member, except, is_guest)) {
            continue;
        }

        /* Reservoir sampling: each has the same chance, in one pass. */
        uint64_t place = seen;
        seen++;
        if (seen > len) {
            place = trp_random_below(&core->random, seen);
        }
        if (place < len) {
            ret_uids[place] = member->uid;
        }
    }

    return trp_min(seen, len);
}

size_t trp_gossip_choose(trp_cluster_core_t *core, uint64_t except, uint64_t *ret_uids, size_t len)
{
    return gossip_send_choose(core, except, false, ret_uids, len);
}

/* Guests get copies of the messages to servers, so that they do not use up the transmissions of a rumor. Returns
 * whether any member may hear the rumors. */
static bool gossip_send_round(trp_cluster_core_t *core)
{
    uint64_t servers[TRP_GOSSIP_FANOUT];
    uint64_t guests[TRP_GOSSIP_FANOUT];
    size_t servers_len = 0;
    size_t guests_len = 0;
    if (!trp_member_is_guest(core->self)) {
        servers_len = gossip_send_choose(core, 0, false, servers, TRP_GOSSIP_FANOUT);
    }
    if (core->totals.servers_len < core->members.len) {
        guests_len = gossip_send_choose(core, 0, true, guests, TRP_GOSSIP_FANOUT);
    }

    const trp_wire_t wire = {.type = TRP_WIRE_GOSSIP};
    const uint64_t *targets = servers_len > 0 ? servers : guests;
    const size_t len = servers_len > 0 ? servers_len : guests_len;
    for (size_t i = 0; i < len && core->rumors.len > 0; i++) {
        (void)trp_gossip_send_rumors(core, targets[i], &wire, TRP_GOSSIP_SIZE);
        if (i < servers_len && i < guests_len) {
            (void)trp_gossip_send(core, guests[i], &wire, &core->items);
        }
    }

    return len > 0;
}

void trp_gossip_tick(trp_cluster_core_t *core)
{
    if (core->time.now < core->gossip_at) {
        return;
    }

    /* The rumors of a guest whose links are all on standby wait for its probes of the servers. */
    const bool goes_on = gossip_send_round(core) || !trp_member_is_guest(core->self);
    if (core->members.len == 1) { /* No rumors are needed: a joining node gets the whole view. */
        core->rumors.len = 0;
    }

    core->gossip_at = TRP_CLOCK_NEVER;
    if (core->rumors.len > 0 && goes_on) {
        core->gossip_at = core->time.now + core->timings.gossip_interval;
    }
}
