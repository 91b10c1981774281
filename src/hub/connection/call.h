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

/* Tells the client. Returns why the result could not be told as it is. */
typedef troupe_err_t (*trp_hub_finish_fn)(trp_hub_call_t *call, troupe_hub_result_t *result);

struct trp_hub_call {
    troupe_hub_request_t request; /* First: the program's view of it. */
    trp_hub_connection_t *connection;
    trp_hub_finish_fn finish;
    troupe_text_t id;             /* As it came; empty: the authenticator's. */
    const trp_hub_route_t *route; /* NULL: it has none. */
    trp_hub_identity_t *admitted; /* While the authenticator's answer is given. */
    size_t filters_len;           /* That it has reached. */
    troupe_hub_ticket_t ticket;   /* 0: it is not deferred. */
    bool may_defer;
    bool is_answered;
};

/* Every member is named: else gcc clears it by `rep stos`, which is slow to start. */
static inline trp_hub_call_t trp_hub_call_make(trp_hub_connection_t *connection,
                                               trp_hub_finish_fn finish)
{
    return (trp_hub_call_t){
        .request = {.self = connection->self,
                    .hub = connection->hub,
                    .session = trp_hub_identity_session(connection->identity),
                    .action = {NULL, 0},
                    .data = {NULL, 0},
                    .message = NULL,
                    .http = NULL,
                    .context = NULL},
        .connection = connection,
        .finish = finish,
        .id = {NULL, 0},
        .route = NULL,
        .admitted = NULL,
        .filters_len = 0,
        .ticket = 0,
        .may_defer = false,
        .is_answered = false,
    };
}

/* Runs the program's function, and answers for it unless it has, or will. */
void trp_hub_call_run(trp_hub_call_t *call, troupe_hub_action_fn fn);

/* The call itself or its deferred copy, whichever is to be answered. NULL: it was. */
trp_hub_call_t *trp_hub_call_open(trp_hub_call_t *call);

/* These answer it. EBUSY: it was answered; else what its `finish` returns. */
troupe_err_t trp_hub_call_end(trp_hub_call_t *call, troupe_hub_result_t *result);
troupe_err_t trp_hub_call_fail(trp_hub_call_t *call, troupe_err_t failure);

/* Logs the failure, and returns the result that says no more of it than that. */
troupe_hub_result_t trp_hub_call_failure(const trp_hub_call_t *call, troupe_err_t failure);

/* As troupe_hub_defer and troupe_hub_resume. */
troupe_err_t trp_hub_call_defer(trp_hub_call_t *call);
trp_hub_call_t *trp_hub_call_find(trp_hub_connection_t *connection, troupe_hub_ticket_t ticket);

/* Fails the deferred calls whose time is over, and frees those that are answered. Outside the
 * program's functions. Returns when the next is due; TRP_CLOCK_NEVER. */
uint64_t trp_hub_calls_sweep(trp_hub_connection_t *connection, uint64_t now);

/* The connection ends. */
void trp_hub_calls_abandon(trp_hub_connection_t *connection);

#endif
