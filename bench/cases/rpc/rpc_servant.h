/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The servant that all calls of the benchmark go to. */

#ifndef TROUPE_BENCH_RPC_SERVANT_H
#define TROUPE_BENCH_RPC_SERVANT_H

#include <troupe/actor.h>
#include <troupe/node.h>

#define BENCH_SERVANT_HERE "counter-here" /* A name for one that no other node is to find. */

/* Serves load.counter; under that name this node only, with NULL the cluster. */
bool bench_rpc_serve(troupe_node_t *node, const char *private_name, troupe_ref_t *ret_servant);

#endif
