/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bare twin of the fan-out: each thread has the clients that it accepted, writes a batch of frames once
 * and gives it to each of them. Who is full is left alone until it takes more, while the others go on. */

#ifndef TROUPE_BENCH_FANOUT_TWIN_H
#define TROUPE_BENCH_FANOUT_TWIN_H

#include <stdint.h>

#include "cases/gateway/echo/echo_channel.h"

/* Listens at a free port of this machine with so many threads, which stay until the process ends; with a
 * context, encrypted. They write `batch` frames at a time, BENCH_FANOUT_BATCH at most. */
bool bench_fanout_twin_start(uint32_t threads, SSL_CTX *context, uint32_t batch,
                             uint16_t *ret_port);
/* All threads send so many frames to each of their clients. */
void bench_fanout_twin_flood(uint64_t count);

#endif
