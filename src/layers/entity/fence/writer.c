/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/writer.h"

#include "base/backoff.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/text.h"
#include "base/thread.h"
#include "entity/fence/commit.h"
#include "entity/fence/loss/losses.h"
#include "entity/fence/loss/recheck.h"
#include "entity/fence/outbox.h"
#include "entity/fence/reads.h"
#include "entity/fence/rejects.h"
#include "entity/fence/rows.h"
#include "entity/fence/takeover.h"
#include "store/load.h"

#define WRITER_RETRY_MIN_NS (10 * TRP_NS_PER_MS)
#define WRITER_RETRY_MAX_NS (500 * TRP_NS_PER_MS)
/* The time that a stop has to free the shards, even after its deadline. */
#define WRITER_STOP_MIN_NS (250 * TRP_NS_PER_MS)
#define WRITER_ROW_SIZE_MAX 128u
#define WRITER_LOG_NS (10 * TRP_NS_PER_S) /* Between two records of one outage. */

/* ---- the thread ------------------------------------------------------------------------------ */

/* Logs the beginning of an outage, its end, and now and then that it lasts. */
static void writer_report(trp_writer_t *writer, troupe_err_t err)
{
    trp_log_t *log = writer->options.runtime->log;
    const char *problem = err != TROUPE_OK ? trp_writer_problem(writer, err) : "";
    uint64_t suppressed = 0;
    if (atomic_load(&writer->options.status->has_failed)) {
        return;
    }
    pthread_mutex_lock(&writer->mutex);
    bool was_failing = writer->info.problem[0] != '\0';
    writer->info.errors += err != TROUPE_OK;
    writer->info.has_failed = err == TROUPE_EBODY;
    trp_text_copy(writer->info.problem, sizeof(writer->info.problem), problem);
    pthread_mutex_unlock(&writer->mutex);
    if (err == TROUPE_OK) {
        TRP_LOG(was_failing ? log : NULL, TROUPE_LOG_ENTITY, TROUPE_LOG_INFO, "store.available",
                "turn=%llu", (unsigned long long)writer->turn);
    } else if (trp_log_limit_pass(&writer->log_limit, trp_clock_now(), WRITER_LOG_NS,
                                  &suppressed)) {
        TRP_LOG(log, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR, "store.unavailable",
                "error=%s problem=%s suppressed=%llu", troupe_err_name(err), problem,
                (unsigned long long)suppressed);
    }
}

static void writer_read_url(trp_writer_t *writer)
{
    trp_store_reread_url(writer->store, writer->options.url_file, &writer->url_hash,
                         writer->options.runtime->log);
}

/* Reads the record of losses, and then looks at the other writers. A resume is appended until the record has it. */
static troupe_err_t writer_look(trp_writer_t *writer)
{
    uint8_t bytes[WRITER_ROW_SIZE_MAX];
    trp_buf_t rows = trp_buf_fixed(bytes, sizeof(bytes));
    troupe_store_row_t row;
    uint64_t position = 0;
    troupe_err_t err = trp_losses_read(writer);
    if (err == TROUPE_OK && trp_losses_must_lift(writer, &row)) {
        err = trp_rows_add(&rows, &row);
    }
    if (err == TROUPE_OK && rows.size > 0) {
        err = trp_writer_append(writer, trp_runtime_system_index(writer->options.runtime), 0,
                                trp_writer_generation(writer->options.status), trp_buf_view(&rows),
                                &position);
    }
    TROUPE_TRY(err);
    return trp_takeover_look(writer);
}

/* A writer that has failed watches for a resume on another node. Its reads also lead the lease to the next primary. */
static troupe_err_t writer_await_resume(trp_writer_t *writer)
{
    const bool was_stopped = trp_losses_is_stopped(writer);
    troupe_err_t err = trp_losses_read(writer);
    if (err == TROUPE_OK && was_stopped && !trp_losses_is_stopped(writer)) {
        trp_commit_resume(writer);
    } else if (err == TROUPE_OK && trp_reads_are_ready(writer)) {
        err = trp_reads_run(writer); /* An operator may look at the data before the resume. */
    }
    return err;
}

/* Does one piece of each kind of work that is due, so that none starves. */
static troupe_err_t writer_use_store(trp_writer_t *writer)
{
    troupe_err_t err = trp_commit_open(writer);
    if (err == TROUPE_OK && writer->id != 0 &&
        (trp_commit_has_work(writer) || trp_clock_now() >= writer->commit_at)) {
        err = trp_commit_next(writer);
    }
    if (err == TROUPE_OK && writer->id != 0 && trp_reads_are_ready(writer)) {
        err = trp_reads_run(writer);
    }
    if (err == TROUPE_OK && writer->id != 0 && trp_clock_now() >= writer->look_at) {
        err = writer_look(writer);
    }
    if (err == TROUPE_OK && writer->id != 0) {
        err = trp_outbox_sweep(writer);
    }
    return err;
}

/* EAGAIN: the writer waits for the members (loss/recheck.h). */
static troupe_err_t writer_work(trp_writer_t *writer)
{
    const trp_writer_status_t *status = writer->options.status;
    writer->store->problem[0] = '\0';
    bool is_lost = true;
    troupe_err_t err =
        writer->losses.unstored != TRP_LOSS_NONE ? trp_losses_store(writer, &is_lost) : TROUPE_OK;
    if (!is_lost && atomic_load(&status->has_failed)) {
        trp_commit_resume(writer);
    }
    if (err == TROUPE_OK && atomic_load(&status->has_failed)) {
        err = writer_await_resume(writer);
    } else if (err == TROUPE_OK) {
        err = trp_recheck_step(writer);
        if (err == TROUPE_EAGAIN) {
            return err;
        }
        if (err == TROUPE_OK) {
            err = writer_use_store(writer);
        }
    }
    if (err != TROUPE_OK) {
        if (atomic_load(&status->store_id) != 0) {
            trp_writer_doubt(writer);
        }
        trp_takeover_forget(writer);
        writer_read_url(writer);
    }
    writer_report(writer, err);
    return err;
}

/* Takes note of what other threads have asked for. False: the thread is to end. */
static bool writer_goes_on(trp_writer_t *writer)
{
    trp_latch_shut(&writer->wake);
    pthread_mutex_lock(&writer->mutex);
    if (writer->must_look) {
        writer->look_at = 0;
    }
    writer->must_look = false;
    bool is_stopping = writer->is_stopping;
    bool must_resume = writer->must_resume;
    writer->must_resume = false;
    bool is_late = trp_clock_now() >= writer->stop_by_ns;
    pthread_mutex_unlock(&writer->mutex);
    const bool has_failed = atomic_load(&writer->options.status->has_failed);
    if (must_resume) {
        trp_losses_resume(writer);
    }
    if (has_failed && must_resume) {
        trp_commit_resume(writer);
    }
    return !is_stopping || (!has_failed && !is_late && trp_commit_has_work(writer));
}

/* When the next work is due, after a round without an error. */
static uint64_t writer_work_at(trp_writer_t *writer)
{
    if (atomic_load(&writer->options.status->has_failed)) {
        const bool is_idle =
            writer->losses.unstored == TRP_LOSS_NONE && !trp_reads_are_ready(writer);
        return is_idle ? trp_clock_now() + TRP_LEASE_RENEW_NS : 0;
    }
    if (writer->id == 0 || trp_commit_has_work(writer) || trp_reads_are_ready(writer) ||
        atomic_load(&writer->first_check) == TRP_FIRST_CHECK_WANTED) {
        return 0;
    }
    return trp_min(writer->commit_at, writer->look_at);
}

static void *writer_run(void *context)
{
    trp_writer_t *writer = context;
    trp_backoff_t backoff;
    trp_random_t random;
    uint64_t retry_at = 0;
    trp_backoff_init(&backoff, WRITER_RETRY_MIN_NS, WRITER_RETRY_MAX_NS, 0.5);
    trp_random_seed(&random, writer->options.runtime->uid);
    while (writer_goes_on(writer)) {
        if (trp_clock_now() < retry_at) {
            (void)trp_latch_wait(&writer->wake, retry_at);
            continue;
        }
        const troupe_err_t err = writer_work(writer);
        if (err == TROUPE_EAGAIN) {
            (void)trp_latch_wait(&writer->wake, writer->recheck.at);
        } else if (err != TROUPE_OK) {
            retry_at = trp_clock_now() + trp_backoff_next(&backoff, &random);
        } else {
            trp_backoff_reset(&backoff);
            const uint64_t at = writer_goes_on(writer) ? writer_work_at(writer) : 0;
            if (at != 0) {
                (void)trp_latch_wait(&writer->wake, at);
            }
        }
    }
    atomic_store(&writer->options.status->lease_until, 0);
    if (writer->losses.unstored != TRP_LOSS_NONE) {
        /* Without this record, a restart would go on as if nothing was lost. */
        (void)!trp_losses_store(writer, &(bool){true});
    }
    /* After an error, other nodes end this writer when its lease has expired. */
    if (writer->id != 0 && backoff.attempts == 0) {
        (void)!writer->store->end(writer->store, writer->id, writer->turn);
    }
    trp_latch_open(&writer->ended);
    return NULL;
}

static void writer_wake(trp_writer_t *writer)
{
    trp_latch_open(&writer->wake);
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t writer_open(trp_writer_t *writer, char problem[TROUPE_STORE_PROBLEM_SIZE])
{
    TROUPE_TRY(
        trp_store_load(writer->options.url, writer->options.create, &writer->store, problem));
    writer->has_backups = TRP_STORE_OPTIONAL(writer->store, backup) != NULL;
    writer->url_hash = trp_store_hash_url(writer->options.url);
    writer_read_url(writer); /* A node that rejoins has the options of its first start. */
    troupe_err_t err = trp_commit_open(writer);
    trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE,
                  err == TROUPE_ECLUSTER ? writer->failure : trp_writer_problem(writer, err));
    if (err == TROUPE_OK || err == TROUPE_EUNREACHABLE ||
        (err == TROUPE_EAUTH && writer->options.is_rejoin)) {
        err = trp_thread_start("troupe-store", writer_run, writer, &writer->thread);
        writer->has_thread = err == TROUPE_OK;
        trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE, "no thread can be started");
    }
    return err;
}

troupe_err_t trp_writer_start(const trp_writer_options_t *options, trp_writer_t **ret_writer,
                              char problem[TROUPE_STORE_PROBLEM_SIZE])
{
    trp_writer_t *writer = trp_calloc(1, sizeof(*writer));
    if (writer == NULL) {
        return TROUPE_ENOMEM;
    }
    writer->options = *options;
    (void)pthread_mutex_init(&writer->mutex, NULL);
    trp_latch_init(&writer->wake);
    trp_latch_init(&writer->ended);
    trp_list_init(&writer->reads);
    trp_buf_t *buffers[] = {&writer->queue,       &writer->backlog,        &writer->spared,
                            &writer->batch.rows,  &writer->batch.slots,    &writer->others,
                            &writer->trims.queue, &writer->outbox.entries, &writer->outbox.bytes,
                            &writer->trims.names};
    for (size_t i = 0; i < TRP_ARRAY_LEN(buffers); i++) {
        trp_buf_init(buffers[i], TRP_WRITER_QUEUE_MAX);
    }
    troupe_err_t err = writer_open(writer, problem);
    if (err != TROUPE_OK) {
        TRP_LOG(options->runtime->log, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR, "store.open_failed",
                "error=%s problem=%s", troupe_err_name(err), problem);
        trp_writer_destroy(&writer);
        return err;
    }
    *ret_writer = writer;
    return TROUPE_OK;
}

void trp_writer_stop(trp_writer_t *writer, uint64_t deadline_ns)
{
    if (writer == NULL || !writer->has_thread) {
        return;
    }
    pthread_mutex_lock(&writer->mutex);
    writer->is_stopping = true;
    writer->stop_by_ns = deadline_ns;
    const bool is_waiting_in_vain = writer->info.queued_bytes == 0 &&
                                    writer->losses.unstored == TRP_LOSS_NONE &&
                                    (writer->shown_id == 0 || writer->info.problem[0] != '\0');
    pthread_mutex_unlock(&writer->mutex);
    writer_wake(writer);
    if (TRP_STORE_OPTIONAL(writer->store, interrupt) != NULL) {
        const uint64_t at = trp_max(deadline_ns, trp_clock_now() + WRITER_STOP_MIN_NS);
        if (!trp_latch_wait(&writer->ended, is_waiting_in_vain ? 0 : at)) {
            writer->store->interrupt(writer->store);
        }
    }
    (void)pthread_join(writer->thread, NULL);
    writer->has_thread = false;
    TRP_LOG(atomic_load(&writer->options.status->has_trims) ? writer->options.runtime->log : NULL,
            TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, "store.trim_unfinished", "text=%s",
            "deleted rows keep their space until a node of release 0.4 or later removes them");
    /* Releases a SQLite file for the node's next incarnation. */
    writer->store->destroy(writer->store);
    writer->store = NULL;
}

void trp_writer_destroy(trp_writer_t **writer_p)
{
    trp_writer_t *writer = *writer_p;
    *writer_p = NULL;
    if (writer == NULL) {
        return;
    }
    if (writer->store != NULL) {
        writer->store->destroy(writer->store);
    }
    TRP_LIST_FOREACH_SAFE (link, &writer->reads) {
        trp_read_destroy(TRP_CONTAINER_OF(link, trp_read_t, link));
    }
    trp_rejects_clear(writer);
    trp_buf_fini(&writer->queue);
    trp_buf_fini(&writer->backlog);
    trp_buf_fini(&writer->spared);
    trp_buf_fini(&writer->batch.rows);
    trp_buf_fini(&writer->batch.slots);
    trp_buf_fini(&writer->others);
    trp_buf_fini(&writer->members_writes);
    trp_buf_fini(&writer->trims.queue);
    trp_buf_fini(&writer->trims.names);
    trp_buf_fini(&writer->rejects.trial);
    trp_buf_fini(&writer->outbox.entries);
    trp_buf_fini(&writer->outbox.bytes);
    (void)pthread_mutex_destroy(&writer->mutex);
    trp_free(writer);
}

/* ---- for other threads ----------------------------------------------------------------------- */

/* Locked. */
static troupe_err_t writer_enqueue(trp_writer_t *writer, trp_append_head_t head, trp_view_t rows)
{
    size_t size = sizeof(head) + rows.size;
    TROUPE_TRY(trp_buf_reserve(&writer->queue, size));
    (void)!trp_buf_append(&writer->queue, &head, sizeof(head));
    (void)!trp_buf_append(&writer->queue, rows.data, rows.size);
    writer->position++;
    writer->info.queued_bytes += size;
    if (writer->info.queued_bytes >= TRP_WRITER_QUEUE_FULL) {
        atomic_store(&writer->options.status->is_full, true);
    }
    return TROUPE_OK;
}

troupe_err_t trp_writer_append(trp_writer_t *writer, uint32_t dispatcher, uint64_t owner,
                               uint64_t generation, trp_view_t rows, uint64_t *ret_position)
{
    troupe_err_t err = TROUPE_OK;
    uint64_t position = (generation << TRP_GENERATION_SHIFT) + 1;
    pthread_mutex_lock(&writer->mutex);
    TRP_ASSERT(generation <= writer->position >> TRP_GENERATION_SHIFT);
    bool is_first = writer->queue.size == 0;
    if (generation == writer->position >> TRP_GENERATION_SHIFT) {
        err = writer_enqueue(writer, (trp_append_head_t){(uint32_t)rows.size, dispatcher, owner},
                             rows);
        position = writer->position;
        writer->appended[dispatcher] = position;
    }
    pthread_mutex_unlock(&writer->mutex);
    if (is_first) {
        writer_wake(writer);
    }
    if (err == TROUPE_OK) {
        *ret_position = position;
    }
    return err;
}

trp_map_t trp_writer_take_rejections(trp_writer_t *writer, uint32_t dispatcher)
{
    pthread_mutex_lock(&writer->mutex);
    const trp_map_t rejections = writer->rejections[dispatcher];
    trp_map_init(&writer->rejections[dispatcher]);
    writer->rejected_until = writer->position;
    atomic_fetch_sub(&writer->options.status->rejecting, rejections.len > 0);
    pthread_mutex_unlock(&writer->mutex);
    return rejections;
}

uint64_t trp_writer_turn(trp_writer_t *writer, uint64_t *ret_id)
{
    pthread_mutex_lock(&writer->mutex);
    const uint64_t turn = writer->shown_turn;
    *ret_id = writer->shown_id;
    pthread_mutex_unlock(&writer->mutex);
    return turn;
}

trp_last_write_t trp_writer_last_write(trp_writer_t *writer)
{
    pthread_mutex_lock(&writer->mutex);
    trp_last_write_t write = writer->last_write;
    pthread_mutex_unlock(&writer->mutex);
    write.is_active = trp_clock_boot() < atomic_load(&writer->options.status->lease_until) ||
                      atomic_load(&writer->options.status->has_failed);
    return write;
}

void trp_writer_take_last_writes(trp_writer_t *writer, uint64_t round, trp_buf_t writes)
{
    pthread_mutex_lock(&writer->mutex);
    trp_buf_fini(&writer->members_writes);
    writer->members_writes = writes;
    atomic_store(&writer->options.status->answered_round, round);
    pthread_mutex_unlock(&writer->mutex);
    writer_wake(writer);
}

void trp_writer_read(trp_writer_t *writer, uint32_t dispatcher, trp_read_t *read)
{
    TRP_ASSERT(dispatcher < writer->options.runtime->len);
    read->dispatcher = dispatcher;
    pthread_mutex_lock(&writer->mutex);
    read->after = writer->position;
    (trp_read_is_eager(read) ? trp_list_push_front : trp_list_push_back)(&writer->reads,
                                                                         &read->link);
    pthread_mutex_unlock(&writer->mutex);
    writer_wake(writer);
}

void trp_writer_abandon(trp_writer_t *writer, trp_read_t *read)
{
    pthread_mutex_lock(&writer->mutex);
    const bool is_in_use = !trp_list_is_linked(&read->link) && !trp_latch_is_set(&read->answered);
    read->is_abandoned = true;
    trp_list_unlink(&read->link);
    pthread_mutex_unlock(&writer->mutex);
    if (!is_in_use) {
        trp_read_destroy(read);
    }
}

bool trp_writer_has_members_writes(trp_writer_t *writer)
{
    if (trp_writer_advance_check(writer, TRP_FIRST_CHECK_NONE)) {
        writer_wake(writer);
    }
    return atomic_load(&writer->first_check) == TRP_FIRST_CHECK_DONE &&
           !atomic_load(&writer->options.status->is_stop_stored);
}

void trp_writer_resume(trp_writer_t *writer)
{
    pthread_mutex_lock(&writer->mutex);
    writer->must_resume = true;
    pthread_mutex_unlock(&writer->mutex);
    writer_wake(writer);
}

void trp_writer_look_now(trp_writer_t *writer)
{
    pthread_mutex_lock(&writer->mutex);
    writer->must_look = true;
    pthread_mutex_unlock(&writer->mutex);
    writer_wake(writer);
}

troupe_err_t trp_writer_spare(trp_writer_t *writer, const uint64_t *nodes, size_t len)
{
    const trp_view_t spared = trp_view_make(nodes, len * sizeof(*nodes));
    pthread_mutex_lock(&writer->mutex);
    bool is_new =
        writer->spared.data == NULL || !trp_view_equal(trp_buf_view(&writer->spared), spared);
    troupe_err_t err = is_new ? trp_buf_reserve(&writer->spared, spared.size + 1) : TROUPE_OK;
    if (is_new && err == TROUPE_OK) {
        trp_buf_clear(&writer->spared);
        err = trp_buf_append(&writer->spared, spared.data, spared.size);
        writer->must_look = true;
    }
    pthread_mutex_unlock(&writer->mutex);
    if (is_new) {
        writer_wake(writer);
    }
    return err;
}

troupe_err_t trp_writer_backup(const trp_writer_t *writer, const char *path,
                               troupe_store_cancel_fn is_cancelled, void *context,
                               char problem[TROUPE_STORE_PROBLEM_SIZE])
{
    troupe_store_t *store = NULL;
    if (writer == NULL || !writer->has_backups) {
        trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE,
                      writer == NULL ? "the node has no store"
                                     : "this engine makes no backups; for PostgreSQL, use pg_dump");
        return writer == NULL ? TROUPE_ENOENT : TROUPE_EPERM;
    }
    troupe_err_t err = trp_store_load(writer->options.url, writer->options.create, &store, problem);
    if (err == TROUPE_OK) {
        err = store->backup(store, path, is_cancelled, context);
        trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE, store->problem);
        store->destroy(store);
    }
    TRP_LOG(writer->options.runtime->log, TROUPE_LOG_ENTITY,
            err == TROUPE_OK ? TROUPE_LOG_INFO : TROUPE_LOG_ERROR, "store.backup",
            "result=%s problem=%s", troupe_err_name(err), problem);
    return err;
}

void trp_writer_lead(const trp_writer_t *writer, troupe_store_t *follower)
{
    if (TRP_STORE_OPTIONAL(follower, follow) != NULL &&
        TRP_STORE_OPTIONAL(writer->store, follow) == follower->follow) {
        follower->follow(follower, writer->store);
    }
}

void trp_writer_info(trp_writer_t *writer, troupe_store_info_t *ret_info)
{
    const trp_writer_status_t *status = writer->options.status;
    const uint64_t no_room_until = atomic_load(&status->no_room_until);
    pthread_mutex_lock(&writer->mutex);
    *ret_info = writer->info;
    ret_info->is_full = no_room_until != 0;
    if (writer->failure[0] != '\0') {
        ret_info->has_failed = true;
        trp_text_copy(ret_info->problem, sizeof(ret_info->problem), writer->failure);
    } else if (ret_info->is_full && ret_info->problem[0] == '\0') {
        trp_text_copy(ret_info->problem, sizeof(ret_info->problem),
                      "the database or its disk is full");
    } else if (atomic_load(&status->is_stop_stored) && ret_info->problem[0] == '\0') {
        trp_text_copy(ret_info->problem, sizeof(ret_info->problem), TRP_WRITER_STOP_TEXT);
    }
    pthread_mutex_unlock(&writer->mutex);
    ret_info->is_available = atomic_load(&status->lease_until) > trp_clock_boot();
}
