/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From the sessions of a datagram socket to its queue. What is sent with a key while the socket takes nothing
 * waits aside (output/conflation.h), and joins the queue when that is empty, or before anything else that is sent.
 *
 * Thread rule: the socket's dispatcher. */

#ifndef TROUPE_GATEWAY_UDP_WRITE_H
#define TROUPE_GATEWAY_UDP_WRITE_H

#include "net/gateway/udp/udp.h"

/* ---- a transport's (write.c, conflation.c, broadcast.c) -------------------------------------- */

troupe_err_t trp_datagram_put(trp_gateway_session_t *session, trp_view_t body);
troupe_err_t trp_datagram_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
uint32_t trp_datagram_put_round(trp_gateway_session_t *session, const trp_batch_t *round);
uint64_t trp_datagram_frames(const trp_gateway_session_t *session);

/* ---- the queue (write.c) -------------------------------------------------------------- */

/* EFULL: there is no room for `size` bytes more, and `slow_client` lets none be made. */
troupe_err_t trp_datagram_make_space(trp_datagram_peer_t *peer, size_t size);

/* The same with an inline fast path. Runs count too, because datagrams may be empty. */
static inline troupe_err_t trp_datagram_check_space(trp_datagram_peer_t *peer, size_t size)
{
    size_t waiting = peer->session.output.size + peer->runs_len * sizeof(trp_datagram_run_t);
    bool is_full = waiting > 0 && waiting + size > peer->session.source->rules.send_size_max;
    return TRP_UNLIKELY(is_full) ? trp_datagram_make_space(peer, size) : TROUPE_OK;
}

/* Puts the socket among the slow clients while it is full, by what waits, or takes it out. */
void trp_datagram_lag(trp_datagram_socket_t *udp_socket);
/* Before something is refused, as there was no memory for it: if too much waits for all clients the kernel gets what
 * it takes, and somebody pays. False: that is not the reason. */
bool trp_datagram_relieve(trp_datagram_socket_t *udp_socket);
/* Drops the oldest, whoever they are for, until no more than `size` bytes wait. */
void trp_datagram_thin(trp_datagram_socket_t *udp_socket, size_t size);

/* A datagram. Errors as troupe_session_send. */
troupe_err_t trp_datagram_put_parts(trp_datagram_peer_t *peer, const trp_parts_t *parts);
/* Schedules a flush at the end of the turn, or of the input batch. */
static inline void trp_datagram_leave(trp_datagram_peer_t *peer)
{
    if (!peer->udp_socket->is_reading) {
        trp_gateway_shard_send_soon(peer->session.shard, &peer->udp_socket->outbox);
    }
}

/* ---- aside (conflation.c) ------------------------------------------------------------------ */

/* Puts a frame that is wrapped already aside, or in the place of the one with its key. */
troupe_err_t trp_datagram_put_aside(trp_datagram_peer_t *peer, uint64_t key,
                                    const trp_parts_t *parts);
/* Frames join the queue, the oldest first, until `size` bytes have. EOVERLOAD: no memory; the others stay. */
troupe_err_t trp_datagram_join(trp_datagram_peer_t *peer, size_t size);
/* The same for all peers of the socket, as much as leaves together. False: there is nothing, or no memory. */
bool trp_datagram_join_next(trp_datagram_socket_t *udp_socket);
/* Drops the peer's conflated frames. */
void trp_datagram_forget(trp_datagram_peer_t *peer);
/* The oldest of each peer in turn are dropped, until no more than `size` bytes wait aside. */
void trp_datagram_thin_aside(trp_datagram_socket_t *udp_socket, size_t size);

#endif
