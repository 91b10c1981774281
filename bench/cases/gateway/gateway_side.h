/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A side of a gateway's measurement: a server process, which is a gateway or its bare twin, and the client
 * in this one. What the client is, and how it runs, is the case's. */

#ifndef TROUPE_BENCH_GATEWAY_SIDE_H
#define TROUPE_BENCH_GATEWAY_SIDE_H

#include <stdint.h>

#include "cases/gateway/echo/echo_wire.h"
#include "harness/measure.h"
#include "harness/settings.h"
#include "harness/worker.h"

#define BENCH_SIDE_DESCRIPTORS 100u /* What a process has open besides its clients. */
#define BENCH_SIDE_SECONDS 10.0     /* Of the published runs of round trips and fan-out. */

typedef struct bench_side {
    bench_worker_t worker;
    void *client;
    bool (*run)(void *client, uint64_t messages); /* Brings them to the server and back. */
    const uint64_t *lost;                         /* In the run that was last. */
} bench_side_t;

/* Starts the server process, which listens as the order says. */
bool bench_side_start(const bench_echo_order_t *order, bench_side_t *side, uint16_t *ret_port);
void bench_side_stop(bench_side_t *side);

/* The client counts that were asked for; else the case's own, up to a 0. False, with a complaint, when a
 * process may not have the descriptors for the largest of them at two servers. */
bool bench_side_clients(const bench_context_t *context, const uint32_t *usual,
                        bench_list_t *ret_clients);

/* What the server process has counted. */
bool bench_side_count(const bench_side_t *side, bench_echo_counts_t *ret_counts);

/* Bytes that the server process holds, when it has given back what is free. */
bool bench_side_weigh(const bench_side_t *side, uint64_t *ret_size);

/* A run, for a plan whose context is the side. */
bool bench_side_run(void *context, uint64_t messages, bench_sample_t *ret_sample);

/* A row beside that of an encrypted case: its allocs_per_msg are Troupe's own, these are OpenSSL's. */
void bench_side_report_tls(const bench_context_t *context, const bench_row_t *row);

#endif
