/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread asks an actor through its inbox, and waits for the answer. */

#include "actor/api/send.h"
#include "actor/api/threads.h"
#include "actor/threads/external_send.h"
#include "base/cancel.h"
#include "base/clock.h"

typedef struct inbox_ask {
    trp_runtime_t *runtime;
    const trp_question_t *question;
    uint64_t inbox;
    trp_letter_spec_t letter;
    trp_body_t *with_headers; /* A copy of the body with its headers, or NULL if there are none. */
} inbox_ask_t;

static void inbox_ask_fini(inbox_ask_t *ask)
{
    trp_body_unref(ask->with_headers);
}

static troupe_err_t inbox_ask_copy_body(inbox_ask_t *ask, const trp_question_t *question)
{
    trp_runtime_t *runtime = ask->runtime;
    if (trp_types_means_object(&runtime->types, question->type, question->body.size)) {
        return trp_object_copy(runtime, question->type, question->body.data, question->headers, &ask->with_headers);
    }

    ask->with_headers = trp_body_with_headers(runtime->depot, question->type.id, question->body, question->headers);
    if (ask->with_headers == nullptr) {
        return TROUPE_EOVERLOAD;
    }
    return TROUPE_OK;
}

static troupe_err_t inbox_ask_wait_for_space(void *context, uint64_t deadline_ns)
{
    const inbox_ask_t *ask = context;
    if (ask->letter.to.node != ask->runtime->uid) {
        TROUPE_TRY(trp_runtime_await_server(ask->runtime, deadline_ns));
    }
    return trp_external_wait(ask->runtime, trp_id_dispatcher(ask->inbox), ask->letter.to, deadline_ns);
}

static troupe_err_t inbox_ask_send(troupe_actor_t *self, uint64_t ask_id, void *context)
{
    inbox_ask_t *ask = context;
    trp_dispatcher_t *d = self->dispatcher;
    if (ask->with_headers != nullptr) {
        TROUPE_TRY(trp_send_shared_question(d, ask->letter.to, ask_id, ask->with_headers, trp_ask_deadline(d, ask_id)));
    } else {
        ask->letter.sender = ask_id;
        TROUPE_TRY(trp_send_question(d, &ask->letter, trp_ask_deadline(d, ask_id)));
    }

    if (ask->question->on_sent != nullptr) {
        ask->question->on_sent(d, ask_id, ask->question->context);
    }
    return TROUPE_OK;
}

static troupe_err_t inbox_ask_check(trp_runtime_t *runtime, const trp_question_t *question, troupe_letter_t **ret_reply)
{
    const trp_caller_t caller = {.call = "troupe_inbox_ask", .runtime = runtime};
    const troupe_type_t type = question->type;
    const trp_view_t body = question->body;
    TRP_REFUSE_FORKED(runtime);
    TRP_REFUSE_NULL(caller, ret_reply);
    TRP_REFUSE_IF(caller, troupe_ref_is_none(question->to), "`to` is no actor");
    TRP_REFUSE_IF(caller, body.data == nullptr && body.size > 0, "body is NULL");
    TRP_REFUSE_IF(caller, question->timeout_ms == 0 || question->timeout_ms > TROUPE_ASK_TIMEOUT_MAX_MS,
                  "timeout_ms must be 1 to 86,400,000");

    if (trp_external_is_inside(runtime)) {
        return TROUPE_ETHREAD;
    }
    if (trp_types_fits(&runtime->types, type, body.size) || trp_types_means_object(&runtime->types, type, body.size)) {
        return TROUPE_OK;
    }
    return trp_refusal_of_body(caller, trp_types_check(&runtime->types, type, body.size), type, body.data, body.size);
}

troupe_err_t trp_inbox_ask(troupe_inbox_t *inbox, const trp_question_t *question, troupe_letter_t **ret_reply)
{
    TRP_CANCEL_ON_ENTRY();
    TRP_REFUSE_NULL(nullptr, inbox);
    trp_runtime_t *runtime = trp_inbox_runtime(inbox);
    TROUPE_TRY(inbox_ask_check(runtime, question, ret_reply));

    const troupe_ref_t to = {.node = trp_runtime_resolve(runtime, question->to.node), .id = question->to.id};
    TRP_CLEANUP(inbox_ask_fini)
    inbox_ask_t ask = {
        .runtime = runtime,
        .question = question,
        .inbox = troupe_inbox_ref(inbox).id,
        .letter = {.to = to, .type = question->type, .body = question->body.data, .size = question->body.size},
    };
    trp_thread_ask_t wait = {
        .actor = ask.inbox,
        .start = inbox_ask_send,
        .context = &ask,
        .node = to.node,
        .deadline_ns = trp_clock_now() + trp_clock_from_ms(question->timeout_ms),
        .handle = trp_inbox_handle(inbox),
        .replies = ret_reply,
        .replies_max = 1,
        .refusal = question->refusal,
    };

    const troupe_err_t err = trp_handle_try(wait.handle, question->timeout_ms, inbox_ask_wait_for_space, &ask);
    if (err == TROUPE_EFULL) {
        return TROUPE_ETIMEOUT;
    }
    TROUPE_TRY(err);

    if (question->headers.size > 0) {
        TROUPE_TRY(inbox_ask_copy_body(&ask, question));
    }
    return trp_thread_ask(runtime, &wait);
}

troupe_err_t troupe_inbox_ask(troupe_inbox_t *inbox, troupe_ref_t to, troupe_type_t type, const void *body, size_t size,
                              uint32_t timeout_ms, troupe_letter_t **ret_reply)
{
    const trp_question_t question = {
        .to = to, .type = type, .body = {.data = body, .size = size}, .timeout_ms = timeout_ms};
    return trp_inbox_ask(inbox, &question, ret_reply);
}
