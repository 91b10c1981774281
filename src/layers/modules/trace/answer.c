/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "modules/trace/answer.h"

#include <llhttp.h>
#include <string.h>

#include "base/buf.h"
#include "base/memory.h"
#include "base/number.h"
#include "gateway/websocket/http.h"

constexpr size_t ANSWER_FIELD_SIZE = 64; /* More than the name Retry-After, or a date, needs. */
constexpr int ANSWER_HAS_NO_BODY = 1;    /* Returned to llhttp by on_headers_complete. */

/* The beginning of a header's name or value, which llhttp may report in pieces. */
typedef struct answer_field {
    char text[ANSWER_FIELD_SIZE]; /* Zero-terminated. */
    size_t size;
} answer_field_t;

struct trp_answer_reader {
    llhttp_t parser;
    size_t read_size;    /* Since the last final answer. */
    troupe_err_t result; /* EAGAIN while an answer is incomplete. */
    answer_field_t name;
    bool is_in_retry_after;
    answer_field_t retry_after;
    bool keeps_alive;
    trp_buf_t body;
};

/* ---- llhttp's callbacks ---------------------------------------------------------------------- */

static void answer_field_append(answer_field_t *field, const char *at, size_t size)
{
    size = trp_min(size, sizeof(field->text) - 1 - field->size);
    memcpy(field->text + field->size, at, size);
    field->size += size;
    field->text[field->size] = '\0';
}

static int answer_on_name(llhttp_t *parser, const char *at, size_t size)
{
    trp_answer_reader_t *reader = parser->data;
    answer_field_append(&reader->name, at, size);
    return 0;
}

static int answer_on_name_end(llhttp_t *parser)
{
    trp_answer_reader_t *reader = parser->data;
    reader->is_in_retry_after = /* The first such header counts. */
        reader->retry_after.size == 0 &&
        trp_http_is((troupe_text_t){.data = reader->name.text, .size = reader->name.size}, "Retry-After");
    reader->name.size = 0;
    return 0;
}

static int answer_on_value(llhttp_t *parser, const char *at, size_t size)
{
    trp_answer_reader_t *reader = parser->data;
    if (reader->is_in_retry_after) {
        answer_field_append(&reader->retry_after, at, size);
    }
    return 0;
}

/* These statuses have no body, whatever the headers say (RFC 9112, 6.3). llhttp 8 would believe the headers. */
static int answer_on_head_end(llhttp_t *parser)
{
    const uint32_t status = parser->status_code;
    if (status < 200 || status == 204 || status == 304) {
        return ANSWER_HAS_NO_BODY;
    }
    return 0;
}

static int answer_on_body(llhttp_t *parser, const char *at, size_t size)
{
    trp_answer_reader_t *reader = parser->data;
    const troupe_err_t err = trp_buf_append(&reader->body, at, size);
    if (err != TROUPE_OK) {
        reader->result = err;
        return -1;
    }
    return 0;
}

static int answer_on_end(llhttp_t *parser)
{
    trp_answer_reader_t *reader = parser->data;
    reader->keeps_alive = llhttp_should_keep_alive(parser) != 0;
    reader->result = TROUPE_OK;
    return HPE_PAUSED;
}

/* ---- the reader ------------------------------------------------------------------------------ */

static void answer_begin(trp_answer_reader_t *reader)
{
    static const llhttp_settings_t settings = {.on_header_field = answer_on_name,
                                               .on_header_field_complete = answer_on_name_end,
                                               .on_header_value = answer_on_value,
                                               .on_headers_complete = answer_on_head_end,
                                               .on_body = answer_on_body,
                                               .on_message_complete = answer_on_end};
    llhttp_init(&reader->parser, HTTP_RESPONSE, &settings);
    reader->parser.data = reader;
    reader->result = TROUPE_EAGAIN;
    reader->retry_after = (answer_field_t){.size = 0};
    trp_buf_fini(&reader->body);
}

trp_answer_reader_t *trp_answer_reader_create(void)
{
    trp_answer_reader_t *reader = trp_calloc(1, sizeof(*reader));
    if (reader != nullptr) {
        trp_buf_init(&reader->body, TRP_ANSWER_SIZE_MAX);
        answer_begin(reader);
    }
    return reader;
}

void trp_answer_reader_destroy(trp_answer_reader_t **reader_p)
{
    if (*reader_p != nullptr) {
        trp_buf_fini(&(*reader_p)->body);
        trp_free(*reader_p);
        *reader_p = nullptr;
    }
}

static trp_collector_answer_t answer_take(trp_answer_reader_t *reader)
{
    reader->read_size = 0;
    return (trp_collector_answer_t){.status = reader->parser.status_code,
                                    .keeps_alive = reader->keeps_alive,
                                    .retry_after = reader->retry_after.text,
                                    .body = trp_buf_view(&reader->body)};
}

troupe_err_t trp_answer_read(trp_answer_reader_t *reader, trp_view_t bytes, trp_collector_answer_t *ret_answer)
{
    reader->read_size += bytes.size;
    if (reader->read_size > TRP_ANSWER_SIZE_MAX) {
        reader->result = TROUPE_ETOOBIG;
        return reader->result;
    }

    const char *at = (const char *)bytes.data;
    for (size_t left = bytes.size; left > 0;) {
        if (reader->result == TROUPE_OK) {
            answer_begin(reader);
        }

        const llhttp_errno_t error = llhttp_execute(&reader->parser, at, left);
        if (error != HPE_OK && reader->result == TROUPE_EAGAIN) {
            reader->result = TROUPE_EPROTOCOL;
        }

        if (reader->result != TROUPE_OK) {
            return reader->result;
        }

        if (reader->parser.status_code >= 200) {
            *ret_answer = answer_take(reader);
            return TROUPE_OK;
        }

        /* An interim answer has ended, and the parser has paused behind it. */
        const char *next = llhttp_get_error_pos(&reader->parser);
        left -= (size_t)(next - at);
        at = next;
    }

    return TROUPE_EAGAIN;
}

bool trp_answer_finish(trp_answer_reader_t *reader, trp_collector_answer_t *ret_answer)
{
    if (reader->result != TROUPE_EAGAIN) {
        return false;
    }

    (void)llhttp_finish(&reader->parser);
    if (reader->result != TROUPE_OK) {
        return false;
    }

    *ret_answer = answer_take(reader);
    return true;
}
