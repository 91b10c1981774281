/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames of WebSocket: however a stream is split into reads, the same messages come out, within
 * the limits, and it ends the same way.
 *
 *     | rules | size of the reads | stream */

/* Must reach: decode_whole decoder_gather decoder_inflate decoder_check_text close_check payload_unmask */

#include <stdlib.h>

#include <troupe/gateway.h>

#include "base/text.h"
#include "gateway/websocket/websocket_frame.h"
#include "lender.h"

typedef struct reading {
    trp_ws_rules_t rules;
    trp_ws_decoder_t decoder;
    trp_buf_t transcript;
    troupe_err_t end;
} reading_t;

static void append(trp_buf_t *buf, const void *data, size_t size)
{
    troupe_err_t err = trp_buf_append(buf, data, size);
    TRP_ASSERT(err == TROUPE_OK);
}

static void reading_note(reading_t *reading, const trp_ws_message_t *message)
{
    const trp_view_t body = message->body;
    const bool is_data = message->opcode == TRP_WS_TEXT || message->opcode == TRP_WS_BINARY;
    const size_t head[] = {message->opcode, body.size};
    TRP_ASSERT(is_data || (message->opcode >= TRP_WS_CLOSE && message->opcode <= TRP_WS_PONG));
    TRP_ASSERT(body.size <= (is_data ? reading->rules.size_max : TRP_WS_SHORT_SIZE_MAX));
    TRP_ASSERT(message->opcode != TRP_WS_TEXT || trp_text_is_utf8(body.data, body.size));
    append(&reading->transcript, head, sizeof(head));
    append(&reading->transcript, body.data, body.size);
}

/* In a block of just that size, so that a look beyond it is seen. Returns how much is left. */
static size_t reading_feed(reading_t *reading, const uint8_t *data, size_t size)
{
    uint8_t *copy = malloc(size);
    TRP_ASSERT(copy != NULL);
    trp_ws_bytes_t bytes = {memcpy(copy, data, size), size};
    uint8_t place[100]; /* Some fit, and some stay where they are. */
    trp_ws_message_t message = {.place = {place, sizeof(place)}};
    while ((reading->end = trp_ws_decode(&reading->decoder, &reading->rules, &bytes, &message)) ==
           TROUPE_OK) {
        reading_note(reading, &message);
    }
    TRP_ASSERT(reading->end != TROUPE_EOVERLOAD);
    TRP_ASSERT(reading->end != TROUPE_EAGAIN || bytes.size < TRP_WS_CONTROL_SIZE_MAX);
    free(copy);
    return bytes.size;
}

static reading_t read_in_steps(const trp_ws_rules_t *rules, trp_view_t stream, size_t step)
{
    reading_t reading = {.rules = *rules, .end = TROUPE_EAGAIN};
    size_t left = 0;
    trp_buf_init(&reading.transcript, TROUPE_FRAME_SIZE_MAX);
    for (size_t at = 0; at < stream.size && reading.end == TROUPE_EAGAIN; at += step) {
        const size_t size = stream.size - at < step ? stream.size - at : step;
        left = reading_feed(&reading, stream.data + at - left, left + size);
    }
    trp_input_clear(&reading.decoder.message, rules->pool);
    return reading;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    const trp_ws_rules_t rules = {
        .is_masked = (data[0] & 1) != 0,
        .deflate = (data[0] & 2) != 0 ? &lender_get()->deflate : NULL,
        .size_max = (data[0] & 4) != 0 ? 20 : 70000,
        .fragments_max = (data[0] & 8) != 0 ? 2 : 100,
        .ratio_max = 200,
        .pool = &lender_get()->pool,
    };
    const trp_view_t stream = trp_view_make(data + 2, size - 2);
    reading_t whole = read_in_steps(&rules, stream, size);
    reading_t split = read_in_steps(&rules, stream, data[1] + 1u);
    TRP_ASSERT(whole.end == split.end);
    TRP_ASSERT(trp_view_equal(trp_buf_view(&whole.transcript), trp_buf_view(&split.transcript)));
    trp_buf_fini(&whole.transcript);
    trp_buf_fini(&split.transcript);
    return 0;
}
