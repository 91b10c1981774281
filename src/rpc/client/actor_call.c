/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/client/actor_call.h"

#include "actor/api/send.h"
#include "base/clock.h"
#include "base/memory.h"
#include "rpc/cancel.h"
#include "rpc/pending/table.h"

static troupe_err_t ask_by_endpoint(troupe_actor_t *self, trp_asked_t *asked, trp_view_t frame,
                                    uint32_t timeout_ms, troupe_reply_fn on_reply);
static void ask_forget(trp_asked_t *asked);

/* ---- records --------------------------------------------------------------------------------- */

static trp_asked_t *asked_take(trp_rpc_shard_t *shard)
{
    trp_asked_t *asked = shard->asked_free;
    if (asked != NULL) {
        shard->asked_free = asked->next_free;
        return asked;
    }
    asked = trp_calloc(1, sizeof(*asked));
    if (asked != NULL) {
        asked->shard = shard;
    }
    return asked;
}

static void asked_put(trp_asked_t *asked)
{
    asked->next_free = asked->shard->asked_free;
    asked->shard->asked_free = asked;
}

void trp_asked_free_all(trp_rpc_shard_t *shard)
{
    while (shard->asked_free != NULL) {
        trp_asked_t *asked = shard->asked_free;
        shard->asked_free = asked->next_free;
        trp_free(asked->attempt.request.data);
        trp_free(asked->stream.items.data);
        trp_free(asked->behalf.principal.data);
        trp_free(asked);
    }
}

/* ---- one-way --------------------------------------------------------------------------------- */

bool trp_ask_is_actor(const troupe_proxy_t *proxy)
{
    const troupe_actor_t *self = *trp_here;
    return self != NULL && proxy->rpc != NULL && self->dispatcher->runtime == proxy->rpc->runtime;
}

TRP_NOINLINE troupe_err_t trp_ask_send(const trp_draft_t *draft)
{
    const troupe_actor_t *self = *trp_here;
    const trp_letter_spec_t letter = {draft->choice.servant, self->id,
                                      trp_rpc_type_of(draft->proxy->rpc, draft->data), draft->data,
                                      draft->size};
    return trp_send(self->dispatcher, &letter);
}

/* ---- asking ---------------------------------------------------------------------------------- */

static uint32_t asked_left_ms(trp_dispatcher_t *d, const trp_asked_t *asked)
{
    uint64_t now = trp_dispatcher_now(d);
    uint64_t deadline = asked->attempt.deadline_ns;
    uint64_t left = deadline > now ? (deadline - now + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS : 1;
    return left < TROUPE_ASK_TIMEOUT_MAX_MS ? (uint32_t)left : TROUPE_ASK_TIMEOUT_MAX_MS;
}

static troupe_err_t asked_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                   void *context);

/* If the cancel is lost, the servant ends the call at its deadline, or when no pull comes. */
static void asked_send_cancel(trp_dispatcher_t *d, const trp_asked_t *asked)
{
    uint8_t frame[TRP_CANCEL_SIZE_MAX];
    trp_rpc_t *rpc = asked->shard->rpc;
    const trp_cancel_t cancel = {
        .servant = asked->attempt.servant,
        .caller = asked->ask,
        .stream = asked->stream.id,
        .end_ns = asked->attempt.deadline_ns,
        .headers = trp_attempt_headers(&asked->attempt),
    };
    size_t size = trp_cancel_put(rpc, &cancel, frame);
    const trp_letter_spec_t letter = {cancel.servant, cancel.caller, rpc->request_type, frame,
                                      size};
    trp_rpc_connection_t *connection = asked->underway.proxy->connection;
    (void)!(connection != NULL ? trp_rpc_connection_send(connection, trp_view_make(frame, size), 0)
                               : trp_send(d, &letter));
}

/* Cancels the call without a result, as when the actor stops or restarts. */
static void asked_abandon(trp_dispatcher_t *d, void *context)
{
    trp_asked_t *asked = context;
    troupe_proxy_t *proxy = asked->underway.proxy;
    if (asked->slot != NULL) {
        ask_forget(asked);
    } else {
        asked_send_cancel(d, asked);
    }
    trp_underway_end(&asked->underway, TROUPE_ECANCELED);
    asked_put(asked);
    trp_proxy_unref(proxy);
}

bool trp_asked_are_at(trp_dispatcher_t *d, uint64_t node)
{
    return trp_asks_wait_for(d, node, asked_abandon);
}

static troupe_err_t asked_send(troupe_actor_t *self, trp_asked_t *asked, trp_view_t frame)
{
    trp_letter_spec_t question = {asked->attempt.servant, 0,
                                  trp_rpc_type_of(asked->shard->rpc, frame.data), frame.data,
                                  frame.size};
    uint32_t left_ms = asked_left_ms(self->dispatcher, asked);
    troupe_err_t err = asked->underway.proxy->connection != NULL
                           ? ask_by_endpoint(self, asked, frame, left_ms, asked_on_reply)
                           : trp_ask(self, &question, left_ms, asked_on_reply, asked);
    if (err == TROUPE_OK) {
        asked->ask = trp_ask_on_abandon(self, asked_abandon);
    }
    return err;
}

/* Runs the result callback. Calls that it makes inherit this call's context. */
static troupe_err_t asked_tell(troupe_actor_t *self, void *state, const trp_asked_t *asked,
                               const troupe_result_t *result)
{
    trp_rpc_shard_t *shard = asked->shard;
    shard->behalf = asked->behalf.is_set ? &asked->behalf : NULL;
    troupe_err_t err = asked->fn(self, state, result, asked->context);
    shard->behalf = NULL;
    return err;
}

/* Delivers the final result, and releases the record. */
static troupe_err_t asked_finish(troupe_actor_t *self, void *state, trp_asked_t *asked,
                                 troupe_result_t *result)
{
    troupe_proxy_t *proxy = asked->underway.proxy;
    trp_underway_end(&asked->underway, result->error);
    trp_proxy_unref(proxy);
    troupe_err_t err = asked_tell(self, state, asked, result);
    asked_put(asked);
    troupe_result_free(result);
    return err;
}

/* ---- streams --------------------------------------------------------------------------------- */

static troupe_err_t asked_pull(troupe_actor_t *self, trp_asked_t *asked, troupe_ref_t servant)
{
    uint8_t frame[TRP_REQUEST_SIZE];
    const troupe_proxy_t *proxy = asked->underway.proxy;
    uint32_t timeout_ms = proxy->timeout_ms != 0 ? proxy->timeout_ms : TROUPE_CALL_TIMEOUT_MS;
    uint64_t life = trp_clock_from_ms(timeout_ms);
    uint64_t now = trp_clock_now();
    bool is_here = servant.node == self->dispatcher->uid;
    asked->attempt.servant = servant;
    asked->attempt.deadline_ns = now + life;
    asked->attempt.request.size = 0; /* A started stream is not retried. */
    trp_reply_stream_put_pull(frame, &asked->stream, 0, is_here ? now + life : life);
    return asked_send(self, asked, trp_view_make(frame, sizeof(frame)));
}

/* Delivers the buffered replies. An error from the callback ends the stream. */
static troupe_err_t asked_give_items(troupe_actor_t *self, void *state, trp_asked_t *asked,
                                     troupe_ref_t servant)
{
    trp_answer_body_t item;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_reply_stream_next(&asked->stream, &item)) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        (void)!trp_result_read_item(&result, &asked->underway, servant, &item);
        err = asked_tell(self, state, asked, &result);
        troupe_result_free(&result);
    }
    return err;
}

static troupe_err_t asked_on_part(troupe_actor_t *self, void *state, trp_asked_t *asked,
                                  trp_outcome_t *outcome)
{
    troupe_result_t result = TROUPE_RESULT_INIT;
    if (trp_reply_stream_take(&asked->stream, outcome) != TROUPE_OK) {
        (void)!trp_result_read(&result, &asked->underway, outcome);
        return asked_finish(self, state, asked, &result);
    }
    troupe_err_t err = asked_give_items(self, state, asked, outcome->servant);
    if (err != TROUPE_OK) {
        asked->attempt.servant = outcome->servant; /* An instance, not its host. */
        asked_abandon(self->dispatcher, asked);
        return err == TROUPE_ECANCELED ? TROUPE_OK : err;
    }
    if (!asked->stream.has_more) {
        (void)!trp_result_read_end(&result, &asked->underway, outcome);
        return asked_finish(self, state, asked, &result);
    }
    err = asked_pull(self, asked, outcome->servant);
    if (err != TROUPE_OK) {
        (void)!trp_result_fail(&result, NULL, err);
        return asked_finish(self, state, asked, &result);
    }
    return TROUPE_OK;
}

/* ---- replies --------------------------------------------------------------------------------- */

/* False: the call was not resent. */
static bool asked_again(troupe_actor_t *self, trp_asked_t *asked, troupe_err_t error)
{
    trp_balancer_choice_t choice;
    const trp_rpc_buffer_t *request = &asked->attempt.request;
    while (trp_attempt_again(&asked->attempt, &asked->underway, error, &choice)) {
        trp_request_aim(asked->underway.proxy, request->data, &choice, 0,
                        (trp_time_left_t){trp_clock_now(), asked->attempt.deadline_ns});
        error = asked_send(self, asked, trp_view_make(request->data, request->size));
        if (error == TROUPE_OK) {
            return true;
        }
    }
    return false;
}

/* The error that may justify a retry; OK if the answer is final. */
static troupe_err_t asked_loss(const trp_asked_t *asked, const troupe_reply_t *reply)
{
    bool is_lost = reply->error == TROUPE_OK && asked->attempt.may_repeat &&
                   trp_answer_is_lost(reply->message.body, reply->message.size);
    return is_lost ? TROUPE_ESTOPPED : reply->error;
}

static troupe_err_t asked_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                   void *context)
{
    trp_asked_t *asked = context;
    if (asked->slot != NULL) {
        ask_forget(asked);
    }
    troupe_err_t loss = asked_loss(asked, reply);
    if (loss != TROUPE_OK && asked_again(self, asked, loss)) {
        return TROUPE_OK;
    }
    const troupe_message_t *message = &reply->message;
    trp_outcome_t outcome = {
        .error = reply->error,
        .servant = message->sender,
        .frame = trp_view_make(message->body, message->size),
        .is_local = message->type.id == asked->shard->rpc->local_answer_type.id,
        .is_kept = true,
    };
    if ((asked->underway.method->flags & TROUPE_METHOD_STREAM) != 0) {
        return asked_on_part(self, state, asked, &outcome);
    }
    troupe_result_t result = TROUPE_RESULT_INIT;
    (void)!trp_result_read(&result, &asked->underway, &outcome);
    return asked_finish(self, state, asked, &result);
}

/* False without memory. */
static bool asked_set_behalf(trp_asked_t *asked, const trp_draft_t *draft)
{
    asked->behalf.is_set = draft->is_within;
    asked->behalf.deadline_ns = draft->within_ns;
    asked->behalf.caller = draft->within;
    return !draft->is_within || trp_rpc_buffer_set(&asked->behalf.principal, draft->principal.data,
                                                   draft->principal.size);
}

/* Writes and sends the request, and fills in `asked`. */
static troupe_err_t ask_begin(troupe_actor_t *self, const troupe_request_t *request,
                              trp_asked_t *asked)
{
    trp_draft_t draft;
    trp_underway_begin(&asked->underway, request);
    asked->stream.id = 0;
    troupe_err_t err = trp_rpc_request_write(&draft, request, &asked->underway);
    if (err == TROUPE_OK) {
        trp_request_aim(draft.proxy, draft.data, &draft.choice, 0,
                        (trp_time_left_t){draft.now_ns, draft.deadline_ns});
        trp_attempt_t attempt = trp_rpc_request_attempt(&draft);
        if (draft.proxy->connection != NULL) {
            attempt.request.size = 0; /* The slot keeps the request. */
        }
        bool is_kept =
            trp_attempt_set(&asked->attempt, &attempt) && asked_set_behalf(asked, &draft);
        err = is_kept ? TROUPE_OK : TROUPE_ENOMEM;
    }
    if (err == TROUPE_OK) {
        err = asked_send(self, asked, trp_view_make(draft.data, draft.size));
        err = err == TROUPE_OK || asked_again(self, asked, err) ? TROUPE_OK : err;
    }
    trp_rpc_request_end(&draft);
    return err;
}

troupe_err_t troupe_proxy_ask(troupe_actor_t *self, const troupe_request_t *request,
                              troupe_result_fn on_result, void *context)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    if (request == NULL || request->proxy == NULL || request->method == NULL || on_result == NULL ||
        (request->method->flags & TROUPE_METHOD_ONEWAY) != 0 ||
        (request->proxy->connection == NULL && !trp_ask_is_actor(request->proxy)) ||
        trp_rpc_shard_of(self->dispatcher) == NULL) {
        return TROUPE_EINVAL;
    }
    troupe_err_t err = trp_proxy_ref(request->proxy);
    if (err != TROUPE_OK) {
        return err;
    }
    trp_asked_t *asked = asked_take(trp_rpc_shard_of(self->dispatcher));
    if (asked == NULL) {
        trp_proxy_unref(request->proxy);
        return TROUPE_ENOMEM;
    }
    asked->slot = NULL;
    asked->fn = on_result;
    asked->context = context;
    err = ask_begin(self, request, asked);
    if (err != TROUPE_OK) {
        trp_underway_end(&asked->underway, err);
        asked_put(asked);
        trp_proxy_unref(request->proxy);
    }
    return err;
}

/* ---- through an endpoint --------------------------------------------------------------------- */

/* An actor's call to an endpoint has a slot in the connection's pending table, like any other call on that
 * connection. The thread that completes the slot posts the answer to the actor's ask:
 *
 *     actor: ask, slot --frame--> endpoint --answer--> slot --task--> dispatcher --> ask --> on_reply
 *
 * An answer that arrives after the ask has ended is late. The completing thread may use the node until it has
 * released the slot, so trp_rpc_destroy waits for that. */

typedef struct far_answer {
    uint64_t ask;
    troupe_err_t error;
    uint32_t retries; /* Retries made by the slot. */
    trp_body_t *body; /* NULL: there is only the error. */
} far_answer_t;

/* ---- answers --------------------------------------------------------------------------------- */

static void far_count_retries(trp_dispatcher_t *d, const far_answer_t *answer)
{
    trp_asked_t *asked = answer->retries > 0 ? trp_ask_context(d, answer->ask) : NULL;
    if (asked != NULL) {
        asked->underway.tally.retries += answer->retries;
    }
}

static void far_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    far_answer_t answer = TRP_PAYLOAD(far_answer_t, payload, size);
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

/* Runs instead of the task if the node stops. */
static void far_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    far_answer_t answer = TRP_PAYLOAD(far_answer_t, payload, size);
    trp_body_unref(answer.body);
}

static far_answer_t far_read(trp_rpc_t *rpc, const troupe_slot_t *slot)
{
    far_answer_t answer = {slot->attempt.asker, slot->error, slot->underway.tally.retries, NULL};
    if (slot->error == TROUPE_OK) {
        answer.body = trp_body_copy(rpc->runtime->depot, rpc->answer_type.id, trp_slot_data(slot),
                                    slot->size);
        answer.error = answer.body != NULL ? TROUPE_OK : TROUPE_EOVERLOAD;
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
    /* A cancelled call needs no answer. If the task cannot be posted, the ask's deadline ends the call. */
    if (answer.error != TROUPE_ECANCELED &&
        trp_runtime_post_task(rpc->runtime, trp_id_dispatcher(answer.ask), &task) != TROUPE_OK &&
        answer.body != NULL) {
        trp_body_unref(answer.body);
    }
    /* Release: the node may end from now on. */
    atomic_fetch_sub_explicit(&rpc->far_asks, 1, memory_order_release);
}

/* ---- requests -------------------------------------------------------------------------------- */

/* Takes a slot and sends the frame. */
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

/* Sends a request on the proxy's connection. `on_reply` receives the answer. */
static troupe_err_t ask_by_endpoint(troupe_actor_t *self, trp_asked_t *asked, trp_view_t frame,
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

/* Detaches the slot from the call, and cancels it if it is still waiting. */
static void ask_forget(trp_asked_t *asked)
{
    uint64_t id = 0;
    troupe_slot_t *slot = asked->slot;
    const troupe_proxy_t *proxy = asked->underway.proxy;
    asked->slot = NULL;
    /* Loops because a concurrent retry changes the id. */
    while (slot != NULL && (id = trp_pending_table_find_asker(slot, asked->ask)) != 0) {
        uint8_t frame[TRP_REQUEST_SIZE];
        const trp_request_t cancel = {.kind = TRP_REQUEST_CANCEL, .id = id};
        const trp_caller_answer_t end = {.id = id, .error = TROUPE_ECANCELED};
        trp_request_put(frame, &cancel);
        if (trp_pending_table_answer(proxy->pending, &end)) {
            /* If this fails, the servant ends the call at its deadline. */
            (void)!trp_rpc_connection_send(proxy->connection, trp_view_make(frame, sizeof(frame)),
                                           0);
        }
    }
}
