/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client that is no node, as the actor has it that stands for it (rpc/endpoint/forward.h).
 *
 * Thread rule: that actor's. */

#ifndef TROUPE_RPC_ENDPOINT_CLIENT_STATE_H
#define TROUPE_RPC_ENDPOINT_CLIENT_STATE_H

#include <stdint.h>

#include <troupe/actor.h>

#include "base/list.h"
#include "base/view.h"
#include "rpc/frame.h"

/* An answer in pieces: a head of its own, and what follows, which is borrowed. */
typedef struct trp_passed {
    uint8_t head[TRP_ANSWER_SIZE];
    trp_view_t headers; /* Those that were added on the way; mostly empty. */
    trp_view_t rest;
} trp_passed_t;

/* Exactly once for each two-way call and each pull, with an answer in any case; not any more once the actor has stopped
 * or restarted. May be called before trp_forward returns. Also with notices, which answer no call: their id is 0. */
typedef troupe_err_t (*trp_forward_fn)(troupe_actor_t *self, void *state,
                                       const trp_passed_t *answer);

#define TRP_GUEST_HOMES 4u /* Services of which a client's own instances are remembered. */

/* Who has the client's own instance of a service. */
typedef struct trp_guest_home {
    uint64_t contract;
    troupe_ref_t servant;
} trp_guest_home_t;

/* The client, in the state of its actor. */
typedef struct trp_guest {
    trp_forward_fn on_answer;
    uint32_t calls_max; /* Calls and streams that it may have at once; beyond that EFULL. */
    uint32_t calls;     /* That it has. */
    uint32_t size_max; /* Of a request, which clients are told with descriptions; 0: they aren't. */
    troupe_text_t
        principal; /* Who it has proved to be; empty: nobody. What its frames say of that doesn't count. */
    uint64_t unserved; /* The version of which it was told last that nobody serves it. */
    trp_guest_home_t homes[TRP_GUEST_HOMES];
    uint32_t home_next; /* Which is replaced next. */
    trp_list_t asked;   /* Calls and pulls that wait for their answer. */
    trp_list_t streams; /* Between two pulls, the longest idle first. */
} trp_guest_t;

#endif
