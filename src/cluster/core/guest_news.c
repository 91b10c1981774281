/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Collects a server's news for its guests, and sends them. */

#include "cluster/core/guest_news.h"

#include "cluster/core/send.h"
#include "cluster/core/view.h"

#define GUEST_NEWS_INTERVAL_MS 20u

static void guest_news_send(trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        if (trp_member_is_guest(member) && trp_member_is_live(member) &&
            trp_view_is_connected(core, member->uid)) {
            (void)trp_gossip_send(core, member->uid, &(trp_wire_t){.type = TRP_WIRE_GOSSIP},
                                  &core->guests.news);
        }
    }
    trp_items_clear(&core->guests.news);
    core->guests.news_at = core->time.now + trp_clock_from_ms(GUEST_NEWS_INTERVAL_MS);
}

void trp_guest_news_add(trp_cluster_core_t *core, troupe_member_event_kind_t kind,
                        const trp_member_t *member)
{
    const bool is_reach =
        kind == TROUPE_MEMBER_EVENT_UNREACHABLE || kind == TROUPE_MEMBER_EVENT_REACHABLE;
    if (trp_member_is_guest(core->self) || core->totals.servers_len == core->members.len ||
        (trp_member_is_guest(member) && !is_reach) || kind == TROUPE_MEMBER_EVENT_SELF_REMOVED) {
        return;
    }
    trp_item_t item;
    if (kind == TROUPE_MEMBER_EVENT_JOINED) {
        trp_gossip_member_item(member, &item);
    } else {
        trp_gossip_status_item(member, &item);
    }
    (void)trp_items_add(&core->guests.news, &item, TRP_ITEMS_SIZE_MAX);
}

void trp_guest_news_tick(trp_cluster_core_t *core)
{
    const bool is_half_full = core->guests.news.size > TRP_ITEMS_SIZE_MAX / 2;
    if (core->time.now >= trp_guest_news_wakeup(core) || is_half_full) {
        guest_news_send(core);
    }
}

uint64_t trp_guest_news_wakeup(const trp_cluster_core_t *core)
{
    return core->guests.news.len > 0 ? core->guests.news_at : TRP_CLOCK_NEVER;
}
