/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with C actors for NATS clients to talk to. The topic says what an actor does with a request:
 *
 *     c.echo     replies with the body, and with the header "trace"
 *     c.fail     refuses
 *     c.refuse   refuses with the body as its text
 *     c.typed    replies with a contract's message
 *     c.opaque   replies with a type that clients cannot get
 *     c.ask      sends a request to the topic in the body, and passes on the answer
 *     c.flood    has a plain thread publish 100 MB to "flood"
 *     c.publish  publishes to the topic in the body */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "desk.troupe.h"

typedef struct actor {
    troupe_type_t note;
    troupe_type_t opaque;
    troupe_ref_t asker;
} actor_t;

enum { ECHO, FAIL, TYPED, OPAQUE, ASK, PUBLISH, STORE, FLOOD, REFUSE, TOPICS };

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    static const char *const topics[TOPICS] = {"c.echo",    "c.fail",  "c.typed", "c.opaque", "c.ask",
                                               "c.publish", "c.store", "c.flood", "c.refuse"};
    const troupe_type_options_t opaque = {.size = sizeof(opaque), .name = "opaque"};
    troupe_subscribe_options_t options = {.size = sizeof(options), .no_ack = true};
    actor_t *actor = state;
    (void)args;
    troupe_err_t err = desk_note_type(troupe_actor_node(self), &actor->note);
    err = err == TROUPE_OK ? troupe_type_register(troupe_actor_node(self), &opaque, &actor->opaque) : err;
    for (; options.id < TOPICS && err == TROUPE_OK; options.id++) {
        err = troupe_subscribe_pattern(self, topics[options.id], strlen(topics[options.id]), &options);
    }
    return err;
}

static troupe_err_t actor_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    const actor_t *actor = state;
    (void)context;
    return reply->error != TROUPE_OK
               ? troupe_ask_refuse(self, actor->asker, reply->error, NULL)
               : troupe_tell(self, actor->asker, reply->message.type, reply->message.body, reply->message.size);
}

static troupe_err_t actor_on_stored(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    return reply->error;
}

/* Appends a contract's message, and an entry whose type and header a client cannot take. */
static troupe_err_t actor_store(troupe_actor_t *self, const actor_t *actor, const char *topic)
{
    const troupe_header_t header = {TROUPE_TEXT("two"), TROUPE_TEXT("a\r\nb")};
    const troupe_entry_options_t options = {.size = sizeof(options), .headers = &header, .headers_len = 1};
    const desk_note_t note = {TROUPE_TEXT("tea")};
    troupe_ref_t producer;
    troupe_err_t err = troupe_producer_spawn(self, topic, &producer);
    err = err == TROUPE_OK ? troupe_producer_ask(self, producer, actor->note, &note, 0, 20000, actor_on_stored, NULL)
                           : err;
    return err == TROUPE_OK
               ? troupe_producer_ask_with(self, producer, &options, actor->opaque, "x", 1, 20000, actor_on_stored, NULL)
               : err;
}

static troupe_err_t flood_work(void *node)
{
    static const char body[10000];
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    for (int i = 0; i < 10000 && err == TROUPE_OK; i++) {
        err = troupe_port_publish(port, "flood", TROUPE_TYPE_BYTES, body, sizeof(body), 20000);
    }
    troupe_port_close(&port);
    return err;
}

static troupe_err_t flood_done(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    return result;
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    actor_t *actor = state;
    troupe_header_t trace = {.name = TROUPE_TEXT("trace")};
    troupe_text_t own = {0};
    uint32_t id = TOPICS;
    char topic[64] = "";
    memcpy(topic, message->body, message->size < sizeof(topic) ? message->size : 0);
    (void)troupe_message_subscription(self, &id, &own);
    switch (id) {
    case ECHO:
        return troupe_tell_with_headers(
            self, message->sender, (troupe_header_list_t){&trace, troupe_message_header(self, "trace", &trace.value)},
            message->type, message->body, message->size);
    case TYPED:
        return desk_note_tell(self, message->sender, actor->note, &(desk_note_t){own});
    case OPAQUE:
        return troupe_reply(self, actor->opaque, "x", 1);
    case ASK:
        actor->asker = message->sender;
        return troupe_request(self, topic, NULL, TROUPE_TYPE_TEXT, "from C", 6, 10000, actor_on_reply, NULL);
    case REFUSE:
        return troupe_ask_refuse(self, message->sender, TROUPE_EREFUSED, topic);
    case STORE:
        return actor_store(self, actor, topic);
    case FLOOD:
        return troupe_offload(self, flood_work, flood_done, troupe_actor_node(self));
    case PUBLISH:
        return troupe_publish_name(self, message->body, message->size, TROUPE_TYPE_TEXT, "from C", 6);
    default:
        return troupe_reply_error(self, TROUPE_EPERM);
    }
}

static troupe_err_t who(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    const troupe_text_t parts[] = {troupe_call_principal(call), troupe_call_key(call),
                                   troupe_call_header(call, "trace")};
    char words[64];
    size_t size = 0;
    (void)self;
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        if (parts[i].size > 0 && parts[i].size < 16) {
            memcpy(words + size, parts[i].data, parts[i].size);
            size += parts[i].size;
        }
        words[size++] = ';';
    }
    return desk_front_who_reply(call, &(desk_note_t){{words, size}});
}

static troupe_err_t repeat(troupe_actor_t *self, void *state, troupe_call_t *call, const desk_note_t *note)
{
    (void)self;
    (void)state;
    troupe_err_t err = desk_front_repeat_reply(call, note);
    err = err == TROUPE_OK ? desk_front_repeat_reply(call, note) : err;
    return err == TROUPE_OK ? troupe_call_end(call) : err;
}

static troupe_err_t knock(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self;
    (void)state;
    return desk_closed_raise(call, &(desk_closed_t){3});
}

static troupe_err_t shout(troupe_actor_t *self, void *state, troupe_call_t *call, const desk_note_t *note)
{
    (void)state;
    (void)call;
    return troupe_publish_name(self, "shouts", 6, TROUPE_TYPE_TEXT, note->words.data, note->words.size);
}

static troupe_err_t watch(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    troupe_due_t due;
    (void)self;
    (void)state;
    const troupe_err_t err = desk_front_watch_reply(call, &(desk_note_t){TROUPE_TEXT("open")});
    return err == TROUPE_OK ? troupe_call_defer(call, &due) : err;
}

static troupe_err_t wake(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)reply;
    (void)context;
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t nap(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)state;
    (void)call;
    const troupe_err_t err = troupe_request(self, "wake", NULL, TROUPE_TYPE_TEXT, "?", 1, 20000, wake, NULL);
    return err == TROUPE_OK ? troupe_hold(self, 0) : err;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t actor = {.size = sizeof(actor),
                                            .name = "c",
                                            .state_size = sizeof(actor_t),
                                            .init = actor_init,
                                            .receive = actor_receive};
    static const desk_front_methods_t methods = {
        .who = who, .repeat = repeat, .knock = knock, .shout = shout, .audit = knock, .watch = watch, .nap = nap};
    const troupe_servant_t servant = desk_front_servant(&methods, NULL);
    troupe_ref_t ref;
    (void)config;
    (void)user;
    const troupe_err_t err = troupe_serve(node, &servant, NULL, &ref);
    return err == TROUPE_OK ? troupe_node_spawn(node, &actor, NULL, NULL) : err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
