/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Giving up a call: the frame that tells its servant, whoever sends it, and the mark for a call that hasn't had its turn.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CANCEL_H
#define TROUPE_RPC_CANCEL_H

#include <stddef.h>
#include <stdint.h>

#include "rpc/frame.h"
#include "rpc/internal.h"

#define TRP_CANCEL_SIZE_MAX (TRP_REQUEST_SIZE + TROUPE_HEADERS_SIZE_MAX)

typedef struct trp_cancel {
    troupe_ref_t servant;
    uint64_t caller;    /* Id of the slot or ask that has waited. */
    uint64_t stream;    /* The servant's name for it; 0: it has sent nothing yet. */
    uint64_t end_ns;    /* Until when the call would have lasted. */
    trp_view_t headers; /* With the key by which a host finds who has it. */
} trp_cancel_t;

/* Writes the frame and returns its size. A call whose servant is of this node is marked at once; another node does so when
 * the frame comes in. `rpc` is NULL for a client without a node. */
size_t trp_cancel_put(trp_rpc_t *rpc, const trp_cancel_t *cancel, uint8_t out[TRP_CANCEL_SIZE_MAX]);

/* The headers of a request that is kept to be sent again; empty when none is. */
static inline trp_view_t trp_attempt_headers(const trp_attempt_t *attempt)
{
    const trp_rpc_buffer_t *request = &attempt->request;
    return request->size > 0
               ? trp_view_make(request->data + TRP_REQUEST_SIZE,
                               trp_load_le32(request->data + TRP_REQUEST_HEADERS_OFFSET))
               : trp_view_make(NULL, 0);
}

#endif
