/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Replaces TLS by a cipher that changes nothing, so that a script can write the frames of a link with keys.
 * fuzz_link_tls.c fuzzes the real handshake, and fuzz_link_records.c the real ciphers.
 *
 * Thread rule: the holder of the link's thread lock. */

#ifndef TROUPE_TESTS_FUZZ_LINK_NULL_TLS_H
#define TROUPE_TESTS_FUZZ_LINK_NULL_TLS_H

#include "base/buf.h"
#include "fuzz/link/mock_network.h"

/* From now on, every DEALER with keys gets an answer to its handshake. */
void null_tls_start(void);

/* Appends the records that carry `text`. A text of four zeros is also the hello of a handshake. */
void null_tls_append_records(trp_buf_t *out, trp_view_t text);

/* Queues the routing id of a message on the ROUTER. */
void null_tls_deliver_id(mock_socket_t *router, trp_view_t routing_id, int source_fd);
/* As mock_deliver, for any other part. The part is sealed if the socket has keys. */
void null_tls_deliver(mock_socket_t *socket, trp_view_t bytes, bool has_more, int source_fd);

#endif
