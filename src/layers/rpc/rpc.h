/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The interface through which a node creates and stops its rpc module.
 *
 * Thread rule: each function says. */

#ifndef TROUPE_RPC_RPC_H
#define TROUPE_RPC_RPC_H

#include <troupe/error.h>
#include <troupe/node.h>

#include "base/log.h"
#include "rpc/client/config.h"

typedef struct trp_rpc trp_rpc_t;
typedef struct trp_runtime trp_runtime_t;
typedef struct trp_link trp_link_t;

typedef struct trp_rpc_options {
    trp_runtime_t *runtime;      /* Borrowed. */
    trp_link_t *link;            /* Borrowed; NULL: no other nodes. */
    trp_log_t *log;              /* Borrowed; may be NULL. */
    const trp_client_t *clients; /* Borrowed; at most one per service. */
    size_t client_len;
    uint32_t dispatch_timeout_ms; /* The default for proxies. */
    uint32_t slow_ms;             /* A call that takes so long is logged. */
    bool is_insecure;             /* An endpoint may offer all services to anybody. */
} trp_rpc_options_t;

/* Registers hooks with the runtime and the link, before either starts. EEXIST: a type name is taken; ENOMEM. */
troupe_err_t trp_rpc_create(const trp_rpc_options_t *options, trp_rpc_t **ret_rpc);
/* Withdraws this node's services from its peers before it stops. Does not wait.
 * Returns whether other nodes can have called this one. */
bool trp_rpc_begin_drain(trp_rpc_t *rpc);
/* Waits until the started calls of other nodes are answered, and refuses later ones. ETIMEOUT: some remain;
 * ECANCELED: `is_canceled` was set. */
troupe_err_t trp_rpc_drain(trp_rpc_t *rpc, uint64_t deadline_ns, const _Atomic bool *is_canceled);
/* Ends all current and future calls of plain threads with ESTOPPED. Call before the runtime stops. Accepts NULL. */
void trp_rpc_stop(trp_rpc_t *rpc);
/* The dispatchers and the link must have ended, and all proxies must be closed. Accepts NULL. */
void trp_rpc_destroy(trp_rpc_t **rpc_p);

#endif
