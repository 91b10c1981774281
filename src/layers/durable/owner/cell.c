/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes and reads a topic's cells. */

#include "durable/owner/cell.h"

#include "base/copy.h"
#include "entity/state/journal.h"

troupe_err_t trp_durable_cell_encode(trp_buf_t *out, trp_durable_layout_t layout, const void *record)
{
    for (size_t i = 0; i < layout.len; i++) {
        const void *field = (const uint8_t *)record + layout.fields[i].offset;
        const uint64_t number = layout.fields[i].is_flag ? *(const bool *)field : *(const uint64_t *)field;
        TROUPE_TRY(trp_durable_put_numbers(out, &number, 1));
    }
    return TROUPE_OK;
}

size_t trp_durable_cell_decode(trp_view_t *in, trp_durable_layout_t layout, void *record)
{
    for (size_t i = 0; i < layout.len; i++) {
        uint64_t number = 0;
        if (trp_view_take_varint(in, &number) != TROUPE_OK) {
            return i;
        }

        void *field = (uint8_t *)record + layout.fields[i].offset;
        if (layout.fields[i].is_flag) {
            *(bool *)field = number != 0;
        } else {
            *(uint64_t *)field = number;
        }
    }
    return layout.len;
}

troupe_err_t trp_durable_cell_restore(const troupe_store_row_t *row, trp_durable_layout_t layout, void *record)
{
    trp_view_t body = trp_durable_view(row->body);
    if (trp_durable_cell_decode(&body, layout, record) != layout.len) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

troupe_err_t trp_durable_cell_put(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name,
                                  trp_view_t type, trp_view_t body)
{
    TRP_ASSERT(name.size <= TROUPE_DURABLE_NAME_SIZE_MAX);
    char whole_name[1 + TROUPE_DURABLE_NAME_SIZE_MAX];
    whole_name[0] = (char)kind;
    trp_copy(whole_name + 1, name.data, name.size);

    char side_key[TROUPE_ENTITY_KEY_SIZE_MAX + 1];
    const trp_entity_t *entity = trp_entity_of(topic->self);
    troupe_store_row_t row = {.op = TROUPE_STORE_PUT,
                              .name = {.data = whole_name, .size = 1 + name.size},
                              .type = trp_durable_text(type),
                              .version = troupe_entity_epoch(topic->self),
                              .body = trp_durable_text(body)};
    if (body.size == 0) {
        row.op = TROUPE_STORE_DELETE;
    }
    if (kind <= 'Z') {
        row.key = trp_entity_side_key(entity, side_key);
    } else {
        row.key = trp_entity_key(entity);
    }
    return trp_journal_write(topic->self, &row);
}

troupe_err_t trp_durable_cell_save(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name,
                                   trp_durable_layout_t layout, const void *record)
{
    trp_buf_clear(&topic->cell);
    TROUPE_TRY(trp_durable_cell_encode(&topic->cell, layout, record));
    return trp_durable_cell_put(topic, kind, name, (trp_view_t){}, trp_buf_view(&topic->cell));
}

troupe_err_t trp_durable_cell_delete(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name)
{
    return trp_durable_cell_put(topic, kind, name, (trp_view_t){}, (trp_view_t){});
}
