/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs: how they come into the queue of a datagram socket, and go. */

#include "base/assert.h"
#include "net/gateway/udp/udp.h"

#define RUN_CLASS 0u    /* Of the pool: 64 bytes. */
#define PIECE_CLASS 10u /* 64 KiB: the largest datagram fits. An idle socket has none. */
#define PIECE_SIZE                                                                                 \
    (((size_t)1 << (TRP_POOL_BLOCK_MIN_BITS + PIECE_CLASS)) - sizeof(trp_datagram_piece_t))

_Static_assert(sizeof(trp_datagram_run_t) <= 1u << (TRP_POOL_BLOCK_MIN_BITS + RUN_CLASS),
               "a run fits its block");
_Static_assert(PIECE_SIZE >= TRP_DATAGRAM_SIZE_MAX, "a datagram fits a piece");

/* ---- pieces ---------------------------------------------------------------------------------- */

/* While too much waits for all clients, a queue gets no longer. */
static bool queue_may_grow(const trp_datagram_socket_t *udp_socket)
{
    return udp_socket->queue.run_first == NULL || !trp_gateway_shard_is_crowded(udp_socket->shard);
}

static bool piece_reserve(trp_datagram_socket_t *udp_socket, size_t size)
{
    trp_datagram_queue_t *queue = &udp_socket->queue;
    if (queue->piece != NULL && PIECE_SIZE - queue->piece->end >= size) {
        return true;
    }
    trp_datagram_piece_t *piece =
        queue_may_grow(udp_socket) ? trp_output_memory_take(&udp_socket->shard->memory, PIECE_CLASS)
                                   : NULL;
    if (piece != NULL) {
        piece->end = 0;
        piece->runs_len = 0;
        queue->piece = piece;
    }
    return piece != NULL;
}

static void piece_release(trp_datagram_socket_t *udp_socket, trp_datagram_piece_t *piece)
{
    if (piece->runs_len > 0) {
        return;
    }
    if (udp_socket->queue.piece == piece) {
        udp_socket->queue.piece = NULL;
    }
    trp_output_memory_put(&udp_socket->shard->memory, PIECE_CLASS, piece);
}

/* ---- runs ------------------------------------------------------------------------------------ */

static uint16_t run_room(const trp_datagram_piece_t *piece, size_t size)
{
    if (size == 0) { /* There is nothing to cut. */
        return 1;
    }
    size_t bytes = PIECE_SIZE - piece->end;
    bytes = bytes < TRP_DATAGRAM_SIZE_MAX ? bytes : TRP_DATAGRAM_SIZE_MAX;
    size_t len = bytes / size;
    return (uint16_t)(len < TRP_DATAGRAM_RUN_LEN ? len : TRP_DATAGRAM_RUN_LEN);
}

/* An empty run at the end of the queue, and of what the peer has in it. */
static trp_datagram_run_t *run_new(trp_datagram_peer_t *peer)
{
    trp_datagram_socket_t *udp_socket = peer->udp_socket;
    trp_datagram_queue_t *queue = &udp_socket->queue;
    trp_datagram_run_t *run =
        trp_pool_take(&udp_socket->shard->d->channel_set.pool, RUN_CLASS, false);
    if (run == NULL) {
        return NULL;
    }
    *run = (trp_datagram_run_t){.peer = peer, .before = queue->run_last};
    if (queue->run_last == NULL) {
        queue->run_first = run;
    } else {
        queue->run_last->next = run;
    }
    queue->run_last = run;
    queue->runs_len++;
    trp_peer_facts_t *own = &peer->session.peer;
    if (own->run_last == NULL) {
        own->run_first = run;
    } else {
        own->run_last->own_next = run;
    }
    own->run_last = run;
    peer->runs_len++;
    return run;
}

/* The one before it may be the last now, but the piece goes on elsewhere. */
static void queue_remove(trp_datagram_queue_t *queue, trp_datagram_run_t *run)
{
    if (run->before == NULL) {
        queue->run_first = run->next;
    } else {
        run->before->next = run->next;
        run->before->room = 0;
    }
    if (run->next == NULL) {
        queue->run_last = run->before;
    } else {
        run->next->before = run->before;
    }
    queue->runs_len--;
}

/* It is empty, and the first of its peer's. */
static void run_end(trp_datagram_run_t *run)
{
    trp_datagram_peer_t *peer = run->peer;
    trp_datagram_socket_t *udp_socket = peer->udp_socket;
    trp_peer_facts_t *own = &peer->session.peer;
    TRP_ASSERT(own->run_first == run);
    queue_remove(&udp_socket->queue, run);
    own->run_first = run->own_next;
    if (own->run_first == NULL) {
        own->run_last = NULL;
    }
    peer->runs_len--;
    if (run->is_shared) {
        trp_body_leave_output(run->body);
        trp_body_unref(run->body);
    } else {
        run->piece->runs_len--;
        piece_release(udp_socket, run->piece);
    }
    trp_pool_put(&udp_socket->shard->d->channel_set.pool, RUN_CLASS, run);
    if (TRP_UNLIKELY(peer->session.company != NULL)) {
        peer->session.company->sent(&peer->session);
    }
    trp_datagram_peer_release(peer);
}

/* ---- adding ---------------------------------------------------------------------------------- */

TRP_NOINLINE trp_datagram_run_t *trp_datagram_run_for(trp_datagram_peer_t *peer, size_t size)
{
    trp_datagram_socket_t *udp_socket = peer->udp_socket;
    trp_datagram_run_t *last = udp_socket->queue.run_last;
    if (last != NULL && last->peer == peer && last->room > 0 && size > 0 && size < last->cut) {
        last->room = 1;
        return last;
    }
    if (!piece_reserve(udp_socket, size)) {
        return NULL;
    }
    trp_datagram_piece_t *piece = udp_socket->queue.piece;
    trp_datagram_run_t *run = run_new(peer);
    if (run == NULL) {
        piece_release(udp_socket, piece);
        return NULL;
    }
    run->piece = piece;
    run->data = piece->data + piece->end;
    run->cut = (uint32_t)size;
    run->room = run_room(piece, size);
    piece->runs_len++;
    return run;
}

bool trp_datagram_run_share(trp_datagram_peer_t *peer, trp_body_t *body, const uint8_t *data,
                            size_t cut, uint32_t len)
{
    TRP_ASSERT(cut > 0 && len <= TRP_DATAGRAM_RUN_LEN && cut * len <= TRP_DATAGRAM_SIZE_MAX);
    trp_datagram_run_t *run = queue_may_grow(peer->udp_socket) ? run_new(peer) : NULL;
    if (run == NULL) {
        return false;
    }
    if (trp_body_enter_output(body)) {
        trp_output_memory_look(&peer->udp_socket->shard->memory);
    }
    run->body = trp_body_ref(body);
    run->is_shared = true;
    run->data = data;
    run->size = (uint32_t)(cut * len);
    run->cut = (uint32_t)cut;
    run->len = (uint16_t)len;
    peer->session.output.size += run->size;
    peer->udp_socket->queue.size += run->size;
    return true;
}

/* ---- taking off ------------------------------------------------------------------------------ */

/* Datagrams off its shard; returns their bytes. */
static uint32_t run_take(trp_datagram_run_t *run, uint32_t len)
{
    TRP_ASSERT(len <= run->len);
    uint32_t size = len == run->len ? run->size : len * run->cut;
    run->data += size;
    run->size -= size;
    run->len = (uint16_t)(run->len - len);
    run->peer->session.output.size -= size;
    run->peer->udp_socket->queue.size -= size;
    return size;
}

void trp_datagram_consume(trp_datagram_socket_t *udp_socket, uint32_t len, bool is_sent)
{
    trp_datagram_run_t *run = udp_socket->queue.run_first;
    trp_gateway_session_t *session = &run->peer->session;
    uint32_t size = run_take(run, len);
    if (is_sent) {
        session->bytes_out += size;
        session->output.frames_written += len;
    } else {
        session->frames_discarded += len;
        session->discarded_for = TROUPE_UNSENT_LOST;
        udp_socket->tally.drops.unsent += len;
    }
    if (run->len == 0) {
        run_end(run);
    }
}

void trp_datagram_overtake(trp_datagram_peer_t *peer)
{
    trp_datagram_run_t *run = peer->session.peer.run_first;
    (void)run_take(run, 1);
    peer->session.frames_overtaken++;
    if (run->len == 0) {
        run_end(run);
    }
}
