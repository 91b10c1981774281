/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The three ways to call: with a callback, waiting, and as an actor. */

#include <troupe/hub_client.h>

#include <string.h>

#include "actor/behavior/ask_reply.h"
#include "actor/scheduler/thread_check.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "base/latch.h"
#include "base/memory.h"
#include "hub/client/client_driver.h"

/* ---- to the client's dispatcher -------------------------------------------------------------- */

typedef struct order {
    trp_hubc_call_t *call;
} order_t;

static trp_hubc_call_t *order_call(const void *payload, size_t size)
{
    order_t order;
    TRP_ASSERT(size == sizeof(order));
    memcpy(&order, payload, sizeof(order));
    return order.call;
}

static void order_run(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_hubc_take(order_call(payload, size));
}

static void order_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_hubc_call_reply(NULL, order_call(payload, size),
                        &(trp_hubc_outcome_t){.error = TROUPE_ESTOPPED});
}

static troupe_err_t order_post(troupe_hub_client_t *client, const troupe_hub_call_t *wish,
                               const trp_hubc_taker_t *taker)
{
    order_t order = {NULL};
    troupe_err_t err = trp_hubc_call_create(client, wish, &order.call);
    if (err == TROUPE_OK) {
        err = trp_hubc_call_admit(order.call, taker);
    }
    if (err == TROUPE_OK) {
        const trp_task_t task = {order_run, order_abandon, &order, sizeof(order)};
        err = trp_runtime_post_task(client->runtime, trp_id_dispatcher(client->ref.id), &task);
    }
    if (err != TROUPE_OK) {
        trp_hubc_call_destroy(&order.call);
    }
    return err;
}

troupe_err_t troupe_hub_client_begin(troupe_hub_client_t *client, const troupe_hub_call_t *call,
                                     troupe_hub_reply_fn on_reply, void *context)
{
    if (client == NULL || call == NULL || on_reply == NULL) {
        return TROUPE_EINVAL;
    }
    return order_post(client, call, &(trp_hubc_taker_t){.borrow = on_reply, .context = context});
}

/* ---- threads that wait ----------------------------------------------------------------------- */

typedef struct waiter {
    trp_latch_t done;
    troupe_hub_reply_t reply;
} waiter_t;

static void waiter_keep(trp_dispatcher_t *d, void *context, const troupe_hub_reply_t *reply)
{
    (void)d;
    waiter_t *waiter = context;
    waiter->reply = *reply;
    if (trp_latch_set(&waiter->done)) {
        trp_latch_wake(&waiter->done);
    }
}

/* The call has its own deadlines, and ends with the node at the latest. */
static troupe_err_t waiter_call(waiter_t *waiter, troupe_hub_client_t *client,
                                const troupe_hub_call_t *call)
{
    if (trp_external_is_inside(client->runtime)) {
        return TROUPE_ETHREAD;
    }
    trp_latch_init(&waiter->done);
    troupe_err_t err =
        order_post(client, call, &(trp_hubc_taker_t){.keep = waiter_keep, .context = waiter});
    if (err == TROUPE_OK) {
        (void)trp_latch_wait(&waiter->done, TRP_CLOCK_NEVER);
    }
    return err;
}

troupe_err_t troupe_hub_client_call(troupe_hub_client_t *client, const troupe_hub_call_t *call,
                                    troupe_hub_reply_t *reply)
{
    waiter_t waiter = {0};
    troupe_err_t err =
        client != NULL && call != NULL ? waiter_call(&waiter, client, call) : TROUPE_EINVAL;
    if (err != TROUPE_OK) {
        trp_hubc_reply_init(&waiter.reply, err, NULL);
    }
    if (reply != NULL) {
        *reply = waiter.reply;
    } else {
        troupe_hub_reply_fini(&waiter.reply);
    }
    return waiter.reply.error;
}

/* ---- actors ---------------------------------------------------------------------------------- */

/* Shared by the call and an ask of the actor, of which either may end first. The reply stays here,
 * and the ask is only ended: that takes a system message, which no ceiling refuses. */
typedef struct asker {
    waiter_t waiter;
    _Atomic uint32_t refs;
    uint64_t ask;
    troupe_hub_ask_fn on_reply;
    void *context;
} asker_t;

static void asker_unref(trp_dispatcher_t *d, void *context)
{
    (void)d;
    asker_t *asker = context;
    /* Release and acquire: pairs with itself, so that the other side has finished. */
    if (atomic_fetch_sub_explicit(&asker->refs, 1, memory_order_acq_rel) == 1) {
        troupe_hub_reply_fini(&asker->waiter.reply);
        trp_free(asker);
    }
}

static void asker_keep(trp_dispatcher_t *d, void *context, const troupe_hub_reply_t *reply)
{
    asker_t *asker = context;
    waiter_keep(d, &asker->waiter, reply);
    if (d != NULL) {
        trp_ask_reply_fail(d, trp_dispatcher_ref(d, asker->ask), TROUPE_EEND);
    }
    asker_unref(d, asker);
}

static troupe_err_t asker_on_end(troupe_actor_t *self, void *state, const troupe_reply_t *end,
                                 void *context)
{
    asker_t *asker = context;
    const troupe_hub_reply_t *reply = &asker->waiter.reply;
    troupe_hub_reply_t overdue;
    if (!trp_latch_is_set(&asker->waiter.done)) {
        trp_hubc_reply_init(&overdue, end->error, "an actor waits for a day at most");
        overdue.phase = TROUPE_HUB_PHASE_ANSWER;
        overdue.was_sent = true; /* For all that is known here. */
        reply = &overdue;
    }
    troupe_err_t err = asker->on_reply(self, state, reply, asker->context);
    asker_unref(self->dispatcher, asker);
    return err;
}

static troupe_err_t asker_call(asker_t *asker, troupe_actor_t *self, troupe_hub_client_t *client,
                               const troupe_hub_call_t *call)
{
    troupe_err_t err =
        trp_ask_open(self, 0, TROUPE_ASK_TIMEOUT_MAX_MS, asker_on_end, asker, &asker->ask);
    if (err != TROUPE_OK) {
        return err;
    }
    (void)trp_ask_on_abandon(self, asker_unref);
    err = order_post(client, call, &(trp_hubc_taker_t){.keep = asker_keep, .context = asker});
    if (err != TROUPE_OK) {
        trp_ask_cancel(self->dispatcher, asker->ask);
    }
    return err;
}

troupe_err_t troupe_hub_client_ask(troupe_actor_t *self, troupe_hub_client_t *client,
                                   const troupe_hub_call_t *call, troupe_hub_ask_fn on_reply,
                                   void *context)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    if (client == NULL || call == NULL || on_reply == NULL ||
        troupe_actor_node(self) != client->runtime->node) {
        return TROUPE_EINVAL;
    }
    asker_t *asker = trp_calloc(1, sizeof(*asker));
    if (asker == NULL) {
        return TROUPE_ENOMEM;
    }
    trp_latch_init(&asker->waiter.done);
    atomic_init(&asker->refs, 2);
    asker->on_reply = on_reply;
    asker->context = context;
    troupe_err_t err = asker_call(asker, self, client, call);
    if (err != TROUPE_OK) {
        trp_free(asker);
    }
    return err;
}
