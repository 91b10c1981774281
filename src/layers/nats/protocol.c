/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads what clients send, and writes headers for them. */

#include "nats/protocol.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/number.h"
#include "base/text.h"
#include "pubsub/publish/headers.h"

constexpr uint32_t PROTOCOL_WORDS_MAX = 6; /* One more word than the longest operation has. */
constexpr uint32_t PROTOCOL_DIGITS_MAX = 18;
constexpr uint32_t PROTOCOL_JSON_DEPTH_MAX = 16;
#define PROTOCOL_VERSION TRP_NATS_TEXT("NATS/1.0")
#define PROTOCOL_STATUS TRP_NATS_TEXT(":status")
#define PROTOCOL_CRLF TRP_NATS_TEXT("\r\n")

static const char *const protocol_errors[][3] = {
#define PROTOCOL_ERROR(name, label, text, remark) {label, text, remark},
    TRP_NATS_ERROR_TABLE(PROTOCOL_ERROR)
#undef PROTOCOL_ERROR
};

const char *trp_nats_error_label(size_t error)
{
    return protocol_errors[error][0];
}

const char *trp_nats_error_text(trp_nats_error_t error)
{
    return protocol_errors[error][1];
}

const char *trp_nats_error_remark(trp_nats_error_t error)
{
    return protocol_errors[error][2];
}

/* Takes the text up to the separator. After the last piece, `rest` has no data. */
static trp_view_t protocol_cut(trp_view_t *rest, char separator)
{
    const uint8_t *end = memchr(rest->data, separator, rest->size);
    if (end == nullptr) {
        const trp_view_t last = *rest;
        *rest = trp_view_make(nullptr, 0);
        return last;
    }

    const trp_view_t piece = {.data = rest->data, .size = (size_t)(end - rest->data)};
    *rest = trp_view_make(end + 1, rest->size - piece.size - 1);
    return piece;
}

/* ---- operations ------------------------------------------------------------------------------ */

/* The first byte below `bound`, which is at most 128, or `end`. Looks at eight bytes at a time. */
static inline const uint8_t *protocol_find_below(const uint8_t *at, const uint8_t *end, uint8_t bound)
{
    const uint64_t ones = UINT64_C(0x0101010101010101);
    for (; end - at >= 8; at += 8) {
        const uint64_t bytes = trp_load_le64(at);
        /* The subtraction sets the top bit of the first byte below the bound. `~bytes` excludes 128 and above. */
        const uint64_t found = (bytes - ones * bound) & ~bytes & ones << 7;
        if (found != 0) {
            return at + __builtin_ctzll(found) / 8;
        }
    }

    while (at < end && *at >= bound) {
        at++;
    }
    return at;
}

/* Splits the first line into words. Returns its line feed, or NULL. */
static const uint8_t *protocol_split(const uint8_t *start, size_t size, trp_view_t *words, size_t *ret_len)
{
    const uint8_t *end = start + size;
    size_t len = 0;
    for (const uint8_t *at = start;; at++) {
        at = protocol_find_below(at, end, ' ' + 1);
        if (at >= end) {
            return nullptr;
        }
        if (*at != ' ' && *at != '\r' && *at != '\n' && *at != '\t') {
            continue;
        }

        if (at > start && len < PROTOCOL_WORDS_MAX) {
            words[len++] = trp_view_make(start, (size_t)(at - start));
        }
        if (*at == '\r' && at + 1 < end && at[1] == '\n') {
            at++;
        }

        if (*at == '\n') {
            *ret_len = len;
            return at;
        }

        start = at + 1;
    }
}

/* `name` is in capitals, and the word may be in any case. */
static inline bool protocol_is(trp_view_t word, const char *name)
{
    bool is_equal = word.size == strlen(name);
    for (size_t i = 0; is_equal && i < word.size; i++) {
        is_equal = (word.data[i] & ~0x20) == name[i];
    }
    return is_equal;
}

static bool protocol_number(trp_view_t word, uint64_t *ret_number)
{
    uint64_t number = 0;
    for (size_t i = 0; i < word.size; i++) {
        if (word.data[i] < '0' || word.data[i] > '9' || i == PROTOCOL_DIGITS_MAX) {
            return false;
        }
        number = number * 10 + (uint64_t)(word.data[i] - '0');
    }

    *ret_number = number;
    return true;
}

static trp_nats_op_kind_t protocol_bad(trp_nats_op_t *op, trp_nats_error_t error)
{
    op->error = error;
    return TRP_NATS_OP_BAD;
}

/*     PUB subject [reply] size          HPUB subject [reply] size-of-headers size */
static trp_nats_op_kind_t protocol_publish(trp_view_t input, const trp_view_t *words, size_t len, trp_nats_op_t *op)
{
    const bool has_headers = words[0].size == strlen("HPUB");
    const size_t len_min = has_headers ? 4 : 3;
    uint64_t size = 0;
    uint64_t headers_size = 0;
    if (len < len_min || len > len_min + 1 || !protocol_number(words[len - 1], &size)) {
        return protocol_bad(op, TRP_NATS_ERROR_PARSER);
    }
    if ((has_headers && !protocol_number(words[len - 2], &headers_size)) || headers_size > size) {
        return protocol_bad(op, TRP_NATS_ERROR_PARSER);
    }
    if (size > TRP_NATS_PAYLOAD_SIZE_MAX) {
        return protocol_bad(op, TRP_NATS_ERROR_PAYLOAD);
    }

    const uint8_t *payload = input.data + op->size;
    op->size += size + 2;
    if (op->size > input.size) {
        return TRP_NATS_OP_PARTIAL;
    }
    if (payload[size] != '\r' || payload[size + 1] != '\n') {
        return protocol_bad(op, TRP_NATS_ERROR_OPERATION);
    }

    op->message.subject = words[1];
    op->message.reply = len > len_min ? words[2] : trp_view_make(nullptr, 0);
    op->message.headers = trp_view_make(payload, headers_size);
    op->message.body = trp_view_make(payload + headers_size, size - headers_size);
    return TRP_NATS_OP_PUB;
}

static trp_nats_op_kind_t protocol_other(const trp_view_t *words, size_t len, const uint8_t *end, trp_nats_op_t *op)
{
    if (protocol_is(words[0], "SUB")) {
        if (len != 3 && len != 4) {
            return protocol_bad(op, TRP_NATS_ERROR_PARSER);
        }
        op->message.subject = words[1];
        op->queue = len == 4 ? words[2] : trp_view_make(nullptr, 0);
        op->sid = words[len - 1];
        return TRP_NATS_OP_SUB;
    }

    if (protocol_is(words[0], "UNSUB")) {
        if (len != 2 && len != 3) {
            return protocol_bad(op, TRP_NATS_ERROR_PARSER);
        }
        if (len == 2 || !protocol_number(words[2], &op->deliveries_max)) {
            op->deliveries_max = 0; /* Some clients say -1. */
        }
        op->sid = words[1];
        return TRP_NATS_OP_UNSUB;
    }

    const trp_view_t start = {.data = words[0].data, .size = trp_min(words[0].size, strlen("CONNECT"))};
    if (protocol_is(start, "CONNECT")) {
        op->message.body = trp_view_make(start.data + start.size, (size_t)(end - start.data) - start.size);
        return TRP_NATS_OP_CONNECT;
    }

    if (protocol_is(words[0], "PING")) {
        return TRP_NATS_OP_PING;
    }
    if (protocol_is(words[0], "PONG")) {
        return TRP_NATS_OP_PONG;
    }

    return protocol_bad(op, TRP_NATS_ERROR_OPERATION);
}

trp_nats_op_kind_t trp_nats_parse(trp_view_t input, trp_nats_op_t *ret_op)
{
    trp_view_t words[PROTOCOL_WORDS_MAX];
    size_t len = 0;
    const uint8_t *end = nullptr;
    if (input.size > 0) {
        end = protocol_split(input.data, trp_min(input.size, TRP_NATS_LINE_SIZE_MAX), words, &len);
    }
    if (end == nullptr) {
        if (input.size < TRP_NATS_LINE_SIZE_MAX) {
            return TRP_NATS_OP_PARTIAL;
        }
        return protocol_bad(ret_op, TRP_NATS_ERROR_LINE);
    }

    ret_op->size = (size_t)(end - input.data) + 1;
    if (len == 0) {
        return protocol_bad(ret_op, TRP_NATS_ERROR_OPERATION);
    }
    if (protocol_is(words[0], "PUB") || protocol_is(words[0], "HPUB")) {
        return protocol_publish(input, words, len, ret_op);
    }

    return protocol_other(words, len, end, ret_op);
}

/* ---- CONNECT --------------------------------------------------------------------------------- */

static bool protocol_credential(trp_json_reader_t *json, char *out)
{
    trp_json_string_t string;
    memset(out, 0, TRP_NATS_CREDENTIAL_SIZE);
    if (!trp_json_take_string(json, &string)) {
        return false;
    }

    size_t size = 0;
    if (string.raw.size < TRP_NATS_CREDENTIAL_SIZE) {
        size = trp_json_unescape(&string, out);
    }
    if (size != strlen(out)) { /* A zero byte would hide the rest of the text. */
        memset(out, 0, TRP_NATS_CREDENTIAL_SIZE);
    }
    return true;
}

static bool protocol_option(trp_json_reader_t *json, trp_view_t key, trp_nats_connect_t *connect)
{
    const struct {
        const char *key;
        bool *flag;
        char *text;
    } options[] = {
        {"verbose", &connect->modes.is_verbose, nullptr},
        {"pedantic", &connect->modes.is_pedantic, nullptr},
        {"echo", &connect->modes.has_echo, nullptr},
        {"headers", &connect->modes.has_headers, nullptr},
        {"no_responders", &connect->modes.has_no_responders, nullptr},
        {"troupe_types", &connect->modes.is_typed, nullptr},
        {"user", nullptr, connect->user},
        {"pass", nullptr, connect->password},
        {"auth_token", nullptr, connect->token},
        {"name", nullptr, connect->name},
    };

    /* An option that is null is skipped, like an unknown one. */
    const char first = trp_json_peek(json);
    for (size_t i = 0; i < TRP_ARRAY_LEN(options) && first != 'n'; i++) {
        if (!trp_view_equal_string(key, options[i].key)) {
            continue;
        }
        if (options[i].flag == nullptr) {
            return protocol_credential(json, options[i].text);
        }

        const bool is_true = first == 't';
        *options[i].flag = is_true;
        return trp_json_take_word(json, is_true ? "true" : "false");
    }

    if (trp_view_equal_string(key, "protocol")) {
        connect->modes.takes_info = first >= '1' && first <= '9';
    }

    return trp_json_skip(json, PROTOCOL_JSON_DEPTH_MAX);
}

bool trp_nats_parse_connect(trp_view_t text, trp_nats_connect_t *ret_connect)
{
    trp_json_reader_t json = {.at = (const char *)text.data, .end = (const char *)text.data + text.size};
    *ret_connect = (trp_nats_connect_t){.modes = TRP_NATS_MODES_INIT};
    if (!trp_text_is_utf8(text.data, text.size) || !trp_json_take(&json, '{')) {
        return false;
    }

    for (bool has_more = trp_json_peek(&json) != '}'; has_more; has_more = trp_json_take(&json, ',')) {
        trp_json_string_t key;
        if (!trp_json_take_string(&json, &key) || !trp_json_take(&json, ':') ||
            !protocol_option(&json, trp_view_make(key.raw.data, key.raw.size), ret_connect)) {
            return false;
        }
    }

    if (!ret_connect->modes.has_headers) {
        ret_connect->modes.is_typed = false;
    }
    return trp_json_take(&json, '}') && trp_json_peek(&json) == 0 && json.at == json.end;
}

/* ---- headers --------------------------------------------------------------------------------- */

static bool protocol_has(trp_view_t text, char byte)
{
    return text.size > 0 && memchr(text.data, byte, text.size) != nullptr;
}

static bool protocol_is_one_line(trp_view_t text)
{
    return !protocol_has(text, '\r') && !protocol_has(text, '\n');
}

static bool protocol_is_name(trp_view_t name)
{
    if (name.size == 0 || !protocol_is_one_line(name)) {
        return false;
    }
    return !protocol_has(name, ':') && !protocol_has(name, ' ') && !protocol_has(name, '\t');
}

bool trp_nats_header_is_valid(trp_view_t name, trp_view_t value)
{
    return protocol_is_name(name) && protocol_is_one_line(value);
}

bool trp_nats_headers_add(trp_buf_t *out, trp_view_t name, trp_view_t value)
{
    const size_t size = 3 + name.size + value.size;
    if (name.size > UINT8_MAX || size > out->capacity - out->size) {
        return false;
    }

    uint8_t *at = out->data + out->size;
    at[0] = (uint8_t)name.size;
    trp_store_le16(at + 1, (uint16_t)value.size);
    (void)trp_nats_put(trp_nats_put(at + 3, name), value);
    out->size += size;
    return true;
}

/* Takes a line that ends with CR LF, and returns it without them. */
static bool protocol_line(trp_view_t *rest, trp_view_t *ret_line)
{
    *ret_line = protocol_cut(rest, '\n');
    if (rest->data == nullptr || ret_line->size == 0) {
        return false;
    }

    ret_line->size--;
    return ret_line->data[ret_line->size] == '\r' && protocol_is_one_line(*ret_line);
}

bool trp_nats_headers_read(trp_buf_t *out, trp_view_t text)
{
    trp_view_t line;
    if (!protocol_line(&text, &line) || !trp_nats_has_prefix(line, PROTOCOL_VERSION)) {
        return false;
    }

    const size_t skipped = trp_min(line.size, PROTOCOL_VERSION.size + 1);
    const trp_view_t status = {.data = line.data + skipped, .size = line.size - skipped};
    const bool is_alone = text.size == PROTOCOL_CRLF.size;
    if ((status.size > 0 || is_alone) && !trp_nats_headers_add(out, PROTOCOL_STATUS, status)) {
        return false;
    }

    while (protocol_line(&text, &line)) {
        if (line.size == 0) {
            return text.size == 0;
        }

        const trp_view_t name = protocol_cut(&line, ':');
        if (line.size > 0 && line.data[0] == ' ') {
            line = trp_view_make(line.data + 1, line.size - 1);
        }

        if (line.data == nullptr || !protocol_is_name(name) || !trp_nats_headers_add(out, name, line)) {
            return false;
        }
    }

    return false;
}

static bool protocol_is_block(trp_view_t text)
{
    return trp_nats_has_prefix(text, PROTOCOL_VERSION) && memcmp(text.data + text.size - 4, "\r\n\r\n", 4) == 0;
}

bool trp_nats_headers_keep(trp_buf_t *out, trp_view_t text)
{
    trp_buf_clear(out);
    return protocol_is_block(text) && trp_nats_headers_add(out, TRP_NATS_TEXT(TRP_NATS_RAW_HEADER), text);
}

size_t trp_nats_headers_take(trp_buf_t *headers, const char *name, char *out, size_t capacity)
{
    trp_view_t rest = trp_buf_view(headers);
    const uint8_t *start = rest.data;
    size_t len = 0;
    trp_buf_clear(headers);

    for (troupe_header_t header; trp_publish_headers_next(&rest, &header); start = rest.data) {
        if (header.name.size == strlen(name) && trp_ascii_ncasecmp(header.name.data, name, header.name.size) == 0) {
            (void)trp_text_format(out, capacity, "%.*s", (int)header.value.size, header.value.data);
            len++;
        } else {
            memmove(headers->data + headers->size, start, (size_t)(rest.data - start));
            headers->size += (size_t)(rest.data - start);
        }
    }
    return len;
}

troupe_err_t trp_nats_headers_with_type(trp_buf_t *out, trp_view_t text, trp_view_t type)
{
    trp_view_t rest = text;
    if (text.size == 0) {
        rest = TRP_NATS_TEXT("NATS/1.0\r\n\r\n");
    }

    const trp_view_t first_line = protocol_cut(&rest, '\n');
    const trp_view_t parts[] = {first_line, TRP_NATS_TEXT("\n" TRP_NATS_TYPE_HEADER ": "), type, PROTOCOL_CRLF, rest};
    for (size_t i = 0; i < TRP_ARRAY_LEN(parts); i++) {
        TROUPE_TRY(trp_buf_append(out, parts[i].data, parts[i].size));
    }
    return TROUPE_OK;
}

bool trp_nats_headers_write(trp_view_t headers, uint8_t room[TRP_NATS_HEADERS_SIZE_MAX], trp_nats_message_t *message)
{
    uint8_t *at = room;
    trp_view_t raw = {.data = room, .size = 0};
    if (headers.size > TROUPE_PUBLISH_HEADERS_SIZE_MAX) {
        return false;
    }

    for (troupe_header_t header; trp_publish_headers_next(&headers, &header);) {
        const trp_view_t name = trp_view_make(header.name.data, header.name.size);
        const trp_view_t value = trp_view_make(header.value.data, header.value.size);
        if (trp_view_equal(name, TRP_NATS_TEXT(TRP_NATS_REPLY_HEADER))) {
            message->reply = value;
            continue;
        }
        if (trp_view_equal(name, TRP_NATS_TEXT(TRP_NATS_REPLY_TYPE_HEADER)) && protocol_is_one_line(value)) {
            message->type = value;
            continue;
        }
        if (trp_view_equal(name, TRP_NATS_TEXT(TRP_NATS_RAW_HEADER)) && protocol_is_block(value)) {
            raw = value;
            continue;
        }

        const bool is_status = at == room && trp_view_equal(name, PROTOCOL_STATUS);
        if (!protocol_is_one_line(value) || !(is_status || protocol_is_name(name))) {
            return false;
        }

        if (at == room) {
            at = trp_nats_put(at, PROTOCOL_VERSION);
        }
        if (!is_status) {
            at = trp_nats_put(trp_nats_put(at, PROTOCOL_CRLF), name);
            *at++ = ':';
        }
        if (!is_status || value.size > 0) {
            *at++ = ' ';
        }
        at = trp_nats_put(at, value);
    }

    if (at != room) {
        at = trp_nats_put(at, TRP_NATS_TEXT("\r\n\r\n"));
        message->headers = trp_view_make(room, (size_t)(at - room));
        message->has_raw_headers = false;
    } else {
        message->headers = raw;
        message->has_raw_headers = raw.size > 0;
    }

    return message->reply.size == 0 || trp_nats_subject_kind(message->reply) != TRP_NATS_SUBJECT_INVALID;
}

/* ---- subjects -------------------------------------------------------------------------------- */

static bool protocol_token_is(trp_view_t token, uint8_t wildcard)
{
    return token.size == 1 && token.data[0] == wildcard;
}

trp_nats_subject_kind_t trp_nats_subject_kind(trp_view_t subject)
{
    trp_nats_subject_kind_t kind = TRP_NATS_SUBJECT_LITERAL;
    if (subject.size == 0 || subject.size > TROUPE_TOPIC_SIZE_MAX) {
        return TRP_NATS_SUBJECT_INVALID;
    }

    const uint8_t *end = subject.data + subject.size;
    for (const uint8_t *start = subject.data, *at = start;; at++) {
        at = protocol_find_below(at, end, '.' + 1);
        if (at < end && *at > ' ' && *at != '.') {
            continue;
        }

        const trp_view_t token = {.data = start, .size = (size_t)(at - start)};
        if (token.size == 0) {
            return TRP_NATS_SUBJECT_INVALID;
        }
        if (at < end && (*at != '.' || protocol_token_is(token, '>'))) {
            return TRP_NATS_SUBJECT_INVALID;
        }

        if (protocol_token_is(token, '*') || protocol_token_is(token, '>')) {
            kind = TRP_NATS_SUBJECT_PATTERN;
        }
        if (at == end) {
            return kind;
        }

        start = at + 1;
    }
}

bool trp_nats_subject_is_malformed(trp_view_t subject)
{
    while (subject.data != nullptr) {
        const trp_view_t token = protocol_cut(&subject, '.');
        if (token.size == 0 || (subject.data != nullptr && protocol_token_is(token, '>'))) {
            return true;
        }
    }
    return false;
}

bool trp_nats_subjects_overlap(trp_view_t a, trp_view_t b)
{
    while (a.data != nullptr && b.data != nullptr) {
        const trp_view_t x = protocol_cut(&a, '.');
        const trp_view_t y = protocol_cut(&b, '.');
        if (protocol_token_is(x, '>') || protocol_token_is(y, '>')) {
            return true;
        }
        if (!protocol_token_is(x, '*') && !protocol_token_is(y, '*') && !trp_view_equal(x, y)) {
            return false;
        }
    }

    return a.data == nullptr && b.data == nullptr;
}

bool trp_nats_subject_covers(trp_view_t pattern, trp_view_t other)
{
    while (pattern.data != nullptr && other.data != nullptr) {
        const trp_view_t wanted = protocol_cut(&pattern, '.');
        const trp_view_t token = protocol_cut(&other, '.');
        if (protocol_token_is(wanted, '>')) {
            return true;
        }
        if (protocol_token_is(token, '>') || !(protocol_token_is(wanted, '*') || trp_view_equal(wanted, token))) {
            return false;
        }
    }

    return pattern.data == nullptr && other.data == nullptr;
}
