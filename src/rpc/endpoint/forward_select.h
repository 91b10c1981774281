/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The record of a forwarded request, and the choice of its servant.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H
#define TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/list.h"
#include "rpc/buffer.h"
#include "rpc/endpoint/client_state.h"
#include "rpc/internal.h"

#define TRP_FORWARD_KEY_SIZE_MAX 255u

/* A forwarded request that awaits its answer, or a stream between two pulls. */
struct trp_forward {
    trp_node_link_t link; /* In the guest's `asked` or `streams`. */
    trp_forward_t *next_free;
    trp_forward_t *next; /* In the shard's list of all records. */
    trp_rpc_shard_t *shard;
    trp_guest_t *guest;
    uint64_t id;  /* The client's call id. */
    uint64_t ask; /* The id by which the servant identifies the call. */
    troupe_ref_t servant;
    uint64_t stream;          /* The servant's stream id; 0: not a stream. */
    uint64_t number;          /* The stream id that the client sees. */
    uint64_t idle_ns;         /* When the stream became idle. */
    bool is_describe;         /* A describe request. */
    uint64_t end_ns;          /* The call's deadline. */
    trp_rpc_buffer_t request; /* Kept for retries; empty: no retry. */
    uint32_t tries;           /* Servants that have failed the call. */
    uint32_t repeats;         /* Retries on the same host. */
    bool has_own_key;         /* The key is the client's `own_key`. */
    uint8_t key_size;         /* The key is kept for cancels and retries. */
    char key[TRP_FORWARD_KEY_SIZE_MAX];
};

/* A parsed request. */
typedef struct trp_forward_parts {
    trp_request_t head;
    trp_view_t headers;
    trp_view_t body;
    troupe_text_t key;
    bool has_own_key; /* The key is the client's `own_key`. */
    troupe_ref_t servant;
} trp_forward_parts_t;

/* Finds a servant and the key for a request. EVERSION, ENOENT, EINVAL. */
troupe_err_t trp_forward_choose(const troupe_actor_t *self, trp_guest_t *guest,
                                trp_forward_parts_t *parts);
/* Chooses the servant for a retry. False: there is none, or a retry is not allowed. */
bool trp_forward_choose_retry(const troupe_actor_t *self, trp_forward_t *forward,
                              troupe_err_t error);

/* The value of a request's time field: a deadline for a local servant, or the time left for a remote one. */
uint64_t trp_forward_time(const trp_rpc_shard_t *shard, troupe_ref_t servant, uint64_t left_ns);

#endif
