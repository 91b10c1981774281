/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cancelling a call: builds the cancel frame, and marks the call in case it is still queued.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CANCEL_H
#define TROUPE_RPC_CANCEL_H

#include <stddef.h>
#include <stdint.h>

#include "rpc/frame.h"
#include "rpc/internal.h"

constexpr uint32_t TRP_CANCEL_SIZE_MAX = TRP_REQUEST_SIZE + TROUPE_HEADERS_SIZE_MAX;

typedef struct trp_cancel {
    troupe_ref_t servant;
    uint64_t caller;    /* Id of the slot or ask that was waiting. */
    uint64_t stream;    /* The servant's stream id; 0: no reply has arrived yet. */
    uint64_t end_ns;    /* The call's deadline. */
    trp_view_t headers; /* They hold the key by which a host finds the instance. */
} trp_cancel_t;

/* Writes the frame and returns its size. A call to a local servant is marked at once; a remote node marks the call
 * when the frame arrives. `rpc` is NULL for a client without a node. */
size_t trp_cancel_put(trp_rpc_t *rpc, const trp_cancel_t *cancel, uint8_t out[TRP_CANCEL_SIZE_MAX]);

/* Ends the per-caller instances that `host` keeps for a caller's own key. `host` may be none. If the notice is lost,
 * the instances end when they are idle. */
void trp_cancel_sessions(troupe_actor_t *self, troupe_ref_t host, uint64_t own_key);

/* The headers of the request that is kept for retries; empty if none is kept. */
static inline trp_view_t trp_attempt_headers(const trp_attempt_t *attempt)
{
    const trp_rpc_buffer_t *request = &attempt->request;
    if (request->size == 0) {
        return trp_view_make(nullptr, 0);
    }
    return trp_view_make(request->data + TRP_REQUEST_SIZE, trp_load_le32(request->data + TRP_REQUEST_HEADERS_OFFSET));
}

/* The key, if it may be shown. */
static inline troupe_text_t trp_attempt_public_key(const trp_attempt_t *attempt)
{
    if (attempt != nullptr && attempt->has_public_key) {
        return trp_headers_find(trp_attempt_headers(attempt), TRP_HEADER_KEY);
    }
    return troupe_text_from("");
}

#endif
