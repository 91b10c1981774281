/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Negotiates, opens, uses and gives up direct lanes. */

#include "net/link/direct/direct.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actor/api/memory.h"
#include "base/address.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"
#include "net/link/direct/lane.h"
#include "net/link/events.h"
#include "net/link/socket/socket.h"

#define DIRECT_PENDING_MAX 32u        /* Accepted connections that have shown no key. */
#define DIRECT_ACCEPTS_MAX 8u         /* For each event, so that handshakes run in between. */
#define DIRECT_ACCEPT_PAUSE_MS 100u   /* After accept has failed, as it does without descriptors. */
#define DIRECT_OPENING_SIZE_MAX 8192u /* Bytes that a lane may receive, apart from frames. */
#define DIRECT_RETRY_MIN_MS 250u      /* The delay doubles with each failure in a row. */
#define DIRECT_DOUBLINGS_MAX 8u
#define DIRECT_RETRY_MAX_NS trp_clock_from_ms(DIRECT_RETRY_MIN_MS << DIRECT_DOUBLINGS_MAX)
/* The failure in a row that is logged as a warning. The first one is normal when a peer stops. */
#define DIRECT_FAILURE_LOGGED 2u
/* Bytes that one call writes, so that a long queue delays neither other peers nor a dispatcher. */
#define DIRECT_WRITE_BUDGET ((size_t)512 * 1024)

static const struct {
    uint64_t capability;
    uint16_t ask, offer;
} direct_streams[TRP_LANE_LEN] = {
    [TRP_LANE_CONTROL] = {TRP_LINK_CAP_DIRECT_CONTROL, TRP_DIRECT_ASK_CONTROL,
                          TRP_DIRECT_OFFER_CONTROL},
    [TRP_LANE_ORDINARY] = {TRP_LINK_CAP_DIRECT, TRP_DIRECT_ASK, TRP_DIRECT_OFFER},
    [TRP_LANE_BULK] = {TRP_LINK_CAP_DIRECT_BULK, TRP_DIRECT_ASK_BULK, TRP_DIRECT_OFFER_BULK},
};

static void direct_send_control(trp_peer_t *peer, const trp_direct_note_t *note)
{
    uint8_t frame[TRP_WIRE_DIRECT_SIZE];
    trp_wire_put_direct(frame, note);
    (void)trp_socket_send(&peer->session.conn->lanes[TRP_LANE_CONTROL], frame, sizeof(frame));
}

static bool direct_is_carrying(trp_peer_t *peer, trp_lane_t stream)
{
    const trp_direct_lane_t *lane = trp_direct_of(peer, stream)->out;
    return lane != NULL && lane->is_carrying;
}

/* The clock of a data lane's stall timeout. */
static uint64_t *direct_credit_ns(trp_peer_t *peer, trp_lane_t stream)
{
    return &peer->session.credit_ns[stream == TRP_LANE_BULK ? TRP_PARK_BULK : TRP_PARK_FRAMES];
}

/* ---- ending a lane --------------------------------------------------------------------------- */

static void direct_set_used(trp_direct_lane_t *lane, bool is_used)
{
    trp_peer_t *peer = lane->peer;
    trp_direct_of(peer, lane->stream)->is_used = is_used;
    atomic_store_explicit(&peer->stats.is_direct, peer->session.direct.is_used,
                          memory_order_relaxed);
}

static void direct_resume_sending(trp_link_t *link, trp_peer_t *peer)
{
    trp_list_unlink(&peer->transmit);
    trp_list_push_back(&link->transmit, &peer->transmit);
}

static void direct_close_lane(trp_link_t *link, trp_direct_lane_t *lane)
{
    if (lane == NULL) {
        return;
    }
    if (lane->peer == NULL) {
        link->direct->pending_len--;
    } else if (lane->is_outbound) {
        trp_direct_of(lane->peer, lane->stream)->out = NULL;
        direct_set_used(lane, false);
    } else {
        trp_direct_of(lane->peer, lane->stream)->in = NULL;
    }
    trp_timer_cancel(link, &lane->deadline);
    trp_lane_close(link, lane);
}

static void direct_retry_later(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream,
                               const char *problem)
{
    trp_direct_session_t *own = trp_direct_of(peer, stream);
    const uint64_t doublings = trp_min(own->failures++, DIRECT_DOUBLINGS_MAX);
    own->ask_ns = link->now + (trp_clock_from_ms(DIRECT_RETRY_MIN_MS) << doublings);
    if (own->failures == DIRECT_FAILURE_LOGGED) {
        const char *address = peer->session.conn->target;
        TRP_LINK_WARN(link, "link.direct.failed", address, "address=%s port=%u text=%s", address,
                      (unsigned)own->port, problem);
    }
}

/* Closes a lane that has failed. The frames of an outbound lane return to ZeroMQ. */
static void direct_fail(trp_link_t *link, trp_direct_lane_t *lane, const char *problem)
{
    trp_peer_t *peer = lane->peer;
    if (lane->is_outbound && lane->is_open) {
        trp_direct_session_t *own = trp_direct_of(peer, lane->stream);
        own->failures = link->now - lane->opened_ns < DIRECT_RETRY_MAX_NS ? own->failures : 0;
        own->must_repeat = lane->is_carrying;
        if (lane->stream == TRP_LANE_BULK && own->must_repeat) {
            direct_send_control(peer, &(trp_direct_note_t){.step = TRP_DIRECT_CLOSE_BULK});
        }
        if (lane->stream != TRP_LANE_CONTROL) {
            /* A stall drops messages, so ZeroMQ gets at least half of the stall timeout. */
            uint64_t *credit_ns = direct_credit_ns(peer, lane->stream);
            *credit_ns = link->now - trp_min(link->now - *credit_ns, link->stall_ns / 2);
        }
        trp_counter_add(&peer->stats.direct_fallbacks, 1);
        direct_resume_sending(link, peer);
    }
    if (lane->is_outbound) {
        direct_retry_later(link, peer, lane->stream, problem);
    }
    direct_close_lane(link, lane);
}

static void direct_on_deadline(trp_link_t *link, void *owner)
{
    direct_fail(link, owner, "the port does not answer");
}

static trp_direct_session_t *direct_offered(trp_peer_t *peer)
{
    return trp_direct_of(peer, peer->session.offered);
}

static void direct_end_offer(trp_direct_session_t *own)
{
    own->offer_end_ns = 0;
    explicit_bzero(own->key, sizeof(own->key));
}

void trp_direct_end_session(trp_link_t *link, trp_peer_t *peer)
{
    for (trp_lane_t stream = 0; stream < TRP_LANE_LEN; stream++) {
        direct_close_lane(link, trp_direct_of(peer, stream)->out);
        direct_close_lane(link, trp_direct_of(peer, stream)->in);
    }
    direct_end_offer(direct_offered(peer));
}

void trp_direct_free_closed(trp_link_t *link)
{
    trp_node_link_t *at = NULL;
    while (link->direct != NULL && (at = trp_list_pop_front(&link->direct->closed)) != NULL) {
        trp_free(TRP_CONTAINER_OF(at, trp_direct_lane_t, link));
    }
}

/* ---- frames ---------------------------------------------------------------------------------- */

int trp_direct_path_fd(trp_peer_t *peer, trp_lane_t stream)
{
    return direct_is_carrying(peer, stream) ? trp_direct_of(peer, stream)->out->tcp.fd
                                            : peer->session.conn->lanes[stream].fd;
}

void trp_direct_write(trp_link_t *link, trp_direct_lane_t *lane)
{
    trp_tcp_t *tcp = &lane->tcp;
    const trp_retransmit_t *stream = trp_peer_stream(lane->peer, lane->stream);
    const trp_frame_t *frame = lane->written > stream->acked ? lane->last->next : stream->first;
    trp_tcp_flush(tcp);
    for (size_t size = 0; frame != stream->unsent && size < DIRECT_WRITE_BUDGET &&
                          tcp->backlog.size == 0 && tcp->problem == NULL;
         frame = frame->next) {
        trp_lane_write(lane, frame->data, frame->size);
        lane->last = frame;
        lane->written = frame->sequence + trp_frame_len(frame);
        size += frame->size;
    }
    if (tcp->output_size > 0) {
        trp_tcp_flush(tcp);
    }
    trp_lane_charge(link, lane);
    trp_lane_await_space(link, lane,
                         frame != stream->unsent || tcp->backlog.size > 0 || tcp->problem != NULL);
}

/* So much of a chunk is written or read at a time. Small messages wait meanwhile, so beside them it is one TLS record. */
static size_t direct_piece_size(const trp_link_t *link)
{
    return trp_link_chunks_must_yield(link) ? TRP_LINK_CHUNK_SIZE / 4 : TRP_LINK_CHUNK_SIZE;
}

/* Returns whether the lane is idle. Otherwise the link thread goes on, after it has served the other lanes. */
static bool direct_write_chunk(trp_link_t *link, trp_direct_lane_t *lane)
{
    const bool is_busy = trp_lane_write_chunk(lane, direct_piece_size(link));
    trp_lane_charge(link, lane);
    trp_lane_await_space(link, lane, is_busy || lane->tcp.problem != NULL);
    return !lane->awaits_space;
}

bool trp_direct_flush_chunks(trp_link_t *link, trp_peer_t *peer)
{
    const trp_session_t *session = &peer->session;
    trp_direct_lane_t *lane = session->direct_bulk.out;
    if (!session->direct_bulk.is_used) {
        return !session->direct_bulk.must_repeat;
    }
    return (lane->is_carrying || session->bulk_sent == session->bulk_released) &&
           direct_write_chunk(link, lane);
}

void trp_direct_send_chunk(trp_link_t *link, trp_peer_t *peer, const trp_chunk_t *chunk,
                           const trp_bulk_out_t *out, uint32_t size)
{
    trp_direct_lane_t *lane = peer->session.direct_bulk.out;
    zmq_msg_t bytes;
    lane->is_carrying = true;
    if (trp_socket_init_chunk(&bytes, out, (size_t)chunk->offset, size)) {
        trp_lane_begin_chunk(lane, chunk, &bytes);
    } else {
        trp_tcp_fail(&lane->tcp, TRP_TCP_NO_MEMORY);
    }
    (void)direct_write_chunk(link, lane);
}

static void direct_take(trp_link_t *link, trp_direct_lane_t *lane, zmq_msg_t *message,
                        trp_direct_frame_fn on_frame)
{
    if (lane->stream != TRP_LANE_BULK) {
        on_frame(link, lane->peer, lane->stream, message, NULL);
    } else if (zmq_msg_size(&lane->chunk) == 0) {
        (void)zmq_msg_move(&lane->chunk, message);
        lane->parser.size_max = TRP_LINK_LARGE_CHUNK_SIZE;
    } else {
        zmq_msg_t frame; /* The handler may close the lane. */
        (void)zmq_msg_init(&frame);
        (void)zmq_msg_move(&frame, &lane->chunk);
        lane->parser.size_max = TRP_ZMTP_SHORT_SIZE_MAX;
        on_frame(link, lane->peer, lane->stream, &frame, message);
        (void)zmq_msg_close(&frame);
    }
}

static size_t direct_read_lane(trp_link_t *link, trp_direct_lane_t *lane, size_t budget,
                               trp_direct_frame_fn on_frame)
{
    const uint64_t before = lane->tcp.received;
    zmq_msg_t frame;
    (void)zmq_msg_init(&frame);
    lane->tcp.received_end = before + budget;
    while (trp_lane_read(lane, &frame)) {
        direct_take(link, lane, &frame, on_frame);
    }
    (void)zmq_msg_close(&frame);
    if (lane->tcp.problem == NULL) {
        trp_tcp_flush(&lane->tcp); /* TLS may have answered. */
        trp_lane_charge(link, lane);
        /* Only a lane with traffic follows a new reader, so a change costs the same with any number of peers. */
        trp_lane_share(link, lane);
    }
    if (lane->tcp.problem != NULL && lane->tcp.fd >= 0) {
        direct_close_lane(link, lane);
    }
    return (size_t)(lane->tcp.received - before);
}

size_t trp_direct_read(trp_link_t *link, size_t budget, trp_direct_frame_fn on_frame)
{
    struct epoll_event events[TRP_LINK_POLL_MAX];
    const int len = epoll_wait(link->direct->ready_fd, events, TRP_LINK_POLL_MAX, 0);
    bool has_more = len == TRP_LINK_POLL_MAX;
    size_t taken = 0;
    for (int i = 0; i < len; i++) {
        if (events[i].data.ptr == NULL) {
            link->is_router_drained = false;
            continue;
        }
        trp_direct_lane_t *lane = events[i].data.ptr;
        const size_t share =
            (lane->stream == TRP_LANE_BULK ? direct_piece_size(link) : budget) / (size_t)len;
        const size_t size = direct_read_lane(link, lane, share, on_frame);
        has_more = has_more || size >= share;
        taken += size;
    }
    return has_more ? budget : taken;
}

/* ---- negotiating ----------------------------------------------------------------------------- */

static bool direct_is_opening(const trp_direct_session_t *own)
{
    return own->is_asked || (own->out != NULL && !own->is_used);
}

/* An ASK ends the previous offer, so only the ordinary stream may ask while another needs its offer. */
static bool direct_may_ask(const trp_session_t *session, trp_lane_t stream)
{
    if (stream == TRP_LANE_CONTROL) {
        return session->direct.is_used && !direct_is_opening(&session->direct_bulk);
    }
    return stream == TRP_LANE_ORDINARY ||
           (session->direct.is_used && !direct_is_opening(&session->direct_control));
}

void trp_direct_ask(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream)
{
    trp_direct_session_t *own = trp_direct_of(peer, stream);
    if (link->direct != NULL && own->out == NULL && link->now >= own->ask_ns &&
        trp_peer_can(peer, direct_streams[stream].capability) &&
        direct_may_ask(&peer->session, stream)) {
        own->is_asked = true;
        own->ask_ns = link->now + DIRECT_RETRY_MAX_NS;
        direct_send_control(peer, &(trp_direct_note_t){.step = direct_streams[stream].ask});
    }
}

void trp_direct_check(trp_link_t *link, trp_peer_t *peer)
{
    trp_direct_ask(link, peer, TRP_LANE_ORDINARY);
    for (trp_lane_t stream = TRP_LANE_ORDINARY; stream < TRP_LANE_LEN; stream++) {
        if (direct_is_carrying(peer, stream) &&
            peer->silence.lanes[stream].silent_ns > link->silent_ns / 2) {
            /* ZeroMQ gets its chance before the silence ends the session. */
            direct_fail(link, trp_direct_of(peer, stream)->out, "the peer receives nothing on it");
        }
    }
    trp_direct_session_t *control = &peer->session.direct_control;
    const uint64_t before = control->awaited;
    const bool is_awaited =
        control->is_used && peer->control.sent_weight > 0 && !peer->session.keeps_control;
    control->awaited = is_awaited ? peer->control.acked + 1 : 0;
    if (before != 0 && before == control->awaited) {
        direct_fail(link, control->out, "the peer acknowledges nothing on it");
    }
}

void trp_direct_check_stall(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream)
{
    const trp_session_t *session = &peer->session;
    /* If the peer has received everything, only its actors are slow. */
    const bool is_awaited = stream == TRP_LANE_BULK ? trp_session_awaits_chunks(session)
                                                    : peer->ordinary.sent_weight > 0;
    if (direct_is_carrying(peer, stream) && is_awaited &&
        link->now - *direct_credit_ns(peer, stream) >= link->stall_ns / 2) {
        direct_fail(link, trp_direct_of(peer, stream)->out, "the peer receives nothing on it");
    }
}

static void direct_offer(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream)
{
    trp_direct_session_t *own = trp_direct_of(peer, stream);
    direct_end_offer(direct_offered(peer));
    if (trp_random_system(own->key, sizeof(own->key)) != TROUPE_OK) {
        return; /* The peer will ask again. */
    }
    direct_close_lane(link, own->in);
    peer->session.offered = stream;
    own->has_offered = true;
    own->offer_end_ns = link->now + link->unverified_peer_ns;
    link->direct->offers_end_ns = own->offer_end_ns;
    direct_send_control(peer, &(trp_direct_note_t){.step = direct_streams[stream].offer,
                                                   .port = link->direct->port,
                                                   .number = peer->next_ordinary,
                                                   .key = own->key});
}

static trp_direct_lane_t *direct_begin_lane(trp_link_t *link, int fd, const uint8_t *key)
{
    trp_direct_lane_t *lane = fd >= 0 ? trp_lane_open(link, fd, key) : NULL;
    if (lane != NULL) {
        trp_timer_init(&lane->deadline, direct_on_deadline, lane);
        trp_timer_set(link, &lane->deadline, link->unverified_peer_ns);
    }
    return lane;
}

static troupe_err_t direct_on_offer(trp_link_t *link, trp_peer_t *peer, trp_lane_t stream,
                                    const trp_direct_note_t *note)
{
    trp_direct_session_t *own = trp_direct_of(peer, stream);
    if (!own->is_asked) {
        return TROUPE_EPROTOCOL;
    }
    own->is_asked = false;
    own->port = note->port;
    own->out =
        direct_begin_lane(link, trp_tcp_connect(peer->session.conn->target, note->port), note->key);
    if (own->out != NULL) {
        own->out->peer = peer;
        own->out->stream = stream;
    } else {
        direct_retry_later(link, peer, stream, "no connection can be made");
    }
    return TROUPE_OK;
}

static void direct_on_close(trp_link_t *link, trp_peer_t *peer)
{
    const uint64_t received = peer->session.chunk_bytes + peer->late.kept + peer->waiting.size;
    direct_close_lane(link, peer->session.direct_bulk.in);
    direct_send_control(peer,
                        &(trp_direct_note_t){.step = TRP_DIRECT_CLOSED_BULK, .number = received});
}

static troupe_err_t direct_on_closed(trp_link_t *link, trp_peer_t *peer, uint64_t received)
{
    trp_session_t *session = &peer->session;
    if (!session->direct_bulk.must_repeat || received < session->bulk_released ||
        received > session->bulk_sent) {
        return TROUPE_EPROTOCOL;
    }
    if (received < session->bulk_sent) {
        session->bulk_sent = received; /* No credit will come for the lost chunks. */
        trp_bulk_queue_repeat_chunks(&peer->bulk_out);
    }
    session->direct_bulk.must_repeat = false;
    session->conn->lanes[TRP_LANE_BULK].steps++; /* The lane's silence begins anew. */
    direct_resume_sending(link, peer);
    return TROUPE_OK;
}

troupe_err_t trp_direct_on_control(trp_link_t *link, trp_peer_t *peer,
                                   const trp_direct_note_t *note)
{
    if (link->direct == NULL) {
        return TROUPE_EPROTOCOL;
    }
    for (trp_lane_t stream = 0; stream < TRP_LANE_LEN; stream++) {
        if (note->step == direct_streams[stream].ask) {
            direct_offer(link, peer, stream);
            return TROUPE_OK;
        }
        if (note->step == direct_streams[stream].offer) {
            return direct_on_offer(link, peer, stream, note);
        }
    }
    if (note->step == TRP_DIRECT_CLOSE_BULK) {
        direct_on_close(link, peer);
        return TROUPE_OK;
    }
    return note->step == TRP_DIRECT_CLOSED_BULK ? direct_on_closed(link, peer, note->number)
                                                : TROUPE_EPROTOCOL;
}

/* ---- opening a lane -------------------------------------------------------------------------- */

/* Returns the peer if it has a valid offer, or NULL. The peer's session keeps it alive. */
static trp_peer_t *direct_find_offer(trp_link_t *link, uint64_t uid)
{
    trp_peer_t *peer = trp_link_peer_table_find(&link->registry, uid);
    trp_peer_t *found =
        peer != NULL && link->now < direct_offered(peer)->offer_end_ns ? peer : NULL;
    trp_peer_unref(&peer);
    return found;
}

static bool direct_find_key(void *link, uint64_t uid, uint8_t ret_key[TRP_LINK_DIRECT_KEY_SIZE])
{
    trp_peer_t *peer = direct_find_offer(link, uid);
    if (peer != NULL) {
        memcpy(ret_key, direct_offered(peer)->key, TRP_LINK_DIRECT_KEY_SIZE);
    }
    return peer != NULL;
}

/* The time taken does not depend on the bytes. */
static bool direct_is_same_key(const uint8_t *a, const uint8_t *b)
{
    volatile uint8_t difference = 0;
    for (size_t i = 0; i < TRP_LINK_DIRECT_KEY_SIZE; i++) {
        difference |= a[i] ^ b[i];
    }
    return difference == 0;
}

static void direct_introduce(const trp_link_t *link, trp_direct_lane_t *lane)
{
    uint8_t frame[TRP_WIRE_DIRECT_SIZE];
    const trp_direct_note_t note = {.step = lane->is_outbound ? TRP_DIRECT_OPEN : TRP_DIRECT_ACCEPT,
                                    .number = link->options.uid,
                                    .key = lane->is_outbound ? lane->key : NULL};
    trp_wire_put_direct(frame, &note);
    trp_lane_write(lane, frame, sizeof(frame));
}

static bool direct_on_open(trp_link_t *link, trp_direct_lane_t *lane, const trp_direct_note_t *note)
{
    trp_peer_t *peer = direct_find_offer(link, note->number);
    if (note->step != TRP_DIRECT_OPEN || peer == NULL ||
        !direct_is_same_key(note->key, direct_offered(peer)->key)) {
        return false;
    }
    direct_end_offer(direct_offered(peer));
    lane->stream = peer->session.offered;
    trp_direct_of(peer, lane->stream)->in = lane;
    lane->peer = peer;
    if (lane->stream != TRP_LANE_BULK) {
        lane->parser.size_max = TRP_LINK_FRAME_SIZE_MAX;
    }
    trp_list_remove(&lane->link);
    link->direct->pending_len--;
    trp_lane_charge(link, lane);
    direct_introduce(link, lane);
    return true;
}

static bool direct_on_accept(trp_link_t *link, trp_direct_lane_t *lane,
                             const trp_direct_note_t *note)
{
    trp_peer_t *peer = lane->peer;
    if (note->step != TRP_DIRECT_ACCEPT || note->number != peer->uid) {
        return false;
    }
    trp_direct_session_t *own = trp_direct_of(peer, lane->stream);
    own->must_repeat = false;
    own->awaited = 0; /* The lane's silence begins anew. */
    if (lane->stream == TRP_LANE_ORDINARY) {
        peer->session.conn->lanes[TRP_LANE_ORDINARY].steps++;
        trp_list_unlink(&peer->session.conn->lanes[TRP_LANE_ORDINARY].queued);
        direct_resume_sending(link, peer);
    }
    lane->is_carrying = lane->stream != TRP_LANE_BULK;
    direct_set_used(lane, true);
    return true;
}

/* Reads a lane on which no frames may arrive. Each end sends a single message to open it. */
static void direct_read_opening(trp_link_t *link, trp_direct_lane_t *lane)
{
    zmq_msg_t message;
    (void)zmq_msg_init(&message);
    lane->tcp.received_end = DIRECT_OPENING_SIZE_MAX;
    if (!lane->has_greeted && trp_lane_greet(lane) && lane->is_outbound) {
        direct_introduce(link, lane);
    }
    bool is_valid = true;
    while (is_valid && lane->has_greeted && trp_lane_read(lane, &message)) {
        trp_direct_note_t note;
        const trp_view_t frame = trp_view_make(zmq_msg_data(&message), zmq_msg_size(&message));
        is_valid = !lane->is_open && trp_wire_get_direct(frame, &note) == TROUPE_OK &&
                   (lane->is_outbound ? direct_on_accept(link, lane, &note)
                                      : direct_on_open(link, lane, &note));
        if (is_valid) {
            lane->is_open = true;
            lane->opened_ns = link->now;
            trp_timer_cancel(link, &lane->deadline);
        }
    }
    (void)zmq_msg_close(&message);
    if (!is_valid || lane->tcp.received >= DIRECT_OPENING_SIZE_MAX) {
        trp_tcp_fail(&lane->tcp, "another program answers at the port");
    }
}

static void direct_serve(trp_link_t *link, trp_direct_lane_t *lane)
{
    if (lane->tcp.fd < 0) {
        return;
    }
    direct_read_opening(link, lane);
    trp_tcp_flush(&lane->tcp);
    if (lane->is_open && lane->is_outbound && lane->stream == TRP_LANE_BULK) {
        if (direct_write_chunk(link, lane)) {
            direct_resume_sending(link, lane->peer);
        }
    } else if (lane->is_open && lane->is_outbound) {
        trp_direct_write(link, lane);
    } else if (lane->is_open && lane->tcp.backlog.size == 0) {
        trp_lane_share(link, lane);
    } else {
        trp_lane_await_space(link, lane, lane->tcp.backlog.size > 0);
    }
    if (lane->tcp.problem != NULL) {
        direct_fail(link, lane, lane->tcp.problem);
    }
}

/* ---- listening ------------------------------------------------------------------------------- */

/* Closes the oldest connections that have shown no key. */
static void direct_limit_pending(trp_link_t *link, uint32_t len_max)
{
    while (link->direct->pending_len > len_max) {
        trp_node_link_t *oldest = trp_list_first(&link->direct->pending);
        direct_close_lane(link, TRP_CONTAINER_OF(oldest, trp_direct_lane_t, link));
    }
}

static void direct_watch_listener(trp_link_t *link, void *owner)
{
    trp_direct_t *direct = owner;
    if (trp_watch_add_fd(link, direct->listener, &direct->watch) != TROUPE_OK) {
        trp_timer_set(link, &direct->listen_timer, trp_clock_from_ms(DIRECT_ACCEPT_PAUSE_MS));
    }
}

/* Returns whether more connections may be waiting. */
static bool direct_accept(trp_link_t *link)
{
    trp_direct_t *direct = link->direct;
    const int fd = accept4(direct->listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0) {
        if (errno != EAGAIN && errno != ECONNABORTED) {
            (void)epoll_ctl(link->epoll_fd, EPOLL_CTL_DEL, direct->listener, NULL);
            trp_timer_set(link, &direct->listen_timer, trp_clock_from_ms(DIRECT_ACCEPT_PAUSE_MS));
        }
        return false;
    }
    if (link->now >= direct->offers_end_ns) {
        (void)close(fd); /* No peer is expected. */
        return true;
    }
    trp_direct_lane_t *lane = direct_begin_lane(link, fd, NULL);
    if (lane != NULL) {
        trp_list_push_back(&direct->pending, &lane->link);
        direct->pending_len++;
        direct_limit_pending(link, DIRECT_PENDING_MAX);
    }
    return true;
}

void trp_direct_on_event(trp_link_t *link, trp_watch_t *watch)
{
    if (watch != &link->direct->watch) {
        direct_serve(link, TRP_CONTAINER_OF(watch, trp_direct_lane_t, watch));
        return;
    }
    for (uint32_t i = 0; i < DIRECT_ACCEPTS_MAX && direct_accept(link); i++) {
    }
}

/* Listens on the ROUTER's interface. */
static troupe_err_t direct_listen(trp_link_t *link, trp_direct_t *direct)
{
    char host[TRP_LINK_TARGET_SIZE];
    char address[TRP_LINK_TARGET_SIZE];
    char bound[TRP_LINK_TARGET_SIZE];
    trp_listener_fd_t spares;
    trp_listener_init(&spares);
    (void)trp_address_split(link->bound, host, sizeof(host), &direct->port);
    trp_address_format(address, sizeof(address), host, link->options.direct_port);
    const troupe_err_t err = trp_listener_open(&spares, address, &direct->listener, bound);
    trp_listener_close(&spares);
    if (err != TROUPE_OK) {
        TRP_LOG(link->log, TROUPE_LOG_LINK, TROUPE_LOG_ERROR, "link.start_failed",
                "address=%s reason=%s text=%s", address, troupe_err_name(err),
                "the node can't listen at link.direct_port");
        return err;
    }
    (void)trp_address_split(bound, host, sizeof(host), &direct->port);
    direct_watch_listener(link, direct);
    return TROUPE_OK;
}

/* The call that finds the ready lanes then also tells whether the ROUTER must be read. */
static bool direct_poll_router(const trp_link_t *link)
{
    struct epoll_event event = {EPOLLIN, {.ptr = NULL}};
    int fd = -1;
    size_t size = sizeof(fd);
    return zmq_getsockopt(link->router, ZMQ_FD, &fd, &size) == 0 &&
           epoll_ctl(link->direct->ready_fd, EPOLL_CTL_ADD, fd, &event) == 0;
}

troupe_err_t trp_direct_open(trp_link_t *link)
{
    if (!link->options.is_direct || link->runtime == NULL) {
        return TROUPE_OK;
    }
    trp_direct_t *direct = trp_calloc(1, sizeof(*direct));
    if (direct == NULL || !trp_depot_charge(link->budget.depot, sizeof(*direct), true)) {
        trp_free(direct);
        return TROUPE_ENOMEM;
    }
    link->direct = direct;
    direct->listener = -1;
    direct->ready_fd = epoll_create1(EPOLL_CLOEXEC);
    direct->watch = (trp_watch_t){TRP_WATCH_DIRECT, NULL};
    trp_list_init(&direct->pending);
    trp_list_init(&direct->closed);
    trp_timer_init(&direct->listen_timer, direct_watch_listener, direct);
    if (link->has_curve) {
        direct->tls = trp_psk_context_create(link->options.uid, direct_find_key, link);
    }
    if (link->has_curve && direct->tls == NULL) {
        TRP_LOG(link->log, TROUPE_LOG_LINK, TROUPE_LOG_ERROR, "link.start_failed", "text=%s",
                "with keys, link.direct needs a build with OpenSSL, and TLS 1.3");
        return TROUPE_ECONFIG;
    }
    return direct_poll_router(link) ? direct_listen(link, direct) : TROUPE_ESYSTEM;
}

void trp_direct_close(trp_link_t *link)
{
    trp_direct_t *direct = link->direct;
    if (direct == NULL) {
        return;
    }
    direct_limit_pending(link, 0);
    trp_direct_free_closed(link);
    trp_timer_cancel(link, &direct->listen_timer);
    trp_psk_context_destroy(&direct->tls);
    if (direct->listener >= 0) {
        (void)shutdown(direct->listener, SHUT_RDWR); /* A forked child would keep the port. */
        (void)close(direct->listener);
    }
    if (direct->ready_fd >= 0) {
        (void)close(direct->ready_fd);
    }
    trp_depot_discharge(link->budget.depot, sizeof(*direct));
    trp_free(direct);
    link->direct = NULL;
}
