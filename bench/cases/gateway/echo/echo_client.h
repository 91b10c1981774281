/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The client of an echo server: some connections, each with a window of messages under way. Every message
 * that comes back is looked at, and sent again, until all are through. */

#ifndef TROUPE_BENCH_ECHO_CLIENT_H
#define TROUPE_BENCH_ECHO_CLIENT_H

#include <stdint.h>

#include "echo_channel.h"

typedef struct bench_echo_socket {
    bench_echo_channel_t channel;
    uint32_t left;   /* Bytes of a message whose rest has not come. */
    uint64_t unsent; /* Messages still to be sent in this run. */
    uint64_t due;    /* Messages still to come back. */
    uint8_t *buffer;
} bench_echo_socket_t;

typedef struct bench_echo_client {
    int epoll_fd;
    bool is_chunk;
    uint32_t len;
    bench_echo_socket_t *sockets;
    SSL_CTX *context; /* NULL: not encrypted. */
    uint64_t lost;    /* Messages that did not come back as they were. */
} bench_echo_client_t;

/* How a client and its server talk. */
typedef struct bench_echo_way {
    bool is_chunk;
    bool is_tls;
} bench_echo_way_t;

/* Connects `len` times to that port of this machine. On failure nothing is left behind. */
bool bench_echo_connect(uint16_t port, uint32_t len, bench_echo_way_t way,
                        bench_echo_client_t *ret_client);
void bench_echo_disconnect(bench_echo_client_t *client);

/* Brings `messages` to the server and back, shared among the connections. */
bool bench_echo_run(bench_echo_client_t *client, uint64_t messages);

#endif
