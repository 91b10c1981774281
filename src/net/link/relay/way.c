/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether a guest is answered on its own connections. */

#include "net/link/relay/way.h"

#include "base/clock.h"

const trp_peer_t *trp_way_find_obstacle(trp_link_t *link, trp_peer_t *guest)
{
    if (link->options.is_guest || trp_counter_get(&guest->stats.sessions) > 0 ||
        trp_link_peer_table_is_wanted(&link->registry, guest)) {
        return NULL;
    }
    TRP_LIST_FOREACH (at, &link->conns) {
        const trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        if (conn->is_session && !trp_peer_can(conn->peer, TRP_LINK_CAP_RELAY)) {
            return conn->peer;
        }
    }
    return NULL;
}

/* Whoever claims the uid of a guest that is linked at its address must answer there too. */
bool trp_way_may_reverse(trp_link_t *link, trp_peer_t *peer)
{
    return trp_peer_is_relayed_guest(peer) &&
           !(peer->session.is_up && peer->detour.address == TRP_ADDRESS_PROVED) &&
           trp_way_find_obstacle(link, peer) == NULL;
}

trp_way_t trp_way_choose_answer(trp_link_t *link, trp_peer_t *peer)
{
    const bool is_hidden =
        peer->detour.address == TRP_ADDRESS_HIDDEN || trp_peer_has_own_address(link, peer);
    return is_hidden && trp_way_may_reverse(link, peer) ? TRP_WAY_REVERSE : TRP_WAY_PLAIN;
}

void trp_way_hurry(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->way != TRP_WAY_PLAIN || conn->step == TRP_OUTBOUND_HANDSHAKE || conn->partner == 0 ||
        !trp_way_may_reverse(link, conn->peer)) {
        return;
    }
    conn->due_ns = trp_min(conn->due_ns, link->now + trp_clock_from_ms(TRP_LINK_DETOUR_MS));
    if (conn->step == TRP_OUTBOUND_CONNECT) { /* A lookup polls its own deadline. */
        trp_timer_set(link, &conn->deadline, conn->due_ns - trp_min(link->now, conn->due_ns));
    }
}
