/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The cells that a topic loads. A cell's name is a letter and perhaps more, such as a consumer's name. The body of most
 * is a list of numbers, which one *layout* maps to the fields of a struct, for both writing and reading.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_CELL_H
#define TROUPE_DURABLE_OWNER_CELL_H

#include "durable/owner/state.h"

/* The first byte of a cell's name. The cells with capitals have the side key. */
typedef enum trp_durable_cell_kind : uint8_t {
    TRP_DURABLE_CELL_STATE = 's',
    TRP_DURABLE_CELL_LAST_BATCH = 'p',
    TRP_DURABLE_CELL_CURSOR = 'c',
    TRP_DURABLE_CELL_SPILLED_IDS = 'i',
    TRP_DURABLE_CELL_POSTPONING = 'q',
    TRP_DURABLE_CELL_POSTPONED = 'w',
    TRP_DURABLE_CELL_RESULTS = 'r',
    TRP_DURABLE_CELL_SCHEDULE = 'n',
    TRP_DURABLE_CELL_CONSUMER = 'C',
    TRP_DURABLE_CELL_IDS = 'I',
} trp_durable_cell_kind_t;

typedef struct trp_durable_field {
    uint16_t offset;
    bool is_flag; /* The field is a bool. All others are uint64_t. */
} trp_durable_field_t;

typedef struct trp_durable_layout {
    const trp_durable_field_t *fields;
    size_t len;
} trp_durable_layout_t;

#define TRP_DURABLE_FIELD(type, member)                                                                                \
    {.offset = offsetof(type, member), .is_flag = _Generic((type){}.member, bool: true, uint64_t: false)}
#define TRP_DURABLE_LAYOUT(array) ((trp_durable_layout_t){.fields = (array), .len = TRP_ARRAY_LEN(array)})

/* Appends the record's fields as numbers. ETOOBIG, ENOMEM. */
troupe_err_t trp_durable_cell_encode(trp_buf_t *out, trp_durable_layout_t layout, const void *record);
/* Takes numbers off `in`, and returns how many fields it has set. The cells of older stores may lack the last ones. */
size_t trp_durable_cell_decode(trp_view_t *in, trp_durable_layout_t layout, void *record);
/* Reads a row's body. EBODY: it lacks a field. */
troupe_err_t trp_durable_cell_restore(const troupe_store_row_t *row, trp_durable_layout_t layout, void *record);

/* The part of the row's name after its letter. */
static inline trp_view_t trp_durable_cell_name(const troupe_store_row_t *row)
{
    return trp_view_make(row->name.data + 1, row->name.size - 1);
}

/* Stores the record as the cell with that letter and name. */
troupe_err_t trp_durable_cell_save(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name,
                                   trp_durable_layout_t layout, const void *record);
/* The same for any body, with `type` in the row's type column. An empty body removes the cell. */
troupe_err_t trp_durable_cell_put(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name,
                                  trp_view_t type, trp_view_t body);
troupe_err_t trp_durable_cell_delete(trp_durable_topic_t *topic, trp_durable_cell_kind_t kind, trp_view_t name);

#endif
