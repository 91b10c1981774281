/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mocks of ZeroMQ's contexts, sockets and messages. fake_zmq.c is their API, and connection.c
 * carries messages between them.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_MOCK_SOCKET_H
#define TROUPE_TESTKIT_MOCK_SOCKET_H

#include "testkit/descriptor.h"

constexpr int TRP_MOCK_NAME_SIZE = 64;

/* The bytes of a message part, shared by its copies. */
typedef struct trp_mock_bytes {
    uint32_t refs;
    size_t size;
    alignas(16) unsigned char data[];
} trp_mock_bytes_t;

/* The content of a zmq_msg_t. */
typedef struct trp_mock_part {
    trp_mock_bytes_t *bytes; /* NULL: empty. */
    bool has_more;
    int source_fd;
} trp_mock_part_t;

typedef enum trp_mock_packet_kind {
    TRP_MOCK_DATA,
    TRP_MOCK_CONNECT,  /* TCP's handshake, */
    TRP_MOCK_ACCEPT,   /* its answer, */
    TRP_MOCK_GREETING, /* and ZMTP's handshake, in both directions. */
    TRP_MOCK_CLOSE,
} trp_mock_packet_kind_t;

/* Data that is in flight on a connection, or waits in a socket. */
typedef struct trp_mock_packet {
    trp_list_link_t link;
    trp_mock_packet_kind_t kind;
    uint64_t begins_at; /* Its first byte leaves, */
    uint64_t leaves_at; /* and its last. */
    uint64_t arrives_at;
    trp_mock_part_t part;
} trp_mock_packet_t;

typedef struct trp_mock_context {
    trp_process_t *process;
    uint64_t busy_until; /* Its one I/O thread looks up a name, and no connection moves. */
    trp_list_t sockets;
} trp_mock_context_t;

typedef struct trp_mock_socket {
    trp_list_link_t link; /* In its context. */
    trp_mock_context_t *context;
    int type;
    bool is_stream;           /* A TCP socket without ZeroMQ. `signal` is its descriptor. */
    trp_descriptor_t *signal; /* ZMQ_FD */
    trp_list_t inbox;
    bool is_signalled; /* ZMQ_FD signals once, and again only after the reader has found nothing. */

    uint64_t handshake_ns; /* Options; 0: off. */
    uint64_t keepalive_ns;
    int keepalive_probes;
    int send_len_max;           /* ZMQ_SNDHWM, which only a ROUTER obeys. */
    bool is_mandatory;          /* ZMQ_ROUTER_MANDATORY */
    trp_descriptor_t *listener; /* ZMQ_USE_FD */

    int events; /* Those that are sent to `monitor`. */
    char monitor_name[TRP_MOCK_NAME_SIZE];
    struct trp_mock_socket *monitor;
    struct trp_mock_socket *watched; /* The socket whose monitor this one is. */

    trp_list_link_t bound_link;          /* ROUTER: in the list of those that listen. */
    trp_list_t accepted;                 /* ROUTER: its ends of connections. */
    bool is_sending;                     /* ROUTER: it has been given a routing id. */
    struct trp_mock_connection_end *end; /* Where a send goes; NULL: nowhere. */
} trp_mock_socket_t;

/* `data` may be NULL: the bytes are not initialized then. */
trp_mock_bytes_t *trp_mock_bytes_create(const void *data, size_t size);
void trp_mock_bytes_unref(trp_mock_bytes_t *bytes);

/* Takes the part's bytes over. */
trp_mock_packet_t *trp_mock_packet_create(trp_mock_packet_kind_t kind, trp_mock_part_t part);
void trp_mock_packet_destroy(trp_mock_packet_t *packet);
void trp_mock_packets_clear(trp_list_t *packets);

/* Makes the descriptor a stream. Each stream has its own context, in which a listener keeps the streams that wait for
 * accept. */
trp_mock_socket_t *trp_mock_stream_create(trp_descriptor_t *descriptor, trp_process_t *process);

/* Puts a part into the socket's inbox, and takes its bytes over. */
void trp_mock_socket_receive(trp_mock_socket_t *socket, trp_mock_part_t part);
/* Sends an event to the socket's monitor, if that wants it. */
void trp_mock_socket_report(trp_mock_socket_t *socket, uint16_t event, int value);

#endif
