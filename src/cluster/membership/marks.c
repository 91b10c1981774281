/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/membership/marks.h"

#include "cluster/core/send.h"
#include "cluster/membership/contacts.h"

constexpr uint32_t MARKS_MAX = 16; /* In one message. */

uint64_t trp_marks_own(const trp_cluster_core_t *core)
{
    if (core->strategy == TRP_QUORUM_KEEP_ALL && core->cluster != 0) {
        return core->self->uid;
    }
    return core->cluster;
}

static bool marks_is_seed(const trp_cluster_core_t *core, uint64_t uid)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        const trp_contact_t *contact = &core->join.contacts[i];
        if (contact->origin != TRP_CONTACT_MET && (contact->uid == uid || contact->alias_of == uid)) {
            return true;
        }
    }
    return false;
}

static void marks_add(trp_cluster_core_t *core, uint64_t mark)
{
    const trp_item_t item = {.kind = TRP_ITEM_UID, .uid = mark};
    if (mark != 0 && core->items.len <= MARKS_MAX) {
        (void)trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);
    }
}

void trp_marks_send(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire)
{
    if (marks_is_seed(core, to) || (core->join.trusts_peers && core->cluster == 0)) {
        (void)trp_gossip_send_self(core, to, wire);
        return;
    }

    trp_item_t item;
    trp_gossip_member_item(core->self, &item);
    trp_items_clear(&core->items);
    (void)trp_items_add(&core->items, &item, TRP_ITEMS_SIZE_MAX);

    if (core->cluster != 0) {
        marks_add(core, trp_marks_own(core));
    } else {
        marks_add(core, core->lease.renewed_by);
    }
    marks_add(core, core->join.peers_mark);
    for (size_t i = 0; i < core->join.contacts_len && core->items.len <= MARKS_MAX; i++) {
        if (trp_contact_is_seed(&core->join.contacts[i])) {
            marks_add(core, core->join.contacts[i].mark);
        }
    }

    (void)trp_gossip_send(core, to, wire, &core->items);
}

static bool marks_is_shared(const trp_cluster_core_t *core, uint64_t mark)
{
    if (mark == core->cluster || mark == core->join.peers_mark) {
        return mark != 0;
    }

    for (size_t i = 0; i < core->join.contacts_len; i++) {
        if (core->join.contacts[i].mark == mark && core->join.contacts[i].origin != TRP_CONTACT_MET) {
            return true;
        }
    }

    return trp_members_find(&core->members, mark) != nullptr || trp_tombstones_find(&core->tombstones, mark) != nullptr;
}

bool trp_marks_are_foreign(const trp_cluster_core_t *core, uint64_t from, trp_unpack_t items)
{
    trp_item_t item;
    bool has_marks = false;
    while (trp_wire_next(&items, &item) == TROUPE_OK) {
        if (item.kind != TRP_ITEM_UID) {
            continue;
        }
        if (marks_is_shared(core, item.uid)) {
            return false;
        }
        has_marks = true;
    }

    return has_marks && !marks_is_seed(core, from) && trp_members_find(&core->members, from) == nullptr;
}
