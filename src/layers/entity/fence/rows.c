/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/rows.h"

#include "base/hash.h"

/* Followed by the key, the name, the type and the body. */
typedef struct rows_head {
    uint64_t shard;
    uint64_t seq;
    uint64_t time_ms;
    uint64_t version;
    uint32_t sizes[4];
    uint64_t op;
} rows_head_t;

troupe_err_t trp_rows_add(trp_buf_t *rows, const troupe_store_row_t *row)
{
    const troupe_text_t texts[] = {row->key, row->name, row->type, row->body};
    rows_head_t head = {.shard = row->shard,
                        .seq = row->seq,
                        .time_ms = row->time_ms,
                        .version = row->version,
                        .sizes = {},
                        .op = (uint64_t)row->op};
    size_t size = sizeof(head);
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        head.sizes[i] = (uint32_t)texts[i].size;
        size += texts[i].size;
    }

    TROUPE_TRY(trp_buf_reserve(rows, size));
    memcpy(rows->data + rows->size, &head, sizeof(head));
    rows->size += sizeof(head);
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        if (texts[i].size > 0) {
            memcpy(rows->data + rows->size, texts[i].data, texts[i].size);
            rows->size += texts[i].size;
        }
    }

    return TROUPE_OK;
}

bool trp_rows_take(trp_view_t *rows, troupe_store_row_t *ret_row)
{
    if (rows->size == 0) {
        return false;
    }

    rows_head_t head;
    memcpy(&head, rows->data, sizeof(head));
    *ret_row = (troupe_store_row_t){.op = (troupe_store_op_t)head.op,
                                    .shard = head.shard,
                                    .seq = head.seq,
                                    .time_ms = head.time_ms,
                                    .version = head.version};

    troupe_text_t *texts[] = {&ret_row->key, &ret_row->name, &ret_row->type, &ret_row->body};
    size_t at = sizeof(head);
    for (size_t i = 0; i < TRP_ARRAY_LEN(texts); i++) {
        *texts[i] = (troupe_text_t){.data = (const char *)rows->data + at, .size = head.sizes[i]};
        at += head.sizes[i];
    }

    *rows = trp_view_make(rows->data + at, rows->size - at);
    return true;
}

/* `slots` is an open-addressed set of the cells so far, each as the index of its row plus one. */
static uint32_t *rows_find_cell(const troupe_store_row_t *rows, const troupe_store_row_t *row, uint32_t *slots,
                                size_t mask)
{
    uint64_t hash = trp_hash_bytes(row->key.data, row->key.size, row->shard);
    size_t at = (size_t)trp_hash_bytes(row->name.data, row->name.size, hash) & mask;
    for (; slots[at] != 0; at = (at + 1) & mask) {
        const troupe_store_row_t *other = &rows[slots[at] - 1];
        if (other->shard == row->shard && troupe_text_equal(other->key, row->key) &&
            troupe_text_equal(other->name, row->name)) {
            break;
        }
    }

    return &slots[at];
}

troupe_err_t trp_rows_merge(troupe_store_row_t *rows, size_t len, trp_buf_t *slots, size_t *ret_len)
{
    size_t capacity = 2;
    while (capacity < 2 * len) {
        capacity *= 2;
    }
    if (trp_buf_reserve(slots, capacity * sizeof(uint32_t)) != TROUPE_OK) {
        return TROUPE_ENOMEM;
    }

    memset(slots->data, 0, capacity * sizeof(uint32_t));

    uint32_t kept = 0;
    for (size_t i = 0; i < len; i++) {
        uint32_t place = kept + 1;
        if (rows[i].op == TROUPE_STORE_PUT || rows[i].op == TROUPE_STORE_DELETE) {
            uint32_t *slot = rows_find_cell(rows, &rows[i], (void *)slots->data, capacity - 1);
            if (*slot == 0) {
                *slot = place;
            }
            place = *slot;
        }

        rows[place - 1] = rows[i];
        if (place > kept) {
            kept++;
        }
    }

    *ret_len = kept;
    return TROUPE_OK;
}
