/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/trims.h"

#include "entity/fence/rows.h"

#define TRIMS_STEP_LEN 256u /* Rows, of which each may have 2 MiB. */

bool trp_trims_postpone(trp_writer_t *writer)
{
    trp_commit_batch_t *batch = &writer->batch;
    troupe_store_row_t *rows = (void *)batch->rows.data;
    const size_t len = batch->len;
    batch->rows.size -= batch->has_step * sizeof(*rows);
    batch->len = 0;
    for (size_t i = 0; i < len - batch->has_step; i++) {
        const troupe_store_row_t row = rows[i];
        if (row.op != TROUPE_STORE_TRIM) {
            rows[i] = rows[batch->len];
            rows[batch->len++] = row;
        }
    }
    batch->has_step = false;
    return batch->len < len;
}

/* The first trim that is not done. `ret_end` gets the offset of the next. */
static troupe_store_row_t trims_first(const trp_writer_t *writer, size_t *ret_end)
{
    troupe_store_row_t row;
    trp_view_t rest =
        trp_view_make(writer->trims.data + writer->trims_at, writer->trims.size - writer->trims_at);
    (void)trp_rows_take(&rest, &row);
    *ret_end = writer->trims.size - rest.size;
    return row;
}

static void trims_drop_first(trp_writer_t *writer)
{
    (void)trims_first(writer, &writer->trims_at);
    writer->trim_from = 0;
}

static void trims_on_first(void *context, size_t index, const troupe_store_row_t *row)
{
    (void)index;
    *(uint64_t *)context = row->seq;
}

/* Looks at one trim for each batch, so that many of them do not delay the lease. */
troupe_err_t trp_trims_add_step(trp_writer_t *writer)
{
    uint64_t first = UINT64_MAX;
    size_t end = 0;
    if (writer->trims_at == writer->trims.size) {
        trp_buf_clear(&writer->trims);
        writer->trims_at = 0;
        writer->trim_from = 0;
        return TROUPE_OK;
    }
    troupe_store_row_t row = trims_first(writer, &end);
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG, {.shard = row.shard, .key = row.key, .seq = writer->trim_from}, 1, 1};
    troupe_err_t err = writer->store->read(writer->store, &query, 1, trims_on_first, &first);
    if (err == TROUPE_EUNREACHABLE) {
        return err;
    }
    if (err != TROUPE_OK) {
        trims_drop_first(writer);
        return TROUPE_OK;
    }
    if (first <= row.seq && row.seq - first >= TRIMS_STEP_LEN) {
        row.seq = first + TRIMS_STEP_LEN - 1;
    }
    writer->batch.has_step = trp_buf_append(&writer->batch.rows, &row, sizeof(row)) == TROUPE_OK;
    return TROUPE_OK;
}

void trp_trims_fail_step(trp_writer_t *writer)
{
    if (writer->batch.has_step && writer->batch.appends == 0) {
        trims_drop_first(writer);
    }
}

void trp_trims_landed(trp_writer_t *writer)
{
    const trp_commit_batch_t *batch = &writer->batch;
    const troupe_store_row_t *rows = (void *)batch->rows.data;
    size_t end = 0;
    if (batch->has_step) {
        writer->trim_from = rows[batch->len - 1].seq + 1;
        if (writer->trim_from > trims_first(writer, &end).seq) {
            trims_drop_first(writer);
        }
    }
    for (size_t i = batch->len; i < batch->rows.size / sizeof(*rows); i++) {
        (void)!trp_rows_add(&writer->trims, &rows[i]);
    }
}
