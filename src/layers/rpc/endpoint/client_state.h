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
#include "base/multimap.h"
#include "base/view.h"
#include "rpc/call_pacer.h"
#include "rpc/frame.h"

/* An answer for the client: a rewritten head, and borrowed views of the rest. */
typedef struct trp_forward_answer {
    uint8_t head[TRP_ANSWER_SIZE];
    trp_view_t headers; /* Added by the endpoint; usually empty. */
    trp_view_t rest;
} trp_forward_answer_t;

/* Called exactly once for each two-way call and each pull, unless the actor stops or restarts first. It may run
 * before trp_forward returns. Also called for notices, whose id is 0. */
typedef troupe_err_t (*trp_forward_fn)(troupe_actor_t *self, void *state, const trp_forward_answer_t *answer);

/* The client's traffic to one servant. */
typedef struct trp_client_route {
    trp_list_link_t link;
    troupe_ref_t servant;
    uint64_t contract;
    bool has_session;  /* The servant is a host that was called with the client's own key. */
    bool is_home;      /* Such calls still go there. */
    uint32_t forwards; /* The records that point here. */
    uint64_t used_ns;
    trp_call_pacer_t pacer;
} trp_client_route_t;

/* Embedded in the session's state. */
typedef struct trp_endpoint_client {
    trp_forward_fn on_answer;
    /* Called after waiting calls were sent, so that reading can resume. May be NULL. */
    void (*on_progress)(troupe_actor_t *self, void *state);
    uint32_t calls_max; /* Limit of concurrent calls and streams; more get EFULL. */
    uint32_t calls;
    uint32_t oneways;                    /* One-way calls that wait. */
    uint32_t oneways_at_request;         /* When the client asked for a confirmation; 0 after a notice. */
    uint32_t size_max;                   /* The request limit, sent with descriptions; 0: not sent. */
    size_t kept_size;                    /* The requests that wait, or are kept for a retry. */
    bool is_behind;                      /* The client has not read its answers, so all calls wait. */
    bool owes_confirmation;              /* The client wants a notice once no one-way call waits. */
    bool is_trusted;                     /* The limits for outside clients do not apply. */
    bool is_unpaced;                     /* No call waits for a window. */
    troupe_text_t principal;             /* Authenticated, never taken from a frame; may be empty. */
    uint64_t unserved;                   /* The last version reported to the client as not served. */
    uint64_t own_key;                    /* Names the sessions that have no key from the client; 0: not drawn yet. */
    const struct trp_exposed *exposed;   /* NULL: the endpoint has no list of services. */
    const struct trp_exposure *exposure; /* The list's entry for the version that was called last, */
    uint64_t exposure_contract;          /* and that version. */
    trp_list_t routes;
    trp_list_t asked;                /* Calls and pulls that wait for their answer. */
    trp_multimap_t by_id, by_number; /* Calls enter these only when one is sought. */
    trp_list_t streams;              /* Streams between two pulls, the longest idle first. */
} trp_endpoint_client_t;

#endif
