/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor that expands waiting publishes, and the mail that waits behind them. */

#include "actor/flow/state.h"

#include "actor/api/budget.h"
#include "actor/api/flow.h"
#include "actor/delivery/mailbox.h"
#include "actor/flow/receiver/congestion.h"
#include "actor/lifecycle/spawn.h"
#include "actor/memory/cell_extra.h"
#include "base/hash.h"
#include "base/text.h"

typedef struct relay_mail {
    uint64_t receiver;
    trp_message_t *message;
} relay_mail_t;

static trp_fanout_relay_t *relay_of(const trp_dispatcher_t *d)
{
    return &trp_core(d)->flow.relay;
}

/* An actor and its asks have different ids, but the same dispatcher. */
static uint64_t relay_sender_bit(const trp_dispatcher_t *d, trp_message_t *message)
{
    const troupe_ref_t sender = trp_message_sender(d, message);
    return UINT64_C(1) << (trp_hash_u64(sender.node) + trp_id_dispatcher(sender.id)) % 64;
}

static void relay_push(trp_fanout_relay_t *relay, trp_message_t *task, const trp_message_t *message)
{
    task->target = (uintptr_t)message;
    task->next = NULL;
    *(relay->first == NULL ? &relay->first : &relay->last->next) = task;
    relay->last = task;
}

/* ---- the actor ------------------------------------------------------------------------------- */

static void relay_on_turn_end(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)payload;
    (void)size;
    trp_parking_release(d, &relay_of(d)->turn_end);
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_fanout_relay_t *relay = relay_of(d);
    (void)state;
    if (relay->first == NULL || relay->first->target != (uintptr_t)d->message) {
        trp_drop_taken(self, message, TROUPE_DROP_NO_ACTOR);
        return TROUPE_OK;
    }
    do {
        trp_message_t *task = relay->first;
        trp_task_fn fn = NULL;
        memcpy((void *)&fn, trp_message_extension(task), sizeof(fn));
        fn(d, trp_message_payload(task), task->size);
        if (d->fate == TRP_FATE_KEPT) {
            return TROUPE_OK;
        }
        relay->first = task->next;
        trp_message_free(&d->pool, task);
    } while (relay->first != NULL && relay->first->target == 0);
    if (relay->first == NULL) {
        relay->senders = 0;
    }
    /* The relay waits for no single subscriber, but goes behind them all in the run queue. */
    trp_parking_cancel(d);
    if (trp_dispatcher_backlog(d) >= TRP_BACKLOG_HIGH &&
        trp_dispatcher_defer(d, relay_on_turn_end) == TROUPE_OK) {
        trp_parking_enter(d, &relay->turn_end);
    }
    return TROUPE_OK;
}

void trp_relay_retry(trp_dispatcher_t *d)
{
    trp_message_t *message = trp_message_detach(d);
    trp_mailbox_prepend(d, d->current, message, message);
    d->current->extra->put_back++;
    trp_budget_retry_later(d);
}

void trp_relay_fini(trp_dispatcher_t *d)
{
    trp_fanout_relay_t *relay = relay_of(d);
    while (relay->first != NULL) {
        trp_message_t *task = relay->first;
        relay->first = task->next;
        trp_task_abandon(d, task);
        trp_message_free(&d->pool, task);
    }
    relay->actor = UINT64_MAX; /* No actor has that id. */
}

/* NULL without memory, or once the dispatcher ends. */
static troupe_actor_t *relay_actor(trp_dispatcher_t *d)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "troupe.relay", .receive = relay_receive};
    if (relay_of(d)->actor == 0) {
        char name[16];
        trp_text_format(name, sizeof(name), "relay-%u", d->index);
        (void)!trp_spawn_guardian(d, &behavior, name, &relay_of(d)->actor);
    }
    troupe_actor_t *cell = trp_cell_find(d, relay_of(d)->actor);
    return cell != NULL && trp_extra_get(cell) != NULL ? cell : NULL;
}

bool trp_relay_put(trp_dispatcher_t *d, trp_message_t *message, const trp_arrival_t *arrival,
                   const trp_task_t *task)
{
    troupe_actor_t *cell = relay_actor(d);
    trp_message_t *made = cell != NULL ? trp_task_make(&d->pool, task) : NULL;
    if (made == NULL) {
        trp_message_free(&d->pool, message);
        return false;
    }
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    if ((cell->flags & TRP_CELL_CONGESTED) == 0) {
        trp_congestion_begin(d, cell);
    }
    message->target = cell->id;
    (void)trp_congestion_offer(d, cell, message, arrival);
    trp_mailbox_push(d, cell, message);
    trp_mailbox_kick(d, cell);
    relay_of(d)->senders |= relay_sender_bit(d, message);
    relay_push(relay_of(d), made, message);
    return true;
}

/* ---- keeping the order ----------------------------------------------------------------------- */

bool trp_relay_is_ahead(const trp_dispatcher_t *d)
{
    return relay_of(d)->first != NULL &&
           (d->current == NULL || d->current->id != relay_of(d)->actor);
}

bool trp_relay_post(trp_dispatcher_t *d, const trp_task_t *task)
{
    trp_message_t *made = trp_relay_is_ahead(d) ? trp_task_make(&d->pool, task) : NULL;
    if (made != NULL) {
        relay_push(relay_of(d), made, NULL);
    }
    return made != NULL;
}

static void relay_on_mail(trp_dispatcher_t *d, void *payload, size_t size)
{
    const relay_mail_t mail = TRP_PAYLOAD(relay_mail_t, payload, size);
    const trp_topic_hooks_t *topics = &d->runtime->topics;
    const bool is_system = (mail.message->flags & TRP_MESSAGE_SYSTEM) != 0;
    troupe_actor_t *cell = trp_cell_find(d, mail.receiver);
    relay_of(d)->kept[is_system]--;
    if (d->current == NULL) { /* The dispatcher ends. */
        trp_drop(d, mail.message, TROUPE_DROP_STOPPED);
    } else if (cell == NULL) {
        if (is_system || !topics->unread(topics->context, d, mail.receiver, mail.message)) {
            trp_drop(d, mail.message, TROUPE_DROP_STOPPED);
        }
    } else if (trp_id_is_ask(mail.message->target)) {
        trp_mailbox_append_answer(d, cell, mail.message);
    } else if (is_system) {
        trp_mailbox_append_system(d, cell, mail.message);
    } else {
        trp_mailbox_push(d, cell, mail.message);
        trp_mailbox_kick(d, cell);
    }
}

/* A poison or the end of a node may name no sender, and still comes after the publishes. */
TRP_NOINLINE bool trp_relay_keeps(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message)
{
    trp_fanout_relay_t *relay = relay_of(d);
    if (!trp_relay_is_ahead(d)) {
        trp_cell_set(cell, TRP_CELL_RELAYED, relay->first != NULL);
        return false;
    }
    const bool is_system = (message->flags & TRP_MESSAGE_SYSTEM) != 0;
    const bool is_end =
        is_system && (message->type == TRP_SYSTEM_POISON || message->type == TRP_SYSTEM_TERMINATED);
    const uint64_t bit = relay_sender_bit(d, message);
    const relay_mail_t mail = {cell->id, message};
    if ((!is_end && (relay->senders & bit) == 0) || (message->flags & TRP_MESSAGE_FRAME) != 0 ||
        !trp_relay_post(d, &(trp_task_t){relay_on_mail, relay_on_mail, &mail, sizeof(mail)})) {
        return false;
    }
    relay->senders |= bit;
    relay->kept[is_system]++;
    return true;
}
