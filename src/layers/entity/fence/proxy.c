/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/proxy.h"

#include "base/lock.h"
#include "base/number.h"
#include "base/text.h"
#include "entity/fence/state.h"
#include "net/link/link.h"

/* The detour begins when so little of the lease is left. That is after one call that has timed out. */
constexpr uint64_t PROXY_LEASE_LEFT_NS = 2 * TRP_NS_PER_S;
/* After this time, the writer tries its engine again. A shorter outage moves no key. */
constexpr uint64_t PROXY_RETRY_NS = 5 * TRP_NS_PER_S;
/* A call waits behind several others, and each may take 3 s. A proxy that fails or becomes unreachable ends the wait
 * sooner, so this time passes only if a message was lost. */
constexpr uint64_t PROXY_SILENCE_NS = 20 * TRP_NS_PER_S;
constexpr uint64_t PROXY_POLL_NS = 50 * TRP_NS_PER_MS;

/* The results that an answer can have, by their codes. After any other, the call may or may not have happened. */
static const troupe_err_t proxy_results[] = {TROUPE_OK, TROUPE_EREFUSED, TROUPE_EBODY, TROUPE_EFULL, TROUPE_ESYSTEM};

static trp_writer_t *proxy_writer(troupe_store_t *store)
{
    return TRP_CONTAINER_OF(store, trp_writer_t, proxy.store);
}

static bool proxy_is_stopping(trp_writer_t *writer)
{
    TRP_LOCK(&writer->mutex);
    return writer->is_stopping;
}

/* ---- exchanging parts ------------------------------------------------------------------------ */

void trp_proxy_take_answer(trp_writer_t *writer, uint64_t node, const trp_control_t *part)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    {
        TRP_LOCK(&writer->mutex);
        if (node != proxy->awaited || part->id != proxy->calls) {
            return;
        }

        const bool is_taken = part->serial == proxy->answer.size &&
                              trp_buf_append(&proxy->answer, part->bytes.data, part->bytes.size) == TROUPE_OK;
        proxy->flags = is_taken ? part->flags : TRP_PART_FAILED;
        proxy->awaited = 0;
    }
    trp_latch_open(&proxy->answered);
}

troupe_err_t trp_proxy_send_part(trp_link_t *link, uint64_t node, const trp_control_t *part)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t out;
    trp_buf_init(&out, TRP_LINK_SERVICE_SIZE_MAX);
    TROUPE_TRY(trp_control_write(&out, part));
    return trp_link_control_send(link, node, TRP_SERVICE_ENTITY, out.data, out.size);
}

static void proxy_await_reply(trp_writer_t *writer, uint64_t until)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    while (!trp_latch_wait(&proxy->answered, trp_clock_now() + PROXY_POLL_NS)) {
        const bool is_chosen = atomic_load(&writer->options.status->proxy) == proxy->node;
        if (!is_chosen || trp_clock_now() >= until || proxy_is_stopping(writer)) {
            return;
        }
    }
}

/* Sends one message to the proxy, and returns the flags of its reply. */
static uint8_t proxy_exchange(trp_writer_t *writer, const trp_control_t *part)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    trp_latch_shut(&proxy->answered);
    {
        TRP_LOCK(&writer->mutex);
        proxy->awaited = proxy->node;
        proxy->flags = TRP_PART_FAILED;
    }

    const uint64_t until = trp_clock_now() + PROXY_SILENCE_NS;
    if (trp_proxy_send_part(writer->options.link, proxy->node, part) == TROUPE_OK) {
        proxy_await_reply(writer, until);
    }

    TRP_LOCK(&writer->mutex);
    proxy->awaited = 0;
    return proxy->flags;
}

/* Sends a call, and fetches its answer. One part is in flight at a time, so that heartbeats never wait for long. */
static bool proxy_transfer(trp_writer_t *writer, trp_view_t call)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    {
        TRP_LOCK(&writer->mutex);
        proxy->calls++;
        trp_buf_clear(&proxy->answer);
    }

    uint8_t flags = TRP_PART_MORE;
    for (size_t at = 0; at < call.size && flags == TRP_PART_MORE; at += TRP_PART_SIZE_MAX) {
        const trp_control_t part = trp_control_part(TRP_CONTROL_CALL, proxy->calls, call, at);
        flags = proxy_exchange(writer, &part);
    }

    /* A reply that brings nothing would not end the loop. */
    for (size_t at = 0; flags == TRP_PART_MORE && proxy->answer.size > at;) {
        at = proxy->answer.size;
        const trp_control_t fetch = {
            .kind = TRP_CONTROL_CALL, .flags = TRP_PART_FETCH, .id = proxy->calls, .serial = at};
        flags = proxy_exchange(writer, &fetch);
    }

    return flags == 0;
}

/* ---- the store that calls the proxy ---------------------------------------------------------- */

static troupe_err_t proxy_fail(troupe_store_t *store)
{
    trp_text_copy(store->problem, sizeof(store->problem), "the proxy has given no answer");
    return TROUPE_EUNREACHABLE;
}

/* Begins a call in the proxy's buffer. */
static troupe_err_t proxy_begin(troupe_store_t *store, trp_store_call_op_t op, uint64_t first, uint64_t second)
{
    trp_writer_proxy_t *proxy = &proxy_writer(store)->proxy;
    const trp_store_call_t call = {.code = op, .connection = proxy->connection, .first = first, .second = second};
    trp_buf_clear(&proxy->call);
    return trp_store_call_write(&proxy->call, &call);
}

/* Makes that call. The answer is valid until the next one, and is also given with an error of the proxy's engine. */
static troupe_err_t proxy_finish(troupe_store_t *store, trp_store_call_t *ret_answer)
{
    trp_writer_t *writer = proxy_writer(store);
    trp_writer_proxy_t *proxy = &writer->proxy;
    if (!proxy_transfer(writer, trp_buf_view(&proxy->call)) ||
        trp_store_call_read(trp_buf_view(&proxy->answer), ret_answer) != TROUPE_OK ||
        ret_answer->code >= TRP_ARRAY_LEN(proxy_results)) {
        return proxy_fail(store);
    }

    /* The check after a failure is no progress, or else a batch that always fails would hold the node's keys. */
    if (writer->recheck.state == TRP_RECHECK_DONE) {
        atomic_store(&writer->options.status->progress_at, trp_clock_boot());
    }

    proxy->connection = ret_answer->connection;
    return proxy_results[ret_answer->code];
}

static troupe_err_t proxy_commit(troupe_store_t *store, const troupe_store_batch_t *batch, uint64_t *ret_turn)
{
    TROUPE_TRY(proxy_begin(store, TRP_STORE_CALL_COMMIT, batch->writer, batch->turn));
    for (size_t i = 0; i < batch->len; i++) {
        TROUPE_TRY(trp_store_call_write_row(&proxy_writer(store)->proxy.call, batch->rows[i].op, &batch->rows[i]));
    }

    trp_store_call_t answer = {};
    const troupe_err_t err = proxy_finish(store, &answer);
    if (err == TROUPE_EREFUSED) {
        *ret_turn = answer.first;
    }
    return err;
}

static troupe_err_t proxy_read_some(troupe_store_t *store, const troupe_store_query_t *queries, size_t *len,
                                    size_t size, troupe_store_row_fn fn, void *context)
{
    trp_buf_t *call = &proxy_writer(store)->proxy.call;
    TROUPE_TRY(proxy_begin(store, TRP_STORE_CALL_READ, size, 0));
    for (size_t i = 0; i < *len; i++) {
        const troupe_store_row_t limits = {.seq = queries[i].len_max, .version = queries[i].size_max};
        TROUPE_TRY(trp_store_call_write_row(call, queries[i].range, &queries[i].from));
        TROUPE_TRY(trp_store_call_write_row(call, 0, &limits));
    }

    trp_store_call_t answer = {};
    TROUPE_TRY(proxy_finish(store, &answer));

    /* Only a read with a size may be answered in part. */
    const size_t len_min = size == 0 ? *len : 1;
    if (answer.first == 0 || answer.first < len_min || answer.first > *len) {
        return proxy_fail(store);
    }

    uint64_t index = 0;
    troupe_store_row_t row;
    while (trp_store_call_take_row(&answer.rows, &index, &row) && index < answer.first) {
        fn(context, index, &row);
    }

    *len = answer.first;
    return TROUPE_OK;
}

static troupe_err_t proxy_read(troupe_store_t *store, const troupe_store_query_t *queries, size_t len,
                               troupe_store_row_fn fn, void *context)
{
    return proxy_read_some(store, queries, &len, 0, fn, context);
}

static troupe_err_t proxy_look(troupe_store_t *store, uint64_t first, uint64_t len,
                               const troupe_store_visitor_t *visitor)
{
    trp_store_call_t answer = {};
    TROUPE_TRY(proxy_begin(store, TRP_STORE_CALL_LOOK, first, len));
    TROUPE_TRY(proxy_finish(store, &answer));

    uint64_t is_shard = 0;
    troupe_store_row_t row;
    while (trp_store_call_take_row(&answer.rows, &is_shard, &row)) {
        if (is_shard != 0) {
            visitor->shard(visitor->context, row.shard, row.version, row.seq);
        } else {
            visitor->writer(visitor->context, row.shard, row.version, row.seq);
        }
    }
    return TROUPE_OK;
}

/* A new generation has nothing to save, so it waits for the node's own engine. */
static troupe_err_t proxy_open(troupe_store_t *store, uint64_t, uint64_t, uint64_t *)
{
    return proxy_fail(store);
}

/* Takeovers are left to the nodes that reach the database. */
static troupe_err_t proxy_end(troupe_store_t *, uint64_t, uint64_t)
{
    return TROUPE_EREFUSED;
}

/* ---- choosing the way ------------------------------------------------------------------------ */

/* The node appends a shard's release before it clears `has_shards`, so that flag is read first. */
bool trp_proxy_is_needed(trp_writer_t *writer)
{
    const trp_writer_status_t *status = writer->options.status;
    const bool has_shards = atomic_load(&status->has_shards);

    TRP_LOCK(&writer->mutex);
    if (writer->shown_id == 0 || writer->is_stopping) {
        return false;
    }
    return has_shards || writer->position != trp_writer_confirmed(status);
}

/* The other way may lead to another server, so the database is checked as after a failed call. */
static void proxy_switch(trp_writer_t *writer, uint64_t node)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    proxy->node = node;
    proxy->connection = 0;
    proxy->store = (troupe_store_t){.open = proxy_open,
                                    .commit = proxy_commit,
                                    .read = proxy_read,
                                    .look = proxy_look,
                                    .end = proxy_end,
                                    .range_max = writer->engine->range_max,
                                    .read_some = proxy_read_some};
    writer->store = node != 0 ? &proxy->store : writer->engine;
    trp_writer_doubt(writer);

    trp_buf_clear(&proxy->call);
    trp_buf_trim(&proxy->call, 0);

    TRP_LOCK(&writer->mutex);
    trp_buf_clear(&proxy->answer);
    trp_buf_trim(&proxy->answer, 0);
}

static void proxy_set_flag(const trp_writer_t *writer, _Atomic bool *flag, bool value)
{
    if (atomic_exchange(flag, value) != value) {
        trp_writer_tell_change(writer);
    }
}

static void proxy_after_engine(trp_writer_t *writer, troupe_err_t err)
{
    trp_writer_status_t *status = writer->options.status;
    trp_writer_proxy_t *proxy = &writer->proxy;
    proxy_set_flag(writer, &status->is_failing, err != TROUPE_OK);
    if (err == TROUPE_OK) {
        proxy->retry_at = 0;
        proxy_set_flag(writer, &status->is_cut_off, false);
        return;
    }

    /* The database has served the proxy, and yet it fails this node. */
    if (proxy->retry_at != 0) {
        proxy_set_flag(writer, &status->is_cut_off, true);
    }

    const uint64_t node = atomic_load(&status->proxy);
    const bool is_urgent =
        trp_clock_boot() + PROXY_LEASE_LEFT_NS >= atomic_load(&status->lease_until) || atomic_load(&status->is_cut_off);
    if (node != 0 && is_urgent && trp_proxy_is_needed(writer)) {
        proxy_switch(writer, node);
    }
}

static void proxy_after_proxy(trp_writer_t *writer, troupe_err_t err)
{
    trp_writer_proxy_t *proxy = &writer->proxy;
    const uint64_t now = trp_clock_now();
    if (err != TROUPE_OK) {
        proxy->retry_at = 0; /* The database may be away for all. */
    } else if (proxy->retry_at == 0) {
        proxy->retry_at = now + PROXY_RETRY_NS;
        TRP_LOG(writer->options.runtime->log, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN, "store.proxied",
                "node=%016llx text=%s", (unsigned long long)proxy->node,
                "this node reaches the database only through that member; if that lasts, its keys move");
    }

    /* A try of the engine may block for seconds, and must not delay the move. */
    const bool must_retry = now >= proxy->retry_at && !atomic_load(&writer->options.status->is_cut_off);
    if (err != TROUPE_OK || must_retry || !trp_proxy_is_needed(writer)) {
        proxy_switch(writer, 0);
    }
}

void trp_proxy_choose(trp_writer_t *writer, troupe_err_t err)
{
    if (writer->store == writer->engine) {
        proxy_after_engine(writer, err);
    } else {
        proxy_after_proxy(writer, err);
    }
}

/* ---- being a proxy --------------------------------------------------------------------------- */

typedef struct proxy_job {
    troupe_store_t *engine;
    trp_store_call_t call;
    trp_buf_t arguments; /* Holds the call's rows or queries. */
    trp_buf_t *answer;
    uint64_t number; /* The answer's first number. */
    bool is_incomplete;
} proxy_job_t;

static void proxy_on_row(void *context, size_t index, const troupe_store_row_t *row)
{
    proxy_job_t *job = context;
    if (trp_store_call_write_row(job->answer, index, row) != TROUPE_OK) {
        job->is_incomplete = true;
    }
}

static void proxy_on_writer(void *context, uint64_t id, uint64_t node, uint64_t turn)
{
    proxy_on_row(context, 0, &(troupe_store_row_t){.shard = id, .version = node, .seq = turn});
}

static void proxy_on_shard(void *context, uint64_t id, uint64_t writer, uint64_t epoch)
{
    proxy_on_row(context, 1, &(troupe_store_row_t){.shard = id, .version = writer, .seq = epoch});
}

static troupe_err_t proxy_serve_commit(proxy_job_t *job)
{
    uint64_t op = 0;
    troupe_store_row_t row;
    while (trp_store_call_take_row(&job->call.rows, &op, &row)) {
        if (op < TROUPE_STORE_APPEND || op > TROUPE_STORE_FREE) {
            return TROUPE_EPROTOCOL;
        }
        if (row.key.size > TROUPE_STORE_KEY_SIZE_MAX || row.name.size > TROUPE_STORE_KEY_SIZE_MAX) {
            return TROUPE_EPROTOCOL;
        }

        row.op = (troupe_store_op_t)op;
        TROUPE_TRY(trp_buf_append(&job->arguments, &row, sizeof(row)));
    }

    const troupe_store_batch_t batch = {.writer = job->call.first,
                                        .turn = job->call.second,
                                        .rows = (void *)job->arguments.data,
                                        .len = job->arguments.size / sizeof(row)};
    return job->engine->commit(job->engine, &batch, &job->number);
}

static troupe_err_t proxy_serve_read(proxy_job_t *job)
{
    troupe_store_t *engine = job->engine;
    troupe_store_query_t query;
    troupe_store_row_t limits;
    uint64_t range = 0;
    uint64_t unused = 0;
    while (trp_store_call_take_row(&job->call.rows, &range, &query.from) &&
           trp_store_call_take_row(&job->call.rows, &unused, &limits)) {
        query.range = (troupe_store_range_t)range;
        query.len_max = (uint32_t)limits.seq;
        query.size_max = (uint32_t)limits.version;

        const bool is_known_range = range != 0 && range <= trp_max(engine->range_max, TROUPE_STORE_DUE);
        if (!is_known_range || query.len_max == 0 || query.size_max == 0) {
            return TROUPE_EPROTOCOL;
        }
        TROUPE_TRY(trp_buf_append(&job->arguments, &query, sizeof(query)));
    }

    const troupe_store_query_t *queries = (void *)job->arguments.data;
    size_t len = job->arguments.size / sizeof(query);
    if (len == 0 || len > TRP_WRITER_READS_MAX) {
        return TROUPE_EPROTOCOL;
    }

    if (job->call.first != 0 && engine->read_some != nullptr) {
        TROUPE_TRY(engine->read_some(engine, queries, &len, job->call.first, proxy_on_row, job));
    } else {
        TROUPE_TRY(engine->read(engine, queries, len, proxy_on_row, job));
    }

    job->number = len;
    return TROUPE_OK;
}

static troupe_err_t proxy_serve_call(proxy_job_t *job)
{
    const troupe_store_visitor_t visitor = {.writer = proxy_on_writer, .shard = proxy_on_shard, .context = job};
    if (job->call.code == TRP_STORE_CALL_LOOK && job->call.second <= TROUPE_KIND_SHARDS) {
        return job->engine->look(job->engine, job->call.first, job->call.second, &visitor);
    }
    if (job->call.code == TRP_STORE_CALL_READ) {
        return proxy_serve_read(job);
    }
    if (job->call.code == TRP_STORE_CALL_COMMIT) {
        return proxy_serve_commit(job);
    }
    return TROUPE_EPROTOCOL;
}

/* After a failure, the engine may reach another server. The caller must then check the database too, so its call fails
 * if this node has had a failure since the caller's last one. */
static bool proxy_may_serve(const trp_writer_t *writer, const trp_store_call_t *call)
{
    if (writer->store != writer->engine || writer->id == 0 || writer->recheck.state != TRP_RECHECK_DONE) {
        return false;
    }
    return call->connection == 0 || call->connection == writer->doubts + 1;
}

void trp_proxy_serve(trp_writer_t *writer, trp_read_t *read)
{
    proxy_job_t job = {.engine = writer->engine, .answer = &read->rows};
    trp_store_call_t answer = {.connection = writer->doubts + 1};
    if (trp_store_call_read(trp_buf_view(&read->call), &job.call) != TROUPE_OK || !proxy_may_serve(writer, &job.call) ||
        trp_store_call_write(job.answer, &answer) != TROUPE_OK) {
        return;
    }

    trp_buf_init(&job.arguments, TRP_WRITER_QUEUE_MAX);
    const troupe_err_t err = proxy_serve_call(&job);
    trp_buf_fini(&job.arguments);

    while (answer.code < TRP_ARRAY_LEN(proxy_results) && proxy_results[answer.code] != err) {
        answer.code++;
    }
    if (answer.code == TRP_ARRAY_LEN(proxy_results)) {
        trp_writer_doubt(writer);
    }

    /* The head is known only now, and replaces the first one. */
    const size_t size = job.answer->size;
    answer.first = job.number;
    trp_buf_clear(job.answer);
    if (!job.is_incomplete && trp_store_call_write(job.answer, &answer) == TROUPE_OK) {
        job.answer->size = size;
    }
}
