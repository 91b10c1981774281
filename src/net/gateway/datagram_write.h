/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From the sessions of a datagram door to its queue. What is sent with a key while the socket takes nothing
 * waits aside (latest.h), and joins the queue when that is empty, or before anything else that is sent.
 *
 * Thread rule: the door's dispatcher. */

#ifndef TROUPE_GATEWAY_DATAGRAM_WRITE_H
#define TROUPE_GATEWAY_DATAGRAM_WRITE_H

#include "net/gateway/datagram.h"

/* ---- a transport's (datagram_write.c, datagram_aside.c, datagram_round.c) ---------------------- */

troupe_err_t trp_datagram_put(trp_gateway_session_t *session, trp_view_t body);
troupe_err_t trp_datagram_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body);
uint32_t trp_datagram_put_round(trp_gateway_session_t *session, const trp_round_t *round);
uint64_t trp_datagram_frames(const trp_gateway_session_t *session);

/* ---- the queue (datagram_write.c) -------------------------------------------------------------- */

/* EFULL: there is no room for `size` bytes more, and `slow_client` lets none be made. */
troupe_err_t trp_datagram_make_room(trp_datagram_peer_t *peer, size_t size);

/* The same for who mostly has room. Runs count, too: datagrams may be empty. */
static inline troupe_err_t trp_datagram_check_room(trp_datagram_peer_t *peer, size_t size)
{
    size_t waiting = peer->session.output.size + peer->runs_len * sizeof(trp_datagram_run_t);
    bool is_full = waiting > 0 && waiting + size > peer->session.source->rules.send_size_max;
    return TRP_UNLIKELY(is_full) ? trp_datagram_make_room(peer, size) : TROUPE_OK;
}

/* Bytes that wait for the door's socket. */
static inline size_t trp_datagram_waiting(const trp_datagram_door_t *door)
{
    return door->queue.size + door->aside_size;
}
/* Puts the door among the laggards while its socket is full, by what waits, or takes it out. */
void trp_datagram_lag(trp_datagram_door_t *door);
/* Before something is refused, as there was no memory for it: if too much waits for all clients the kernel gets what
 * it takes, and somebody pays. False: that is not the reason. */
bool trp_datagram_relieve(trp_datagram_door_t *door);
/* Drops the oldest, whoever they are for, until no more than `size` bytes wait. */
void trp_datagram_thin(trp_datagram_door_t *door, size_t size);

/* A datagram. Errors as troupe_session_send. */
troupe_err_t trp_datagram_put_parts(trp_datagram_peer_t *peer, const trp_parts_t *parts);
/* What was put leaves at the end of the turn, or of the batch that is being read. */
static inline void trp_datagram_leave(trp_datagram_peer_t *peer)
{
    if (!peer->door->is_reading) {
        trp_front_send_soon(peer->session.front, &peer->door->outbox);
    }
}

/* ---- aside (datagram_aside.c) ------------------------------------------------------------------ */

/* Puts a frame that is wrapped already aside, or in the place of the one with its key. */
troupe_err_t trp_datagram_put_aside(trp_datagram_peer_t *peer, uint64_t key,
                                    const trp_parts_t *parts);
/* Frames join the queue, the oldest first, until `size` bytes have. EOVERLOAD: no memory; the others stay. */
troupe_err_t trp_datagram_join(trp_datagram_peer_t *peer, size_t size);
/* The same for all peers of the door, as much as leaves together. False: there is nothing, or no memory. */
bool trp_datagram_join_next(trp_datagram_door_t *door);
/* They are lost. */
void trp_datagram_forget(trp_datagram_peer_t *peer);
/* The oldest of each peer in turn are dropped, until no more than `size` bytes wait aside. */
void trp_datagram_thin_aside(trp_datagram_door_t *door, size_t size);

#endif
