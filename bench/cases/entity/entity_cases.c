/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The benchmarks of entities. bench/README.md has their methods. */

#include <stdio.h>
#include <stdlib.h>

#include <troupe/durable.h>
#include <troupe/node.h>

#include "base/hash.h"
#include "entity_load.h"
#include "entity_workers.h"
#include "harness/clock.h"
#include "harness/measure.h"
#include "harness/say.h"
#include "peers/jetstream.h"
#include "store/load.h"

#define TELLS_RECEIVERS 10000u
#define WRITES_ENTITIES 1000u /* Also the rows of a bare batch. */
#define WRITES_WINDOW 2000u   /* Each entity has its next write waiting while one is committed. */
#define WRITES_MESSAGES 50000u
#define WRITE_MESSAGES 1000u
#define TOPIC_MESSAGES 50000u
#define GROWTH 10u
#define GROWTH_ENTRIES 50000u /* In the smaller store, before its first run. */
#define GROWTH_MESSAGES 10000u
#define KILL_KEYS 10000u
#define KILL_RUNS_MAX 3u
#define KILL_PATIENCE_NS (60 * BENCH_NS_PER_S)
#define MEMORY_ENTITIES 1000000u

static bench_row_t *entity_add_row(bench_context_t *context, const char *name, const char *unit, const char *key,
                                   const char *value)
{
    bench_row_t *row = bench_report_add(context->report, "entities", name, unit);
    bench_must(row != NULL ? TROUPE_OK : TROUPE_ENOMEM, "add a row");
    bench_params_text(&row->params, key, value);
    return row;
}

/* The size of a case that has a fixed one, unless --messages gives another. */
static uint64_t entity_size(const bench_context_t *context, uint64_t usual)
{
    return context->options->messages > 0 ? context->options->messages : usual;
}

/* ---- tells ------------------------------------------------------------------------------------ */

typedef struct tells {
    bench_node_t node;
    bench_worker_t worker; /* Has the receivers, if they are on another node. */
    bench_entity_load_t entities;
    bench_entity_load_t baseline;
    troupe_ref_t actors[TELLS_RECEIVERS];
} tells_t;

/* Counts the worker's allocations, too. */
static bool tells_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    tells_t *tells = context;
    const bool is_local = tells->worker.pid == 0;
    uint64_t before = 0;
    uint64_t after = 0;
    const bool ok = (is_local || bench_entity_node_ask(&tells->worker, BENCH_ENTITY_ALLOCS, 0, &before)) &&
                    bench_entity_load_run(&tells->entities, messages, ret_sample) &&
                    (is_local || bench_entity_node_ask(&tells->worker, BENCH_ENTITY_ALLOCS, 0, &after));
    ret_sample->allocs += after - before;
    return ok;
}

static bool tells_set_up_here(tells_t *tells, uint32_t place)
{
    tells->entities.kind = bench_entity_offer(&tells->node, BENCH_ENTITY_KIND_NAME, place, false);
    return bench_entity_spawn_actors(&tells->node, place, tells->actors, TELLS_RECEIVERS);
}

static bool tells_set_up_same(tells_t *tells)
{
    return tells_set_up_here(tells, TROUPE_PLACE(0));
}

static bool tells_set_up_across(tells_t *tells)
{
    if (tells->node.dispatchers < 2) {
        bench_complain("tells across dispatchers need two of them");
        return false;
    }
    return tells_set_up_here(tells, TROUPE_PLACE(1));
}

static bool tells_set_up_remote(tells_t *tells)
{
    uint64_t unused = 0;
    bench_must(troupe_kind_open(tells->node.node, BENCH_ENTITY_KIND_NAME, &tells->entities.kind), "open a kind");
    bool ok = bench_entity_node_start(troupe_node_address(tells->node.node), "", tells->node.dispatchers,
                                      &tells->worker, &unused);
    for (size_t i = 0; ok && i < TELLS_RECEIVERS; i += BENCH_ENTITY_ACTORS_LEN) {
        ok = bench_worker_ask(&tells->worker, BENCH_ENTITY_SPAWN, &unused, sizeof(unused), &tells->actors[i],
                              BENCH_ENTITY_ACTORS_LEN * sizeof(troupe_ref_t));
    }
    return ok;
}

static bool tells_set_up_growth(tells_t *tells)
{
    tells->entities.len = (uint64_t)GROWTH * TELLS_RECEIVERS;
    tells->entities.kind = bench_entity_offer(&tells->node, "many", TROUPE_PLACE(0), false);
    tells->baseline.kind = bench_entity_offer(&tells->node, "few", TROUPE_PLACE(0), false);
    return true;
}

/* Starts all entities with asks, which wait for the shards' owner. */
static bool tells_start(bench_entity_load_t *load)
{
    bench_sample_t sample = {0};
    load->window = load->kind != NULL ? WRITES_WINDOW : 0;
    const bool ok = bench_entity_load_start(load) && bench_entity_load_run(load, load->len, &sample);
    load->window = 0;
    return ok && sample.lost == 0;
}

static bool tells_measure(bench_context_t *context, const char *name, const char *route, bool (*set_up)(tells_t *tells))
{
    tells_t *tells = calloc(1, sizeof(*tells));
    if (tells == NULL) {
        return false;
    }
    tells->entities = (bench_entity_load_t){.node = &tells->node, .actors = tells->actors, .len = TELLS_RECEIVERS};
    tells->baseline = tells->entities;
    const bench_plan_t plan = {.run = tells_run,
                               .context = tells,
                               .baseline = bench_entity_load_run,
                               .baseline_context = &tells->baseline,
                               .messages_start = 200000};
    const char *seed = set_up == tells_set_up_remote ? "" : NULL;
    const bool ok = bench_entity_node_open(seed, "", context->options->dispatchers, &tells->node) && set_up(tells) &&
                    tells_start(&tells->entities) && tells_start(&tells->baseline) &&
                    bench_measure(context, &plan, entity_add_row(context, name, "msg/s", "route", route));
    bench_worker_stop(&tells->worker);
    bench_node_close(&tells->node);
    free(tells);
    return ok;
}

static bool entity_tells(bench_context_t *context)
{
    return tells_measure(context, "tells", "same", tells_set_up_same) &&
           tells_measure(context, "tells", "dispatcher", tells_set_up_across) &&
           tells_measure(context, "tells", "node", tells_set_up_remote);
}

static bool entity_more_entities(bench_context_t *context)
{
    return tells_measure(context, "more-entities", "same", tells_set_up_growth);
}

/* ---- durable entities ------------------------------------------------------------------------- */

/* A node with a database of its own. */
typedef struct durable {
    bench_database_t database;
    bench_node_t node;
    bench_entity_load_t load;
} durable_t;

/* An engine with a database of its own, and the rows that the entities' batches have. */
typedef struct bare {
    bench_database_t database;
    troupe_store_t *store;
    troupe_store_batch_t batch;
    troupe_store_row_t rows[WRITES_ENTITIES];
    uint64_t keys[WRITES_ENTITIES];
} bare_t;

static bool durable_open(durable_t *durable, const bench_context_t *context, bench_engine_t engine, uint64_t len)
{
    if (!bench_database_start(engine, &durable->database) ||
        !bench_entity_node_open(NULL, durable->database.url, context->options->dispatchers, &durable->node)) {
        return false;
    }
    durable->load = (bench_entity_load_t){
        .node = &durable->node,
        .kind = bench_entity_offer(&durable->node, BENCH_ENTITY_KIND_NAME, TROUPE_PLACE_DEFAULT, true),
        .len = len,
        .window = len > 1 ? WRITES_WINDOW : 1,
    };
    return bench_entity_load_start(&durable->load);
}

static void durable_close(durable_t *durable)
{
    bench_node_close(&durable->node);
    bench_worker_stop(&durable->database.worker);
}

static bool bare_open(bare_t *bare, bench_engine_t engine, size_t len)
{
    static const char type[] = "bench.bytes";
    static const char event[BENCH_ENTITY_EVENT_SIZE];
    char problem[TROUPE_STORE_PROBLEM_SIZE] = "";
    uint64_t id = 0;
    if (!bench_database_start(engine, &bare->database)) {
        return false;
    }
    bare->batch = (troupe_store_batch_t){.writer = 1, .turn = 1, .rows = bare->rows, .len = len};
    bench_must(trp_store_load(bare->database.url, NULL, &bare->store, problem), problem);
    bench_must(bare->store->open(bare->store, bare->batch.writer, 1, &id), bare->store->problem);
    for (size_t i = 0; i < len; i++) {
        bare->keys[i] = i;
        bare->rows[i] = (troupe_store_row_t){
            .op = TROUPE_STORE_APPEND,
            .shard = TROUPE_KIND_SHARDS + (i * 2654435761u >> 16) % TROUPE_KIND_SHARDS, /* Spread as by a hash. */
            .key = {(const char *)&bare->keys[i], sizeof(bare->keys[i])},
            .time_ms = (uint64_t)time(NULL) * 1000,
            .type = {type, sizeof(type) - 1},
            .version = 1,
            .body = {event, sizeof(event)},
        };
    }
    return true;
}

static bool bare_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    bare_t *bare = context;
    const uint64_t start = bench_clock_now();
    uint64_t turn = 0;
    for (; ret_sample->messages < messages; ret_sample->messages += bare->batch.len) {
        for (size_t i = 0; i < bare->batch.len; i++) {
            bare->rows[i].seq++;
        }
        bench_must(bare->store->commit(bare->store, &bare->batch, &turn), bare->store->problem);
        bare->batch.turn++;
    }
    ret_sample->elapsed_ns = bench_clock_now() - start;
    return true;
}

/* Both sides write the same number of rows, so that their tables always have the same size. */
static bool writes_measure(bench_context_t *context, bench_engine_t engine, uint64_t len)
{
    durable_t durable = {0};
    bare_t *bare = calloc(1, sizeof(*bare));
    if (bare == NULL) {
        return false;
    }
    const bench_plan_t plan = {.run = bench_entity_load_run,
                               .context = &durable.load,
                               .baseline = bare_run,
                               .baseline_context = bare,
                               .messages_start = len > 1 ? WRITES_MESSAGES : WRITE_MESSAGES,
                               .fixed = true};
    bench_row_t *row =
        entity_add_row(context, len > 1 ? "writes" : "write", "writes/s", "store", bench_engine_name(engine));
    const bool ok = bare_open(bare, engine, len) && durable_open(&durable, context, engine, len) &&
                    bench_measure(context, &plan, row);
    durable_close(&durable);
    if (bare->store != NULL) {
        bare->store->destroy(bare->store);
    }
    bench_worker_stop(&bare->database.worker);
    free(bare);
    return ok;
}

static bool entity_writes(bench_context_t *context)
{
    return writes_measure(context, BENCH_ENGINE_SQLITE, WRITES_ENTITIES) &&
           writes_measure(context, BENCH_ENGINE_POSTGRES, WRITES_ENTITIES);
}

static bool entity_write(bench_context_t *context)
{
    return writes_measure(context, BENCH_ENGINE_SQLITE, 1) && writes_measure(context, BENCH_ENGINE_POSTGRES, 1);
}

/* A run ends when the topic has all its entries. */
static bool outbox_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    bench_entity_load_t *load = context;
    troupe_durable_info_t info = {.size = sizeof(info)};
    const uint64_t start = bench_clock_now();
    bool ok = bench_entity_load_run(load, messages, ret_sample);
    while (ok && info.last_seq < load->total) {
        const troupe_err_t err =
            troupe_durable_info(load->node->node, "bench", BENCH_COLLECT_TIMEOUT_MS, NULL, NULL, &info);
        ok = (err == TROUPE_OK || err == TROUPE_ENOENT) &&
             bench_clock_now() - start < BENCH_ENTITY_RUN_TIMEOUT_MS * BENCH_NS_PER_MS;
    }
    ret_sample->elapsed_ns = bench_clock_now() - start;
    return ok && info.last_seq == load->total;
}

static bool outbox_measure(bench_context_t *context, bench_engine_t engine)
{
    durable_t durable = {0};
    bench_entity_load_t loads[2];
    const bench_plan_t plan = {.run = outbox_run,
                               .context = &loads[0],
                               .baseline = bench_entity_load_run,
                               .baseline_context = &loads[1],
                               .messages_start = WRITES_MESSAGES,
                               .fixed = true};
    bench_row_t *row = entity_add_row(context, "outbox", "writes/s", "store", bench_engine_name(engine));
    bool ok = durable_open(&durable, context, engine, WRITES_ENTITIES);
    for (size_t i = 0; ok && i < 2; i++) {
        loads[i] = durable.load;
        loads[i].kind =
            bench_entity_offer_saving(&durable.node, i == 0 ? "publishing" : "saving", i == 0 ? "bench" : NULL);
        ok = bench_entity_load_start(&loads[i]);
    }
    ok = ok && bench_measure(context, &plan, row);
    durable_close(&durable);
    return ok;
}

static bool entity_outbox(bench_context_t *context)
{
    return outbox_measure(context, BENCH_ENGINE_SQLITE) && outbox_measure(context, BENCH_ENGINE_POSTGRES);
}

typedef struct growth {
    durable_t small;
    durable_t large;
} growth_t;

static bool growth_fill(bench_entity_load_t *load, uint64_t entries)
{
    bench_sample_t sample = {0};
    return load->total >= entries || (bench_entity_load_run(load, entries - load->total, &sample) && sample.lost == 0);
}

/* Follows the smaller store's run, and begins with ten times the entries that this run began with. */
static bool growth_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    growth_t *growth = context;
    return growth_fill(&growth->large.load, GROWTH * (growth->small.load.total - messages)) &&
           bench_entity_load_run(&growth->large.load, messages, ret_sample);
}

static bool growth_measure(bench_context_t *context, bench_engine_t engine)
{
    growth_t growth = {0};
    const bench_plan_t plan = {.run = growth_run,
                               .context = &growth,
                               .baseline = bench_entity_load_run,
                               .baseline_context = &growth.small.load,
                               .messages_start = GROWTH_MESSAGES,
                               .fixed = true};
    bench_row_t *row = entity_add_row(context, "more-entries", "writes/s", "store", bench_engine_name(engine));
    const bool ok = durable_open(&growth.small, context, engine, WRITES_ENTITIES) &&
                    durable_open(&growth.large, context, engine, WRITES_ENTITIES) &&
                    growth_fill(&growth.small.load, entity_size(context, GROWTH_ENTRIES)) &&
                    bench_measure(context, &plan, row);
    durable_close(&growth.large);
    durable_close(&growth.small);
    return ok;
}

static bool entity_more_entries(bench_context_t *context)
{
    return growth_measure(context, BENCH_ENGINE_SQLITE) && growth_measure(context, BENCH_ENGINE_POSTGRES);
}

/* ---- a durable topic -------------------------------------------------------------------------- */

typedef struct topic {
    bench_node_t node;
    troupe_producer_t *producer;
    uint64_t published;
    bench_worker_t jetstream;
    uint64_t jetstream_published;
} topic_t;

static bool topic_run(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    static const char body[BENCH_JETSTREAM_BODY_SIZE];
    topic_t *topic = context;
    const uint64_t start = bench_clock_now();
    uint64_t seq = 0;
    for (uint64_t i = 0; i < messages; i++) {
        bench_must(
            troupe_producer_send(topic->producer, topic->node.bytes, body, sizeof(body), BENCH_COLLECT_TIMEOUT_MS),
            "publish");
    }
    bench_must(troupe_producer_flush(topic->producer, BENCH_COLLECT_TIMEOUT_MS, &seq), "flush");
    ret_sample->elapsed_ns = bench_clock_now() - start;
    ret_sample->messages = messages;
    topic->published += messages;
    return seq == topic->published;
}

static bool topic_run_jetstream(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    topic_t *topic = context;
    bench_jetstream_result_t result = {0};
    const bool ok = bench_worker_ask(&topic->jetstream, BENCH_JETSTREAM_PUBLISH, &messages, sizeof(messages), &result,
                                     sizeof(result));
    ret_sample->elapsed_ns = result.elapsed_ns;
    ret_sample->messages = messages;
    topic->jetstream_published += messages;
    return ok && result.stored == topic->jetstream_published;
}

static bool topic_measure(bench_context_t *context, bench_engine_t engine)
{
    char path[BENCH_WORKER_PATH_SIZE] = "";
    bench_database_t database = {0};
    bench_database_t folder = {0}; /* JetStream makes its folder where the SQLite file would be. */
    topic_t topic = {0};
    bench_plan_t plan = {.run = topic_run,
                         .context = &topic,
                         .baseline_context = &topic,
                         .messages_start = TOPIC_MESSAGES,
                         .fixed = true};
    bool ok = true;
    if (bench_worker_find_peer(BENCH_JETSTREAM_PROGRAM, path)) {
        plan.baseline = topic_run_jetstream;
        ok = bench_database_start(BENCH_ENGINE_SQLITE, &folder) &&
             bench_worker_start_peer(BENCH_JETSTREAM_PROGRAM, "", &topic.jetstream);
        (void)snprintf(path, sizeof(path), "%s", folder.url);
        ok = ok && bench_worker_send(topic.jetstream.fd, BENCH_JETSTREAM_START, path, sizeof(path));
    } else {
        bench_complain("JetStream is left out: " BENCH_JETSTREAM_PROGRAM " needs libnats and nats-server");
    }
    ok = ok && bench_database_start(engine, &database) &&
         bench_entity_node_open(NULL, database.url, context->options->dispatchers, &topic.node);
    if (ok) {
        bench_must(troupe_producer_open(topic.node.node, "bench", BENCH_JETSTREAM_WINDOW, &topic.producer),
                   "open a producer");
        ok = bench_measure(context, &plan,
                           entity_add_row(context, "topic", "msg/s", "store", bench_engine_name(engine)));
    }
    troupe_producer_close(&topic.producer);
    bench_node_close(&topic.node);
    bench_worker_stop(&database.worker);
    bench_worker_stop(&topic.jetstream);
    bench_worker_stop(&folder.worker);
    return ok;
}

static bool entity_topic(bench_context_t *context)
{
    return topic_measure(context, BENCH_ENGINE_SQLITE) && topic_measure(context, BENCH_ENGINE_POSTGRES);
}

/* ---- kill -9 ---------------------------------------------------------------------------------- */

static bool kill_await_down(troupe_node_t *node, uint64_t uid)
{
    const uint64_t deadline = bench_clock_now() + KILL_PATIENCE_NS;
    troupe_member_t member;
    while (bench_clock_now() < deadline) {
        if (troupe_cluster_member(node, uid, &member) != TROUPE_OK || member.state >= TROUPE_MEMBER_DOWN) {
            return true;
        }
        bench_clock_sleep_until(bench_clock_now() + BENCH_NS_PER_MS);
    }
    return false;
}

/* Asks all keys, until a round has no failure. */
static bool kill_await_answers(bench_entity_load_t *load)
{
    const uint64_t deadline = bench_clock_now() + KILL_PATIENCE_NS;
    bench_sample_t sample = {0};
    while (bench_clock_now() < deadline && bench_entity_load_run(load, load->len, &sample)) {
        if (sample.lost == 0) {
            return true;
        }
    }
    return false;
}

/* This process asks, and two workers have the entities. */
static bool kill_run(const bench_context_t *context, bench_engine_t engine, bench_row_t *row, bench_row_t *total)
{
    const uint64_t dispatchers = context->options->dispatchers;
    bench_database_t database = {0};
    bench_node_t node = {0};
    bench_entity_load_t load = {.node = &node, .len = entity_size(context, KILL_KEYS), .window = WRITES_WINDOW};
    bench_worker_t workers[2] = {{0}};
    uint64_t uid = 0;
    uint64_t unused = 0;
    bool ok = bench_database_start(engine, &database) && bench_entity_node_open("", "", dispatchers, &node);
    for (size_t i = 0; ok && i < 2; i++) {
        ok = bench_entity_node_start(troupe_node_address(node.node), database.url, dispatchers, &workers[i], &uid);
    }
    ok = ok && bench_entity_node_ask(&workers[0], BENCH_ENTITY_SETTLE, 2, &unused) &&
         bench_entity_node_ask(&workers[1], BENCH_ENTITY_SETTLE, 2, &unused) &&
         troupe_kind_open(node.node, BENCH_ENTITY_KIND_NAME, &load.kind) == TROUPE_OK &&
         bench_entity_load_start(&load) && kill_await_answers(&load);
    /* Leases and heartbeats have a period of a second, and the result depends on the moment within it. */
    bench_clock_sleep_until(bench_clock_now() + trp_hash_u64(uid) % BENCH_NS_PER_S);
    const uint64_t killed = bench_clock_now();
    bench_worker_kill(&workers[1]);
    ok = ok && kill_await_down(node.node, uid);
    const uint64_t down = bench_clock_now();
    ok = ok && kill_await_answers(&load);
    if (ok) {
        const uint64_t now = bench_clock_now();
        bench_runs_add(&row->runs, &(bench_sample_t){.has_value = true, .value = (double)(now - down) / 1e9});
        bench_runs_add(&total->runs, &(bench_sample_t){.has_value = true, .value = (double)(now - killed) / 1e9});
    }
    bench_worker_stop(&workers[0]);
    bench_node_close(&node);
    bench_worker_stop(&database.worker);
    return ok;
}

static bool kill_measure(bench_context_t *context, bench_engine_t engine)
{
    bench_row_t *row = entity_add_row(context, "kill", "s", "store", bench_engine_name(engine));
    bench_row_t *total = entity_add_row(context, "kill-total", "s", "store", bench_engine_name(engine));
    for (uint64_t i = 0; i < context->options->runs && i < KILL_RUNS_MAX; i++) {
        if (!kill_run(context, engine, row, total)) {
            bench_complain("entities kill could not be measured");
            return false;
        }
    }
    bench_report_show(context->report, row);
    bench_report_show(context->report, total);
    return true;
}

static bool entity_kill(bench_context_t *context)
{
    return kill_measure(context, BENCH_ENGINE_NONE) && kill_measure(context, BENCH_ENGINE_POSTGRES);
}

/* ---- memory ----------------------------------------------------------------------------------- */

/* In a new process, so that no earlier case has left memory in pools or in the allocator. */
static bool memory_measure(bench_context_t *context, bench_engine_t engine)
{
    const uint64_t len = entity_size(context, MEMORY_ENTITIES);
    bench_row_t *row = entity_add_row(context, "memory", "bytes/entity", "store", bench_engine_name(engine));
    bench_database_t database = {0};
    bench_worker_t worker = {0};
    uint64_t unused = 0;
    uint64_t growth = 0;
    bool ok = bench_database_start(engine, &database) &&
              bench_entity_node_start(NULL, database.url, context->options->dispatchers, &worker, &unused);
    worker.patience_ms = BENCH_ENTITY_RUN_TIMEOUT_MS;
    ok = ok && bench_entity_node_ask(&worker, BENCH_ENTITY_POPULATE, len, &growth);
    bench_worker_kill(&worker);
    bench_worker_stop(&database.worker);
    bench_params_count(&row->params, "entities", len);
    if (ok) {
        bench_runs_add(&row->runs, &(bench_sample_t){.has_value = true, .value = (double)growth / (double)len});
        bench_report_show(context->report, row);
    }
    return ok;
}

static bool entity_memory(bench_context_t *context)
{
    return memory_measure(context, BENCH_ENGINE_NONE) && memory_measure(context, BENCH_ENGINE_POSTGRES);
}

const bench_case_t bench_entity_cases[] = {
    {"tells", "tells to 10,000 entities, beside tells to 10,000 actors", entity_tells, NULL},
    {"writes", "1,000 busy durable entities, beside bare batches of 1,000 rows", entity_writes, NULL},
    {"write", "one write at a time, beside bare commits of one row", entity_write, NULL},
    {"outbox", "1,000 busy entities that save and publish, beside saving alone", entity_outbox, NULL},
    {"topic", "one durable topic with 1,000 publishes in flight, beside NATS JetStream", entity_topic, NULL},
    {"kill", "time until all keys answer after a member is killed", entity_kill, "kill,kill-total"},
    {"memory", "bytes of an idle entity with 64 B of state, among a million", entity_memory, NULL},
    {"more-entities", "tells to 100,000 entities, beside tells to 10,000", entity_more_entities, NULL},
    {"more-entries", "writes to a store, beside one with a tenth of its entries", entity_more_entries, NULL},
    {NULL, NULL, NULL, NULL},
};
