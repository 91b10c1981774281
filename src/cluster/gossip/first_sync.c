/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/gossip/first_sync.h"

#include "cluster/core/send.h"
#include "cluster/core/view.h"
#include "cluster/gossip/anti_entropy.h"

#define FIRST_SYNC_PINGS 2u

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
    core->first_sync = (trp_first_sync_t){0};
    if ((core->self->flags & TRP_FLAG_READY) == 0) { /* Otherwise nothing waits for the end. */
        core->first_sync =
            (trp_first_sync_t){.is_open = true, .with = with, .pings_left = FIRST_SYNC_PINGS};
        first_sync_ping(core);
    }
}

void trp_first_sync_on_ack(trp_cluster_core_t *core, uint64_t from, uint64_t seq)
{
    trp_first_sync_t *sync = &core->first_sync;
    if (sync->pings_left > 0 && from == sync->with && seq == sync->seq && --sync->pings_left > 0) {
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
    const trp_member_t *leader = core->holders.leader;
    if (!sync->is_open || (sync->pings_left > 0 && trp_view_is_connected(core, sync->with))) {
        return;
    }
    if (sync->pings_left > 0) {
        *sync = (trp_first_sync_t){.is_open = true};
    }
    if (leader == NULL || leader == core->self || leader->uid == sync->with) {
        sync->is_open = false;
        core->keep_all.welcomed_len = 0; /* Members may have left since the welcome. */
    } else if (trp_view_is_connected(core, leader->uid)) {
        trp_first_sync_begin(core, leader->uid);
    }
}
