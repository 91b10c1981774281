/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs the load of mix.h once, and prints as JSON the deliveries a second, the lost ones, and the processor time of
 * its processes for one delivery. With `rate`, it also prints the latency. With streams, these figures are of stream
 * 0, and it adds the rate of stream 1, refusals, calls of malloc, and the growth of the resident memory.
 *
 *     PROGRAM port0=PORT port1=PORT... [NAME=NUMBER...]
 *
 * The first process only starts the others, and reads their counters from shared memory. */

#include "mix.h"

#include <inttypes.h>
#include <math.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "harness/alloc_count.h"
#include "harness/histogram.h"

#define MIX_SCHEDULE_LEN 16384u
#define MIX_PATIENCE_MS 20000u
#define MIX_COUNT_CHECK_MS 100u
#define MIX_COUNT_PATIENCE_MS 120000u
#define MIX_UNTIMED_SHARE 20u /* The first twentieth of `count` is not timed. */
#define MIX_SILENCE_MS 3000u  /* After so long without a delivery, the rest is lost. */
#define MIX_PROBE_MS 200u
#define MIX_GROUP_EVERY 10u
#define MIX_BACKLOG_CHECK_EVERY 128u
#define MIX_PAGE_SIZE 4096u
#define MIX_FILLER '-'

/* Counters have one writer each. They pass no other memory, so they are relaxed. */
typedef struct mix_source {
    alignas(128) _Atomic uint64_t expected; /* Deliveries. */
    atomic_bool has_ended;                  /* Its release publishes the last value of `expected`. */
    _Atomic uint64_t refused;
    mix_head_t *message;
    uint32_t rate;
    uint64_t due_ns;      /* When the next message is due, if the source has a rate. */
    uint64_t timed_after; /* A sequence number, as is the next. */
    uint64_t last;
} mix_source_t;

typedef struct mix_sink {
    alignas(128) _Atomic uint64_t received;
    uint64_t *sequences;         /* The last for each source and topic. */
    bench_histogram_t latencies; /* Read after the sink's process has ended. */
} mix_sink_t;

typedef struct mix_shared {
    sem_t asked[MIX_PROCESSES_MAX + 1]; /* The first process wants `mallocs` from that process. */
    _Atomic uint32_t answers_len;       /* Its release publishes `mallocs`. */
    uint64_t mallocs;
    _Atomic uint32_t ready_len; /* Processes. */
    atomic_bool is_warm;        /* Latencies count from now on. */
    atomic_bool should_stop;
    _Atomic uint32_t probes[MIX_PATIENCE_MS / MIX_PROBE_MS]; /* Deliveries in each round. */
    mix_source_t sources[MIX_CLIENTS_MAX];
    mix_sink_t sinks[MIX_PROCESSES_MAX * MIX_CLIENTS_MAX];
} mix_shared_t;

mix_options_t mix_options = {
    .time_ms = 1000, .size = 32, .topics = 1, .publishers = 1, .processes = 1, .subscribers = 1, .burst = 256};

static mix_shared_t *mix_shared;
static mix_sink_t *mix_own_sinks;
static uint32_t mix_sinks_len;    /* Those whose deliveries count, in all processes. */
static uint32_t mix_sources_len;  /* Those that send. */
static uint32_t mix_measured_len; /* The sources whose deliveries count. */
static uint8_t mix_filler[MIX_PAGE_SIZE];
static struct {
    uint32_t size;
    uint16_t topic;
    uint16_t deliveries;
} mix_schedule[MIX_SCHEDULE_LEN];

static uint64_t mix_read(const _Atomic uint64_t *counter)
{
    return atomic_load_explicit(counter, memory_order_relaxed);
}

static void mix_add(_Atomic uint64_t *counter, uint64_t len)
{
    atomic_store_explicit(counter, mix_read(counter) + len, memory_order_relaxed);
}

/* ---- Topics ---- */

void mix_topic_name(uint32_t topic, char separator, char ret_name[MIX_NAME_SIZE])
{
    if (MIX_HAS_STREAMS) {
        (void)snprintf(ret_name, MIX_NAME_SIZE, "s%u", topic);
        return;
    }
    (void)snprintf(ret_name, MIX_NAME_SIZE, "market%czone%u%citem%04u", separator, topic % 7, separator,
                   topic % MIX_TOPICS_MAX);
}

bool mix_topic_has_group(uint32_t topic)
{
    return mix_options.groups != 0 && (topic + 1) % MIX_GROUP_EVERY == 0;
}

bool mix_topic_is_for(uint32_t topic, uint32_t process)
{
    return !mix_topic_has_group(topic) || topic / MIX_GROUP_EVERY % mix_options.processes == process;
}

bool mix_stream_has_requests(uint32_t stream)
{
    return MIX_HAS_STREAMS && mix_options.round_trip != 0 && stream == 0;
}

/* Appends a dot and the digits, lowest first. snprintf would cost as much as a publish. */
static size_t mix_append_token(char *name, size_t size, uint64_t number)
{
    name[size++] = '.';
    do {
        name[size++] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    name[size] = '\0';
    return size;
}

static size_t mix_prefix(uint64_t index, char *name)
{
    name[0] = 'n';
    return mix_append_token(name, mix_append_token(name, 1, index / 100), index % 100);
}

size_t mix_pattern(uint32_t index, char ret_name[MIX_ADDRESS_SIZE])
{
    const size_t size = mix_prefix(MIX_PATTERNS - 1 - index, ret_name);
    memcpy(ret_name + size, ".*", sizeof(".*"));
    return size + 2;
}

size_t mix_new_name(uint64_t sequence, char ret_name[MIX_ADDRESS_SIZE])
{
    return mix_append_token(ret_name, mix_prefix(sequence % MIX_PATTERNS, ret_name), sequence);
}

static uint16_t mix_topic_deliveries(uint32_t topic)
{
    return (uint16_t)(MIX_HAS_STREAMS || mix_topic_has_group(topic) ? 1 : mix_sinks_len);
}

/* Returns a number from 0 to below 1, from a linear congruential generator. */
static double mix_random(uint64_t *state)
{
    *state = *state * 6364136223846793005ULL + 1442695040888963407ULL;
    return (double)(*state >> 11) * 0x1p-53;
}

/* Every system gets the same topics and sizes, which are drawn before the clock starts. */
static void mix_schedule_draw(void)
{
    static double weights[MIX_TOPICS_MAX]; /* Cumulative. */
    uint64_t seed = 1;
    double total = 0;
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        total += 1.0 / (i + 1);
        weights[i] = total;
    }
    for (size_t i = 0; i < MIX_SCHEDULE_LEN; i++) {
        const double drawn = mix_random(&seed) * total;
        uint16_t topic = 0;
        while (weights[topic] < drawn) {
            topic++;
        }
        mix_schedule[i].topic = topic;
        mix_schedule[i].deliveries = mix_topic_deliveries(topic);
        mix_schedule[i].size =
            mix_options.size != 0 ? mix_options.size : (uint32_t)(50 * pow(2000.0 / 50, mix_random(&seed)));
    }
}

/* ---- Sinks ---- */

void mix_sink_check_end(const mix_head_t *head, uint8_t last_byte)
{
    peer_require(last_byte == (uint8_t)head->sequence, "a body is damaged");
}

void mix_sink_read(const mix_head_t *head, size_t offset, const void *fragment, size_t size)
{
    for (size_t done = 0; !head->is_probe && done < size;) {
        const size_t at = (offset + done) % MIX_PAGE_SIZE;
        const bool is_head = at < sizeof(*head);
        const size_t rest = (is_head ? sizeof(*head) : MIX_PAGE_SIZE) - at;
        const size_t step = rest < size - done ? rest : size - done;
        const uint8_t *expected = is_head ? (const uint8_t *)head : mix_filler;
        peer_require(memcmp((const uint8_t *)fragment + done, expected + at, step) == 0, "a body is damaged");
        done += step;
    }
}

void mix_sink_count(uint32_t sink, const mix_head_t *head, size_t size)
{
    peer_require(head->size == size && head->topic < mix_options.topics && head->source < mix_options.publishers,
                 "a message is damaged");
    if (head->is_probe) {
        atomic_fetch_add_explicit(&mix_shared->probes[head->sequence / MIX_PATTERNS], 1, memory_order_relaxed);
        return;
    }
    mix_sink_t *own = &mix_own_sinks[MIX_HAS_STREAMS ? head->source : sink];
    uint64_t *last = &own->sequences[head->source * mix_options.topics + head->topic];
    /* A member of a group can take over older messages from a slow member. */
    peer_require(head->sequence > *last || (head->sequence != *last && mix_topic_has_group(head->topic)),
                 "a message is repeated or out of order");
    *last = head->sequence;
    if (head->sent_ns != 0 && atomic_load_explicit(&mix_shared->is_warm, memory_order_relaxed)) {
        bench_histogram_record(&own->latencies, bench_clock_now() - head->sent_ns);
    }
    peer_compute(MIX_HAS_STREAMS && head->source != 0 ? mix_options.other_work_ns : mix_options.work_ns);
    mix_add(&own->received, 1);
}

void mix_sink_take(uint32_t sink, const void *body, size_t size)
{
    mix_head_t head;
    peer_require(size >= sizeof(head), "a message is too short");
    memcpy(&head, body, sizeof(head));
    if (MIX_HAS_STREAMS && size > MIX_SMALL_SIZE) {
        mix_sink_check_end(&head, ((const uint8_t *)body)[size - 1]);
    }
    if (mix_options.read_all != 0) {
        mix_sink_read(&head, 0, body, size);
    }
    mix_sink_count(sink, &head, size);
}

static uint64_t mix_received(void)
{
    uint64_t len = 0;
    for (uint32_t i = 0; i < mix_sinks_len; i++) {
        len += mix_read(&mix_shared->sinks[i].received);
    }
    return len;
}

static int64_t mix_outstanding(void)
{
    uint64_t len = 0;
    for (uint32_t i = 0; i < mix_measured_len; i++) {
        len += mix_read(&mix_shared->sources[i].expected);
    }
    return (int64_t)(len - mix_received());
}

/* ---- Sources ---- */

/* With a head in every page, a reader notices a page of another message. */
static void mix_source_stamp(mix_head_t *message)
{
    for (size_t at = MIX_PAGE_SIZE; at < message->size; at += MIX_PAGE_SIZE) {
        memcpy((uint8_t *)message + at, message, sizeof(*message));
    }
}

bool mix_source_is_paced(uint32_t source)
{
    return mix_shared->sources[source].rate != 0;
}

void mix_source_refuse(uint32_t source)
{
    peer_require(MIX_HAS_STREAMS, "publishing");
    mix_add(&mix_shared->sources[source].refused, 1);
}

static const mix_head_t *mix_stream_next(mix_source_t *own)
{
    mix_head_t *message = own->message;
    if (++message->sequence > own->timed_after) {
        message->sent_ns = mix_options.from_due != 0 ? own->due_ns : bench_clock_now();
    }
    if (message->size > MIX_SMALL_SIZE) {
        ((uint8_t *)message)[message->size - 1] = (uint8_t)message->sequence;
    }
    mix_add(&own->expected, 1);
    return message;
}

const mix_head_t *mix_source_next(uint32_t source)
{
    mix_source_t *own = &mix_shared->sources[source];
    if (atomic_load_explicit(&mix_shared->should_stop, memory_order_relaxed) ||
        (MIX_HAS_STREAMS && own->message->sequence == own->last)) {
        atomic_store_explicit(&own->has_ended, true, memory_order_release);
        return NULL;
    }
    if (MIX_HAS_STREAMS) {
        return mix_stream_next(own);
    }
    const size_t at = ++own->message->sequence % MIX_SCHEDULE_LEN;
    own->message->size = mix_schedule[at].size;
    own->message->topic = mix_schedule[at].topic;
    if (mix_options.rate != 0) {
        own->message->sent_ns = bench_clock_now();
    }
    if (mix_options.read_all != 0) {
        mix_source_stamp(own->message);
    }
    mix_add(&own->expected, mix_schedule[at].deliveries);
    return own->message;
}

/* With a rate, each message is due at a fixed moment, however late the ones before it were. */
static void *mix_source_run(void *first)
{
    const uint32_t source = ((const mix_head_t *)first)->source;
    mix_source_t *own = &mix_shared->sources[source];
    if (MIX_HAS_STREAMS) {
        (void)prctl(PR_SET_TIMERSLACK, 1);
    }
    own->due_ns = bench_clock_now();
    for (const mix_head_t *message; (message = mix_source_next(source)) != NULL;) {
        mix_transport_publish(message);
        if (own->rate != 0) {
            own->due_ns += BENCH_NS_PER_S / own->rate;
            if (bench_clock_now() < own->due_ns) {
                bench_clock_sleep_until(own->due_ns);
            }
        }
        while (mix_options.backlog != 0 &&
               (mix_options.backlog < MIX_BACKLOG_CHECK_EVERY || message->sequence % MIX_BACKLOG_CHECK_EVERY == 0) &&
               mix_outstanding() > mix_options.backlog) {
            peer_sleep(1);
        }
    }
    return NULL;
}

/* Returns whether every source reaches the sinks of every topic. A round has MIX_PATTERNS sequence numbers, from which
 * a stream with many topics derives their names. */
static bool mix_probe(uint32_t round)
{
    mix_head_t probe = {.size = sizeof(probe), .is_probe = true};
    const uint32_t stream_len = mix_options.patterns != 0 ? MIX_PATTERNS : MIX_TURNS;
    const uint32_t len = MIX_HAS_STREAMS ? stream_len : mix_options.topics;
    uint32_t expected = 0;
    for (probe.source = 0; probe.source < mix_sources_len; probe.source++) {
        for (uint32_t i = 0; i < len; i++) {
            probe.sequence = (uint64_t)round * MIX_PATTERNS + i;
            probe.topic = (uint16_t)(MIX_HAS_STREAMS ? probe.source : i);
            mix_transport_publish(&probe);
            expected += mix_topic_deliveries(probe.topic);
        }
    }
    for (uint32_t i = 0; i < MIX_PROBE_MS; i++) {
        peer_sleep(1);
        if (atomic_load_explicit(&mix_shared->probes[round], memory_order_relaxed) == expected) {
            return true;
        }
    }
    return false;
}

static void mix_source_start(uint32_t source)
{
    if (!mix_transport_start(source)) {
        peer_require(MIX_HAS_STREAMS || (mix_options.requests == 0 && mix_options.actors == 0),
                     "the system has no such load");
        peer_thread_start(mix_source_run, mix_shared->sources[source].message);
    }
}

static void mix_sources_start(void)
{
    mix_transport_connect();
    for (uint32_t round = 0; mix_options.requests == 0 && !mix_probe(round); round++) {
        peer_require(round + 1 < MIX_PATIENCE_MS / MIX_PROBE_MS, "reaching the subscribers");
    }
    atomic_store_explicit(&mix_shared->sources[0].refused, 0, memory_order_relaxed);
    for (uint32_t i = mix_options.count != 0 ? 1 : 0; i < mix_sources_len; i++) {
        mix_source_start(i);
    }
}

/* ---- The run ---- */

static void mix_option_parse(const char *word)
{
    mix_options_t *o = &mix_options;
    const struct {
        const char *prefix;
        uint32_t *value;
        uint32_t min, max;
    } known[] = {
        {"port0=", &o->ports[0], 1, UINT16_MAX},
        {"port1=", &o->ports[1], 1, UINT16_MAX},
        {"port2=", &o->ports[2], 1, UINT16_MAX},
        {"port3=", &o->ports[3], 1, UINT16_MAX},
        {"port4=", &o->ports[4], 1, UINT16_MAX},
        {"port5=", &o->ports[5], 1, UINT16_MAX},
        {"port6=", &o->ports[6], 1, UINT16_MAX},
        {"port7=", &o->ports[7], 1, UINT16_MAX},
        {"time_ms=", &o->time_ms, 1, UINT32_MAX},
        {"size=", &o->size, 0, MIX_BODY_SIZE_MAX},
        {"topics=", &o->topics, 1, MIX_TOPICS_MAX},
        {"headers=", &o->headers, 0, 1},
        {"groups=", &o->groups, 0, 1},
        {"publishers=", &o->publishers, 1, MIX_CLIENTS_MAX},
        {"processes=", &o->processes, 0, MIX_PROCESSES_MAX},
        {"work_ns=", &o->work_ns, 0, UINT32_MAX},
        {"requests=", &o->requests, 0, UINT32_MAX},
        {"backlog=", &o->backlog, 0, UINT32_MAX},
        {"rate=", &o->rate, 0, BENCH_NS_PER_S},
        {"read_all=", &o->read_all, 0, 1},
        {"shared=", &o->shared, 0, 1},
        {"keys=", &o->keys, 0, 1},
        {"direct=", &o->direct, 0, 1},
        {"subscribers=", &o->subscribers, 1, MIX_CLIENTS_MAX},
        {"actors=", &o->actors, 0, 1},
        {"burst=", &o->burst, 1, UINT32_MAX},
        {"dispatchers=", &o->dispatchers, 0, UINT32_MAX},
        {"warm_up_ms=", &o->warm_up_ms, 1, UINT32_MAX},
        {"count=", &o->count, 0, UINT32_MAX},
        {"other_size=", &o->other_size, 0, MIX_BODY_SIZE_MAX},
        {"other_rate=", &o->other_rate, 0, BENCH_NS_PER_S},
        {"other_work_ns=", &o->other_work_ns, 0, UINT32_MAX},
        {"from_due=", &o->from_due, 0, 1},
        {"round_trip=", &o->round_trip, 0, 1},
        {"patterns=", &o->patterns, 0, 1},
        {"at_once=", &o->at_once, 0, 1},
        {"short_queue=", &o->short_queue, 0, 1},
        {"low_latency=", &o->low_latency, 0, 1},
        {"relay_out=", &o->relay_out, 0, 1},
        {"relay_in=", &o->relay_in, 0, 1},
        {"priority=", &o->priority, 0, 1},
        {"echo=", &o->echo, 0, 1},
        {"many_topics=", &o->many_topics, 0, 1},
    };
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        const size_t size = strlen(known[i].prefix);
        if (strncmp(word, known[i].prefix, size) == 0) {
            char *end;
            const unsigned long value = strtoul(word + size, &end, 10);
            peer_require(*end == '\0' && value >= known[i].min && value <= known[i].max, word);
            *known[i].value = (uint32_t)value;
            return;
        }
    }
    peer_require(false, word);
}

/* Whole pages keep the writers off each other's cache lines. */
static void *mix_map(size_t size, int sharing)
{
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, sharing | MAP_ANONYMOUS, -1, 0);
    peer_require(memory != MAP_FAILED, "mapping memory");
    return memory;
}

static void mix_prepare_stream(uint8_t index, uint32_t size, uint32_t rate, uint32_t count)
{
    /* No message has the name of a probe. */
    const uint64_t first = (uint64_t)MIX_PATIENCE_MS / MIX_PROBE_MS * MIX_PATTERNS;
    mix_source_t *own = &mix_shared->sources[index];
    peer_require(size >= sizeof(mix_head_t), "the size is out of range");
    memset(own->message, MIX_FILLER, size);
    *own->message = (mix_head_t){.sequence = first, .size = size, .topic = index, .source = index};
    own->rate = rate;
    own->last = count != 0 ? first + count : UINT64_MAX;
    own->timed_after = UINT64_MAX;
    if (index == 0 && rate != 0) {
        own->timed_after = first + (mix_options.echo != 0 ? 0 : count / MIX_UNTIMED_SHARE);
    }
}

static void mix_prepare(void)
{
    if (MIX_HAS_STREAMS) {
        mix_options.topics = mix_options.publishers = mix_options.subscribers = MIX_STREAMS;
    }
    peer_require(MIX_HAS_STREAMS || mix_options.count == 0, "only a stream has a count");
    mix_sources_len = mix_measured_len = mix_options.publishers;
    mix_sinks_len = mix_options.subscribers * (mix_options.processes != 0 ? mix_options.processes : 1);
    mix_shared = mix_map(sizeof(*mix_shared), MAP_SHARED);
    mix_own_sinks = mix_shared->sinks;
    for (uint32_t i = 0; i < mix_sinks_len; i++) {
        mix_shared->sinks[i].sequences =
            mix_map(sizeof(uint64_t) * mix_options.publishers * mix_options.topics, MAP_PRIVATE);
    }
    for (uint32_t i = 0; i < mix_options.publishers; i++) {
        mix_head_t *message = mix_map(MIX_BODY_SIZE_MAX, MAP_PRIVATE);
        memset(message, MIX_FILLER, mix_options.size != 0 ? mix_options.size : MIX_PAGE_SIZE);
        *message = (mix_head_t){.sequence = i * MIX_SCHEDULE_LEN / mix_options.publishers, .source = (uint8_t)i};
        mix_shared->sources[i].message = message;
        mix_shared->sources[i].rate = mix_options.rate;
    }
    for (uint32_t i = 0; i <= mix_options.processes; i++) {
        peer_require(sem_init(&mix_shared->asked[i], 1, 0) == 0, "creating a semaphore");
    }
    if (MIX_HAS_STREAMS) {
        mix_sinks_len = mix_sources_len = mix_measured_len = 1;
        mix_prepare_stream(0, mix_options.size, mix_options.rate, mix_options.count);
        if (mix_options.other_size != 0) {
            mix_prepare_stream(1, mix_options.other_size, mix_options.other_rate, 0);
            mix_sources_len = MIX_STREAMS;
        }
    }
    memset(mix_filler, MIX_FILLER, sizeof(mix_filler));
    mix_schedule_draw();
}

/* One step of a loop that waits for the other processes. */
static void mix_wait(uint32_t waited_ms, const char *what)
{
    peer_require(waited_ms < MIX_PATIENCE_MS && waitpid(-1, NULL, WNOHANG) == 0, what);
    peer_sleep(1);
}

/* The main thread of a started process only answers mix_mallocs. The first question ends the warm-up, so it also
 * starts a stream that has a count. */
[[noreturn]] static void mix_process_serve(uint32_t process)
{
    for (bool is_first = true;; is_first = false) {
        while (sem_wait(&mix_shared->asked[process]) != 0) {
        }
#if MIX_HAS_STREAMS
        mix_shared->mallocs = bench_alloc_total().troupe;
#endif
        atomic_fetch_add_explicit(&mix_shared->answers_len, 1, memory_order_release);
        if (is_first && process == mix_options.processes && mix_options.count != 0) {
            mix_source_start(0);
        }
    }
}

static uint64_t mix_mallocs(void)
{
    uint64_t total = 0;
    for (uint32_t i = 0; MIX_HAS_STREAMS && i <= mix_options.processes; i++) {
        const uint32_t before = atomic_load_explicit(&mix_shared->answers_len, memory_order_relaxed);
        (void)sem_post(&mix_shared->asked[i]);
        for (uint32_t ms = 0; atomic_load_explicit(&mix_shared->answers_len, memory_order_acquire) == before; ms++) {
            mix_wait(ms, "counting calls of malloc");
        }
        total += mix_shared->mallocs;
    }
    return total;
}

/* The last process publishes. */
static pid_t mix_process_start(uint32_t process)
{
    const pid_t pid = fork();
    peer_require(pid >= 0, "starting a process");
    if (pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (process < mix_options.processes) {
            mix_own_sinks += (size_t)process * mix_options.subscribers;
            mix_transport_subscribe(process);
        } else {
            mix_sources_start();
        }
        atomic_store_explicit(&mix_shared->ready_len, process + 1, memory_order_relaxed);
        mix_process_serve(process);
    }
    for (uint32_t ms = 0; atomic_load_explicit(&mix_shared->ready_len, memory_order_relaxed) <= process; ms++) {
        mix_wait(ms, "getting ready");
    }
    return pid;
}

/* It wakes rarely, so that it disturbs no latency. */
static void mix_wait_for_count(void)
{
    for (uint32_t ms = 0; !atomic_load_explicit(&mix_shared->sources[0].has_ended, memory_order_acquire);
         ms += MIX_COUNT_CHECK_MS) {
        peer_require(ms < MIX_COUNT_PATIENCE_MS && waitpid(-1, NULL, WNOHANG) == 0, "sending");
        peer_sleep(MIX_COUNT_CHECK_MS);
    }
}

/* Stops the sources, and returns the number of lost deliveries. */
static int64_t mix_drain(void)
{
    /* With a count, stream 0 has ended, and its last messages must still meet the load of stream 1. */
    atomic_store_explicit(&mix_shared->should_stop, mix_options.count == 0, memory_order_relaxed);
    for (uint32_t i = 0; i < mix_measured_len; i++) {
        for (uint32_t ms = 0; !atomic_load_explicit(&mix_shared->sources[i].has_ended, memory_order_acquire); ms++) {
            mix_wait(ms, "stopping the publishers");
        }
    }
    int64_t left = mix_outstanding();
    for (uint32_t silent_ms = 0; left > 0 && silent_ms < MIX_SILENCE_MS;) {
        const int64_t before = left;
        mix_wait(silent_ms, "delivering the rest");
        left = mix_outstanding();
        silent_ms = left == before ? silent_ms + 1 : 0;
    }
    peer_require(left >= 0, "too many messages arrived");
    return left;
}

static uint64_t mix_processor_ns(const pid_t *pids, uint32_t len)
{
    uint64_t total_ns = 0;
    for (uint32_t i = 0; i < len; i++) {
        clockid_t clock;
        struct timespec used = {0};
        peer_require(clock_getcpuclockid(pids[i], &clock) == 0 && clock_gettime(clock, &used) == 0,
                     "reading the processor time");
        total_ns += (uint64_t)used.tv_sec * BENCH_NS_PER_S + (uint64_t)used.tv_nsec;
    }
    return total_ns;
}

/* Adds up a field of /proc/PID/status. */
static double mix_memory_mib(const pid_t *pids, uint32_t len, const char *field)
{
    double total_kib = 0;
    for (uint32_t i = 0; MIX_HAS_STREAMS && i < len; i++) {
        char text[MIX_ADDRESS_SIZE];
        (void)snprintf(text, sizeof(text), "/proc/%d/status", pids[i]);
        FILE *status = fopen(text, "re");
        peer_require(status != NULL, "reading the resident memory");
        while (fgets(text, sizeof(text), status) != NULL) {
            if (strncmp(text, field, strlen(field)) == 0) {
                total_kib += strtod(text + strlen(field), NULL);
            }
        }
        (void)fclose(status);
    }
    return total_kib / 1024;
}

static void mix_print_latencies(void)
{
    static bench_histogram_t all;
    for (uint32_t i = 0; i < mix_sinks_len; i++) {
        bench_histogram_merge(&all, &mix_shared->sinks[i].latencies);
    }
    (void)printf(",\"p50-us\":%.3f,\"p99-us\":%.3f", (double)bench_histogram_quantile(&all, 0.5) / BENCH_NS_PER_US,
                 (double)bench_histogram_quantile(&all, 0.99) / BENCH_NS_PER_US);
}

int main(int argc, char **argv)
{
    pid_t pids[MIX_PROCESSES_MAX + 1];
    uint32_t pids_len = 0;
    for (int i = 1; i < argc; i++) {
        mix_option_parse(argv[i]);
    }
    (void)signal(SIGPIPE, SIG_IGN);
#if MIX_HAS_STREAMS
    bench_alloc_start();
#endif
    mix_prepare();
    for (; pids_len <= mix_options.processes; pids_len++) {
        pids[pids_len] = mix_process_start(pids_len);
    }
    /* Queues fill, and pools grow. */
    peer_sleep(mix_options.warm_up_ms != 0 ? mix_options.warm_up_ms : mix_options.time_ms / 3);
    atomic_store_explicit(&mix_shared->is_warm, true, memory_order_relaxed);
    const double before_mib = mix_memory_mib(pids, pids_len, "VmRSS:");
    const uint64_t mallocs_before = mix_mallocs();
    const uint64_t began_ns = bench_clock_now();
    const uint64_t before = mix_received();
    const uint64_t other_before = mix_read(&mix_shared->sinks[1].received);
    const uint64_t used_before_ns = mix_processor_ns(pids, pids_len);
    if (mix_options.count != 0) {
        mix_wait_for_count();
    } else {
        peer_sleep(mix_options.time_ms);
    }
    const double used_ns = (double)(mix_processor_ns(pids, pids_len) - used_before_ns);
    const double len = (double)(mix_received() - before);
    const double other_len = (double)(mix_read(&mix_shared->sinks[1].received) - other_before);
    const double seconds = (double)(bench_clock_now() - began_ns) / BENCH_NS_PER_S;
    const double mallocs = (double)(mix_mallocs() - mallocs_before);
    const int64_t lost = mix_drain();
    const double growth_mib = mix_memory_mib(pids, pids_len, "VmHWM:") - before_mib;
    while (pids_len > 0) {
        (void)kill(pids[--pids_len], SIGKILL);
    }
    while (wait(NULL) > 0) {
    }
    mix_transport_clean_up();
    (void)printf("{\"msg/s\":%.0f,\"lost\":%" PRId64, len / seconds, lost);
    if (MIX_HAS_STREAMS) {
        (void)printf(",\"other-msg/s\":%.0f,\"mallocs/msg\":%g,\"growth-MiB\":%.3f,\"refused\":%" PRIu64,
                     other_len / seconds, mallocs / fmax(len, 1), growth_mib,
                     mix_read(&mix_shared->sources[0].refused));
    }
    if (mix_options.rate != 0) {
        mix_print_latencies();
    }
    (void)printf(",\"cpu-us\":%.3f}\n", used_ns / fmax(len, 1) / BENCH_NS_PER_US);
    return 0;
}
