/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What sessions send becomes datagrams in the queue of their socket. */

#include "net/gateway/udp/write.h"

#include "base/assert.h"
#include "base/copy.h"
#include "net/gateway/output/writer.h"
#include "net/gateway/udp/amplification.h"

/* ---- room ------------------------------------------------------------------------------------ */

static bool peer_has_room(const trp_datagram_peer_t *peer, size_t size)
{
    size_t waiting = peer->session.output.size + peer->runs_len * sizeof(trp_datagram_run_t);
    return waiting == 0 || TRP_LIKELY(waiting + size <= peer->session.source->rules.send_size_max);
}

TRP_NOINLINE troupe_err_t trp_datagram_make_room(trp_datagram_peer_t *peer, size_t size)
{
    const trp_session_rules_t *rules = &peer->session.source->rules;
    trp_datagram_flush(peer->udp_socket); /* Within a turn the socket has not been asked yet. */
    if (!peer_has_room(peer, size) && rules->slow_client != TROUPE_SLOW_CLIENT_DROP_OLDEST) {
        return TROUPE_EFULL;
    }
    while (!peer_has_room(peer, size)) {
        trp_datagram_overtake(peer);
    }
    return TROUPE_OK;
}

bool trp_datagram_relieve(trp_datagram_socket_t *udp_socket)
{
    if (!trp_gateway_shard_is_crowded(udp_socket->shard)) {
        return false;
    }
    trp_datagram_flush(udp_socket);
    trp_writer_relieve(udp_socket->shard);
    return true;
}

void trp_datagram_thin(trp_datagram_socket_t *udp_socket, size_t size)
{
    while (trp_datagram_waiting(udp_socket) > size && udp_socket->queue.run_first != NULL) {
        trp_datagram_overtake(udp_socket->queue.run_first->peer);
    }
    trp_datagram_thin_aside(udp_socket, size);
    trp_datagram_lag(udp_socket);
}

void trp_datagram_lag(trp_datagram_socket_t *udp_socket)
{
    udp_socket->slow_client_rank = trp_slow_clients_place(
        &udp_socket->shard->slow_clients, TRP_SLOW_CLIENT_DOOR, &udp_socket->slow_client_link,
        udp_socket->slow_client_rank, udp_socket->is_full ? trp_datagram_waiting(udp_socket) : 0);
}

/* ---- putting --------------------------------------------------------------------------------- */

static inline bool run_takes(const trp_datagram_run_t *run, const trp_datagram_peer_t *peer,
                             size_t size)
{
    return TRP_LIKELY(run != NULL && run->peer == peer && run->room > 0 && run->cut == size);
}

/* By a datagram. Returns where that is to be written. */
static inline uint8_t *run_grow(trp_datagram_run_t *run, trp_datagram_peer_t *peer, size_t size)
{
    uint8_t *to = run->piece->data + run->piece->end;
    run->piece->end += (uint32_t)size;
    run->size += (uint32_t)size;
    run->len++;
    run->room--;
    peer->session.output.size += size;
    peer->udp_socket->queue.size += size;
    return to;
}

static inline bool peer_append(trp_datagram_peer_t *peer, const trp_parts_t *parts, size_t size)
{
    trp_datagram_run_t *run = peer->udp_socket->queue.run_last;
    if (TRP_UNLIKELY(!run_takes(run, peer, size))) {
        run = trp_datagram_run_for(peer, size);
    }
    if (TRP_UNLIKELY(run == NULL)) {
        return false;
    }
    uint8_t *to = trp_output_copy(run_grow(run, peer, size), parts->head);
    to = trp_output_copy(to, parts->body);
    (void)trp_output_copy(to, parts->tail);
    return true;
}

/* There was no memory. If too much waits for all clients somebody pays for it, who need not be this one. */
static TRP_NOINLINE troupe_err_t peer_append_late(trp_datagram_peer_t *peer,
                                                  const trp_parts_t *parts, size_t size)
{
    return trp_datagram_relieve(peer->udp_socket) && peer_append(peer, parts, size)
               ? TROUPE_OK
               : TROUPE_EOVERLOAD;
}

static inline troupe_err_t peer_put_parts(trp_datagram_peer_t *peer, const trp_parts_t *parts)
{
    size_t size = parts->head.size + parts->body.size + parts->tail.size;
    if (TRP_UNLIKELY(size > TRP_DATAGRAM_SIZE_MAX)) {
        return TROUPE_ETOOBIG;
    }
    if (TRP_UNLIKELY(!trp_amplification_allows(peer, size, 1))) {
        return TROUPE_EPERM;
    }
    troupe_err_t err = trp_datagram_check_room(peer, size);
    if (err == TROUPE_OK && TRP_UNLIKELY(!peer_append(peer, parts, size))) {
        err = peer_append_late(peer, parts, size);
    }
    if (err == TROUPE_OK) {
        trp_amplification_spend(peer, size, 1);
    }
    return err;
}

troupe_err_t trp_datagram_put_parts(trp_datagram_peer_t *peer, const trp_parts_t *parts)
{
    return peer_put_parts(peer, parts);
}

static TRP_NOINLINE troupe_err_t peer_put_framed(trp_datagram_peer_t *peer, trp_view_t body)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    trp_parts_t parts = {.body = body};
    size_t head_size = 0;
    troupe_err_t err =
        trp_framer_wrap(&peer->session.source->framer, body, head, &head_size, &parts.tail);
    parts.head = trp_view_make(head, head_size);
    return err == TROUPE_OK ? peer_put_parts(peer, &parts) : err;
}

/* Mostly a datagram is a frame: nothing goes before or behind the body, and the compiler knows. */
static inline troupe_err_t peer_put(trp_datagram_peer_t *peer, trp_view_t body)
{
    const trp_framer_t *framer = &peer->session.source->framer;
    const trp_parts_t parts = {.body = body};
    if (TRP_UNLIKELY(peer->udp_socket == NULL)) {
        return TROUPE_ESTOPPED;
    }
    if (framer->kind != TROUPE_FRAMING_NONE) {
        return peer_put_framed(peer, body);
    }
    return body.size <= framer->frame_size_max ? peer_put_parts(peer, &parts) : TROUPE_ETOOBIG;
}

/* What was sent before comes first: to the audiences that the session is in, and with keys. */
static TRP_NOINLINE troupe_err_t peer_settle(trp_datagram_peer_t *peer)
{
    if (peer->session.company != NULL) {
        peer->session.company->settle(&peer->session);
    }
    return trp_datagram_join(peer, SIZE_MAX);
}

static TRP_NOINLINE troupe_err_t session_put_any(trp_gateway_session_t *session, trp_view_t body)
{
    trp_datagram_peer_t *peer = trp_datagram_peer_of(session);
    troupe_err_t err = TROUPE_OK;
    if (TRP_UNLIKELY(session->latest != NULL || session->company != NULL)) {
        err = peer_settle(peer);
    }
    if (TRP_LIKELY(err == TROUPE_OK)) {
        err = peer_put(peer, body);
    }
    if (TRP_UNLIKELY(err != TROUPE_OK)) {
        session->frames_refused++;
        return err;
    }
    session->frames_out++;
    trp_datagram_leave(peer);
    return TROUPE_OK;
}

/* Most answers are short, as long as the one before, and join its run while the socket reads. That takes no call. */
troupe_err_t trp_datagram_put(trp_gateway_session_t *session, trp_view_t body)
{
    trp_datagram_peer_t *peer = trp_datagram_peer_of(session);
    if (TRP_UNLIKELY(body.size > TRP_COPY_SHORT_MAX || session->latest != NULL ||
                     session->company != NULL || peer->udp_socket == NULL ||
                     !peer->udp_socket->is_reading)) {
        return session_put_any(session, body);
    }
    const trp_framer_t *framer = &session->source->framer;
    trp_datagram_run_t *run = peer->udp_socket->queue.run_last;
    if (TRP_UNLIKELY(framer->kind != TROUPE_FRAMING_NONE || body.size > framer->frame_size_max ||
                     !run_takes(run, peer, body.size) || !peer_has_room(peer, body.size) ||
                     !trp_amplification_covers(peer, body.size, 1))) {
        return session_put_any(session, body);
    }
    trp_amplification_spend(peer, body.size, 1);
    session->frames_out++;
    trp_copy_short(run_grow(run, peer, body.size), body.data, body.size);
    return TROUPE_OK;
}

/* ---- counting -------------------------------------------------------------------------------- */

uint64_t trp_datagram_frames(const trp_gateway_session_t *session)
{
    uint64_t frames = trp_conflation_len(session->latest);
    for (const trp_datagram_run_t *run = session->peer.run_first; run != NULL;
         run = run->own_next) {
        frames += run->len;
    }
    return frames;
}
