/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The TLS state of each connection to the ROUTER, by its routing id. tls_client.h shows the handshake.
 *
 * ZeroMQ does not say which routing id a closed connection had. So a state lasts while its connection has an entry in
 * socket/inbound.h, and otherwise for as long as a connection may stay open without a session.
 *
 * Thread rule: the holder of the link's thread lock. */

#ifndef TROUPE_LINK_KEYS_TLS_SERVER_H
#define TROUPE_LINK_KEYS_TLS_SERVER_H

#include "net/link/state.h"

void trp_tls_server_init(trp_link_t *link, uint64_t seed);
/* Forgets all connections. */
void trp_tls_server_clear(trp_link_t *link);

/* Takes a message from the ROUTER of a link with keys. `bytes` may be NULL.
 * OK: the parts are unsealed, and the sender has its proved key and its descriptor.
 * EAGAIN: the message was a step of the handshake, or is to be ignored.
 * EPROTOCOL: it could not be unsealed, and the connection is unusable. */
troupe_err_t trp_tls_server_take(trp_link_t *link, trp_sender_t *sender, zmq_msg_t *frame, zmq_msg_t *bytes);

/* NULL if the connection has no state. */
trp_seal_t *trp_tls_server_find(trp_link_t *link, trp_view_t routing_id);

/* Records whether the connection has an entry in socket/inbound.h. */
void trp_tls_server_set_inbound(trp_link_t *link, trp_view_t routing_id, bool has_inbound);

#endif
