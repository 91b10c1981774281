/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What requests and answers carry: a message, packed; or, from a caller to a servant of the same node and back, as an
 * object, the struct itself with all that it points to.
 *
 *     head | headers | MessagePack
 *     head | headers | 0 to 7 bytes | where the struct was | struct | elements | texts | ...
 *
 * Either is bytes to whoever sends, queues, keeps or drops the frame. A copy of an object has pointers into the original, which
 * are put right by who reads it. So objects are read only from frames that no other node can have made: those of the room's
 * local types (internal.h). Frames lie at addresses that 8 divides.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_RPC_PAYLOAD_H
#define TROUPE_RPC_PAYLOAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <troupe/contract.h>

#include "base/view.h"
#include "rpc/buffer.h"

/* Larger ones are packed. A result has room for twice as much. */
#define TRP_OBJECT_SIZE_MAX (8u * 1024u * 1024u)

typedef struct trp_payload {
    const troupe_layout_t *layout;
    const void *message;
    bool is_object;            /* It may be one; once it is written: it is one. */
    troupe_problem_t *problem; /* Why it can't be written; NULL: nobody asks. */
} trp_payload_t;

/* The frame that it is written into, behind what is there. */
typedef struct trp_payload_room {
    uint8_t *frame;
    size_t size;
    size_t capacity;
} trp_payload_room_t;

/* Writes it and adds to the room's size what it takes. If that is larger than the capacity then, what was written is of no use,
 * and the caller comes back with more room. The errors of troupe_layout_pack. */
troupe_err_t trp_payload_write(trp_payload_t *payload, trp_payload_room_t *room);

/* The object in what follows the headers: aligned like the frame, and of the size that a copy of it has. */
trp_view_t trp_object_find(trp_view_t body);
/* The message in an object that was found, or in a copy that is aligned. Its pointers are put right: nobody else may read it
 * meanwhile, unless it lies where it was read before. */
void *trp_object_open(const troupe_layout_t *layout, const void *object);

/* Writes a request that has an object anew, packed. ENOMEM. */
troupe_err_t trp_request_pack(const troupe_layout_t *layout, trp_view_t request,
                              trp_rpc_buffer_t *ret_request);

#endif
