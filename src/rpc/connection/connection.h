/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections: how a proxy's requests reach an endpoint, and the answers its pending table, without a node. Connects
 * when it is first needed, and again when a connection is lost.
 *
 * Thread rule: any; several threads send and wait at once. */

#ifndef TROUPE_RPC_CONNECTION_CONNECTION_H
#define TROUPE_RPC_CONNECTION_CONNECTION_H

#include <stdint.h>

#include <troupe/client.h>

#include "base/buf.h"
#include "base/view.h"
#include "rpc/pending/table.h"

#define TRP_RPC_CONNECTION_SCHEME "troupe+" /* Addresses that need one begin so. */
#define TRP_RPC_CONNECTION_TEXT_SIZE 512u

typedef struct trp_rpc_connection trp_rpc_connection_t;

typedef struct trp_rpc_connection_options {
    const char *address; /* "troupe+tcp://host:port", "troupe+tls://host:port" */
    const troupe_service_t *service;
    const troupe_tls_client_options_t *tls; /* NULL: defaults. */
    uint32_t connect_timeout_ms;
    uint32_t idle_ms; /* A connection that is unused for so long is closed; 0: never. */
    /* Where the description of what is served goes, whichever version it is; NULL: it must go with `service`. Written by
     * who waits for the connection. */
    trp_buf_t *description;
} trp_rpc_connection_options_t;

/* Reads the files of TLS. EINVAL; ENOENT, EPERM: such a file; ENOMEM. */
troupe_err_t trp_rpc_connection_open(const trp_rpc_connection_options_t *options,
                                     trp_rpc_connection_t **ret_connection);
/* Ends all calls with ESTOPPED, once what was sent has left. Slots may still be taken. */
void trp_rpc_connection_close(trp_rpc_connection_t *connection);
/* Nobody uses a slot of its pending table any more. NULL is fine. */
void trp_rpc_connection_destroy(trp_rpc_connection_t **connection_p);

/* Whose calls its answers end. */
trp_pending_table_t *trp_rpc_connection_pending(const trp_rpc_connection_t *connection);

/* Sends a request (docs/reference/wire/rpc.md). Waits for a connection and for room until the deadline. 0: not at all; a call whose slot has
 * its request is sent once there is a connection. EFULL; EUNREACHABLE and what connecting has failed with: it certainly wasn't
 * sent. */
troupe_err_t trp_rpc_connection_send(trp_rpc_connection_t *connection, trp_view_t frame,
                                     uint64_t deadline_ns);

/* Waits until there is a connection to an endpoint. ENOENT: nobody behind it serves us; EVERSION: only others do. */
troupe_err_t trp_rpc_connection_reach(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* The same, and waits for a servant, too. ETIMEOUT: there was none. */
troupe_err_t trp_rpc_connection_wait(trp_rpc_connection_t *connection, uint64_t deadline_ns);
/* Why there is no connection, for people. */
void trp_rpc_connection_explain(trp_rpc_connection_t *connection,
                                char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE]);

#endif
