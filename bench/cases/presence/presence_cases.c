/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The benchmarks of presence and of following, on three servers and a guest. bench/README.md has their methods. */

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/durable.h>
#include <troupe/inbox.h>
#include <troupe/node.h>
#include <troupe/topics.h>

#include "base/number.h"
#include "cases/entity/entity_workers.h"
#include "harness/clock.h"
#include "harness/measure.h"
#include "presence_node.h"

#define PRESENCE_SERVERS 3u
#define PRESENCE_NAMES 100000u
#define PRESENCE_PATTERN "online.*"
#define PRESENCE_LOOKUPS 1000u
#define PRESENCE_JOINS 101u
#define PRESENCE_FOLLOWERS 25u /* On each node. */
#define PRESENCE_VALUES 21u

typedef struct presence {
    bench_database_t database;
    bench_worker_t servers[PRESENCE_SERVERS];
    bench_node_t guest;
    troupe_port_t *port;
    troupe_inbox_t *watcher;
    uint64_t seen;  /* The present names in the watcher's view. */
    uint64_t names; /* Those that the servers have. */
    uint64_t serial;
    troupe_producer_t *producer;
    _Atomic bool is_reading; /* A thread lists and watches all names. */
} presence_t;

static bool presence_open(presence_t *presence, bench_engine_t engine)
{
    char seed[BENCH_PRESENCE_ADDRESS_SIZE] = "";
    char address[BENCH_PRESENCE_ADDRESS_SIZE];
    bool ok = bench_database_start(engine, &presence->database) &&
              bench_presence_start("", presence->database.url, &presence->servers[0], seed);
    for (uint32_t i = 1; i < PRESENCE_SERVERS && ok; i++) {
        ok = bench_presence_start(seed, "", &presence->servers[i], address);
    }
    const troupe_node_options_t options = {.size = sizeof(options),
                                           .cluster_name = "bench",
                                           .bind = "127.0.0.1:0",
                                           .seeds = {(const char *[]){seed}, 1},
                                           .guest = true};
    if (!ok || !bench_node_open(&options, 0, &presence->guest)) {
        return false;
    }
    bench_must(troupe_node_wait_up(presence->guest.node, BENCH_COLLECT_TIMEOUT_MS), "join");
    bench_must(troupe_port_open(presence->guest.node, &presence->port), "open a port");
    return true;
}

static void presence_close(presence_t *presence)
{
    troupe_producer_close(&presence->producer);
    troupe_inbox_close(&presence->watcher);
    troupe_port_close(&presence->port);
    bench_node_close(&presence->guest);
    for (uint32_t i = PRESENCE_SERVERS; i-- > 0;) {
        bench_worker_stop(&presence->servers[i]);
    }
    bench_worker_stop(&presence->database.worker);
}

static bool presence_measure(bench_context_t *context, presence_t *presence, const char *name, const char *unit,
                             bench_run_fn run)
{
    const bench_plan_t plan = {.run = run, .context = presence, .messages_start = 1, .fixed = true};
    bench_row_t *row = bench_report_add(context->report, "presence", name, unit);
    return row != NULL && bench_measure(context, &plan, row);
}

static int presence_compare(const void *a, const void *b)
{
    return (*(const uint64_t *)a > *(const uint64_t *)b) - (*(const uint64_t *)a < *(const uint64_t *)b);
}

static void presence_set_median_ms(bench_sample_t *sample, uint64_t *times_ns, size_t len)
{
    qsort(times_ns, len, sizeof(*times_ns), presence_compare);
    const uint64_t median_ns = times_ns[len / 2];
    bench_sample_set(sample, (double)median_ns / (double)BENCH_NS_PER_MS);
}

/* ---- lists and watches ----------------------------------------------------------------------- */

static void presence_count(const troupe_presence_t *present, void *len)
{
    *(uint64_t *)len += present->subscribers;
}

static uint64_t presence_list(const presence_t *presence, const char *pattern)
{
    uint64_t len = 0;
    bench_must(troupe_presence_list(presence->guest.node, pattern, presence_count, &len), "list");
    return len;
}

static troupe_inbox_t *presence_watch(const presence_t *presence)
{
    troupe_inbox_t *inbox = NULL;
    bench_must(troupe_inbox_open(presence->guest.node, NULL, &inbox), "open an inbox");
    bench_must(troupe_inbox_presence_watch(inbox, PRESENCE_PATTERN, NULL), "watch");
    return inbox;
}

/* Reads until the watcher's view has that many names. Each has one subscriber. */
static void presence_await_view(const presence_t *presence, troupe_inbox_t *watcher, uint64_t *seen, uint64_t len)
{
    while (*seen != len) {
        troupe_letter_t *letter = NULL;
        troupe_presence_t present;
        bench_must(troupe_inbox_receive(watcher, BENCH_COLLECT_TIMEOUT_MS, &letter), "watch");
        if (troupe_presence_read(presence->guest.node, troupe_letter_message(letter), &present)) {
            *seen = present.subscribers > 0 ? *seen + 1 : *seen - 1;
        }
        troupe_letter_free(&letter);
    }
}

static bool presence_run_list(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    const presence_t *presence = context;
    const uint64_t begin_ns = bench_clock_now();
    (void)messages;
    ret_sample->lost = presence->names - presence_list(presence, PRESENCE_PATTERN);
    bench_sample_set_ms_each(ret_sample, begin_ns, 1);
    return true;
}

static bool presence_run_lookups(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    presence_t *presence = context;
    const uint64_t begin_ns = bench_clock_now();
    (void)messages;
    for (uint32_t i = 0; i < PRESENCE_LOOKUPS; i++) {
        char topic[32];
        (void)snprintf(topic, sizeof(topic), "online.%llu",
                       (unsigned long long)(++presence->serial * 7919 % presence->names));
        ret_sample->lost += 1 - presence_list(presence, topic);
    }
    bench_sample_set(ret_sample, (double)(bench_clock_now() - begin_ns) / PRESENCE_LOOKUPS / (double)BENCH_NS_PER_US);
    return true;
}

static bool presence_run_joins(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    presence_t *presence = context;
    uint64_t times_ns[PRESENCE_JOINS];
    (void)messages;
    for (uint32_t i = 0; i < PRESENCE_JOINS; i++) {
        bench_clock_sleep_until(bench_clock_now() + 2 * BENCH_NS_PER_MS);
        const uint64_t begin_ns = bench_presence_ask(&presence->servers[1], BENCH_PRESENCE_COME, presence->names++, 1);
        presence_await_view(presence, presence->watcher, &presence->seen, presence->names);
        times_ns[i] = bench_clock_now() - begin_ns;
    }
    presence_set_median_ms(ret_sample, times_ns, PRESENCE_JOINS);
    return true;
}

/* ---- bystanders ------------------------------------------------------------------------------ */

static void *presence_keep_reading(void *context)
{
    presence_t *presence = context;
    while (atomic_load(&presence->is_reading)) {
        uint64_t seen = 0;
        troupe_inbox_t *watcher = presence_watch(presence);
        (void)presence_list(presence, PRESENCE_PATTERN);
        presence_await_view(presence, watcher, &seen, presence->names);
        (void)presence_list(presence, PRESENCE_PATTERN);
        troupe_inbox_close(&watcher);
    }
    return NULL;
}

/* A new topic needs the directory for its subscription, and again for its first publish. */
static double presence_longest_ms(presence_t *presence)
{
    const uint64_t end_ns = bench_clock_now() + BENCH_NS_PER_S;
    uint64_t longest_ns = 0;
    while (bench_clock_now() < end_ns) {
        char topic[32];
        troupe_letter_t *letter = NULL;
        (void)snprintf(topic, sizeof(topic), "news.%llu", (unsigned long long)++presence->serial);
        const uint64_t begin_ns = bench_clock_now();
        bench_must(troupe_inbox_subscribe(presence->guest.inbox, topic, NULL), "subscribe");
        const uint64_t subscribed_ns = bench_clock_now();
        bench_must(troupe_port_publish(presence->port, topic, TROUPE_TYPE_TEXT, "", 0, 1000), "publish");
        bench_must(troupe_inbox_receive(presence->guest.inbox, BENCH_COLLECT_TIMEOUT_MS, &letter), "receive");
        longest_ns = trp_max(longest_ns, trp_max(subscribed_ns - begin_ns, bench_clock_now() - subscribed_ns));
        troupe_letter_free(&letter);
        bench_must(troupe_inbox_unsubscribe(presence->guest.inbox, topic, NULL), "unsubscribe");
        bench_clock_sleep_until(bench_clock_now() + BENCH_NS_PER_MS);
    }
    return (double)longest_ns / (double)BENCH_NS_PER_MS;
}

static bool presence_run_bystander(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    presence_t *presence = context;
    pthread_t reader;
    (void)messages;
    const double alone_ms = presence_longest_ms(presence);
    atomic_store(&presence->is_reading, true);
    if (pthread_create(&reader, NULL, presence_keep_reading, presence) != 0) {
        return false;
    }
    bench_sample_set(ret_sample, presence_longest_ms(presence) - alone_ms);
    atomic_store(&presence->is_reading, false);
    return pthread_join(reader, NULL) == 0;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static bool presence_is_member(const presence_t *presence, uint64_t uid)
{
    troupe_member_t members[PRESENCE_SERVERS + 1];
    size_t len = 0;
    bench_must(troupe_cluster_members(presence->guest.node, members, PRESENCE_SERVERS + 1, &len), "list the members");
    for (size_t i = 0; i < len; i++) {
        if (members[i].uid == uid) {
            return members[i].state < TROUPE_MEMBER_DOWN;
        }
    }
    return false;
}

static void presence_kill(bench_context_t *context, presence_t *presence, uint64_t len)
{
    bench_worker_t *victim = &presence->servers[PRESENCE_SERVERS - 1];
    const uint64_t uid = bench_presence_ask(victim, BENCH_PRESENCE_UID, 0, 0);
    bench_worker_kill(victim);
    while (presence_is_member(presence, uid)) {
        bench_clock_sleep_until(bench_clock_now() + BENCH_NS_PER_MS);
    }
    const uint64_t down_ns = bench_clock_now();
    presence_await_view(presence, presence->watcher, &presence->seen, presence->names - len);
    bench_report_value(context->report, "presence", "killed", "ms", &(bench_params_t){0},
                       (double)(bench_clock_now() - down_ns) / (double)BENCH_NS_PER_MS);
}

static bool presence_names(bench_context_t *context)
{
    presence_t presence = {0};
    const uint64_t names = context->options->messages > 0 ? context->options->messages : PRESENCE_NAMES;
    const uint64_t each = (names + PRESENCE_SERVERS - 1) / PRESENCE_SERVERS;
    bool ok = presence_open(&presence, BENCH_ENGINE_NONE);
    for (uint32_t i = 0; i < PRESENCE_SERVERS && ok; i++, presence.names += each) {
        (void)bench_presence_ask(&presence.servers[i], BENCH_PRESENCE_COME, presence.names, each);
    }
    if (ok) {
        presence.watcher = presence_watch(&presence);
        presence_await_view(&presence, presence.watcher, &presence.seen, presence.names);
    }
    ok = ok && presence_measure(context, &presence, "list", "ms", presence_run_list) &&
         presence_measure(context, &presence, "one-name", "us", presence_run_lookups) &&
         presence_measure(context, &presence, "join", "ms", presence_run_joins) &&
         presence_measure(context, &presence, "bystander", "ms more", presence_run_bystander);
    if (ok) {
        presence_kill(context, &presence, each);
    }
    presence_close(&presence);
    return ok;
}

/* The time includes the append and its commit. */
static bool presence_run_values(void *context, uint64_t messages, bench_sample_t *ret_sample)
{
    presence_t *presence = context;
    uint64_t times_ns[PRESENCE_VALUES];
    (void)messages;
    for (uint32_t i = 0; i < PRESENCE_VALUES; i++) {
        uint64_t seq = 0;
        bench_clock_sleep_until(bench_clock_now() + 20 * BENCH_NS_PER_MS);
        const uint64_t begin_ns = bench_clock_now();
        bench_must(
            troupe_producer_publish(presence->producer, TROUPE_TYPE_TEXT, "on", 2, BENCH_COLLECT_TIMEOUT_MS, &seq),
            "append");
        uint64_t end_ns = bench_presence_obey(&presence->guest, BENCH_PRESENCE_AWAIT, seq, 0);
        for (uint32_t k = 0; k < PRESENCE_SERVERS; k++) {
            end_ns = trp_max(end_ns, bench_presence_ask(&presence->servers[k], BENCH_PRESENCE_AWAIT, seq, 0));
        }
        times_ns[i] = end_ns - begin_ns;
    }
    presence_set_median_ms(ret_sample, times_ns, PRESENCE_VALUES);
    return true;
}

static bool presence_follow(bench_context_t *context)
{
    presence_t presence = {0};
    bool ok = presence_open(&presence, BENCH_ENGINE_SQLITE);
    if (ok) {
        for (uint32_t i = 0; i < PRESENCE_SERVERS; i++) {
            (void)bench_presence_ask(&presence.servers[i], BENCH_PRESENCE_FOLLOW, PRESENCE_FOLLOWERS, 0);
        }
        (void)bench_presence_obey(&presence.guest, BENCH_PRESENCE_FOLLOW, PRESENCE_FOLLOWERS, 0);
        bench_must(troupe_producer_open(presence.guest.node, BENCH_PRESENCE_TOPIC, 0, &presence.producer),
                   "open a producer");
        ok = presence_measure(context, &presence, "follow", "ms", presence_run_values);
    }
    presence_close(&presence);
    return ok;
}

const bench_case_t bench_presence_cases[] = {
    {"names", "lists and watches of 100,000 present names", presence_names, "list,one-name,join,bystander,killed"},
    {"follow", "a new value of a durable topic reaches 100 followers", presence_follow, NULL},
    {NULL, NULL, NULL, NULL},
};
