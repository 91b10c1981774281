/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The clients of a fan-out: each looks at the number of every frame that it is sent. */

#ifndef TROUPE_BENCH_FANOUT_CLIENT_H
#define TROUPE_BENCH_FANOUT_CLIENT_H

#include <stdint.h>

#include "cases/gateway/echo/echo_channel.h"

#define BENCH_FANOUT_READ_SIZE (64u * 1024u)

typedef struct bench_fanout_socket {
    bench_echo_channel_t channel;
    uint32_t left;     /* Bytes of a frame whose rest has not come. */
    uint64_t next;     /* Number of the frame that is due. */
    uint8_t *buffer;   /* A read, behind a part of a frame. */
    uint64_t heard_ns; /* When something came last. */
} bench_fanout_socket_t;

typedef struct bench_fanout_client {
    int epoll_fd;
    int worker_fd; /* Of the server process, which is told to flood. */
    uint32_t len;
    uint16_t port;
    bool is_stalling; /* In the next run the first of them stops reading on the way. */
    bool has_stalled; /* It has in the last one: a new one takes its place. */
    bench_fanout_socket_t *sockets;
    SSL_CTX *context;
    uint64_t lost;   /* Frames that did not come in their turn. */
    uint64_t gap_ns; /* The longest time, in all runs, in which one that reads got nothing. */
} bench_fanout_client_t;

/* Connects `len` times to that port of this machine, and waits until all are let in. On failure nothing is
 * left behind. */
bool bench_fanout_connect(uint16_t port, uint32_t len, bool is_tls,
                          bench_fanout_client_t *ret_client);
void bench_fanout_disconnect(bench_fanout_client_t *client);

/* Lets the server send until all that go on reading have so many deliveries together. */
bool bench_fanout_run(bench_fanout_client_t *client, uint64_t deliveries);

#endif
