/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Puts frames together in a buffer: a key and a body, or an error. Thread rule: the buffer's. */

#ifndef TROUPE_PROTOCOL_FRAME_H
#define TROUPE_PROTOCOL_FRAME_H

#include "base/buf.h"
#include "protocol/context.h"
#include "protocol/protocol.h"

/* Both append to `out`. The key must fit the protocol's key format. ETOOBIG, ENOMEM; EINVAL: keys are members, and
 * the body is not an object. */
troupe_err_t trp_frame_put(const troupe_protocol_t *protocol, troupe_key_t key, trp_view_t body, trp_buf_t *out);

/* Writes an error that quotes the offending frame's key. With MEMBER_NUMBER, the key is a native uint32_t. */
troupe_err_t trp_frame_put_error(const troupe_protocol_t *protocol, uint32_t code, trp_view_t about, trp_view_t text,
                                 trp_buf_t *out);

/* ---- key ------------------------------------------------------------------------------------- */

/* Keys: read off frames, and written before bodies. Thread rule: pure, on the caller's memory. */

constexpr uint32_t TRP_KEY_SIZE_MAX = 1u + TROUPE_KEY_NAME_SIZE_MAX;

/* Finds the frame's handler, and sets the run's row, key and body. A frame without a handler gets the placeholder's
 * row. Returns HANDLED, UNKNOWN, MALFORMED, or FAILED with the run's error set. */
troupe_outcome_t trp_key_find(trp_run_t *run);

/* Writes a key that precedes the body, and returns its size. The key must fit the protocol's key format. */
size_t trp_key_put(const troupe_protocol_t *protocol, troupe_key_t key, uint8_t ret_data[TRP_KEY_SIZE_MAX]);

#endif
