/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/codec/broadcast_message.h"

constexpr size_t RECEIPT_TO_SIZE = 3 * sizeof(uint64_t);

static_assert(TROUPE_HUB_NAME_SIZE_MAX <= UINT8_MAX, "a byte says the size of a name");

/* ---- checking -------------------------------------------------------------------------------- */

bool trp_hub_groups_check(const troupe_text_t *groups, size_t len)
{
    if (len > TROUPE_HUB_GROUPS_MAX || (groups == nullptr && len > 0)) {
        return false;
    }

    for (size_t i = 0; i < len; i++) {
        if (!trp_hub_is_name(groups[i])) {
            return false;
        }
    }
    return true;
}

/* The target's names: its groups, its id, or none. */
static size_t target_names(const troupe_hub_target_t *target, const troupe_text_t **ret_names)
{
    if (target->kind == TROUPE_HUB_GROUPS) {
        *ret_names = target->groups;
        return target->group_len;
    }

    *ret_names = &target->id;
    return target->kind == TROUPE_HUB_ALL ? 0 : 1;
}

static bool is_name_or_none(troupe_text_t text)
{
    return text.size == 0 || trp_hub_is_name(text);
}

/* A name with TROUPE_HUB_ALL means that the program forgot to set the kind, so it must not reach all clients. */
bool trp_hub_target_check(const troupe_hub_target_t *target)
{
    if ((unsigned)target->kind > TROUPE_HUB_GROUPS) {
        return false;
    }
    if (target->kind == TROUPE_HUB_ALL && (target->id.size > 0 || target->group_len > 0)) {
        return false;
    }

    const troupe_text_t *names = nullptr;
    const size_t len = target_names(target, &names);
    return trp_hub_groups_check(names, len) && is_name_or_none(target->except_connection) &&
           is_name_or_none(target->except_session);
}

/* ---- packing --------------------------------------------------------------------------------- */

static size_t target_size(const troupe_hub_target_t *target)
{
    const troupe_text_t *names = nullptr;
    const size_t len = target_names(target, &names);
    size_t size = 3 + target->except_connection.size + target->except_session.size + sizeof(uint16_t);
    for (size_t i = 0; i < len; i++) {
        size += 1 + names[i].size;
    }
    return size;
}

/* The space must have been reserved. */
static uint8_t *message_put(trp_buf_t *out, size_t size)
{
    out->size += size;
    return out->data + out->size - size;
}

static void put_text(trp_buf_t *out, troupe_text_t text)
{
    if (text.size > 0) {
        memcpy(message_put(out, text.size), text.data, text.size);
    }
}

static void message_put_name(trp_buf_t *out, troupe_text_t name)
{
    *message_put(out, 1) = (uint8_t)name.size;
    put_text(out, name);
}

static void message_put_target(trp_buf_t *out, const troupe_hub_target_t *target)
{
    const troupe_text_t *names = nullptr;
    const size_t len = target_names(target, &names);

    *message_put(out, 1) = (uint8_t)target->kind;
    message_put_name(out, target->except_connection);
    message_put_name(out, target->except_session);
    trp_store_le16(message_put(out, sizeof(uint16_t)), (uint16_t)len);
    for (size_t i = 0; i < len; i++) {
        message_put_name(out, names[i]);
    }
}

static void put_receipt_to(trp_buf_t *out, const trp_hub_receipt_to_t *receipt_to)
{
    const bool has_receipt = !troupe_ref_is_none(receipt_to->collector);
    *message_put(out, 1) = has_receipt;
    if (has_receipt) {
        trp_store_le64(message_put(out, sizeof(uint64_t)), receipt_to->collector.node);
        trp_store_le64(message_put(out, sizeof(uint64_t)), receipt_to->collector.id);
        trp_store_le64(message_put(out, sizeof(uint64_t)), receipt_to->token);
    }
}

troupe_err_t trp_hub_target_pack(const troupe_hub_target_t *target, trp_buf_t *out)
{
    trp_buf_clear(out);
    TROUPE_TRY(trp_buf_reserve(out, target_size(target)));
    message_put_target(out, target);
    return TROUPE_OK;
}

troupe_err_t trp_hub_broadcast_pack(const trp_hub_broadcast_t *broadcast, trp_buf_t *out)
{
    trp_buf_clear(out);
    const size_t size =
        1 + RECEIPT_TO_SIZE + target_size(&broadcast->to) + 1 + broadcast->action.size + broadcast->data.size;
    TROUPE_TRY(trp_buf_reserve(out, size));

    put_receipt_to(out, &broadcast->receipt_to);
    message_put_target(out, &broadcast->to);
    message_put_name(out, broadcast->action);
    put_text(out, broadcast->data);
    return TROUPE_OK;
}

/* ---- unpacking ------------------------------------------------------------------------------- */

static bool message_take_name(trp_view_t *bytes, troupe_text_t *ret_name)
{
    uint8_t size = 0;
    trp_view_t name;
    if (trp_view_take_u8(bytes, &size) != TROUPE_OK || trp_view_take_view(bytes, size, &name) != TROUPE_OK) {
        return false;
    }
    *ret_name = trp_hub_text(name);
    return true;
}

static bool take_target(trp_view_t *bytes, trp_hub_names_t *names, troupe_hub_target_t *ret_target)
{
    uint8_t kind = 0;
    if (trp_view_take_u8(bytes, &kind) != TROUPE_OK) {
        return false;
    }

    troupe_hub_target_t target = {.kind = (troupe_hub_target_kind_t)kind};
    if (!message_take_name(bytes, &target.except_connection) || !message_take_name(bytes, &target.except_session)) {
        return false;
    }

    const size_t len_max = kind == TROUPE_HUB_GROUPS ? TROUPE_HUB_GROUPS_MAX : 1;
    uint16_t len = 0;
    if (trp_view_take_u16(bytes, &len) != TROUPE_OK || len > len_max) {
        return false;
    }

    troupe_text_t *items = &target.id;
    if (kind == TROUPE_HUB_GROUPS) {
        items = names->items;
        target.groups = items;
        target.group_len = len;
    }

    for (size_t i = 0; i < len; i++) {
        if (!message_take_name(bytes, &items[i])) {
            return false;
        }
    }

    *ret_target = target;
    return trp_hub_target_check(&target);
}

static bool take_receipt_to(trp_view_t *bytes, trp_hub_receipt_to_t *ret_receipt_to)
{
    *ret_receipt_to = (trp_hub_receipt_to_t){};
    uint8_t has_receipt = 0;
    if (trp_view_take_u8(bytes, &has_receipt) != TROUPE_OK || has_receipt > 1) {
        return false;
    }
    if (has_receipt == 0) {
        return true;
    }

    const uint8_t *at = nullptr;
    if (trp_view_take(bytes, RECEIPT_TO_SIZE, &at) != TROUPE_OK) {
        return false;
    }

    *ret_receipt_to = (trp_hub_receipt_to_t){.collector = {.node = trp_load_le64(at), .id = trp_load_le64(at + 8)},
                                             .token = trp_load_le64(at + 16)};
    return true;
}

bool trp_hub_target_unpack(trp_view_t bytes, trp_hub_names_t *names, troupe_hub_target_t *ret_target)
{
    return take_target(&bytes, names, ret_target) && bytes.size == 0;
}

bool trp_hub_broadcast_unpack(trp_view_t bytes, trp_hub_names_t *names, trp_hub_broadcast_t *ret_broadcast)
{
    if (!take_receipt_to(&bytes, &ret_broadcast->receipt_to) || !take_target(&bytes, names, &ret_broadcast->to) ||
        !message_take_name(&bytes, &ret_broadcast->action)) {
        return false;
    }

    ret_broadcast->data = trp_hub_text(bytes);
    return trp_hub_is_name(ret_broadcast->action) && (bytes.size == 0 || trp_hub_json_check(ret_broadcast->data));
}
