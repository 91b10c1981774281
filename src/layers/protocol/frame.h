/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Puts frames together in a buffer: a key and a body, or an error. Thread rule: the buffer's. */

#ifndef TROUPE_PROTOCOL_FRAME_H
#define TROUPE_PROTOCOL_FRAME_H

#include "base/buf.h"
#include "protocol/protocol.h"

/* Both append to `out`. The key must fit the protocol's key format. ETOOBIG, ENOMEM; EINVAL: keys are members, and
 * the body is not an object. */
troupe_err_t trp_frame_put(const troupe_protocol_t *protocol, troupe_key_t key, trp_view_t body,
                           trp_buf_t *out);

/* Writes an error that quotes the offending frame's key. With MEMBER_NUMBER, the key is a native uint32_t. */
troupe_err_t trp_frame_put_error(const troupe_protocol_t *protocol, uint32_t code, trp_view_t about,
                                 trp_view_t text, trp_buf_t *out);

#endif
