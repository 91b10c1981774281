/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A redis-server of the benchmark's own, which keeps nothing: a worker that becomes that program,
 * and so dies with its parent as any other. */

#ifndef TROUPE_BENCH_REDIS_PEER_H
#define TROUPE_BENCH_REDIS_PEER_H

#include <stdint.h>

#include "harness/worker.h"

#define BENCH_REDIS_KIND "redis" /* The worker's kind. */

/* It will soon listen at that port of this machine, until bench_worker_kill. False, with a
 * complaint: it can't be had. */
bool bench_redis_start(bench_worker_t *ret_redis, uint16_t *ret_port);

/* The worker's main. */
int bench_redis_worker(int fd);

#endif
