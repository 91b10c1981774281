/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What comes before a session's actor: the TLS handshake and WebSocket's upgrade, bounded in time. Who does not get through it
 * never costs an actor.
 *
 * A handshake costs the server a thousand times what it costs to accept a connection. With a bound for them
 * those that come too early wait in a queue, in the order of their first bytes; their time goes on.
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_LISTENER_HANDSHAKE_H
#define TROUPE_GATEWAY_LISTENER_HANDSHAKE_H

#include "net/gateway/listener/shared_rate.h"
#include "net/gateway/session/session.h"

/* Who waits at an acceptor until the listener may begin one more handshake. */
typedef struct trp_gateway_handshake_queue {
    trp_dispatcher_t *d;
    trp_shared_rate_t *shared_rate;
    trp_list_t waiting; /* Sessions, by their resume_link. */
    trp_alarm_t alarm;  /* Set while there are any. */
} trp_gateway_handshake_queue_t;

/* The shared rate lives as long. */
void trp_gateway_handshake_queue_init(trp_gateway_handshake_queue_t *queue, trp_dispatcher_t *d,
                                      trp_shared_rate_t *shared_rate);
/* Nobody waits any more: see trp_gateway_handshakes_end. */
void trp_gateway_handshake_queue_fini(trp_gateway_handshake_queue_t *queue);

/* Begins it, by way of the queue unless that is NULL; when it is through the session starts. EOVERLOAD: no
 * memory; nothing has changed. */
troupe_err_t trp_gateway_handshake_begin(trp_gateway_session_t *session,
                                         trp_gateway_handshake_queue_t *queue);

/* Steps of whatever comes before a session's actor: waits for the client; lets it in. The session may be gone then. */
void trp_gateway_handshake_wait(trp_gateway_session_t *session);
void trp_gateway_handshake_pass(trp_gateway_session_t *session, const troupe_behavior_t *behavior);

/* The source ends: nobody who still greets gets in. */
void trp_gateway_handshakes_end(trp_gateway_shard_t *shard, const trp_session_origin_t *source);

#endif
