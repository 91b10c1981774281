/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/jobs.h"

#include <inttypes.h>
#include <string.h>

#include "durable/client.h"
#include "entity/shards.h"
#include "simulator/random/database.h"
#include "store/rows.h"

#define JOBS_TOPIC "jobs"
#define JOBS_MAX 65536u
#define JOBS_KEYS 7u
#define JOBS_TICK_MS 1100u
#define JOBS_TIMEOUT_MS 20000u
#define JOBS_DELAY_MAX_MS 20000u
#define JOBS_WORK_MAX_MS 400u
/* One run in eight begins with so many quick jobs that the default window parks some. */
#define JOBS_BURST_LEN 2400u
#define JOBS_BURST_WORK_MAX_MS 20u

enum { JOBS_TICK = 1 }; /* The other timers have a job's number plus one as their key. */

/* An entry's body is the job's number, from which all else follows. */
typedef struct job {
    uint64_t sent_ms;
    uint64_t seq; /* 0: no worker has had it. */
    bool is_confirmed;
    bool has_ended; /* It is done, or a dead letter. */
} job_t;

typedef struct job_key {
    uint64_t last_seq; /* The number of the job that has begun last. */
    uint64_t running;  /* That job, or 0 once its worker has given a verdict. */
    const life_t *worker;
} job_key_t;

typedef struct jobs_member {
    const life_t *life;
    troupe_ref_t producer;
} jobs_member_t;

/* The body of the timer that ends a job. */
typedef struct jobs_end {
    troupe_lease_t lease;
    uint64_t number;
    uint64_t fails;
} jobs_end_t;

static troupe_consumer_options_t jobs_consumer = {.size = sizeof(jobs_consumer),
                                                  .topic = JOBS_TOPIC,
                                                  .name = "work",
                                                  .ack_timeout_ms = 15000,
                                                  .tries_max = 4,
                                                  .backoff_ms = 100};

static job_t jobs[JOBS_MAX];
static uint64_t jobs_len;
static job_key_t job_keys[JOBS_KEYS];
static bool is_removing;

static uint64_t jobs_burst_len(void)
{
    return trp_hash_u64(record.plan->seed) % 8 == 0 ? JOBS_BURST_LEN : 0;
}

static uint64_t job_work_ms(uint64_t number)
{
    return trp_hash_u64(number) % (number <= jobs_burst_len() ? JOBS_BURST_WORK_MAX_MS : JOBS_WORK_MAX_MS);
}

static uint64_t job_delay_ms(uint64_t number)
{
    return number % 3 == 0 ? trp_hash_u64(number) % JOBS_DELAY_MAX_MS + 1 : 0;
}

/* NULL: the job has no key. */
static job_key_t *job_key_of(uint64_t number)
{
    return number % 5 != 0 ? &job_keys[trp_hash_u64(~number) % JOBS_KEYS] : NULL;
}

static excuse_t jobs_excuse_of(trp_fault_kind_t kind, excuse_t excuse)
{
    return excuse_if(database_fault(kind) != NULL, excuse);
}

/* Another database gives the same numbers to other jobs, and lacks some. */
static excuse_t jobs_store_excuse(void)
{
    return excuse_either(excuse_if(record.restored_ms != 0, EXCUSE_RESTORE),
                         excuse_if(record.is_copy_harmful, EXCUSE_COPY));
}

/* A worker that is given up may still run, and its key goes on. */
static excuse_t jobs_order_excuse(void)
{
    const excuse_t worker = excuse_either(record.may_down, record.guests_may_down);
    return excuse_either(jobs_store_excuse(), excuse_either(worker, jobs_excuse_of(TRP_FAULT_PAUSE, EXCUSE_PAUSE)));
}

/* ---- on the nodes ---------------------------------------------------------------------------- */

static void jobs_check_delivery(const troupe_entry_t *entry, uint64_t number)
{
    job_t *job = &jobs[number];
    if (record_check("jobs", (job->seq != 0 && job->seq != entry->seq) || entry->missed > 0, jobs_store_excuse())) {
        record_fail("jobs", "job %" PRIu64 " is stored twice, or follows removed ones", number);
    }
    if (record_check("jobs", record_now() < job->sent_ms + job_delay_ms(number),
                     jobs_excuse_of(TRP_FAULT_DRIFT, EXCUSE_DRIFT))) {
        record_fail("jobs", "job %" PRIu64 " comes early", number);
    }
    job->seq = entry->seq;
}

static void jobs_check_key(const life_t *life, const troupe_entry_t *entry, uint64_t number)
{
    job_key_t *key = job_key_of(number);
    if (key == NULL || life->has_ended) {
        return;
    }
    const bool is_busy = key->running != 0 && key->running != number && !key->worker->has_ended;
    if (record_check("jobs", entry->seq < key->last_seq || is_busy, jobs_order_excuse())) {
        record_fail("jobs", "entry %" PRIu64 " begins after or beside entry %" PRIu64 " of its key", entry->seq,
                    key->last_seq);
    }
    *key = (job_key_t){entry->seq, number, life};
}

typedef struct jobs_worker {
    troupe_actor_t *self;
    const life_t *life;
} jobs_worker_t;

static troupe_err_t jobs_begin(const troupe_entry_t *entry, void *context)
{
    const jobs_worker_t *worker = context;
    const uint64_t number = *(const uint64_t *)entry->message.body;
    jobs_end_t end = {.number = number, .fails = number % 41 == 0 || (number % 7 == 0 && entry->failures == 0)};
    jobs_check_delivery(entry, number);
    jobs_check_key(worker->life, entry, number);
    MUST(troupe_entry_keep(entry, &end.lease));
    return troupe_timer_once(worker->self, number + 1, job_work_ms(number), TROUPE_TYPE_BYTES, &end, sizeof(end));
}

static void jobs_finish(troupe_actor_t *self, const jobs_end_t *end)
{
    job_key_t *key = job_key_of(end->number);
    if (key != NULL && key->running == end->number) {
        key->running = 0;
    }
    jobs[end->number].has_ended |= !end->fails;
    (void)!troupe_consumer_tell(self, &jobs_consumer, end->lease, end->fails ? TROUPE_LEASE_RETRY : TROUPE_LEASE_DONE);
}

static troupe_err_t jobs_on_receipt(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_reply_t *reply, void *flag)
{
    *(bool *)flag |= reply->error == TROUPE_OK;
    return TROUPE_OK;
}

static troupe_err_t jobs_append(troupe_actor_t *self, const jobs_member_t *member, uint64_t number)
{
    const job_key_t *key = job_key_of(number);
    const char name = (char)('a' + (key != NULL ? key - job_keys : 0));
    const troupe_entry_options_t options = {sizeof(options), .id = {(const char *)&number, sizeof(number)},
                                            .key = {&name, key != NULL}, .delay_ms = job_delay_ms(number)};
    return troupe_producer_ask_with(self, member->producer, &options, TROUPE_TYPE_BYTES, &number, sizeof(number),
                                    JOBS_TIMEOUT_MS, jobs_on_receipt, &jobs[number].is_confirmed);
}

/* The public call blocks, so an actor sends its frame. */
static void jobs_ask_for_removal(troupe_actor_t *self)
{
    const trp_durable_frame_t frame = {.op = TRP_DURABLE_REMOVE_FINISHED, .remove_finished.is_on = true};
    trp_durable_client_t client;
    MUST(trp_durable_client_init(&client, troupe_actor_node(self), JOBS_TOPIC));
    (void)!trp_durable_client_ask(self, &client, &frame, jobs_on_receipt, &is_removing);
}

/* A tick appends a new job, and the last one again, which is often another node's. */
static troupe_err_t jobs_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const jobs_member_t *member = state;
    if (troupe_consumer_receive(self, message, jobs_begin, &(jobs_worker_t){self, member->life})) {
        return TROUPE_OK;
    }
    if (message->size == sizeof(jobs_end_t)) {
        jobs_finish(self, message->body);
        return TROUPE_OK;
    }
    if (record.is_quiet || record.is_over || !record_may_send(member->life)) {
        return TROUPE_OK;
    }
    if (!is_removing) {
        jobs_ask_for_removal(self);
    }
    while (jobs_len < jobs_burst_len()) {
        jobs[++jobs_len].sent_ms = record_now();
        MUST(jobs_append(self, member, jobs_len));
    }
    MUST(++jobs_len < JOBS_MAX ? TROUPE_OK : TROUPE_EFULL);
    jobs[jobs_len].sent_ms = record_now();
    MUST(jobs_append(self, member, trp_max(jobs_len - 1, 1)));
    MUST(jobs_append(self, member, jobs_len));
    return TROUPE_OK;
}

static troupe_err_t jobs_init(troupe_actor_t *self, void *state, const void *args)
{
    jobs_member_t *member = state;
    *member = *(const jobs_member_t *)args;
    TROUPE_TRY(troupe_producer_spawn(self, JOBS_TOPIC, &member->producer));
    TROUPE_TRY(troupe_consumer_spawn(self, &jobs_consumer, NULL));
    return troupe_timer_every(self, JOBS_TICK, JOBS_TICK_MS, TROUPE_TYPE_BYTES, NULL, 0);
}

void jobs_start(life_t *life, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .name = "jobs",
                                               .state_size = sizeof(jobs_member_t),
                                               .init = jobs_init,
                                               .receive = jobs_receive};
    const jobs_member_t member = {.life = life};
    const troupe_spawn_options_t spawn = {.size = sizeof(spawn), .args = &member, .args_size = sizeof(member)};
    if (record.plan->jobs) {
        jobs_consumer.window = jobs_burst_len() > 0 ? 0 : 64;
        record_must_start(life, troupe_node_spawn(node, &behavior, &spawn, NULL));
    }
}

/* ---- the store ------------------------------------------------------------------------------- */

static void jobs_note_letter(void *context TRP_UNUSED, size_t index TRP_UNUSED, const troupe_store_row_t *row)
{
    trp_view_t body = trp_durable_view(row->body);
    trp_durable_entry_t letter;
    uint64_t number = 0;
    MUST(trp_durable_take_entry(&body, &letter) ? TROUPE_OK : TROUPE_EBODY);
    (void)trp_durable_unwrap(&letter);
    memcpy(&number, letter.body.data, sizeof(number));
    jobs[number].has_ended = true;
}

static void jobs_count_row(void *len, size_t index TRP_UNUSED, const troupe_store_row_t *row TRP_UNUSED)
{
    ++*(uint64_t *)len;
}

static void jobs_read(troupe_store_range_t range, troupe_store_row_t from, troupe_store_row_fn fn, void *context)
{
    const troupe_store_query_t query = {range, from, JOBS_MAX, UINT32_MAX};
    troupe_store_t *store = troupe_sim_store(record.sim);
    MUST(store->read(store, &query, 1, fn, context));
}

const char *jobs_divergence(void)
{
    static const char side[TROUPE_ENTITY_KEY_SIZE_MAX + 1] = JOBS_TOPIC;
    const troupe_text_t key = troupe_text_from(JOBS_TOPIC);
    const uint64_t shard = trp_shard_first_id(TROUPE_DURABLE_KIND, strlen(TROUPE_DURABLE_KIND)) + trp_shard_of_key(key);
    uint64_t delayed = 0;
    uint64_t entries = 0;
    (void)record_check("jobs", false, excuse_if(!record.plan->jobs, EXCUSE_NOT_SAMPLED));
    jobs_read(TROUPE_STORE_CELLS, (troupe_store_row_t){.shard = TRP_STORE_DELAYED_SHARD, .key = key}, jobs_count_row,
              &delayed);
    jobs_read(TROUPE_STORE_LOG, (troupe_store_row_t){.shard = shard, .key = key}, jobs_count_row, &entries);
    jobs_read(TROUPE_STORE_LOG, (troupe_store_row_t){.shard = shard, .key = {side, sizeof(side)}}, jobs_note_letter,
              NULL);
    if (delayed > 0) {
        return "a delayed job still waits";
    }
    if (jobs_store_excuse() != EXCUSE_NONE) {
        return NULL;
    }
    for (uint64_t number = 1; number <= jobs_len; number++) {
        if (jobs[number].is_confirmed && !jobs[number].has_ended) {
            return "a confirmed job is neither done nor a dead letter";
        }
    }
    return is_removing && entries > 0 ? "the job queue has not removed its finished entries" : NULL;
}
