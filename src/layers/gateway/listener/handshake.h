/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The TLS handshake and the WebSocket upgrade, with a timeout. A client that fails them never costs an actor.
 *
 * A handshake costs a thousand times as much as an accept. If handshakes are rate-limited, clients queue in the
 * order of their first bytes while their timeout runs. Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_LISTENER_HANDSHAKE_H
#define TROUPE_GATEWAY_LISTENER_HANDSHAKE_H

#include "gateway/listener/address_limit.h"
#include "gateway/session/session.h"

/* An acceptor's sessions that wait for the handshake rate limit. */
typedef struct trp_gateway_handshake_queue {
    trp_dispatcher_t *d;
    trp_shared_rate_t *shared_rate;
    trp_list_t waiting; /* Sessions, by their resume_link. */
    trp_alarm_t alarm;  /* Armed while sessions wait. */
} trp_gateway_handshake_queue_t;

/* `shared_rate` must outlive the queue. */
void trp_gateway_handshake_queue_init(trp_gateway_handshake_queue_t *queue, trp_dispatcher_t *d,
                                      trp_shared_rate_t *shared_rate);
/* The queue must be empty: see trp_gateway_handshakes_end. */
void trp_gateway_handshake_queue_fini(trp_gateway_handshake_queue_t *queue);

/* Starts the handshake, after which the session starts. `queue` may be NULL. After EOVERLOAD the caller must dispose
 * of the session. */
troupe_err_t trp_gateway_handshake_begin(trp_gateway_session_t *session, trp_gateway_handshake_queue_t *queue);

/* For a session without an actor: wait for the socket, or start the actor. Both may free the session. */
void trp_gateway_handshake_wait(trp_gateway_session_t *session);
void trp_gateway_handshake_complete(trp_gateway_session_t *session, const troupe_behavior_t *behavior);

/* Aborts the pending handshakes of `source`. */
void trp_gateway_handshakes_end(trp_gateway_shard_t *shard, const trp_session_origin_t *source);

#endif
