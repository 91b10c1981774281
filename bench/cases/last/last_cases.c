/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The benchmarks of last values, between a feed and a guest. bench/README.md has their methods. */

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>

#include <troupe/topics.h>
#include <troupe/typed.h>

#include "harness/clock.h"
#include "harness/host.h"
#include "harness/measure.h"
#include "harness/node.h"
#include "last_feed.h"
#include "load.troupe.h"

constexpr uint64_t LAST_FEW_TOPICS = 5000;
constexpr uint64_t LAST_MANY_TOPICS = 100000;
constexpr uint32_t LAST_REPLAYS = 10;
constexpr size_t LAST_BATCH_LEN = 256;

typedef struct last {
    bench_worker_t feed;
    bench_node_t guest;
    troupe_type_t reading;
    uint64_t topics_len;
    _Atomic uint32_t replaying; /* Threads. */
    _Atomic uint64_t lost;      /* In their replays. */
} last_t;

static void last_order(const last_t *last, bench_feed_op_t op, uint64_t len)
{
    bench_must(bench_worker_send(last->feed.fd, op, &len, sizeof(len)) ? TROUPE_OK : TROUPE_EUNREACHABLE, "order");
}

/* Returns the time at which the order began. */
static uint64_t last_await(const last_t *last, bench_feed_op_t op)
{
    uint64_t begin_ns = 0;
    const bool ok = bench_worker_await(&last->feed, op, &begin_ns, sizeof(begin_ns));
    bench_must(ok ? TROUPE_OK : TROUPE_EUNREACHABLE, "await the feed");
    return begin_ns;
}

static void last_ask(const last_t *last, bench_feed_op_t op, uint64_t len)
{
    last_order(last, op, len);
    (void)last_await(last, op);
}

static bool last_open(const bench_context_t *context, uint64_t topics_len, last_t *ret_last)
{
    char seed[BENCH_FEED_ADDRESS_SIZE];
    *ret_last = (last_t){.topics_len = context->options->messages > 0 ? context->options->messages : topics_len};
    const troupe_node_options_t options = {
        .cluster_name = "bench", .bind = "127.0.0.1:0", .seeds = {(const char *[]){seed}, 1}, .guest = true};
    if (!bench_worker_start(BENCH_FEED_KIND, &ret_last->feed) ||
        !bench_worker_ask(&ret_last->feed, BENCH_FEED_START, &ret_last->topics_len, sizeof(ret_last->topics_len), seed,
                          sizeof(seed)) ||
        !bench_node_open(&options, 0, &ret_last->guest)) {
        return false;
    }

    bench_must(troupe_node_wait_up(ret_last->guest.node, BENCH_COLLECT_TIMEOUT_MS), "join");
    ret_last->reading = TROUPE_TYPE_OF(ret_last->guest.node, load_reading);
    return true;
}

static void last_close(last_t *last)
{
    bench_node_close(&last->guest);
    bench_worker_stop(&last->feed);
}

static bool last_measure(bench_context_t *context, last_t *last, const char *name, const char *unit, bench_plan_t plan)
{
    plan.context = last;
    plan.baseline_context = last;
    plan.messages_start = plan.fixed ? 1 : last->topics_len;
    bench_row_t *row = bench_report_add(context->report, "last", name, unit);
    return row != nullptr && bench_measure(context, &plan, row);
}

/* ---- subscribers ----------------------------------------------------------------------------- */

static troupe_inbox_t *last_subscribe(const last_t *last, const char *pattern,
                                      const troupe_subscribe_options_t *options)
{
    troupe_inbox_t *inbox = nullptr;
    bench_must(troupe_inbox_open(last->guest.node, nullptr, &inbox), "open an inbox");
    bench_must(troupe_inbox_subscribe_pattern(inbox, pattern, options), "subscribe");
    return inbox;
}

/* Both nodes update every topic when a pattern ends, which must not count in the next run. An acknowledgement follows
 * those updates. */
static void last_unsubscribe(const last_t *last, troupe_inbox_t **inbox_p)
{
    bench_must(troupe_inbox_unsubscribe_pattern(*inbox_p, BENCH_FEED_PATTERN, nullptr), "unsubscribe");
    troupe_inbox_close(inbox_p);

    troupe_inbox_t *barrier = last_subscribe(last, "barrier", TROUPE_WITH(subscribe, .cluster = true));
    troupe_inbox_close(&barrier);
}

/* Reads until the marker, or until it has `len_max` readings. Returns their number. */
static uint64_t last_read(const last_t *last, troupe_inbox_t *inbox, uint64_t len_max)
{
    uint64_t readings = 0;
    for (bool has_marker = false; !has_marker && readings < len_max;) {
        troupe_letter_t *letters[LAST_BATCH_LEN];
        size_t len = LAST_BATCH_LEN;
        bench_must(troupe_inbox_receive_many(inbox, BENCH_COLLECT_TIMEOUT_MS, letters, &len), "receive");

        for (size_t i = 0; i < len; i++) {
            const bool is_reading = troupe_letter_message(letters[i])->type.id == last->reading.id;
            readings += is_reading;
            has_marker = has_marker || !is_reading;
            troupe_letter_free(&letters[i]);
        }
    }
    return readings;
}

/* Times `len` messages of the feed until a subscriber has them all. */
static void last_time_feed(const last_t *last, bench_feed_op_t op, bool wants_last, uint64_t len,
                           bench_sample_t *sample)
{
    troupe_inbox_t *inbox =
        last_subscribe(last, BENCH_FEED_PATTERN, TROUPE_WITH(subscribe, .cluster = true, .last = wants_last));
    if (wants_last) {
        (void)last_read(last, inbox, UINT64_MAX);
    }

    last_order(last, op, len);
    sample->messages = last_read(last, inbox, len);
    const uint64_t end_ns = bench_clock_now();
    sample->elapsed_ns = end_ns - last_await(last, op);
    sample->lost = len - sample->messages;
    last_unsubscribe(last, &inbox);
}

static bool last_run_plain(void *last, uint64_t messages, bench_sample_t *ret_sample)
{
    last_time_feed(last, BENCH_FEED_PUBLISH, false, messages, ret_sample);
    return true;
}

static bool last_run_retained(void *last, uint64_t messages, bench_sample_t *ret_sample)
{
    last_time_feed(last, BENCH_FEED_RETAIN, false, messages, ret_sample);
    return true;
}

static bool last_run_both(void *last, uint64_t messages, bench_sample_t *ret_sample)
{
    last_time_feed(last, BENCH_FEED_RETAIN, true, messages, ret_sample);
    return true;
}

static bool last_run_once(void *context, uint64_t, bench_sample_t *ret_sample)
{
    const last_t *last = context;
    last_time_feed(last, BENCH_FEED_PUBLISH, false, last->topics_len, ret_sample);
    bench_sample_set(ret_sample, (double)ret_sample->elapsed_ns / (double)BENCH_NS_PER_MS);
    return true;
}

static bool last_run_replay(void *context, uint64_t, bench_sample_t *ret_sample)
{
    const last_t *last = context;
    const uint64_t begin_ns = bench_clock_now();
    troupe_inbox_t *inbox = last_subscribe(last, BENCH_FEED_PATTERN, TROUPE_WITH(subscribe, .last = true));
    ret_sample->lost = last->topics_len - last_read(last, inbox, UINT64_MAX);
    bench_sample_set_ms_each(ret_sample, begin_ns, 1);

    last_unsubscribe(last, &inbox);
    return true;
}

/* The pattern is in effect before the time begins, as it is for the publishes of last_run_once. */
static bool last_run_replay_alone(void *context, uint64_t, bench_sample_t *ret_sample)
{
    const last_t *last = context;
    troupe_inbox_t *inbox = last_subscribe(last, BENCH_FEED_PATTERN, TROUPE_WITH(subscribe, .cluster = true));

    const uint64_t begin_ns = bench_clock_now();
    bench_must(troupe_inbox_subscribe_pattern(inbox, BENCH_FEED_PATTERN, TROUPE_WITH(subscribe, .last = true)),
               "replay");
    ret_sample->lost = last->topics_len - last_read(last, inbox, UINT64_MAX);
    bench_sample_set_ms_each(ret_sample, begin_ns, 1);

    last_unsubscribe(last, &inbox);
    return true;
}

/* ---- a bystander ----------------------------------------------------------------------------- */

static void *last_replay_beside(void *context)
{
    last_t *last = context;
    bench_sample_t sample = {};
    (void)last_run_replay(last, 1, &sample);

    atomic_fetch_add(&last->lost, sample.lost);
    atomic_fetch_sub(&last->replaying, 1);
    return nullptr;
}

/* The p99 of the ticks' latencies, until that time or else until the replays have ended. */
static double last_ticks_p99_ms(const last_t *last, troupe_inbox_t *inbox, uint64_t end_ns)
{
    static bench_histogram_t latencies;
    bench_histogram_init(&latencies);

    while (bench_clock_now() < end_ns || atomic_load(&last->replaying) > 0) {
        troupe_letter_t *letter = nullptr;
        uint64_t sent_ns = 0;
        bench_must(troupe_inbox_receive(inbox, BENCH_COLLECT_TIMEOUT_MS, &letter), "receive a tick");
        memcpy(&sent_ns, troupe_letter_message(letter)->body, sizeof(sent_ns));
        bench_histogram_record(&latencies, bench_clock_now() - sent_ns);
        troupe_letter_free(&letter);
    }
    return (double)bench_histogram_quantile(&latencies, 0.99) / (double)BENCH_NS_PER_MS;
}

static bool last_run_bystander(void *context, uint64_t, bench_sample_t *ret_sample)
{
    last_t *last = context;
    troupe_inbox_t *inbox = last_subscribe(last, BENCH_FEED_TICKS, TROUPE_WITH(subscribe, .cluster = true));
    last_ask(last, BENCH_FEED_TICK, 0);
    const double alone_ms = last_ticks_p99_ms(last, inbox, bench_clock_now() + BENCH_NS_PER_S);

    pthread_t threads[LAST_REPLAYS];
    atomic_store(&last->replaying, LAST_REPLAYS);
    for (uint32_t i = 0; i < LAST_REPLAYS; i++) {
        const int error = pthread_create(&threads[i], nullptr, last_replay_beside, last);
        bench_must(error == 0 ? TROUPE_OK : TROUPE_ESYSTEM, "start a thread");
    }
    bench_sample_set(ret_sample, last_ticks_p99_ms(last, inbox, 0) - alone_ms);

    for (uint32_t i = 0; i < LAST_REPLAYS; i++) {
        (void)pthread_join(threads[i], nullptr);
    }
    ret_sample->lost = atomic_exchange(&last->lost, 0);
    last_ask(last, BENCH_FEED_REST, 0);
    troupe_inbox_close(&inbox);
    return true;
}

/* ---- cases ----------------------------------------------------------------------------------- */

static bool last_few(bench_context_t *context)
{
    last_t last;
    bool ok = last_open(context, LAST_FEW_TOPICS, &last);
    if (ok) {
        last_ask(&last, BENCH_FEED_OPEN, 0);
        last_ask(&last, BENCH_FEED_RETAIN, last.topics_len);
    }

    ok = ok && last_measure(context, &last, "marker", "ms", (bench_plan_t){.run = last_run_replay, .fixed = true});
    ok = ok && last_measure(context, &last, "retain", "msg/s",
                            (bench_plan_t){.run = last_run_retained, .baseline = last_run_plain});
    ok = ok && last_measure(context, &last, "retain-last", "msg/s",
                            (bench_plan_t){.run = last_run_both, .baseline = last_run_plain});
    last_close(&last);
    return ok;
}

static double last_memory_each(const last_t *last)
{
    return (double)bench_host_memory(last->feed.pid) / (double)last->topics_len;
}

/* The feed's own handles and the bodies do not count. */
static void last_measure_memory(bench_context_t *context, const last_t *last)
{
    const double empty = last_memory_each(last) + (double)sizeof(troupe_topic_t);
    last_ask(last, BENCH_FEED_OPEN, 0);
    last_ask(last, BENCH_FEED_PUBLISH, last->topics_len);
    const double with_topics = last_memory_each(last);
    last_ask(last, BENCH_FEED_RETAIN, last->topics_len);
    const double with_values = last_memory_each(last) - (double)sizeof(load_reading_t);

    bench_report_value(context->report, "last", "memory", "bytes", &(bench_params_t){}, with_values - with_topics);
    bench_report_value(context->report, "last", "memory-topic", "bytes", &(bench_params_t){}, with_values - empty);
}

static bool last_many(bench_context_t *context)
{
    last_t last;
    bool ok = last_open(context, LAST_MANY_TOPICS, &last);
    if (ok) {
        last_measure_memory(context, &last);
    }

    ok = ok && last_measure(context, &last, "replay", "ms",
                            (bench_plan_t){.run = last_run_replay_alone, .baseline = last_run_once, .fixed = true});
    ok = ok && last_measure(context, &last, "subscribe", "ms",
                            (bench_plan_t){.run = last_run_replay, .baseline = last_run_once, .fixed = true});
    ok = ok &&
         last_measure(context, &last, "bystander", "ms more", (bench_plan_t){.run = last_run_bystander, .fixed = true});
    last_close(&last);
    return ok;
}

const bench_case_t bench_last_cases[] = {
    {"few", "a feed over 5,000 topics, and their replay", last_few, "marker,retain,retain-last"},
    {"many", "replays of 100,000 values", last_many, "memory,memory-topic,replay,subscribe,bystander"},
    {nullptr, nullptr, nullptr, nullptr},
};
