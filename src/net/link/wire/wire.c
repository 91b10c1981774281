/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reading and writing of frames and envelopes. */

#include "net/link/wire/wire.h"

#include <string.h>

#include "base/assert.h"

constexpr uint32_t WIRE_ACK_KEEPS_BULK = 1u << 0; /* A bit in an ack's flags. */
constexpr uint32_t WIRE_ACK_KEEPS_CONTROL = 1u << 1;

static const uint8_t wire_magic[4] = {'T', 'R', 'P', TRP_WIRE_VERSION};

void trp_wire_put_frame(uint8_t *out, const trp_frame_header_t *header)
{
    TRP_ASSERT(header->kind > 0 && header->kind < TRP_FRAME_KIND_LEN);

    memcpy(out, wire_magic, sizeof(wire_magic));
    out[TRP_FRAME_AT_KIND] = header->kind;
    out[TRP_FRAME_AT_LANE] = header->lane;
    trp_store_le16(out + TRP_FRAME_AT_FLAGS, header->flags);
    trp_store_le64(out + TRP_FRAME_AT_SEQUENCE, header->sequence);
    trp_store_le32(out + TRP_FRAME_AT_COUNT, header->count);
    trp_store_le32(out + 20, 0);
}

troupe_err_t trp_wire_get_frame(trp_view_t view, trp_frame_header_t *ret_header)
{
    if (view.size < TRP_WIRE_FRAME_SIZE || memcmp(view.data, wire_magic, 3) != 0) {
        return TROUPE_EPROTOCOL;
    }
    if (view.data[TRP_FRAME_AT_VERSION] != TRP_WIRE_VERSION) {
        return TROUPE_EVERSION;
    }

    trp_frame_header_t header = {
        .kind = view.data[TRP_FRAME_AT_KIND],
        .lane = view.data[TRP_FRAME_AT_LANE],
        .flags = trp_load_le16(view.data + TRP_FRAME_AT_FLAGS),
        .sequence = trp_load_le64(view.data + TRP_FRAME_AT_SEQUENCE),
        .count = trp_load_le32(view.data + TRP_FRAME_AT_COUNT),
    };
    if (header.kind == 0 || header.kind >= TRP_FRAME_KIND_LEN || header.lane >= TRP_LANE_LEN) {
        return TROUPE_EPROTOCOL;
    }

    *ret_header = header;
    return TROUPE_OK;
}

uint8_t *trp_wire_put_envelope(uint8_t *out, const trp_envelope_t *envelope)
{
    TRP_ASSERT(envelope->kind > 0 && envelope->kind < TRP_ENVELOPE_KIND_LEN);

    trp_wire_put_fixed(out, envelope->size, trp_wire_kind_word(envelope->kind, envelope->flags, envelope->type),
                       envelope->target, envelope->sender);
    out += TRP_WIRE_ENVELOPE_SIZE;

    if ((envelope->flags & TRP_ENVELOPE_FOREIGN) != 0) {
        trp_store_le64(out, envelope->sender_node);
        out += 8;
    }
    if ((envelope->flags & TRP_ENVELOPE_DEADLINE) != 0) {
        trp_store_le64(out, envelope->deadline_ms);
        out += 8;
    }
    if ((envelope->flags & TRP_ENVELOPE_TOKEN) != 0) {
        trp_store_le64(out, envelope->token);
        out += 8;
    }

    return out;
}

/* Reads the optional words that `flags` announces. */
static void wire_get_extra(const uint8_t *in, trp_envelope_t *envelope)
{
    if ((envelope->flags & TRP_ENVELOPE_FOREIGN) != 0) {
        envelope->sender_node = trp_load_le64(in);
        in += 8;
    }
    if ((envelope->flags & TRP_ENVELOPE_DEADLINE) != 0) {
        envelope->deadline_ms = trp_load_le64(in);
        in += 8;
    }
    if ((envelope->flags & TRP_ENVELOPE_TOKEN) != 0) {
        envelope->token = trp_load_le64(in);
    }
}

troupe_err_t trp_wire_take_envelope(trp_view_t *view, trp_envelope_t *ret_envelope, trp_view_t *ret_body)
{
    if (view->size < TRP_WIRE_ENVELOPE_SIZE) {
        return TROUPE_EPROTOCOL;
    }

    const uint8_t *in = view->data;
    trp_envelope_t envelope = {
        .size = trp_load_le32(in),
        .kind = in[TRP_AT_KIND],
        .flags = in[TRP_AT_FLAGS],
        .type = trp_load_le16(in + TRP_AT_TYPE),
        .target = trp_load_le64(in + TRP_AT_TARGET),
        .sender = trp_load_le64(in + TRP_AT_SENDER),
    };
    size_t whole = trp_wire_envelope_size(envelope.flags, envelope.size);
    if (whole > view->size || envelope.kind == 0 || (envelope.kind & ~TRP_ENVELOPE_RUN) >= TRP_ENVELOPE_KIND_LEN) {
        return TROUPE_EPROTOCOL;
    }
    if ((envelope.flags & TRP_ENVELOPE_PLACEHOLDER) != 0 && envelope.size != TRP_WIRE_PLACEHOLDER_SIZE) {
        return TROUPE_EPROTOCOL;
    }

    wire_get_extra(in + TRP_WIRE_ENVELOPE_SIZE, &envelope);
    *ret_body = trp_view_make(in + TRP_WIRE_ENVELOPE_SIZE + trp_wire_extra(envelope.flags), envelope.size);
    view->data += whole;
    view->size -= whole;
    *ret_envelope = envelope;
    return TROUPE_OK;
}

void trp_wire_put_ack(uint8_t out[TRP_WIRE_ACK_SIZE], const trp_link_ack_t *ack)
{
    trp_frame_header_t header = {.kind = TRP_FRAME_ACK, .lane = TRP_LANE_CONTROL};
    if (ack->keeps_bulk) {
        header.flags |= WIRE_ACK_KEEPS_BULK;
    }
    if (ack->keeps_control) {
        header.flags |= WIRE_ACK_KEEPS_CONTROL;
    }

    trp_wire_put_frame(out, &header);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE, ack->taken_ordinary);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 8, ack->taken_control);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 16, ack->released);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 24, ack->bulk_released);
}

troupe_err_t trp_wire_get_ack(trp_view_t frame, trp_link_ack_t *ret_ack)
{
    if (frame.size < TRP_WIRE_ACK_SIZE) {
        return TROUPE_EPROTOCOL;
    }

    const uint8_t *in = frame.data + TRP_WIRE_FRAME_SIZE;
    uint16_t flags = trp_load_le16(frame.data + TRP_FRAME_AT_FLAGS);
    *ret_ack = (trp_link_ack_t){.taken_ordinary = trp_load_le64(in),
                                .taken_control = trp_load_le64(in + 8),
                                .released = trp_load_le64(in + 16),
                                .bulk_released = trp_load_le64(in + 24),
                                .keeps_bulk = (flags & WIRE_ACK_KEEPS_BULK) != 0,
                                .keeps_control = (flags & WIRE_ACK_KEEPS_CONTROL) != 0};
    return TROUPE_OK;
}

void trp_wire_put_direct(uint8_t out[TRP_WIRE_DIRECT_SIZE], const trp_direct_note_t *note)
{
    const trp_frame_header_t header = {
        .kind = TRP_FRAME_DIRECT, .flags = note->step, .count = note->port, .sequence = note->number};
    memset(out, 0, TRP_WIRE_DIRECT_SIZE);
    trp_wire_put_frame(out, &header);
    if (note->key != nullptr) {
        memcpy(out + TRP_WIRE_FRAME_SIZE, note->key, TRP_LINK_DIRECT_KEY_SIZE);
    }
}

troupe_err_t trp_wire_get_direct(trp_view_t frame, trp_direct_note_t *ret_note)
{
    trp_frame_header_t header;
    if (frame.size < TRP_WIRE_DIRECT_SIZE || trp_wire_get_frame(frame, &header) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    if (header.kind != TRP_FRAME_DIRECT || header.count > UINT16_MAX) {
        return TROUPE_EPROTOCOL;
    }

    *ret_note = (trp_direct_note_t){.step = header.flags,
                                    .port = (uint16_t)header.count,
                                    .number = header.sequence,
                                    .key = frame.data + TRP_WIRE_FRAME_SIZE};
    return TROUPE_OK;
}

void trp_wire_put_chunk(uint8_t out[TRP_WIRE_CHUNK_SIZE], const trp_chunk_t *chunk)
{
    trp_frame_header_t header = {.kind = TRP_FRAME_CHUNK, .lane = TRP_LANE_BULK};
    trp_wire_put_frame(out, &header);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE, chunk->bulk_id);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 8, chunk->size);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 16, chunk->offset);
    trp_store_le64(out + TRP_WIRE_FRAME_SIZE + 24, chunk->floor);
}

troupe_err_t trp_wire_get_chunk(trp_view_t frame, trp_chunk_t *ret_chunk)
{
    if (frame.size < TRP_WIRE_CHUNK_SIZE) {
        return TROUPE_EPROTOCOL;
    }

    const uint8_t *in = frame.data + TRP_WIRE_FRAME_SIZE;
    *ret_chunk = (trp_chunk_t){.bulk_id = trp_load_le64(in),
                               .size = trp_load_le64(in + 8),
                               .offset = trp_load_le64(in + 16),
                               .floor = trp_load_le64(in + 24)};
    return TROUPE_OK;
}
