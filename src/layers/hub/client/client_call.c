/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/client/client_call.h"

#include <string.h>

#include "base/memory.h"
#include "base/text.h"
#include "hub/codec/json.h"

/* Beyond `pending_max`: a client that is full of requests can still log out, or disconnect. */
constexpr uint32_t CALL_SPARE_LEN = 16;
/* A reply's memory limit, in maximum-size messages: structs are larger than their JSON. */
constexpr uint32_t REPLY_LARGEST_MAX = 16;

/* ---- making ---------------------------------------------------------------------------------- */

static bool call_is_name(const char *name)
{
    return trp_hub_is_name(troupe_text_from(name));
}

static bool call_is_text(const char *text, size_t capacity)
{
    size_t size = strnlen(text, capacity);
    return size < capacity && trp_text_is_utf8(text, size);
}

bool trp_hub_client_is_token(const char *token)
{
    return call_is_text(token, TROUPE_HUB_TOKEN_SIZE);
}

/* Checks the fields that the call's kind requires. */
static bool call_check(const troupe_hub_call_t *given, const char **ret_subject)
{
    switch (given->kind) {
    case TROUPE_HUB_CALL_REQUEST:
        *ret_subject = given->action;
        return given->action != nullptr && given->action[0] != '@' && call_is_name(given->action);
    case TROUPE_HUB_CALL_AUTHENTICATE:
        *ret_subject = given->token;
        return given->token != nullptr && given->token[0] != '\0' && trp_hub_client_is_token(given->token);
    case TROUPE_HUB_CALL_JOIN:
    case TROUPE_HUB_CALL_LEAVE:
    case TROUPE_HUB_CALL_PRESENCE:
        *ret_subject = given->group;
        return call_is_name(given->group) && call_is_text(given->after.epoch, TROUPE_HUB_EPOCH_SIZE);
    case TROUPE_HUB_CALL_CONNECT:
        *ret_subject = given->query;
        return true;
    case TROUPE_HUB_CALL_LOGOUT:
    case TROUPE_HUB_CALL_DISCONNECT:
        return true;
    }

    return false;
}

/* A struct is encoded directly into `call->data`, so only raw JSON needs a copy. */
static troupe_err_t call_keep_data(trp_hub_client_call_t *call, const troupe_hub_data_t *data)
{
    troupe_text_t json = {.data = nullptr, .size = 0};
    troupe_err_t err = trp_hub_json_of(data, &call->data, &json);
    if (err != TROUPE_OK) {
        return trp_refusal_of_message(TRP_CALLER_AS("troupe_hub_client_*", call->client->runtime), err, data->layout,
                                      data->message);
    }

    if (data->layout != nullptr) {
        return TROUPE_OK;
    }
    return trp_buf_append(&call->data, json.data, json.size);
}

static troupe_err_t call_init(trp_hub_client_call_t *call, troupe_hub_client_t *client, const troupe_hub_call_t *given)
{
    *call = (trp_hub_client_call_t){
        .client = client,
        .kind = given->kind,
        .reply_layout = given->reply_layout,
        .after = given->after,
        .last = given->last,
        .wait_ms = trp_or(given->wait_ms, client->options.wait_ms),
        .answer_ms = trp_or(given->answer_ms, client->options.answer_ms),
        .retries = given->retries,
    };
    trp_buf_init(&call->data, client->options.message_size_max);

    const char *subject = nullptr;
    const trp_caller_t caller = {.call = "troupe_hub_client_*", .runtime = client->runtime};
    TRP_REFUSE_IF(caller, !call_check(given, &subject),
                  "the call's kind is unknown, or its action, token or group is not valid text; an "
                  "action must not begin with @");

    if (subject != nullptr) {
        call->subject = trp_strdup(subject);
        if (call->subject == nullptr) {
            return TROUPE_ENOMEM;
        }
    }

    return call_keep_data(call, &given->data);
}

troupe_err_t trp_hub_client_call_create(troupe_hub_client_t *client, const troupe_hub_call_t *given,
                                        trp_hub_client_call_t **ret_call)
{
    trp_hub_client_call_t *call = trp_alloc(sizeof(*call));
    if (call == nullptr) {
        return TROUPE_ENOMEM;
    }

    const troupe_err_t err = call_init(call, client, given);
    if (err != TROUPE_OK) {
        trp_hub_client_call_destroy(&call);
        return err;
    }

    *ret_call = call;
    return TROUPE_OK;
}

troupe_err_t trp_hub_client_call_admit(trp_hub_client_call_t *call, const trp_hub_client_receiver_t *receiver)
{
    troupe_hub_client_t *client = call->client;
    uint64_t spare = call->kind == TROUPE_HUB_CALL_REQUEST ? 0 : CALL_SPARE_LEN;
    troupe_err_t err = TROUPE_OK;

    trp_hub_client_lock(client);
    if (client->is_disposed) {
        err = TROUPE_ESTOPPED;
    } else if (client->info.pending >= client->options.pending_max + spare) {
        err = TROUPE_EFULL;
    } else {
        client->info.pending++;
        client->refs++;
        call->receiver = *receiver;
    }
    trp_hub_client_unlock(client);
    return err;
}

/* ---- ending ---------------------------------------------------------------------------------- */

void trp_hub_client_call_destroy(trp_hub_client_call_t **call_p)
{
    trp_hub_client_call_t *call = *call_p;
    if (call == nullptr) {
        return;
    }

    if (!trp_hub_client_call_is_own(call)) {
        trp_hub_client_lock(call->client);
        call->client->info.pending--;
        trp_hub_client_unlock(call->client);
        trp_hub_client_unref(call->client);
    }

    trp_buf_fini(&call->data);
    trp_free(call->subject);
    trp_free_p(call_p);
}

static troupe_err_t reply_keep(troupe_hub_reply_t *reply, troupe_text_t text, const char **ret_kept)
{
    void *buffer = nullptr;
    TROUPE_TRY(troupe_memory_take(&reply->memory, text.size + 1, &buffer));

    char *kept = buffer;
    if (text.size > 0) {
        memcpy(kept, text.data, text.size);
    }
    kept[text.size] = '\0';
    *ret_kept = kept;
    return TROUPE_OK;
}

/* As in the hub, absent data means a message without fields. */
static troupe_err_t reply_unpack(troupe_hub_reply_t *reply, const troupe_layout_t *layout, troupe_problem_t *problem)
{
    troupe_text_t json = reply->data;
    if (json.size == 0 || strcmp(json.data, "null") == 0) {
        json = troupe_text_from("{}");
    }

    void *message = nullptr;
    TROUPE_TRY(troupe_memory_take(&reply->memory, layout->size, &message));
    TROUPE_TRY(troupe_layout_unpack_json(layout, json.data, json.size, &reply->memory, message, problem));
    reply->message = message;
    return TROUPE_OK;
}

static troupe_err_t reply_fill(troupe_hub_reply_t *reply, const troupe_layout_t *layout,
                               const trp_hub_client_outcome_t *outcome, troupe_problem_t *problem)
{
    if (outcome->data.size > 0) {
        TROUPE_TRY(reply_keep(reply, outcome->data, &reply->data.data));
        reply->data.size = outcome->data.size;
    }

    if (outcome->error == TROUPE_ERAISED) {
        return reply_keep(reply, troupe_text_from(outcome->text), &reply->code);
    }
    if (outcome->error != TROUPE_OK || layout == nullptr) {
        return TROUPE_OK;
    }

    return reply_unpack(reply, layout, problem);
}

static void reply_fail(troupe_hub_reply_t *reply, troupe_err_t error, const char *text)
{
    if (text == nullptr || text[0] == '\0') {
        text = troupe_err_text(error);
    }

    reply->error = error;
    (void)trp_text_copy(reply->problem.text, sizeof(reply->problem.text), text);
}

static void reply_make(const trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome,
                       troupe_hub_reply_t *reply)
{
    trp_hub_client_reply_init(reply, outcome->error, outcome->text);
    reply->phase = call->phase;
    reply->was_sent = call->was_sent;
    reply->memory.size_max = (size_t)call->client->options.message_size_max * REPLY_LARGEST_MAX;

    troupe_problem_t problem = {};
    troupe_err_t err = reply_fill(reply, call->reply_layout, outcome, &problem);
    if (err != TROUPE_OK) {
        reply_fail(reply, err, problem.text);
    }
}

void trp_hub_client_call_reply(trp_dispatcher_t *d, trp_hub_client_call_t *call,
                               const trp_hub_client_outcome_t *outcome)
{
    troupe_hub_client_t *client = trp_hub_client_ref(call->client);
    const trp_hub_client_receiver_t receiver = call->receiver;
    troupe_hub_reply_t reply;
    reply_make(call, outcome, &reply);
    trp_hub_client_call_destroy(&call); /* First, so that the receiver can make another call. */

    if (receiver.borrow != nullptr) {
        receiver.borrow(receiver.context, &reply);
    }

    if (receiver.keep != nullptr) {
        receiver.keep(d, receiver.context, &reply);
    } else {
        troupe_hub_reply_fini(&reply);
    }

    trp_hub_client_unref(client);
}

void trp_hub_client_reply_init(troupe_hub_reply_t *reply, troupe_err_t error, const char *text)
{
    *reply = (troupe_hub_reply_t){.code = "", .data = TROUPE_TEXT("")};
    if (error != TROUPE_OK) {
        reply_fail(reply, error, text);
    }
}

void troupe_hub_reply_fini(troupe_hub_reply_t *reply)
{
    if (reply != nullptr) {
        troupe_memory_free(&reply->memory);
        reply->code = "";
        reply->data = troupe_text_from("");
        reply->message = nullptr;
    }
}
