/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections from a DEALER to a ROUTER, as TCP and ZeroMQ's I/O thread would carry them.
 *
 *     DEALER -- client end ==== packets, in order ====> server end -- ROUTER
 *                          <===========================
 *
 * A connection takes two round trips to open. A packet is never lost alone: across a cut it is tried
 * again with a growing delay, and all later packets wait behind it.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_CONNECTION_H
#define TROUPE_TESTKIT_CONNECTION_H

#include "testkit/mock_socket.h"

void trp_connections_open(void);
void trp_connections_close(void);

/* The ROUTER accepts connections at the port of its listener. False: the port is in use. */
bool trp_connections_listen(trp_mock_socket_t *router);
/* `host` is NULL if nothing has the address. Sets dealer->end. */
void trp_connections_dial(trp_mock_socket_t *dealer, trp_world_host_t *host, uint16_t port);
/* Sets router->end to the connection of that routing id, or to NULL. */
void trp_connections_select(trp_mock_socket_t *router, const void *routing_id, size_t size);
/* The number of connections between hosts that are open at both ends. */
uint64_t trp_connections_open_len(void);
/* Whether the ROUTER's queue for router->end is at its high-water mark. If so, ZMQ_FD signals when it has room. */
bool trp_connections_is_full(trp_mock_socket_t *router);
/* Sends to socket->end, and takes the bytes over. */
void trp_connections_send(trp_mock_socket_t *socket, trp_mock_part_t part);

/* Closes the connections of a socket, or of a process that has crashed. */
void trp_connections_end_socket(trp_mock_socket_t *socket);
void trp_connections_end_process(const trp_process_t *process);
/* If the descriptor is a stream, closes its connections and makes it a bare socket again. */
void trp_connections_end_stream(trp_descriptor_t *descriptor);

/* The counts that the kernel knows of one end of a connection. */
typedef struct trp_connection_counts {
    uint64_t received;
    uint64_t unread;
    uint64_t sent;
    uint64_t acked;
} trp_connection_counts_t;

/* `end` is the owner of a connected descriptor. */
trp_connection_counts_t trp_connections_count(struct trp_mock_connection_end *end);
void trp_connections_shut_down(struct trp_mock_connection_end *end);

/* Also for the packets that have not left yet. */
void trp_connections_set_bandwidth(trp_world_route_t *route, uint64_t bytes_per_s);

/* Resets or silences one open connection between those hosts; NULL is any host. False: there is none. */
bool trp_connections_harm(const trp_world_host_t *from, const trp_world_host_t *to, bool silently);
/* Silences all connections of a host, as when its machine loses power. */
void trp_connections_silence_host(const trp_world_host_t *host);

#endif
