/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes and reads the records of RELAY frames. */

#include "net/link/wire/relay_record.h"

#include <string.h>

static size_t relay_record_key_size(uint8_t flags)
{
    const bool has_key = (flags & TRP_RELAY_HAS_KEY) != 0;
    return has_key ? TRP_LINK_KEY_SIZE : 0;
}

size_t trp_relay_record_size(const trp_relay_record_t *record)
{
    return TRP_RELAY_HEAD_SIZE + relay_record_key_size(record->flags) + record->data.size + record->bytes.size;
}

void trp_relay_record_put(uint8_t *out, const trp_relay_record_t *record)
{
    const size_t key_size = relay_record_key_size(record->flags);
    trp_store_le64(out, record->uid);
    trp_store_le64(out + 8, record->tag);
    trp_store_le64(out + 16, record->taken);
    trp_store_le32(out + 24, (uint32_t)(record->data.size + record->bytes.size));
    out[28] = record->kind;
    out[29] = record->lane;
    out[30] = record->flags;
    out[31] = 0;

    out += TRP_RELAY_HEAD_SIZE;
    memcpy(out, record->key.text, key_size);
    trp_copy(out + key_size, record->data.data, record->data.size);
    trp_copy(out + key_size + record->data.size, record->bytes.data, record->bytes.size);
}

troupe_err_t trp_relay_record_take(trp_view_t *view, trp_relay_record_t *ret_record)
{
    const uint8_t *head = nullptr;
    if (trp_view_take(view, TRP_RELAY_HEAD_SIZE, &head) != TROUPE_OK || head[29] >= TRP_LANE_LEN) {
        return TROUPE_EPROTOCOL;
    }

    trp_relay_record_t record = {.kind = head[28],
                                 .lane = head[29],
                                 .flags = head[30],
                                 .uid = trp_load_le64(head),
                                 .tag = trp_load_le64(head + 8),
                                 .taken = trp_load_le64(head + 16)};

    const size_t key_size = relay_record_key_size(record.flags);
    const uint8_t *key = nullptr;
    if (trp_view_take(view, key_size, &key) != TROUPE_OK ||
        trp_view_take_view(view, trp_load_le32(head + 24), &record.data) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }

    memcpy(record.key.text, key, key_size);
    *ret_record = record;
    return TROUPE_OK;
}
