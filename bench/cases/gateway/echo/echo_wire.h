/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Echo over sockets: what client, server and twin have in common, and the orders to a server process.
 *
 * A *framed* message is a length of 4 bytes and 32 bytes of body. A *chunk* message is 32 bytes without
 * anything before: the server takes whatever one read gave as one frame. */

#ifndef TROUPE_BENCH_ECHO_WIRE_H
#define TROUPE_BENCH_ECHO_WIRE_H

#include <stdint.h>

#include "harness/alloc_count.h"

#define BENCH_ECHO_KIND "echo" /* The worker's kind. */
#define BENCH_ECHO_BODY_SIZE 32u
#define BENCH_ECHO_FRAME_SIZE (4u + BENCH_ECHO_BODY_SIZE)
#define BENCH_ECHO_READ_SIZE (16u * 1024u)
/* Fan-out: frames after which a sender looks at its sockets, and what goes to a client at a time under
 * load; the twin does the same. */
#define BENCH_FANOUT_BATCH 1800u
#define BENCH_ECHO_WINDOW 1000u /* Messages under way for each client. */

enum {
    BENCH_ECHO_OPEN = 1,
    BENCH_ECHO_COUNT,
    BENCH_ECHO_FLOOD,
    BENCH_ECHO_TRIM, /* As COUNT, after free memory was given back to the system. */
};

typedef struct bench_echo_order {
    uint64_t threads; /* Dispatchers, or the twin's threads; 0: one a processor. */
    uint32_t is_twin;
    uint32_t is_chunk;
    uint32_t is_datagram; /* UDP, a message a datagram. */
    uint32_t is_tls;
    uint32_t is_fanout;  /* No echo: what FLOOD says goes to all clients. */
    uint32_t is_json;    /* Framed requests in JSON (json_work.h). */
    uint32_t is_hub;     /* WebSocket requests and broadcasts (hub_wire.h). */
    uint32_t redis_port; /* Of the hub's backplane, on this machine; 0: it has none. */
    uint64_t batch;      /* Fan-out: frames of a turn. */
    uint64_t count;      /* FLOOD: frames to all clients, numbered from 0. There is no answer. */
} bench_echo_order_t;

typedef struct bench_echo_opened {
    uint64_t port;
} bench_echo_opened_t;

typedef struct bench_echo_counts {
    bench_allocs_t allocs;
    uint64_t memory_size; /* Message memory in use; 0 for a twin. */
} bench_echo_counts_t;

static inline uint32_t bench_echo_unit(bool is_chunk)
{
    return is_chunk ? BENCH_ECHO_BODY_SIZE : BENCH_ECHO_FRAME_SIZE;
}

#endif
