/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Versions of contracts: asks servants for their description, and compares it with that of this node's proxies.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_DISCOVERY_VERSION_CHECK_H
#define TROUPE_RPC_DISCOVERY_VERSION_CHECK_H

#include "rpc/discovery/directory.h"
#include "rpc/pending/table.h"

typedef struct trp_rpc trp_rpc_t;

/* Starts a check of each version that has no verdict. Does not wait. */
void trp_rpc_check_versions(trp_rpc_t *rpc);

/* As troupe_service_describe, with a deadline. */
troupe_err_t trp_describe(troupe_node_t *node, troupe_ref_t servant, uint64_t deadline_ns, void *out, size_t capacity,
                          size_t *ret_size);

/* Fills in the version and instance mode of a proxy's fixed servant. */
void trp_rpc_resolve_servant(trp_rpc_t *rpc, const troupe_service_t *service, trp_balancer_choice_t *choice);

#endif
