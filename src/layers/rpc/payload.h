/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The body of a request or an answer. It is either a packed message or, within one node, an *object*: a flat copy of
 * the struct and all that it points to.
 *
 *     head | headers | MessagePack
 *     head | headers | 0 to 7 bytes | where the struct was | struct | elements | texts | ...
 *
 * Both are plain bytes to code that sends, queues or drops the frame. A copied object still points into the
 * original, until its reader relocates it. So objects are read only from frames that no peer can send: those of the
 * local types (internal.h). Frames are aligned to 8 bytes.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_RPC_PAYLOAD_H
#define TROUPE_RPC_PAYLOAD_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/contract.h>

#include "base/view.h"
#include "rpc/buffer.h"

/* Larger messages are packed. A result's memory limit is twice this. */
constexpr uint32_t TRP_OBJECT_SIZE_MAX = 8u * 1024u * 1024u;

typedef struct trp_payload {
    const troupe_layout_t *layout;
    const void *message;
    bool is_object;            /* In: an object is allowed. Out: an object was written. */
    troupe_problem_t *problem; /* Receives the reason for an error; may be NULL. */
    bool is_answer;            /* See trp_pack_answer. */
} trp_payload_t;

/* The frame that a payload is appended to. */
typedef struct trp_payload_buffer {
    uint8_t *frame;
    size_t size;
    size_t capacity;
} trp_payload_buffer_t;

/* Appends the payload, and adds its size to the buffer's. If the size then exceeds the capacity, the output is
 * invalid and the caller must retry with a larger buffer. The errors of troupe_layout_pack. */
troupe_err_t trp_payload_write(trp_payload_t *payload, trp_payload_buffer_t *buffer);

/* Returns the object in a body, without its alignment padding. */
trp_view_t trp_object_find(trp_view_t body);
/* Returns the message in an object, or in an aligned copy of one. If the object has moved, its pointers are
 * relocated in place, so no other thread may read it meanwhile. */
void *trp_object_open(const troupe_layout_t *layout, const void *object);

/* Copies a request that holds an object, with the message packed instead. ENOMEM. */
troupe_err_t trp_request_pack(const troupe_layout_t *layout, trp_view_t request, trp_rpc_buffer_t *ret_request);

#endif
