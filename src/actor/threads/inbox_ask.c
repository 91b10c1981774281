/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Plain threads ask through their inbox: its actor asks for them, on its dispatcher.
 *
 *     thread --task--> inbox's dispatcher --question--> whoever is asked
 *        sleeps until its own deadline <--latch-- answer, failure, end of the actor
 *
 * The thread does not rely on the dispatcher's timers: an actor may hold that one for longer than it wants to wait. So
 * the question may be open still when nobody waits any more, and what both know of it belongs to both. */

#include <string.h>

#include "actor/behavior/ask_reply.h"
#include "actor/delivery/send.h"
#include "actor/threads/external_send.h"
#include "actor/threads/inbox.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"

typedef struct inbox_ask {
    _Atomic uint32_t refs;   /* The thread's, and one of its task or its actor's ask. */
    _Atomic bool is_settled; /* By the answer or by the thread's deadline, whichever was first. */
    trp_latch_t latch;       /* The fields below are set. */
    troupe_err_t err;
    troupe_letter_t *reply;
    /* The question. */
    uint64_t inbox_id;
    troupe_ref_t to;
    trp_body_t *body;
    uint64_t deadline_ns;
} inbox_ask_t;

static void ask_unref(inbox_ask_t *ask)
{
    /* Acquire and release: whoever is last sees what the other did with it. */
    if (atomic_fetch_sub_explicit(&ask->refs, 1, memory_order_acq_rel) == 1) {
        trp_body_unref(ask->body);
        trp_free(ask);
    }
}

/* ---- on the inbox's dispatcher --------------------------------------------------------------- */

/* Gives the thread its answer, and the dispatcher's reference away. False: it does not wait any more. */
static bool ask_settle(inbox_ask_t *ask, troupe_err_t err, troupe_letter_t *reply)
{
    bool is_first = !atomic_exchange(&ask->is_settled, true);
    if (is_first) {
        ask->err = err;
        ask->reply = reply;
        if (trp_latch_set(&ask->latch)) {
            trp_latch_wake(&ask->latch);
        }
    }
    ask_unref(ask);
    return is_first;
}

static troupe_err_t ask_replied(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                void *context)
{
    (void)state;
    if (reply->error != TROUPE_OK) {
        (void)ask_settle(context, reply->error, NULL);
        return TROUPE_OK;
    }
    trp_dispatcher_t *d = self->dispatcher;
    troupe_letter_t *letter = trp_letter_take(d, &reply->message);
    if (!ask_settle(context, letter == NULL ? TROUPE_ENOMEM : TROUPE_OK, letter)) {
        trp_letter_refuse(d, letter, troupe_self(self), &reply->message, TROUPE_DROP_LATE_REPLY);
    }
    return TROUPE_OK;
}

/* The inbox's actor has stopped. */
static void ask_abandoned(trp_dispatcher_t *d, void *context)
{
    (void)d;
    (void)ask_settle(context, TROUPE_ESTOPPED, NULL);
}

/* A question whose time is over is not sent. */
static troupe_err_t ask_send(trp_dispatcher_t *d, inbox_ask_t *ask)
{
    troupe_actor_t *cell = trp_cell_find(d, ask->inbox_id);
    if (cell == NULL) {
        return TROUPE_ESTOPPED;
    }
    uint64_t now = trp_dispatcher_now(d);
    if (now >= ask->deadline_ns || atomic_load(&ask->is_settled)) {
        return TROUPE_ETIMEOUT;
    }
    /* Its clock is that of the round, which may have begun before the thread's. */
    uint64_t left_ms = (ask->deadline_ns - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS;
    left_ms = left_ms < TROUPE_ASK_TIMEOUT_MAX_MS ? left_ms : TROUPE_ASK_TIMEOUT_MAX_MS;
    troupe_type_t type = {ask->body->type};
    trp_letter_spec_t question = {ask->to, 0, type, ask->body->data, ask->body->size};
    troupe_err_t err = trp_ask(cell, &question, (uint32_t)left_ms, ask_replied, ask);
    if (err == TROUPE_OK) {
        (void)trp_ask_on_abandon(cell, ask_abandoned);
    }
    return err;
}

static void ask_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    inbox_ask_t *ask = NULL;
    TRP_ASSERT(size == sizeof(ask));
    memcpy(&ask, payload, sizeof(ask));
    troupe_err_t err = ask_send(d, ask);
    if (err != TROUPE_OK) {
        (void)ask_settle(ask, err, NULL);
    }
}

/* The node ends. */
static void ask_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    inbox_ask_t *ask = NULL;
    TRP_ASSERT(size == sizeof(ask));
    memcpy(&ask, payload, sizeof(ask));
    ask_abandoned(d, ask);
}

/* ---- the thread ------------------------------------------------------------------------------ */

static troupe_err_t ask_new(trp_runtime_t *runtime, troupe_type_t type, const void *body,
                            size_t size, inbox_ask_t **ret_ask)
{
    if (!trp_types_fits(&runtime->types, type, size)) {
        return trp_types_check(&runtime->types, type, size);
    }
    inbox_ask_t *ask = trp_calloc(1, sizeof(*ask));
    if (ask == NULL) {
        return TROUPE_ENOMEM;
    }
    ask->body = trp_body_new(&runtime->depot, size, false);
    if (ask->body == NULL) {
        trp_free(ask);
        return TROUPE_EOVERLOAD;
    }
    ask->body->type = type.id;
    if (size > 0) {
        memcpy(ask->body->data, body, size);
    }
    atomic_init(&ask->refs, 1);
    trp_latch_init(&ask->latch);
    *ret_ask = ask;
    return TROUPE_OK;
}

/* Gives the question to the inbox's dispatcher, once there is room for it. */
static troupe_err_t ask_post(trp_runtime_t *runtime, inbox_ask_t *ask)
{
    uint32_t index = trp_id_dispatcher(ask->inbox_id);
    troupe_err_t err = trp_external_wait(runtime, index, ask->to, ask->deadline_ns);
    if (err != TROUPE_OK) {
        return err == TROUPE_EFULL ? TROUPE_ETIMEOUT : err;
    }
    trp_task_t task = {ask_task, ask_abandon, &ask, sizeof(ask)};
    atomic_fetch_add_explicit(&ask->refs, 1, memory_order_relaxed);
    err = trp_runtime_post_task(runtime, index, &task);
    if (err != TROUPE_OK) {
        ask_unref(ask);
    }
    return err;
}

static troupe_err_t ask_wait(inbox_ask_t *ask, troupe_letter_t **ret_reply)
{
    if (!trp_latch_wait(&ask->latch, ask->deadline_ns)) {
        if (!atomic_exchange(&ask->is_settled, true)) {
            return TROUPE_ETIMEOUT;
        }
        (void)trp_latch_wait(&ask->latch, TRP_CLOCK_NEVER); /* The answer comes this moment. */
    }
    if (ask->err == TROUPE_OK) {
        *ret_reply = ask->reply;
    }
    return ask->err;
}

troupe_err_t troupe_inbox_ask(troupe_inbox_t *inbox, troupe_ref_t to, troupe_type_t type,
                              const void *body, size_t size, uint32_t timeout_ms,
                              troupe_letter_t **ret_reply)
{
    if (inbox == NULL || ret_reply == NULL || troupe_ref_is_none(to) ||
        (body == NULL && size > 0) || timeout_ms == 0 || timeout_ms > TROUPE_ASK_TIMEOUT_MAX_MS) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_inbox_runtime(inbox);
    if (trp_external_is_inside(runtime)) {
        return TROUPE_ETHREAD;
    }
    inbox_ask_t *ask = NULL;
    troupe_err_t err = ask_new(runtime, type, body, size, &ask);
    if (err != TROUPE_OK) {
        return err;
    }
    ask->inbox_id = troupe_inbox_ref(inbox).id;
    ask->to = to;
    ask->deadline_ns = trp_clock_now() + timeout_ms * TRP_NS_PER_MS;
    err = ask_post(runtime, ask);
    if (err == TROUPE_OK) {
        err = ask_wait(ask, ret_reply);
    }
    ask_unref(ask);
    return err;
}
