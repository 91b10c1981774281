/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes one of everything that a store can hold, or checks that a store holds exactly that and takes more.
 *
 *     stored write|crash|check URL
 *
 * The recorded stores come from this program, so keep what it writes. */

#include <stdatomic.h>
#include <string.h>

#include "expect.h"
#include "stored.troupe.h"

#define CENTURY_MS (UINT64_C(36500) * 24 * 3600 * 1000)
#define TRACE_SIZE 128

enum { TEXT, EMPTY, BINARY, FIXED, LARGE, PARCEL, SAMPLES };

/* A step is a verb and the number of a sample. The trace lists what an entity is given as it loads. */
static const struct {
    troupe_text_t key;
    const char *steps;
    const char *trace;
} entities[] = {
    {{"text", 4}, "s0", "s0 seq=0"},
    {{"", 0}, "s1", "s1 seq=0"},
    {{"\0\xfe'", 3}, "s2", "s2 seq=0"},
    {{"fixed", 5}, "s3", "s3 seq=0"},
    {{(const char[TROUPE_ENTITY_KEY_SIZE_MAX]){1}, TROUPE_ENTITY_KEY_SIZE_MAX}, "s4", "s4 seq=0"},
    {{"object", 6}, "s5", "s5 seq=0"},
    {{"log", 3}, "a0a1a2a3a4a5", "a0a1a2a3a4a5 seq=6"},
    {{"snapshot", 8}, "a0a1s5a2", "s5a2 seq=3"},
    {{"compacted", 9}, "a0c3a5", "s3a5 seq=2"},
    {{"deleted", 7}, "a0a0s0f0d0", " seq=2"},
    {{"far", 3}, "f0", " seq=0 timer"},
    {{"once", 4}, "o5", " seq=0"},
    {{"periodic", 8}, "p3", " seq=0"},
    {{"untouched", 9}, "", " seq=0"},
};

static const stored_parcel_t parcel = {.grams = INT64_MIN,
                                       .has_label = true,
                                       .label = {"K\xc3\xb6ln", 5},
                                       .stops = (const uint32_t[]){1, UINT32_MAX},
                                       .stops_len = 2};
static troupe_message_t samples[SAMPLES];
static troupe_node_t *node;
static troupe_inbox_t *inbox;
static troupe_kind_t *kind;
static troupe_kind_t *singleton;
static bool is_writer;
static atomic_uint fired[SAMPLES];
static _Atomic uint64_t last_epoch;
static uint64_t time_sum;
static char seen[TRACE_SIZE];

/* ---- samples --------------------------------------------------------------------------------- */

static void make_samples(void)
{
    static unsigned char large[150000];
    for (size_t i = 0; i < sizeof(large); i++) {
        large[i] = (unsigned char)(i % 251);
    }
    samples[TEXT] = (troupe_message_t){.type = TROUPE_TYPE_TEXT, .body = "words", .size = 5};
    samples[EMPTY] = (troupe_message_t){.type = TROUPE_TYPE_BYTES, .body = ""};
    samples[BINARY] = (troupe_message_t){.type = TROUPE_TYPE_BYTES, .body = "\xff\0\\", .size = 3};
    samples[FIXED] = (troupe_message_t){.body = "1234", .size = 4};
    samples[LARGE] = (troupe_message_t){.body = large, .size = sizeof(large)};
    samples[PARCEL].body = &parcel;
    const troupe_type_options_t fixed = {
        .size = sizeof(fixed), .name = "fixed", .version = UINT64_MAX, .fixed_size = 4};
    const troupe_type_options_t wide = {.size = sizeof(wide), .name = "large", .size_max = sizeof(large)};
    EXPECT_OK(troupe_type_register(node, &fixed, &samples[FIXED].type));
    EXPECT_OK(troupe_type_register(node, &wide, &samples[LARGE].type));
    EXPECT_OK(stored_parcel_type(node, &samples[PARCEL].type));
}

/* -1: the message equals no sample. */
static int sample_of(const troupe_message_t *message)
{
    if (message->type.id == samples[PARCEL].type.id) {
        const stored_parcel_t *got = message->body;
        EXPECT(got->grams == parcel.grams && got->has_label && troupe_text_equal(got->label, parcel.label));
        EXPECT(got->stops_len == 2 && memcmp(got->stops, parcel.stops, 2 * sizeof(uint32_t)) == 0);
        return PARCEL;
    }
    for (int i = 0; i < PARCEL; i++) {
        if (message->type.id == samples[i].type.id && message->size == samples[i].size &&
            (message->size == 0 || memcmp(message->body, samples[i].body, message->size) == 0)) {
            return i;
        }
    }
    return -1;
}

static troupe_err_t note(char *trace, const char *label, int number)
{
    (void)snprintf(trace + strlen(trace), TRACE_SIZE - strlen(trace), "%s%d", label, number);
    return TROUPE_OK;
}

static void expect_seen(const char *expected)
{
    if (strcmp(seen, expected) != 0) {
        (void)fprintf(stderr, "found \"%s\", expected \"%s\"\n", seen, expected);
        _exit(1);
    }
    seen[0] = '\0';
}

/* ---- entities -------------------------------------------------------------------------------- */

static troupe_err_t restore(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    return note(state, "s", sample_of(message));
}

static troupe_err_t apply(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    return note(state, "a", sample_of(message));
}

static troupe_err_t step(troupe_actor_t *self, char verb, troupe_message_t with)
{
    switch (verb) {
    case 's':
        return troupe_entity_save(self, with.type, with.body, with.size);
    case 'a':
        return troupe_entity_append(self, with.type, with.body, with.size);
    case 'c':
        return troupe_entity_compact(self, with.type, with.body, with.size);
    case 'f':
        return troupe_entity_timer_once(self, UINT64_MAX, CENTURY_MS, with.type, with.body, with.size);
    case 'o':
        return troupe_entity_timer_once(self, 1, 200, with.type, with.body, with.size);
    case 'p':
        return troupe_entity_timer_every(self, 2, 100, with.type, with.body, with.size);
    default:
        return verb == 'd' ? troupe_entity_delete(self) : TROUPE_OK;
    }
}

static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const int sample = sample_of(message);
    const char *command = message->body;
    char trace[2 * TRACE_SIZE];
    if (sample >= 0) { /* A timer. The writer leaves the single one to the reader. */
        fired[sample]++;
        return is_writer && sample == PARCEL ? step(self, 'o', samples[PARCEL]) : TROUPE_OK;
    }
    EXPECT(message->size == 2);
    last_epoch = troupe_entity_epoch(self);
    EXPECT_OK(step(self, command[0], samples[command[1] - '0']));
    (void)snprintf(trace, sizeof(trace), "%s seq=%d%s", (const char *)state, (int)troupe_entity_seq(self),
                   troupe_entity_timer_is_active(self, UINT64_MAX) ? " timer" : "");
    return troupe_reply(self, TROUPE_TYPE_BYTES, trace, strlen(trace) + 1);
}

static void ask(troupe_entity_t entity, const char *steps)
{
    for (; steps[0] != '\0'; steps += 2) {
        troupe_letter_t *reply = NULL;
        EXPECT_OK(troupe_inbox_entity_ask(inbox, entity, TROUPE_TYPE_TEXT, steps, 2, WAIT_MS, &reply));
        (void)snprintf(seen, sizeof(seen), "%s", (const char *)troupe_letter_message(reply)->body);
        troupe_letter_free(&reply);
    }
}

/* ---- topics ---------------------------------------------------------------------------------- */

static uint64_t publish(const char *topic, troupe_message_t what)
{
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    EXPECT_OK(troupe_producer_open(node, topic, 0, &producer));
    EXPECT_OK(troupe_producer_publish(producer, what.type, what.body, what.size, WAIT_MS, &seq));
    troupe_producer_close(&producer);
    return seq;
}

/* The context holds two numbers: the entry that fails, and the last one. */
static troupe_err_t on_entry(const troupe_entry_t *entry, void *context)
{
    const uint64_t *seqs = context;
    const uint64_t extras[] = {entry->failures, entry->missed, entry->origin_seq};
    const char *const labels[] = {",failures=", ",missed=", ",origin="};
    EXPECT_OK(note(seen, " ", (int)entry->seq));
    EXPECT_OK(note(seen, ":", sample_of(&entry->message)));
    for (size_t i = 0; i < 3; i++) {
        EXPECT_OK(extras[i] != 0 ? note(seen, labels[i], (int)extras[i]) : TROUPE_OK);
    }
    EXPECT(entry->origin_seq == 0 || troupe_text_equal(entry->consumer, troupe_text_from("strict")));
    time_sum += entry->time_ms;
    if (entry->seq == seqs[0]) {
        return TROUPE_EINVAL;
    }
    return entry->seq == seqs[1] ? TROUPE_EEND : TROUPE_OK;
}

static void consume(const char *topic, const char *name, uint64_t failing, uint64_t last)
{
    const troupe_consumer_options_t options = {.size = sizeof(options),
                                               .topic = topic,
                                               .name = name,
                                               .window = is_writer ? 0 : 1,
                                               .tries_max = strcmp(name, "strict") == 0 ? 1 : 0,
                                               .backoff_ms = is_writer ? WAIT_MS : 0};
    EXPECT_OK(troupe_consumer_run(node, &options, WAIT_MS, on_entry, (uint64_t[]){failing, last}));
}

static void read_log(const char *topic)
{
    seen[0] = '\0';
    time_sum = 0;
    EXPECT_OK(troupe_durable_read(node, topic, 0, WAIT_MS, on_entry, (uint64_t[2]){0}));
}

static void await_log(const char *topic, const char *expected)
{
    for (uint32_t ms = 0; ms < WAIT_MS && strcmp(seen, expected) != 0; ms += 10) {
        (void)usleep(10000);
        read_log(topic);
    }
    expect_seen(expected);
}

/* ---- the two runs ---------------------------------------------------------------------------- */

static void write_all(void)
{
    for (size_t i = 0; i < sizeof(entities) / sizeof(entities[0]); i++) {
        ask((troupe_entity_t){kind, entities[i].key}, entities[i].steps);
    }
    ask(troupe_entity(singleton, NULL), "s5a0");
    EXPECT_OK(troupe_consumer_seek(node, "bounded", "behind", 1, WAIT_MS));
    EXPECT_OK(troupe_durable_retain(node, "bounded", 0, 2 * samples[TEXT].size, WAIT_MS));
    for (int i = 0; i < SAMPLES; i++) {
        publish("all", samples[i]);
        publish("bounded", samples[TEXT]);
    }
    consume("all", "halfway", 2, 4);
    consume("all", "strict", 3, 6);
    await_log("bounded", " 5:0 6:0");
    read_log("all");
    const uint64_t facts[] = {last_epoch, time_sum};
    publish("facts", (troupe_message_t){.type = TROUPE_TYPE_BYTES, .body = facts, .size = sizeof(facts)});
}

static troupe_err_t copy_facts(const troupe_entry_t *entry, void *facts)
{
    EXPECT(entry->bytes.size == 2 * sizeof(uint64_t));
    memcpy(facts, entry->bytes.data, entry->bytes.size);
    return TROUPE_OK;
}

static void check_all(void)
{
    uint64_t facts[2] = {0};
    for (uint32_t ms = 0; fired[PARCEL] == 0 || fired[FIXED] < 2; ms += 10) {
        EXPECT(ms < WAIT_MS); /* Timers start their entities without mail. */
        (void)usleep(10000);
    }
    for (size_t i = 0; i < sizeof(entities) / sizeof(entities[0]); i++) {
        ask((troupe_entity_t){kind, entities[i].key}, "-0");
        expect_seen(entities[i].trace);
    }
    ask(troupe_entity(kind, "deleted"), "a1");
    expect_seen("a1 seq=3");
    ask(troupe_entity(singleton, NULL), "a2");
    expect_seen("s5a0a2 seq=2");
    read_log("all");
    expect_seen(" 1:0 2:1 3:2 4:3 5:4 6:5");
    EXPECT_OK(troupe_durable_read(node, "facts", 0, WAIT_MS, copy_facts, facts));
    EXPECT(last_epoch > facts[0] && time_sum == facts[1]);
    EXPECT_OK(troupe_durable_read_dead(node, "all", 0, WAIT_MS, on_entry, (uint64_t[2]){0}));
    expect_seen(" 1:2,failures=1,origin=3");
    consume("all", "halfway", 0, 6);
    expect_seen(" 2:1,failures=1 5:4 6:5");
    consume("bounded", "behind", 0, 6);
    expect_seen(" 5:0,missed=4 6:0");
    EXPECT(publish("all", samples[TEXT]) == 7 && publish("bounded", samples[TEXT]) == 7);
    consume("all", "strict", 0, 7);
    expect_seen(" 7:0");
    await_log("bounded", " 6:0 7:0");
    EXPECT(fired[PARCEL] == 1 && fired[TEXT] == 0);
}

int main(int argc, char **argv)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .state_size = TRACE_SIZE, .receive = receive};
    EXPECT(argc == 3);
    const troupe_node_options_t options = {.size = sizeof(options), .dispatchers = 2, .store_url = argv[2]};
    troupe_kind_options_t offer = {.size = sizeof(offer),
                                   .name = "many",
                                   .behavior = &behavior,
                                   .is_durable = true,
                                   .restore = restore,
                                   .apply = apply};
    is_writer = strcmp(argv[1], "check") != 0;
    EXPECT_OK(troupe_node_create(&options, &node));
    make_samples();
    EXPECT_OK(troupe_node_start(node));
    EXPECT_OK(troupe_inbox_open(node, NULL, &inbox));
    EXPECT_OK(troupe_kind_offer(node, &offer, &kind));
    offer.name = "single";
    offer.is_singleton = true;
    EXPECT_OK(troupe_kind_offer(node, &offer, &singleton));
    (is_writer ? write_all : check_all)();
    if (strcmp(argv[1], "crash") == 0) {
        _exit(0);
    }
    troupe_inbox_close(&inbox);
    EXPECT_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    return 0;
}
