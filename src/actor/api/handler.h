/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The handler: the work of an actor for one request (<troupe/abort.h>). It is one callback, or several if the actor
 * holds in between.
 *
 *     d->handler --> the record of the running callback, which a layer sets around the program's code; or NULL
 *                        | the first troupe_hold copies it
 *                        v
 *                    the *open* handler, which the actor keeps until the handler ends
 *
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_ACTOR_API_HANDLER_H
#define TROUPE_ACTOR_API_HANDLER_H

#include "actor/api/actor.h"
#include "actor/api/dispatcher.h"

#define TRP_HANDLER_TEXT_SIZE 160u /* Longer names and keys are cut. */

/* A W3C traceparent with its zero: see trace/trace.h. */
typedef struct trp_trace_context {
    char text[56];
} trp_trace_context_t;

/* The request that a callback works for. Its pointers are borrowed for the callback. */
struct trp_handler {
    /* While a service's method runs. The call then has its names, deadline and principal (`fill` in hooks.h). */
    const struct troupe_call *call;
    const char *subject;  /* The service or topic; NULL: none. */
    const char *action;   /* The method or consumer, or "timer"; NULL: a plain message. */
    troupe_ref_t asker;   /* Waits for the answer; none if nobody does. */
    uint64_t deadline_ns; /* 0: none. */
    trp_view_t principal; /* Empty: anonymous. */
    const trp_trace_context_t *trace; /* NULL: that of the open handler, or none. */
    bool is_serving;   /* For a call or a consumer's entry, which others can make fail. */
    bool is_inherited; /* Calls that the callback makes get its principal and deadline. */
};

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

/* The trace that the actor's running callback works for, or NULL. */
const trp_trace_context_t *trp_handler_trace(const troupe_actor_t *cell);

typedef enum trp_aborted {
    TRP_ABORTED_NO = 0,
    TRP_ABORTED_REQUEST, /* The actor goes on. */
    TRP_ABORTED_ACTOR,   /* The actor fails. */
} trp_aborted_t;

/* The effect of troupe_abort since the last call. Only for an actor that has had a child. */
trp_aborted_t trp_handler_take_aborted(troupe_actor_t *cell);

/* ---- for people ------------------------------------------------------------------------------ */

/* The target of an ask. An ask has no room for it, so a dispatcher keeps only the last one, for the open handler. */
typedef struct trp_ask_target {
    uint64_t ask;
    uint64_t actor;   /* On the ask's node; 0: the target is an entity, or the ask is a sleep. */
    const char *kind; /* The entity's, which lives as long as the node; NULL: a sleep. */
    uint8_t key_size;
    char key[TRP_HANDLER_TEXT_SIZE / 2];
} trp_ask_target_t;

/* Notes that the running actor's ask goes to that entity. */
void trp_handler_note_entity_ask(trp_dispatcher_t *d, uint64_t ask, const char *kind,
                                 troupe_text_t key);

/* Printable texts about an open handler. */
typedef struct trp_handler_report {
    uint64_t age_ns;
    uint64_t left_ns;                      /* Until the deadline; TRP_CLOCK_NEVER: it has none. */
    char request[TRP_HANDLER_TEXT_SIZE];   /* "taxi.rides.cancel", "timer" or "message". */
    char principal[TRP_HANDLER_TEXT_SIZE]; /* Empty: anonymous. */
    char awaits[TRP_HANDLER_TEXT_SIZE];    /* "taxi.drivers/ann (accept)", "a sleep" or a list. */
} trp_handler_report_t;

/* False: the actor has no open handler. */
bool trp_handler_report(const troupe_actor_t *cell, trp_handler_report_t *ret_report);

/* Writes "KIND/KEY", made printable, and returns `out`. */
const char *trp_handler_name_entity(const char *kind, troupe_text_t key,
                                    char out[TRP_HANDLER_TEXT_SIZE]);
/* The same for an actor. It is "" unless the actor is an entity. */
const char *trp_cell_entity_name(const troupe_actor_t *cell, char out[TRP_HANDLER_TEXT_SIZE]);

#endif
