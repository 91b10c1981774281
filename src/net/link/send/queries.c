/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What senders ask about a peer and its queues. Nothing here writes an envelope. */

#include "base/number.h"
#include "net/link/peer/credit.h"
#include "net/link/send/batcher.h"

bool trp_batcher_is_waiting(void *, trp_dispatcher_t *d, uint64_t uid)
{
    trp_batcher_t *batcher = trp_batcher_of(d);
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    if (out == nullptr || trp_peer_state(out->peer) == TRP_LINK_DEAD) {
        return false; /* A send would be dropped. */
    }

    return trp_peer_state(out->peer) != TRP_LINK_UP ||
           (trp_credit_is_short(batcher->link, out->peer, TRP_PARK_FRAMES) &&
            trp_credit_must_park(batcher->link, out->peer, TRP_PARK_FRAMES));
}

bool trp_batcher_is_up(void *, trp_dispatcher_t *d, uint64_t uid)
{
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    return out != nullptr && trp_peer_state(out->peer) == TRP_LINK_UP;
}

bool trp_link_has_greeted(trp_link_t *link, uint64_t uid)
{
    if (link == nullptr) {
        return false;
    }

    trp_peer_t *peer = trp_link_peer_table_find(&link->registry, uid);
    const bool has_greeted = peer != nullptr && trp_peer_has_greeted(peer);
    trp_peer_unref(&peer);
    return has_greeted;
}

uint64_t trp_link_undelivered(trp_dispatcher_t *d)
{
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (batcher == nullptr) {
        return 0;
    }

    uint64_t size = 0;
    TRP_MAP_FOREACH (entry, &batcher->outs) {
        const trp_out_t *out = (const trp_out_t *)(uintptr_t)entry->value;
        if (trp_peer_state(out->peer) != TRP_LINK_UP || trp_credit_is_stalled(&out->peer->parking)) {
            continue;
        }

        size += atomic_load(&out->peer->outstanding) + atomic_load(&out->peer->bulk_outstanding);
        if (out->frame != nullptr) {
            size += out->frame->size - TRP_WIRE_FRAME_SIZE;
        }
    }
    return size;
}

bool trp_link_has_room(const trp_link_t *link, trp_dispatcher_t *d, uint64_t uid)
{
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    if (out == nullptr || trp_peer_state(out->peer) == TRP_LINK_DEAD) {
        return true;
    }

    trp_peer_t *peer = out->peer;
    return trp_credit_awaited(peer, TRP_PARK_FRAMES) <= trp_credit_park_low(link, peer) &&
           !trp_credit_must_park(link, peer, TRP_PARK_BULK);
}

bool trp_link_is_overfull(const trp_link_t *link, trp_dispatcher_t *d, uint64_t uid, size_t size)
{
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    uint64_t frames_size = 0;
    uint64_t bulk_size = 0;
    if (out != nullptr) {
        frames_size = trp_credit_awaited(out->peer, TRP_PARK_FRAMES);
        bulk_size = trp_credit_awaited(out->peer, TRP_PARK_BULK);
    }

    return frames_size + size >= link->park_mark + link->park_mark / 2 ||
           bulk_size + size >= link->bulk_mark + link->bulk_mark / 2;
}

uint64_t trp_link_awaited(trp_dispatcher_t *d, uint64_t uid)
{
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    if (out == nullptr) {
        return 0;
    }
    return trp_credit_awaited(out->peer, TRP_PARK_FRAMES) + trp_credit_awaited(out->peer, TRP_PARK_BULK);
}

uint64_t trp_link_bytes_in(trp_link_t *link)
{
    return trp_counter_get(&link->bytes_in);
}

uint64_t trp_link_viewed_share(const trp_link_t *link, trp_dispatcher_t *d, uint64_t uid, size_t size)
{
    const trp_out_t *out = trp_batcher_out_of(d, uid);
    if (out == nullptr) {
        return 0;
    }

    const trp_park_t lane = size > TRP_LINK_ORDINARY_SIZE_MAX ? TRP_PARK_BULK : TRP_PARK_FRAMES;
    const uint64_t mark = trp_credit_mark(link, out->peer, lane) / 2;
    return trp_min(size, mark) * TRP_LINK_WHOLE_SHARE / mark;
}
