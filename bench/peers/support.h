/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Helpers of every program that compares Troupe with another system. */

#ifndef TROUPE_BENCH_PEERS_SUPPORT_H
#define TROUPE_BENCH_PEERS_SUPPORT_H

#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

#include "harness/clock.h"

/* A pair from ZeroMQ's manual. */
#define PEER_PUBLIC_KEY "rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7"
#define PEER_SECRET_KEY "JTKVSB%%)wK0E.X)V>+}o?pNmC{O&4W4b!Ni{Lh6"

/* Ends the process with a message unless `is_ok`. */
static inline void peer_require(bool is_ok, const char *what)
{
    if (!is_ok) {
        (void)fprintf(stderr, "peer benchmark: failed: %s\n", what);
        _exit(1);
    }
}

static inline void peer_thread_start(void *(*run)(void *), void *argument)
{
    pthread_t thread;
    peer_require(pthread_create(&thread, NULL, run, argument) == 0, "starting a thread");
    (void)pthread_detach(thread);
}

/* Keeps the processor busy. */
static inline void peer_compute(uint64_t work_ns)
{
    if (work_ns != 0) {
        const uint64_t end_ns = bench_clock_now() + work_ns;
        while (bench_clock_now() < end_ns) {
        }
    }
}

static inline void peer_sleep(uint64_t time_ms)
{
    bench_clock_sleep_until(bench_clock_now() + time_ms * BENCH_NS_PER_MS);
}

#endif
