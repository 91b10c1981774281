/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sources, the sinks and the commands of a program of the peer benchmark.
 *
 *     PROGRAM publisher|subscriber PORT PORT [FLAG...]
 *
 * Each line of standard input is a command, and is answered with the stream's counters as a line of JSON:
 *
 *     send STREAM SIZE RATE COUNT WORK_NS IS_TIMED
 *     stop STREAM
 *     report STREAM
 *     latency STREAM       adds quantiles; only when no timed message is under way
 *
 * Counters are never reset. The process ends with its input. */

#include "harness.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "alloc_count.h"
#include "clock.h"
#include "histogram.h"

#define HARNESS_WARM_UP_SHARE 20 /* The first twentieth of the messages is not timed. */

enum { WORD_STREAM, WORD_SIZE, WORD_RATE, WORD_COUNT, WORD_WORK_NS, WORD_IS_TIMED, WORD_LEN };

typedef struct harness_sink {
    _Alignas(128) _Atomic uint64_t received;
    _Atomic uint64_t next;    /* The sequence number after the last that came. */
    _Atomic uint64_t damaged; /* Also repeated, or out of order. */
    bench_histogram_t latency;
} harness_sink_t;

static peer_source_t harness_sources[PEER_STREAMS];
static harness_sink_t harness_sinks[PEER_STREAMS];
static char **harness_flags;
static bool harness_is_round_trip;

bool peer_has_flag(const char *flag)
{
    for (char **word = harness_flags; *word != NULL; word++) {
        if (strcmp(*word, flag) == 0) {
            return true;
        }
    }
    return false;
}

bool peer_stream_has_requests(uint32_t stream)
{
    return harness_is_round_trip && stream == 0;
}

/* Counters have one writer, so they need no locked instruction. The release pairs with harness_read. */
static void harness_increment(_Atomic uint64_t *counter)
{
    atomic_store_explicit(counter, atomic_load_explicit(counter, memory_order_relaxed) + 1,
                          memory_order_release);
}

static uint64_t harness_read(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_acquire);
}

/* ---- Names ---- */

const char *peer_stream_topic(uint32_t stream)
{
    return stream == 0 ? "s0" : "s1";
}

/* Appends a dot and the digits, lowest first. snprintf would cost as much as a publish. */
static size_t harness_append_token(char *name, size_t size, uint64_t number)
{
    name[size++] = '.';
    do {
        name[size++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    name[size] = '\0';
    return size;
}

static size_t harness_prefix(uint64_t index, char *name)
{
    name[0] = 'n';
    return harness_append_token(name, harness_append_token(name, 1, index / 100), index % 100);
}

size_t peer_pattern(uint32_t index, char ret_name[PEER_NAME_SIZE])
{
    /* The first names match the last patterns. Once those names arrive, all patterns are likely to be known. */
    const size_t size = harness_prefix(PEER_PATTERNS - 1 - index, ret_name);
    memcpy(ret_name + size, ".*", sizeof(".*"));
    return size + 2;
}

size_t peer_new_name(uint64_t sequence, char ret_name[PEER_NAME_SIZE])
{
    return harness_append_token(ret_name, harness_prefix(sequence % PEER_PATTERNS, ret_name),
                                sequence);
}

/* ---- Sinks ---- */

void peer_sink_take_parts(const peer_head_t *head, size_t size, uint8_t last_byte)
{
    harness_sink_t *sink = &harness_sinks[head->stream % PEER_STREAMS];
    if (head->start_ns != 0) {
        bench_histogram_record(&sink->latency, bench_clock_now() - head->start_ns);
    }
    if (head->sequence < atomic_load_explicit(&sink->next, memory_order_relaxed) ||
        size != head->size || (size > sizeof(*head) && last_byte != (uint8_t)head->sequence)) {
        harness_increment(&sink->damaged);
    }
    harness_increment(&sink->received);
    /* Pairs with harness_read: who sees this number also sees the message counted. */
    atomic_store_explicit(&sink->next, head->sequence + 1, memory_order_release);
    peer_compute(head->work_ns);
}

void peer_sink_take(const void *body, size_t size)
{
    peer_head_t head;
    peer_require(size >= sizeof(head), "a message is too short");
    memcpy(&head, body, sizeof(head));
    peer_sink_take_parts(&head, size, ((const uint8_t *)body)[size - 1]);
}

/* ---- Sources ---- */

bool peer_source_next(peer_source_t *source)
{
    source->head.sequence = atomic_load_explicit(&source->sent, memory_order_relaxed);
    if (source->head.sequence == source->end ||
        atomic_load_explicit(&source->should_stop, memory_order_relaxed)) {
        /* Pairs with the acquire in harness_is_running. */
        atomic_store_explicit(&source->is_running, false, memory_order_release);
        return false;
    }
    source->body[source->head.size - 1] = (uint8_t)source->head.sequence;
    memcpy(source->body, &source->head, sizeof(source->head));
    return true;
}

void peer_source_count(peer_source_t *source, bool is_accepted)
{
    if (!is_accepted) {
        harness_increment(&source->refused);
    }
    harness_increment(&source->sent);
}

static bool harness_is_running(const peer_source_t *source)
{
    return atomic_load_explicit(&source->is_running, memory_order_acquire);
}

/* With a rate, each message is due at a fixed moment, however late the ones before it were. */
static void *harness_source_run(void *argument)
{
    peer_source_t *source = argument;
    const bool is_from_call = peer_has_flag("from-call");
    const uint64_t first_ns = bench_clock_now();
    (void)prctl(PR_SET_TIMERSLACK, 1);
    for (uint64_t i = 0;; i++) {
        if (source->rate != 0) {
            const uint64_t due_ns = first_ns + i * BENCH_NS_PER_S / source->rate;
            if (bench_clock_now() < due_ns) {
                bench_clock_sleep_until(due_ns);
            }
            if (i >= source->untimed_len) {
                source->head.start_ns = is_from_call ? bench_clock_now() : due_ns;
            }
        }
        if (!peer_source_next(source)) {
            return NULL;
        }
        peer_source_count(source, peer_transport_publish(source));
    }
}

static void harness_source_start(peer_source_t *source, const uint64_t *words)
{
    peer_require(!harness_is_running(source), "the stream is still sending");
    peer_require(words[WORD_SIZE] >= sizeof(peer_head_t) && words[WORD_SIZE] <= PEER_BODY_SIZE_MAX,
                 "the size is out of range");
    if (source->body == NULL) {
        source->body = malloc(PEER_BODY_SIZE_MAX);
        peer_require(source->body != NULL, "allocating a body");
        memset(source->body, '-', PEER_BODY_SIZE_MAX);
    }
    source->head = (peer_head_t){.stream = (uint32_t)words[WORD_STREAM],
                                 .size = (uint32_t)words[WORD_SIZE],
                                 .work_ns = words[WORD_WORK_NS]};
    source->rate = words[WORD_RATE];
    source->untimed_len =
        words[WORD_IS_TIMED] != 0 ? words[WORD_COUNT] / HARNESS_WARM_UP_SHARE : UINT64_MAX;
    source->end = harness_read(&source->sent) + words[WORD_COUNT];
    /* Starting the thread, or telling the actor, publishes these. */
    atomic_store_explicit(&source->should_stop, false, memory_order_relaxed);
    atomic_store_explicit(&source->is_running, true, memory_order_relaxed);
    if ((source->rate != 0 && !peer_has_flag("echo")) || !peer_transport_flood(source)) {
        peer_thread_start(harness_source_run, source);
    }
}

/* ---- Commands ---- */

static void harness_report(const peer_source_t *source, const harness_sink_t *sink,
                           bool has_latency)
{
    const bool is_running = harness_is_running(source);
    const uint64_t next = harness_read(&sink->next);
    (void)printf("{\"now_ns\":%" PRIu64 ",\"running\":%d,\"sent\":%" PRIu64 ",\"refused\":%" PRIu64,
                 bench_clock_now(), is_running, harness_read(&source->sent),
                 harness_read(&source->refused));
    (void)printf(",\"next\":%" PRIu64 ",\"received\":%" PRIu64 ",\"damaged\":%" PRIu64, next,
                 harness_read(&sink->received), harness_read(&sink->damaged));
    if (has_latency) {
        (void)printf(",\"p50_ns\":%" PRIu64 ",\"p99_ns\":%" PRIu64,
                     bench_histogram_quantile(&sink->latency, 0.5),
                     bench_histogram_quantile(&sink->latency, 0.99));
    }
    (void)printf(",\"mallocs\":%" PRIu64 "}\n", bench_alloc_total().troupe);
    (void)fflush(stdout);
}

static void harness_obey(char *line)
{
    uint64_t words[WORD_LEN];
    char *rest = strchr(line, ' ');
    peer_require(rest != NULL, "a command names no stream");
    *rest++ = '\0';
    for (size_t i = 0; i < WORD_LEN; i++) {
        words[i] = strtoull(rest, &rest, 10);
    }
    peer_require(words[WORD_STREAM] < PEER_STREAMS, "there is no such stream");
    peer_source_t *source = &harness_sources[words[WORD_STREAM]];
    if (strcmp(line, "send") == 0) {
        harness_source_start(source, words);
    } else if (strcmp(line, "stop") == 0) {
        atomic_store_explicit(&source->should_stop, true, memory_order_relaxed);
    }
    harness_report(source, &harness_sinks[words[WORD_STREAM]], strcmp(line, "latency") == 0);
}

int main(int argc, char **argv)
{
    peer_setup_t setup;
    char line[256];
    bench_alloc_start();
    peer_require(argc >= 4, "usage: publisher|subscriber PORT PORT [FLAG...]");
    (void)signal(SIGPIPE, SIG_IGN);
    harness_flags = argv + 4;
    harness_is_round_trip = peer_has_flag("round-trip");
    setup.is_publisher = strcmp(argv[1], "publisher") == 0;
    for (size_t i = 0; i < PEER_STREAMS; i++) {
        setup.ports[i] = (uint16_t)strtoul(argv[2 + i], NULL, 10);
    }
    peer_transport_open(&setup);
    while (fgets(line, sizeof(line), stdin) != NULL) {
        harness_obey(line);
    }
    _exit(0); /* Other threads still run. */
}
