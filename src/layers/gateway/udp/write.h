/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Queues the output of UDP sessions. While the socket is full, keyed frames are conflated (output/conflation.h).
 * They join the queue when it is empty, or before the session's next unkeyed frame.
 *
 * Thread rule: the socket's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_WRITE_H
#define TROUPE_GATEWAY_UDP_WRITE_H

#include "gateway/udp/udp.h"

/* ---- transport operations (write.c, broadcast.c) --------------------------------------------- */

troupe_err_t trp_datagram_put(trp_gateway_session_t *session, trp_view_t body);
troupe_err_t trp_datagram_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
uint32_t trp_datagram_put_batch(trp_gateway_session_t *session, const trp_batch_t *batch);
uint64_t trp_datagram_frames(const trp_gateway_session_t *session);

/* ---- the queue (write.c) --------------------------------------------------------------------- */

/* Flushes, and drops old datagrams if `slow_client` allows. EFULL: `size` more bytes still do not fit. */
troupe_err_t trp_datagram_make_space(trp_datagram_peer_t *peer, size_t size);

/* The same with an inline fast path. Runs count too, because datagrams may be empty. */
static inline troupe_err_t trp_datagram_check_space(trp_datagram_peer_t *peer, size_t size)
{
    size_t waiting = peer->session.output.size + peer->runs_len * sizeof(trp_datagram_run_t);
    bool is_full = waiting > 0 && waiting + size > peer->session.source->rules.send_size_max;
    if (TRP_UNLIKELY(is_full)) {
        return trp_datagram_make_space(peer, size);
    }
    return TROUPE_OK;
}

/* Updates the socket's rank among the slow clients. It has one only while it is full. */
void trp_datagram_lag(trp_datagram_socket_t *udp_socket);
/* Call before refusing output for lack of memory. If the node's output limit is exceeded, flushes, evicts slow
 * clients and returns true. */
bool trp_datagram_relieve(trp_datagram_socket_t *udp_socket);
/* Drops the oldest datagrams of any peer until at most `size` bytes are queued. */
void trp_datagram_shed(trp_datagram_socket_t *udp_socket, size_t size);

/* Queues one datagram. Errors as troupe_session_send. */
troupe_err_t trp_datagram_put_parts(trp_datagram_peer_t *peer, const trp_parts_t *parts);
/* Schedules a flush at the end of the turn, or of the input batch. */
static inline void trp_datagram_schedule(trp_datagram_peer_t *peer)
{
    if (!peer->udp_socket->is_reading) {
        trp_gateway_shard_send_soon(peer->session.shard, &peer->udp_socket->flusher);
    }
}

/* ---- conflation (write.c) -------------------------------------------------------------------- */

/* Conflates an already framed message, replacing any with the same key. */
troupe_err_t trp_datagram_put_conflated(trp_datagram_peer_t *peer, uint64_t key, const trp_parts_t *parts);
/* Moves about `size` bytes of the oldest conflated frames to the queue. After EOVERLOAD the rest stay conflated. */
troupe_err_t trp_datagram_join(trp_datagram_peer_t *peer, size_t size);
/* Drops the peer's conflated frames. */
void trp_datagram_forget(trp_datagram_peer_t *peer);

#endif
