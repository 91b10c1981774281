/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/gossip/anti_entropy.h"

#include "base/assert.h"
#include "cluster/core/send.h"
#include "cluster/core/view.h"
#include "cluster/membership/voter_set.h"

constexpr int ANTI_ENTROPY_INTERVAL_MS = 250;    /* Between two repairs that this node begins. */
constexpr int ANTI_ENTROPY_PATIENCE_MS = 400;    /* A more recent change is left to gossip, */
constexpr int ANTI_ENTROPY_IMPATIENCE_MS = 3000; /* unless the last repair is older than this. */

void trp_anti_entropy_begin(trp_cluster_core_t *core, uint64_t with)
{
    trp_items_clear(&core->items);
    for (size_t i = 0; i < TRP_RANGES; i++) {
        trp_item_t item = {.kind = TRP_ITEM_RANGE, .uid = i, .hash = core->totals.ranges[i]};
        bool fits = trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
        TRP_ASSERT(fits);
    }

    trp_wire_t wire = {.type = TRP_WIRE_SYNC, .digest = trp_view_digest(core), .epoch = core->settle.epoch};
    core->sync_at = core->time.now + trp_clock_from_ms(ANTI_ENTROPY_INTERVAL_MS);
    core->stats.syncs++;
    (void)trp_gossip_send(core, with, &wire, &core->items);
}

void trp_anti_entropy_compare(trp_cluster_core_t *core, uint64_t with, uint64_t digest, uint64_t epoch)
{
    uint64_t now = core->time.now;
    if (digest == trp_view_digest(core) || now < core->sync_at) {
        return;
    }

    bool is_fresh = now - core->changed_at < trp_clock_from_ms(ANTI_ENTROPY_PATIENCE_MS);
    bool is_long_ago = now - core->sync_at > trp_clock_from_ms(ANTI_ENTROPY_IMPATIENCE_MS);
    if (is_fresh && !is_long_ago && epoch <= core->settle.epoch) {
        return;
    }

    trp_anti_entropy_begin(core, with);
}

/* ---- vectors --------------------------------------------------------------------------------- */

static uint64_t anti_entropy_range_first(size_t range)
{
    return (uint64_t)range * (UINT64_MAX / TRP_RANGES + 1);
}

static uint64_t anti_entropy_range_last(size_t range)
{
    return anti_entropy_range_first(range) + UINT64_MAX / TRP_RANGES;
}

/* One message with the versions of the members from `first` on, at most up to `last`. Returns the uid
 * to go on with, or 0 when the range is done. */
static uint64_t anti_entropy_send_vector(trp_cluster_core_t *core, uint64_t to, uint64_t first, uint64_t last)
{
    trp_wire_t wire = {.type = TRP_WIRE_VECTOR, .epoch = core->settle.epoch, .from = first, .to = last};
    uint64_t next = 0;
    trp_items_clear(&core->items);

    for (size_t i = trp_members_position(&core->members, first); i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->uid > last) {
            break;
        }

        if (core->items.len == TRP_VECTOR_LEN) {
            next = member->uid;
            wire.to = member->uid - 1;
            break;
        }

        trp_item_t item = {.kind = TRP_ITEM_VERSION, .uid = member->uid, .hash = trp_view_hash(member)};
        bool fits = trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
        TRP_ASSERT(fits);
    }

    (void)trp_gossip_send(core, to, &wire, &core->items);
    return next;
}

static void anti_entropy_send_range(trp_cluster_core_t *core, uint64_t to, size_t range)
{
    uint64_t first = anti_entropy_range_first(range);
    do {
        first = anti_entropy_send_vector(core, to, first, anti_entropy_range_last(range));
    } while (first != 0);
}

void trp_anti_entropy_on_sync(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items)
{
    if (wire->epoch < core->settle.epoch) {
        trp_voters_send_set(core, from);
    }

    trp_item_t item;
    bool differs[TRP_RANGES] = {};
    while (trp_wire_next(&items, &item) == TROUPE_OK) {
        if (item.kind == TRP_ITEM_RANGE && item.uid < TRP_RANGES) {
            differs[item.uid] = item.hash != core->totals.ranges[item.uid];
        }
    }

    for (size_t i = 0; i < TRP_RANGES; i++) {
        if (differs[i]) {
            anti_entropy_send_range(core, from, i);
        }
    }

    if (wire->epoch > core->settle.epoch && core->time.now >= core->sync_at) {
        trp_anti_entropy_begin(core, from);
    }
}

/* ---- records --------------------------------------------------------------------------------- */

/* Appends an item. If the message is full, sends it first. */
static void anti_entropy_put(trp_cluster_core_t *core, uint64_t to, const trp_item_t *item)
{
    if (trp_items_add(&core->items, item, TRP_ITEMS_SIZE_MAX)) {
        return;
    }

    trp_wire_t wire = {.type = TRP_WIRE_RECORDS};
    (void)trp_gossip_send(core, to, &wire, &core->items);

    trp_items_clear(&core->items);
    bool fits = trp_items_add(&core->items, item, TRP_ITEMS_SIZE_MAX);
    TRP_ASSERT(fits);
}

static void anti_entropy_flush(trp_cluster_core_t *core, uint64_t to)
{
    trp_wire_t wire = {.type = TRP_WIRE_RECORDS};
    if (core->items.len > 0) {
        (void)trp_gossip_send(core, to, &wire, &core->items);
    }
    trp_items_clear(&core->items);
}

static void anti_entropy_put_record(trp_cluster_core_t *core, uint64_t to, const trp_member_t *member)
{
    trp_item_t item;
    trp_gossip_member_item(member, &item);
    anti_entropy_put(core, to, &item);
}

/* Answers one entry of the peer's vector. If the versions differ, sends our record and asks for the peer's. */
static void anti_entropy_answer_version(trp_cluster_core_t *core, uint64_t to, const trp_item_t *version)
{
    const trp_member_t *member = trp_members_find(&core->members, version->uid);
    trp_item_t item = {.kind = TRP_ITEM_UID, .uid = version->uid};
    if (member == nullptr && trp_tombstones_find(&core->tombstones, version->uid) != nullptr) {
        trp_gossip_removed_item(version->uid, &item);
        anti_entropy_put(core, to, &item);
        return;
    }

    if (member != nullptr && trp_view_hash(member) == version->hash) {
        return;
    }
    if (member != nullptr) {
        anti_entropy_put_record(core, to, member);
    }
    anti_entropy_put(core, to, &item);
}

void trp_anti_entropy_on_vector(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items)
{
    /* One repair brings a vector for each range, and the set is needed only once. */
    if (wire->epoch < core->settle.epoch && wire->from == 0) {
        trp_voters_send_set(core, from);
    }

    trp_uids_t seen = {};
    trp_item_t item;
    troupe_err_t err = TROUPE_OK;
    trp_items_clear(&core->items);
    while (err == TROUPE_OK && trp_wire_next(&items, &item) == TROUPE_OK) {
        if (item.kind != TRP_ITEM_VERSION || seen.len >= TRP_VECTOR_LEN) {
            continue;
        }
        err = trp_uids_add(&seen, item.uid);
        anti_entropy_answer_version(core, from, &item);
    }

    /* Send the records that the peer lacks, unless an allocation failure has left `seen` incomplete. */
    size_t i = trp_members_position(&core->members, wire->from);
    for (; err == TROUPE_OK && i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (member->uid > wire->to) {
            break;
        }
        if (!trp_uids_has(&seen, member->uid)) {
            anti_entropy_put_record(core, from, member);
        }
    }

    anti_entropy_flush(core, from);
    trp_uids_fini(&seen);
}

void trp_anti_entropy_on_wants(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items)
{
    trp_item_t item;
    size_t len = 0;
    trp_items_clear(&core->items);

    while (len < TRP_WANTS_MAX && trp_wire_next(&items, &item) == TROUPE_OK) {
        if (item.kind != TRP_ITEM_UID) {
            continue;
        }

        len++;
        const trp_member_t *member = trp_members_find(&core->members, item.uid);
        if (member != nullptr) {
            anti_entropy_put_record(core, from, member);
        } else if (trp_tombstones_find(&core->tombstones, item.uid) != nullptr) {
            trp_gossip_removed_item(item.uid, &item);
            anti_entropy_put(core, from, &item);
        }
    }

    anti_entropy_flush(core, from);
}

/* ---- first sync ------------------------------------------------------------------------------ */

constexpr uint32_t FIRST_SYNC_PINGS = 2;

static void first_sync_ping(trp_cluster_core_t *core)
{
    trp_first_sync_t *sync = &core->first_sync;
    sync->seq = core->detector.next_seq++;
    const trp_wire_t ping = {.type = TRP_WIRE_PING, .seq = sync->seq, .uid = sync->with};
    (void)trp_gossip_send_rumors(core, sync->with, &ping, 0);
}

void trp_first_sync_begin(trp_cluster_core_t *core, uint64_t with)
{
    trp_anti_entropy_begin(core, with);
    core->first_sync = (trp_first_sync_t){};
    if ((core->self->flags & TRP_FLAG_READY) == 0) { /* Otherwise nothing waits for the end. */
        core->first_sync = (trp_first_sync_t){.is_open = true, .with = with, .pings_left = FIRST_SYNC_PINGS};
        first_sync_ping(core);
    }
}

void trp_first_sync_on_ack(trp_cluster_core_t *core, uint64_t from, uint64_t seq)
{
    trp_first_sync_t *sync = &core->first_sync;
    if (sync->pings_left == 0 || from != sync->with || seq != sync->seq) {
        return;
    }

    sync->pings_left--;
    if (sync->pings_left > 0) {
        first_sync_ping(core);
    }
}

void trp_first_sync_on_connected(trp_cluster_core_t *core, uint64_t uid)
{
    if (core->first_sync.pings_left > 0 && uid == core->first_sync.with) {
        trp_first_sync_begin(core, uid);
    }
}

void trp_first_sync_tick(trp_cluster_core_t *core)
{
    trp_first_sync_t *sync = &core->first_sync;
    if (!sync->is_open || (sync->pings_left > 0 && trp_view_is_connected(core, sync->with))) {
        return;
    }

    if (sync->pings_left > 0) {
        *sync = (trp_first_sync_t){.is_open = true};
    }

    const trp_member_t *leader = core->holders.leader;
    if (leader == nullptr || leader == core->self || leader->uid == sync->with) {
        sync->is_open = false;
        core->keep_all.welcomed_len = 0; /* Members may have left since the welcome. */
    } else if (trp_view_is_connected(core, leader->uid)) {
        trp_first_sync_begin(core, leader->uid);
    }
}
