/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Conflates keyed datagrams while the socket is full. */

#include "base/assert.h"
#include "gateway/limits.h"
#include "gateway/udp/amplification.h"
#include "gateway/udp/write.h"

static size_t conflated_size(const trp_datagram_peer_t *peer)
{
    return peer->session.conflation != NULL ? peer->session.conflation->size : 0;
}

/* Updates the socket after frames were removed. `before` is the peer's previous conflated size. */
static void conflated_shrink(trp_datagram_peer_t *peer, size_t before)
{
    peer->udp_socket->conflated_size -= before - conflated_size(peer);
    if (peer->session.conflation == NULL &&
        trp_list_is_linked(&peer->session.peer.conflated_link)) {
        trp_list_remove(&peer->session.peer.conflated_link);
    }
}

/* ---- joining --------------------------------------------------------------------------------- */

troupe_err_t trp_datagram_join(trp_datagram_peer_t *peer, size_t size)
{
    trp_gateway_session_t *session = &peer->session;
    const size_t before = conflated_size(peer);
    troupe_err_t err = TROUPE_OK;
    if (session->conflation == NULL) { /* `udp_socket` may be NULL. */
        return TROUPE_OK;
    }
    while (session->conflation != NULL && before - conflated_size(peer) < size) {
        const trp_piece_t *next = session->conflation->first;
        if (!trp_datagram_run_share(peer, next->body, next->bytes, next->end, 1)) {
            err = TROUPE_EOVERLOAD;
            break;
        }
        trp_output_release(&session->shard->memory, trp_conflation_take(&session->conflation));
    }
    conflated_shrink(peer, before);
    return err;
}

bool trp_datagram_join_next(trp_datagram_socket_t *udp_socket)
{
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && udp_socket->queue.runs_len < TRP_DATAGRAM_OUT_LEN &&
           !trp_list_is_empty(&udp_socket->conflated)) {
        trp_node_link_t *link = trp_list_pop_front(&udp_socket->conflated);
        trp_list_push_back(&udp_socket->conflated, link); /* Round robin. */
        err = trp_datagram_join(
            TRP_CONTAINER_OF(link, trp_datagram_peer_t, session.peer.conflated_link),
            TRP_GATEWAY_LATEST_SIZE);
    }
    if (err != TROUPE_OK && udp_socket->queue.run_first == NULL) {
        udp_socket->is_full = true;
        trp_datagram_socket_pause(udp_socket);
    }
    return udp_socket->queue.run_first != NULL;
}

void trp_datagram_forget(trp_datagram_peer_t *peer)
{
    trp_gateway_session_t *session = &peer->session;
    const size_t before = conflated_size(peer);
    uint64_t frames = trp_conflation_clear(&session->conflation, &session->shard->memory);
    if (frames > 0) {
        session->frames_discarded += frames;
        session->discarded_for = TROUPE_UNSENT_LOST;
        peer->udp_socket->tally.drops.unsent += frames;
        conflated_shrink(peer, before);
    }
}

void trp_datagram_shed_conflated(trp_datagram_socket_t *udp_socket, size_t size)
{
    while (udp_socket->conflated_size > size) {
        trp_node_link_t *link = trp_list_pop_front(&udp_socket->conflated);
        TRP_ASSERT(link != NULL);
        trp_list_push_back(&udp_socket->conflated, link);
        trp_datagram_peer_t *peer =
            TRP_CONTAINER_OF(link, trp_datagram_peer_t, session.peer.conflated_link);
        const size_t before = conflated_size(peer);
        trp_output_release(&udp_socket->shard->memory,
                           trp_conflation_take(&peer->session.conflation));
        peer->session.frames_overtaken++;
        conflated_shrink(peer, before);
    }
}

/* ---- putting --------------------------------------------------------------------------------- */

/* Makes space to replace `before` bytes by `size`. With DROP_OLDEST, conflated frames join the queue so that they
 * can be dropped too. */
static troupe_err_t peer_make_space(trp_datagram_peer_t *peer, size_t size, size_t before)
{
    const trp_session_rules_t *rules = &peer->session.source->rules;
    size_t waiting =
        trp_gateway_session_waiting(&peer->session) + peer->runs_len * sizeof(trp_datagram_run_t);
    if (size <= before || waiting == 0 || waiting - before + size <= rules->send_size_max) {
        return TROUPE_OK;
    }
    TROUPE_TRY(rules->slow_client == TROUPE_SLOW_CLIENT_DROP_OLDEST
                   ? trp_datagram_join(peer, SIZE_MAX)
                   : TROUPE_EFULL);
    return trp_datagram_make_space(peer, size);
}

troupe_err_t trp_datagram_put_conflated(trp_datagram_peer_t *peer, uint64_t key,
                                        const trp_parts_t *parts)
{
    trp_gateway_session_t *session = &peer->session;
    trp_gateway_shard_t *shard = session->shard;
    size_t size = parts->head.size + parts->body.size + parts->tail.size;
    size_t before = trp_conflation_size(session->conflation, key);
    TRP_ASSERT(size > 0);
    if (size > TRP_DATAGRAM_SIZE_MAX) {
        return TROUPE_ETOOBIG;
    }
    if (!trp_amplification_allows(peer, size, 1)) {
        return TROUPE_EPERM;
    }
    if (before == 0 && trp_datagram_relieve(peer->udp_socket) &&
        trp_gateway_shard_is_over_limit(shard)) {
        return TROUPE_EOVERLOAD;
    }
    TROUPE_TRY(peer_make_space(peer, size, before));
    before = trp_conflation_size(session->conflation, key); /* It may have joined the queue. */
    const size_t waiting = conflated_size(peer);
    troupe_err_t err =
        trp_conflation_put(&session->conflation, &shard->memory, &shard->d->random, key, parts);
    peer->udp_socket->conflated_size +=
        conflated_size(peer) - waiting; /* Wraps to the right sum. */
    if (err == TROUPE_OK && !trp_list_is_linked(&session->peer.conflated_link)) {
        trp_list_push_back(&peer->udp_socket->conflated, &session->peer.conflated_link);
    }
    if (err == TROUPE_OK) {
        trp_amplification_spend(peer, size, 1); /* A replaced frame is not refunded. */
        session->frames_replaced += before > 0 ? 1 : 0;
    }
    return err;
}

static troupe_err_t peer_put_latest(trp_datagram_peer_t *peer, uint64_t key, trp_view_t body)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t head_size = 0;
    trp_parts_t parts = {.body = body};
    troupe_err_t err =
        trp_framer_wrap(&peer->session.source->framer, body, head, &head_size, &parts.tail);
    parts.head = trp_view_make(head, head_size);
    TROUPE_TRY(err);
    return trp_datagram_put_conflated(peer, key, &parts);
}

/* Empty datagrams are never conflated. */
troupe_err_t trp_datagram_put_latest(trp_gateway_session_t *session, uint64_t key, trp_view_t body)
{
    trp_datagram_peer_t *peer = trp_datagram_peer_of(session);
    if (peer->udp_socket == NULL || !peer->udp_socket->is_full || body.size == 0) {
        return trp_datagram_put(session, body);
    }
    if (session->output_hooks != NULL) {
        session->output_hooks->settle(session);
    }
    troupe_err_t err = peer_put_latest(peer, key, body);
    if (err == TROUPE_OK) {
        session->frames_out++;
    } else {
        session->frames_refused++;
    }
    return err;
}
