/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state that a session actor keeps for a client without a node (see forward.h).
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_ENDPOINT_CLIENT_STATE_H
#define TROUPE_RPC_ENDPOINT_CLIENT_STATE_H

#include <stdint.h>

#include <troupe/actor.h>

#include "base/list.h"
#include "base/view.h"
#include "rpc/frame.h"

/* An answer for the client: a rewritten head, and borrowed views of the rest. */
typedef struct trp_forward_answer {
    uint8_t head[TRP_ANSWER_SIZE];
    trp_view_t headers; /* Added by the endpoint; usually empty. */
    trp_view_t rest;
} trp_forward_answer_t;

/* Called exactly once for each two-way call and each pull, unless the actor stops or restarts first. It may run
 * before trp_forward returns. Also called for notices, whose id is 0. */
typedef troupe_err_t (*trp_forward_fn)(troupe_actor_t *self, void *state,
                                       const trp_forward_answer_t *answer);

#define TRP_GUEST_HOMES 4u /* Per-caller instances remembered for each client. */

/* The host of the client's per-caller instance of a service. */
typedef struct trp_guest_home {
    uint64_t contract;
    troupe_ref_t servant;
} trp_guest_home_t;

/* Embedded in the session's state. */
typedef struct trp_guest {
    trp_forward_fn on_answer;
    uint32_t calls_max; /* Limit of concurrent calls and streams; more get EFULL. */
    uint32_t calls;
    uint32_t size_max;       /* The request limit, sent with descriptions; 0: not sent. */
    troupe_text_t principal; /* Authenticated, never taken from a frame; may be empty. */
    uint64_t unserved;       /* The last version reported to the client as not served. */
    uint64_t own_key; /* Names the sessions that have no key from the client; 0: not drawn yet. */
    trp_guest_home_t homes[TRP_GUEST_HOMES];
    uint32_t home_next; /* The entry to replace next. */
    trp_list_t asked;   /* Calls and pulls that wait for their answer. */
    trp_list_t streams; /* Streams between two pulls, the longest idle first. */
} trp_guest_t;

#endif
