/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends an audience's frames to its UDP members, one datagram each. The frames are stored once, and the kernel
 * segments them. */

#include "base/assert.h"
#include "base/number.h"
#include "gateway/limits.h"
#include "gateway/output/writer.h"
#include "gateway/udp/amplification.h"
#include "gateway/udp/write.h"

/* Copies short spans, for which a reference costs as much and would pin the whole batch. Returns the frames
 * accepted. */
static uint32_t peer_copy(trp_datagram_peer_t *peer, const uint8_t *data, size_t cut, uint32_t len)
{
    uint32_t taken = 0;
    for (uint32_t i = 0; i < len; i++) {
        const trp_parts_t parts = {.body = trp_view_make(data + i * cut, cut)};
        if (trp_datagram_put_parts(peer, &parts) == TROUPE_OK) {
            taken++;
        }
    }
    return taken;
}

static uint32_t peer_share(trp_datagram_peer_t *peer, trp_body_t *body, const trp_batch_span_t *piece)
{
    size_t size = piece->cut * piece->frames;
    if (size < TRP_GATEWAY_SHARED_SIZE) {
        return peer_copy(peer, piece->data, piece->cut, piece->frames);
    }
    if (!trp_amplification_allows(peer, size, piece->frames) || trp_datagram_check_space(peer, size) != TROUPE_OK) {
        return 0;
    }

    bool is_taken = trp_datagram_run_share(peer, body, piece->data, piece->cut, piece->frames);
    if (!is_taken && trp_datagram_relieve(peer->udp_socket)) {
        is_taken = trp_datagram_run_share(peer, body, piece->data, piece->cut, piece->frames);
    }
    if (!is_taken) {
        return 0;
    }

    trp_amplification_spend(peer, size, piece->frames);
    return piece->frames;
}

/* How many of the span's frames fit one run. */
static uint32_t span_run_len(const trp_batch_span_t *span)
{
    size_t len = TRP_DATAGRAM_RUN_LEN;
    if (span->cut > 0) {
        len = trp_min(len, TRP_DATAGRAM_SIZE_MAX / span->cut);
    }
    return (uint32_t)trp_min(len, span->frames);
}

static uint32_t peer_put_span(trp_datagram_peer_t *peer, trp_body_t *body, trp_batch_span_t span)
{
    if (span.cut > TRP_DATAGRAM_SIZE_MAX) {
        return 0;
    }

    uint32_t taken = 0;
    while (span.frames > 0) {
        trp_batch_span_t piece = span;
        piece.frames = span_run_len(&span);
        taken += peer_share(peer, body, &piece);
        span.data += span.cut * piece.frames;
        span.frames -= piece.frames;
    }
    return taken;
}

/* Conflates each frame by its key, because the socket is full. */
static uint32_t peer_put_conflated(trp_datagram_peer_t *peer, const trp_batch_t *batch)
{
    const uint8_t *bytes = batch->body->data;
    uint64_t begin = 0;
    uint32_t taken = 0;
    for (uint32_t i = 0; i < batch->frames; i++) {
        const trp_batch_key_t *key = trp_batch_key(batch, i);
        const trp_parts_t parts = {.body = trp_view_make(bytes + begin, key->end - begin)};
        troupe_err_t err = TROUPE_OK;
        if (parts.body.size > 0) {
            err = trp_datagram_put_conflated(peer, key->key, &parts);
        } else {
            err = trp_datagram_put_parts(peer, &parts);
        }

        if (err == TROUPE_OK) {
            taken++;
        }
        begin = key->end;
    }

    return taken;
}

static uint32_t peer_put(trp_datagram_peer_t *peer, const trp_batch_t *batch)
{
    if (peer->udp_socket == nullptr) {
        return 0;
    }
    if (batch->notes == TRP_BATCH_KEYS && peer->udp_socket->is_full) {
        return peer_put_conflated(peer, batch);
    }

    if (trp_datagram_join(peer, SIZE_MAX) != TROUPE_OK) { /* Conflated frames go first. */
        return 0;
    }

    trp_batch_span_t span = {};
    uint32_t taken = 0;
    while (trp_batch_next(batch, &span)) {
        taken += peer_put_span(peer, batch->body, span);
    }
    return taken;
}

uint32_t trp_datagram_put_batch(trp_gateway_session_t *session, const trp_batch_t *batch)
{
    trp_datagram_peer_t *peer = trp_datagram_peer_of(session);
    uint32_t taken = peer_put(peer, batch);
    session->frames_out += taken;
    session->frames_refused += batch->frames - taken;

    if (taken > 0) {
        trp_datagram_schedule(peer);
    }
    return taken;
}
