/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes a client's plain messages, requests and replies. */

#include "pubsub/publish/publish.h"
#include "base/array.h"
#include "base/number.h"
#include "base/text.h"
#include "nats/state.h"
#include "nats/typed.h"
#include "pubsub/publish/headers.h"
#include "pubsub/publish/request.h"
#include "pubsub/remote.h"

constexpr size_t PUBLISH_TEXT_SIZE = 1024;     /* Fits a refusal in which every byte is escaped. */
constexpr uint32_t PUBLISH_KEPT_LEN_MAX = 256; /* A client's answered requests that take more answers. */
/* Once a dispatcher's clients hold a quarter of its asks, each keeps only a few. Actors need the rest. */
constexpr uint32_t PUBLISH_SHARD_ASKS = 1u << 18;
constexpr uint32_t PUBLISH_CROWDED_LEN_MAX = 256;

/* A message on its way into a topic. */
typedef struct publish {
    trp_view_t subject;
    trp_view_t headers; /* In the form of pubsub/publish/headers.h. */
    trp_view_t body;
    trp_body_t *object; /* Borrowed. If it is set, it replaces `body` and `headers`. */
    uint64_t sender;
    /* The requester's node, which gets the reply even if no subscriber is known there yet. 0: none. */
    uint64_t requester;
    troupe_type_t type; /* 0: bytes. */
    /* The first reply to a requester on this node. Its subject is probably never used again. */
    bool is_first_reply;
    bool is_private; /* A request whose ask takes all answers. */
} publish_t;

static trp_route_cache_topic_t *publish_resolve(trp_nats_client_t *client, trp_view_t subject)
{
    trp_route_cache_t *cache = &trp_pubsub_shard_of(client->self->dispatcher)->cache;
    trp_route_cache_topic_t *topic = trp_route_cache_at(cache, client->topic_id, client->topic_generation);
    if (topic != nullptr && !trp_route_cache_is_stale(cache) && trp_view_equal(trp_atom_view(topic->name), subject)) {
        return topic;
    }
    if (trp_route_cache_resolve(cache, TRP_SPACE_TOPIC, subject, &topic) != TROUPE_OK) {
        return nullptr;
    }

    client->topic_id = topic->id;
    client->topic_generation = topic->generation;
    return topic;
}

const trp_snapshot_t *trp_nats_subscribers(trp_nats_client_t *client, trp_view_t subject)
{
    const trp_route_cache_topic_t *topic = publish_resolve(client, subject);
    return topic != nullptr ? topic->targets : nullptr;
}

static uint16_t publish_type(const publish_t *publish)
{
    if (publish->type.id != 0) {
        return publish->type.id;
    }
    return trp_nats_type_of(publish->body).id;
}

static void publish_drop(trp_dispatcher_t *d, const publish_t *publish, troupe_drop_t reason)
{
    trp_drop_new(d, TRP_MADE, reason, troupe_ref_none(), trp_dispatcher_ref(d, publish->sender), publish_type(publish));
}

static void publish_to_topic(trp_nats_client_t *client, const publish_t *publish, trp_publication_t *what)
{
    static const trp_choice_t choice = {.routing = TROUPE_ROUTING_RANDOM};
    trp_dispatcher_t *d = client->self->dispatcher;
    trp_pubsub_shard_t *shard = trp_pubsub_shard_of(d);
    trp_route_cache_topic_t *topic = publish_resolve(client, publish->subject);
    if (topic == nullptr) {
        publish_drop(d, publish, TROUPE_DROP_OVERLOAD);
        return;
    }
    if (trp_publish_is_closed(shard, topic)) {
        publish_drop(d, publish, TROUPE_DROP_STOPPED);
        return;
    }

    /* Without a deadline: only the client knows how long it waits. */
    if (trp_id_is_ask(what->sender)) {
        what->sender = trp_topic_request_begin(shard, topic, what->sender, publish->is_private);
    }

    /* Unlike an actor, a client need not wait for its answers. So requests are paced too. */
    if (what->sender != 0) {
        trp_publish_pace(shard, topic, TROUPE_TO_ALL, client->self->id);
    }

    const trp_snapshot_t *targets = topic->targets;
    const bool is_unknown = publish->requester != 0 && publish->requester != d->uid &&
                            !trp_array_has(targets->nodes, targets->node_len, publish->requester);
    if (is_unknown) {
        (void)trp_publish_remote(shard, topic, publish->requester, what, nullptr);
    }
    if (!is_unknown || targets->node_len + targets->cache_len + targets->group_len > 0) {
        trp_publish_to(shard, topic, what, TROUPE_TO_ALL, &choice);
    }
}

static void publish_send(trp_nats_client_t *client, const publish_t *publish)
{
    trp_dispatcher_t *d = client->self->dispatcher;
    trp_publication_t what = {.sender = publish->sender,
                              .data = publish->body.data,
                              .size = (uint32_t)publish->body.size,
                              .type = publish_type(publish),
                              .headers = publish->headers};
    if (publish->object != nullptr) {
        what = (trp_publication_t){.sender = what.sender, .shared = trp_body_ref(publish->object), .type = what.type};
    }

    if (!trp_publication_fit(d, &what)) {
        publish_drop(d, publish, TROUPE_DROP_OVERLOAD);
        return;
    }

    if (!publish->is_first_reply || !trp_once_publish(trp_pubsub_shard_of(d), publish->subject, &what)) {
        publish_to_topic(client, publish, &what);
    }
    if (what.shared != nullptr) {
        trp_body_unref(what.shared);
    }
}

static void publish_tell_asker(trp_dispatcher_t *d, troupe_ref_t asker, const publish_t *publish)
{
    trp_body_t *body;
    if (publish->object != nullptr) {
        body = trp_body_ref(publish->object);
    } else {
        body = trp_body_with_headers(d->runtime->depot, publish_type(publish), publish->body, publish->headers);
    }

    if (body == nullptr || trp_send_shared(d, asker, publish->sender, body) != TROUPE_OK) {
        publish_drop(d, publish, TROUPE_DROP_OVERLOAD);
    }
    trp_body_unref(body);
}

/* ---- answers to the client ------------------------------------------------------------------- */

static TRP_NOINLINE void publish_privately(trp_nats_client_t *client, const publish_t *publish)
{
    uint8_t headers[TRP_NATS_HEADERS_SIZE_MAX];
    trp_nats_message_t out = {.subject = publish->subject, .body = publish->body};
    if (!trp_nats_headers_write(publish->headers, headers, &out) || trp_nats_subject_is_jetstream(out.reply)) {
        publish_drop(client->self->dispatcher, publish, TROUPE_DROP_BAD_BODY);
        return;
    }

    if (!client->modes.has_headers) {
        out.headers.size = 0;
    }
    if (!trp_nats_deliver_reply(client, &out)) {
        publish_drop(client->self->dispatcher, publish, TROUPE_DROP_NO_SUBSCRIBER);
    }
}

/* The user's rights count as they are now. A worker may have passed on a job with its invented reply subject. */
static void publish_answer(trp_nats_client_t *client, const publish_t *publish)
{
    troupe_ref_t asker;
    if (trp_nats_reply_is_private(client, publish->subject)) {
        publish_privately(client, publish);
    } else if (trp_nats_find_asker(client->nats, publish->subject, &asker)) {
        publish_tell_asker(client->self->dispatcher, asker, publish);
    } else {
        publish_send(client, publish);
    }
}

const char *trp_nats_status_of(troupe_err_t error)
{
    switch (error) {
    case TROUPE_EINVAL:
    case TROUPE_EBODY:
    case TROUPE_ETOOBIG:
        return "400";
    case TROUPE_EPERM:
        return "403";
    case TROUPE_ENOENT:
    case TROUPE_EMETHOD:
        return "404";
    case TROUPE_ERAISED:
        return "422";
    case TROUPE_ETIMEOUT:
        return "504";
    default:
        return "500";
    }
}

/* `text` may be NULL. */
static void publish_add_error(trp_buf_t *headers, troupe_err_t error, const char *text)
{
    if (text == nullptr || text[0] == '\0') {
        text = troupe_err_text(error);
    }
    char shown[PUBLISH_TEXT_SIZE];
    (void)trp_text_printable(shown, sizeof(shown), text);

    (void)trp_nats_headers_add(headers, TRP_NATS_TEXT(TRP_NATS_ERROR_TEXT_HEADER), trp_view_from_string(shown));
    (void)trp_nats_headers_add(headers, TRP_NATS_TEXT("Nats-Service-Error-Code"),
                               trp_view_from_string(trp_nats_status_of(error)));
    (void)trp_nats_headers_add(headers, TRP_NATS_TEXT(TRP_NATS_ERROR_HEADER),
                               trp_view_from_string(troupe_err_name(error)));
}

void trp_nats_answer(trp_nats_client_t *client, trp_view_t reply, troupe_err_t error, const char *text, trp_view_t body)
{
    uint8_t room[2 * PUBLISH_TEXT_SIZE];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    if (error != TROUPE_OK) {
        publish_add_error(&headers, error, text);
    }

    const publish_t publish = {
        .subject = reply, .headers = trp_buf_view(&headers), .body = body, .is_first_reply = true};
    publish_answer(client, &publish);
}

bool trp_nats_answer_elsewhere(trp_nats_client_t *client, trp_view_t reply, const char *status)
{
    const trp_snapshot_t *targets = trp_nats_subscribers(client, reply);
    if (targets == nullptr || targets->node_len == 0) {
        return false;
    }

    uint8_t room[PUBLISH_TEXT_SIZE];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    (void)trp_nats_headers_add(&headers, TRP_NATS_TEXT(":status"), trp_view_from_string(status));

    const publish_t publish = {.subject = reply, .headers = trp_buf_view(&headers), .body = TRP_NATS_TEXT("")};
    publish_answer(client, &publish);
    return true;
}

/* The reply stays bytes, and a header carries its type to the client's session. As a contract's message, it would reach
 * the actors on any subject that the user names as its reply subject, without the right to that type. */
static TRP_NOINLINE void publish_answer_typed(trp_nats_client_t *client, trp_view_t type, publish_t publish)
{
    uint8_t room[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    if (trp_buf_append(&headers, publish.headers.data, publish.headers.size) != TROUPE_OK ||
        !trp_nats_headers_add(&headers, TRP_NATS_TEXT(TRP_NATS_REPLY_TYPE_HEADER), type)) {
        trp_nats_answer(client, publish.subject, TROUPE_ETOOBIG, "the reply's headers leave no room for its type",
                        TRP_NATS_TEXT(""));
        return;
    }

    publish.headers = trp_buf_view(&headers);
    publish_answer(client, &publish);
}

static void publish_pass_reply(trp_nats_client_t *client, trp_view_t subject, const troupe_message_t *message)
{
    trp_message_t *cell = client->self->dispatcher->message;
    publish_t publish = {.subject = subject, .headers = trp_message_headers(cell), .is_first_reply = true};
    if (!trp_nats_body_of(client, message, nullptr, &publish.body)) {
        trp_nats_count(client, TRP_NATS_WITHHELD, 1);
        trp_drop_taken(client->self, message, TROUPE_DROP_UNKNOWN_TYPE);
        trp_nats_answer(client, subject, TROUPE_ETYPE,
                        "the reply exceeds 1 MiB, or is neither bytes nor a message of a contract", TRP_NATS_TEXT(""));
        return;
    }

    const trp_view_t type = trp_nats_type_name(client, message->type);
    if (type.size > 0) {
        publish_answer_typed(client, type, publish);
    } else {
        publish_answer(client, &publish);
    }
}

static void publish_forget_oldest(trp_nats_client_t *client)
{
    trp_nats_request_t *oldest = trp_nats_requests_oldest(&client->asked);
    trp_ask_cancel(client->self->dispatcher, oldest->asker.id);
    trp_nats_requests_remove(&client->asked, oldest);
}

/* Tells the client why its request has no answer, unless the ask has only run out of time. */
static void publish_pass_failure(trp_nats_client_t *client, const trp_nats_request_t *request,
                                 const troupe_reply_t *reply)
{
    const trp_view_t subject = {.data = request->reply, .size = request->size};
    if (reply->error == TROUPE_ENOSUBSCRIBER && reply->message.size == 0) {
        trp_nats_deliver_no_responders(client, subject);
        return;
    }

    const uint64_t age_ns = trp_dispatcher_now(client->self->dispatcher) - request->since_ns;
    if (age_ns < trp_clock_from_ms(TRP_NATS_REQUEST_MS - TRP_NATS_RETRY_MS)) {
        char text[TROUPE_REFUSAL_SIZE_MAX + 1] = "";
        trp_copy(text, reply->message.body, trp_min(reply->message.size, TROUPE_REFUSAL_SIZE_MAX));
        trp_nats_answer(client, subject, reply->error, text, TRP_NATS_TEXT(""));
    }
}

static troupe_err_t publish_on_reply(troupe_actor_t *, void *state, const troupe_reply_t *reply, void *context)
{
    trp_nats_client_t *client = state;
    trp_nats_request_t *request = context;
    if (reply->error == TROUPE_OK) {
        publish_pass_reply(client, trp_view_make(request->reply, request->size), &reply->message);
        request->is_answered = true;
        if (request->is_private) {
            trp_nats_requests_keep(&client->asked, request);
            if (client->asked.kept_len > PUBLISH_KEPT_LEN_MAX) {
                publish_forget_oldest(client);
            }
            return TROUPE_OK;
        }
    } else if (!request->is_answered) {
        publish_pass_failure(client, request, reply);
    }

    trp_nats_requests_remove(&client->asked, request);
    return TROUPE_OK;
}

/* ---- requests and replies of the client ------------------------------------------------------ */

/* Returns the request's sender. If no ask can be opened, NATS clients can still answer, unless it is private. */
static uint64_t publish_open_ask(trp_nats_client_t *client, trp_view_t reply, bool is_private)
{
    trp_dispatcher_t *d = client->self->dispatcher;
    while (client->asked.size >= TRP_NATS_REQUESTS_SIZE_MAX ||
           (client->asked.len >= PUBLISH_CROWDED_LEN_MAX && client->shard->asked_len >= PUBLISH_SHARD_ASKS)) {
        publish_forget_oldest(client);
    }

    trp_nats_request_t *request = trp_nats_requests_add(&client->asked, reply, d->now);
    if (request == nullptr) {
        return client->self->id;
    }

    const troupe_err_t err =
        trp_ask_open(client->self, 0, TRP_NATS_REQUEST_MS, publish_on_reply, request, &request->asker.id);
    if (err != TROUPE_OK) {
        trp_nats_requests_remove(&client->asked, request);
        return client->self->id;
    }

    request->is_private = is_private;
    trp_ask_set_poll(client->self); /* The client may long have given up. */
    return request->asker.id;
}

static bool publish_may_reply_to(const trp_nats_client_t *client, trp_view_t reply)
{
    return trp_nats_subject_kind(reply) != TRP_NATS_SUBJECT_INVALID && trp_nats_may(client, TRP_NATS_SUBSCRIBE, reply);
}

bool trp_nats_check_reply(trp_nats_client_t *client, trp_view_t reply)
{
    if (!publish_may_reply_to(client, reply)) {
        trp_nats_refuse(client, TRP_NATS_ERROR_REPLY, reply);
        return false;
    }
    return true;
}

/* -ERR names only the subject, so a library would fail its oldest request to that subject, which may have succeeded. A
 * typed client's request therefore gets a reply instead. That goes to this connection alone. */
void trp_nats_refuse_publish(trp_nats_client_t *client, const trp_nats_message_t *message, trp_nats_error_t error,
                             troupe_err_t code, const char *text)
{
    if (!client->modes.is_typed || !publish_may_reply_to(client, message->reply)) {
        if (text == nullptr) {
            trp_nats_refuse(client, error, message->subject);
            return;
        }

        char remark[PUBLISH_TEXT_SIZE];
        (void)trp_text_format(remark, sizeof(remark), ": %s", text);
        trp_nats_refuse_with(client, error, message->subject, remark);
        return;
    }

    if (text == nullptr) {
        text = trp_nats_error_label(error);
    }
    uint8_t room[2 * PUBLISH_TEXT_SIZE];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    publish_add_error(&headers, code, text);

    trp_nats_note_refusal(client, error, message->subject);
    const publish_t publish = {.subject = message->reply, .headers = trp_buf_view(&headers), .body = TRP_NATS_TEXT("")};
    publish_privately(client, &publish);
}

bool trp_nats_may_request(trp_nats_client_t *client, trp_view_t reply)
{
    client->has_requested = true;
    if (client->phase < TRP_NATS_AWAITING || client->is_stopping || trp_nats_reply_is_private(client, reply)) {
        return true;
    }
    if (client->phase == TRP_NATS_AWAITING) {
        return false;
    }

    /* The client is moving, so its request waits until the reply subject has a subscriber on another node. */
    const trp_route_cache_topic_t *topic = publish_resolve(client, reply);
    if (topic == nullptr || topic->targets->node_len > 0 || client->nats->options.link == nullptr) {
        return true;
    }
    if (client->self->dispatcher->now - client->phase_since_ns >= TRP_NATS_MOVE_NS) {
        return true;
    }
    return troupe_hold(client->self, TRP_NATS_RETRY_MS) != TROUPE_OK;
}

/* What a client's message replies to. Both may be NULL. */
typedef struct publish_cause {
    trp_nats_request_t *request; /* The request that the client was given. */
    const troupe_ref_t *asker;   /* The ask that the subject names. */
} publish_cause_t;

static void publish_route(trp_nats_client_t *client, trp_view_t reply, publish_cause_t cause, publish_t *publish)
{
    trp_nats_request_t *answered = cause.request;
    if (answered != nullptr) {
        publish->is_first_reply =
            !answered->is_answered && reply.size == 0 && answered->asker.node == client->nats->options.uid;
        answered->is_answered = true;
        publish->requester = answered->asker.node;
    }

    if (cause.asker != nullptr) {
        publish_tell_asker(client->self->dispatcher, *cause.asker, publish);
        return;
    }

    if (reply.size > 0) {
        publish->sender = publish_open_ask(client, reply, publish->is_private);
    }
    if (publish->is_private && !trp_id_is_ask(publish->sender) && !client->is_stopping) {
        publish_drop(client->self->dispatcher, publish, TROUPE_DROP_OVERLOAD);
        trp_nats_answer(client, reply, TROUPE_EOVERLOAD, nullptr, TRP_NATS_TEXT(""));
        return;
    }

    publish_send(client, publish);
}

static void publish_refuse_ask(trp_nats_client_t *client, publish_cause_t cause, troupe_err_t error, const char *text)
{
    if (!trp_text_is_utf8(text, strlen(text))) {
        text = nullptr;
    }
    (void)troupe_ask_refuse(client->self, *cause.asker, error, text);

    if (cause.request != nullptr) {
        cause.request->is_answered = true;
    }
}

/* Fails an ask with the error that a typed client's reply names. False: it names none. */
static bool publish_fail_ask(trp_nats_client_t *client, publish_cause_t cause, trp_buf_t *headers)
{
    char name[TROUPE_NAME_SIZE_MAX];
    if (trp_nats_headers_take(headers, TRP_NATS_ERROR_HEADER, name, sizeof(name)) == 0) {
        return false;
    }

    troupe_err_t error = TROUPE_EFAILED;
    for (int code = TROUPE_OK + 1; code <= TROUPE_EINTERNAL; code++) {
        if (strcmp(troupe_err_name((troupe_err_t)code), name) == 0) {
            error = (troupe_err_t)code;
        }
    }

    char text[PUBLISH_TEXT_SIZE] = "";
    (void)trp_nats_headers_take(headers, TRP_NATS_ERROR_TEXT_HEADER, text, sizeof(text));
    publish_refuse_ask(client, cause, error, text);
    return true;
}

/* Decodes the packed message if this node's actors take its type as a struct. The caller releases `object`. */
static troupe_err_t publish_make_object(trp_runtime_t *runtime, publish_t *publish)
{
    const trp_type_t *type = trp_types_at(&runtime->types, publish->type.id);
    if (type == nullptr || type->decode == nullptr) {
        return TROUPE_OK;
    }

    publish->object = trp_body_with_headers(runtime->depot, type->id, publish->body, publish->headers);
    if (publish->object == nullptr) {
        return TROUPE_EOVERLOAD;
    }
    return trp_object_from_bytes(runtime, &publish->object);
}

/* Refuses a typed message. If that was a reply, its request fails, since the asker would otherwise wait until its timeout. */
static void publish_refuse_typed(trp_nats_client_t *client, const trp_nats_message_t *message, publish_cause_t cause,
                                 troupe_err_t code, const char *text)
{
    const trp_nats_error_t error = code == TROUPE_EPERM ? TRP_NATS_ERROR_TYPE : TRP_NATS_ERROR_BODY;
    trp_nats_refuse_publish(client, message, error, code, text);

    char reason[PUBLISH_TEXT_SIZE];
    (void)trp_text_format(reason, sizeof(reason), "the reply was refused: %s", text);
    if (cause.asker != nullptr) {
        publish_refuse_ask(client, cause, code, reason);
    } else if (cause.request != nullptr && !cause.request->is_answered) {
        uint8_t room[2 * PUBLISH_TEXT_SIZE];
        trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
        publish_add_error(&headers, code, reason);
        publish_t publish = {.subject = message->subject,
                             .headers = trp_buf_view(&headers),
                             .body = TRP_NATS_TEXT(""),
                             .sender = client->self->id};
        publish_route(client, TRP_NATS_TEXT(""), cause, &publish);
    }
}

/* False: the message has to wait for its type. */
static TRP_NOINLINE bool publish_typed(trp_nats_client_t *client, const trp_nats_message_t *message,
                                       publish_cause_t cause, trp_buf_t *headers, publish_t *publish)
{
    if (cause.asker != nullptr && publish_fail_ask(client, cause, headers)) {
        return true;
    }

    TRP_CLEANUP(trp_nats_typed_fini) trp_nats_typed_t typed = {};
    troupe_err_t err = trp_nats_typed_read(client, message, headers, &typed);
    if (err == TROUPE_EAGAIN) {
        return false;
    }
    if (err != TROUPE_OK) {
        publish_refuse_typed(client, message, cause, err, typed.text);
        return true;
    }

    publish->type = typed.type;
    publish->body = typed.body;
    publish->headers = trp_buf_view(headers);
    err = publish_make_object(client->nats->runtime, publish);
    if (err != TROUPE_OK) {
        publish_refuse_typed(client, message, cause, err, troupe_err_text(err));
        return true;
    }

    publish_route(client, message->reply, cause, publish);
    trp_body_unref(publish->object);
    return true;
}

static bool publish_read_headers(const trp_nats_client_t *client, trp_view_t text, trp_buf_t *headers)
{
    if (text.size == 0 || trp_nats_headers_read(headers, text)) {
        return true;
    }

    /* Malformed headers might name a type, so a typed client cannot send any. */
    return !client->modes.is_typed && trp_nats_headers_keep(headers, text);
}

/* Publishes a message that has headers, is a request, or is a reply. False: it has to wait. */
static TRP_NOINLINE bool publish_convert(trp_nats_client_t *client, const trp_nats_message_t *message,
                                         publish_cause_t cause)
{
    uint8_t room[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    const bool is_private = message->reply.size > 0 && trp_nats_reply_is_private(client, message->reply);

    bool is_fit = publish_read_headers(client, message->headers, &headers);
    if (is_fit && message->reply.size > 0 && !is_private) {
        is_fit = trp_nats_headers_add(&headers, TRP_NATS_TEXT(TRP_NATS_REPLY_HEADER), message->reply);
    }
    if (!is_fit) {
        trp_nats_refuse_publish(client, message, TRP_NATS_ERROR_HEADERS, TROUPE_EINVAL, nullptr);
        return true;
    }

    publish_t publish = {.subject = message->subject,
                         .headers = trp_buf_view(&headers),
                         .body = message->body,
                         .sender = client->self->id,
                         .is_private = is_private};
    if (client->modes.is_typed) {
        return publish_typed(client, message, cause, &headers, &publish);
    }

    publish_route(client, message->reply, cause, &publish);
    return true;
}

/* A reply needs no rule that allows it, but a rule can deny it. */
static bool publish_is_denied(const trp_nats_user_t *user, trp_view_t subject, bool is_reply)
{
    if (is_reply) {
        return trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, subject);
    }
    return !trp_nats_user_may(user, TRP_NATS_PUBLISH, subject);
}

bool trp_nats_publish(trp_nats_client_t *client, const trp_nats_message_t *message)
{
    const trp_view_t subject = message->subject;
    trp_nats_request_t *answered = nullptr;
    if (client->given.len > 0) {
        answered = trp_nats_requests_find(&client->given, subject);
    }

    troupe_ref_t asker;
    const bool is_invented = subject.size == TRP_NATS_INBOX_SIZE && trp_nats_find_asker(client->nats, subject, &asker);
    const bool is_reply = answered != nullptr || is_invented;

    if (subject.size > TROUPE_TOPIC_SIZE_MAX) {
        trp_nats_refuse_publish(client, message, TRP_NATS_ERROR_LONG_SUBJECT, TROUPE_ETOOBIG, nullptr);
    } else if (client->modes.is_pedantic && trp_nats_subject_kind(subject) != TRP_NATS_SUBJECT_LITERAL) {
        trp_nats_refuse(client, TRP_NATS_ERROR_PUBLISH_SUBJECT, TRP_NATS_TEXT(""));
    } else if (client->user != nullptr && publish_is_denied(client->user, subject, is_reply)) {
        trp_nats_refuse_publish(client, message, TRP_NATS_ERROR_PUBLISH, TROUPE_EPERM, nullptr);
    } else if (!is_reply && message->reply.size + message->headers.size == 0) {
        publish_send(client, &(publish_t){.subject = subject, .body = message->body, .sender = client->self->id});
    } else if (message->reply.size > 0 && !trp_nats_may_request(client, message->reply)) {
        return false;
    } else if (message->reply.size == 0 || trp_nats_check_reply(client, message->reply)) {
        const publish_cause_t cause = {.request = answered, .asker = is_invented ? &asker : nullptr};
        return publish_convert(client, message, cause);
    }

    return true;
}
