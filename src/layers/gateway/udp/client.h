/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A UDP client: a connector's socket, which talks to one server. Its only session is there from the beginning, as UDP
 * has no handshake. It ends with that session.
 * Thread rule: the connector's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_CLIENT_H
#define TROUPE_GATEWAY_UDP_CLIENT_H

#include "gateway/connector/connector.h"

/* Spawns a UDP client as a child of the connector's actor, which is signalled when it ends. If its socket cannot be
 * opened, connector->udp_error holds the errno. */
troupe_err_t trp_udp_client_begin(trp_connector_t *connector, troupe_actor_t *parent, const trp_sockaddr_t *endpoint);

#endif
