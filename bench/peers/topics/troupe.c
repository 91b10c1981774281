/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Troupe as a transport: the public API with default options. By default, an actor publishes and an actor subscribes,
 * and those of stream N run on dispatcher N. A paced source is a plain thread, which tells the publishing actor.
 *
 *     threads      a port publishes, and an inbox subscribes
 *     relay-out    floods also come from a plain thread, through the publishing actor
 *     relay-in     the subscriber forwards to an actor on the other dispatcher
 *     priority     stream 0 is a priority topic
 *     round-trip   as `threads`, but on stream 0 a thread asks an inbox
 *     echo         the same between actors: the subscriber tells each message back
 *     direct       the nodes set link.direct
 *     many-topics  a flood goes to 16 topics in turn
 *     encrypted    the link has keys
 *     patterns     every message has a new name, and the subscriber has patterns */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "clock.h"
#include "harness.h"

#define TRANSPORT_WAIT_MS 20000
#define TRANSPORT_TOPICS 16u
/* A flooding actor publishes this much in one receive, and then tells itself to continue. */
#define TRANSPORT_BURST_LEN 256u
#define TRANSPORT_BURST_SIZE (256u << 10)

typedef struct transport_stream {
    troupe_topic_t topic;
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    troupe_ref_t actor; /* The publisher, or the actor that the subscriber forwards to. */
    peer_source_t *flood;
    bool is_in_turn; /* Each echo starts the next round trip. */
} transport_stream_t;

static troupe_node_t *transport_node;
static troupe_type_t transport_small, transport_large;
static transport_stream_t transport_streams[PEER_STREAMS];
static troupe_topic_t transport_many[TRANSPORT_TOPICS];
static bool transport_has_many;
static bool transport_has_patterns, transport_has_threads, transport_is_from_call;

static void transport_check(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s\n", troupe_err_text(err));
    }
    peer_require(err == TROUPE_OK, what);
}

static troupe_type_t transport_type(size_t size)
{
    return size > TROUPE_BODY_SIZE_MAX ? transport_large : transport_small;
}

/* An actor's state is a pointer to its stream. */
static troupe_err_t transport_actor_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(transport_stream_t *));
    return TROUPE_OK;
}

static troupe_ref_t transport_spawn(const troupe_behavior_t *behavior, transport_stream_t *stream,
                                    uint32_t dispatcher)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    options.args = (const void *)&stream;
    options.args_size = sizeof(stream);
    options.place = TROUPE_PLACE(dispatcher);
    transport_check(troupe_node_spawn(transport_node, behavior, &options, &ref), "spawning");
    return ref;
}

/* ---- Publishing ---- */

static troupe_err_t publisher_flood(troupe_actor_t *self, transport_stream_t *stream)
{
    peer_source_t *source = stream->flood;
    const size_t size = source->head.size;
    const troupe_type_t type = transport_type(size);
    for (size_t i = 0; i < TRANSPORT_BURST_LEN && i * size < TRANSPORT_BURST_SIZE; i++) {
        troupe_err_t err;
        if (!peer_source_next(source)) {
            return TROUPE_OK;
        }
        if (transport_has_patterns) {
            char name[PEER_NAME_SIZE];
            const size_t name_size = peer_new_name(source->head.sequence, name);
            err = troupe_publish_name(self, name, name_size, type, source->body, size);
        } else if (transport_has_many) {
            err = troupe_publish(self, transport_many[source->head.sequence % TRANSPORT_TOPICS],
                                 type, source->body, size);
        } else {
            err = troupe_publish(self, stream->topic, type, source->body, size);
        }
        peer_source_count(source, err == TROUPE_OK);
    }
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t publisher_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    transport_stream_t *stream = *(transport_stream_t **)state;
    peer_head_t head;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return publisher_flood(self, stream);
    }
    if (!transport_is_from_call || message->size != sizeof(head)) {
        return troupe_publish(self, stream->topic, message->type, message->body, message->size);
    }
    memcpy(&head, message->body, sizeof(head));
    head.start_ns = head.start_ns != 0 ? bench_clock_now() : 0;
    return troupe_publish(self, stream->topic, message->type, &head, sizeof(head));
}

/* A flood checks the connection. A run with a rate has one message in flight. */
static troupe_err_t pinger_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    transport_stream_t *stream = *(transport_stream_t **)state;
    peer_source_t *source = stream->flood;
    if (message->type.id != TROUPE_TYPE_TEXT.id) {
        peer_sink_take(message->body, message->size);
    } else if (source->rate == 0) {
        return publisher_flood(self, stream);
    } else {
        stream->is_in_turn = true;
    }
    if (stream->is_in_turn) {
        source->head.start_ns = bench_clock_now();
        stream->is_in_turn = peer_source_next(source);
    }
    if (stream->is_in_turn) {
        peer_source_count(source, troupe_publish(self, stream->topic, transport_small, source->body,
                                                 source->head.size) == TROUPE_OK);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t pinger_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .name = "pinger",
                                                  .state_size = sizeof(transport_stream_t *),
                                                  .init = transport_actor_init,
                                                  .receive = pinger_receive};
static const troupe_behavior_t publisher_behavior = {.size = sizeof(troupe_behavior_t),
                                                     .name = "publisher",
                                                     .state_size = sizeof(transport_stream_t *),
                                                     .init = transport_actor_init,
                                                     .receive = publisher_receive};

bool peer_transport_publish(peer_source_t *source)
{
    const transport_stream_t *stream = &transport_streams[source->head.stream];
    const size_t size = source->head.size;
    if (peer_stream_has_requests(source->head.stream)) {
        troupe_letter_t *reply = NULL;
        size_t len = 1;
        if (troupe_inbox_request(stream->inbox, peer_stream_topic(source->head.stream), NULL,
                                 transport_type(size), source->body, size, TRANSPORT_WAIT_MS,
                                 &reply, &len) != TROUPE_OK) {
            return false;
        }
        peer_sink_take(troupe_letter_message(reply)->body, troupe_letter_message(reply)->size);
        troupe_letter_free(&reply);
        return true;
    }
    if (transport_has_threads) {
        return troupe_port_publish(stream->port, peer_stream_topic(source->head.stream),
                                   transport_type(size), source->body, size,
                                   TRANSPORT_WAIT_MS) == TROUPE_OK;
    }
    return troupe_port_tell(stream->port, stream->actor, troupe_ref_none(), transport_type(size),
                            source->body, size, TRANSPORT_WAIT_MS) == TROUPE_OK;
}

bool peer_transport_flood(peer_source_t *source)
{
    transport_stream_t *stream = &transport_streams[source->head.stream];
    if (transport_has_threads || peer_has_flag("relay-out")) {
        return false;
    }
    stream->flood = source;
    transport_check(troupe_port_tell(stream->port, stream->actor, troupe_ref_none(),
                                     TROUPE_TYPE_TEXT, "", 0, TRANSPORT_WAIT_MS),
                    "starting a flood");
    return true;
}

/* ---- Subscribing ---- */

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state, const void *args)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    troupe_err_t err = transport_actor_init(self, state, args);
    const transport_stream_t *stream = *(transport_stream_t **)state;
    options.no_ack = true;
    for (uint32_t i = 0; transport_has_many && stream == transport_streams && i < TRANSPORT_TOPICS;
         i++) {
        transport_check(troupe_subscribe(self, transport_many[i], &options), "subscribing");
    }
    if (!transport_has_patterns || stream != &transport_streams[0]) {
        return troupe_subscribe(self, stream->topic, &options);
    }
    for (uint32_t i = 0; i < PEER_PATTERNS && err == TROUPE_OK; i++) {
        char pattern[PEER_NAME_SIZE];
        const size_t size = peer_pattern(i, pattern);
        err = troupe_subscribe_pattern(self, pattern, size, &options);
    }
    return err;
}

static troupe_err_t sink_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    peer_sink_take(message->body, message->size);
    return TROUPE_OK;
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    (void)message;
    return troupe_forward(self, (*(transport_stream_t **)state)->actor);
}

static troupe_err_t echo_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_tell(self, message->sender, message->type, message->body, message->size);
}

static const troupe_behavior_t echo_behavior = {.size = sizeof(troupe_behavior_t),
                                                .name = "echo",
                                                .state_size = sizeof(transport_stream_t *),
                                                .init = subscriber_init,
                                                .receive = echo_receive};
static const troupe_behavior_t subscriber_behavior = {.size = sizeof(troupe_behavior_t),
                                                      .name = "subscriber",
                                                      .state_size = sizeof(transport_stream_t *),
                                                      .init = subscriber_init,
                                                      .receive = sink_receive};
static const troupe_behavior_t relay_behavior = {.size = sizeof(troupe_behavior_t),
                                                 .name = "relay",
                                                 .state_size = sizeof(transport_stream_t *),
                                                 .init = subscriber_init,
                                                 .receive = relay_receive};
static const troupe_behavior_t sink_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "sink", .receive = sink_receive};

static bool inbox_take(const troupe_letter_t *letter, void *context)
{
    const transport_stream_t *stream = context;
    const troupe_message_t *message = troupe_letter_message(letter);
    if (peer_stream_has_requests((uint32_t)(stream - transport_streams))) {
        return troupe_inbox_reply(stream->inbox, message->sender, message->type, message->body,
                                  message->size, TRANSPORT_WAIT_MS) == TROUPE_OK;
    }
    peer_sink_take(message->body, message->size);
    return true;
}

static void *inbox_run(void *context)
{
    transport_stream_t *stream = context;
    while (troupe_inbox_run(stream->inbox, TRANSPORT_WAIT_MS, inbox_take, stream) ==
           TROUPE_ETIMEOUT) {
    }
    return NULL;
}

static void transport_subscribe(uint32_t index)
{
    transport_stream_t *stream = &transport_streams[index];
    if (transport_has_threads) {
        transport_check(troupe_inbox_open(transport_node, NULL, &stream->inbox),
                        "opening an inbox");
        transport_check(troupe_inbox_subscribe(stream->inbox, peer_stream_topic(index), NULL),
                        "subscribing");
        peer_thread_start(inbox_run, stream);
        return;
    }
    if (peer_has_flag("relay-in")) {
        stream->actor = transport_spawn(&sink_behavior, stream, (index + 1) % PEER_STREAMS);
        (void)transport_spawn(&relay_behavior, stream, index);
    } else {
        (void)transport_spawn(peer_has_flag("echo") ? &echo_behavior : &subscriber_behavior, stream,
                              index);
    }
}

/* ---- The node ---- */

static void transport_start_node(const peer_setup_t *setup)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_type_options_t type = TROUPE_TYPE_OPTIONS_INIT;
    char addresses[2][PEER_NAME_SIZE];
    const char *seed = addresses[0];
    for (size_t i = 0; i < 2; i++) {
        (void)snprintf(addresses[i], sizeof(addresses[i]), "127.0.0.1:%u", setup->ports[i]);
    }
    peer_require(troupe_version_number() == TROUPE_VERSION_NUMBER,
                 "the library is of another release");
    options.cluster_name = "peers";
    options.bind = addresses[setup->is_publisher];
    options.link_direct = peer_has_flag("direct");
    if (peer_has_flag("encrypted")) {
        static const char *const allowed = PEER_PUBLIC_KEY;
        options.secret_key = PEER_SECRET_KEY;
        options.allowed_keys = (troupe_string_list_t){&allowed, 1};
    }
    if (setup->is_publisher) {
        options.seeds = (troupe_string_list_t){&seed, 1};
    }
    transport_check(troupe_node_create(&options, &transport_node), "creating the node");
    type.name = "small";
    transport_check(troupe_type_register(transport_node, &type, &transport_small), "a type");
    type.name = "large";
    type.size_max = PEER_BODY_SIZE_MAX;
    transport_check(troupe_type_register(transport_node, &type, &transport_large), "a type");
    transport_check(troupe_node_start(transport_node), "starting the node");
    transport_check(troupe_node_wait_up(transport_node, TRANSPORT_WAIT_MS), "joining");
}

void peer_transport_open(const peer_setup_t *setup)
{
    transport_has_patterns = peer_has_flag("patterns");
    transport_has_many = peer_has_flag("many-topics");
    transport_has_threads = peer_has_flag("threads") || peer_has_flag("round-trip");
    transport_is_from_call = peer_has_flag("from-call");
    transport_start_node(setup);
    for (uint32_t i = 0; transport_has_many && i < TRANSPORT_TOPICS; i++) {
        const char name[] = {'m', (char)('a' + i)};
        transport_check(
            troupe_topic_open(transport_node, name, sizeof(name), NULL, &transport_many[i]),
            "opening a topic");
    }
    for (uint32_t i = 0; i < PEER_STREAMS; i++) {
        transport_stream_t *stream = &transport_streams[i];
        troupe_topic_options_t options = TROUPE_TOPIC_OPTIONS_INIT;
        const char *name = peer_stream_topic(i);
        options.priority = i == 0 && peer_has_flag("priority");
        transport_check(
            troupe_topic_open(transport_node, name, strlen(name), &options, &stream->topic),
            "opening a topic");
        if (setup->is_publisher) {
            stream->actor = transport_spawn(
                peer_has_flag("echo") ? &pinger_behavior : &publisher_behavior, stream, i);
            transport_check(troupe_port_open(transport_node, &stream->port), "opening a port");
            transport_check(troupe_inbox_open(transport_node, NULL, &stream->inbox),
                            "opening an inbox");
        } else {
            transport_subscribe(i);
        }
    }
}
