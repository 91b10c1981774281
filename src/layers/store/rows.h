/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Conventions for rows, shared by the writer, the engines and the tools.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_STORE_ROWS_H
#define TROUPE_STORE_ROWS_H

#include <troupe/store.h>

#include "base/bytes.h"

/* Troupe's own records. Ids of kinds are below it. */
constexpr uint64_t TRP_STORE_OWN_SHARD = UINT64_C(1) << 62;
/* The outbox of durable topics, and its clock (entity/fence/outbox.h). */
constexpr uint64_t TRP_STORE_OUTBOX_SHARD = TRP_STORE_OWN_SHARD + 1;
constexpr uint64_t TRP_STORE_CLOCK_SHARD = TRP_STORE_OWN_SHARD + 2;
constexpr uint64_t TRP_STORE_TRIMS_SHARD = TRP_STORE_OWN_SHARD + 3;   /* See entity/fence/trims.h. */
constexpr uint64_t TRP_STORE_DELAYED_SHARD = TRP_STORE_OWN_SHARD + 4; /* See durable/owner/delayed.h. */
constexpr uint64_t TRP_STORE_IDS_SHARD = TRP_STORE_OWN_SHARD + 5;     /* See durable/owner/ids/ids.h. */
constexpr uint64_t TRP_STORE_RESULTS_SHARD = TRP_STORE_OWN_SHARD + 6; /* See durable/owner/jobs/results.h. */

/* The name of an APPEND that replaces another row. The log stores no names. */
#define TRP_STORE_MOVED "moved"
/* The `seq` of a job's value whose entry is about to be removed in its place. */
constexpr uint32_t TRP_STORE_MOVED_SEQ = 1;

constexpr uint32_t TRP_STORE_OUTBOX_NAME_SIZE = 24;

/* The parts of an outbox cell's name. A malformed name comes before all others. */
static inline uint64_t trp_store_outbox_clock(const troupe_store_row_t *cell)
{
    if (cell->name.size != TRP_STORE_OUTBOX_NAME_SIZE) {
        return 0;
    }
    return trp_load_be64(cell->name.data);
}

/* Never 0. */
static inline uint64_t trp_store_outbox_source(const troupe_store_row_t *cell)
{
    if (cell->name.size != TRP_STORE_OUTBOX_NAME_SIZE) {
        return 1;
    }
    return trp_load_be64(cell->name.data + 8) | 1u;
}

static inline bool trp_store_row_fills_outbox(const troupe_store_row_t *row)
{
    return row->shard == TRP_STORE_OUTBOX_SHARD && row->op == TROUPE_STORE_PUT;
}

static inline bool trp_store_row_drains_outbox(const troupe_store_row_t *row)
{
    return row->shard == TRP_STORE_OUTBOX_SHARD && row->op == TROUPE_STORE_DELETE;
}

/* The cell whose body is the name of the cluster that the database belongs to. */
static inline troupe_store_row_t trp_store_cluster_row(const char *name)
{
    return (troupe_store_row_t){.op = TROUPE_STORE_PUT,
                                .shard = TRP_STORE_OWN_SHARD,
                                .key = troupe_text_from("cluster"),
                                .body = troupe_text_from(name)};
}

/* Whether the row adds data, whatever else its batch holds. */
static inline bool trp_store_row_grows(const troupe_store_row_t *row)
{
    if (row->op == TROUPE_STORE_APPEND && row->name.size == 0) {
        return true;
    }
    if (trp_store_row_fills_outbox(row) || (row->op == TROUPE_STORE_PUT && row->shard == TRP_STORE_DELAYED_SHARD)) {
        return true;
    }
    return row->shard == TRP_STORE_RESULTS_SHARD && row->type.size > 0 && row->seq != TRP_STORE_MOVED_SEQ;
}

static inline bool trp_store_row_puts_state(const troupe_store_row_t *row)
{
    if (row->op != TROUPE_STORE_PUT) {
        return false;
    }
    return row->name.size == 0 && row->body.size > 0 && row->shard < TRP_STORE_OWN_SHARD;
}

/* Whether rows add to the program's data: an entry, a job's value, an event, or a state that replaces no events. A full
 * database refuses these, and keeps its last room for leases, positions, moved rows, retention and deletion. */
static inline bool trp_store_rows_grow(const troupe_store_row_t *rows, size_t len)
{
    bool has_state = false;
    bool has_trim = false;
    for (size_t i = 0; i < len; i++) {
        const troupe_store_row_t *row = &rows[i];
        if (trp_store_row_grows(row)) {
            return true;
        }

        if (row->op == TROUPE_STORE_TRIM || row->shard == TRP_STORE_TRIMS_SHARD) {
            has_trim = true;
        }
        if (trp_store_row_puts_state(row)) {
            has_state = true;
        }
    }

    return has_state && !has_trim;
}

/* Passes rows on, and adds up their bodies. */
typedef struct trp_store_meter {
    troupe_store_row_fn fn;
    void *context;
    size_t size;
} trp_store_meter_t;

static inline void trp_store_meter_row(void *context, size_t index, const troupe_store_row_t *row)
{
    trp_store_meter_t *meter = context;
    meter->size += row->body.size;
    meter->fn(meter->context, index, row);
}

#endif
