/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Numbering, keeping and releasing a lane's frames. */

#include "net/link/peer/retransmit_queue.h"

#include <string.h>

#include "base/assert.h"
#include "base/number.h"

/* The largest frame that is appended to another. Larger ones fill their pages well enough. */
constexpr size_t RETRANSMIT_JOIN_SIZE_MAX = 4096;

void trp_retransmit_init(trp_retransmit_t *stream)
{
    *stream = (trp_retransmit_t){};
}

void trp_retransmit_push(trp_retransmit_t *stream, trp_frame_t *frame)
{
    TRP_ASSERT(trp_frame_len(frame) > 0);

    frame->next = nullptr;
    if (stream->last != nullptr) {
        stream->last->next = frame;
    } else {
        stream->first = frame;
    }
    stream->last = frame;
    if (stream->unsent == nullptr) {
        stream->unsent = frame;
    }

    stream->waiting_size += frame->size;
    stream->user_len += frame->user_len;
    stream->system_len += frame->system_len;
}

bool trp_retransmit_join(trp_retransmit_t *stream, trp_frame_t *frame)
{
    trp_frame_t *last = stream->last;
    if (stream->unsent == nullptr || last->has_sequence || last->epoch != frame->epoch) {
        return false;
    }

    const uint32_t size = frame->size - TRP_WIRE_FRAME_SIZE;
    if (size > RETRANSMIT_JOIN_SIZE_MAX || last->size + size > trp_min(last->pool->capacity, TRP_LINK_BATCH_SIZE)) {
        return false;
    }

    memcpy(last->data + last->size, frame->data + TRP_WIRE_FRAME_SIZE, size);
    last->size += size;
    last->user_len += frame->user_len;
    last->system_len += frame->system_len;

    stream->waiting_size += size;
    stream->user_len += frame->user_len;
    stream->system_len += frame->system_len;

    trp_frame_unref(frame);
    return true;
}

trp_frame_t *trp_retransmit_next(trp_retransmit_t *stream)
{
    trp_frame_t *frame = stream->unsent;
    if (frame == nullptr) {
        return nullptr;
    }

    if (!frame->has_sequence) {
        frame->has_sequence = true;
        frame->sequence = stream->next_sequence;
        stream->next_sequence += trp_frame_len(frame);
        trp_frame_header_t header = {
            .kind = TRP_FRAME_DATA,
            .lane = frame->lane,
            .count = trp_frame_len(frame),
            .sequence = frame->sequence,
        };
        trp_wire_put_frame(frame->data, &header);
    }

    stream->unsent = frame->next;
    TRP_ASSERT(stream->waiting_size >= frame->size);

    stream->waiting_size -= frame->size;
    stream->sent_size += frame->size;
    stream->sent_weight += trp_frame_weight(frame->size);
    return frame;
}

static void retransmit_drop_first(trp_retransmit_t *stream, trp_retransmit_tally_t *tally)
{
    trp_frame_t *frame = stream->first;
    if (stream->unsent == frame) {
        stream->unsent = frame->next;
        stream->waiting_size -= frame->size;
    } else {
        stream->sent_size -= frame->size;
        stream->sent_weight -= trp_frame_weight(frame->size);
    }

    stream->first = frame->next;
    if (stream->first == nullptr) {
        stream->last = nullptr;
    }

    stream->user_len -= frame->user_len;
    stream->system_len -= frame->system_len;

    tally->user += frame->user_len;
    tally->system += frame->system_len;
    tally->size += frame->size;
    trp_frame_unref(frame);
}

troupe_err_t trp_retransmit_ack(trp_retransmit_t *stream, uint64_t taken, trp_retransmit_tally_t *tally)
{
    if (taken < stream->acked) {
        return TROUPE_OK; /* A stale ack. */
    }
    if (taken > stream->next_sequence) {
        return TROUPE_EPROTOCOL;
    }

    trp_frame_t *frame = stream->first;
    while (frame != nullptr && frame->has_sequence && frame->sequence + trp_frame_len(frame) <= taken) {
        stream->acked = frame->sequence + trp_frame_len(frame);
        retransmit_drop_first(stream, tally);
        frame = stream->first;
    }

    if (stream->acked != taken) {
        return TROUPE_EPROTOCOL;
    }
    return TROUPE_OK;
}

uint64_t trp_retransmit_rewind(trp_retransmit_t *stream)
{
    uint64_t size = stream->sent_size;
    stream->unsent = stream->first;
    stream->sent_size = 0;
    stream->sent_weight = 0;
    stream->waiting_size += size;
    return size;
}

void trp_retransmit_clear(trp_retransmit_t *stream, trp_retransmit_tally_t *sent, trp_retransmit_tally_t *unsent)
{
    while (stream->first != nullptr) {
        /* A number means that the frame was sent once, on this session or another. */
        trp_retransmit_tally_t *tally = stream->first->has_sequence ? sent : unsent;
        retransmit_drop_first(stream, tally);
    }

    TRP_ASSERT(stream->waiting_size == 0 && stream->sent_size == 0);
    TRP_ASSERT(stream->user_len == 0 && stream->system_len == 0);
    stream->acked = stream->next_sequence;
}

trp_take_t trp_retransmit_classify(uint64_t next, uint64_t sequence, uint32_t count)
{
    if (sequence == next) {
        return TRP_TAKE_NEW;
    }

    /* Frames are accepted whole, so a duplicate must end at or before `next`. */
    if (sequence < next && count <= next - sequence) {
        return TRP_TAKE_DUPLICATE;
    }
    return TRP_TAKE_GAP;
}
