/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How a session's bytes get to the client and back. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_TRANSPORT_H
#define TROUPE_GATEWAY_SESSION_TRANSPORT_H

#include <stddef.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <troupe/error.h>

#include "base/view.h"
#include "gateway/websocket/websocket_frame.h"

typedef struct trp_gateway_session trp_gateway_session_t;
typedef struct trp_batch trp_batch_t;
struct trp_parts;

/* Streams implement the first group of operations, and datagrams the second. */
typedef struct trp_transport {
    /* Like read(2): 0 at a clean end of stream; -1 with EAGAIN if no data is available, or another errno if the
     * connection is broken. */
    ssize_t (*read)(trp_gateway_session_t *session, void *to, size_t capacity);
    /* Whether the transport has buffered input, which epoll does not report. May be NULL. */
    bool (*is_pending)(const trp_gateway_session_t *session);
    /* Whether a partial record has arrived that yields no bytes yet. NULL: never. */
    bool (*has_partial)(const trp_gateway_session_t *session);
    /* WebSocket only, otherwise NULL: frames `parts->body` instead of the framer, writing the header to `head`. May
     * replace the body with a buffer that is valid until the next call. */
    troupe_err_t (*wrap)(trp_gateway_session_t *session, trp_ws_opcode_t opcode, uint8_t *head,
                         struct trp_parts *parts);
    /* Like writev(2). After a partial write, the next call must start with the unwritten bytes. */
    ssize_t (*write)(trp_gateway_session_t *session, struct iovec *pieces, size_t len);
    /* Tells the client that all was sent. False: the connection is broken. */
    bool (*shut)(trp_gateway_session_t *session);
    /* Frees the transport's state. May be NULL. */
    void (*release)(trp_gateway_session_t *session);
    /* Datagrams: sends a frame; as troupe_session_send. */
    troupe_err_t (*put)(trp_gateway_session_t *session, trp_view_t body);
    /* Datagrams: the same as troupe_session_send_latest. */
    troupe_err_t (*put_latest)(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
    /* Datagrams: queues an audience's batch. Returns the number of frames accepted. */
    uint32_t (*put_batch)(trp_gateway_session_t *session, const trp_batch_t *batch);
    /* Datagrams: counts the queued frames. */
    uint64_t (*frames)(const trp_gateway_session_t *session);
    /* Datagrams: called when the actor has ended. May free the session. */
    void (*ended)(trp_gateway_session_t *session);
} trp_transport_t;

/* TCP and unix sockets. */
extern const trp_transport_t trp_transport_tcp;

#endif
