/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/threads/port_request.h"

#include <troupe/topics.h>

#include "actor/api/threads.h"
#include "base/number.h"

/* An answer has this flag with a deadline of 0, which no request has. */
#define ANSWER_FLAG TRP_MESSAGE_DEADLINE
#define ANSWER_WORDS 2u

_Static_assert(sizeof(trp_port_request_t) <= 1u << TRP_POOL_BLOCK_MIN_BITS,
               "an ask's context is a smallest block");

/* A block with the reply's body. It may use the reserve above the ceiling, since the program waits for it. */
static trp_message_t *answer_make(trp_dispatcher_t *d, trp_message_t *message,
                                  const troupe_message_t *reply, uint32_t words)
{
    trp_body_t *body = NULL;
    if (message != NULL && (message->flags & TRP_MESSAGE_SHARED) != 0) {
        body = trp_body_ref(trp_message_body(message));
    } else if (message != NULL &&
               (reply->size > TRP_PUBLISH_INLINE_MAX || trp_message_headers(message).size > 0)) {
        body = trp_body_with_headers(d->runtime->depot, reply->type.id,
                                     trp_view_make(reply->body, reply->size),
                                     trp_message_headers(message));
        if (body == NULL) {
            return NULL;
        }
    }
    trp_message_t *answer = trp_message_take(
        &d->pool, words, (body != NULL ? sizeof(body) : reply->size) + sizeof(trp_deadline_t),
        true);
    if (answer == NULL) {
        troupe_body_unref(&body);
    } else if (body != NULL) {
        answer->flags = TRP_MESSAGE_SHARED;
        answer->size = trp_body_weight(body);
        memcpy(trp_message_payload(answer), &body, sizeof(body));
    } else {
        answer->flags = 0;
        answer->size = (uint32_t)reply->size;
        trp_copy(trp_message_payload(answer), reply->body, reply->size);
    }
    return answer;
}

/* `message` is the reply, or NULL with an error. `refusal` is the error's text, and may be empty. */
static void answer_send(trp_dispatcher_t *d, const trp_port_request_t *request,
                        trp_message_t *message, troupe_err_t error, trp_view_t refusal)
{
    troupe_message_t view = {.type = TROUPE_TYPE_BYTES, .body = ""};
    if (message != NULL) {
        view = trp_message_view(d, message);
    } else if (request->keeps_refusal && refusal.size > 0) {
        view = (troupe_message_t){
            .type = TROUPE_TYPE_TEXT, .body = refusal.data, .size = refusal.size};
    }
    const troupe_message_t *reply = &view;
    const uint32_t first = reply->sender.id != 0 && reply->sender.node != d->uid ? 1 : 0;
    trp_message_t *answer = answer_make(d, message, reply, first + ANSWER_WORDS);
    if (answer == NULL) {
        trp_drop_new(d, TRP_MADE, TROUPE_DROP_OVERLOAD, trp_dispatcher_ref(d, request->inbox),
                     reply->sender, reply->type.id);
        return;
    }
    uint64_t *words = trp_message_extension(answer);
    words[0] = reply->sender.node;
    words[first] = (uint64_t)error;
    words[first + 1] = request->tag;
    answer->flags |= ANSWER_FLAG | (first > 0 ? TRP_MESSAGE_FOREIGN : 0);
    *trp_message_deadline_at(answer) = 0;
    answer->target = request->inbox;
    answer->sender = reply->sender.id;
    answer->type = reply->type.id;
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    trp_route(d, answer);
    trp_external_charge_reply(d->runtime, trp_dispatcher_ref(d, request->inbox));
}

void trp_port_request_fail(trp_dispatcher_t *d, const trp_port_request_t *request,
                           troupe_err_t error)
{
    answer_send(d, request, NULL, error, (trp_view_t){0});
}

static troupe_err_t request_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                     void *context)
{
    (void)state;
    trp_port_request_t *request = context;
    const bool is_reply = reply->error == TROUPE_OK;
    answer_send(self->dispatcher, request, is_reply ? self->dispatcher->message : NULL,
                reply->error, trp_view_make(reply->message.body, reply->message.size));
    if (!is_reply || !request->many) {
        trp_pool_put(&self->dispatcher->pool, 0, request);
    }
    return TROUPE_OK;
}

static void request_on_abandon(trp_dispatcher_t *d, void *context)
{
    trp_port_request_fail(d, context, TROUPE_ESTOPPED);
    trp_pool_put(&d->pool, 0, context);
}

void trp_port_request_send(troupe_actor_t *self, trp_route_cache_topic_t *topic,
                           trp_publication_t what, const trp_port_request_t *request)
{
    trp_dispatcher_t *d = self->dispatcher;
    trp_port_request_t *kept = trp_pool_take(&d->pool, 0, true);
    const uint64_t now = trp_dispatcher_now(d);
    const uint64_t left_ns = request->deadline_ns > now ? request->deadline_ns - now : 1;
    const uint64_t left_ms =
        trp_min((left_ns + TRP_NS_PER_MS - 1) / TRP_NS_PER_MS, TROUPE_ASK_TIMEOUT_MAX_MS);
    troupe_err_t err = kept == NULL ? TROUPE_EOVERLOAD
                                    : trp_ask_open(self, 0, (uint32_t)left_ms, request_on_reply,
                                                   kept, &what.sender);
    if (err != TROUPE_OK) {
        if (kept != NULL) {
            trp_pool_put(&d->pool, 0, kept);
        }
        trp_drop_new(d, TRP_MADE, TROUPE_DROP_OVERLOAD, troupe_ref_none(),
                     trp_dispatcher_ref(d, request->inbox), what.type);
        trp_port_request_fail(d, request, err);
        return;
    }
    *kept = *request;
    what.deadline = trp_ask_deadline(d, what.sender);
    (void)trp_ask_on_abandon(self, request_on_abandon);
    what.sender =
        trp_topic_request_begin(trp_pubsub_shard_of(d), topic, what.sender, request->many);
    trp_publish_to(trp_pubsub_shard_of(d), topic, &what, TROUPE_TO_ALL, &(trp_choice_t){0});
}

bool troupe_letter_answer(const troupe_letter_t *letter, uint64_t *ret_tag, troupe_err_t *ret_error)
{
    if (letter == NULL || (letter->message->flags & ANSWER_FLAG) == 0 ||
        trp_message_deadline(letter->message) != 0) {
        return false;
    }
    const uint64_t *end = trp_message_payload(letter->message);
    if (ret_tag != NULL) {
        *ret_tag = end[-1];
    }
    if (ret_error != NULL) {
        *ret_error = (troupe_err_t)end[-2];
    }
    return true;
}
