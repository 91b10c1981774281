/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How a session's bytes get to the client and back. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_TRANSPORT_H
#define TROUPE_GATEWAY_SESSION_TRANSPORT_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <troupe/error.h>

#include "base/view.h"
#include "net/gateway/websocket/websocket_frame.h"

typedef struct trp_gateway_session trp_gateway_session_t;
typedef struct trp_batch trp_batch_t;
struct trp_parts;

/* Streams implement the first group of operations, and datagrams the second. */
typedef struct trp_transport {
    /* Like read(2): 0 when the client has ended its side in order; -1 with EAGAIN when nothing is there,
     * or with another errno when the connection is broken. */
    ssize_t (*read)(trp_gateway_session_t *session, void *to, size_t capacity);
    /* Whether it holds bytes that the kernel does not tell of. NULL: it never does. */
    bool (*is_pending)(const trp_gateway_session_t *session);
    /* Whether a partial record has arrived that yields no bytes yet. NULL: never. */
    bool (*is_amid)(const trp_gateway_session_t *session);
    /* WebSocket: makes a frame of `parts->body` in the framer's stead, with its head in `head`; the body may become
     * another, which is there until the next call. NULL: of all others. */
    troupe_err_t (*wrap)(trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                         struct trp_parts *parts);
    /* Like writev(2); may take fewer bytes than there are. What it refused comes again in front. */
    ssize_t (*write)(trp_gateway_session_t *session, struct iovec *pieces, size_t len);
    /* Tells the client that all was sent. False: the connection is broken. */
    bool (*shut)(trp_gateway_session_t *session);
    /* Frees what it has of the session. NULL: nothing. */
    void (*release)(trp_gateway_session_t *session);
    /* Datagrams: sends a frame; as troupe_session_send. */
    troupe_err_t (*put)(trp_gateway_session_t *session, trp_view_t body);
    /* Datagrams: the same as troupe_session_send_latest. */
    troupe_err_t (*put_latest)(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
    /* Datagrams: sends what an audience was sent; returns how many frames were taken. */
    uint32_t (*put_round)(trp_gateway_session_t *session, const trp_batch_t *round);
    /* Datagrams: frames that wait, counted. */
    uint64_t (*frames)(const trp_gateway_session_t *session);
    /* Datagrams: the actor has ended; the session may be gone then. */
    void (*ended)(trp_gateway_session_t *session);
} trp_transport_t;

/* TCP and unix sockets. */
extern const trp_transport_t trp_transport_tcp;

#endif
