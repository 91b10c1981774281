/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The room's face to the composition root: one per node.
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
    const trp_client_t *clients; /* Borrowed: how services are called, each once. */
    size_t client_len;
    uint32_t dispatch_timeout_ms; /* Of proxies that have none of their own. */
} trp_rpc_options_t;

/* Hooks itself into the runtime and the link; before either starts. EEXIST: a type of its names is taken; ENOMEM. */
troupe_err_t trp_rpc_create(const trp_rpc_options_t *options, trp_rpc_t **ret_rpc);
/* The node is about to stop: others are told that it serves nothing any more. Doesn't wait. */
void trp_rpc_begin_drain(trp_rpc_t *rpc);
/* Waits until calls of other nodes are answered that have begun; later ones are refused. ETIMEOUT: some are not. */
troupe_err_t trp_rpc_drain(trp_rpc_t *rpc, uint64_t deadline_ns);
/* Ends all calls of plain threads with ESTOPPED, now and from now on. Before the runtime stops. NULL is fine. */
void trp_rpc_stop(trp_rpc_t *rpc);
/* After the dispatchers and the link have ended; all proxies are closed. NULL is fine. */
void trp_rpc_destroy(trp_rpc_t **rpc_p);

#endif
