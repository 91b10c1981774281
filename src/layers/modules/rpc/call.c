/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operation that calls a service. */

#include <string.h>

#include <troupe/call.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "modules/rpc/module.h"
#include "node/admin/admin_session.h"

constexpr uint32_t CALL_NAMES_MAX = 256; /* The most services that are searched for a similar name. */

/* ---- finding --------------------------------------------------------------------------------- */

typedef struct call_search {
    const char *name;
    uint64_t near; /* A servant on this node is preferred. An unreachable one comes last. */
    uint32_t rank;
    troupe_ref_t servant;
    char names[CALL_NAMES_MAX][TRP_DYNAMIC_NAME_SIZE];
    size_t names_len;
} call_search_t;

static void search_visit(void *user, const troupe_service_info_t *info)
{
    call_search_t *search = user;
    uint32_t rank = 1;
    if (info->is_reachable) {
        rank++;
    }
    if (info->servant.node == search->near) {
        rank++;
    }

    if (strcmp(info->name, search->name) == 0 && rank > search->rank) {
        search->rank = rank;
        search->servant = info->servant;
    }

    if (search->names_len < CALL_NAMES_MAX) {
        trp_text_copy(search->names[search->names_len], TRP_DYNAMIC_NAME_SIZE, info->name);
        search->names_len++;
    }
}

static void search_explain(const call_search_t *search, char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    const char *names[CALL_NAMES_MAX];
    for (size_t i = 0; i < search->names_len; i++) {
        names[i] = search->names[i];
    }

    char shown[TRP_DYNAMIC_NAME_SIZE];
    const char *near = trp_text_suggest(search->name, names, search->names_len);
    trp_text_escape(shown, sizeof(shown), search->name, strlen(search->name));
    if (near != nullptr) {
        trp_text_format(ret_text, TRP_DYNAMIC_TEXT_SIZE, "nobody serves %s; did you mean %s?", shown, near);
    } else {
        trp_text_format(ret_text, TRP_DYNAMIC_TEXT_SIZE, "nobody serves %s; `troupe services` shows what is served",
                        shown);
    }
}

static troupe_err_t call_search(trp_node_t *node, const char *name, troupe_ref_t *ret_servant,
                                char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    call_search_t *search = trp_calloc(1, sizeof(*search));
    if (search == nullptr) {
        return TROUPE_ENOMEM;
    }

    search->name = name;
    search->near = node->uid;
    troupe_services(&node->base, search_visit, search);

    troupe_err_t err = TROUPE_OK;
    if (search->rank > 0) {
        *ret_servant = search->servant;
    } else {
        search_explain(search, ret_text);
        err = TROUPE_ENOENT;
    }

    trp_free(search);
    return err;
}

troupe_err_t trp_admin_read_service(trp_admin_session_t *session, const trp_admin_request_t *request,
                                    uint64_t deadline_ns, const char *name, trp_dynamic_service_t *ret_service,
                                    char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    ret_text[0] = '\0';

    troupe_ref_t servant = troupe_ref_none();
    if (request->servant != nullptr) {
        const troupe_err_t err = trp_admin_resolve(session, request->servant, trp_clock_left_ms(deadline_ns), &servant);
        if (err == TROUPE_ENOENT) {
            trp_text_copy(ret_text, TRP_DYNAMIC_TEXT_SIZE, "no such actor");
        }
        TROUPE_TRY(err);
    } else {
        TROUPE_TRY(call_search(session->node, name, &servant, ret_text));
    }

    TROUPE_TRY(trp_dynamic_service_ask(ret_service, &session->node->base, servant, deadline_ns, ret_text));
    if (strcmp(ret_service->service.name, name) != 0) {
        trp_text_format(ret_text, TRP_DYNAMIC_TEXT_SIZE, "that servant serves %s", ret_service->service.name);
        trp_dynamic_service_fini(ret_service);
        return TROUPE_ENOENT;
    }
    return TROUPE_OK;
}

/* ---- answering ------------------------------------------------------------------------------- */

static troupe_err_t call_on_reply(void *context, trp_view_t json)
{
    trp_admin_session_t *session = context;
    trp_admin_reply_begin(session);
    trp_json_bytes(&session->json, "reply", json.data, json.size);
    return trp_admin_reply_send(session, true);
}

static bool call_is_over(void *context)
{
    return trp_admin_is_deserted(context);
}

/* The last answer. A call that failed is no failure of the operation. */
static troupe_err_t call_finish(trp_admin_session_t *session, const trp_dynamic_end_t *end)
{
    trp_json_t *json = &session->json;
    if (end->error == TROUPE_ECANCELED && trp_admin_is_deserted(session)) {
        return TROUPE_ECANCELED;
    }

    trp_admin_reply_begin(session);
    trp_json_text(json, "error", troupe_err_name(end->error));
    if (end->error != TROUPE_OK) {
        trp_json_text(json, "text", end->text);
        trp_json_bool(json, "begun", end->is_begun);
    }

    if (end->raised != nullptr) {
        trp_json_text(json, "raised", end->raised);
        trp_json_bytes(json, "data", end->data.data, end->data.size);
    }

    return trp_admin_reply_send(session, false);
}

/* ---- calling --------------------------------------------------------------------------------- */

static troupe_err_t call_run(trp_admin_session_t *session, const trp_admin_request_t *request, uint64_t deadline_ns,
                             const trp_dynamic_service_t *service, const char *method)
{
    trp_dynamic_call_t call = {
        .node = &session->node->base,
        .where = TROUPE_PROXY_OPTIONS_INIT,
        .service = service,
        .method = method,
        .body = request->body,
        .options = TROUPE_CALL_OPTIONS_INIT,
        .deadline_ns = deadline_ns,
        .timeout_ms = request->timeout_ms,
        .replies_max = request->limit,
        .on_reply = call_on_reply,
        .is_over = call_is_over,
        .context = session,
    };

    troupe_header_t headers[TRP_ADMIN_HEADERS_MAX];
    if (!trp_admin_read_headers(request->headers.items, request->headers.len, headers)) {
        return trp_admin_refuse(session, TROUPE_EINVAL, "headers are NAME=VALUE, and there are 32 at most");
    }

    call.where.principal = request->principal;
    call.options.key = (troupe_text_t){.data = (const char *)request->key.data, .size = request->key.size};
    call.options.headers = headers;
    call.options.header_len = request->headers.len;

    if (request->servant != nullptr) {
        troupe_err_t err =
            trp_admin_resolve(session, request->servant, trp_clock_left_ms(deadline_ns), &call.where.servant);
        if (err != TROUPE_OK) {
            return trp_admin_refuse(session, err, nullptr);
        }
    }

    trp_dynamic_end_t end;
    trp_dynamic_call(&call, &end);
    troupe_err_t err = call_finish(session, &end);
    trp_dynamic_end_fini(&end);
    return err;
}

troupe_err_t trp_admin_call(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    char name[TRP_DYNAMIC_NAME_SIZE];
    const char *method = nullptr;
    if (!trp_dynamic_split(request->target, name, &method)) {
        return trp_admin_refuse(session, TROUPE_EINVAL, "say SERVICE.METHOD, such as bank.teller.open");
    }

    trp_dynamic_service_t service;
    char text[TRP_DYNAMIC_TEXT_SIZE];
    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(request->timeout_ms));
    troupe_err_t err = trp_admin_read_service(session, request, deadline, name, &service, text);
    if (trp_admin_is_over(err)) {
        return err;
    }
    if (err != TROUPE_OK) {
        const char *reason = text[0] != '\0' ? text : nullptr;
        return trp_admin_refuse(session, err, reason);
    }

    err = call_run(session, request, deadline, &service, method);
    trp_dynamic_service_fini(&service);
    return err;
}
