/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One stream of the bare twins that many are sent, each as fast as it takes it:
 *
 *    ......[ sent to the slowest | sent to some | new ]
 *                                ^ at of each         ^ end
 */

#ifndef TROUPE_BENCH_RING_H
#define TROUPE_BENCH_RING_H

#include <stdint.h>

#include "cases/gateway/echo/echo_channel.h"

typedef struct bench_ring {
    uint8_t *bytes;
    uint64_t size;
    uint64_t end; /* Bytes of the stream. */
} bench_ring_t;

typedef struct bench_listener {
    bench_echo_channel_t channel; /* No descriptor: it has gone. */
    uint64_t at;                  /* What it was sent, as bytes of the stream. */
    bool is_full;                 /* Until epoll says that it takes more. */
} bench_listener_t;

/* Bytes that can be added before the listener has had what would be overwritten. */
uint64_t bench_ring_room(const bench_ring_t *ring, const bench_listener_t *listener);

/* Sends what it has not had, as far as it takes it. Who can't be sent anything is closed. */
void bench_ring_push(const bench_ring_t *ring, bench_listener_t *listener);

#endif
