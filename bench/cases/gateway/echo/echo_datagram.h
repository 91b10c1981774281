/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Echo over datagrams: the client, and the server's bare twin. Each message is a datagram; both let the
 * kernel put them together and cut them (UDP_GRO, UDP_SEGMENT), as the gateway does. */

#ifndef TROUPE_BENCH_ECHO_DATAGRAM_H
#define TROUPE_BENCH_ECHO_DATAGRAM_H

#include <stdint.h>

#define BENCH_DATAGRAM_RUN_LEN 64u /* Datagrams that the kernel cuts out of one piece at most. */
#define BENCH_DATAGRAM_BUFFER_SIZE 65536u
#define BENCH_DATAGRAM_BUFFER_STRIDE (BENCH_DATAGRAM_BUFFER_SIZE + 192u)
#define BENCH_DATAGRAM_BATCH_LEN 32u
#define BENCH_DATAGRAM_SOCKET_SIZE (4 * 1024 * 1024)

/* ---- sockets (echo_datagram_socket.c) ---------------------------------------------------------- */

struct msghdr;

#define BENCH_DATAGRAM_CONTROL_SIZE 64u

typedef union bench_datagram_control {
    uint64_t aligned;
    uint8_t bytes[BENCH_DATAGRAM_CONTROL_SIZE];
} bench_datagram_control_t;

/* -1: no socket. */
int bench_datagram_socket(int flags);
/* The size at which the kernel put `header` together; 0: it didn't. */
uint32_t bench_datagram_cut_of(struct msghdr *header);
/* Asks the kernel to cut what `header` sends. */
void bench_datagram_set_cut(struct msghdr *header, bench_datagram_control_t *control, uint32_t cut);

/* ---- client (echo_datagram_client.c) ----------------------------------------------------------- */

typedef struct bench_datagram_peer {
    int fd;           /* -1: none. */
    uint64_t unsent;  /* Messages still to be sent in this run. */
    uint64_t pending; /* Messages under way. */
} bench_datagram_peer_t;

typedef struct bench_datagram_client {
    int epoll_fd;
    uint32_t len;
    bench_datagram_peer_t *peers; /* Each with an address of its own. */
    uint32_t unit;                /* Bytes of a datagram: one message, or several. */
    uint32_t epoch; /* Written in each message: what was given up for lost is not counted late. */
    uint64_t lost;  /* Given up in this run, and sent anew. */
    struct datagram_batch *batch;
} bench_datagram_client_t;

/* `len` clients, whose datagrams have so many messages. On failure nothing is left behind. */
bool bench_datagram_connect(uint16_t port, uint32_t len, uint32_t messages,
                            bench_datagram_client_t *ret_client);
void bench_datagram_disconnect(bench_datagram_client_t *client);
/* Brings `messages` to the server and back, shared among the clients, each with a window under way. What has
 * not come back when nothing comes any more counts as lost, and is sent anew. */
bool bench_datagram_run(bench_datagram_client_t *client, uint64_t messages);

/* ---- twin (echo_datagram_twin.c) --------------------------------------------------------------- */

/* Receives at a free port of this machine with so many threads, which stay until the process ends. */
bool bench_datagram_twin_start(uint32_t threads, uint16_t *ret_port);

#endif
