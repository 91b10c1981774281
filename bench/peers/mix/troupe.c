/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Troupe as a transport of the mix, with default options but for `keys`, `direct` and `shared`. A publishing thread
 * has a port, and a subscribing thread has an inbox. A sink looks up one header of each message.
 *
 * The actors of stream N run on dispatcher N. A paced source is a plain thread, which tells the publishing actor. */

#include <sched.h>
#include <string.h>

#include <troupe/troupe.h>

#include "mix.h"

#define TRANSPORT_WAIT_MS 20000u
#define TRANSPORT_SERVICE "service"
#define TRANSPORT_BURST_SIZE_MAX (256u << 10) /* Flow control acts only between two receives. */

static troupe_node_t *transport_node;
static troupe_type_t transport_type;
static troupe_type_t transport_stream_types[MIX_STREAMS];
/* The publishers, or the targets of `relay_in`. */
static troupe_ref_t transport_stream_actors[MIX_STREAMS];
static troupe_topic_t transport_turns[MIX_TURNS];
static char transport_names[MIX_TOPICS_MAX][MIX_NAME_SIZE];
static troupe_topic_t transport_topics[MIX_TOPICS_MAX];
static troupe_port_t *transport_ports[MIX_CLIENTS_MAX];
static troupe_inbox_t *transport_inboxes[MIX_CLIENTS_MAX];
static troupe_publish_options_t transport_to_subscribers = TROUPE_PUBLISH_OPTIONS_INIT;
static troupe_publish_options_t transport_to_groups;

static void transport_check(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        peer_require(false, troupe_err_text(err));
    }
}

/* Loopback stands for the network, so only `shared` leaves `link.shared_memory` at its default. The option is set by
 * its key, which every release knows. The configuration owns the options' texts, so it is never destroyed. */
static troupe_node_options_t transport_options(void)
{
    static troupe_config_t *config;
    transport_check(troupe_config_create(&config));
    if (mix_options.shared == 0) {
        transport_check(troupe_config_set(config, TROUPE_CONFIG_FLAG, "link.shared_memory", "false"));
    }
    return *troupe_config_node_options(config);
}

static void transport_start_node(bool is_first)
{
    troupe_node_options_t options = transport_options();
    troupe_type_options_t type = TROUPE_TYPE_OPTIONS_INIT;
    char address[MIX_ADDRESS_SIZE];
    const char *seed = address;
    (void)snprintf(address, sizeof(address), "127.0.0.1:%u", mix_options.ports[0]);
    options.bind = is_first ? address : "127.0.0.1:0";
    options.seeds = (troupe_string_list_t){&seed, is_first ? 0 : 1};
    if (mix_options.processes == 0 && mix_options.dispatchers == 0) {
        cpu_set_t cores;
        peer_require(sched_getaffinity(0, sizeof(cores), &cores) == 0, "counting the cores");
        mix_options.dispatchers = (uint32_t)CPU_COUNT(&cores);
    }
    options.dispatchers = mix_options.dispatchers;
    options.link_direct = mix_options.direct != 0;
    if (mix_options.keys != 0) {
        static const char *const allowed = PEER_PUBLIC_KEY;
        options.secret_key = PEER_SECRET_KEY;
        options.allowed_keys = (troupe_string_list_t){&allowed, 1};
    }
    options.log_level = TROUPE_LOG_ERROR;
    type.name = "mix";
    type.size_max = mix_options.size > TROUPE_BODY_SIZE_MAX ? MIX_BODY_SIZE_MAX : 0;
    transport_check(troupe_node_create(&options, &transport_node));
    transport_check(troupe_type_register(transport_node, &type, &transport_type));
    if (MIX_HAS_STREAMS) {
        type.name = "other";
        type.size_max = mix_options.other_size > TROUPE_BODY_SIZE_MAX ? MIX_BODY_SIZE_MAX : 0;
        transport_stream_types[0] = transport_type;
        transport_check(troupe_type_register(transport_node, &type, &transport_stream_types[1]));
    }
    transport_check(troupe_node_start(transport_node));
    transport_check(troupe_node_wait_up(transport_node, TRANSPORT_WAIT_MS));
    for (uint32_t i = 0; mix_options.many_topics != 0 && i < MIX_TURNS; i++) {
        const char name[] = {'m', (char)('a' + i)};
        transport_check(troupe_topic_open(transport_node, name, sizeof(name), NULL, &transport_turns[i]));
    }
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        troupe_topic_options_t topic = TROUPE_TOPIC_OPTIONS_INIT;
        char *name = transport_names[i];
        topic.priority = i == 0 && mix_options.priority != 0;
        mix_topic_name(i, '.', name);
        transport_check(troupe_topic_open(transport_node, name, strlen(name), MIX_HAS_STREAMS ? &topic : NULL,
                                          &transport_topics[i]));
    }
}

/* An actor's state is the index of its source or sink. Within one node, the default placement would depend on the
 * number of ports, so `place` puts each source on the dispatcher after that of the sink with the same index. */
static troupe_ref_t transport_spawn(const troupe_behavior_t *behavior, uint32_t index, uint32_t place)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_ref_t ref;
    if (MIX_HAS_STREAMS) {
        options.place = TROUPE_PLACE(place % MIX_STREAMS);
    } else if (mix_options.processes == 0) {
        options.place = TROUPE_PLACE(place % mix_options.dispatchers);
    }
    options.args = &index;
    options.args_size = sizeof(index);
    transport_check(troupe_node_spawn(transport_node, behavior, &options, &ref));
    return ref;
}

static troupe_err_t transport_actor_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(uint32_t));
    return TROUPE_OK;
}

/* ---- Requests ---- */

static bool server_take(const troupe_letter_t *letter, void *inbox)
{
    const troupe_message_t *request = troupe_letter_message(letter);
    transport_check(
        troupe_inbox_reply(inbox, request->sender, request->type, request->body, request->size, TRANSPORT_WAIT_MS));
    return true;
}

static void *server_run(void *inbox)
{
    transport_check(troupe_inbox_run(inbox, TRANSPORT_WAIT_MS, server_take, inbox));
    return NULL;
}

static void client_request(troupe_inbox_t *inbox)
{
    const mix_head_t *request = mix_source_next(0);
    while (request != NULL) {
        const troupe_err_t err = troupe_port_request(transport_ports[0], inbox, TRANSPORT_SERVICE, NULL, transport_type,
                                                     request, request->size, TRANSPORT_WAIT_MS);
        if (err != TROUPE_EFULL) {
            transport_check(err);
            return;
        }
        transport_check(troupe_port_flush(transport_ports[0], TRANSPORT_WAIT_MS));
    }
}

static bool client_take(const troupe_letter_t *letter, void *inbox)
{
    const troupe_message_t *reply = troupe_letter_message(letter);
    troupe_err_t err = TROUPE_EINVAL;
    (void)troupe_letter_answer(letter, NULL, &err);
    transport_check(err);
    mix_sink_take(0, reply->body, reply->size);
    client_request(inbox);
    return true;
}

static void *client_run(void *node)
{
    troupe_inbox_t *inbox;
    transport_check(troupe_inbox_open(node, NULL, &inbox));
    for (uint32_t i = 0; i < mix_options.requests; i++) {
        client_request(inbox);
    }
    transport_check(troupe_inbox_run(inbox, TRANSPORT_WAIT_MS, client_take, inbox));
    return NULL;
}

static troupe_err_t server_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_topic_subscribe(self, TRANSPORT_SERVICE, NULL);
}

static troupe_err_t server_receive(troupe_actor_t *self, void *state, const troupe_message_t *request)
{
    (void)state;
    if (troupe_ref_is_ask(request->sender)) {
        transport_check(troupe_reply(self, request->type, request->body, request->size));
    }
    return TROUPE_OK;
}

/* Also makes the first requests, without a reply. */
static troupe_err_t client_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    if (reply != NULL) {
        transport_check(reply->error);
        mix_sink_take(0, reply->message.body, reply->message.size);
    }
    const mix_head_t *request = mix_source_next(0);
    if (request != NULL) {
        transport_check(troupe_request(self, TRANSPORT_SERVICE, NULL, transport_type, request, request->size,
                                       TRANSPORT_WAIT_MS, client_on_reply, NULL));
    }
    return TROUPE_OK;
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)args;
    for (uint32_t i = 0; i < mix_options.requests; i++) {
        TROUPE_TRY(client_on_reply(self, state, NULL, NULL));
    }
    return TROUPE_OK;
}

/* ---- Subscribing ---- */

static troupe_subscribe_options_t subscriber_options(uint32_t topic)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.no_ack = mix_options.actors != 0;
    if (mix_topic_has_group(topic)) {
        options.group = MIX_GROUP;
        options.group_size = strlen(MIX_GROUP);
    }
    return options;
}

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(uint32_t));
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        const troupe_subscribe_options_t options = subscriber_options(i);
        transport_check(troupe_subscribe(self, transport_topics[i], &options));
    }
    return TROUPE_OK;
}

static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_text_t tenant;
    peer_require(mix_options.headers == 0 || troupe_message_header(self, MIX_TENANT_NAME, &tenant),
                 "a header is missing");
    mix_sink_take(*(const uint32_t *)state, message->body, message->size);
    return TROUPE_OK;
}

static bool subscriber_take(const troupe_letter_t *letter, void *sink)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    troupe_text_t tenant;
    peer_require(mix_options.headers == 0 || troupe_letter_header(letter, MIX_TENANT_NAME, &tenant),
                 "a header is missing");
    mix_sink_take(*(const uint32_t *)sink, message->body, message->size);
    return true;
}

static void *subscriber_run(void *slot)
{
    uint32_t sink = (uint32_t)((troupe_inbox_t **)slot - transport_inboxes);
    troupe_err_t err;
    do { /* Stream 1 may be idle. */
        err = troupe_inbox_run(transport_inboxes[sink], TRANSPORT_WAIT_MS, subscriber_take, &sink);
    } while (MIX_HAS_STREAMS && err == TROUPE_ETIMEOUT);
    transport_check(err);
    return NULL;
}

static void subscriber_start(uint32_t sink)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(sink), .init = subscriber_init, .receive = subscriber_receive};
    static const troupe_behavior_t server = {.size = sizeof(server), .init = server_init, .receive = server_receive};
    troupe_inbox_t **slot = &transport_inboxes[sink];
    if (mix_options.actors != 0) {
        (void)transport_spawn(mix_options.requests != 0 ? &server : &behavior, sink, sink);
        return;
    }
    transport_check(troupe_inbox_open(transport_node, NULL, slot));
    if (mix_options.requests != 0) {
        transport_check(troupe_inbox_subscribe(*slot, TRANSPORT_SERVICE, NULL));
        peer_thread_start(server_run, *slot);
        return;
    }
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        const troupe_subscribe_options_t options = subscriber_options(i);
        transport_check(troupe_inbox_subscribe_topic(*slot, transport_topics[i], &options));
    }
    peer_thread_start(subscriber_run, (void *)slot);
}

static troupe_err_t stream_subscriber_init(troupe_actor_t *self, void *state, const void *args)
{
    const uint32_t stream = *(const uint32_t *)args;
    const troupe_subscribe_options_t options = subscriber_options(stream);
    for (uint32_t i = 0; stream == 0 && mix_options.many_topics != 0 && i < MIX_TURNS; i++) {
        transport_check(troupe_subscribe(self, transport_turns[i], &options));
    }
    if (stream != 0 || mix_options.patterns == 0) {
        transport_check(troupe_subscribe(self, transport_topics[stream], &options));
    }
    for (uint32_t i = 0; stream == 0 && mix_options.patterns != 0 && i < MIX_PATTERNS; i++) {
        char pattern[MIX_ADDRESS_SIZE];
        const size_t size = mix_pattern(i, pattern);
        transport_check(troupe_subscribe_pattern(self, pattern, size, &options));
    }
    return transport_actor_init(self, state, args);
}

static troupe_err_t stream_relay(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    return troupe_forward(self, transport_stream_actors[*(const uint32_t *)state]);
}

static troupe_err_t stream_echo(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_tell(self, message->sender, message->type, message->body, message->size);
}

static void stream_subscribe(uint32_t stream)
{
    static const troupe_behavior_t sink = {
        .size = sizeof(sink), .state_size = sizeof(stream), .receive = subscriber_receive};
    static troupe_behavior_t subscriber = {
        .size = sizeof(subscriber), .state_size = sizeof(stream), .init = stream_subscriber_init};
    troupe_inbox_t **slot = &transport_inboxes[stream];
    if (mix_options.actors == 0) {
        transport_check(troupe_inbox_open(transport_node, NULL, slot));
        transport_check(troupe_inbox_subscribe(*slot, transport_names[stream], NULL));
        if (mix_stream_has_requests(stream)) {
            peer_thread_start(server_run, *slot);
        } else {
            peer_thread_start(subscriber_run, (void *)slot);
        }
        return;
    }
    if (subscriber.receive == NULL) {
        subscriber.receive = mix_options.echo != 0 ? stream_echo : subscriber_receive;
        if (mix_options.relay_in != 0) {
            subscriber.receive = stream_relay;
        }
    }
    if (mix_options.relay_in != 0) {
        transport_stream_actors[stream] = transport_spawn(&sink, stream, stream + 1);
    }
    (void)transport_spawn(&subscriber, stream, stream);
}

void mix_transport_subscribe(uint32_t process)
{
    transport_start_node(process == 0);
    for (uint32_t i = 0; i < mix_options.subscribers; i++) {
        (MIX_HAS_STREAMS ? stream_subscribe : subscriber_start)(i);
    }
}

/* ---- Publishing ---- */

static const troupe_publish_options_t *publisher_options(uint32_t topic)
{
    if (mix_topic_has_group(topic)) {
        return &transport_to_groups;
    }
    return mix_options.headers != 0 ? &transport_to_subscribers : NULL;
}

static troupe_err_t stream_publish(troupe_actor_t *self, const mix_head_t *message)
{
    const troupe_type_t type = transport_stream_types[message->source];
    if (mix_options.patterns != 0) {
        char name[MIX_ADDRESS_SIZE];
        const size_t size = mix_new_name(message->sequence, name);
        return troupe_publish_name(self, name, size, type, message, message->size);
    }
    const troupe_topic_t topic = mix_options.many_topics != 0 ? transport_turns[message->sequence % MIX_TURNS]
                                                              : transport_topics[message->source];
    return troupe_publish(self, topic, type, message, message->size);
}

static troupe_err_t publisher_init(troupe_actor_t *self, void *state, const void *args)
{
    memcpy(state, args, sizeof(uint32_t));
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t publisher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)message;
    for (uint32_t i = 0, size = 0; i < mix_options.burst && size < TRANSPORT_BURST_SIZE_MAX; i++) {
        const mix_head_t *next = mix_source_next(*(const uint32_t *)state);
        if (next == NULL) {
            return TROUPE_OK;
        }
        size += next->size;
        if (MIX_HAS_STREAMS) {
            if (stream_publish(self, next) != TROUPE_OK) {
                mix_source_refuse(next->source);
            }
            continue;
        }
        const troupe_publish_options_t *options = publisher_options(next->topic);
        const troupe_topic_t topic = transport_topics[next->topic];
        transport_check(options != NULL ? troupe_publish_with(self, topic, options, transport_type, next, next->size)
                                        : troupe_publish(self, topic, transport_type, next, next->size));
    }
    return troupe_tell(self, troupe_self(self), TROUPE_TYPE_TEXT, "", 0);
}

/* A text starts the flood. Any other message comes from a plain thread, and is published. */
static troupe_err_t stream_publisher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const mix_head_t *head = message->body;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return publisher_receive(self, state, message);
    }
    if (head->sent_ns == 0 || mix_options.from_due != 0 || message->size != MIX_SMALL_SIZE) {
        return stream_publish(self, head);
    }
    union {
        mix_head_t head;
        uint8_t bytes[MIX_SMALL_SIZE];
    } copy;
    memcpy(&copy, head, sizeof(copy));
    copy.head.sent_ns = bench_clock_now(); /* The call that counts is this publish. */
    return stream_publish(self, &copy.head);
}

/* A text starts the round trips, and each echo starts the next one. */
static troupe_err_t stream_pinger_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const mix_head_t *head = message->body;
    if (message->type.id != TROUPE_TYPE_TEXT.id) {
        if (head->is_probe && troupe_ref_is_none(message->sender)) {
            return stream_publish(self, head);
        }
        mix_sink_take(0, head, message->size);
        if (head->is_probe) {
            return TROUPE_OK;
        }
    }
    const mix_head_t *next = mix_source_next(*(const uint32_t *)state);
    transport_check(next != NULL ? stream_publish(self, next) : TROUPE_OK);
    return TROUPE_OK;
}

static void stream_connect(uint32_t stream)
{
    static const troupe_behavior_t publisher = {.size = sizeof(publisher),
                                                .state_size = sizeof(stream),
                                                .init = transport_actor_init,
                                                .receive = stream_publisher_receive};
    static const troupe_behavior_t pinger = {.size = sizeof(pinger),
                                             .state_size = sizeof(stream),
                                             .init = transport_actor_init,
                                             .receive = stream_pinger_receive};
    transport_stream_actors[stream] = transport_spawn(mix_options.echo != 0 ? &pinger : &publisher, stream, stream);
    transport_check(troupe_port_open(transport_node, &transport_ports[stream]));
    transport_check(troupe_inbox_open(transport_node, NULL, &transport_inboxes[stream]));
}

static troupe_err_t stream_tell(uint32_t stream, troupe_type_t type, const void *body, size_t size)
{
    return troupe_port_tell(transport_ports[stream], transport_stream_actors[stream], troupe_ref_none(), type, body,
                            size, TRANSPORT_WAIT_MS);
}

/* For a plain thread. */
static troupe_err_t stream_send(const mix_head_t *message)
{
    const uint32_t stream = message->source;
    const troupe_type_t type = transport_stream_types[stream];
    if (mix_stream_has_requests(stream)) {
        troupe_letter_t *reply = NULL;
        size_t len = 1;
        const troupe_err_t err = troupe_inbox_request(transport_inboxes[stream], transport_names[stream], NULL, type,
                                                      message, message->size, TRANSPORT_WAIT_MS, &reply, &len);
        if (err == TROUPE_OK) {
            mix_sink_take(0, troupe_letter_message(reply)->body, troupe_letter_message(reply)->size);
            troupe_letter_free(&reply);
        }
        return err;
    }
    if (mix_options.actors != 0) {
        return stream_tell(stream, type, message, message->size);
    }
    return troupe_port_publish(transport_ports[stream], transport_names[stream], type, message, message->size,
                               TRANSPORT_WAIT_MS);
}

static bool stream_start(uint32_t stream)
{
    if (mix_options.actors == 0 || mix_options.relay_out != 0 ||
        (mix_source_is_paced(stream) && mix_options.echo == 0)) {
        return false;
    }
    transport_check(stream_tell(stream, TROUPE_TYPE_TEXT, "", 0));
    return true;
}

void mix_transport_connect(void)
{
    static const troupe_header_t headers[] = {
        {{MIX_TRACE_NAME, sizeof(MIX_TRACE_NAME) - 1}, {MIX_TRACE_VALUE, sizeof(MIX_TRACE_VALUE) - 1}},
        {{MIX_TENANT_NAME, sizeof(MIX_TENANT_NAME) - 1}, {MIX_TENANT_VALUE, sizeof(MIX_TENANT_VALUE) - 1}},
    };
    if (mix_options.processes == 0) {
        mix_transport_subscribe(0);
    } else {
        transport_start_node(false);
    }
    if (mix_options.headers != 0) {
        transport_to_subscribers.headers = headers;
        transport_to_subscribers.headers_len = sizeof(headers) / sizeof(headers[0]);
    }
    transport_to_groups = transport_to_subscribers;
    transport_to_groups.to = TROUPE_TO_GROUPS;
    for (uint32_t i = 0; i < mix_options.publishers; i++) {
        if (MIX_HAS_STREAMS) {
            stream_connect(i);
        } else {
            transport_check(troupe_port_open(transport_node, &transport_ports[i]));
        }
    }
}

void mix_transport_publish(const mix_head_t *message)
{
    if (MIX_HAS_STREAMS) {
        if (stream_send(message) != TROUPE_OK) {
            mix_source_refuse(message->source);
        }
        return;
    }
    transport_check(troupe_port_publish_with(transport_ports[message->source], transport_topics[message->topic],
                                             publisher_options(message->topic), transport_type, message, message->size,
                                             TRANSPORT_WAIT_MS));
}

bool mix_transport_start(uint32_t source)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(source), .init = publisher_init, .receive = publisher_receive};
    static const troupe_behavior_t client = {.size = sizeof(client), .init = client_init, .receive = server_receive};
    if (MIX_HAS_STREAMS) {
        return stream_start(source);
    }
    if (mix_options.actors != 0) {
        (void)transport_spawn(mix_options.requests != 0 ? &client : &behavior, source, source + 1);
    } else if (mix_options.requests != 0) {
        peer_thread_start(client_run, transport_node);
    }
    return mix_options.requests != 0 || mix_options.actors != 0;
}

void mix_transport_clean_up(void)
{
}
