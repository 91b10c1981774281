/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls to a server that is killed and started again: each must end, and only once. */

#ifndef TROUPE_BENCH_RPC_CHAOS_H
#define TROUPE_BENCH_RPC_CHAOS_H

#include "harness/command.h"

bool bench_rpc_chaos(bench_context_t *context);

#endif
