/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Structs to MessagePack and back. */

#ifndef TROUPE_BENCH_RPC_CODEC_H
#define TROUPE_BENCH_RPC_CODEC_H

#include "harness/command.h"

bool bench_rpc_codec(bench_context_t *context);

#endif
