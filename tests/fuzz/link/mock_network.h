/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Replaces ZeroMQ's sockets and the resolver, so that no input makes the link connect anywhere or look up a name.
 * A socket delivers what the fuzzer has put into it, and discards what the link sends. Messages are ZeroMQ's own.
 *
 * Thread rule: the holder of the link's thread lock. */

#ifndef TROUPE_TESTS_FUZZ_LINK_MOCK_NETWORK_H
#define TROUPE_TESTS_FUZZ_LINK_MOCK_NETWORK_H

#include "base/list.h"
#include "base/view.h"

/* Every message claims to come from the holder of this public key. */
#define MOCK_KEY "key-of-all-peers-0123456789-0123456789-0"

typedef struct mock_socket {
    trp_list_t parts;
    int signal_fd;     /* Readable from a delivery until a read finds nothing. */
    int connection_fd; /* Closed with the socket; or -1. */
    bool is_router;
    bool is_signalled;
    bool is_cut;      /* Sends fail. */
    bool has_keys;    /* It uses the PLAIN mechanism. */
    bool has_greeted; /* For null_tls.c: the DEALER has had the server's handshake. */
    /* Called once, just after a read has found nothing. It models what ZeroMQ's thread does between two reads. */
    void (*on_drained)(void *context);
    void *context;
} mock_socket_t;

/* Queues one part of a message, which has come on the connection `source_fd`. */
void mock_deliver(mock_socket_t *socket, trp_view_t bytes, bool has_more, int source_fd);
/* Queues a ZMQ_EVENT_* on a monitor. */
void mock_report(mock_socket_t *monitor, uint16_t event, int value);

/* From now on, the function sees each part that the link sends. */
void mock_watch_sends(void (*on_send)(mock_socket_t *socket, trp_view_t bytes, bool has_more));

size_t mock_count_sockets(void);

#endif
