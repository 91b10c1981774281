/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls and answers in the node's log, in plain text, on both sides:
 *
 *     call   service=bank.teller method=open caller=#a.b request=bank.account{id: 7}       the servant's
 *     answer service=bank.teller method=open caller=#a.b error=TROUPE_OK reply=...
 *     called service=bank.teller method=open call=3 request=bank.account{id: 7}            the caller's
 *     result service=bank.teller method=open call=3 servant=#c.d error=TROUPE_OK reply=...
 *     more   of=#a.b text=...                                                              a continuation */

#include <string.h>

#include "base/text.h"
#include "contract/value.h"
#include "rpc/cancel.h"
#include "rpc/client/proxy.h"
#include "rpc/server/servant.h"

constexpr size_t CALL_LOG_TEXT_SIZE = 4096; /* A longer message is cut off with "...". */
constexpr size_t CALL_LOG_FIELD_SIZE = 200;
constexpr size_t CALL_LOG_PART_SIZE = 600; /* Per record; leaves space for the longest names. */

/* ---- messages -------------------------------------------------------------------------------- */

/* A message as text, and how much of it was written. */
typedef struct call_log {
    trp_log_t *log;
    const char *id; /* Identifies the records of one call. */
    size_t at;
    char text[CALL_LOG_TEXT_SIZE];
} call_log_t;

static void call_log_print(call_log_t *call_log, const troupe_layout_t *layout, const void *message)
{
    call_log->at = 0;
    memset(call_log->text, 0, sizeof(call_log->text)); /* Any part of it may be read. */
    if (layout != nullptr && message != nullptr) {
        (void)troupe_layout_print(layout, message, call_log->text, sizeof(call_log->text));
    }
}

/* Copies the next part of the text to `out`. */
static const char *call_log_next(call_log_t *call_log, char out[CALL_LOG_PART_SIZE + 1])
{
    const char *rest = call_log->text + call_log->at;
    size_t size = strlen(rest);
    if (size > CALL_LOG_PART_SIZE) {
        size = CALL_LOG_PART_SIZE;
        while (size > 0 && (rest[size] & 0xc0) == 0x80) {
            size--; /* Do not split a UTF-8 character. */
        }
    }

    memcpy(out, rest, size);
    out[size] = '\0';
    call_log->at += size;
    return out;
}

static void call_log_rest(call_log_t *call_log)
{
    char part[CALL_LOG_PART_SIZE + 1];
    while (call_log->text[call_log->at] != '\0') {
        TRP_LOG(call_log->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "more", "of=%s text=%s", call_log->id,
                call_log_next(call_log, part));
    }
}

/* ---- servants -------------------------------------------------------------------------------- */

static const char *call_log_method(const troupe_call_t *call)
{
    return call->method != nullptr ? call->method->name : "?";
}

static void call_log_request(troupe_call_t *call, call_log_t *call_log)
{
    char part[CALL_LOG_PART_SIZE + 1];
    call->is_logged = true;
    TRP_LOG(call_log->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "call", "service=%s method=%s caller=%s request=%s",
            call->instance->served->service->name, call_log_method(call), call_log->id, call_log_next(call_log, part));
    call_log_rest(call_log);
}

static void call_log_reply(const troupe_call_t *call, const trp_reply_t *reply, call_log_t *call_log)
{
    char part[CALL_LOG_PART_SIZE + 1];
    call_log_print(call_log, reply->layout, reply->message);
    if (reply->text.size > 0) {
        (void)trp_text_escape(call_log->text, sizeof(call_log->text), reply->text.data, reply->text.size);
    }

    TRP_LOG(call_log->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "answer",
            "service=%s method=%s caller=%s error=%s reply=%s", call->instance->served->service->name,
            call_log_method(call), call_log->id, troupe_err_name(reply->status), call_log_next(call_log, part));
    call_log_rest(call_log);
}

TRP_NOINLINE void trp_call_log(troupe_call_t *call, const void *request, const trp_reply_t *reply)
{
    bool is_description = reply != nullptr && reply->status == TROUPE_OK && call->method == nullptr;
    if (is_description) { /* Describe requests are not logged. */
        return;
    }

    char caller[TROUPE_REF_TEXT_SIZE];
    call_log_t call_log;
    call_log.log = call->instance->served->rpc->log;
    call_log.id = troupe_ref_format(call->caller, caller);

    if (reply == nullptr) {
        call_log_print(&call_log, call->method->request, request);
        call_log_request(call, &call_log);
        return;
    }

    if (!call->is_logged) { /* Every logged answer gets a call record. */
        call_log.at = 0;
        const char *request_text = call->due != nullptr ? "(it came before)" : "(it was not read)";
        (void)trp_text_copy(call_log.text, sizeof(call_log.text), request_text);
        call_log_request(call, &call_log);
    }

    call_log_reply(call, reply, &call_log);
}

static const char *call_log_escape(troupe_text_t text, char out[CALL_LOG_FIELD_SIZE])
{
    return trp_text_escape(out, CALL_LOG_FIELD_SIZE, text.data, text.size);
}

TRP_NOINLINE void trp_call_log_trouble(const troupe_call_t *call, const trp_reply_t *reply)
{
    const trp_served_t *served = call->instance->served;
    const uint64_t now = trp_clock_now();
    const uint64_t duration_ns = now - call->taken_ns;
    const bool is_stream = call->method != nullptr && (call->method->flags & TROUPE_METHOD_STREAM) != 0;
    const bool is_expired = !is_stream && call->deadline_ns != 0 && now >= call->deadline_ns;
    troupe_err_t error = reply->status;
    if (error == TROUPE_ECANCELED && is_expired) {
        error = TROUPE_ETIMEOUT;
    }

    /* A declared error is one of the method's results, and a cancellation is the caller's choice. */
    const bool has_failed = error != TROUPE_OK && error != TROUPE_ERAISED && error != TROUPE_ECANCELED;
    if (!has_failed && (is_stream || duration_ns < served->rpc->slow_ns)) {
        return;
    }

    trp_trace_scope_t scope = {};
    if (call->is_traced) {
        trp_trace_enter(&scope, &call->trace);
    }

    /* The key of a per-caller session may be a secret. */
    const bool shows_key = served->instances != TROUPE_INSTANCE_CALLER;
    trp_log_limit_t *limit = has_failed ? &served->counts->failed_limit : &served->counts->slow_limit;

    char key[CALL_LOG_FIELD_SIZE];
    char principal[CALL_LOG_FIELD_SIZE];
    char text[CALL_LOG_FIELD_SIZE];
    TRP_LOG_LIMITED(
        served->rpc->log, limit, now, TROUPE_LOG_RPC, TROUPE_LOG_WARN, has_failed ? "call.failed" : "call.slow",
        "service=%s method=%s key=%s principal=%s duration_ms=%llu error=%s text=%s", served->service->name,
        call_log_method(call), shows_key ? call_log_escape(troupe_call_key(call), key) : "",
        call_log_escape(troupe_call_principal(call), principal), (unsigned long long)(duration_ns / TRP_NS_PER_MS),
        troupe_err_name(error), has_failed ? call_log_escape(reply->text, text) : "");
    trp_trace_leave(&scope);
}

/* ---- callers --------------------------------------------------------------------------------- */

static troupe_ref_t call_log_servant(const troupe_result_t *result)
{
    if (result == nullptr) {
        return troupe_ref_none();
    }
    return result->servant;
}

static void call_log_begin(call_log_t *call_log, const trp_inflight_t *inflight, char ret_id[16])
{
    (void)trp_text_format(ret_id, 16, "%u", inflight->tally.dump);
    call_log->log = inflight->proxy->log;
    call_log->id = ret_id;
}

TRP_NOINLINE void trp_inflight_log(trp_inflight_t *inflight, const void *message)
{
    const troupe_method_t *method = inflight->method;
    char id[16];
    char part[CALL_LOG_PART_SIZE + 1];
    call_log_t call_log;

    inflight->tally.dump = trp_client_stats_dump_number(inflight->proxy->client_stats);
    call_log_begin(&call_log, inflight, id);
    call_log_print(&call_log, method->request, message);

    TRP_LOG(call_log.log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "called", "service=%s method=%s call=%s request=%s",
            inflight->proxy->service->name, method->name, id, call_log_next(&call_log, part));
    call_log_rest(&call_log);
}

/* A request carries no time of arrival, so only its caller knows how long it has waited for its turn and its commit. */
TRP_NOINLINE void trp_inflight_log_slow(const trp_inflight_t *inflight, troupe_err_t error,
                                        const troupe_result_t *result)
{
    const troupe_proxy_t *proxy = inflight->proxy;
    const uint64_t now = trp_clock_now();
    if ((inflight->method->flags & TROUPE_METHOD_STREAM) != 0 || error == TROUPE_ECANCELED) {
        return;
    }

    trp_trace_scope_t scope = {};
    if (inflight->tally.is_traced) {
        trp_trace_enter(&scope, &inflight->trace);
    }

    char servant[TROUPE_REF_TEXT_SIZE];
    char key[CALL_LOG_FIELD_SIZE];
    TRP_LOG_LIMITED(proxy->log, trp_client_stats_slow_limit(proxy->client_stats), now, TROUPE_LOG_RPC, TROUPE_LOG_WARN,
                    "call.slow", "service=%s method=%s side=caller servant=%s duration_ms=%llu error=%s key=%s",
                    proxy->service->name, inflight->method->name, troupe_ref_format(call_log_servant(result), servant),
                    (unsigned long long)((now - inflight->begun_ns) / TRP_NS_PER_MS), troupe_err_name(error),
                    call_log_escape(trp_attempt_public_key(inflight->attempt), key));
    trp_trace_leave(&scope);
}

static const troupe_layout_t *result_layout(const troupe_method_t *method, const troupe_result_t *result)
{
    if (result->raised == 0) {
        return method->reply;
    }

    const troupe_layout_t *error = trp_method_find_error(method, result->raised);
    return error != nullptr ? error : method->reply;
}

TRP_NOINLINE void trp_inflight_log_result(const trp_inflight_t *inflight, troupe_err_t error,
                                          const troupe_result_t *result)
{
    const troupe_method_t *method = inflight->method;
    char id[16];
    char servant[TROUPE_REF_TEXT_SIZE];
    char part[CALL_LOG_PART_SIZE + 1];
    call_log_t call_log;
    call_log_begin(&call_log, inflight, id);

    if (result == nullptr) {
        call_log_print(&call_log, nullptr, nullptr);
    } else {
        call_log_print(&call_log, result_layout(method, result), result->reply);
        if (result->reply == nullptr) {
            (void)trp_text_copy(call_log.text, sizeof(call_log.text), result->text);
        }
    }

    TRP_LOG(call_log.log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "result",
            "service=%s method=%s call=%s servant=%s error=%s reply=%s", inflight->proxy->service->name, method->name,
            id, troupe_ref_format(call_log_servant(result), servant), troupe_err_name(error),
            call_log_next(&call_log, part));
    call_log_rest(&call_log);
}
