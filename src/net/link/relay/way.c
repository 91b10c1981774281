/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether a guest is answered on its own connections. */

#include "net/link/relay/way.h"

#include "base/clock.h"

/* Whoever claims the uid of a guest that is linked at its address must answer there too. */
bool trp_way_may_reverse(const trp_peer_t *peer)
{
    return trp_peer_can(peer, TRP_LINK_CAP_GUEST) &&
           !(peer->session.is_up && peer->fallback_route.address == TRP_ADDRESS_PROVED);
}

trp_way_t trp_way_choose_answer(trp_link_t *link, trp_peer_t *peer)
{
    const bool is_hidden = peer->fallback_route.address == TRP_ADDRESS_HIDDEN || trp_peer_has_own_address(link, peer);
    if (is_hidden && trp_way_may_reverse(peer)) {
        return TRP_WAY_REVERSE;
    }
    return TRP_WAY_PLAIN;
}

void trp_way_hurry(trp_link_t *link, trp_outbound_t *conn)
{
    const bool is_answer = conn->way == TRP_WAY_PLAIN && conn->partner != 0;
    if (!is_answer || conn->step == TRP_OUTBOUND_HANDSHAKE || !trp_way_may_reverse(conn->peer)) {
        return;
    }

    conn->due_ns = trp_min(conn->due_ns, link->now + trp_clock_from_ms(TRP_LINK_FALLBACK_ROUTE_MS));
    if (conn->step == TRP_OUTBOUND_CONNECT) { /* A lookup polls its own deadline. */
        trp_timer_set(link, &conn->deadline, trp_sub_or_zero(conn->due_ns, link->now));
    }
}
