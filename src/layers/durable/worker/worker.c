/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The steps that all workers share: their FETCH, the size of their batches, and the calls for a batch's entries. */

#include "durable/worker/worker.h"

#include "base/clock.h"
#include "base/sized.h"
#include "entity/state.h"

/* Without `batch_len`, a worker takes as many entries as it handles in this time. */
constexpr uint64_t WORKER_BATCH_NS = 250 * TRP_NS_PER_MS;
constexpr uint32_t WORKER_BATCH_FETCHES = 20; /* The time is also that of so many round trips to the store. */
/* The largest batch with `confirm`, which has no batch timer. A socket must have room for so many confirmations. */
constexpr uint32_t WORKER_CONFIRMED_LEN = 200;

troupe_err_t trp_worker_init(trp_worker_t *worker, troupe_node_t *node, const troupe_consumer_options_t *options)
{
    options = TRP_SIZED_READ(options);
    const trp_caller_t caller = TRP_CALLER_AS("troupe_consumer_*", node);
    TRP_REFUSE_IF(caller, options == nullptr, TRP_RULE_SIZED(options));
    TRP_REFUSE_IF(caller, options->window > TROUPE_CONSUMER_WINDOW_MAX, "options.window exceeds 1,024");
    TRP_REFUSE_IF(caller,
                  options->tries_max > TRP_DURABLE_TRIES_MAX && options->tries_max != TROUPE_CONSUMER_TRIES_UNLIMITED,
                  "options.tries_max must be at most 254, or TROUPE_CONSUMER_TRIES_UNLIMITED");
    TRP_REFUSE_IF(caller, options->result_age_ms != 0 && !options->results,
                  "options.result_age_ms needs options.results");

    *worker = (trp_worker_t){0};
    TROUPE_TRY(trp_durable_check_name(caller, options->name));
    TROUPE_TRY(trp_durable_client_init(&worker->client, node, options->topic));
    memcpy(worker->name, options->name, strlen(options->name) + 1);
    trp_buf_init(&worker->verdicts, TRP_DURABLE_VERDICTS_SIZE_MAX);
    trp_buf_init(&worker->batch, UINT32_MAX);

    worker->fetch = (trp_durable_fetch_t){.worker = worker->client.id,
                                          .len = trp_min(trp_or(options->batch_len, 1), TRP_DURABLE_BATCH_LEN),
                                          .start_seq = options->start_seq,
                                          .options = {.window = options->window,
                                                      .ack_timeout_ms = options->ack_timeout_ms,
                                                      .tries_max = options->tries_max,
                                                      .backoff_ms = options->backoff_ms},
                                          .is_by_speed = options->batch_len == 0,
                                          .is_on_guest = trp_entities_of(node)->self.is_guest};
    if (options->results) {
        worker->fetch.result_age_ms = trp_or(options->result_age_ms, TRP_DURABLE_RESULT_AGE_MS);
    }

    worker->attempt.lacks_results = !options->results;
    return TROUPE_OK;
}

troupe_err_t trp_worker_start(trp_worker_t *worker)
{
    const trp_durable_fetch_t *fetch = &worker->fetch;
    const bool is_renewed = fetch->options.ack_timeout_ms == 0 && !fetch->keeps_options;
    return trp_durable_client_create_job(&worker->client, worker->name, is_renewed, &worker->job);
}

void trp_worker_fini(trp_worker_t *worker)
{
    trp_job_destroy(&worker->job);
    trp_durable_batch_timer_destroy(&worker->batch_timer);
    trp_buf_fini(&worker->verdicts);
    trp_buf_fini(&worker->attempt.result);
}

trp_durable_frame_t trp_worker_frame(const trp_worker_t *worker, uint64_t wait_ms)
{
    trp_durable_fetch_t fetch = worker->fetch;
    fetch.settlements = trp_buf_view(&worker->verdicts);
    if (worker->is_ending || worker->is_retired || worker->is_stuck) {
        fetch.len = 0;
    }
    fetch.wait_ms = 0;
    if (fetch.len > 0) {
        fetch.wait_ms = trp_min(wait_ms, TRP_WORKER_WAIT_MS);
    }

    return (trp_durable_frame_t){
        .op = TRP_DURABLE_FETCH, .consumer = trp_view_from_string(worker->name), .fetch = fetch};
}

trp_durable_frame_t trp_worker_next_request(trp_worker_t *worker, uint64_t wait_ms)
{
    const bool is_probe = worker->has_batch && worker->fetch_ns == 0 && worker->fetch.is_by_speed;
    worker->fetched_ns = trp_clock_boot();
    return trp_worker_frame(worker, is_probe ? 0 : wait_ms);
}

void trp_worker_note_answer(trp_worker_t *worker, trp_durable_batch_t *batch)
{
    if (worker->job->is_renewed) { /* Another worker may have stored a longer one. */
        batch->ack_timeout_ms = trp_min(batch->ack_timeout_ms, TRP_DURABLE_ACK_TIMEOUT_MS);
    }

    trp_job_note_answer(worker->job);
    worker->fetch.blames_all = false;
    trp_buf_clear(&worker->verdicts);
    worker->fetch.serial++;

    const uint64_t fetch_ns = trp_clock_boot() - worker->fetched_ns + 1;
    if (worker->has_batch && (worker->fetch_ns == 0 || fetch_ns < worker->fetch_ns)) {
        worker->fetch_ns = fetch_ns;
    }

    worker->busy_ns = 0;
    worker->has_batch = batch->entries.size > 0;
}

bool trp_worker_make_receipt(const trp_worker_t *worker, trp_view_t entries, trp_durable_frame_t *ret_frame)
{
    trp_durable_entry_t entry;
    if (!trp_durable_take_entry(&entries, &entry) || entries.size > 0) {
        return false;
    }

    *ret_frame = (trp_durable_frame_t){.op = TRP_DURABLE_PROGRESS,
                                       .consumer = trp_view_from_string(worker->name),
                                       .progress = {.worker = worker->fetch.worker, .begun_seq = entry.seq}};
    return true;
}

uint64_t trp_worker_batch_ns(const trp_worker_t *worker)
{
    return trp_max(WORKER_BATCH_NS, WORKER_BATCH_FETCHES * worker->fetch_ns);
}

uint64_t trp_worker_time_left(const trp_worker_t *worker)
{
    if (worker == nullptr || !worker->fetch.is_by_speed) {
        return UINT64_MAX;
    }
    return trp_sub_or_zero(trp_worker_batch_ns(worker), worker->busy_ns);
}

void trp_worker_size_next_batch(trp_worker_t *worker)
{
    if (!worker->fetch.is_by_speed) {
        return;
    }

    trp_view_t verdicts = trp_buf_view(&worker->verdicts);
    trp_durable_settlement_t verdict;
    uint64_t len = 0;
    while (trp_durable_take_settlement(&verdicts, &verdict)) {
        len++;
    }

    const uint64_t by_speed = len * trp_worker_batch_ns(worker) / (worker->busy_ns + 1);
    const uint64_t limit = worker->confirm != nullptr ? WORKER_CONFIRMED_LEN : TRP_DURABLE_BATCH_TIMER_LEN;
    const uint64_t len_max = trp_min(trp_max(2 * len, worker->fetch.len), limit);
    worker->fetch.len = trp_max(trp_min(by_speed, len_max), 1);
}

uint64_t trp_worker_rollback(troupe_node_t *node)
{
    trp_entities_t *entities = trp_entities_of(node);
    return trp_max(atomic_load(&entities->store.rollback), atomic_load(&entities->heard_rollback));
}

bool trp_worker_is_node_stopping(const trp_worker_t *worker)
{
    return atomic_load(&worker->job->jobs->is_stopping);
}

trp_durable_settlement_t trp_worker_failure(const trp_durable_try_t *attempt, troupe_err_t error)
{
    const char *text = attempt->text;
    if (text[0] == '\0' && error != TROUPE_EFAILED) {
        text = troupe_err_name(error);
    }

    const bool is_hopeless = attempt->result_error != TROUPE_OK && attempt->result_error != TROUPE_ENOMEM;
    const troupe_lease_verdict_t verdict = is_hopeless ? TROUPE_LEASE_GIVE_UP : TROUPE_LEASE_RETRY;
    return (trp_durable_settlement_t){
        .lease = attempt->lease, .verdict = verdict, .delay_ms = attempt->delay_ms, .text = trp_view_from_string(text)};
}

trp_durable_settlement_t trp_worker_success(const trp_durable_try_t *attempt)
{
    if (attempt->result_error != TROUPE_OK) {
        return trp_worker_failure(attempt, attempt->result_error);
    }
    return (trp_durable_settlement_t){
        .lease = attempt->lease, .verdict = TROUPE_LEASE_DONE, .result = trp_buf_view(&attempt->result)};
}

static trp_durable_settlement_t worker_verdict(const trp_durable_delivery_t *delivery, troupe_err_t result)
{
    if (result == TROUPE_OK || result == TROUPE_EEND) {
        if (delivery->is_kept) {
            return (trp_durable_settlement_t){.lease = delivery->attempt->lease, .verdict = TRP_DURABLE_KEEP};
        }
        return trp_worker_success(delivery->attempt);
    }

    trp_durable_settlement_t failure = trp_worker_failure(delivery->attempt, result);
    if (delivery->is_given_up) {
        failure.verdict = TROUPE_LEASE_GIVE_UP;
    }
    return failure;
}

/* Leaves the rest of the text's bytes alone, because this runs for every entry. */
static void worker_begin_try(trp_durable_try_t *attempt, troupe_lease_t lease)
{
    attempt->lease = lease;
    attempt->delay_ms = 0;
    attempt->is_aborted = false;
    attempt->result_error = TROUPE_OK;
    trp_buf_clear(&attempt->result);
    attempt->text[0] = '\0';
}

/* A pass over the entries of a batch. */
typedef struct trp_worker_round {
    troupe_node_t *node;
    trp_worker_t *worker;
    trp_durable_delivery_t *delivery;
    trp_buf_t *verdicts;
    trp_view_t items; /* The entries that have not begun. */
    uint64_t rollback;
    uint64_t now_ns;
    uint64_t until_ns;
    bool is_over;
    trp_worker_outcome_t outcome;
} trp_worker_round_t;

static bool worker_end_round(trp_worker_round_t *round, trp_worker_outcome_t outcome)
{
    round->is_over = true;
    round->outcome = outcome;
    return false;
}

/* False: the round is over. */
static bool worker_begin_entry(trp_worker_round_t *round, trp_durable_entry_t *ret_entry)
{
    const trp_worker_t *worker = round->worker;
    const trp_durable_batch_t *batch = round->delivery->batch;
    if (trp_worker_rollback(round->node) != round->rollback || !trp_durable_take_entry(&round->items, ret_entry)) {
        return worker_end_round(round, TRP_WORKER_GOES_ON);
    }

    if (worker != nullptr) {
        if (trp_worker_is_node_stopping(worker)) {
            return worker_end_round(round, TRP_WORKER_NODE_STOPS);
        }
        if (trp_jobs_have_paused(worker->job->jobs, worker->fetched_ns, round->now_ns)) {
            return worker_end_round(round, TRP_WORKER_GOES_ON);
        }
        trp_job_set_entry(worker->job, ret_entry->seq);
    }

    worker_begin_try(round->delivery->attempt,
                     (troupe_lease_t){.seq = ret_entry->seq, .id = batch->lease_id, .generation = batch->generation});

    /* An entry whose verdict would find no room must not run, or it would run twice. */
    if (trp_buf_reserve(round->verdicts, TRP_DURABLE_SETTLEMENT_SIZE_MAX) != TROUPE_OK) {
        return worker_end_round(round, TRP_WORKER_LACKS_MEMORY);
    }
    return true;
}

/* Appends the verdict. False: the round is over. */
static bool worker_end_entry(trp_worker_round_t *round, troupe_err_t result)
{
    if (round->delivery->is_open) {
        return worker_end_round(round, result == TROUPE_EEND ? TRP_WORKER_ENDS : TRP_WORKER_HELD);
    }
    if (result == TROUPE_ECANCELED) {
        return worker_end_round(round, TRP_WORKER_ENDS);
    }

    const trp_durable_settlement_t verdict = worker_verdict(round->delivery, result);
    if (trp_durable_put_settlement(round->verdicts, &verdict) != TROUPE_OK) { /* For its result. */
        return worker_end_round(round, TRP_WORKER_LACKS_MEMORY);
    }

    const bool is_cut = round->worker != nullptr && !trp_durable_batch_timer_next(round->worker->batch_timer, &verdict);
    round->now_ns = trp_clock_boot();
    if (result == TROUPE_EEND) {
        return worker_end_round(round, TRP_WORKER_ENDS);
    }
    if (is_cut || round->now_ns >= round->until_ns || round->verdicts->size >= (size_t)TRP_DURABLE_BATCH_SIZE) {
        return worker_end_round(round, TRP_WORKER_GOES_ON);
    }
    return true;
}

trp_worker_outcome_t trp_worker_handle(troupe_node_t *node, const trp_durable_batch_t *batch, trp_worker_t *worker,
                                       trp_durable_delivery_t *delivery, trp_buf_t *verdicts)
{
    const uint64_t part_ns = trp_clock_from_ms(batch->ack_timeout_ms) / TRP_DURABLE_BATCH_PART;
    const uint64_t now_ns = trp_clock_boot();
    trp_worker_round_t round = {.node = node,
                                .worker = worker,
                                .delivery = delivery,
                                .verdicts = verdicts,
                                .items = batch->entries,
                                .now_ns = now_ns,
                                .until_ns = now_ns + trp_min(trp_worker_time_left(worker), part_ns)};
    if (worker != nullptr) {
        round.rollback = worker->rollback;
    } else {
        round.rollback = trp_worker_rollback(node);
    }

    const bool is_thread = worker != nullptr && worker->inbox != nullptr;
    delivery->batch = batch;
    delivery->tracer = trp_node_runtime(node)->tracer;
    delivery->round = is_thread ? &round : nullptr;

    trp_durable_entry_t entry;
    while (!round.is_over && worker_begin_entry(&round, &entry)) {
        troupe_err_t result = TROUPE_OK;
        if (trp_durable_deliver(node, &entry, delivery, &result) != TROUPE_OK) {
            (void)worker_end_round(&round, TRP_WORKER_LACKS_MEMORY);
        } else if (!round.is_over) { /* Otherwise troupe_entry_next has given the last verdict. */
            (void)worker_end_entry(&round, result);
        }
    }

    delivery->round = nullptr;
    return round.outcome;
}

troupe_err_t troupe_entry_next(const troupe_entry_t *entry, troupe_err_t result)
{
    TRP_REFUSE_NULL(nullptr, entry);

    trp_worker_round_t *round = trp_durable_delivery_of(entry)->round;
    if (round == nullptr) {
        return TROUPE_EPERM;
    }

    trp_durable_entry_t next;
    if (round->is_over || !worker_end_entry(round, result) || !worker_begin_entry(round, &next)) {
        return TROUPE_EEND;
    }

    if (trp_durable_deliver_next(round->node, &next, entry, result) != TROUPE_OK) {
        (void)worker_end_round(round, TRP_WORKER_LACKS_MEMORY);
        return TROUPE_EEND;
    }
    return TROUPE_OK;
}
