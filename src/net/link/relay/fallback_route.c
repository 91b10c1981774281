/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides when a session takes a fallback route, and when it returns. */

#include "net/link/relay/fallback_route.h"

#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "net/link/dial/dialler.h"
#include "net/link/events.h"
#include "net/link/relay/route.h"
#include "net/link/socket/outbound.h"

/* A session on a fallback route dials the peer after 1 s, 8 s, about a minute, 9 minutes, and then about each hour. */
constexpr uint32_t FALLBACK_ROUTE_RETRY_FIRST_MS = 1000;
constexpr uint32_t FALLBACK_ROUTE_RETRY_FACTOR = 8;
constexpr uint32_t FALLBACK_ROUTE_RETRY_MAX_MS = 4096000;
/* A hidden guest whose connection was closed calls again within this time, unless it has ended. */
constexpr uint32_t FALLBACK_ROUTE_CALL_MS = 1000;

/* ---- tunnels --------------------------------------------------------------------------------- */

/* An attempt that has connected gets its chance. But a tunnel is sooner up, so a guest's first message takes one,
 * unless it is too large for the tunnel's window. */
static bool fallback_route_keeps_attempt(const trp_peer_t *peer)
{
    const trp_outbound_t *conn = peer->dial.conn;
    if (conn == nullptr || (conn->step != TRP_OUTBOUND_HANDSHAKE && conn->partner == 0)) {
        return false;
    }

    const bool is_urgent = peer->route.standby == TRP_STANDBY_DEMANDED && atomic_load(&peer->bulk_outstanding) == 0;
    return conn->way == TRP_WAY_TUNNEL || !is_urgent;
}

static void fallback_route_open_tunnel(trp_link_t *link, trp_peer_t *peer)
{
    TRP_ASSERT(link->options.is_guest && !peer->session.is_up);

    trp_dial_t *dial = &peer->dial;
    if (!peer->fallback_route.wants_tunnel || peer->route.via == 0) {
        return;
    }

    peer->fallback_route.wants_tunnel = false;
    if (link->is_ending || dial->is_hung_up || fallback_route_keeps_attempt(peer)) {
        return;
    }

    if (dial->conn != nullptr) {
        trp_outbound_close(link, dial->conn);
    }

    trp_list_unlink(&dial->link);
    trp_timer_cancel(link, &dial->retry);

    const trp_outbound_plan_t plan = {.address = dial->address,
                                      .dial = dial,
                                      .peer = peer,
                                      .expect = peer->uid,
                                      .way = TRP_WAY_TUNNEL,
                                      .via = peer->route.via};
    if (trp_outbound_open(link, &plan, &dial->conn) != TROUPE_OK) {
        trp_dial_later(link, dial);
    }
}

/* Returns false if no server can relay. The tunnel opens later, because the caller may be ending an attempt. */
static bool fallback_route_want_tunnel(trp_link_t *link, trp_peer_t *peer)
{
    peer->fallback_route.wants_tunnel = true;
    if (peer->route.via != 0) {
        trp_timer_set(link, &peer->fallback_route.timer, 0);
    }
    return trp_route_search(link, peer);
}

void trp_fallback_route_end_tunnels(trp_link_t *link, uint64_t via, uint64_t uid, bool is_closed)
{
    TRP_ASSERT(via != 0); /* That would match every connection that is no tunnel. */

    TRP_LIST_FOREACH (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        const bool is_meant = conn->via == via && (uid == 0 || conn->expect == uid);
        if (!is_meant || conn->has_lost_route) {
            continue;
        }

        conn->has_lost_route = true;
        if (conn->is_session) {
            /* Unless the peer itself has closed, its senders are held as for a peer that is cut off. */
            conn->peer->session.was_silent = !is_closed;
            trp_link_break_session(link, conn->peer);
        } else {
            conn->due_ns = link->now;
            trp_timer_set(link, &conn->deadline, 0);
        }
    }
}

void trp_fallback_route_doubt(trp_link_t *link, uint64_t uid)
{
    const trp_peer_t *server = trp_hop_find(link, uid);
    if (server != nullptr && link->now - server->session.heard_ns > trp_clock_from_ms(TRP_LINK_FALLBACK_ROUTE_MS)) {
        trp_fallback_route_end_tunnels(link, uid, 0, false);
    }
}

/* ---- dials ----------------------------------------------------------------------------------- */

/* Whether a dial is futile. A node dials only peers whose key it lists. */
static bool fallback_route_is_only_way(const trp_link_t *link, const trp_peer_t *peer)
{
    if (trp_peer_has_own_address(link, peer)) {
        return true;
    }

    const char *key = peer->user_id[0] != '\0' ? peer->user_id : peer->route.key.text;
    return link->options.trusts_servers && key[0] != '\0' && !trp_key_set_allows(link->keys, key);
}

bool trp_fallback_route_on_dial(trp_link_t *link, trp_peer_t *peer)
{
    if (peer->session.is_up) {
        return !fallback_route_is_only_way(link, peer);
    }

    if (trp_peer_is_standby(link, peer)) {
        (void)trp_route_search(link, peer);
        /* The search may have ended the standby, and begun the dial. */
        if (peer->route.standby != TRP_STANDBY_DEMANDED) {
            return false;
        }
    }

    if (!link->options.is_guest) {
        return peer->fallback_route.address != TRP_ADDRESS_HIDDEN && !trp_peer_has_own_address(link, peer);
    }

    if (fallback_route_is_only_way(link, peer)) {
        (void)fallback_route_want_tunnel(link, peer);
        return false;
    }

    if (!trp_timer_is_set(&peer->fallback_route.timer)) {
        trp_timer_set(link, &peer->fallback_route.timer, trp_clock_from_ms(TRP_LINK_FALLBACK_ROUTE_MS));
    }
    return true;
}

bool trp_fallback_route_on_failure(trp_link_t *link, trp_peer_t *peer)
{
    if (peer->session.is_up) {
        return peer->session.conn->way == TRP_WAY_PLAIN;
    }

    const bool was_tunnel = peer->dial.conn != nullptr && peer->dial.conn->way == TRP_WAY_TUNNEL;
    const bool may_relay = link->options.is_guest && !was_tunnel && fallback_route_want_tunnel(link, peer);
    return !may_relay || trp_route_is_missing(&peer->route) || peer->fallback_route.address == TRP_ADDRESS_PROVED;
}

static void fallback_route_on_timer(trp_link_t *link, void *owner)
{
    trp_peer_t *peer = owner;
    trp_fallback_route_t *fallback_route = &peer->fallback_route;
    if (peer->session.is_up) {
        fallback_route->retry_ms =
            (uint32_t)trp_min(fallback_route->retry_ms * FALLBACK_ROUTE_RETRY_FACTOR, FALLBACK_ROUTE_RETRY_MAX_MS);
        trp_timer_set(link, &fallback_route->timer, trp_clock_from_ms(fallback_route->retry_ms));
        trp_dial_start(link, &peer->dial);
    } else if (link->options.is_guest) {
        fallback_route->wants_tunnel = true;
        (void)trp_route_search(link, peer);
        fallback_route_open_tunnel(link, peer);
    } else if (trp_outbound_count_dial_backs(link, peer) == 0) {
        trp_events_dial_failed(link, peer->dial.address, peer->uid, TROUPE_EUNREACHABLE,
                               trp_view_from_string("the guest has not called again"));
    }
}

/* ---- sessions -------------------------------------------------------------------------------- */

void trp_fallback_route_prepare(trp_peer_t *peer)
{
    trp_timer_init(&peer->fallback_route.timer, fallback_route_on_timer, peer);
}

void trp_fallback_route_begin_session(trp_link_t *link, trp_peer_t *peer)
{
    trp_fallback_route_t *fallback_route = &peer->fallback_route;
    const trp_way_t way = peer->session.conn->way;
    fallback_route->wants_tunnel = false;
    fallback_route->retry_ms = FALLBACK_ROUTE_RETRY_FIRST_MS;
    trp_timer_cancel(link, &fallback_route->timer);

    if (trp_way_dials(way)) {
        fallback_route->address = TRP_ADDRESS_PROVED;
        return;
    }

    /* A tunnel that the peer has opened says nothing about its address. */
    fallback_route->address = way == TRP_WAY_REVERSE ? TRP_ADDRESS_HIDDEN : TRP_ADDRESS_UNKNOWN;
    if (way == TRP_WAY_REVERSE || link->options.is_guest) {
        trp_timer_set(link, &fallback_route->timer, trp_clock_from_ms(fallback_route->retry_ms));
    }
}

/* A server that cannot dial the guest has no other sign of its crash. */
void trp_fallback_route_end_session(trp_link_t *link, trp_peer_t *peer)
{
    trp_timer_cancel(link, &peer->fallback_route.timer);
    if (!link->options.is_guest && trp_peer_may_be_hidden(peer) && !peer->session.was_silent) {
        trp_timer_set(link, &peer->fallback_route.timer, trp_clock_from_ms(FALLBACK_ROUTE_CALL_MS));
    }
}
