/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A publish to a subject under `$JS.`. It is refused, answered here, or passed on to the topic through jetstream.c. */

#include "base/text.h"
#include "nats/jetstream/jetstream.h"
#include "nats/jetstream/js_reply.h"
#include "nats/jetstream/js_request.h"

/* Refuses a request with EINVAL or EPERM. A reply to an acknowledgement would confirm it. */
static void js_publish_refuse(trp_nats_client_t *client, const trp_nats_message_t *message, trp_js_call_t call,
                              troupe_err_t error, const char *reason)
{
    char text[TRP_JS_PROBLEM_SIZE + sizeof("400 ")];
    const bool can_reply = message->reply.size > 0 && call != TRP_JS_ACK;
    if (!can_reply || error == TROUPE_EPERM) {
        trp_text_format(text, sizeof(text), ": %s", reason);
        trp_nats_refuse_with(client, TRP_NATS_ERROR_PUBLISH, message->subject, text);
    }

    if (!can_reply) {
        return;
    }

    if (call != TRP_JS_NEXT) {
        trp_js_reply_error(client, message->reply, call, error, reason);
    } else if (error == TROUPE_EPERM) {
        trp_js_reply_status(client, message->reply, TRP_JS_FORBIDDEN, 0);
    } else {
        trp_text_format(text, sizeof(text), "400 %s", reason);
        trp_js_reply_status(client, message->reply, text, 0);
    }
}

bool trp_nats_publish_jetstream(trp_nats_client_t *client, const trp_nats_message_t *message)
{
    const trp_view_t reply = message->reply;
    if (reply.size > 0 && !trp_nats_check_reply(client, reply)) {
        return true;
    }

    trp_js_request_t request;
    if (!trp_js_request_parse(message->subject, message->body, &request)) {
        js_publish_refuse(client, message, request.call, TROUPE_EINVAL, request.problem);
        return true;
    }

    const char *reason = TRP_NATS_NO_REPLY;
    if (reply.size > 0 || request.call == TRP_JS_ACK) {
        reason = trp_js_check_request(client->user, &request, message->subject);
    }
    if (reason != nullptr) {
        js_publish_refuse(client, message, request.call, TROUPE_EPERM, reason);
        return true;
    }

    /* Libraries delete a consumer when its worker unsubscribes, so nobody has that right by default. */
    if (request.call == TRP_JS_CONSUMER_DELETE && client->user == nullptr &&
        !client->nats->options.settings->nats_allow_delete) {
        js_publish_refuse(client, message, request.call, TROUPE_EINVAL,
                          "deleting a consumer needs the option nats.allow_delete");
        return true;
    }

    if (client->is_stopping && request.call != TRP_JS_ACK) {
        return true;
    }
    if (reply.size > 0 && request.call != TRP_JS_NEXT && !trp_nats_may_request(client, reply)) {
        return false;
    }

    if (request.call == TRP_JS_INFO || request.call == TRP_JS_STREAM_CREATE || request.is_lookup) {
        trp_js_reply_at_once(client, reply, &request);
        return true;
    }

    if (request.call < TRP_JS_NEXT && trp_nats_lacks_store(client)) {
        trp_js_reply_error(client, reply, request.call, TROUPE_ECONFIG, TRP_NATS_NO_STORE);
        return true;
    }

    if (request.call == TRP_JS_STREAM_NAMES || request.call == TRP_JS_STREAM_LIST) {
        return trp_js_list(client, &request, reply);
    }

    const troupe_err_t err = trp_nats_jetstream_run(client, &request, reply);
    if (err != TROUPE_OK && err != TROUPE_EAGAIN) {
        trp_nats_fail(client, TRP_NATS_ERROR_OVERLOAD);
    }

    return err != TROUPE_EAGAIN;
}
