/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who gets the requests of clients without a node, and what is kept of a request until its answer.
 *
 * Thread rule: the dispatcher of the client's actor. */

#ifndef TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H
#define TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H

#include <stdbool.h>
#include <stdint.h>

#include "base/list.h"
#include "rpc/buffer.h"
#include "rpc/endpoint/client_state.h"
#include "rpc/internal.h"

#define TRP_FORWARD_KEY_SIZE_MAX 255u

/* A request that was passed on, until its answer; or a stream between two pulls. */
struct trp_forward {
    trp_node_link_t link; /* In the guest's `asked` or `streams`. */
    trp_forward_t *next_free;
    trp_forward_t *next; /* Of all that the shard has. */
    trp_rpc_shard_t *shard;
    trp_guest_t *guest;
    uint64_t id;  /* The client's. */
    uint64_t ask; /* What the servant knows it by. */
    troupe_ref_t servant;
    uint64_t stream;  /* The servant's name for it; 0: it is none. */
    uint64_t number;  /* What the client calls it. */
    uint64_t idle_ns; /* Since when it is. */
    bool is_question; /* For a description. */
    uint64_t end_ns;  /* When the client gives up. */
    trp_rpc_buffer_t
        request; /* For another servant, should this one refuse it; empty: it isn't sent again. */
    uint32_t tries;   /* Servants that had it before. */
    uint32_t repeats; /* How often one got it again for another instance. */
    bool has_own_key; /* The key is the client itself. */
    uint8_t key_size; /* Which instance has it, for who cancels it. */
    char key[TRP_FORWARD_KEY_SIZE_MAX];
};

/* What a request consists of. */
typedef struct trp_forward_parts {
    trp_request_t head;
    trp_view_t headers;
    trp_view_t body;
    troupe_text_t key;
    bool has_own_key; /* It is the client itself. */
    troupe_ref_t servant;
} trp_forward_parts_t;

/* Finds a servant and the key for a request. EVERSION, ENOENT, EINVAL. */
troupe_err_t trp_forward_choose(const troupe_actor_t *self, trp_guest_t *guest,
                                trp_forward_parts_t *parts);
/* Makes the request that is kept one for another servant; false: there is none, or it may have been begun. */
bool trp_forward_choose_again(const troupe_actor_t *self, trp_forward_t *pass, troupe_err_t error);

/* How a request tells its time: as a point of this node's clock, or as what is left where it goes to another node. */
uint64_t trp_forward_time(const trp_rpc_shard_t *shard, troupe_ref_t servant, uint64_t left_ns);

#endif
