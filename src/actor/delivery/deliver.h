/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivery: from a message cell to the mailbox, the channel, the link or the dead letters.
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_DELIVER_H
#define TROUPE_ACTOR_DELIVERY_DELIVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/delivery/system_message.h"
#include "actor/memory/body.h"
#include "actor/memory/cell_extra.h"
#include "actor/scheduler/dispatcher.h"
#include "base/view.h"

/* ---- on this dispatcher ---------------------------------------------------------------------- */

/* Everything that is not a plain message to a living actor. Takes the message over. */
void trp_deliver_other(trp_dispatcher_t *d, trp_message_t *message);
/* Drops a system message whose target has ended or never existed. A watch is answered first. */
void trp_deliver_system_dead(trp_dispatcher_t *d, trp_message_t *message);
/* Runs fn on this dispatcher soon, never at once: after the present activation, or in the next round. */
troupe_err_t trp_dispatcher_defer(trp_dispatcher_t *d, trp_task_fn fn);
/* Runs what was posted to this dispatcher. Outside callbacks. */
void trp_dispatcher_run_tasks(trp_dispatcher_t *d);
/* Appending to a mailbox that isn't plain. */
void trp_mailbox_append_special(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);
/* The same for who wants to know: TROUPE_DROP_LEN when it was taken, else the reason to drop it, which is
 * left to the caller. */
troupe_drop_t trp_mailbox_offer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

static TRP_ALWAYS_INLINE void trp_run_queue_push(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    cell->flags |= TRP_CELL_SCHEDULED;
    cell->run_next = NULL;
    if (d->run_first == NULL) {
        d->run_first = cell;
    } else {
        d->run_last->run_next = cell;
    }
    d->run_last = cell;
}

/* Puts a cell that has something to do into the run queue, unless it is there or running. */
static TRP_ALWAYS_INLINE void trp_schedule(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    if (TRP_UNLIKELY((cell->flags & (TRP_CELL_SCHEDULED | TRP_CELL_RUNNING)) == 0)) {
        trp_run_queue_push(d, cell);
    }
}

/* Appends without looking at bounds. */
static TRP_ALWAYS_INLINE void trp_mailbox_push(trp_dispatcher_t *d, troupe_actor_t *cell,
                                               trp_message_t *message)
{
    const size_t size = message->size;
    message->next = NULL;
    if (TRP_UNLIKELY(cell->head == NULL)) {
        cell->head = message;
    } else {
        cell->tail->next = message;
    }
    cell->tail = message;
    cell->mail_len++;
    cell->mail_size += size;
    d->backlog += TRP_MESSAGE_WEIGHT + size;
}

/* Whether a message just enters: nothing is special about the cell but, maybe, its bounds, and it is below
 * them. */
static TRP_ALWAYS_INLINE bool trp_mailbox_is_plain(const troupe_actor_t *cell)
{
    uint32_t special = cell->flags & TRP_CELL_SPECIAL;
    if (special == 0) {
        return TRP_LIKELY(cell->mail_len < TRP_MAILBOX_LEN_MAX &&
                          cell->mail_size < TRP_MAILBOX_SIZE_MAX);
    }
    return TRP_LIKELY(special == TRP_CELL_BOUNDED) && trp_extra_has_room(cell->extra, cell);
}

static TRP_ALWAYS_INLINE void trp_mailbox_append(trp_dispatcher_t *d, troupe_actor_t *cell,
                                                 trp_message_t *message)
{
    if (TRP_UNLIKELY(!trp_mailbox_is_plain(cell))) {
        trp_mailbox_append_special(d, cell, message);
        return;
    }
    trp_mailbox_push(d, cell, message);
    trp_schedule(d, cell);
}

/* Messages mostly come in runs for one actor, and the way through the slots is three loads in a row. */
static TRP_ALWAYS_INLINE bool trp_cell_was_found(const trp_dispatcher_t *d, uint64_t id)
{
    return TRP_LIKELY(d->found != NULL && d->found->id == id);
}

/* The living actor of that id; NULL otherwise. */
static TRP_ALWAYS_INLINE troupe_actor_t *trp_cell_find(trp_dispatcher_t *d, uint64_t id)
{
    if (trp_cell_was_found(d, id)) {
        return d->found;
    }
    trp_slot_t *entry = trp_slot_table_entry(&d->slots, trp_id_slot(id));
    if (TRP_UNLIKELY(entry == NULL || entry->actor == NULL || entry->actor->id != id)) {
        return NULL;
    }
    d->found = entry->actor;
    return d->found;
}

/* Delivers to this dispatcher. Takes the message over. */
static TRP_ALWAYS_INLINE void trp_deliver(trp_dispatcher_t *d, trp_message_t *message)
{
    troupe_actor_t *cell = trp_cell_find(d, message->target);
    if (TRP_UNLIKELY(cell == NULL ||
                     (message->flags & (TRP_MESSAGE_SYSTEM | TRP_MESSAGE_TOPIC)) != 0)) {
        trp_deliver_other(d, message);
        return;
    }
    trp_mailbox_append(d, cell, message);
}

/* ---- to any dispatcher of this node ---------------------------------------------------------- */

void trp_route_far(trp_dispatcher_t *d, uint32_t index, trp_message_t *message);

/* Sends a cell whose target is of this node. */
static TRP_ALWAYS_INLINE void trp_route(trp_dispatcher_t *d, trp_message_t *message)
{
    if (trp_id_dispatcher(message->target) == d->index) {
        trp_deliver(d, message);
    } else {
        trp_route_far(d, trp_id_dispatcher(message->target), message);
    }
}

/* ---- system messages ------------------------------------------------------------------------- */

/* Sends a system message to any node; `size` bytes of body. Without memory it takes of the dispatcher's
 * reserve; when that is used up as well it can't be sent, which is counted as a drop. */
void trp_system_send(trp_dispatcher_t *d, troupe_ref_t to, trp_system_kind_t kind, uint64_t sender,
                     const void *body, size_t size);
/* Offers one to another node's link. TROUPE_DROP_LEN: it was taken; else why not, and it was never made. */
troupe_drop_t trp_system_offer(trp_dispatcher_t *d, troupe_ref_t to, trp_system_kind_t kind,
                               uint64_t sender, trp_view_t body);

/* ---- dead letters ---------------------------------------------------------------------------- */

/* What an asker is told of a message that was dropped for that reason. */
troupe_err_t trp_drop_error(troupe_drop_t reason);
/* Whether anybody hears of dead letters: a subscriber to them, or the log. */
bool trp_dead_letters_are_told(const trp_dispatcher_t *d);
/* Tells them of one that is counted already. */
void trp_dead_letter_tell(trp_dispatcher_t *d, const troupe_event_t *event);
/* Counts and reports a message that was not or is no longer a cell. `text` may be NULL. */
void trp_dispatcher_drop(trp_dispatcher_t *d, troupe_drop_t reason, troupe_ref_t target,
                         troupe_ref_t sender, uint16_t type, const char *text);
/* Counts a system message that could not be made or was refused. */
void trp_dispatcher_drop_system(trp_dispatcher_t *d, troupe_drop_t reason);
/* Counts, reports and frees; an ask is answered with the error. */
void trp_drop(trp_dispatcher_t *d, trp_message_t *message, troupe_drop_t reason);

/* Frees a message that nobody will take as the node ends, with what it carries. */
void trp_leftover_free(trp_dispatcher_t *d, trp_message_t *message);
/* The same of all in a channel to it and, when nobody sends through that any more, in its outbox. */
void trp_leftovers_free(trp_dispatcher_t *d, trp_channel_t *channel, bool has_no_owner);

/* ---- from links and topics ------------------------------------------------------------------- */

typedef enum trp_origin {
    TRP_ORIGIN_MADE,     /* Counted as made here. */
    TRP_ORIGIN_RECEIVED, /* Counted as received from a link. */
} trp_origin_t;

typedef struct trp_incoming {
    uint64_t target; /* Id of an actor or ask of this dispatcher. */
    troupe_ref_t sender;
    const void *data; /* Bytes, copied; or NULL: `shared`, of which a reference is taken. */
    size_t size;
    trp_body_t *shared;
    uint16_t type;
    bool is_frame; /* From a gateway's client. */
    trp_origin_t origin;
} trp_incoming_t;

/* A cell for what came in, with its sender and body set; NULL without memory or at the ceiling. Counts
 * nothing. */
trp_message_t *trp_incoming_cell(trp_dispatcher_t *d, const trp_incoming_t *in, bool is_system);
/* Makes a cell and delivers it. What can't be delivered is counted and reported. */
void trp_deliver_user(trp_dispatcher_t *d, const trp_incoming_t *in);
/* A system message of another node: watch, unwatch, terminated, poison, kill, ask failures. Unknown
 * kinds and bodies that don't fit are counted as protocol violations. */
void trp_deliver_system(trp_dispatcher_t *d, const trp_incoming_t *in, trp_system_kind_t kind);

static inline uint64_t *trp_origin_counter(trp_flow_t *flow, trp_origin_t origin)
{
    return origin == TRP_ORIGIN_RECEIVED ? &flow->received : &flow->made;
}

#endif
