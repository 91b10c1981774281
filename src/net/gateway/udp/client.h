/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A line: a connector's datagram socket. Its socket talks to one server, and its only session is there from the
 * beginning, as nothing is said before somebody has something to say. It ends with that session.
 * Thread rule: the connector's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_CLIENT_H
#define TROUPE_GATEWAY_UDP_CLIENT_H

#include "net/gateway/connector/connector.h"

/* Spawns a line to that place as a child of the connector's actor, which is told when it has ended; if there was
 * no socket to be had, connector->line_error says why. */
troupe_err_t trp_datagram_line_begin(trp_connector_t *connector, troupe_actor_t *parent,
                                     const trp_sockaddr_t *place);

#endif
