/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The TLS handshake of a DEALER. The link sends at once on a new socket, so its parts wait here until the handshake is
 * complete.
 *
 *     client --(empty)------> server      These two only if the client has given several passwords at the gate.
 *            <-public key----
 *            --ClientHello-->
 *            <-ServerHello, Finished--
 *            --Finished----->
 *            --the parts that have waited-->
 *
 * Thread rule: the holder of the link's thread lock. Only for a link with keys. */

#ifndef TROUPE_LINK_KEYS_TLS_CLIENT_H
#define TROUPE_LINK_KEYS_TLS_CLIENT_H

#include "net/link/state.h"

/* Sends the first message on a new DEALER. ENOMEM. */
troupe_err_t trp_tls_client_begin(trp_link_t *link, trp_socket_t *socket);
/* Frees the socket's TLS state, if it has any. */
void trp_tls_client_end(trp_socket_t *socket);

/* During the handshake, takes over a part that is to be sent. Returns false without memory. */
bool trp_tls_client_hold(trp_socket_t *socket, zmq_msg_t *part, bool has_more);
/* During the handshake, takes a message of the server. Returns NULL, or why the connection has failed. */
const char *trp_tls_client_take(trp_link_t *link, trp_socket_t *socket, trp_view_t input);

#endif
