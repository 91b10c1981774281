/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the parser of direct lanes. Its result must not depend on how TCP has split the bytes. */

/* Must reach: zmtp_take_greeting zmtp_take_header zmtp_take_body trp_wire_get_direct */

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/number.h"
#include "net/link/direct/zmtp.h"
#include "net/link/wire/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Returns a hash of the messages and of the last result. */
static uint64_t fuzz_parse(const uint8_t *data, size_t size, size_t piece_size)
{
    trp_zmtp_t parser;
    zmq_msg_t message;
    trp_zmtp_init(&parser);
    (void)zmq_msg_init(&message);
    uint64_t hash = 0;
    troupe_err_t err = TROUPE_OK;
    for (size_t at = 0, count = 0; at < size && (err == TROUPE_OK || err == TROUPE_EAGAIN); at += count) {
        uint8_t *space = trp_zmtp_space(&parser, &count);
        if (count == 0 || count > parser.size_max) {
            abort();
        }
        count = trp_min(count, trp_min(piece_size, size - at));
        memcpy(space, data + at, count);
        err = trp_zmtp_advance(&parser, count, &message);
        if (err == TROUPE_OK) {
            trp_direct_note_t note;
            const trp_view_t body = trp_view_make(zmq_msg_data(&message), zmq_msg_size(&message));
            if (memcmp(body.data, data + at + count - body.size, body.size) != 0) {
                abort();
            }
            hash = trp_hash_bytes(body.data, body.size, hash);
            if (trp_wire_get_direct(body, &note) == TROUPE_OK) {
                hash = trp_hash_bytes(note.key, TRP_LINK_DIRECT_KEY_SIZE, hash);
                parser.size_max = TRP_LINK_FRAME_SIZE_MAX;
            }
        }
    }
    (void)zmq_msg_close(&message);
    trp_zmtp_fini(&parser);
    return hash + (uint64_t)err;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint64_t whole = fuzz_parse(data, size, SIZE_MAX);
    if (fuzz_parse(data, size, 1) != whole || fuzz_parse(data, size, 2 + size % 11) != whole) {
        abort();
    }
    return 0;
}
