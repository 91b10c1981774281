/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/commit.h"

#include "base/bytes.h"
#include "base/random.h"
#include "entity/fence/rows.h"
#include "entity/fence/trims.h"

#define COMMIT_ROWS_MAX 1000u /* A batch ends with the append that reaches one of these. */
#define COMMIT_SIZE_MAX ((size_t)1024 * 1024)

/* An id is never used twice: adding the row of a writer that was ended would lift its fence. */
troupe_err_t trp_commit_open(trp_writer_t *writer)
{
    uint64_t id = 0;
    uint64_t store_id = 0;
    troupe_err_t err = trp_random_system(&id, sizeof(id));
    id = id >> 1 | 1u;
    if (err == TROUPE_OK) {
        err = writer->store->open(writer->store, id, writer->options.runtime->uid, &store_id);
    }
    if (err == TROUPE_OK) {
        writer->id = id;
        writer->turn = 1;
        writer->commit_at = 0;
        atomic_store(&writer->options.status->store_id, store_id);
    }
    return err;
}

bool trp_commit_has_work(trp_writer_t *writer)
{
    pthread_mutex_lock(&writer->mutex);
    bool has_work = writer->position != trp_writer_confirmed(writer->options.status);
    pthread_mutex_unlock(&writer->mutex);
    return has_work || writer->batch.is_open;
}

/* ---- forming a batch ------------------------------------------------------------------------- */

static void commit_take_queue(trp_writer_t *writer)
{
    trp_buf_t empty = writer->backlog;
    trp_buf_clear(&empty);
    pthread_mutex_lock(&writer->mutex);
    writer->backlog = writer->queue;
    writer->queue = empty;
    pthread_mutex_unlock(&writer->mutex);
    writer->backlog_at = 0;
}

static troupe_err_t commit_add_rows(trp_commit_batch_t *batch, trp_view_t rows)
{
    troupe_store_row_t row;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_rows_take(&rows, &row)) {
        err = trp_buf_append(&batch->rows, &row, sizeof(row));
    }
    return err;
}

static troupe_err_t commit_form(trp_writer_t *writer)
{
    trp_commit_batch_t *batch = &writer->batch;
    if (writer->backlog_at == writer->backlog.size) {
        commit_take_queue(writer);
    }
    trp_buf_clear(&batch->rows);
    batch->first_sent_ns = 0;
    batch->position = writer->landed;
    batch->size = 0;
    troupe_err_t err = TROUPE_OK;
    size_t len = 0;
    while (err == TROUPE_OK && writer->backlog_at + batch->size < writer->backlog.size &&
           len < COMMIT_ROWS_MAX && batch->size < COMMIT_SIZE_MAX) {
        const uint8_t *append = writer->backlog.data + writer->backlog_at + batch->size;
        uint32_t size = trp_load_le32(append);
        err = commit_add_rows(batch, trp_view_make(append + sizeof(size), size));
        batch->size += sizeof(size) + size;
        batch->position++;
        len = batch->rows.size / sizeof(troupe_store_row_t);
    }
    if (err == TROUPE_OK) {
        err = trp_rows_merge((void *)batch->rows.data, len, &batch->slots, &len);
    }
    batch->rows.size = len * sizeof(troupe_store_row_t);
    err = err == TROUPE_OK ? trp_trims_add_step(writer) : err;
    batch->is_open = err == TROUPE_OK;
    return err;
}

/* ---- outcomes -------------------------------------------------------------------------------- */

static void commit_tell_dispatchers(trp_writer_t *writer)
{
    uint64_t confirmed = trp_writer_confirmed(writer->options.status);
    for (uint32_t i = 0; i < writer->options.runtime->len; i++) {
        pthread_mutex_lock(&writer->mutex);
        uint64_t appended = writer->appended[i];
        pthread_mutex_unlock(&writer->mutex);
        if (appended != 0 && trp_writer_post(writer, i, writer->options.on_confirmed)) {
            pthread_mutex_lock(&writer->mutex);
            writer->appended[i] = writer->appended[i] > confirmed ? writer->appended[i] : 0;
            pthread_mutex_unlock(&writer->mutex);
        }
    }
}

static void commit_landed(trp_writer_t *writer)
{
    trp_commit_batch_t *batch = &writer->batch;
    batch->is_open = false;
    writer->turn++;
    writer->landed = batch->position;
    writer->backlog_at += batch->size;
    pthread_mutex_lock(&writer->mutex);
    writer->info.commits++;
    writer->info.commit_ns += trp_clock_boot() - batch->first_sent_ns;
    writer->info.rows += batch->rows.size / sizeof(troupe_store_row_t);
    writer->info.queued_bytes -= batch->size;
    atomic_store(&writer->options.status->is_full,
                 writer->info.queued_bytes >= TRP_WRITER_QUEUE_FULL);
    pthread_mutex_unlock(&writer->mutex);
}

/* Others count their wait from the moment the turn changed, which may be right after the first attempt. */
static void commit_confirm(trp_writer_t *writer)
{
    trp_writer_status_t *status = writer->options.status;
    uint64_t lease_until = writer->batch.first_sent_ns + TRP_LEASE_NS;
    uint64_t now = trp_clock_boot();
    bool is_new = atomic_exchange(&status->lease_until, lease_until) <= now;
    /* Release: pairs with trp_writer_confirmed. */
    atomic_store_explicit(&status->confirmed, writer->landed, memory_order_release);
    uint64_t renew_at = writer->batch.first_sent_ns + TRP_LEASE_RENEW_NS;
    writer->commit_at =
        trp_clock_now() + (renew_at > now && !writer->batch.has_step ? renew_at - now : 0);
    commit_tell_dispatchers(writer);
    if (is_new) {
        trp_writer_tell_change(writer);
    }
}

/* The shards are lost, and with them whatever was not confirmed. */
static void commit_end_generation(trp_writer_t *writer)
{
    trp_writer_status_t *status = writer->options.status;
    atomic_store(&status->lease_until, 0);
    writer->id = 0;
    writer->batch.is_open = false;
    writer->backlog_at = writer->backlog.size;
    writer->trims_at = writer->trims.size;
    writer->landed = (trp_writer_generation(status) + 1) << TRP_GENERATION_SHIFT;
    pthread_mutex_lock(&writer->mutex);
    trp_buf_clear(&writer->queue);
    writer->position = writer->landed;
    writer->info.queued_bytes = 0;
    atomic_store(&status->is_full, false);
    atomic_store_explicit(&status->confirmed, writer->landed, memory_order_release);
    pthread_mutex_unlock(&writer->mutex);
    commit_tell_dispatchers(writer);
    trp_writer_tell_change(writer);
}

static void commit_refused(trp_writer_t *writer, uint64_t turn)
{
    trp_log_t *log = writer->options.runtime->log;
    if (turn == writer->turn + 1) {
        /* An earlier attempt has landed. A standby may lack it, so only the next batch confirms it. */
        commit_landed(writer);
        writer->commit_at = 0;
        return;
    }
    if (turn == 0) {
        TRP_LOG(log, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, "store.taken_over", "text=%s",
                "another node has taken this node's shards, so their entities stop here");
    } else {
        atomic_store(&writer->options.status->has_failed, true);
        TRP_LOG(
            log, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR, "store.commits_lost",
            "turn=%llu expected=%llu text=%s", (unsigned long long)turn,
            (unsigned long long)writer->turn,
            "the database has lost commits; durable kinds stay stopped until the node restarts");
    }
    commit_end_generation(writer);
}

troupe_err_t trp_commit_next(trp_writer_t *writer)
{
    trp_commit_batch_t *batch = &writer->batch;
    troupe_err_t err = batch->is_open ? TROUPE_OK : commit_form(writer);
    if (err != TROUPE_OK) {
        return err;
    }
    if (batch->first_sent_ns == 0) {
        batch->first_sent_ns = trp_clock_boot();
    }
    const troupe_store_batch_t fenced = {writer->id, writer->turn, (void *)batch->rows.data,
                                         batch->rows.size / sizeof(troupe_store_row_t)};
    uint64_t turn = 0;
    err = writer->store->commit(writer->store, &fenced, &turn);
    if (err == TROUPE_OK) {
        commit_landed(writer);
        commit_confirm(writer);
    } else if (err == TROUPE_EREFUSED) {
        commit_refused(writer, turn);
        err = TROUPE_OK;
    } else if (err == TROUPE_EUNREACHABLE) {
        trp_trims_postpone(writer);
    }
    return err;
}
