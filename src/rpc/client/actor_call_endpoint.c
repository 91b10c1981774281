/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls that actors make by endpoints. A slot of the connection's pending table has the call, as any other by that connection; whichever
 * thread gives it its answer sends that on to the actor's ask:
 *
 *     actor: ask, slot --frame--> endpoint --answer--> slot --task--> dispatcher --> ask --> on_reply
 *
 * The ask decides: what comes after its end is late. Until the slot is given back its thread may touch the node, which
 * waits for that at its end. */

#include <string.h>

#include "actor/behavior/ask_reply.h"
#include "base/assert.h"
#include "rpc/client/actor_call.h"
#include "rpc/pending/by_connection.h"

typedef struct far_answer {
    uint64_t ask;
    troupe_err_t error;
    uint32_t retries; /* That its slot has made. */
    trp_body_t *body; /* NULL: there is only the error. */
} far_answer_t;

/* ---- answers --------------------------------------------------------------------------------- */

static void far_count_retries(trp_dispatcher_t *d, const far_answer_t *answer)
{
    const trp_ask_t *ask = answer->retries > 0 ? trp_ask_table_find(&d->asks, answer->ask) : NULL;
    if (ask != NULL) {
        trp_asked_t *asked = ask->context;
        asked->underway.tally.retries += answer->retries;
    }
}

static void far_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    far_answer_t answer;
    TRP_ASSERT(size == sizeof(answer));
    memcpy(&answer, payload, sizeof(answer));
    const troupe_ref_t asker = {d->uid, answer.ask};
    far_count_retries(d, &answer);
    if (answer.body != NULL) {
        answer.error = trp_send_shared(d, asker, 0, answer.body);
        trp_body_unref(answer.body);
    }
    if (answer.error != TROUPE_OK) {
        trp_ask_reply_fail(d, asker, answer.error);
    }
}

/* The node ends. */
static void far_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    far_answer_t answer;
    (void)d;
    TRP_ASSERT(size == sizeof(answer));
    memcpy(&answer, payload, sizeof(answer));
    if (answer.body != NULL) {
        trp_body_unref(answer.body);
    }
}

static far_answer_t far_read(trp_rpc_t *rpc, const troupe_slot_t *slot)
{
    far_answer_t answer = {slot->attempt.asker, slot->error, slot->underway.tally.retries, NULL};
    if (slot->error == TROUPE_OK) {
        answer.body = trp_body_new(&rpc->runtime->depot, slot->size, false);
        answer.error = answer.body != NULL ? TROUPE_OK : TROUPE_EOVERLOAD;
    }
    if (answer.body != NULL) {
        answer.body->type = rpc->answer_type.id;
        memcpy(answer.body->data, trp_slot_data(slot), slot->size);
    }
    return answer;
}

/* Any thread. */
static void far_on_done(troupe_slot_t *slot)
{
    trp_rpc_t *rpc = slot->then_context;
    troupe_proxy_t *proxy = slot->underway.proxy;
    far_answer_t answer = far_read(rpc, slot);
    const trp_task_t task = {far_arrive, far_abandon, &answer, sizeof(answer)};
    trp_pending_table_put(slot);
    trp_proxy_release(proxy);
    /* Who has cancelled it isn't told. When the task finds no memory, the ask's own deadline ends it. */
    if (answer.error != TROUPE_ECANCELED &&
        trp_runtime_post_task(rpc->runtime, trp_id_dispatcher(answer.ask), &task) != TROUPE_OK &&
        answer.body != NULL) {
        trp_body_unref(answer.body);
    }
    /* Release: the node may end from now on. */
    atomic_fetch_sub_explicit(&rpc->far_asks, 1, memory_order_release);
}

/* ---- requests -------------------------------------------------------------------------------- */

/* A slot that has sent the frame. */
static troupe_err_t far_send(trp_asked_t *asked, trp_view_t frame, troupe_slot_t **ret_slot)
{
    troupe_proxy_t *proxy = asked->underway.proxy;
    const trp_underway_t underway = {
        .proxy = proxy, .method = asked->underway.method, .begun_ns = asked->underway.begun_ns};
    trp_attempt_t attempt = {.deadline_ns = asked->attempt.deadline_ns, .asker = asked->ask};
    uint8_t *data = (uint8_t *)(uintptr_t)frame.data;
    if (data[0] == TRP_REQUEST_CALL) { /* A pull isn't sent again. */
        attempt.request = (trp_rpc_buffer_t){data, (uint32_t)frame.size, 0};
    }
    troupe_slot_t *slot = NULL;
    troupe_err_t err = trp_pending_table_take(proxy->pending, &underway, &attempt, &slot);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_store_le64(data + TRP_REQUEST_ID_OFFSET, slot->id);
    err = trp_rpc_connection_send(proxy->connection, frame, 0);
    if (err != TROUPE_OK) {
        trp_pending_table_put(slot);
        return err;
    }
    *ret_slot = slot;
    return TROUPE_OK;
}

troupe_err_t trp_ask_far(troupe_actor_t *self, trp_asked_t *asked, trp_view_t frame,
                         uint32_t timeout_ms, troupe_reply_fn on_reply)
{
    trp_rpc_t *rpc = asked->shard->rpc;
    troupe_slot_t *slot = NULL;
    troupe_err_t err = trp_ask_open(self, 0, timeout_ms, on_reply, asked, &asked->ask);
    if (err != TROUPE_OK) {
        return err;
    }
    err = far_send(asked, frame, &slot);
    if (err != TROUPE_OK) {
        trp_ask_cancel(self->dispatcher, asked->ask);
        return err;
    }
    trp_proxy_hold(asked->underway.proxy);
    atomic_fetch_add_explicit(&rpc->far_asks, 1, memory_order_relaxed);
    slot->then_context = rpc;
    asked->slot = slot;
    trp_slot_give(slot, far_on_done);
    return TROUPE_OK;
}

void trp_ask_forget(trp_asked_t *asked)
{
    uint64_t id = 0;
    troupe_slot_t *slot = asked->slot;
    const troupe_proxy_t *proxy = asked->underway.proxy;
    asked->slot = NULL;
    /* Another id every time that it is sent again. */
    while (slot != NULL && (id = trp_pending_table_find_asker(slot, asked->ask)) != 0) {
        uint8_t frame[TRP_REQUEST_SIZE];
        const trp_request_t cancel = {.kind = TRP_REQUEST_CANCEL, .id = id};
        const trp_caller_answer_t end = {.id = id, .error = TROUPE_ECANCELED};
        trp_request_put(frame, &cancel);
        if (trp_pending_table_answer(proxy->pending, &end)) {
            /* Else the servant learns it from the deadline. */
            (void)!trp_rpc_connection_send(proxy->connection, trp_view_make(frame, sizeof(frame)),
                                           0);
        }
    }
}
