/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Making and freeing peers. */

#include "net/link/peer/peer.h"

#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/tsan.h"

trp_peer_t *trp_peer_new(trp_link_t *link, uint64_t uid, uint64_t seed)
{
    trp_peer_t *peer = trp_calloc_aligned(sizeof(*peer));
    if (peer == nullptr) {
        return nullptr;
    }

    peer->uid = uid;
    peer->link = link;
    atomic_init(&peer->refs, 1);
    atomic_init(&peer->state, (uint32_t)TRP_LINK_CONNECTING);
    for (uint32_t wait = 0; wait < TRP_PARK_LEN; wait++) {
        atomic_init(&peer->parking.is_stalled[wait], true);
    }
    atomic_init(&peer->epoch, 1);

    /* Above all earlier ids, which a forgotten peer may still remember when it returns. */
    atomic_init(&peer->bulk_next, trp_clock_now());

    trp_list_link_init(&peer->unverified_peer);
    trp_retransmit_init(&peer->ordinary);
    trp_retransmit_init(&peer->control);
    trp_list_init(&peer->services.kept);
    for (uint32_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        trp_list_init(&peer->hop.queues[lane]);
    }

    trp_buf_init(&peer->hop.hello, TRP_LINK_SECTION_SIZE_MAX);
    trp_map_init(&peer->hop.dropped);
    trp_bulk_queue_init(&peer->bulk_out);
    trp_bulk_set_init(&peer->bulk_in, seed ^ uid);
    return peer;
}

TRP_NOINLINE void trp_peer_unref(trp_peer_t **peer_p)
{
    trp_peer_t *peer = *peer_p;
    *peer_p = nullptr;
    if (peer == nullptr || !trp_refs_drop(&peer->refs)) {
        return;
    }

    TRP_ASSERT(peer->ordinary.first == nullptr && peer->control.first == nullptr);
    TRP_ASSERT(peer->bulk_out.first == nullptr && trp_table_len(&peer->bulk_in.table) == 0);
    TRP_EXPECT_ZERO(peer->outstanding);
    TRP_EXPECT_ZERO(peer->bulk_outstanding);
    TRP_EXPECT_ZERO(peer->usage.reserved[TRP_PARK_FRAMES]);
    TRP_EXPECT_ZERO(peer->usage.reserved[TRP_PARK_BULK]);
    TRP_EXPECT_ZERO(peer->usage.charged_size);
    TRP_EXPECT_ZERO(peer->held_size);
    TRP_EXPECT_ZERO(peer->blocked_bodies_size);

    trp_buf_fini(&peer->hop.hello);
    trp_free(peer);
}
