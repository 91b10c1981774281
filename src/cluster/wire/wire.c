/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/wire/wire.h"

#include <string.h>

#include "base/assert.h"
#include "base/pack.h"

constexpr int WIRE_PARTS = 5;

size_t trp_wire_encode(const trp_wire_t *wire, const trp_items_t *items, uint8_t out[TRP_MESSAGE_SIZE_MAX])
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

    if (items == nullptr) {
        trp_pack_array(&pack, 0);
    } else {
        trp_pack_array(&pack, items->len);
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
    if (message.size > TRP_MESSAGE_SIZE_MAX) {
        return TROUPE_EPROTOCOL;
    }

    trp_unpack_t outer;
    TROUPE_TRY(trp_unpack_open(zone_p, &message, &outer));

    trp_unpack_t parts = trp_unpack_array(&outer);
    if (trp_unpack_u64(&parts) != TRP_WIRE_VERSION) {
        if (parts.is_bad || parts.len < 2) {
            return TROUPE_EPROTOCOL;
        }
        return TROUPE_EVERSION;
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

/* ---- writing items --------------------------------------------------------------------------- */

static void item_put_status(trp_pack_t *pack, const trp_item_t *item, size_t extra)
{
    trp_pack_array(pack, 6 + extra);
    trp_pack_u64(pack, (uint64_t)item->kind);
    trp_pack_u64(pack, item->uid);
    trp_pack_u64(pack, item->state);
    trp_pack_u64(pack, item->incarnation);
    trp_pack_u64(pack, item->up_number);
    trp_pack_u64(pack, item->flags);
}

static void item_put_member(trp_pack_t *pack, const trp_item_t *item)
{
    const bool has_key = item->identity.key.size > 0;
    const size_t extra = has_key ? 6 : 5;
    item_put_status(pack, item, extra);
    trp_pack_text(pack, item->identity.address);
    trp_pack_text(pack, item->identity.name);

    trp_pack_array(pack, item->identity.roles_len);
    for (size_t i = 0; i < item->identity.roles_len; i++) {
        trp_pack_text(pack, item->identity.roles[i]);
    }

    trp_pack_u64(pack, item->identity.strategy);
    trp_pack_u64(pack, item->identity.quorum_len);
    if (has_key) {
        trp_pack_text(pack, item->identity.key);
    }
}

static void item_put_numbers(trp_pack_t *pack, const trp_item_t *item, const uint64_t *numbers, size_t len)
{
    trp_pack_array(pack, 1 + len);
    trp_pack_u64(pack, (uint64_t)item->kind);
    trp_pack_u64s(pack, numbers, len);
}

static void item_put_list(trp_pack_t *pack, const uint64_t *uids, size_t len)
{
    trp_pack_array(pack, len);
    trp_pack_u64s(pack, uids, len);
}

static void item_put_change(trp_pack_t *pack, const trp_item_t *item)
{
    const trp_member_change_t *change = &item->change;
    TRP_ASSERT(change->added_len <= TRP_CHANGE_MAX);
    TRP_ASSERT(change->removed_len <= TRP_CHANGE_MAX);

    trp_pack_array(pack, 8);
    trp_pack_u64(pack, (uint64_t)item->kind);
    trp_pack_u64(pack, change->epoch);
    trp_pack_u64(pack, change->ballot);
    trp_pack_u64(pack, change->proposer);
    trp_pack_u64(pack, change->base);
    trp_pack_u64(pack, change->result);
    item_put_list(pack, change->added, change->added_len);
    item_put_list(pack, change->removed, change->removed_len);
}

static void item_put(trp_pack_t *pack, const trp_item_t *item)
{
    const trp_member_change_t *change = &item->change;
    switch (item->kind) {
    case TRP_ITEM_STATUS:
        item_put_status(pack, item, 0);
        break;
    case TRP_ITEM_MEMBER:
        item_put_member(pack, item);
        break;
    case TRP_ITEM_SUSPECT:
        item_put_numbers(pack, item, (uint64_t[]){item->uid, item->incarnation, item->by}, 3);
        break;
    case TRP_ITEM_PROPOSED:
    case TRP_ITEM_SETTLED:
        item_put_change(pack, item);
        break;
    case TRP_ITEM_ACKED:
        item_put_numbers(pack, item,
                         (uint64_t[]){item->uid, change->epoch, change->ballot, change->proposer, change->result}, 5);
        break;
    case TRP_ITEM_VERSION:
    case TRP_ITEM_RANGE:
        item_put_numbers(pack, item, (uint64_t[]){item->uid, item->hash}, 2);
        break;
    case TRP_ITEM_UID:
        item_put_numbers(pack, item, &item->uid, 1);
        break;
    }
}

bool trp_items_add(trp_items_t *items, const trp_item_t *item, size_t size_max)
{
    TRP_ASSERT(size_max <= TRP_ITEMS_SIZE_MAX);

    if (items->size >= size_max) {
        return false;
    }

    trp_buf_t buf = trp_buf_fixed(items->data + items->size, size_max - items->size);
    trp_pack_t pack = {.out = &buf};
    item_put(&pack, item);
    if (pack.err != TROUPE_OK) {
        return false;
    }

    items->size += buf.size;
    items->len++;
    return true;
}

/* ---- reading items --------------------------------------------------------------------------- */

static bool item_take_status(trp_unpack_t *fields, trp_item_t *item)
{
    item->uid = trp_unpack_u64(fields);
    item->state = (uint32_t)trp_unpack_uint(fields, TROUPE_MEMBER_REMOVED);
    item->incarnation = trp_unpack_u32(fields);
    item->up_number = trp_unpack_u64(fields);
    item->flags = (uint32_t)(trp_unpack_u64(fields) & (TRP_FLAGS_KEPT | TRP_FLAG_UNREACHABLE));
    return item->uid != 0 && item->state >= TROUPE_MEMBER_JOINING;
}

static bool item_take_identity(trp_unpack_t *fields, trp_identity_view_t *identity)
{
    identity->address = trp_unpack_string(fields, TRP_UNPACK_TEXT, SIZE_MAX);
    identity->name = trp_unpack_string(fields, TRP_UNPACK_TEXT, SIZE_MAX);

    trp_unpack_t roles = trp_unpack_array(fields);
    if (roles.len > TRP_ROLES_MAX) {
        return false;
    }

    identity->roles_len = roles.len;
    for (size_t i = 0; i < roles.len; i++) {
        identity->roles[i] = trp_unpack_string(&roles, TRP_UNPACK_TEXT, SIZE_MAX);
    }

    identity->strategy = trp_unpack_u32(fields);
    identity->quorum_len = trp_unpack_u32(fields);
    if (trp_unpack_has_more(fields)) {
        identity->key = trp_unpack_string(fields, TRP_UNPACK_TEXT, SIZE_MAX);
    }

    return !roles.is_bad && trp_identity_is_valid(identity);
}

static bool item_take_list(trp_unpack_t *fields, uint64_t *uids, size_t *ret_len)
{
    trp_unpack_t list = trp_unpack_array(fields);
    if (list.len > TRP_CHANGE_MAX) {
        return false;
    }

    for (size_t i = 0; i < list.len; i++) {
        uids[i] = trp_unpack_u64(&list);
        if (uids[i] == 0) {
            return false;
        }
    }

    *ret_len = list.len;
    return true;
}

static void item_take_proposal(trp_unpack_t *fields, trp_member_change_t *change)
{
    change->epoch = trp_unpack_u64(fields);
    change->ballot = trp_unpack_u64(fields);
    change->proposer = trp_unpack_u64(fields);
}

/* False if a value is out of bounds. A missing or mistyped field makes the reader bad instead. */
static bool item_take(trp_unpack_t *fields, trp_item_t *item)
{
    trp_member_change_t *change = &item->change;
    switch (item->kind) {
    case TRP_ITEM_STATUS:
        return item_take_status(fields, item);
    case TRP_ITEM_MEMBER:
        if (!item_take_status(fields, item)) {
            return false;
        }
        item->identity.uid = item->uid;
        return item_take_identity(fields, &item->identity);
    case TRP_ITEM_SUSPECT:
        item->uid = trp_unpack_u64(fields);
        item->incarnation = trp_unpack_u32(fields);
        item->by = trp_unpack_u64(fields);
        break;
    case TRP_ITEM_PROPOSED:
    case TRP_ITEM_SETTLED:
        item_take_proposal(fields, change);
        change->base = trp_unpack_u64(fields);
        change->result = trp_unpack_u64(fields);
        return item_take_list(fields, change->added, &change->added_len) &&
               item_take_list(fields, change->removed, &change->removed_len);
    case TRP_ITEM_ACKED:
        item->uid = trp_unpack_u64(fields);
        item_take_proposal(fields, change);
        change->result = trp_unpack_u64(fields);
        break;
    case TRP_ITEM_VERSION:
    case TRP_ITEM_RANGE:
        item->uid = trp_unpack_u64(fields);
        item->hash = trp_unpack_u64(fields);
        break;
    case TRP_ITEM_UID:
        item->uid = trp_unpack_u64(fields);
        break;
    }

    return true;
}

troupe_err_t trp_wire_next(trp_unpack_t *items, trp_item_t *ret_item)
{
    while (items->at < items->len) {
        trp_unpack_t fields = trp_unpack_array(items);
        uint64_t kind = trp_unpack_u64(&fields);
        if (fields.is_bad) {
            return TROUPE_EPROTOCOL;
        }

        if (kind != 0 && kind <= TRP_ITEM_KIND_LAST) {
            memset(ret_item, 0, sizeof(*ret_item));
            ret_item->kind = (trp_item_kind_t)kind;
            if (!item_take(&fields, ret_item) || fields.is_bad) {
                return TROUPE_EPROTOCOL;
            }
            return TROUPE_OK;
        }
    }

    return TROUPE_ENOENT;
}

void trp_item_copy_address(const trp_item_t *item, char out[TROUPE_MEMBER_ADDRESS_SIZE])
{
    TRP_ASSERT(item->kind == TRP_ITEM_MEMBER);
    TRP_ASSERT(item->identity.address.size < TROUPE_MEMBER_ADDRESS_SIZE);

    memcpy(out, item->identity.address.data, item->identity.address.size);
    out[item->identity.address.size] = '\0';
}
