/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The feed of the benchmarks of last values: a server in a process of its own, which publishes from a thread. */

#ifndef TROUPE_BENCH_LAST_FEED_H
#define TROUPE_BENCH_LAST_FEED_H

#include "harness/worker.h"

#define BENCH_FEED_KIND "feed"
#define BENCH_FEED_PATTERN "px.*"
#define BENCH_FEED_TICKS "ticks"

constexpr size_t BENCH_FEED_ADDRESS_SIZE = 64;

/* Each order but the first is answered with the time at which it began. */
typedef enum bench_feed_op : uint32_t {
    BENCH_FEED_START = 1, /* Takes the number of topics, and is answered with the node's address. */
    BENCH_FEED_OPEN,      /* Opens the topics. */
    BENCH_FEED_PUBLISH,   /* Publishes so many contract's messages, to each topic in turn. */
    BENCH_FEED_RETAIN,    /* The same with `retain`. */
    BENCH_FEED_TICK,      /* Publishes its clock on BENCH_FEED_TICKS, every millisecond until the next order. */
    BENCH_FEED_REST,
} bench_feed_op_t;

int bench_feed_worker(int fd);

#endif
