/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the benchmark and a peer's processes say to each other over the order socket. A peer is a program of its own
 * beside troupe-bench, which does the same work with another library. */

#ifndef TROUPE_BENCH_PEER_WIRE_H
#define TROUPE_BENCH_PEER_WIRE_H

#include <stdint.h>

#define BENCH_PEER_SERVER "server" /* The kinds of its workers. */
#define BENCH_PEER_CLIENT "client"

enum {
    BENCH_PEER_SERVE = 1, /* To the server: begin; the answer has the port. */
    BENCH_PEER_CALL,      /* To the client: make so many calls. */
};

typedef struct bench_peer_order {
    uint64_t port;
    uint64_t calls;
    uint32_t threads;
    uint32_t window;  /* Two-way calls that each thread has under way. */
    uint32_t entries; /* Structs that a call carries. */
    uint32_t is_oneway;
} bench_peer_order_t;

typedef struct bench_peer_answer {
    uint64_t port;
    uint64_t elapsed_ns;
    uint64_t sent_ns; /* One-way: when the last was sent. */
    uint64_t lost;
} bench_peer_answer_t;

#endif
