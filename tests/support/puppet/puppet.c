/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "puppet.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define PUPPET_PART 256u /* Messages of a long order in one go; fewer when they are large. */
#define PUPPET_PART_SIZE (1u << 20)
#define PUPPET_TEXT_MAX 64u

static uint64_t puppet_now_ms(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000u + (uint64_t)now.tv_nsec / 1000000u;
}

/* ---- what comes ------------------------------------------------------------------------------- */

static puppet_stream_t *puppet_stream(puppet_t *puppet, uint64_t sender)
{
    for (uint32_t i = 0; i < PUPPET_SENDERS_MAX; i++) {
        puppet_stream_t *stream = &puppet->streams[(sender + i) % PUPPET_SENDERS_MAX];
        if (stream->sender == sender || stream->sender == 0) {
            stream->sender = sender;
            return stream;
        }
    }
    abort(); /* A test with more senders than there is room for. */
}

static void puppet_take(puppet_t *puppet, const troupe_message_t *message)
{
    uint64_t word[2];
    memcpy(word, message->body, sizeof(word));
    puppet_stream_t *stream = puppet_stream(puppet, word[0]);
    puppet_counts_t *counts = &puppet->counts;
    atomic_fetch_add(&counts->received, 1);
    if (word[1] < stream->next) {
        atomic_fetch_add(&counts->repeats, 1);
        return;
    }
    atomic_fetch_add(&counts->gaps, word[1] - stream->next);
    stream->next = word[1] + 1;
    if (puppet->is_counting && !puppet->had_ack) {
        atomic_fetch_add(&counts->early, 1);
    } else if (puppet->is_counting && puppet->subscriptions == 0) {
        atomic_fetch_add(&counts->late, 1);
    }
}

/* Stream 0 is that of asks. */
static troupe_err_t puppet_take_number(troupe_actor_t *self, puppet_t *puppet,
                                       const troupe_message_t *message)
{
    uint64_t stream = 0;
    memcpy(&stream, message->body, sizeof(stream));
    if (stream != 0) {
        puppet_take(puppet, message);
        return TROUPE_OK;
    }
    if (puppet->is_silent) {
        return TROUPE_OK;
    }
    atomic_fetch_add(&puppet->counts.answered, 1);
    return troupe_reply(self, message->type, message->body, message->size);
}

static void puppet_take_ack(puppet_t *puppet, const troupe_message_t *message)
{
    troupe_pubsub_ack_t ack;
    memcpy(&ack, message->body, sizeof(ack));
    puppet->had_ack = true;
    if (ack.answer == TROUPE_PUBSUB_SUBSCRIBED) {
        puppet->subscriptions++;
    } else if (ack.answer == TROUPE_PUBSUB_UNSUBSCRIBED && puppet->subscriptions > 0) {
        puppet->subscriptions--;
    }
    atomic_fetch_add(&puppet->counts.acks, 1);
    puppet_say("\"event\":\"ack\",\"puppet\":\"%s\",\"answer\":%u,\"error\":\"%s\",\"nodes\":%u,"
               "\"missing\":%u,\"tag\":%llu",
               puppet->name, ack.answer, troupe_err_name((troupe_err_t)ack.error), ack.nodes,
               ack.missing_len, (unsigned long long)ack.tag);
}

static void puppet_take_published(const puppet_t *puppet, const troupe_message_t *message)
{
    troupe_published_t published;
    memcpy(&published, message->body, sizeof(published));
    puppet_say("\"event\":\"published\",\"puppet\":\"%s\",\"tag\":%llu,\"subscribers\":%llu,"
               "\"nodes\":%u,\"error\":\"%s\"",
               puppet->name, (unsigned long long)published.tag,
               (unsigned long long)published.subscribers, published.nodes,
               troupe_err_name((troupe_err_t)published.error));
}

static void puppet_take_event(const puppet_t *puppet, const troupe_message_t *message)
{
    static const char *const changes[] = {"?",       "up",          "lost",    "ended",
                                          "refused", "unreachable", "stalled", "resumed"};
    troupe_event_t event;
    memcpy(&event, message->body, sizeof(event));
    for (char *at = event.text; *at != '\0'; at++) {
        *at = *at == '"' || *at == '\\' ? '?' : *at; /* For JSON. */
    }
    puppet_say("\"event\":\"link\",\"puppet\":\"%s\",\"change\":\"%s\",\"uid\":%llu,"
               "\"error\":\"%s\",\"text\":\"%s\"",
               puppet->name, changes[event.reason], (unsigned long long)event.target.node,
               troupe_err_name((troupe_err_t)event.error), event.text);
}

/* What people say to it is answered in the same words. */
static troupe_err_t puppet_take_text(troupe_actor_t *self, const puppet_t *puppet,
                                     const troupe_message_t *message)
{
    char text[2 * PUPPET_TEXT_MAX + 1];
    size_t size = message->size < PUPPET_TEXT_MAX ? message->size : PUPPET_TEXT_MAX;
    for (size_t i = 0; i < size; i++) {
        (void)snprintf(text + 2 * i, 3, "%02x", ((const unsigned char *)message->body)[i]);
    }
    text[2 * size] = '\0';
    puppet_say("\"event\":\"text\",\"puppet\":\"%s\",\"text_hex\":\"%s\"", puppet->name, text);
    return puppet->is_silent ? TROUPE_OK
                             : troupe_reply(self, message->type, message->body, message->size);
}

/* ---- orders ----------------------------------------------------------------------------------- */

static troupe_err_t puppet_subscribe(troupe_actor_t *self, puppet_t *puppet,
                                     const puppet_order_t *order)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.tag = order->tag;
    options.cluster = order->is_cluster;
    options.timeout_ms = order->timeout_ms;
    switch (order->op) {
    case PUPPET_SUBSCRIBE_PATTERN:
        return troupe_subscribe_pattern(self, order->bytes, order->bytes_size, &options);
    case PUPPET_UNSUBSCRIBE_PATTERN:
        return troupe_unsubscribe_pattern(self, order->bytes, order->bytes_size, &options);
    case PUPPET_PUT:
        return troupe_put(self, &options);
    case PUPPET_REMOVE:
        return troupe_remove(self, &options);
    default:
        break;
    }
    options.group = order->bytes_size > 0 ? order->bytes : NULL;
    options.group_size = order->bytes_size;
    puppet->is_counting = options.group == NULL;
    return order->op == PUPPET_SUBSCRIBE ? troupe_subscribe(self, order->topic, &options)
                                         : troupe_unsubscribe(self, order->topic, &options);
}

static troupe_err_t puppet_confirm(troupe_actor_t *self, const puppet_t *puppet,
                                   const puppet_order_t *order)
{
    troupe_confirm_options_t options = TROUPE_CONFIRM_OPTIONS_INIT;
    options.tag = order->tag;
    options.wait_ms = order->timeout_ms;
    const uint64_t word[2] = {puppet->stream + (UINT64_C(1) << 63), order->tag};
    troupe_body_t *body = NULL;
    troupe_err_t err = troupe_body_create(self, puppet->number, word, sizeof(word), &body);
    if (err == TROUPE_OK) {
        err = troupe_publish_confirmed(self, order->topic, &options, body);
        troupe_body_unref(&body);
    }
    return err;
}

static troupe_err_t puppet_publish_to_groups(troupe_actor_t *self, const puppet_t *puppet,
                                             const puppet_order_t *order, size_t size)
{
    const troupe_publish_options_t *options =
        TROUPE_WITH(publish, .to = TROUPE_TO_GROUPS, .routing = TROUPE_ROUTING_ROUND_ROBIN);
    return troupe_publish_with(self, order->topic, options, puppet->number, puppet->body, size);
}

static troupe_err_t puppet_send_one(troupe_actor_t *self, const puppet_t *puppet,
                                    const puppet_order_t *order)
{
    const size_t size = (size_t)order->size;
    troupe_send_options_t options = TROUPE_SEND_OPTIONS_INIT;
    options.local_affinity = order->is_local;
    switch (order->op) {
    case PUPPET_PUBLISH:
        return troupe_publish(self, order->topic, puppet->number, puppet->body, size);
    case PUPPET_PUBLISH_TO_GROUPS:
        return puppet_publish_to_groups(self, puppet, order, size);
    case PUPPET_TELL:
        return troupe_tell(self, order->to, puppet->number, puppet->body, size);
    case PUPPET_SEND:
        return troupe_send(self, order->bytes, &options, puppet->number, puppet->body, size);
    default:
        return troupe_send_all(self, order->bytes, false, puppet->number, puppet->body, size);
    }
}

static void puppet_end_long(puppet_t *puppet, troupe_err_t err)
{
    puppet_say("\"event\":\"sent\",\"puppet\":\"%s\",\"error\":\"%s\",\"left\":%llu", puppet->name,
               troupe_err_name(err), (unsigned long long)puppet->long_order.count);
    free((void *)(uintptr_t)puppet->long_order.bytes);
    puppet->long_order.bytes = NULL;
    puppet->long_order.count = 0;
}

/* A part of the long order; then everybody else's turn. */
static troupe_err_t puppet_go_on(troupe_actor_t *self, puppet_t *puppet)
{
    puppet_order_t *order = &puppet->long_order;
    troupe_err_t err = TROUPE_OK;
    uint64_t size = 0;
    for (uint32_t i = 0; i < PUPPET_PART && size < PUPPET_PART_SIZE && order->count > 0; i++) {
        const uint64_t word[2] = {puppet->stream, puppet->next};
        memcpy(puppet->body, word, sizeof(word));
        err = puppet_send_one(self, puppet, order);
        if (err != TROUPE_OK) {
            puppet_end_long(puppet, err);
            return TROUPE_OK;
        }
        puppet->next++;
        size += order->size;
        order->count--;
        atomic_fetch_add(&puppet->counts.sent, 1);
    }
    if (order->count == 0) {
        puppet_end_long(puppet, TROUPE_OK);
        return TROUPE_OK;
    }
    const puppet_order_t *more = NULL; /* No order: go on with the long one. */
    return troupe_tell(self, troupe_self(self), puppet->order, &more, sizeof(more));
}

static troupe_err_t puppet_begin_long(troupe_actor_t *self, puppet_t *puppet,
                                      const puppet_order_t *order)
{
    if (puppet->long_order.count > 0) {
        return TROUPE_EBUSY;
    }
    puppet->long_order = *order;
    uint64_t *size = &puppet->long_order.size;
    *size = *size < PUPPET_BODY_MIN ? PUPPET_BODY_MIN : *size;
    free(puppet->body);
    puppet->body = calloc(1, (size_t)*size);
    puppet->long_order.bytes =
        order->bytes_size > 0 ? strndup(order->bytes, order->bytes_size) : NULL;
    if (puppet->body == NULL) {
        return TROUPE_ENOMEM;
    }
    return puppet_go_on(self, puppet);
}

typedef struct puppet_question {
    uint64_t begin_ms;
    uint64_t tag;
} puppet_question_t;

static troupe_err_t puppet_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                    void *context)
{
    const puppet_t *puppet = *(puppet_t **)state;
    puppet_question_t *question = context;
    (void)self;
    puppet_say("\"event\":\"reply\",\"puppet\":\"%s\",\"tag\":%llu,\"error\":\"%s\",\"ms\":%llu",
               puppet->name, (unsigned long long)question->tag, troupe_err_name(reply->error),
               (unsigned long long)(puppet_now_ms() - question->begin_ms));
    free(question);
    return TROUPE_OK;
}

static troupe_err_t puppet_ask(troupe_actor_t *self, const puppet_t *puppet,
                               const puppet_order_t *order)
{
    puppet_question_t *question = malloc(sizeof(*question));
    if (question == NULL) {
        return TROUPE_ENOMEM;
    }
    *question = (puppet_question_t){puppet_now_ms(), order->tag};
    const uint64_t word[2] = {0, order->tag};
    troupe_err_t err = troupe_ask(self, order->to, puppet->number, word, sizeof(word),
                                  order->timeout_ms, puppet_on_reply, question);
    if (err != TROUPE_OK) {
        free(question);
    }
    return err;
}

static const puppet_order_t puppet_block_now = {.op = PUPPET_BLOCK};

/* The answer to the order must be out before: it goes when the round ends. */
static troupe_err_t puppet_block_later(troupe_actor_t *self, const puppet_t *puppet)
{
    const puppet_order_t *now = &puppet_block_now;
    return troupe_timer_once(self, 1, 1, puppet->order, &now, sizeof(now));
}

/* A receive that does not return. */
static void puppet_block(const puppet_t *puppet)
{
    const struct timespec moment = {0, 1000000};
    while (atomic_load(&puppet->is_blocked)) {
        (void)nanosleep(&moment, NULL);
    }
}

static troupe_err_t puppet_watch_often(troupe_actor_t *self, const puppet_order_t *order)
{
    troupe_err_t err = TROUPE_OK;
    for (uint64_t i = 0; i < order->count && err == TROUPE_OK; i++) {
        err = troupe_watch(self, order->to);
        troupe_unwatch(self, order->to);
    }
    return err;
}

static troupe_err_t puppet_obey(troupe_actor_t *self, puppet_t *puppet, const puppet_order_t *order)
{
    switch (order->op) {
    case PUPPET_CONFIRM:
        return puppet_confirm(self, puppet, order);
    case PUPPET_PUBLISH:
    case PUPPET_PUBLISH_TO_GROUPS:
    case PUPPET_TELL:
    case PUPPET_SEND:
    case PUPPET_SEND_ALL:
        return puppet_begin_long(self, puppet, order);
    case PUPPET_ASK:
        return puppet_ask(self, puppet, order);
    case PUPPET_WATCH:
        return troupe_watch(self, order->to);
    case PUPPET_UNWATCH:
        troupe_unwatch(self, order->to);
        return TROUPE_OK;
    case PUPPET_WATCH_OFTEN:
        return puppet_watch_often(self, order);
    case PUPPET_KILL:
        troupe_kill(self, order->to);
        return TROUPE_OK;
    case PUPPET_HOLD:
        return troupe_hold(self, (uint32_t)order->count);
    case PUPPET_BLOCK:
        return puppet_block_later(self, puppet);
    case PUPPET_LISTEN:
        return troupe_events_subscribe(self, TROUPE_EVENT_LINK);
    case PUPPET_STOP:
        troupe_stop(self);
        return TROUPE_OK;
    default:
        return puppet_subscribe(self, puppet, order);
    }
}

static troupe_err_t puppet_take_order(troupe_actor_t *self, puppet_t *puppet,
                                      const troupe_message_t *message)
{
    const puppet_order_t *order = NULL;
    memcpy(&order, message->body, sizeof(order));
    if (order == NULL) {
        return puppet_go_on(self, puppet);
    }
    if (order == &puppet_block_now) {
        puppet_block(puppet);
        return TROUPE_OK;
    }
    const uint64_t err = (uint64_t)puppet_obey(self, puppet, order);
    return troupe_reply(self, puppet->order, &err, sizeof(err));
}

/* ---- the actor -------------------------------------------------------------------------------- */

static troupe_err_t puppet_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(puppet_t *));
    return TROUPE_OK;
}

static troupe_err_t puppet_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    puppet_t *puppet = *(puppet_t **)state;
    if (message->type.id == puppet->order.id) {
        return puppet_take_order(self, puppet, message);
    }
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        puppet_take_ack(puppet, message);
    } else if (message->type.id == TROUPE_TYPE_PUBLISHED.id) {
        puppet_take_published(puppet, message);
    } else if (message->type.id == TROUPE_TYPE_EVENT.id) {
        puppet_take_event(puppet, message);
    } else if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return puppet_take_text(self, puppet, message);
    } else if (message->size >= PUPPET_BODY_MIN) {
        return puppet_take_number(self, puppet, message);
    }
    return TROUPE_OK;
}

static troupe_err_t puppet_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    puppet_t *puppet = *(puppet_t **)state;
    (void)self;
    if (signal->kind == TROUPE_SIGNAL_TERMINATED) {
        char text[TROUPE_REF_TEXT_SIZE];
        atomic_fetch_add(&puppet->counts.terminated, 1);
        puppet_say("\"event\":\"terminated\",\"puppet\":\"%s\",\"who\":\"%s\",\"reason\":\"%s\"",
                   puppet->name, troupe_ref_format(signal->who, text),
                   troupe_err_name(signal->reason));
    }
    return TROUPE_OK;
}

const troupe_behavior_t puppet_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "puppet",
    .state_size = sizeof(puppet_t *),
    .init = puppet_init,
    .receive = puppet_receive,
    .signal = puppet_signal,
};
