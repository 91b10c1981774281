/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Handlers that outlast their first callback. A handler is *open* from its first hold, until a callback returns
 * without a hold, stops the actor or fails:
 *
 *     receive: hold --> on_reply: release, hold --> on_reply: release --> on_end --> an entity's commit
 *
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_ACTOR_API_HANDLER_H
#define TROUPE_ACTOR_API_HANDLER_H

#include "actor/api/actor.h"

/* With OK, it runs as part of the handler's last callback. With an error, it may run outside callbacks. */
typedef void (*trp_handler_end_fn)(troupe_actor_t *self, void *context, troupe_err_t error);

/* Whether the running handler goes on after this callback, and nobody waits for its end yet. */
bool trp_handler_goes_on(const troupe_actor_t *cell);
/* Has `on_end` called once, when that handler ends. */
void trp_handler_on_end(troupe_actor_t *cell, trp_handler_end_fn on_end, void *context);
/* Ends the open handler, if there is one. */
void trp_handler_end(troupe_actor_t *cell, troupe_err_t error);
/* When the open handler first held the actor; TRP_CLOCK_NEVER if none is open. */
uint64_t trp_handler_since(const troupe_actor_t *cell);

typedef enum trp_aborted {
    TRP_ABORTED_NO = 0,
    TRP_ABORTED_REQUEST, /* The actor goes on. */
    TRP_ABORTED_ACTOR,   /* The actor fails. */
} trp_aborted_t;

/* The effect of troupe_abort since the last call. Only for an actor that has had a child. */
trp_aborted_t trp_handler_take_aborted(troupe_actor_t *cell);

#endif
