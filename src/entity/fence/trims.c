/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/trims.h"

#include "entity/fence/rows.h"

#define TRIMS_STEP_LEN 256u /* Rows, of which each may have 2 MiB. */

void trp_trims_postpone(trp_writer_t *writer)
{
    trp_commit_batch_t *batch = &writer->batch;
    troupe_store_row_t *rows = (void *)batch->rows.data;
    size_t len = batch->rows.size / sizeof(*rows) - batch->has_step;
    size_t kept = 0;
    for (size_t i = 0; i < len; i++) {
        if (rows[i].op == TROUPE_STORE_TRIM) {
            (void)!trp_rows_add(&writer->trims, &rows[i]);
        } else {
            rows[kept++] = rows[i];
        }
    }
    batch->rows.size = kept * sizeof(*rows);
    batch->has_step = false;
}

static void trims_on_first(void *context, size_t index, const troupe_store_row_t *row)
{
    (void)index;
    *(uint64_t *)context = row->seq;
}

/* Looks at one trim for each batch, so that many of them do not delay the lease. */
troupe_err_t trp_trims_add_step(trp_writer_t *writer)
{
    troupe_store_row_t row;
    uint64_t first = UINT64_MAX;
    writer->batch.has_step = false;
    if (writer->trims_at == writer->trims.size) {
        trp_buf_clear(&writer->trims);
        writer->trims_at = 0;
        return TROUPE_OK;
    }
    trp_view_t rest =
        trp_view_make(writer->trims.data + writer->trims_at, writer->trims.size - writer->trims_at);
    (void)trp_rows_take(&rest, &row);
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG, {.shard = row.shard, .key = row.key}, 1, 1};
    troupe_err_t err = writer->store->read(writer->store, &query, 1, trims_on_first, &first);
    if (err == TROUPE_EUNREACHABLE) {
        return err;
    }
    if (err == TROUPE_OK && first <= row.seq && row.seq - first >= TRIMS_STEP_LEN) {
        row.seq = first + TRIMS_STEP_LEN - 1;
    } else {
        writer->trims_at = writer->trims.size - rest.size;
    }
    writer->batch.has_step =
        err == TROUPE_OK && trp_buf_append(&writer->batch.rows, &row, sizeof(row)) == TROUPE_OK;
    return TROUPE_OK;
}
