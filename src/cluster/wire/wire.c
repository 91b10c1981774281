/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The codec of messages' heads; items have a file of their own. */

#include "cluster/wire/wire.h"

#include "base/assert.h"
#include "base/pack.h"

#define WIRE_PARTS 5

size_t trp_wire_encode(const trp_wire_t *wire, const trp_items_t *items,
                       uint8_t out[TRP_MESSAGE_SIZE_MAX])
{
    const uint64_t start[] = {TRP_WIRE_VERSION, (uint64_t)wire->type, wire->cluster};
    const uint64_t head[] = {wire->seq,   wire->uid,  wire->incarnation, wire->digest,
                             wire->epoch, wire->code, wire->from,        wire->to};
    trp_buf_t buf = trp_buf_fixed(out, TRP_MESSAGE_SIZE_MAX);
    trp_pack_t pack = {.out = &buf};
    trp_pack_array(&pack, WIRE_PARTS);
    trp_pack_u64s(&pack, start, TRP_ARRAY_LEN(start));
    trp_pack_array(&pack, TRP_ARRAY_LEN(head));
    trp_pack_u64s(&pack, head, TRP_ARRAY_LEN(head));
    trp_pack_array(&pack, items == NULL ? 0 : items->len);
    if (items != NULL) {
        trp_pack_raw(&pack, items->data, items->size);
    }
    TRP_ASSERT(pack.err == TROUPE_OK);
    return buf.size;
}

static bool wire_take_head(trp_unpack_t *parts, trp_wire_t *wire)
{
    trp_unpack_t head = trp_unpack_array(parts);
    wire->seq = trp_unpack_u64(&head);
    wire->uid = trp_unpack_u64(&head);
    wire->incarnation = trp_unpack_u32(&head);
    wire->digest = trp_unpack_u64(&head);
    wire->epoch = trp_unpack_u64(&head);
    wire->code = trp_unpack_u64(&head);
    wire->from = trp_unpack_u64(&head);
    wire->to = trp_unpack_u64(&head);
    return !head.is_bad;
}

troupe_err_t trp_wire_decode(trp_unpack_zone_t **zone_p, trp_view_t message, trp_wire_t *ret_wire,
                             trp_unpack_t *ret_items)
{
    trp_unpack_t outer;
    troupe_err_t err = message.size > TRP_MESSAGE_SIZE_MAX
                           ? TROUPE_EPROTOCOL
                           : trp_unpack_open(zone_p, &message, &outer);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_unpack_t parts = trp_unpack_array(&outer);
    if (trp_unpack_u64(&parts) != TRP_WIRE_VERSION) {
        return parts.is_bad || parts.len < 2 ? TROUPE_EPROTOCOL : TROUPE_EVERSION;
    }
    uint64_t type = trp_unpack_u64(&parts);
    if (type == 0 || type > TRP_WIRE_TYPE_LAST) {
        return parts.is_bad ? TROUPE_EPROTOCOL : TROUPE_ETYPE;
    }
    trp_wire_t wire = {.type = (trp_wire_type_t)type, .cluster = trp_unpack_u64(&parts)};
    bool has_head = wire_take_head(&parts, &wire);
    trp_unpack_t items = trp_unpack_array(&parts);
    if (!has_head || items.is_bad || message.size != 0) {
        return TROUPE_EPROTOCOL;
    }
    *ret_wire = wire;
    *ret_items = items;
    return TROUPE_OK;
}
