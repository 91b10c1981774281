/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes and parses ZMTP. */

#include "net/link/direct/zmtp.h"

#include <string.h>

#include "base/assert.h"

constexpr uint32_t ZMTP_LONG = 2;
constexpr uint32_t ZMTP_COMMAND = 4;
constexpr size_t ZMTP_HEADER_SIZE_MIN = 2;
constexpr size_t ZMTP_MECHANISM_SIZE = 20;
#define ZMTP_READY "\5READY"

/* Offsets in the greeting. */
enum { ZMTP_SIGNATURE_END = 9, ZMTP_VERSION = 10, ZMTP_MECHANISM = 12 };

static const uint8_t zmtp_greeting[TRP_ZMTP_GREETING_SIZE] = {0xff, [ZMTP_SIGNATURE_END] = 0x7f, 3, 0, 'N', 'U', 'L',
                                                              'L'};

void trp_zmtp_put_opening(uint8_t out[TRP_ZMTP_OPENING_SIZE])
{
    static const char ready[] = "\4\34" ZMTP_READY "\13Socket-Type\0\0\0\6DEALER";
    static_assert(sizeof(zmtp_greeting) + sizeof(ready) - 1 == TRP_ZMTP_OPENING_SIZE, "it fits");

    memcpy(out, zmtp_greeting, sizeof(zmtp_greeting));
    memcpy(out + sizeof(zmtp_greeting), ready, sizeof(ready) - 1);
}

size_t trp_zmtp_put_header(uint8_t out[TRP_ZMTP_HEADER_SIZE_MAX], size_t body_size)
{
    const bool is_long = body_size > TRP_ZMTP_SHORT_SIZE_MAX;
    const size_t size = is_long ? TRP_ZMTP_HEADER_SIZE_MAX : ZMTP_HEADER_SIZE_MIN;
    out[0] = is_long ? ZMTP_LONG : 0;

    /* The size is big-endian. */
    for (size_t i = size - 1; i > 0; i--) {
        out[i] = (uint8_t)body_size;
        body_size >>= 8;
    }
    return size;
}

void trp_zmtp_init(trp_zmtp_t *parser)
{
    *parser = (trp_zmtp_t){.size = TRP_ZMTP_GREETING_SIZE, .size_max = TRP_ZMTP_SHORT_SIZE_MAX};
    (void)zmq_msg_init(&parser->body);
}

void trp_zmtp_fini(trp_zmtp_t *parser)
{
    (void)zmq_msg_close(&parser->body);
}

uint8_t *trp_zmtp_space(trp_zmtp_t *parser, size_t *ret_size)
{
    *ret_size = parser->size - parser->filled;
    if (parser->step == TRP_ZMTP_BODY) {
        return (uint8_t *)zmq_msg_data(&parser->body) + parser->filled;
    }
    return parser->head + parser->filled;
}

static void zmtp_expect(trp_zmtp_t *parser, trp_zmtp_step_t step, size_t size)
{
    parser->step = step;
    parser->size = size;
    parser->filled = 0;
}

static troupe_err_t zmtp_take_greeting(trp_zmtp_t *parser)
{
    const uint8_t *head = parser->head;
    const bool has_signature =
        head[0] == zmtp_greeting[0] && head[ZMTP_SIGNATURE_END] == zmtp_greeting[ZMTP_SIGNATURE_END];
    if (!has_signature || head[ZMTP_VERSION] < zmtp_greeting[ZMTP_VERSION] ||
        memcmp(head + ZMTP_MECHANISM, zmtp_greeting + ZMTP_MECHANISM, ZMTP_MECHANISM_SIZE) != 0) {
        return TROUPE_EPROTOCOL;
    }

    zmtp_expect(parser, TRP_ZMTP_HEADER, ZMTP_HEADER_SIZE_MIN);
    return TROUPE_EAGAIN;
}

static troupe_err_t zmtp_take_header(trp_zmtp_t *parser)
{
    /* The only command is READY, which comes first. */
    const uint8_t flags = parser->head[0];
    const uint32_t expected = parser->is_ready ? 0 : ZMTP_COMMAND;
    if ((flags & ~ZMTP_LONG) != expected) {
        return TROUPE_EPROTOCOL;
    }

    if ((flags & ZMTP_LONG) != 0 && parser->size < TRP_ZMTP_HEADER_SIZE_MAX) {
        parser->size = TRP_ZMTP_HEADER_SIZE_MAX;
        return TROUPE_EAGAIN;
    }

    uint64_t size = 0;
    for (size_t i = 1; i < parser->size; i++) {
        size = size << 8 | parser->head[i];
    }

    if (size == 0) {
        return TROUPE_EPROTOCOL;
    }
    if (size > parser->size_max) {
        return TROUPE_ETOOBIG;
    }

    (void)zmq_msg_close(&parser->body);
    if (zmq_msg_init_size(&parser->body, (size_t)size) != 0) {
        (void)zmq_msg_init(&parser->body);
        return TROUPE_ENOMEM;
    }

    zmtp_expect(parser, TRP_ZMTP_BODY, (size_t)size);
    return TROUPE_EAGAIN;
}

static troupe_err_t zmtp_take_body(trp_zmtp_t *parser, zmq_msg_t *message)
{
    zmtp_expect(parser, TRP_ZMTP_HEADER, ZMTP_HEADER_SIZE_MIN);
    if (parser->is_ready) {
        (void)zmq_msg_move(message, &parser->body);
        return TROUPE_OK;
    }

    parser->is_ready = zmq_msg_size(&parser->body) >= strlen(ZMTP_READY) &&
                       memcmp(zmq_msg_data(&parser->body), ZMTP_READY, strlen(ZMTP_READY)) == 0;
    if (!parser->is_ready) {
        return TROUPE_EPROTOCOL;
    }
    return TROUPE_EAGAIN;
}

troupe_err_t trp_zmtp_advance(trp_zmtp_t *parser, size_t size, zmq_msg_t *message)
{
    TRP_ASSERT(size <= parser->size - parser->filled);

    parser->filled += size;
    if (parser->filled < parser->size) {
        return TROUPE_EAGAIN;
    }

    switch (parser->step) {
    case TRP_ZMTP_GREETING:
        return zmtp_take_greeting(parser);
    case TRP_ZMTP_HEADER:
        return zmtp_take_header(parser);
    default:
        return zmtp_take_body(parser, message);
    }
}
