/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Holding: an actor that takes only answers and signals for a while. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_BEHAVIOR_HOLD_H
#define TROUPE_ACTOR_BEHAVIOR_HOLD_H

#include "actor/memory/cell_extra.h"
#include "actor/scheduler/dispatcher.h"

constexpr uint32_t TRP_HOLD_MS_DEFAULT = 30000;

/* Ends a hold without a signal. */
void trp_hold_cancel(trp_dispatcher_t *d, troupe_actor_t *cell);
/* A hold reached its deadline: ends it and raises the signal. Inside an activation. */
void trp_hold_expired(trp_dispatcher_t *d, troupe_actor_t *cell);

static inline bool trp_handler_is_open(const troupe_actor_t *cell)
{
    return cell->extra != nullptr && cell->extra->handler != nullptr;
}

/* Notes the target of the running actor's ask. If the actor is held, the end of the callback keeps it. */
static inline void trp_handler_note_ask(trp_dispatcher_t *d, uint64_t ask, uint64_t actor)
{
    trp_core(d)->last_target.ask = ask;
    trp_core(d)->last_target.actor = actor;
    if (TRP_UNLIKELY((d->current->flags & TRP_CELL_HELD) != 0)) {
        d->attention = true;
    }
}

/* A callback has left the handler open. Keeps the target of the callback's last ask. */
void trp_handler_keep_target(trp_dispatcher_t *d, troupe_actor_t *cell);

/* Whether others can cause this failure at will: the handler serves a call or an entry, or it serves an ask, and
 * something that it has waited for was late, absent or unwilling. */
bool trp_handler_expects(const troupe_actor_t *cell, troupe_err_t error);

#endif
