/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connects fallback routes, guests' routes and forwarding to the rest of the link.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_RELAY_H
#define TROUPE_LINK_RELAY_RELAY_H

#include "net/link/relay/way.h"

void trp_relay_prepare(trp_peer_t *peer);
void trp_relay_begin_session(trp_link_t *link, trp_peer_t *peer);
void trp_relay_end_session(trp_link_t *link, trp_peer_t *peer);

/* A RELAY frame has come on that lane of the peer's session. An error must end the session. */
troupe_err_t trp_relay_receive(trp_link_t *link, trp_peer_t *from, trp_lane_t lane, trp_view_t frame);

#endif
