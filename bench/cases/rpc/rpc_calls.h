/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The four kinds of runs: one-way and two-way calls, in turn and in parallel, on each way to a servant. */

#ifndef TROUPE_BENCH_RPC_CALLS_H
#define TROUPE_BENCH_RPC_CALLS_H

#include "harness/command.h"

bool bench_rpc_oneway(bench_context_t *context);
bool bench_rpc_oneway_parallel(bench_context_t *context);
bool bench_rpc_twoway(bench_context_t *context);
bool bench_rpc_twoway_parallel(bench_context_t *context);

#endif
