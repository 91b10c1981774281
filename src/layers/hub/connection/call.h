/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A call: one run of an action, or of the authenticator, until its answer. It lies on the stack
 * while the program's function runs, and is copied only if that defers it.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_CONNECTION_CALL_H
#define TROUPE_HUB_CONNECTION_CALL_H

#include "hub/connection/connection.h"

typedef struct trp_hub_call trp_hub_call_t;

/* Sends the result to the client. An error means that a failure was sent instead. */
typedef troupe_err_t (*trp_hub_finish_fn)(trp_hub_call_t *call, troupe_hub_result_t *result);

struct trp_hub_call {
    troupe_hub_request_t request; /* The public part. */
    trp_hub_connection_t *connection;
    trp_hub_finish_fn finish;
    troupe_text_t id;             /* Raw JSON; empty for the authenticator. */
    const trp_hub_route_t *route; /* NULL: it has none. */
    trp_hub_identity_t *admitted; /* Set during troupe_hub_admit. */
    const char *problem;          /* Set while an invalid request is refused; may be NULL. */
    size_t filters_len;           /* Filters entered so far. */
    troupe_hub_ticket_t ticket;   /* 0: it is not deferred. */
    bool may_defer;
    bool is_answered;
    bool is_cancelled;
};

/* Every member is named, because gcc would otherwise clear the struct with `rep stos`, which is slow to start. */
static inline trp_hub_call_t trp_hub_call_make(trp_hub_connection_t *connection, trp_hub_finish_fn finish)
{
    return (trp_hub_call_t){
        .request = {.self = connection->self,
                    .hub = connection->hub,
                    .session = trp_hub_identity_session(connection->identity),
                    .action = {nullptr, 0},
                    .data = {nullptr, 0},
                    .message = nullptr,
                    .http = nullptr,
                    .context = nullptr},
        .connection = connection,
        .finish = finish,
        .id = {nullptr, 0},
        .route = nullptr,
        .admitted = nullptr,
        .problem = nullptr,
        .filters_len = 0,
        .ticket = 0,
        .may_defer = false,
        .is_answered = false,
        .is_cancelled = false,
    };
}

/* Runs the program's function. Answers the call if the function neither answered nor deferred it. */
void trp_hub_call_run(trp_hub_call_t *call, troupe_hub_action_fn fn);

/* Returns the call, or its deferred copy if it has one. NULL: already answered. */
trp_hub_call_t *trp_hub_call_open(trp_hub_call_t *call);

/* These answer the call, and return the result of its `finish`. EBUSY: already answered. */
troupe_err_t trp_hub_call_end(trp_hub_call_t *call, troupe_hub_result_t *result);
troupe_err_t trp_hub_call_fail(trp_hub_call_t *call, troupe_err_t failure);

/* Logs the failure, and returns a generic error result that hides the cause from the client. */
troupe_hub_result_t trp_hub_call_failure(const trp_hub_call_t *call, troupe_err_t failure);

/* As troupe_hub_defer and troupe_hub_resume. */
troupe_err_t trp_hub_call_defer(trp_hub_call_t *call);
trp_hub_call_t *trp_hub_call_find(trp_hub_connection_t *connection, troupe_hub_ticket_t ticket);

/* Where a deferred call keeps the call to a service that it waits for. If the deferred call ends first, that call is
 * cancelled. */
struct trp_actor_call **trp_hub_call_nested(trp_hub_call_t *deferred);

/* Fails expired deferred calls, and frees answered ones. Must not run inside the program's functions. Returns the
 * next deadline, or TRP_CLOCK_NEVER. */
uint64_t trp_hub_calls_sweep(trp_hub_connection_t *connection, uint64_t now);

/* Fails the deferred call with that id. False: there is none, or it is one of the hub's own actions. */
bool trp_hub_calls_cancel(trp_hub_connection_t *connection, troupe_text_t id);

/* Frees all deferred calls when the connection ends. */
void trp_hub_calls_abandon(trp_hub_connection_t *connection);

#endif
