/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes NATS clients' input: an operation is whole only with its last byte, and headers survive the way out and in. */

/* Must reach: protocol_publish protocol_option trp_nats_headers_read trp_nats_headers_write request_consumer_setting
 * request_ack trp_nats_subject_covers protocol_bad trp_nats_headers_take */

#include "base/assert.h"
#include "nats/jetstream/js_request.h"
#include "pubsub/subscribe/pattern.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A typed client finds the node's type first. Without the headers of that name, what remains can still be sent. */
static void check_type(trp_view_t text)
{
    uint8_t texts[2][2 * TRP_NATS_HEADERS_SIZE_MAX];
    uint8_t room[2 * TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_buf_t typed = trp_buf_fixed(texts[0], sizeof(texts[0]));
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    const bool is_read = trp_nats_headers_with_type(&typed, text, TRP_NATS_TEXT("a.b")) == TROUPE_OK &&
                         trp_nats_headers_read(&headers, trp_buf_view(&typed));
    TRP_ASSERT(is_read);

    const char first[] = "\r\n" TRP_NATS_TYPE_HEADER ": a.b\r\n";
    TRP_ASSERT(memcmp(memchr(typed.data, '\r', typed.size), first, strlen(first)) == 0);

    char name[8];
    const size_t taken = trp_nats_headers_take(&headers, TRP_NATS_TYPE_HEADER, name, sizeof(name));
    const size_t left = trp_nats_headers_take(&headers, TRP_NATS_TYPE_HEADER, name, sizeof(name));
    const bool is_written = trp_nats_headers_write(trp_buf_view(&headers), texts[1], &(trp_nats_message_t){});
    TRP_ASSERT(taken > 0 && left == 0 && is_written);
}

/* Returns whether a client could be sent these headers. */
static bool check_headers(trp_view_t headers)
{
    uint8_t texts[2][TRP_NATS_HEADERS_SIZE_MAX];
    uint8_t room[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_buf_t again = trp_buf_fixed(room, sizeof(room));
    trp_nats_message_t first = {0};
    trp_nats_message_t second = {0};
    if (!trp_nats_headers_write(headers, texts[0], &first) || first.headers.size == 0) {
        return false;
    }
    const bool is_raw = first.headers.data != texts[0];
    TRP_ASSERT(is_raw == first.has_raw_headers);
    if (!is_raw) {
        check_type(first.headers);
    }
    const bool is_same = (is_raw ? trp_nats_headers_keep : trp_nats_headers_read)(&again, first.headers) &&
                         trp_nats_headers_write(trp_buf_view(&again), texts[1], &second) &&
                         trp_view_equal(first.headers, second.headers);
    TRP_ASSERT(is_same && second.reply.size == 0);
    return true;
}

/* A refusal fits a status line, settings are in range, and a lease survives its reply subject. */
static void check_jetstream(const trp_nats_message_t *message)
{
    char room[TRP_JS_SUBJECT_SIZE];
    trp_js_request_t request;
    trp_js_request_t again;
    const bool is_good = trp_js_request_parse(message->subject, message->body, &request);
    TRP_ASSERT(is_good == (request.problem[0] == '\0') && strpbrk(request.problem, "\r\n") == NULL);
    if (!is_good || request.call < TRP_JS_CONSUMER_INFO) {
        return;
    }
    TRP_ASSERT(request.window <= TROUPE_CONSUMER_WINDOW_MAX &&
               (request.ack_timeout_ms | request.settlement.delay_ms) <= UINT32_MAX);
    const troupe_lease_t lease = request.settlement.lease;
    const trp_durable_pulled_t answer = {
        .lease_id = lease.id, .generation = lease.generation, .undelivered_len = UINT64_MAX};
    const trp_durable_entry_t entry = {.seq = lease.seq, .time_ms = UINT64_MAX, .failures = UINT32_MAX};
    const bool is_read =
        trp_js_request_parse(trp_js_ack_subject(&request.names, &answer, &entry, room), TRP_NATS_TEXT(""), &again);
    TRP_ASSERT(is_read && memcmp(&again.names, &request.names, sizeof(again.names)) == 0 &&
               memcmp(&again.settlement.lease, &lease, sizeof(lease)) == 0);
}

static void check_message(const trp_nats_message_t *message)
{
    uint8_t room[TROUPE_PUBLISH_HEADERS_SIZE_MAX];
    trp_buf_t headers = trp_buf_fixed(room, sizeof(room));
    TRP_ASSERT(message->headers.size + message->body.size <= TRP_NATS_PAYLOAD_SIZE_MAX);
    if (trp_nats_headers_read(&headers, message->headers) || trp_nats_headers_keep(&headers, message->headers)) {
        TRP_ASSERT(check_headers(trp_buf_view(&headers)));
    }
    (void)check_headers(message->body); /* A peer's headers are any bytes. */
    if (trp_pattern_check(message->subject) == TROUPE_OK &&
        trp_nats_subject_kind(message->reply) == TRP_NATS_SUBJECT_LITERAL) {
        TRP_ASSERT(trp_nats_subject_covers(message->subject, message->reply) ==
                   trp_pattern_matches(message->subject, message->reply));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_nats_op_t op;
    trp_nats_op_t part;
    trp_nats_connect_t connect;
    for (;; data += op.size, size -= op.size) {
        const trp_nats_op_kind_t kind = trp_nats_parse(trp_view_make(data, size), &op);
        if (kind == TRP_NATS_OP_PARTIAL || kind == TRP_NATS_OP_BAD) {
            return 0;
        }
        TRP_ASSERT(op.size > 0 && op.size <= size);
        TRP_ASSERT(trp_nats_parse(trp_view_make(data, op.size - 1), &part) == TRP_NATS_OP_PARTIAL);
        TRP_ASSERT(trp_nats_parse(trp_view_make(data, op.size), &part) == kind);
        if (kind == TRP_NATS_OP_PUB) {
            check_message(&op.message);
            check_jetstream(&op.message);
        } else if (kind == TRP_NATS_OP_CONNECT && trp_nats_parse_connect(op.message.body, &connect)) {
            TRP_ASSERT(strlen(connect.password) < sizeof(connect.password));
        }
    }
}
