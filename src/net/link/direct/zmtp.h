/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The part of ZeroMQ's wire protocol (ZMTP 3) that a direct lane uses: the NULL mechanism, and messages of one part.
 *
 *     greeting, 64 bytes | READY command | message | message ...
 *     command or message:  flags | size, 1 or 8 bytes | body
 *
 * The parser tells its caller where to put the next bytes, so that a large body is not copied.
 *
 * Thread rule: one thread at a time for each parser. */

#ifndef TROUPE_LINK_DIRECT_ZMTP_H
#define TROUPE_LINK_DIRECT_ZMTP_H

#include <stddef.h>
#include <stdint.h>

#include <zmq.h>

#include <troupe/error.h>

constexpr uint32_t TRP_ZMTP_GREETING_SIZE = 64;
constexpr uint32_t TRP_ZMTP_OPENING_SIZE = TRP_ZMTP_GREETING_SIZE + 30u;
constexpr uint32_t TRP_ZMTP_HEADER_SIZE_MAX = 9;
constexpr uint32_t TRP_ZMTP_SHORT_SIZE_MAX = 255;

typedef enum trp_zmtp_step {
    TRP_ZMTP_GREETING,
    TRP_ZMTP_HEADER,
    TRP_ZMTP_BODY,
} trp_zmtp_step_t;

typedef struct trp_zmtp {
    trp_zmtp_step_t step;
    size_t size;     /* Bytes that the step needs. */
    size_t filled;   /* Bytes that it has. */
    size_t size_max; /* The largest body. The owner may raise it from TRP_ZMTP_SHORT_SIZE_MAX. */
    bool is_ready;   /* READY has arrived. */
    uint8_t head[TRP_ZMTP_GREETING_SIZE];
    zmq_msg_t body;
} trp_zmtp_t;

/* Writes the greeting and the READY command of a DEALER. */
void trp_zmtp_put_opening(uint8_t out[TRP_ZMTP_OPENING_SIZE]);
/* Writes the header of a message, and returns the header's size. */
size_t trp_zmtp_put_header(uint8_t out[TRP_ZMTP_HEADER_SIZE_MAX], size_t body_size);

void trp_zmtp_init(trp_zmtp_t *parser);
void trp_zmtp_fini(trp_zmtp_t *parser);

/* Returns the place for the next bytes. At least one byte fits. */
uint8_t *trp_zmtp_space(trp_zmtp_t *parser, size_t *ret_size);
/* Parses `size` bytes that were written to that place. OK: a message was moved to `message`, which must be initialized.
 * EAGAIN: more bytes are needed. After EPROTOCOL, ETOOBIG or ENOMEM, only trp_zmtp_fini may follow. */
troupe_err_t trp_zmtp_advance(trp_zmtp_t *parser, size_t size, zmq_msg_t *message);

#endif
