/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads JetStream's requests. A setting that Troupe cannot honor is refused, and never ignored. */

#include "nats/jetstream/js_request.h"

#include <inttypes.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/text.h"

constexpr size_t REQUEST_BODY_SIZE_MAX = 4096;
constexpr uint32_t REQUEST_DEPTH_MAX = 8;
constexpr size_t REQUEST_SHOWN_SIZE = 64; /* A problem quotes this much of the client's text. */
constexpr uint64_t REQUEST_NS_MAX = UINT32_MAX * TRP_NS_PER_MS;

typedef struct request_parser {
    trp_js_request_t *request;
    bool has_name; /* The body has `durable_name`, or `subject` for a list. */
    bool starts_at_end;
    bool starts_at_seq;
} request_parser_t;

/* Takes one member of an object, whose value is JSON text. False: the member is refused. */
typedef bool (*request_setting_fn)(request_parser_t *parser, trp_view_t name, trp_view_t value);

/* Keeps the first problem, and returns false. */
static bool request_refuse(trp_js_request_t *request, const char *before, trp_view_t name, const char *after)
{
    if (request->problem[0] == '\0') {
        trp_text_format(request->problem, sizeof(request->problem), "%s%.*s%s", before,
                        (int)trp_min(name.size, REQUEST_SHOWN_SIZE), (const char *)name.data, after);
    }

    for (char *at = request->problem; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~') {
            *at = '?';
        }
    }
    return false;
}

/* ---- names ----------------------------------------------------------------------------------- */

static bool request_is(trp_view_t text, const char *word)
{
    return trp_view_equal_string(text, word);
}

static bool request_skip(trp_view_t *text, const char *prefix)
{
    const size_t size = strlen(prefix);
    if (!trp_nats_has_prefix(*text, trp_view_make(prefix, size))) {
        return false;
    }
    *text = trp_view_make(text->data + size, text->size - size);
    return true;
}

/* Takes the text up to the next dot, and that dot. */
static trp_view_t request_token(trp_view_t *rest)
{
    const uint8_t *dot = memchr(rest->data, '.', rest->size);
    if (dot == nullptr) {
        const trp_view_t last = *rest;
        *rest = trp_view_make(rest->data + rest->size, 0);
        return last;
    }

    const trp_view_t token = {.data = rest->data, .size = (size_t)(dot - rest->data)};
    *rest = trp_view_make(dot + 1, rest->size - token.size - 1);
    return token;
}

static void request_replace(const char *name, char from, char to, char out[TRP_JS_NAME_SIZE])
{
    (void)trp_text_copy(out, TRP_JS_NAME_SIZE, name);
    for (char *at = strchr(out, from); at != nullptr; at = strchr(at, from)) {
        *at = to;
    }
}

void trp_js_stream_of(const char *topic, char ret_stream[TRP_JS_NAME_SIZE])
{
    request_replace(topic, '.', '~', ret_stream);
}

/* `out` is zeroed. */
static bool request_copy_name(trp_view_t name, char out[TRP_JS_NAME_SIZE])
{
    if (name.size == 0 || name.size >= TRP_JS_NAME_SIZE || !trp_text_is_utf8(name.data, name.size)) {
        return false;
    }
    memcpy(out, name.data, name.size);
    return true;
}

bool trp_js_name_topic(trp_view_t topic, trp_js_names_t *names)
{
    if (trp_nats_subject_kind(topic) != TRP_NATS_SUBJECT_LITERAL || memchr(topic.data, '~', topic.size) != nullptr ||
        !request_copy_name(topic, names->topic)) {
        return false;
    }
    trp_js_stream_of(names->topic, names->stream);
    return true;
}

trp_view_t trp_js_subject_of(const char *topic, char room[TRP_JS_SUBJECT_SIZE])
{
    return trp_view_make(room, (size_t)(stpcpy(stpcpy(room, TRP_JS_APPEND), topic) - room));
}

static bool request_take_names(trp_js_request_t *request, trp_view_t *rest)
{
    trp_js_names_t *names = &request->names;
    const trp_view_t stream = request_token(rest);
    (void)request_copy_name(stream, names->stream);
    request_replace(names->stream, '~', '.', names->topic);

    if (trp_nats_subject_kind(trp_view_from_string(names->topic)) != TRP_NATS_SUBJECT_LITERAL) {
        return request_refuse(request, "the stream name '", stream, "' is invalid");
    }
    if (request->call >= TRP_JS_CONSUMER_INFO && !request_copy_name(request_token(rest), names->consumer)) {
        return request_refuse(request, "a consumer needs a ", TRP_NATS_TEXT("durable_name"), " of at most 255 bytes");
    }
    return true;
}

/* ---- values ---------------------------------------------------------------------------------- */

static trp_json_reader_t request_reader(trp_view_t text)
{
    return (trp_json_reader_t){.at = (const char *)text.data, .end = (const char *)text.data + text.size};
}

/* Libraries send such values for the settings that a program has left out. */
static bool request_is_empty(trp_view_t value)
{
    static const char *const empties[] = {"0", "false", "null", "\"\"", "[]", "{}"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(empties); i++) {
        if (request_is(value, empties[i])) {
            return true;
        }
    }
    return false;
}

/* Empty if no string comes next. */
static trp_view_t request_string(trp_json_reader_t *json, char room[REQUEST_BODY_SIZE_MAX])
{
    trp_json_string_t string;
    if (!trp_json_take_string(json, &string)) {
        return trp_view_make(room, 0);
    }
    return trp_view_make(room, trp_json_unescape(&string, room));
}

/* Whether the value is the string of these two parts, or a list of only that string. */
static bool request_says(trp_view_t value, const char *prefix, const char *rest)
{
    char room[REQUEST_BODY_SIZE_MAX];
    trp_json_reader_t json = request_reader(value);
    const bool is_list = trp_json_take(&json, '[');
    trp_view_t text = request_string(&json, room);
    if (!request_skip(&text, prefix) || !request_is(text, rest)) {
        return false;
    }
    return !is_list || trp_json_take(&json, ']');
}

static bool request_number(trp_view_t text, uint64_t max, uint64_t *ret_number)
{
    char digits[sizeof("18446744073709551615")] = "";
    if (text.size < sizeof(digits)) {
        trp_copy(digits, text.data, text.size);
    }
    return trp_text_parse_u64(digits, max, ret_number) == TROUPE_OK;
}

/* Reads nanoseconds, which JavaScript may write with a fraction, and rounds them up. */
static bool request_duration(trp_view_t value, uint64_t *ret_ms)
{
    uint64_t ns = 0;
    uint64_t fraction = 0;
    if (!request_number(request_token(&value), REQUEST_NS_MAX, &ns) ||
        (value.size > 0 && !request_number(value, UINT64_MAX, &fraction))) {
        return false;
    }

    *ret_ms = (ns + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS;
    return true;
}

/* Whether the text is exactly one JSON value, within the bounds. */
static bool request_is_json(trp_view_t text)
{
    if (text.size > REQUEST_BODY_SIZE_MAX || !trp_text_is_utf8(text.data, text.size)) {
        return false;
    }

    trp_json_reader_t json = request_reader(text);
    return trp_json_skip(&json, REQUEST_DEPTH_MAX) && trp_json_peek(&json) == 0 && json.at == json.end;
}

static bool request_object(request_parser_t *parser, trp_view_t text, request_setting_fn take)
{
    if (text.size == 0) {
        return true;
    }

    trp_json_reader_t json = request_reader(text);
    if (!request_is_json(text) || !trp_json_take(&json, '{')) {
        return request_refuse(parser->request, "expected a JSON object of at most 4 KiB", TRP_NATS_TEXT(""), "");
    }

    trp_json_string_t key;
    while (trp_json_take_string(&json, &key) && trp_json_take(&json, ':')) {
        (void)trp_json_peek(&json);
        const char *start = json.at;
        (void)trp_json_skip(&json, REQUEST_DEPTH_MAX);
        const trp_view_t value = trp_view_make(start, (size_t)(json.at - start));

        if (!request_is_empty(value) && !take(parser, trp_durable_view(key.raw), value)) {
            return request_refuse(parser->request, "Troupe does not support the setting ",
                                  trp_view_make(key.raw.data - 1, (size_t)(json.at - key.raw.data) + 1), "");
        }
        (void)trp_json_take(&json, ',');
    }

    return true;
}

/* ---- settings -------------------------------------------------------------------------------- */

/* Takes the settings that describe what Troupe does anyway. */
static bool request_fixed_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    static const struct {
        trp_js_call_t call;
        char name[24];
        char value[12];
    } settings[] = {
        {TRP_JS_STREAM_CREATE, "retention", "\"limits\""},
        {TRP_JS_STREAM_CREATE, "storage", "\"file\""},
        {TRP_JS_STREAM_CREATE, "discard", "\"old\""},
        {TRP_JS_STREAM_CREATE, "compression", "\"none\""},
        {TRP_JS_STREAM_CREATE, "num_replicas", "1"},
        {TRP_JS_STREAM_CREATE, "max_consumers", "-1"},
        {TRP_JS_STREAM_CREATE, "max_msgs", "-1"},
        {TRP_JS_STREAM_CREATE, "max_bytes", "-1"},
        {TRP_JS_STREAM_CREATE, "max_msg_size", "-1"},
        {TRP_JS_STREAM_CREATE, "max_msgs_per_subject", "-1"},
        {TRP_JS_STREAM_INFO, "deleted_details", "true"},
        {TRP_JS_CONSUMER_CREATE, "action", "\"create\""},
        {TRP_JS_CONSUMER_CREATE, "action", "\"update\""},
        {TRP_JS_CONSUMER_CREATE, "ack_policy", "\"explicit\""},
        {TRP_JS_CONSUMER_CREATE, "replay_policy", "\"instant\""},
        {TRP_JS_CONSUMER_CREATE, "num_replicas", "1"},
    };

    trp_js_call_t call = parser->request->call;
    if (call == TRP_JS_STREAM_UPDATE) {
        call = TRP_JS_STREAM_CREATE;
    }

    for (size_t i = 0; i < TRP_ARRAY_LEN(settings); i++) {
        if (settings[i].call == call && request_is(name, settings[i].name) && request_is(value, settings[i].value)) {
            return true;
        }
    }
    return false;
}

static bool request_list_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    char room[REQUEST_BODY_SIZE_MAX];
    trp_js_request_t *request = parser->request;
    trp_json_reader_t json = request_reader(value);
    trp_view_t subject = request_string(&json, room);
    const trp_nats_subject_kind_t kind = trp_nats_subject_kind(subject);

    if (request_is(name, "offset")) {
        return request_number(value, INT64_MAX, &request->offset);
    }
    if (parser->has_name || !request_is(name, "subject") || kind == TRP_NATS_SUBJECT_INVALID) {
        return false;
    }

    parser->has_name = true;
    request->is_lookup = request->call == TRP_JS_STREAM_NAMES && kind == TRP_NATS_SUBJECT_LITERAL;
    if (request->is_lookup && request_skip(&subject, TRP_JS_APPEND)) {
        (void)trp_js_name_topic(subject, &request->names);
    } else if (subject.size < sizeof(request->filter)) {
        memcpy(request->filter, subject.data, subject.size);
    }

    return request->is_lookup || request->filter[0] != '\0';
}

/* Libraries update a stream with the settings that they have read, so an update may repeat the topic's limits. */
static bool request_stream_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    trp_js_request_t *request = parser->request;
    const bool is_update = request->call == TRP_JS_STREAM_UPDATE;
    uint64_t window_ns = 0;
    if (request_is(name, "subjects")) {
        if (!request_says(value, TRP_JS_APPEND, request->names.topic)) {
            return request_refuse(request, "the setting \"subjects\" must be [\"" TRP_JS_APPEND,
                                  trp_view_from_string(request->names.topic), "\"]");
        }
        return true;
    }

    if (request_is(name, "duplicate_window")) {
        return request_number(value, INT64_MAX, &window_ns) && window_ns == trp_clock_from_ms(TRP_DURABLE_ID_AGE_MS);
    }
    if (is_update && request_is(name, "max_age")) {
        return request_number(value, INT64_MAX, &request->limits.age_ns);
    }
    if (is_update && request_is(name, "max_bytes") && !request_is(value, "-1")) {
        return request_number(value, INT64_MAX, &request->limits.size);
    }

    if (request_is(name, "name")) {
        return request_says(value, "", request->names.stream);
    }
    return request_fixed_setting(parser, name, value);
}

static bool request_description(trp_js_request_t *request, trp_view_t value)
{
    char room[REQUEST_BODY_SIZE_MAX];
    trp_json_reader_t json = request_reader(value);
    const trp_view_t text = request_string(&json, room);
    if (text.size == 0 || text.size >= sizeof(request->description)) {
        return request_refuse(request, "a ", TRP_NATS_TEXT("description"), " must be a text of at most 511 bytes");
    }

    memcpy(request->description, text.data, text.size);
    request->description[text.size] = '\0';
    return true;
}

static bool request_consumer_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    trp_js_request_t *request = parser->request;
    if (request_is(name, "durable_name") || request_is(name, "name")) {
        if (request_is(name, "durable_name")) {
            parser->has_name = true;
        }
        return request_says(value, "", request->names.consumer);
    }

    if (request_is(name, "filter_subject")) {
        return request_says(value, TRP_JS_APPEND, request->names.topic);
    }

    if (request_is(name, "deliver_policy")) {
        parser->starts_at_end = request_is(value, "\"new\"");
        parser->starts_at_seq = request_is(value, "\"by_start_sequence\"");
        return parser->starts_at_end || parser->starts_at_seq || request_is(value, "\"all\"");
    }

    if (request_is(name, "opt_start_seq")) {
        return request_number(value, INT64_MAX, &request->start_seq);
    }

    if (request_is(name, "max_ack_pending")) { /* Go's library asks for 65,536 by itself. */
        uint64_t len = UINT64_MAX;
        const bool is_good = request_is(value, "-1") || request_number(value, INT64_MAX, &len);
        request->window = trp_min(len, TROUPE_CONSUMER_WINDOW_MAX);
        request->stated_window = len != UINT64_MAX ? len : 0;
        return is_good;
    }

    if (request_is(name, "max_deliver")) {
        request->tries_max = TROUPE_CONSUMER_TRIES_UNLIMITED;
        return request_is(value, "-1") || request_number(value, INT32_MAX, &request->tries_max);
    }

    if (request_is(name, "max_waiting")) {
        return request_number(value, INT32_MAX, &request->stated_waiting);
    }
    if (request_is(name, "description")) {
        return request_description(request, value);
    }
    if (request_is(name, "ack_wait")) {
        return request_duration(value, &request->ack_timeout_ms) &&
               request_number(request_token(&value), REQUEST_NS_MAX, &request->stated_timeout_ns);
    }

    return request_fixed_setting(parser, name, value);
}

static bool request_create_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    if (request_is(name, "stream_name")) {
        return request_says(value, "", parser->request->names.stream);
    }
    if (request_is(name, "config")) {
        return request_object(parser, value, request_consumer_setting);
    }
    return request_fixed_setting(parser, name, value);
}

/* A push consumer often has other unsupported settings, or no name. This check runs first, so the error names the cause. */
static bool request_check_push(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    if (request_is(name, "config")) {
        return request_object(parser, value, request_check_push);
    }
    if (request_is(name, "deliver_subject")) {
        return request_refuse(parser->request, "Troupe has no push consumers (", name,
                              "); use a durable pull consumer");
    }
    return true;
}

static bool request_pull_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    trp_js_request_t *request = parser->request;
    if (request_is(name, "no_wait")) {
        request->is_no_wait = true;
        return request_is(value, "true");
    }

    if (request_is(name, "batch")) {
        return request_number(value, INT64_MAX, &request->batch);
    }
    if (request_is(name, "expires")) {
        return request_duration(value, &request->expires_ms);
    }
    if (request_is(name, "idle_heartbeat")) {
        return request_duration(value, &request->heartbeat_ms);
    }
    return false;
}

static bool request_nak_setting(request_parser_t *parser, trp_view_t name, trp_view_t value)
{
    return request_is(name, "delay") && request_duration(value, &parser->request->settlement.delay_ms);
}

/* ---- calls ----------------------------------------------------------------------------------- */

/* `filter` is the rest of the subject, and may be empty. */
static bool request_create(request_parser_t *parser, trp_view_t filter, trp_view_t body)
{
    trp_js_request_t *request = parser->request;
    if (!request_object(parser, body, request_create_setting)) {
        return false;
    }
    if (filter.size > 0 && !(request_skip(&filter, TRP_JS_APPEND) && request_is(filter, request->names.topic))) {
        return request_refuse(request, "Troupe does not support the filter_subject ", filter, "");
    }
    if (parser->starts_at_seq != (request->start_seq != 0)) {
        return request_refuse(request, "", TRP_NATS_TEXT("opt_start_seq"),
                              " and the deliver_policy by_start_sequence need each other");
    }

    if (parser->starts_at_end) {
        request->start_seq = TROUPE_DURABLE_END;
    }

    if (!parser->has_name) {
        return request_refuse(request, "a consumer needs a ", TRP_NATS_TEXT("durable_name"), "");
    }
    return true;
}

/* This is JetStream's form of 12 tokens. The lease takes the places of the account's hash and of the random token. */
trp_view_t trp_js_ack_subject(const trp_js_names_t *names, const trp_durable_pulled_t *answer,
                              const trp_durable_entry_t *entry, char room[TRP_JS_SUBJECT_SIZE])
{
    const size_t size = trp_text_format(
        room, TRP_JS_SUBJECT_SIZE,
        "$JS.ACK._.%" PRIu64 ".%s.%s.%" PRIu64 ".%" PRIu64 ".%" PRIu64 ".%" PRIu64 "000000.%" PRIu64 ".%" PRIu64,
        answer->generation, names->stream, names->consumer, entry->failures + 1, entry->seq, entry->seq, entry->time_ms,
        answer->undelivered_len, answer->lease_id);
    return trp_view_make(room, size);
}

static bool request_ack(request_parser_t *parser, trp_view_t rest, trp_view_t body)
{
    enum { DELIVERIES, SEQ, CONSUMER_SEQ, TIME, PENDING, TOKENS_LEN };
    trp_js_request_t *request = parser->request;
    trp_durable_settlement_t *settlement = &request->settlement;
    const bool has_names = request_skip(&rest, "_.") &&
                           request_number(request_token(&rest), UINT64_MAX, &settlement->lease.generation) &&
                           request_take_names(request, &rest);

    trp_view_t tokens[TOKENS_LEN];
    for (size_t i = 0; i < TOKENS_LEN; i++) {
        tokens[i] = request_token(&rest);
    }

    if (!has_names || !request_number(tokens[SEQ], INT64_MAX, &settlement->lease.seq) ||
        !request_number(rest, UINT64_MAX, &settlement->lease.id)) {
        return request_refuse(request, "the subject belongs to no delivery", TRP_NATS_TEXT(""), "");
    }

    if (body.size == 0 || request_is(body, "+ACK") || request_is(body, "+OK")) {
        settlement->verdict = TROUPE_LEASE_DONE;
    } else if (request_is(body, "+WPI")) {
        settlement->verdict = TROUPE_LEASE_WORKING;
    } else if (request_is(body, "+TERM") || request_skip(&body, "+TERM ")) {
        settlement->verdict = TROUPE_LEASE_GIVE_UP;
    } else if (request_skip(&body, "-NAK")) {
        if (body.size > 0 && memchr(body.data, '{', body.size) == nullptr) {
            return request_refuse(request, "write the delay", body, " as {\"delay\": NANOSECONDS}");
        }
        settlement->verdict = TROUPE_LEASE_RETRY;
        return request_object(parser, body, request_nak_setting);
    }

    if (settlement->verdict == 0) {
        return request_refuse(request, "Troupe does not support the acknowledgement ", body, "");
    }
    return true;
}

static trp_js_call_t request_take_call(trp_view_t *subject)
{
    static const struct {
        char prefix[36];
        trp_js_call_t call;
    } calls[] = {
        {"$JS.ACK.", TRP_JS_ACK},
        {"$JS.API.CONSUMER.MSG.NEXT.", TRP_JS_NEXT},
        {"$JS.API.CONSUMER.INFO.", TRP_JS_CONSUMER_INFO},
        {"$JS.API.CONSUMER.CREATE.", TRP_JS_CONSUMER_CREATE},
        {"$JS.API.CONSUMER.DURABLE.CREATE.", TRP_JS_CONSUMER_CREATE},
        {"$JS.API.CONSUMER.DELETE.", TRP_JS_CONSUMER_DELETE},
        {"$JS.API.STREAM.CREATE.", TRP_JS_STREAM_CREATE},
        {"$JS.API.STREAM.UPDATE.", TRP_JS_STREAM_UPDATE},
        {"$JS.API.STREAM.INFO.", TRP_JS_STREAM_INFO},
        {"$JS.API.STREAM.LIST", TRP_JS_STREAM_LIST},
        {"$JS.API.STREAM.NAMES", TRP_JS_STREAM_NAMES},
        {"$JS.API.INFO", TRP_JS_INFO},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(calls); i++) {
        if (request_skip(subject, calls[i].prefix)) {
            return calls[i].call;
        }
    }
    return TRP_JS_UNKNOWN;
}

bool trp_js_request_parse(trp_view_t subject, trp_view_t body, trp_js_request_t *request)
{
    request_parser_t parser = {.request = request};
    trp_view_t rest = subject;
    *request = (trp_js_request_t){.call = request_take_call(&rest)};
    const trp_js_call_t call = request->call;

    if (trp_nats_subject_kind(subject) != TRP_NATS_SUBJECT_LITERAL) {
        return request_refuse(request,
                              "Troupe supports no wildcard or empty token in a name or a filter_subject: ", rest, "");
    }
    if (call == TRP_JS_ACK) {
        return request_ack(&parser, rest, body);
    }
    if (call == TRP_JS_CONSUMER_CREATE && !request_object(&parser, body, request_check_push)) {
        return false;
    }

    if (call >= TRP_JS_STREAM_CREATE && !request_take_names(request, &rest)) {
        return false;
    }
    if (call == TRP_JS_CONSUMER_CREATE) {
        return request_create(&parser, rest, body);
    }
    if (call == TRP_JS_UNKNOWN || rest.size > 0) {
        return request_refuse(request, "Troupe does not support the call ", subject, "");
    }

    if (call == TRP_JS_NEXT) {
        return request_number(body, INT64_MAX, &request->batch) || request_object(&parser, body, request_pull_setting);
    }
    if (call == TRP_JS_STREAM_NAMES || call == TRP_JS_STREAM_LIST) {
        return request_object(&parser, body, request_list_setting);
    }
    if (call == TRP_JS_STREAM_CREATE || call == TRP_JS_STREAM_UPDATE) {
        return request_object(&parser, body, request_stream_setting);
    }
    return request_object(&parser, body, request_fixed_setting);
}

/* ---- js rights ------------------------------------------------------------------------------- */

static bool rights_may_use_consumer(const trp_nats_user_t *user, trp_nats_action_t action, const trp_js_names_t *names)
{
    char both[TRP_JS_SUBJECT_SIZE];
    trp_text_format(both, sizeof(both), "%s.%s", names->topic, names->consumer);
    return trp_nats_user_may(user, action, trp_view_from_string(both)) &&
           !trp_nats_user_is_denied(user, action, trp_view_from_string(names->topic));
}

/* The user must be allowed to append to the topic, or to use one of its consumers. */
static bool rights_may_use_stream(const trp_nats_user_t *user, const char *topic)
{
    char entries[TRP_JS_SUBJECT_SIZE];
    char consumers[TRP_JS_SUBJECT_SIZE];
    trp_text_format(consumers, sizeof(consumers), "%s.*", topic);
    return trp_nats_user_may(user, TRP_NATS_PUBLISH, trp_js_subject_of(topic, entries)) ||
           (trp_nats_user_may_some(user, TRP_NATS_CONSUME, trp_view_from_string(consumers)) &&
            !trp_nats_user_is_denied(user, TRP_NATS_CONSUME, trp_view_from_string(topic)));
}

const char *trp_js_check_call(const trp_nats_user_t *user, trp_js_call_t call, const trp_js_names_t *names)
{
    if (user == nullptr || names->topic[0] == '\0') {
        return nullptr;
    }
    if (call < TRP_JS_CONSUMER_INFO) {
        if (!rights_may_use_stream(user, names->topic)) {
            return "the user may neither append to this stream nor consume it";
        }
        return nullptr;
    }

    if (!rights_may_use_consumer(user, TRP_NATS_CONSUME, names)) {
        return "this consumer needs a `consume` line, and no `deny-consume` line";
    }
    if (call == TRP_JS_CONSUMER_DELETE && !rights_may_use_consumer(user, TRP_NATS_DELETE, names)) {
        return "the user needs an `allow-delete` line for this consumer";
    }
    return nullptr;
}

bool trp_js_may_see(const trp_nats_user_t *user, const trp_js_names_t *names)
{
    if (user == nullptr) {
        return true;
    }

    char info[TRP_JS_SUBJECT_SIZE];
    trp_text_format(info, sizeof(info), "$JS.API.STREAM.INFO.%s", names->stream);
    return rights_may_use_stream(user, names->topic) &&
           !trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, trp_view_from_string(info));
}

trp_view_t trp_js_pull_subject(const trp_js_names_t *names, char room[TRP_JS_SUBJECT_SIZE])
{
    return trp_view_make(room, trp_text_format(room, TRP_JS_SUBJECT_SIZE, "$JS.API.CONSUMER.MSG.NEXT.%s.%s",
                                               names->stream, names->consumer));
}

/* A denial of the pull's subject, or of the entries' subject, wins over `consume`. */
bool trp_js_may_pull(const trp_nats_user_t *user, const trp_js_names_t *names)
{
    if (user == nullptr) {
        return true;
    }

    char pull[TRP_JS_SUBJECT_SIZE];
    char entries[TRP_JS_SUBJECT_SIZE];
    return rights_may_use_consumer(user, TRP_NATS_CONSUME, names) &&
           !trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, trp_js_pull_subject(names, pull)) &&
           !trp_nats_user_is_denied(user, TRP_NATS_SUBSCRIBE, trp_js_subject_of(names->topic, entries));
}

static bool rights_is_denied(const trp_nats_user_t *user, const trp_js_request_t *request, trp_view_t subject)
{
    if (request->call == TRP_JS_NEXT) {
        return !trp_js_may_pull(user, &request->names);
    }
    if (trp_nats_user_is_denied(user, TRP_NATS_PUBLISH, subject)) {
        return true;
    }

    /* The reply to an update is that of an info. */
    return request->call == TRP_JS_STREAM_UPDATE && !trp_js_may_see(user, &request->names);
}

const char *trp_js_check_request(const trp_nats_user_t *user, const trp_js_request_t *request, trp_view_t subject)
{
    const char *reason = trp_js_check_call(user, request->call, &request->names);
    if (user == nullptr || reason != nullptr) {
        return reason;
    }

    if (rights_is_denied(user, request, subject)) {
        return "a `deny-publish` or `deny-subscribe` line forbids this";
    }
    return nullptr;
}
