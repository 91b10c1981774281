/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The record of a forwarded request, and the choice of its servant.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H
#define TROUPE_RPC_ENDPOINT_FORWARD_SELECT_H

#include <stdint.h>

#include "base/list.h"
#include "rpc/buffer.h"
#include "rpc/endpoint/client_state.h"
#include "rpc/internal.h"

constexpr uint32_t TRP_FORWARD_KEY_SIZE_MAX = 255;

typedef enum trp_forward_kind {
    TRP_FORWARD_CALL,
    TRP_FORWARD_DESCRIBE,
    TRP_FORWARD_ONEWAY,
    TRP_FORWARD_PROBE,
} trp_forward_kind_t;

/* A request that waits for its window or its answer, or a stream between two pulls. */
struct trp_forward {
    trp_list_link_t link;   /* In the client's `asked` or `streams`, if the client expects an answer. */
    trp_paced_call_t paced; /* Linked while it waits in the route's pacer. */
    trp_multimap_link_t by_id, by_number;
    trp_forward_t *next_free;
    trp_forward_t *next; /* In the shard's list of all records. */
    trp_rpc_shard_t *shard;
    trp_endpoint_client_t *client;
    trp_client_route_t *route; /* To the servant that was chosen first. */
    trp_forward_kind_t kind;
    bool is_per_caller; /* The service has an instance for each caller. */
    trp_call_charge_t charge;
    trp_call_queue_t *probed; /* Probes only. */
    trp_attempt_t attempt;
    uint64_t id;       /* The client's call id. */
    uint64_t ask;      /* The id by which the servant identifies the call. */
    uint64_t stream;   /* The servant's stream id; 0: not a stream. */
    uint64_t number;   /* The stream id that the client sees. */
    uint64_t since_ns; /* When the stream became idle. */
};

/* A parsed request. */
typedef struct trp_forward_parts {
    trp_request_t head;
    trp_view_t headers;
    trp_view_t body;
    troupe_text_t key;
    uint64_t key_hash;
    bool is_per_caller;
    bool is_keyed; /* The key selects an instance. */
    trp_client_route_t *route;
} trp_forward_parts_t;

/* Finds the route and the key for a request. EVERSION, ENOENT, EINVAL, ENOMEM, ESYSTEM; with a list of services
 * also EMETHOD, EPERM and ECONFIG. */
troupe_err_t trp_forward_choose(const troupe_actor_t *self, trp_endpoint_client_t *client, trp_forward_parts_t *parts);
/* Chooses the servant for the next attempt. False: there is none. */
bool trp_forward_choose_again(const troupe_actor_t *self, trp_forward_t *forward, trp_retry_t retry);

#endif
