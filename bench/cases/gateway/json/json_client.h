/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The clients of the echo with business logic: each has one request under way, and sends the next when it
 * has got the answer. Every answer is looked at, byte for byte. */

#ifndef TROUPE_BENCH_JSON_CLIENT_H
#define TROUPE_BENCH_JSON_CLIENT_H

#include <stdint.h>

#include "harness/histogram.h"

#define BENCH_JSON_FRAME_SIZE_MAX 128u

typedef struct bench_json_client {
    int epoll_fd;
    uint32_t len;
    struct json_socket *sockets;
    uint32_t frame_size;
    uint8_t frame[BENCH_JSON_FRAME_SIZE_MAX]; /* Whose turn is written anew for each use. */
} bench_json_client_t;

/* When a pass is over: 0 is no bound. */
typedef struct bench_json_bounds {
    uint64_t ns;
    uint64_t messages;
} bench_json_bounds_t;

typedef struct bench_json_pass {
    uint64_t messages; /* Answered. */
    uint64_t elapsed_ns;
    bench_histogram_t latency; /* Round trips. */
} bench_json_pass_t;

/* Connects `len` clients to that port of this machine. On failure nothing is left behind. */
bool bench_json_connect(uint16_t port, uint32_t len, bench_json_client_t *ret_client);
void bench_json_disconnect(bench_json_client_t *client);

/* Sends requests until a bound is reached, and waits for the last answers. False, with a complaint: an
 * answer was wrong, or none came. */
bool bench_json_run(bench_json_client_t *client, const bench_json_bounds_t *bounds,
                    bench_json_pass_t *ret_pass);

#endif
