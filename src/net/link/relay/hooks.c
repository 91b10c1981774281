/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gives each event of a peer to the parts that need it. */

#include "net/link/relay/hooks.h"

#include "net/link/receive/receive.h"
#include "net/link/relay/detour.h"
#include "net/link/relay/forward.h"
#include "net/link/relay/records.h"
#include "net/link/relay/route.h"
#include "net/link/socket/outbound.h"

static void hooks_prepare(trp_peer_t *peer)
{
    trp_route_prepare(peer);
    trp_detour_prepare(peer);
}

static void hooks_begin_session(trp_link_t *link, trp_peer_t *peer)
{
    trp_hop_begin_session(link, peer);
    trp_route_end(link, peer);
    trp_detour_begin_session(link, peer);
}

static void hooks_end_session(trp_link_t *link, trp_peer_t *peer)
{
    trp_forward_end_session(link, peer);
    trp_hop_end_session(link, peer);
    trp_detour_end_session(link, peer);
    if (trp_peer_relays(peer)) {
        trp_route_end_session(link, peer);
        trp_detour_end_tunnels(link, peer->uid, 0, false);
    }
}

const trp_relay_hooks_t trp_relay_hooks = {
    .prepare = hooks_prepare,
    .on_dial = trp_detour_on_dial,
    .on_failure = trp_detour_on_failure,
    .on_demand = trp_route_demand,
    .begin_session = hooks_begin_session,
    .end_session = hooks_end_session,
    .end_peer = trp_route_end,
    .take_records = trp_records_receive,
    .take_events = trp_outbound_on_monitor,
    .take_reverse = trp_receive_reverse,
};
