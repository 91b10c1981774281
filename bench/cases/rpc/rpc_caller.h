/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The client's part: calls through one proxy, from one thread or several, one after the other or a window of them
 * under way. */

#ifndef TROUPE_BENCH_RPC_CALLER_H
#define TROUPE_BENCH_RPC_CALLER_H

#include <stdint.h>

#include "harness/sample.h"
#include "rpc_payload.h"

#define BENCH_CALLERS_MAX 64u /* Threads. */
#define BENCH_WINDOW_MAX 1024u

typedef struct bench_caller {
    const char *way; /* For complaints. */
    troupe_proxy_t *proxy;
    const bench_payload_t *payload;
    uint32_t threads;
    uint32_t window;    /* Two-way calls that each thread has under way. */
    bool is_in_process; /* The servant's allocations are this process's. */
} bench_caller_t;

/* Runs of bench_measure; the context is a bench_caller_t. One-way calls end when the servant has counted all. */
bool bench_caller_run_twoway(void *caller, uint64_t calls, bench_sample_t *ret_sample);
bool bench_caller_run_oneway(void *caller, uint64_t calls, bench_sample_t *ret_sample);

#endif
