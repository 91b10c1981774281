/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How the entity module takes part in delivery and in the life of its actors. It sets these hooks before the
 * dispatchers start.
 *
 * Thread rule: each hook runs on the dispatcher that it is given. */

#ifndef TROUPE_ACTOR_DELIVERY_ENTITY_HOOKS_H
#define TROUPE_ACTOR_DELIVERY_ENTITY_HOOKS_H

#include "actor/delivery/remote_hooks.h"
#include "actor/memory/cell.h"

typedef struct trp_entity_hooks {
    void *context; /* NULL: the node has no entity module. */
    /* Takes over a user message whose target has the slot TRP_SLOT_ENTITIES. May run inside any callback. */
    void (*arrive)(trp_dispatcher_t *d, trp_message_t *message);

    /* For actors with TRP_CELL_ENTITY. */

    /* Called in each activation, before the mail. If it returns false, it has set `park_on`. */
    bool (*may_run)(trp_dispatcher_t *d, troupe_actor_t *cell);
    /* The actor's `stop` has run, and its mail is dropped next. */
    void (*ended)(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason);

    /* For actors with TRP_CELL_STATEFUL. */

    /* A callback has failed. The actor is stopped, and its supervisor is not asked. */
    void (*failed)(trp_dispatcher_t *d, troupe_actor_t *cell);
    /* A callback that has set `attention` has returned. */
    void (*settle)(trp_dispatcher_t *d, troupe_actor_t *cell);
    /* Whether a message of that sender must wait for a commit. Asked once a dispatcher has such an actor. */
    bool (*must_defer)(trp_dispatcher_t *d, uint64_t sender);
    /* Keeps a copy of such a message. A system message is the failure of an ask. EOVERLOAD. */
    troupe_err_t (*defer)(trp_dispatcher_t *d, const trp_outgoing_t *out);
} trp_entity_hooks_t;

#endif
