/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends the news that the view has collected. */

#include "cluster/core/guest_news.h"

#include "cluster/core/send.h"
#include "cluster/core/view.h"

constexpr uint32_t GUEST_NEWS_INTERVAL_MS = 20;

static void guest_news_send(trp_cluster_core_t *core)
{
    const bool is_for_all = core->guests.is_news_for_all || core->guests.doubted != 0;
    for (size_t i = 0; i < core->members.len; i++) {
        const trp_member_t *member = core->members.items[i];
        const bool is_live_guest = trp_member_is_guest(member) && trp_member_is_live(member);
        const bool needs_news = is_for_all || member->state == TROUPE_MEMBER_JOINING;
        if (is_live_guest && needs_news && trp_view_is_connected(core, member->uid)) {
            (void)trp_gossip_send(core, member->uid,
                                  &(trp_wire_t){.type = TRP_WIRE_GOSSIP, .uid = core->guests.doubted},
                                  &core->guests.news);
        }
    }

    trp_items_clear(&core->guests.news);
    core->guests.is_news_for_all = false;
    core->guests.doubted = 0;
    core->guests.news_at = core->time.now + trp_clock_from_ms(GUEST_NEWS_INTERVAL_MS);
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
    const bool has_news = core->guests.news.len > 0 || core->guests.doubted != 0;
    return has_news ? core->guests.news_at : TRP_CLOCK_NEVER;
}
