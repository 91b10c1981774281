/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The orders of troupe-bench-jetstream.
 *
 * Thread rule: the main thread. */

#ifndef TROUPE_BENCH_PEERS_JETSTREAM_H
#define TROUPE_BENCH_PEERS_JETSTREAM_H

#include <stdint.h>

#define BENCH_JETSTREAM_PROGRAM "troupe-bench-jetstream"
#define BENCH_JETSTREAM_WINDOW 1000 /* Publishes in flight. */
#define BENCH_JETSTREAM_BODY_SIZE 100

enum {
    BENCH_JETSTREAM_START = 1, /* The server's folder, in BENCH_WORKER_PATH_SIZE bytes. There is no answer. */
    BENCH_JETSTREAM_PUBLISH,   /* A count, as a uint64_t. The answer is a bench_jetstream_result_t. */
};

typedef struct bench_jetstream_result {
    uint64_t elapsed_ns; /* Until the last acknowledgement. */
    uint64_t stored;     /* By all runs so far. */
} bench_jetstream_result_t;

#endif
