/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The baseline of calls over a plain socket: a thread that writes a request and reads the answer, and one in another
 * process that reads and writes; both block, and nothing else is between them. */

#ifndef TROUPE_BENCH_BARE_SOCKET_H
#define TROUPE_BENCH_BARE_SOCKET_H

#include <stdint.h>

#include "harness/sample.h"
#include "harness/worker.h"

#define BENCH_BARE_KIND "bare-socket" /* The worker's kind. */
#define BENCH_BARE_SIZE_MAX 65536u

typedef struct bench_bare {
    bench_worker_t worker;
    int fd;
    uint32_t request_size; /* Bytes. */
    uint32_t answer_size;
} bench_bare_t;

/* Starts the worker and connects. On failure nothing is left behind. */
bool bench_bare_open(uint32_t request_size, uint32_t answer_size, bench_bare_t *ret_bare);
/* Fine on a zeroed one. */
void bench_bare_close(bench_bare_t *bare);

/* A run of bench_measure; the context is a bench_bare_t. */
bool bench_bare_run(void *bare, uint64_t messages, bench_sample_t *ret_sample);

/* The worker's main. */
int bench_bare_worker(int fd);

#endif
