/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operations `pub` and `sub` on a durable topic. */

#include "base/clock.h"
#include "durable/wire.h"
#include "node/admin/admin_frame.h"
#include "node/admin/ops/admin_ops.h"

#define DURABLE_LOOK_MS 250u /* So often a session looks whether its client is still there. */
#define DURABLE_BATCH_LEN                                                                          \
    16u /* The client must print a batch within the acknowledgement's timeout. */

typedef struct durable_sub {
    trp_admin_session_t *session;
    const trp_admin_request_t *request;
    uint32_t taken;
    troupe_err_t error; /* Of the connection. */
} durable_sub_t;

static troupe_err_t durable_refuse(trp_admin_session_t *session, troupe_err_t err)
{
    const char *text = NULL;
    if (err == TROUPE_EINVAL) {
        text = "a durable topic and a consumer have names of 1 to 255 bytes, none of them zero";
    } else if (err == TROUPE_ETOOBIG) {
        text = "an entry has at most 1 MiB";
    } else if (err == TROUPE_ETIMEOUT) {
        text = "the commit was not confirmed in time, and may still happen; check that a node has "
               "store.url, and that its store is available";
    }
    return trp_admin_is_over(err) ? err : trp_admin_refuse(session, err, text);
}

static bool durable_is_mixed(const trp_admin_request_t *request)
{
    return request->is_pattern || request->to_groups || request->group.size > 0 || request->confirm;
}

static troupe_err_t durable_refuse_mixed(trp_admin_session_t *session)
{
    return trp_admin_refuse(session, TROUPE_EINVAL,
                            "a durable topic has no patterns, groups or subscribers to wait for");
}

static troupe_err_t durable_name(trp_view_t name, char ret_text[TROUPE_DURABLE_NAME_SIZE_MAX + 1])
{
    if (name.size == 0 || name.size > TROUPE_DURABLE_NAME_SIZE_MAX ||
        memchr(name.data, 0, name.size) != NULL) {
        return TROUPE_EINVAL;
    }
    memcpy(ret_text, name.data, name.size);
    ret_text[name.size] = '\0';
    return TROUPE_OK;
}

/* ---- pub ------------------------------------------------------------------------------------- */

static troupe_err_t durable_flush(const trp_admin_session_t *session, troupe_producer_t *producer,
                                  uint32_t timeout_ms, uint64_t *ret_seq)
{
    const uint64_t deadline_ns = trp_clock_now() + trp_clock_from_ms(timeout_ms);
    troupe_err_t err = TROUPE_ETIMEOUT;
    while (err == TROUPE_ETIMEOUT && trp_clock_now() < deadline_ns) {
        uint64_t wait_ms = trp_min(DURABLE_LOOK_MS, trp_clock_left_ms(deadline_ns));
        err = trp_admin_is_deserted(session)
                  ? TROUPE_ECANCELED
                  : troupe_producer_flush(producer, (uint32_t)wait_ms, ret_seq);
    }
    return err;
}

troupe_err_t trp_admin_durable_pub(trp_admin_session_t *session, const trp_admin_request_t *request,
                                   troupe_type_t type, trp_view_t body)
{
    troupe_node_t *node = &session->node->base;
    char topic[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    troupe_producer_t *producer = NULL;
    uint64_t seq = 0;
    if (durable_is_mixed(request)) {
        return durable_refuse_mixed(session);
    }
    if (trp_types_at(&node->runtime->types, type.id)->encode != NULL) {
        return trp_admin_refuse(session, TROUPE_ETYPE, "the type's bodies are objects, not bytes");
    }
    troupe_err_t err = durable_name(request->topic, topic);
    err = err == TROUPE_OK ? troupe_producer_open(node, topic, 1, &producer) : err;
    if (err == TROUPE_OK) {
        err = troupe_producer_send(producer, type, body.data, body.size, request->timeout_ms);
    }
    err = err == TROUPE_OK ? durable_flush(session, producer, request->timeout_ms, &seq) : err;
    troupe_producer_close(&producer);
    if (err != TROUPE_OK) {
        return durable_refuse(session, err);
    }
    trp_admin_reply_begin(session);
    trp_json_u64(&session->json, "seq", seq);
    return trp_admin_reply_send(session, false);
}

/* ---- sub ------------------------------------------------------------------------------------- */

_Static_assert(6 * TROUPE_DURABLE_BODY_SIZE_MAX < TRP_ADMIN_REPLY_SIZE_MAX,
               "JSON writes a byte as up to six");

/* An entry is never cut, because the client acknowledges it. */
static troupe_err_t durable_send(const durable_sub_t *sub, const troupe_entry_t *entry)
{
    trp_json_t *json = &sub->session->json;
    trp_admin_reply_begin(sub->session);
    trp_json_bytes(json, "topic", sub->request->topic.data, sub->request->topic.size);
    trp_json_u64(json, "seq", entry->seq);
    trp_json_u64(json, "time_ms", entry->time_ms);
    trp_json_bytes(json, "type", entry->type_name.data, entry->type_name.size);
    trp_json_bytes(json, "body", entry->bytes.data, entry->bytes.size);
    if (entry->missed > 0) {
        trp_json_u64(json, "missed", entry->missed);
    }
    return trp_admin_reply_send(sub->session, true);
}

/* The client's next frame acknowledges the entry. */
static troupe_err_t durable_on_entry(const troupe_entry_t *entry, void *context)
{
    durable_sub_t *sub = context;
    trp_admin_session_t *session = sub->session;
    sub->error = durable_send(sub, entry);
    if (sub->error == TROUPE_OK) {
        sub->error =
            trp_admin_frame_read(session->fd, session->stop_fd, TRP_CLOCK_NEVER, &session->in);
    }
    if (sub->error != TROUPE_OK) {
        return TROUPE_ECANCELED;
    }
    return ++sub->taken == sub->request->limit ? TROUPE_EEND : TROUPE_OK;
}

troupe_err_t trp_admin_durable_sub(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    char topic[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    durable_sub_t sub = {.session = session, .request = request};
    troupe_consumer_options_t options = TROUPE_CONSUMER_OPTIONS_INIT;
    options.topic = topic;
    options.name = name;
    options.batch_len = DURABLE_BATCH_LEN;
    if (durable_is_mixed(request)) {
        return durable_refuse_mixed(session);
    }
    if (durable_name(request->topic, topic) != TROUPE_OK ||
        durable_name(trp_view_from_string(request->consumer), name) != TROUPE_OK) {
        return durable_refuse(session, TROUPE_EINVAL);
    }
    trp_admin_reply_begin(session);
    trp_json_bool(&session->json, "subscribed", true);
    sub.error = trp_admin_reply_send(session, true);
    session->is_patient = true;
    troupe_err_t err = TROUPE_ETIMEOUT;
    while (err == TROUPE_ETIMEOUT && sub.error == TROUPE_OK &&
           (request->limit == 0 || sub.taken < request->limit)) {
        err = trp_admin_is_deserted(session)
                  ? TROUPE_ECANCELED
                  : troupe_consumer_run(&session->node->base, &options, DURABLE_LOOK_MS,
                                        durable_on_entry, &sub);
    }
    if (sub.error != TROUPE_OK || err != TROUPE_OK) {
        return sub.error != TROUPE_OK ? sub.error : durable_refuse(session, err);
    }
    trp_admin_reply_begin(session);
    return trp_admin_reply_send(session, false);
}
