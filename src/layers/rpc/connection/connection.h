/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A proxy's connection to an endpoint, which needs no node. It connects on first use, reconnects after a loss, and
 * delivers answers to its own pending table.
 *
 * Thread rule: any; several threads send and wait at once. */

#ifndef TROUPE_RPC_CONNECTION_CONNECTION_H
#define TROUPE_RPC_CONNECTION_CONNECTION_H

#include <stdint.h>

#include <troupe/client.h>

#include "base/buf.h"
#include "base/view.h"
#include "rpc/pending/table.h"

#define TRP_RPC_CONNECTION_SCHEME "troupe+" /* The prefix of endpoint addresses. */
#define TRP_RPC_CONNECTION_TEXT_SIZE 512u

typedef struct trp_rpc_connection trp_rpc_connection_t;

typedef struct trp_rpc_connection_options {
    const char *address; /* "troupe+tcp://host:port", "troupe+tls://host:port" */
    const troupe_service_t *service;
    const troupe_tls_client_options_t *tls; /* NULL: defaults. */
    uint32_t connect_timeout_ms;
    uint32_t idle_ms; /* Idle timeout; 0: none. */
    /* Receives the served description, whatever its version. The connecting thread writes it. NULL: the version must
     * be compatible with `service`. */
    trp_buf_t *description;
} trp_rpc_connection_options_t;

/* Loads the TLS files. EINVAL; ENOENT, EPERM: a file cannot be read; ENOMEM. */
troupe_err_t trp_rpc_connection_open(const trp_rpc_connection_options_t *options,
                                     trp_rpc_connection_t **ret_connection);
/* Waits until the endpoint has passed on the one-way calls, or has stalled. Not on a dispatcher. */
void trp_rpc_connection_await_oneways(trp_rpc_connection_t *connection);
/* If one-way calls have not left yet, ends all calls and threads but keeps the socket, and returns true. */
bool trp_rpc_connection_detach(trp_rpc_connection_t *connection);
/* Sends the rest of a detached connection, until it breaks or stalls or `end_ns` has passed. Returns the bytes left. */
uint64_t trp_rpc_connection_linger(trp_rpc_connection_t *connection,
                                   const _Atomic uint64_t *end_ns);
/* Flushes the output, then ends all calls with ESTOPPED. Their results can still be taken. */
void trp_rpc_connection_close(trp_rpc_connection_t *connection);
/* No slot of its pending table may be in use. Accepts NULL. */
void trp_rpc_connection_destroy(trp_rpc_connection_t **connection_p);

trp_pending_table_t *trp_rpc_connection_pending(const trp_rpc_connection_t *connection);

/* Sends a request. Waits until the deadline for a socket and for buffer space. With deadline 0 it does not wait, and
 * a call whose slot keeps its request is parked until there is a socket. After EFULL, EUNREACHABLE or a connect
 * error, the request was certainly not sent. */
troupe_err_t trp_rpc_connection_send(trp_rpc_connection_t *connection, trp_view_t frame,
                                     uint64_t deadline_ns);

/* Waits until connected. ENOENT: the service is not served; EVERSION: only incompatible versions are. */
troupe_err_t trp_rpc_connection_reach(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* As above, but also waits for a servant. ETIMEOUT: none appeared. */
troupe_err_t trp_rpc_connection_wait(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* Copies the reason why the endpoint is not connected. */
void trp_rpc_connection_explain(trp_rpc_connection_t *connection,
                                char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE]);

#endif
