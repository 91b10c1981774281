/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* JetStream's replies, statuses and deliveries. */

#include "nats/jetstream/js_reply.h"

#include <inttypes.h>

#include "base/json_writer.h"
#include "base/text.h"
#include "durable/client.h"

#define REPLY_SIZE_MAX 8192u
#define REPLY_VERSION "NATS/1.0"
#define REPLY_OWN_HEADERS_SIZE 1024u

/* ---- JSON ------------------------------------------------------------------------------------ */

typedef struct reply_writer {
    trp_json_t json;
    trp_buf_t out;
    uint8_t room[REPLY_SIZE_MAX];
} reply_writer_t;

static trp_json_t *reply_begin(reply_writer_t *writer)
{
    writer->out = trp_buf_fixed(writer->room, sizeof(writer->room));
    trp_json_init(&writer->json, &writer->out);
    trp_json_object_begin(&writer->json, NULL);
    return &writer->json;
}

static trp_view_t reply_end(reply_writer_t *writer)
{
    trp_json_object_end(&writer->json);
    return trp_buf_view(&writer->out);
}

/* Writes members with one value. `keys` ends with NULL. */
static void reply_fill(trp_json_t *json, const char *value, const char *const *keys)
{
    for (; *keys != NULL; keys++) {
        trp_json_raw(json, *keys, trp_view_from_string(value));
    }
}

/* JetStream's values of `err_code`. */
enum {
    REPLY_BAD_REQUEST = 10003,
    REPLY_UNAVAILABLE = 10008,
    REPLY_NO_CONSUMER = 10014,
    REPLY_WRONG_STREAM = 10060,
};

static void reply_fail(trp_nats_client_t *client, trp_view_t reply, troupe_err_t error,
                       uint32_t code, const char *text)
{
    reply_writer_t writer;
    trp_json_t *json = reply_begin(&writer);
    trp_json_object_begin(json, "error");
    trp_json_raw(json, "code", trp_view_from_string(trp_nats_status_of(error)));
    trp_json_u64(json, "err_code", code);
    trp_json_text(json, "description",
                  text != NULL && text[0] != '\0' ? text : troupe_err_text(error));
    trp_json_object_end(json);
    trp_nats_answer(client, reply, error, text, reply_end(&writer));
}

void trp_js_reply_error(trp_nats_client_t *client, trp_view_t reply, troupe_err_t error,
                        const char *text)
{
    uint32_t code = REPLY_UNAVAILABLE;
    if (error == TROUPE_ENOENT) {
        code = REPLY_NO_CONSUMER;
    } else if (error == TROUPE_EINVAL || error == TROUPE_ETOOBIG || error == TROUPE_EPERM) {
        code = REPLY_BAD_REQUEST;
    }
    reply_fail(client, reply, error, code, text);
}

void trp_js_reply_wrong_stream(trp_nats_client_t *client, trp_view_t reply)
{
    reply_fail(client, reply, TROUPE_EINVAL, REPLY_WRONG_STREAM,
               "Nats-Expected-Stream names another stream");
}

static trp_view_t reply_subject_of(const char *topic, char room[TRP_JS_SUBJECT_SIZE])
{
    return trp_view_make(room, (size_t)(stpcpy(stpcpy(room, TRP_JS_APPEND), topic) - room));
}

static void reply_write_stream(trp_json_t *json, const trp_js_names_t *names)
{
    char subject[TRP_JS_SUBJECT_SIZE];
    (void)reply_subject_of(names->topic, subject);
    trp_json_object_begin(json, "config");
    trp_json_text(json, "name", names->stream);
    trp_json_array_begin(json, "subjects");
    trp_json_text(json, NULL, subject);
    trp_json_array_end(json);
    trp_json_text(json, "retention", "limits");
    trp_json_text(json, "storage", "file");
    trp_json_text(json, "discard", "old");
    trp_json_u64(json, "num_replicas", 1);
    trp_json_object_end(json);
    trp_json_object_begin(json, "state");
    reply_fill(
        json, "0",
        (const char *[]){"messages", "bytes", "first_seq", "last_seq", "consumer_count", NULL});
    trp_json_object_end(json);
}

void trp_js_reply_at_once(trp_nats_client_t *client, trp_view_t reply,
                          const trp_js_request_t *request)
{
    reply_writer_t writer;
    trp_json_t *json = reply_begin(&writer);
    if (request->call == TRP_JS_STREAM_CREATE) {
        reply_write_stream(json, &request->names);
    } else if (request->call == TRP_JS_STREAM_NAMES) {
        trp_json_u64(json, "total", request->names.stream[0] != '\0');
        trp_json_u64(json, "offset", 0);
        trp_json_u64(json, "limit", 1);
        trp_json_array_begin(json, "streams");
        if (request->names.stream[0] != '\0') {
            trp_json_text(json, NULL, request->names.stream);
        }
        trp_json_array_end(json);
    } else {
        reply_fill(json, "0", (const char *[]){"memory", "storage", "streams", "consumers", NULL});
        trp_json_raw(json, "api", TRP_NATS_TEXT("{\"total\":0,\"errors\":0}"));
        trp_json_object_begin(json, "limits");
        reply_fill(
            json, "-1",
            (const char *[]){"max_memory", "max_storage", "max_streams", "max_consumers", NULL});
        trp_json_object_end(json);
    }
    trp_nats_answer(client, reply, TROUPE_OK, NULL, reply_end(&writer));
}

void trp_js_reply_stored(trp_nats_client_t *client, trp_view_t reply, const char *topic,
                         uint64_t seq, bool is_duplicate)
{
    char stream[TRP_JS_NAME_SIZE];
    reply_writer_t writer;
    trp_json_t *json = reply_begin(&writer);
    trp_js_stream_of(topic, stream);
    trp_json_u64(json, "seq", seq);
    trp_json_text(json, "stream", stream);
    trp_json_bool(json, "duplicate", is_duplicate);
    trp_nats_answer(client, reply, TROUPE_OK, NULL, reply_end(&writer));
}

static void reply_write_position(trp_json_t *json, const char *key, uint64_t seq)
{
    trp_json_object_begin(json, key);
    trp_json_u64(json, "consumer_seq", seq);
    trp_json_u64(json, "stream_seq", seq);
    trp_json_object_end(json);
}

/* The numbers in a consumer's item. Its description follows them. */
enum {
    NEXT_SEQ,
    LAG,
    HELD,
    FAILED,
    WAITING,
    WINDOW,
    TIMEOUT_MS,
    TRIES,
    BACKOFF_MS,
    STATED_WINDOW,
    STATED_NS,
    STATED_WAITING,
    NUMBERS_LEN
};

void trp_js_reply_consumer(trp_nats_client_t *client, trp_view_t reply, const trp_js_names_t *names,
                           const trp_durable_frame_t *answer)
{
    uint64_t numbers[NUMBERS_LEN];
    trp_view_t items = answer->items;
    trp_durable_entry_t item = {0};
    (void)trp_durable_take_entry(&items, &item);
    for (size_t i = 0; i < NUMBERS_LEN; i++) {
        if (trp_view_take_varint(&item.body, &numbers[i]) != TROUPE_OK) {
            trp_js_reply_error(client, reply, TROUPE_EPROTOCOL, NULL);
            return;
        }
    }
    const uint64_t start_seq = item.origin_seq;
    const uint64_t undelivered = numbers[LAG] - item.seq;
    /* Libraries refuse a consumer whose settings differ from those that they have stated. A C worker may have changed
     * the options since. */
    const bool is_window_stated =
        trp_min(numbers[STATED_WINDOW], TROUPE_CONSUMER_WINDOW_MAX) == numbers[WINDOW];
    const bool is_timeout_stated =
        (numbers[STATED_NS] + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS == numbers[TIMEOUT_MS];
    reply_writer_t writer;
    trp_json_t *json = reply_begin(&writer);
    trp_json_text(json, "stream_name", names->stream);
    trp_json_text(json, "name", names->consumer);
    trp_json_object_begin(json, "config");
    trp_json_text(json, "durable_name", names->consumer);
    trp_json_text(json, "name", names->consumer);
    if (start_seq == 0 || start_seq == TROUPE_DURABLE_END) {
        trp_json_text(json, "deliver_policy", start_seq == 0 ? "all" : "new");
    } else {
        trp_json_text(json, "deliver_policy", "by_start_sequence");
        trp_json_u64(json, "opt_start_seq", start_seq);
    }
    trp_json_text(json, "ack_policy", "explicit");
    trp_json_text(json, "replay_policy", "instant");
    trp_json_u64(json, "ack_wait",
                 is_timeout_stated ? numbers[STATED_NS] : numbers[TIMEOUT_MS] * TRP_NS_PER_MS);
    if (numbers[TRIES] == TROUPE_CONSUMER_TRIES_UNLIMITED) {
        trp_json_raw(json, "max_deliver", TRP_NATS_TEXT("-1"));
    } else {
        trp_json_u64(json, "max_deliver", numbers[TRIES]);
    }
    trp_json_u64(json, "max_ack_pending", numbers[is_window_stated ? STATED_WINDOW : WINDOW]);
    if (numbers[STATED_WAITING] != 0) {
        trp_json_u64(json, "max_waiting", numbers[STATED_WAITING]);
    }
    if (item.body.size > 0 && item.body.size < TRP_DURABLE_DESCRIPTION_SIZE) {
        char text[TRP_DURABLE_DESCRIPTION_SIZE] = "";
        trp_json_text(json, "description", memcpy(text, item.body.data, item.body.size));
    }
    trp_json_u64(json, "num_replicas", 1);
    trp_json_object_end(json);
    reply_write_position(json, "delivered", answer->seq - undelivered);
    reply_write_position(json, "ack_floor", numbers[NEXT_SEQ] - 1);
    trp_json_u64(json, "num_ack_pending", item.seq);
    trp_json_u64(json, "num_redelivered", numbers[FAILED]);
    trp_json_u64(json, "num_waiting", numbers[WAITING]);
    trp_json_u64(json, "num_pending", undelivered);
    trp_nats_answer(client, reply, TROUPE_OK, NULL, reply_end(&writer));
}

/* ---- pulls ----------------------------------------------------------------------------------- */

void trp_js_reply_status(trp_nats_client_t *client, trp_view_t reply, const char *status,
                         uint64_t unsent)
{
    char text[2 * TRP_JS_PROBLEM_SIZE];
    size_t size = trp_text_format(text, sizeof(text), REPLY_VERSION " %s\r\n", status);
    if (unsent > 0) {
        size += trp_text_format(text + size, sizeof(text) - size,
                                "Nats-Pending-Messages: %" PRIu64 "\r\nNats-Pending-Bytes: 0\r\n",
                                unsent);
    }
    size += trp_text_copy(text + size, sizeof(text) - size, "\r\n");
    const trp_nats_message_t message = {
        .subject = reply, .headers = trp_view_make(text, client->modes.has_headers ? size : 0)};
    (void)trp_nats_deliver_reply(client, &message);
}

typedef struct reply_delivery {
    trp_nats_client_t *client;
    trp_nats_subscription_t *subscription;
    trp_nats_message_t message;
    trp_durable_extras_t extras;
} reply_delivery_t;

/* Leaves out a header that the protocol cannot carry. Withholding the entry instead would stop its consumer. */
static void reply_add_header(trp_buf_t *out, trp_view_t name, trp_view_t value)
{
    if (trp_nats_header_is_valid(name, value) &&
        name.size + value.size + strlen(": \r\n\r\n") <= out->capacity - out->size) {
        uint8_t *at = trp_nats_put(trp_nats_put(out->data + out->size, name), TRP_NATS_TEXT(": "));
        out->size =
            (size_t)(trp_nats_put(trp_nats_put(at, value), TRP_NATS_TEXT("\r\n")) - out->data);
    }
}

static troupe_err_t reply_send_entry(const troupe_entry_t *entry, void *context)
{
    const reply_delivery_t *delivery = context;
    trp_nats_message_t message = delivery->message;
    uint8_t room[TRP_NATS_HEADERS_SIZE_MAX + REPLY_OWN_HEADERS_SIZE];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    trp_buf_t json = {0};
    (void)!trp_buf_append_string(&headers, REPLY_VERSION "\r\n");
    const size_t empty_size = headers.size;
    if (entry->message.type.id == 0 ||
        !trp_nats_body_of(delivery->client, &entry->message, &json, &message.body)) {
        message.body = trp_durable_view(entry->bytes);
        reply_add_header(&headers, TRP_NATS_TEXT("Troupe-Type"),
                         trp_durable_view(entry->type_name));
    }
    if (entry->missed > 0) {
        char number[sizeof("18446744073709551615")];
        trp_text_format(number, sizeof(number), "%" PRIu64, entry->missed);
        reply_add_header(&headers, TRP_NATS_TEXT("Troupe-Missed"), trp_view_from_string(number));
    }
    if (delivery->extras.id.size > 0) {
        reply_add_header(&headers, TRP_NATS_TEXT("Nats-Msg-Id"), delivery->extras.id);
    }
    for (trp_view_t in = delivery->extras.headers, name, value;
         trp_view_take_block(&in, in.size, &name) == TROUPE_OK &&
         trp_view_take_block(&in, in.size, &value) == TROUPE_OK;) {
        reply_add_header(&headers, name, value);
    }
    if (headers.size > empty_size && delivery->client->modes.has_headers) {
        (void)!trp_buf_append_string(&headers, "\r\n");
        message.headers = trp_buf_view(&headers);
    }
    const bool is_sent = trp_nats_deliver_to(delivery->client, delivery->subscription, &message);
    trp_buf_fini(&json);
    return is_sent ? TROUPE_OK : TROUPE_EOVERLOAD;
}

bool trp_js_reply_entry(trp_nats_client_t *client, trp_nats_subscription_t *subscription,
                        const trp_js_names_t *names, const trp_durable_frame_t *answer,
                        const trp_durable_entry_t *entry)
{
    char subject[TRP_JS_SUBJECT_SIZE];
    char reply[TRP_JS_SUBJECT_SIZE];
    trp_durable_entry_t inner = *entry;
    reply_delivery_t delivery = {client,
                                 subscription,
                                 {.subject = reply_subject_of(names->topic, subject),
                                  .reply = trp_js_ack_subject(names, answer, entry, reply)},
                                 trp_durable_unwrap(&inner)};
    trp_durable_delivery_t decoding = {.fn = reply_send_entry, .context = &delivery};
    troupe_err_t result = TROUPE_OK;
    return trp_durable_deliver(client->nats->options.node, entry, &decoding, &result) ==
               TROUPE_OK &&
           result == TROUPE_OK;
}
