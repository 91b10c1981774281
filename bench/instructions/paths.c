/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends messages along one hot path, for callgrind to count. The nodes run in the simulator, so that every run takes
 * the same steps. count.py counts between the calls of count_begin and count_end. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "load.troupe.h"

#define PATHS_BURST 1000u /* Messages in each millisecond. */
#define PATHS_BURSTS 40u
#define PATHS_SIZE 32u
#define PATHS_SIZE_MAX 16384u
#define PATHS_SLOW_TOPICS 50u
#define PATHS_SLOW_MEMORY ((size_t)32 * 1024 * 1024)
#define PATHS_RECEIVERS_MAX 16u
#define PATHS_ENTITIES 1000u
#define PATHS_CODEC_ENTRIES 16u
#define PATHS_PATIENCE_MS 10000u
#define MUST(call) paths_must((call), #call)

typedef enum path_way {
    WAY_TELL,
    WAY_ASK,
    WAY_REQUEST,     /* A whole burst is in flight. */
    WAY_INBOX_REPLY, /* The same, and the main thread answers. */
    WAY_PUBLISH,
    WAY_JOB,
    WAY_ENTITY,
    WAY_CALL,
    WAY_ONEWAY,
    WAY_GENERATED_TELL,
    WAY_SPAWN, /* A child starts, gets one message, and stops. */
    WAY_PACK,  /* These two count a batch of entries as one message. */
    WAY_UNPACK,
    WAY_PORT, /* By name, to an inbox. From here on, the main thread sends. */
    WAY_PORT_NAMES,
    WAY_PORT_HANDLES,
    WAY_PORT_TELL,
} path_way_t;

typedef struct path {
    const char *name;
    path_way_t way;
    uint32_t node;        /* The node of the receivers. The sender is on dispatcher 0 of node 0. */
    uint32_t dispatcher;  /* The dispatcher of the first receiver. */
    uint32_t receivers;   /* Each has its own topic. They are sent to in turn. */
    uint32_t dispatchers; /* That the receivers are spread over. */
    uint32_t bursts;      /* That are counted, after as many to warm up. */
    /* 0 selects the default of each of these. */
    uint32_t burst;
    uint32_t size;
    uint32_t node_dispatchers;
    uint32_t turn;           /* Messages of a burst that the sender sends in one callback. */
    const void *object;      /* `reading` or `series`, in place of bytes. */
    bool has_slow_neighbour; /* An unrelated subscriber of many topics limits its publisher. */
    bool is_traced;          /* One trace in 100 is sampled. The simulator has no collector to take the spans. */
} path_t;

static const uint32_t samples[] = {0, 1000, 2000, 3000, 4000, 5000, 6000, 7000};
static const load_reading_t reading = {100000, 1700000000000, 21.5, 7, -5};
static const load_series_t series = {100000, TROUPE_TEXT("a text of twenty-four b."), samples, 8};

static const path_t paths[] = {
    {"tell", WAY_TELL, 0, 0, 1, 1, .bursts = PATHS_BURSTS},
    {"tell-across", WAY_TELL, 0, 1, 1, 1, .bursts = PATHS_BURSTS},
    {"ask", WAY_ASK, 0, 0, 1, 1, .bursts = PATHS_BURSTS},
    {"request", WAY_REQUEST, 0, 0, 1, 1, .bursts = 5},
    {"inbox-remote-reply", WAY_INBOX_REPLY, 1, 0, 1, 1, .bursts = 5},
    {"publish", WAY_PUBLISH, 0, 1, 1, 1, .bursts = PATHS_BURSTS},
    {"remote-publish", WAY_PUBLISH, 1, 0, 1, 1, .bursts = PATHS_BURSTS},
    {"remote-publish-16-topics", WAY_PUBLISH, 1, 0, 16, 1, .bursts = PATHS_BURSTS},
    {"remote-tell", WAY_TELL, 1, 0, 1, 1, .bursts = PATHS_BURSTS},
    {"remote-tell-16-actors", WAY_TELL, 1, 0, 16, 1, .bursts = PATHS_BURSTS},
    {"remote-tell-16-dispatchers", WAY_TELL, 1, 0, 16, 16, .bursts = PATHS_BURSTS},
    {"port-to-inbox", WAY_PORT, 1, 0, 1, 1, .bursts = PATHS_BURSTS},
    {"entity", WAY_ENTITY, 0, 0, 0, 1, .bursts = PATHS_BURSTS},
    {"publish-beside-slow", WAY_PUBLISH, 0, 1, 1, 1, .bursts = 5, .has_slow_neighbour = true},
    {"tell-beside-slow", WAY_TELL, 0, 0, 16, 1, .bursts = 5, .has_slow_neighbour = true},
    {"port-beside-slow", WAY_PORT_NAMES, 0, 0, 16, 1, .bursts = 5, .has_slow_neighbour = true},
    {"port-16-handles", WAY_PORT_HANDLES, 0, 0, 16, 1, .bursts = 5},
    {"port-tell-1-kib", WAY_PORT_TELL, 0, 0, 1, 1, .bursts = 5, .size = 1024},
    {"publish-4-kib", WAY_PUBLISH, 0, 1, 1, 1, .bursts = 5, .size = 4096},
    {"publish-16-kib", WAY_PUBLISH, 0, 1, 1, 1, .bursts = 2, .size = PATHS_SIZE_MAX},
    {"remote-job", WAY_JOB, 1, 0, 1, 1, .bursts = 40, .burst = 500},
    {"call", WAY_CALL, 0, 0, 0, 1, .bursts = 5},
    {"call-traced", WAY_CALL, 0, 0, 0, 1, .bursts = 5, .is_traced = true},
    {"one-way-call", WAY_ONEWAY, 0, 0, 0, 1, .bursts = 5},
    {"entity-same-dispatcher", WAY_ENTITY, 0, 0, 0, 1, .bursts = 5, .node_dispatchers = 1, .turn = 64},
    {"spawn-and-stop", WAY_SPAWN, 0, 0, 0, 1, .bursts = 5},
    {"pack-16-entries", WAY_PACK, 0, 0, 0, 1, .bursts = 1},
    {"unpack-16-entries", WAY_UNPACK, 0, 0, 0, 1, .bursts = 1},
    {"typed-tell", WAY_TELL, 0, 0, 1, 1, .bursts = 5, .object = &reading},
    {"typed-generated-tell", WAY_GENERATED_TELL, 0, 0, 1, 1, .bursts = 5, .object = &reading},
    {"typed-publish", WAY_PUBLISH, 0, 0, 1, 1, .bursts = 5, .object = &reading},
    {"typed-publish-list", WAY_PUBLISH, 0, 0, 1, 1, .bursts = 5, .object = &series},
    {"typed-entity", WAY_ENTITY, 0, 0, 0, 1, .bursts = 5, .object = &reading},
    {"typed-remote-tell", WAY_GENERATED_TELL, 1, 0, 1, 1, .bursts = PATHS_BURSTS, .object = &reading},
    {"typed-remote-publish", WAY_PUBLISH, 1, 0, 1, 1, .bursts = PATHS_BURSTS, .object = &reading},
    {"typed-remote-publish-list", WAY_PUBLISH, 1, 0, 1, 1, .bursts = PATHS_BURSTS, .object = &series},
    {"typed-port-tell", WAY_PORT_TELL, 0, 0, 1, 1, .bursts = 5, .object = &reading},
    {"typed-port-remote-publish", WAY_PORT_NAMES, 1, 0, 1, 1, .bursts = PATHS_BURSTS, .object = &reading},
    {"single-among-2", WAY_PUBLISH, 1, 0, 1, 1, .bursts = 1000, .burst = 1},
    {"single-among-64", WAY_PUBLISH, 1, 0, 1, 1, .bursts = 1000, .burst = 1, .node_dispatchers = 64},
};

static struct {
    const path_t *path;
    uint32_t burst;
    uint32_t sent;      /* In this burst. */
    troupe_type_t type; /* The same on all nodes. */
    const void *body;
    size_t size;
    troupe_sim_t *sim;
    troupe_ref_t sender;
    troupe_ref_t receivers[PATHS_RECEIVERS_MAX];
    troupe_topic_t topics[PATHS_RECEIVERS_MAX]; /* The sender's handles. */
    troupe_kind_t *kind;
    char keys[PATHS_ENTITIES][8];
    troupe_port_t *port;
    troupe_proxy_t *proxy;
    troupe_inbox_t *inbox;
    troupe_inbox_t *slow_inbox;
    uint64_t received;
} run;

static const uint8_t body[PATHS_SIZE_MAX];
static const load_entry_t entry = {.id = 1, .owner = TROUPE_TEXT("ann")};
static const load_batch_t batch = {.entries = &entry, .entries_len = 1};

static void paths_must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s\n", call, troupe_err_name(err));
        _Exit(1);
    }
}

static troupe_topic_t paths_topic(uint32_t node, uint32_t index)
{
    const char name[] = {'t', (char)('a' + index)};
    troupe_topic_t topic;
    MUST(troupe_topic_open(troupe_sim_node(run.sim, node), name, sizeof(name), NULL, &topic));
    return topic;
}

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t receiver_init(troupe_actor_t *self, void *state, const void *args)
{
    const path_way_t way = run.path->way;
    const troupe_subscribe_options_t group = {sizeof(group), .group = "g", .group_size = 1};
    (void)state;
    if (way == WAY_PUBLISH || way == WAY_REQUEST || way == WAY_JOB || way == WAY_PORT_NAMES ||
        way == WAY_PORT_HANDLES) {
        return troupe_subscribe(self, *(const troupe_topic_t *)args, way == WAY_JOB ? &group : NULL);
    }
    return TROUPE_OK;
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (run.path->way == WAY_ASK || (run.path->way == WAY_REQUEST && message->type.id == run.type.id)) {
        return troupe_reply(self, run.type, run.body, run.size);
    }
    run.received += message->type.id == run.type.id;
    if (run.path->way == WAY_SPAWN) {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t receiver_behavior = {
    .size = sizeof(troupe_behavior_t), .init = receiver_init, .receive = receiver_receive};

static troupe_err_t sender_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    MUST(reply->error);
    return ++run.received % run.burst == 0 || run.path->way != WAY_ASK
               ? TROUPE_OK
               : troupe_ask(self, run.receivers[0], run.type, run.body, run.size, PATHS_PATIENCE_MS, sender_on_reply,
                            NULL);
}

static troupe_err_t servant_take(troupe_actor_t *self, void *state, troupe_call_t *call, const load_batch_t *request)
{
    (void)self;
    (void)state;
    run.received += run.path->way == WAY_ONEWAY;
    return run.path->way == WAY_ONEWAY ? TROUPE_OK : troupe_call_reply(call, request);
}

static troupe_err_t sender_on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    const troupe_request_t request = {run.proxy, &load_counter_service.methods[3], &batch, NULL};
    (void)state;
    (void)context;
    if (result != NULL) {
        MUST(result->error);
        if (++run.received % run.burst == 0) {
            return TROUPE_OK;
        }
    }
    return troupe_proxy_ask(self, &request, sender_on_result, NULL);
}

static void sender_run_codec(void)
{
    load_entry_t entries[PATHS_CODEC_ENTRIES];
    load_batch_t many = {entries, PATHS_CODEC_ENTRIES};
    char packed[2048];
    char room[2048];
    size_t size = 0;
    for (uint32_t i = 0; i < PATHS_CODEC_ENTRIES; i++) {
        entries[i] = (load_entry_t){100000 + i, 1700000000000, -2500, true, series.name};
    }
    for (uint32_t i = 0; i < run.burst; i++) {
        troupe_memory_t memory = TROUPE_MEMORY_INIT(room, sizeof(room), 0);
        MUST(i == 0 || run.path->way == WAY_PACK ? load_batch_pack(&many, packed, sizeof(packed), &size, NULL)
                                                 : load_batch_unpack(packed, size, &memory, &many, NULL));
    }
    run.received += run.burst;
}

/* Each message makes it send a burst, or a turn of one. Asks and calls follow one another. */
static troupe_err_t sender_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    static const troupe_publish_options_t job = {sizeof(job), .to = TROUPE_TO_GROUPS};
    static const troupe_request_options_t request = TROUPE_REQUEST_OPTIONS_INIT;
    static const troupe_spawn_options_t beside = {sizeof(beside), .place = TROUPE_PLACE(0)};
    const path_t *path = run.path;
    (void)state;
    (void)message;
    if (path->way == WAY_ASK) {
        return troupe_ask(self, run.receivers[0], run.type, run.body, run.size, PATHS_PATIENCE_MS, sender_on_reply,
                          NULL);
    }
    if (path->way == WAY_CALL) {
        return sender_on_result(self, state, NULL, NULL);
    }
    if (path->way == WAY_PACK || path->way == WAY_UNPACK) {
        sender_run_codec();
        return TROUPE_OK;
    }
    for (uint32_t i = run.sent; i < run.burst; i++) {
        if (path->turn != 0 && i == run.sent + path->turn) {
            run.sent = i;
            return troupe_tell(self, run.sender, TROUPE_TYPE_TEXT, "", 0);
        }
        if (path->way == WAY_SPAWN) {
            MUST(troupe_spawn(self, &receiver_behavior, &beside, &run.receivers[0]));
            MUST(troupe_tell(self, run.receivers[0], run.type, run.body, run.size));
        } else if (path->way == WAY_REQUEST || path->way == WAY_INBOX_REPLY) {
            MUST(troupe_request(self, "ta", &request, run.type, run.body, run.size, PATHS_PATIENCE_MS, sender_on_reply,
                                NULL));
        } else if (path->way == WAY_GENERATED_TELL) {
            MUST(load_reading_tell(self, run.receivers[0], run.type, &reading));
        } else if (path->way == WAY_ONEWAY) {
            MUST(troupe_proxy_send(&(troupe_request_t){run.proxy, &load_counter_service.methods[2], &batch, NULL}));
        } else if (path->way == WAY_ENTITY) {
            MUST(troupe_entity_tell(self, troupe_entity(run.kind, run.keys[i % PATHS_ENTITIES]), run.type, run.body,
                                    run.size));
        } else if (path->way == WAY_TELL) {
            MUST(troupe_tell(self, run.receivers[i % path->receivers], run.type, run.body, run.size));
        } else if (path->way == WAY_JOB) {
            MUST(troupe_publish_with(self, run.topics[0], &job, run.type, run.body, run.size));
        } else {
            MUST(troupe_publish(self, run.topics[i % path->receivers], run.type, run.body, run.size));
        }
    }
    return TROUPE_OK;
}

static const troupe_behavior_t sender_behavior = {.size = sizeof(troupe_behavior_t), .receive = sender_receive};

/* ---- the run --------------------------------------------------------------------------------- */

static void paths_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = index == 1 && run.path->dispatchers > 1 ? run.path->dispatchers : 2;
    if (run.path->node_dispatchers != 0) {
        options->dispatchers = run.path->node_dispatchers;
    }
    if (run.path->has_slow_neighbour) {
        options->memory_size_max = PATHS_SLOW_MEMORY; /* So that its inbox is soon full. */
    }
    if (run.path->is_traced) {
        options->trace_endpoint = "http://127.0.0.1:4318";
        options->trace_sample_one_in = 100;
    }
    options->log_level = TROUPE_LOG_ERROR;
}

static void paths_spawn_receiver(uint32_t index)
{
    const path_t *path = run.path;
    const troupe_topic_t topic = paths_topic(path->node, index);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &topic;
    options.args_size = sizeof(topic);
    options.place = TROUPE_PLACE(path->dispatcher + index % path->dispatchers);
    run.topics[index] = paths_topic(0, index);
    if (path->way == WAY_PORT || path->way == WAY_INBOX_REPLY) {
        MUST(troupe_inbox_open(troupe_sim_node(run.sim, path->node), NULL, &run.inbox));
        MUST(troupe_inbox_subscribe(run.inbox, "ta", NULL));
    } else {
        MUST(troupe_node_spawn(troupe_sim_node(run.sim, path->node), &receiver_behavior, &options,
                               &run.receivers[index]));
    }
}

/* Publishes to an inbox that nobody reads, until flow control refuses that for a while. */
static void paths_fill_slow_inbox(void)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; err == TROUPE_OK; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), "slow.%u", i % PATHS_SLOW_TOPICS);
        err = troupe_port_publish(run.port, name, TROUPE_TYPE_BYTES, body, 1024, 100);
    }
    MUST(err == TROUPE_EFULL ? TROUPE_OK : err);
}

static void paths_serve(void)
{
    static const load_counter_methods_t methods = {.take1 = servant_take, .take2 = servant_take};
    const troupe_servant_t servant = load_counter_servant(&methods, NULL);
    const troupe_proxy_options_t proxy = {sizeof(proxy), .service = &load_counter_service};
    troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
    const troupe_spawn_options_t spawn = {sizeof(spawn), .place = TROUPE_PLACE(0)};
    options.spawn = &spawn;
    MUST(troupe_serve(troupe_sim_node(run.sim, 0), &servant, &options, &run.receivers[0]));
    MUST(troupe_proxy_open(troupe_sim_node(run.sim, 0), &proxy, &run.proxy));
}

static void paths_set_up(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = 1;
    options.nodes = run.path->node + 1;
    options.configure = paths_configure;
    MUST(troupe_sim_create(&options, &run.sim));
    MUST(troupe_sim_start_all(run.sim));
    for (uint32_t i = 0; i < options.nodes && run.path->object != NULL; i++) {
        MUST((run.path->object == &reading ? load_reading_type : load_series_type)(troupe_sim_node(run.sim, i),
                                                                                   &run.type));
        run.body = run.path->object;
        run.size = TROUPE_SIZE_OBJECT;
    }
    troupe_node_t *node = troupe_sim_node(run.sim, 0);
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    spawn.place = TROUPE_PLACE(0);
    MUST(troupe_node_spawn(node, &sender_behavior, &spawn, &run.sender));
    MUST(troupe_port_open(node, &run.port));
    for (uint32_t i = 0; i < run.path->receivers; i++) {
        paths_spawn_receiver(i);
    }
    if (run.path->way == WAY_ENTITY) {
        troupe_kind_options_t kind = TROUPE_KIND_OPTIONS_INIT;
        kind.name = "kind";
        kind.behavior = &receiver_behavior;
        MUST(troupe_kind_offer(node, &kind, &run.kind));
        for (uint32_t i = 0; i < PATHS_ENTITIES; i++) {
            (void)snprintf(run.keys[i], sizeof(run.keys[i]), "k%u", i);
        }
    }
    if (run.path->way == WAY_CALL || run.path->way == WAY_ONEWAY) {
        paths_serve();
    }
    troupe_sim_sleep(run.sim, 3000);
    if (run.path->has_slow_neighbour) {
        MUST(troupe_inbox_open(node, NULL, &run.slow_inbox));
        MUST(troupe_inbox_subscribe_pattern(run.slow_inbox, "slow.>", NULL));
        paths_fill_slow_inbox();
    }
}

static void paths_read_inbox(void)
{
    troupe_letter_t *letters[64];
    size_t len = sizeof(letters) / sizeof(letters[0]);
    MUST(troupe_inbox_receive_many(run.inbox, PATHS_PATIENCE_MS, letters, &len));
    troupe_letters_free(letters, len);
    run.received += len;
}

static void paths_answer_burst(void)
{
    for (uint32_t i = 0; i < run.burst; i++) {
        troupe_letter_t *letter = NULL;
        MUST(troupe_inbox_receive(run.inbox, PATHS_PATIENCE_MS, &letter));
        MUST(troupe_inbox_reply(run.inbox, troupe_letter_message(letter)->sender, run.type, run.body, run.size,
                                PATHS_PATIENCE_MS));
        troupe_letter_free(&letter);
    }
}

static troupe_err_t paths_send_by_port(uint32_t receiver)
{
    const char name[] = {'t', (char)('a' + receiver), '\0'};
    if (run.path->way == WAY_PORT_TELL) {
        return troupe_port_tell(run.port, run.receivers[receiver], troupe_ref_none(), run.type, run.body, run.size,
                                PATHS_PATIENCE_MS);
    }
    if (run.path->way == WAY_PORT_HANDLES) {
        return troupe_port_publish_with(run.port, run.topics[receiver], NULL, run.type, run.body, run.size,
                                        PATHS_PATIENCE_MS);
    }
    return troupe_port_publish(run.port, name, run.type, run.body, run.size, PATHS_PATIENCE_MS);
}

static void paths_send(void)
{
    const bool is_by_port = run.path->way >= WAY_PORT;
    for (uint32_t burst = 0; burst < run.path->bursts; burst++) {
        const uint64_t expected = run.received + run.burst;
        const uint64_t end_ms = troupe_sim_now_ms(run.sim) + PATHS_PATIENCE_MS;
        for (uint32_t i = 0; i < run.burst && is_by_port; i++) {
            MUST(paths_send_by_port(i % run.path->receivers));
        }
        if (!is_by_port) {
            run.sent = 0;
            MUST(troupe_port_tell(run.port, run.sender, troupe_ref_none(), TROUPE_TYPE_TEXT, "", 0, PATHS_PATIENCE_MS));
        }
        if (run.path->way == WAY_INBOX_REPLY) {
            paths_answer_burst();
        }
        while (run.received < expected) {
            MUST(troupe_sim_now_ms(run.sim) < end_ms ? TROUPE_OK : TROUPE_ETIMEOUT);
            if (run.path->way == WAY_PORT) {
                paths_read_inbox();
            } else {
                troupe_sim_sleep(run.sim, 1);
            }
        }
    }
}

void count_begin(void);
void count_end(void);

__attribute__((noinline)) void count_begin(void)
{
    run.received = 0;
}

__attribute__((noinline)) void count_end(void)
{
    (void)printf("%llu\n", (unsigned long long)run.received);
}

/* Prints the number of messages. Without an argument, prints the names of the paths. */
int main(int argc, char **argv)
{
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        if (argc == 1) {
            (void)puts(paths[i].name);
        } else if (strcmp(argv[1], paths[i].name) == 0) {
            run.path = &paths[i];
        }
    }
    if (run.path == NULL) {
        return argc == 1 ? 0 : 2;
    }
    run.burst = run.path->burst != 0 ? run.path->burst : PATHS_BURST;
    run.size = run.path->size != 0 ? run.path->size : PATHS_SIZE;
    run.type = TROUPE_TYPE_BYTES;
    run.body = body;
    paths_set_up();
    paths_send();
    if (run.path->way == WAY_PORT) {
        paths_send(); /* Its bursts follow each other without a pause, so its pools need longer to reach their size. */
    }
    count_begin();
    paths_send();
    count_end();
    if (run.slow_inbox != NULL &&
        troupe_port_publish(run.port, "slow.0", TROUPE_TYPE_BYTES, body, 1, 0) != TROUPE_EFULL) {
        (void)fprintf(stderr, "the slow neighbour has not limited its publisher\n");
        return 1;
    }
    troupe_inbox_close(&run.slow_inbox);
    troupe_inbox_close(&run.inbox);
    troupe_proxy_close(&run.proxy);
    troupe_port_close(&run.port);
    troupe_sim_destroy(&run.sim);
    return 0;
}
