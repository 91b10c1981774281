/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/wire.h"

#include "base/number.h"

constexpr size_t WIRE_HEAD_SIZE = 10; /* Kind, flags and id. */
constexpr size_t WIRE_OFFER_SIZE = 6; /* Without the name. */
constexpr size_t WIRE_CLAIM_SIZE = 16;
constexpr size_t WIRE_SET_SIZE = TROUPE_KIND_SHARDS / 8u;
constexpr size_t WIRE_GRANT_SIZE = WIRE_CLAIM_SIZE + 2 * WIRE_SET_SIZE;

bool trp_keyed_message_is_valid(trp_view_t keyed)
{
    if (keyed.size < TRP_TRAILER_SIZE) {
        return false;
    }

    size_t rest = keyed.size - TRP_TRAILER_SIZE;
    const trp_trailer_t trailer = trp_trailer_get(keyed.data + rest);
    if (trailer.op != TRP_OP_DELIVER && trailer.op != TRP_OP_RETURN) {
        return false;
    }
    if ((trailer.flags & ~TRP_MAIL_WIRE_FLAGS) != 0 || trailer.key_size > rest) {
        return false;
    }
    if (trailer.shard >= TROUPE_KIND_SHARDS || trailer.origin_kind >= TRP_KINDS_MAX) {
        return false;
    }

    return (trailer.flags & TRP_MAIL_MARKER) == 0 || rest - trailer.key_size == TRP_MARKER_SIZE;
}

static void wire_put_set(uint8_t *out, const trp_shard_set_t *set)
{
    for (size_t i = 0; i < TRP_SHARD_SET_WORDS; i++) {
        trp_store_le64(out + i * sizeof(uint64_t), set->words[i]);
    }
}

static void wire_get_set(const uint8_t *in, trp_shard_set_t *ret_set)
{
    for (size_t i = 0; i < TRP_SHARD_SET_WORDS; i++) {
        ret_set->words[i] = trp_load_le64(in + i * sizeof(uint64_t));
    }
}

static bool wire_is_part(uint8_t kind)
{
    return kind == TRP_CONTROL_CALL || kind == TRP_CONTROL_ANSWER;
}

static size_t wire_fields_size(uint8_t kind)
{
    switch (kind) {
    case TRP_CONTROL_CHALLENGE:
    case TRP_CONTROL_CALL:
    case TRP_CONTROL_ANSWER:
        return sizeof(uint64_t);
    case TRP_CONTROL_STATUS:
        return 2 * sizeof(uint64_t);
    case TRP_CONTROL_LAST_WRITE:
        return 3 * sizeof(uint64_t);
    case TRP_CONTROL_CLAIM:
        return WIRE_CLAIM_SIZE;
    case TRP_CONTROL_GRANT:
        return WIRE_GRANT_SIZE;
    default:
        return 0;
    }
}

troupe_err_t trp_control_write(trp_buf_t *out, const trp_control_t *control)
{
    uint8_t bytes[WIRE_HEAD_SIZE + WIRE_GRANT_SIZE] = {control->kind, control->flags};
    trp_store_le64(bytes + 2, control->id);

    uint8_t *fields = bytes + WIRE_HEAD_SIZE;
    if (control->kind == TRP_CONTROL_STATUS) {
        trp_store_le64(fields, control->serial);
        trp_store_le64(fields + 8, control->rollback);
    } else if (control->kind == TRP_CONTROL_CHALLENGE || wire_is_part(control->kind)) {
        trp_store_le64(fields, control->serial);
    } else if (control->kind == TRP_CONTROL_LAST_WRITE) {
        trp_store_le64(fields, control->serial);
        trp_store_le64(fields + 8, control->writer);
        trp_store_le64(fields + 16, control->checkpoint_turn);
    } else if (control->kind == TRP_CONTROL_CLAIM) {
        trp_store_le64(fields, control->epoch);
        trp_store_le64(fields + 8, control->digest);
    } else if (control->kind == TRP_CONTROL_GRANT) {
        trp_store_le64(fields, control->epoch);
        trp_store_le64(fields + 8, control->floor);
        wire_put_set(fields + WIRE_CLAIM_SIZE, &control->free);
        wire_put_set(fields + WIRE_CLAIM_SIZE + WIRE_SET_SIZE, &control->states);
    }

    TROUPE_TRY(trp_buf_append(out, bytes, WIRE_HEAD_SIZE + wire_fields_size(control->kind)));
    return trp_buf_append(out, control->bytes.data, control->bytes.size);
}

troupe_err_t trp_control_write_offer(trp_buf_t *out, const trp_wire_offer_t *offer)
{
    uint8_t head[WIRE_OFFER_SIZE] = {
        0, 0, offer->flags, offer->region_first, offer->region_len, (uint8_t)offer->name.size};
    trp_store_le16(head, offer->index);
    TROUPE_TRY(trp_buf_append(out, head, sizeof(head)));
    return trp_buf_append(out, offer->name.data, offer->name.size);
}

bool trp_control_take_offer(trp_view_t *offers, trp_wire_offer_t *ret_offer)
{
    trp_view_t rest = *offers;
    const uint8_t *head = nullptr;
    trp_view_t name;
    if (trp_view_take(&rest, WIRE_OFFER_SIZE, &head) != TROUPE_OK ||
        trp_view_take_view(&rest, head[5], &name) != TROUPE_OK) {
        return false;
    }

    const trp_wire_offer_t offer = {
        .name = name, .index = trp_load_le16(head), .flags = head[2], .region_first = head[3], .region_len = head[4]};
    if (name.size == 0 || memchr(name.data, '\0', name.size) != nullptr) {
        return false;
    }
    if (offer.index >= TRP_KINDS_MAX || offer.region_len == 0 || offer.region_first + offer.region_len >= UINT8_MAX) {
        return false;
    }

    *ret_offer = offer;
    *offers = rest;
    return true;
}

troupe_err_t trp_control_read(trp_view_t data, trp_control_t *ret_control)
{
    const uint8_t *head = nullptr;
    const uint8_t *fields = nullptr;
    if (trp_view_take(&data, WIRE_HEAD_SIZE, &head) != TROUPE_OK ||
        trp_view_take(&data, wire_fields_size(head[0]), &fields) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }

    trp_control_t control = {.kind = head[0], .flags = head[1], .id = trp_load_le64(head + 2)};
    if (control.kind == TRP_CONTROL_STATUS) {
        control.offers = data;
        control.serial = trp_load_le64(fields);
        control.rollback = trp_load_le64(fields + 8);
    } else if (control.kind == TRP_CONTROL_WITHHELD) {
        control.offers = data;
    } else if (wire_is_part(control.kind)) {
        control.serial = trp_load_le64(fields);
        control.bytes = data;
    } else if (control.kind == TRP_CONTROL_CHALLENGE) {
        control.serial = trp_load_le64(fields);
    } else if (control.kind == TRP_CONTROL_LAST_WRITE) {
        control.serial = trp_load_le64(fields);
        control.writer = trp_load_le64(fields + 8);
        control.checkpoint_turn = trp_load_le64(fields + 16);
    } else if (control.kind == TRP_CONTROL_CLAIM) {
        control.epoch = trp_load_le64(fields);
        control.digest = trp_load_le64(fields + 8);
    } else if (control.kind == TRP_CONTROL_GRANT) {
        control.epoch = trp_load_le64(fields);
        control.floor = trp_load_le64(fields + 8);
        wire_get_set(fields + WIRE_CLAIM_SIZE, &control.free);
        wire_get_set(fields + WIRE_CLAIM_SIZE + WIRE_SET_SIZE, &control.states);
    }

    trp_wire_offer_t offer;
    for (trp_view_t offers = control.offers; offers.size > 0;) {
        if (!trp_control_take_offer(&offers, &offer)) {
            return TROUPE_EPROTOCOL;
        }
    }

    *ret_control = control;
    return TROUPE_OK;
}

/* ---- calls through a proxy ------------------------------------------------------------------- */

trp_control_t trp_control_part(trp_control_kind_t kind, uint64_t id, trp_view_t whole, size_t at)
{
    const size_t size = trp_min(whole.size - at, TRP_PART_SIZE_MAX);
    const uint8_t flags = at + size < whole.size ? TRP_PART_MORE : 0;
    return (trp_control_t){
        .kind = kind, .flags = flags, .id = id, .serial = at, .bytes = trp_view_make(whole.data + at, size)};
}

troupe_err_t trp_store_call_write(trp_buf_t *out, const trp_store_call_t *call)
{
    uint8_t head[1 + 3 * sizeof(uint64_t)] = {call->code};
    trp_store_le64(head + 1, call->connection);
    trp_store_le64(head + 9, call->first);
    trp_store_le64(head + 17, call->second);
    return trp_buf_append(out, head, sizeof(head));
}

troupe_err_t trp_store_call_write_row(trp_buf_t *out, uint64_t tag, const troupe_store_row_t *row)
{
    const uint64_t numbers[] = {tag, row->shard, row->seq, row->time_ms, row->version};
    for (size_t i = 0; i < TRP_ARRAY_LEN(numbers); i++) {
        TROUPE_TRY(trp_buf_append_u64(out, numbers[i]));
    }

    const troupe_text_t texts[] = {row->key, row->name, row->type, row->body};
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        TROUPE_TRY(trp_buf_append_block(out, texts[i].data, texts[i].size));
    }

    return TROUPE_OK;
}

bool trp_store_call_take_row(trp_view_t *rows, uint64_t *ret_tag, troupe_store_row_t *ret_row)
{
    trp_view_t in = *rows;
    troupe_store_row_t row = {};
    uint64_t tag = 0;
    uint64_t *numbers[] = {&tag, &row.shard, &row.seq, &row.time_ms, &row.version};
    for (size_t i = 0; i < TRP_ARRAY_LEN(numbers); i++) {
        if (trp_view_take_u64(&in, numbers[i]) != TROUPE_OK) {
            return false;
        }
    }

    /* A query begins after a key or a name by adding a byte to it. */
    troupe_text_t *texts[] = {&row.key, &row.name, &row.type, &row.body};
    const size_t sizes_max[] = {TROUPE_STORE_KEY_SIZE_MAX + 1, TROUPE_STORE_KEY_SIZE_MAX + 1, in.size, in.size};
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        trp_view_t text;
        if (trp_view_take_block(&in, sizes_max[i], &text) != TROUPE_OK) {
            return false;
        }
        *texts[i] = (troupe_text_t){.data = (const char *)text.data, .size = text.size};
    }

    *rows = in;
    *ret_tag = tag;
    *ret_row = row;
    return true;
}

troupe_err_t trp_store_call_read(trp_view_t data, trp_store_call_t *ret_call)
{
    trp_store_call_t call = {};
    if (trp_view_take_u8(&data, &call.code) != TROUPE_OK || trp_view_take_u64(&data, &call.connection) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    if (trp_view_take_u64(&data, &call.first) != TROUPE_OK || trp_view_take_u64(&data, &call.second) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }

    uint64_t tag = 0;
    troupe_store_row_t row;
    call.rows = data;
    while (data.size > 0) {
        if (!trp_store_call_take_row(&data, &tag, &row)) {
            return TROUPE_EPROTOCOL;
        }
    }

    *ret_call = call;
    return TROUPE_OK;
}
