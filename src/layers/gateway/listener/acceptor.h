/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An acceptor: a listener's actor on one dispatcher. It accepts connections there, whose sessions are its
 * children. Thread rule: its dispatcher. */

#ifndef TROUPE_GATEWAY_LISTENER_ACCEPTOR_H
#define TROUPE_GATEWAY_LISTENER_ACCEPTOR_H

#include "gateway/gateway.h"
#include "gateway/listener/listener.h"
#include "gateway/session/session.h"
#include "gateway/shard.h"

typedef struct trp_acceptor_args {
    trp_gateway_t *gateway;
    /* An id, because the listener may have ended or failed before the acceptor starts. */
    uint64_t listener;
    uint32_t index; /* Among the acceptors. */
} trp_acceptor_args_t;

/* Registers a started acceptor. If the listener is draining, the acceptor closes at once, because it may have missed
 * the drain step. */
static inline void trp_acceptor_announce(trp_gateway_listener_t *listener, uint32_t index, uint64_t id,
                                         trp_entrance_t *entrance)
{
    atomic_store_explicit(&listener->acceptors[index], id, memory_order_release);
    if (trp_session_origin_is_draining(&listener->source)) {
        entrance->close(entrance);
    }
}

extern const troupe_behavior_t trp_acceptor_behavior;
/* The acceptor for datagrams; see udp/udp.h. */
extern const troupe_behavior_t trp_datagram_socket_behavior;

#endif
