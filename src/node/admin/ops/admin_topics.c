/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations `pub` and `sub`, through a port and an inbox of the session. A body that is larger than one frame
 * travels in parts. */

#include <troupe/topics.h>

#include "actor/api/threads.h"
#include "base/clock.h"
#include "node/admin/ops/admin_ops.h"

#define TOPICS_LOOK_MS                                                                             \
    100u /* While it waits, so often the session looks whether its client is still there. */
#define TOPICS_DROP_LEN 4096u /* Messages that wait for a client that slows nobody. */

_Static_assert(TROUPE_TOPIC_SIZE_MAX == 2048, "it is told below");

static troupe_err_t topics_refuse(trp_admin_session_t *session, const trp_admin_request_t *request,
                                  troupe_err_t err)
{
    const char *text = NULL;
    if (trp_admin_is_over(err)) {
        return err;
    }
    if (err == TROUPE_ETYPE) {
        text = TRP_ADMIN_NO_TYPE_TEXT;
    } else if (err == TROUPE_ETOOBIG) {
        text = "the body is larger than its type allows";
    } else if (err == TROUPE_ENOTREADY) {
        text = "the node takes no part in topics";
    } else if (err == TROUPE_EINVAL && request->is_pattern) {
        text = "a pattern is words with dots between them; * is one whole word, > the last ones";
    } else if (err == TROUPE_EINVAL) {
        text = "a topic has 1 to 2048 bytes, and so has a group";
    }
    return trp_admin_refuse(session, err, text);
}

/* ---- pub ------------------------------------------------------------------------------------- */

/* Waits for as long as a slow subscriber pushes back. The flush keeps the order of consecutive clients. */
static troupe_err_t topics_publish(trp_admin_session_t *session, const trp_admin_request_t *request,
                                   troupe_topic_t topic, troupe_type_t type, trp_view_t body)
{
    troupe_publish_options_t options = TROUPE_PUBLISH_OPTIONS_INIT;
    options.to = request->to_groups ? TROUPE_TO_GROUPS : TROUPE_TO_SUBSCRIBERS;
    troupe_err_t err = TROUPE_EFULL;
    while (err == TROUPE_EFULL) {
        err = troupe_port_publish_with(session->port, topic, &options, type, body.data, body.size,
                                       TOPICS_LOOK_MS);
        err = err == TROUPE_EFULL && trp_admin_is_deserted(session) ? TROUPE_ECANCELED : err;
    }
    if (err != TROUPE_OK) {
        return err;
    }
    while ((err = troupe_port_flush(session->port, TOPICS_LOOK_MS)) == TROUPE_ETIMEOUT) {
        if (trp_admin_is_deserted(session)) {
            return TROUPE_ECANCELED;
        }
    }
    return err;
}

static bool topics_is_deserted(const void *session)
{
    return trp_admin_is_deserted(session);
}

static troupe_err_t topics_pub(trp_admin_session_t *session, const trp_admin_request_t *request,
                               troupe_type_t type, trp_view_t body,
                               troupe_published_t *ret_published)
{
    troupe_node_t *node = &session->node->base;
    troupe_topic_t topic = {0, 0, 0};
    troupe_err_t err = session->port == NULL ? troupe_port_open(node, &session->port) : TROUPE_OK;
    if (err == TROUPE_OK) {
        err = troupe_topic_open(node, request->topic.data, request->topic.size, NULL, &topic);
    }
    if (err == TROUPE_OK && request->confirm) {
        troupe_confirm_options_t options = TROUPE_CONFIRM_OPTIONS_INIT;
        options.timeout_ms = request->timeout_ms;
        options.wait_ms = request->wait_ms;
        options.to_groups = request->to_groups;
        session->port->cancel = (trp_wait_cancel_t){topics_is_deserted, session};
        err = troupe_port_publish_confirmed(session->port, topic, &options, type, body.data,
                                            body.size, ret_published);
    } else if (err == TROUPE_OK) {
        err = topics_publish(session, request, topic, type, body);
    }
    troupe_topic_close(node, &topic);
    return err == TROUPE_ENOSUBSCRIBER ? TROUPE_OK : err; /* That is an answer, not an error. */
}

troupe_err_t trp_admin_pub(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    troupe_published_t published = {0, 0, 0, TROUPE_OK};
    troupe_type_t type = TROUPE_TYPE_TEXT;
    troupe_node_t *node = &session->node->base;
    troupe_err_t err =
        request->type != NULL && troupe_type_find(node, request->type, &type) != TROUPE_OK
            ? TROUPE_ETYPE
            : TROUPE_OK;
    if (err == TROUPE_OK) {
        bool fits = session->parts.size + request->body.size <=
                    trp_types_at(&node->runtime->types, type.id)->size_max;
        err = fits ? trp_buf_append(&session->parts, request->body.data, request->body.size)
                   : TROUPE_ETOOBIG;
    }
    if (err == TROUPE_OK && !request->has_parts && request->is_durable) {
        err = trp_admin_durable_pub(session, request, type, trp_buf_view(&session->parts));
        trp_buf_fini(&session->parts);
        return err;
    }
    if (err == TROUPE_OK && !request->has_parts) {
        err = topics_pub(session, request, type, trp_buf_view(&session->parts), &published);
    }
    if (err != TROUPE_OK || !request->has_parts) {
        trp_buf_fini(&session->parts);
    }
    if (err != TROUPE_OK) {
        return topics_refuse(session, request, err);
    }
    trp_admin_reply_begin(session);
    if (request->confirm && !request->has_parts) {
        trp_json_u64(&session->json, "subscribers", published.subscribers);
        trp_json_u64(&session->json, "nodes", published.nodes);
    }
    return trp_admin_reply_send(session, false);
}

/* ---- sub ------------------------------------------------------------------------------------- */

/* The body as bytes. An object is encoded into the session's buffer. False: that has failed. */
static bool topics_bytes(trp_admin_session_t *session, const troupe_message_t *message,
                         trp_view_t *ret_body)
{
    const trp_type_t *type = trp_types_at(&session->node->base.runtime->types, message->type.id);
    trp_buf_t *buffer = &session->parts;
    size_t size = TRP_ADMIN_BODY_SIZE_MAX;
    *ret_body = trp_view_make(message->body, message->size);
    trp_buf_clear(buffer);
    for (uint32_t tries = 0; type->encode != NULL && tries < 2; tries++) {
        if (trp_buf_reserve(buffer, size) != TROUPE_OK ||
            type->encode(message->body, buffer->data, buffer->capacity, &size) != TROUPE_OK) {
            return false;
        }
        if (size <= buffer->capacity) {
            *ret_body = trp_view_make(buffer->data, size);
            return true;
        }
    }
    return type->encode == NULL;
}

static troupe_err_t topics_send(trp_admin_session_t *session, const trp_admin_request_t *request,
                                const troupe_letter_t *letter, uint64_t lost)
{
    const troupe_message_t *message = troupe_letter_message(letter);
    trp_json_t *json = &session->json;
    char sender[TROUPE_REF_TEXT_SIZE];
    size_t topic_size = 0;
    const char *topic = troupe_letter_topic(letter, &topic_size);
    trp_view_t rest;
    bool is_encoded = topics_bytes(session, message, &rest);
    troupe_err_t err = TROUPE_OK;
    do {
        size_t size = rest.size < TRP_ADMIN_BODY_SIZE_MAX ? rest.size : TRP_ADMIN_BODY_SIZE_MAX;
        trp_admin_reply_begin(session);
        trp_json_bytes(json, "topic", topic, topic_size);
        trp_json_text(json, "type", troupe_type_name(&session->node->base, message->type));
        trp_json_bytes(json, "body", rest.data, size);
        trp_json_text(
            json, "sender",
            troupe_ref_is_none(message->sender) ? "" : troupe_ref_format(message->sender, sender));
        rest = size < rest.size ? trp_view_make(rest.data + size, rest.size - size)
                                : trp_view_make(NULL, 0);
        if (!is_encoded || rest.size > 0) {
            trp_json_bool(json, is_encoded && request->has_parts ? "continued" : "cut", true);
        }
        if (lost > 0) {
            trp_json_u64(json, "lost_before", lost);
            lost = 0;
        }
        err = trp_admin_reply_send(session, true);
    } while (err == TROUPE_OK && rest.size > 0 && request->has_parts);
    return err;
}

/* Passes messages on until the client goes or the node stops. A client that reads slowly fills the inbox, which then
 * pushes back on the publishers. */
static troupe_err_t topics_stream(trp_admin_session_t *session, const trp_admin_request_t *request,
                                  troupe_inbox_t *inbox)
{
    uint64_t told = 0;
    trp_admin_reply_begin(session);
    trp_json_bool(&session->json, "subscribed", true);
    troupe_err_t err = trp_admin_reply_send(session, true);
    session->is_patient = true;
    while (err == TROUPE_OK) {
        troupe_letter_t *letter = NULL;
        err = troupe_inbox_receive(inbox, 0, &letter);
        if (err == TROUPE_EAGAIN) {
            err = trp_admin_poll(session, inbox, TRP_CLOCK_NEVER);
        } else if (err == TROUPE_OK) {
            uint64_t dropped = troupe_inbox_dropped(inbox);
            err = topics_send(session, request, letter, dropped - told);
            told = dropped;
        }
        troupe_letter_free(&letter);
    }
    return err;
}

static troupe_err_t topics_subscribe(troupe_node_t *node, const trp_admin_request_t *request,
                                     troupe_inbox_t *inbox)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.with_topic = true;
    options.cluster = true;
    options.timeout_ms = request->timeout_ms;
    options.group = request->group.size > 0 ? request->group.data : NULL;
    options.group_size = request->group.size;
    if (request->may_drop) { /* Among many topics, the search for the oldest would be slow. */
        options.slow = request->is_pattern ? TROUPE_SLOW_DROP_NEWEST : TROUPE_SLOW_DROP_OLDEST;
        options.queue_len_max = TOPICS_DROP_LEN;
    }
    if (request->is_pattern) {
        char pattern[TROUPE_TOPIC_SIZE_MAX + 1] = "";
        if (request->topic.size == 0 || request->topic.size >= sizeof(pattern) ||
            memchr(request->topic.data, 0, request->topic.size) != NULL) {
            return TROUPE_EINVAL;
        }
        memcpy(pattern, request->topic.data, request->topic.size);
        return troupe_inbox_subscribe_pattern(inbox, pattern, &options);
    }
    troupe_topic_t topic = {0, 0, 0};
    troupe_err_t err =
        troupe_topic_open(node, request->topic.data, request->topic.size, NULL, &topic);
    if (err == TROUPE_OK) {
        err = troupe_inbox_subscribe_topic(inbox, topic, &options);
    }
    troupe_topic_close(node, &topic);
    return err;
}

troupe_err_t trp_admin_sub(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    if (request->consumer != NULL) {
        return trp_admin_durable_sub(session, request);
    }
    troupe_inbox_t *inbox = NULL;
    troupe_err_t err = troupe_inbox_open(&session->node->base, NULL, &inbox);
    if (err == TROUPE_OK) {
        err = topics_subscribe(&session->node->base, request, inbox);
    }
    /* Members that were slow to answer hear of the subscription all the same. */
    err = err == TROUPE_OK || err == TROUPE_ETIMEOUT ? topics_stream(session, request, inbox)
                                                     : topics_refuse(session, request, err);
    troupe_inbox_close(&inbox);
    return err;
}
