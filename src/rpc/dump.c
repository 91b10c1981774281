/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Calls and answers in the node's log, in plain text, on both sides:
 *
 *     call   service=bank.teller method=open caller=#a.b request=bank.account{id: 7}       the servant's
 *     answer service=bank.teller method=open caller=#a.b error=TROUPE_OK reply=...
 *     called service=bank.teller method=open call=3 request=bank.account{id: 7}            the caller's
 *     result service=bank.teller method=open call=3 servant=#c.d error=TROUPE_OK reply=...
 *     more   of=#a.b text=...                                                              what found no room */

#include <string.h>

#include "base/text.h"
#include "rpc/proxy.h"
#include "rpc/servant.h"

#define DUMP_TEXT_SIZE 4096u /* Of a whole message; one beyond ends with "...". */
#define DUMP_PART_SIZE                                                                             \
    600u /* Of it in one record: with names of any length there is room for no more. */

/* ---- messages -------------------------------------------------------------------------------- */

/* A message as text, and how much of it was written. */
typedef struct dump {
    trp_log_t *log;
    const char *id; /* What the records of one call have in common. */
    size_t at;
    char text[DUMP_TEXT_SIZE];
} dump_t;

static void dump_print(dump_t *dump, const troupe_layout_t *layout, const void *message)
{
    dump->at = 0;
    memset(dump->text, 0, sizeof(dump->text)); /* As much of it is looked at as there may be. */
    if (layout != NULL && message != NULL) {
        (void)troupe_layout_print(layout, message, dump->text, sizeof(dump->text));
    }
}

/* The next part of the text, which `out` gets. */
static const char *dump_next(dump_t *dump, char out[DUMP_PART_SIZE + 1])
{
    const char *rest = dump->text + dump->at;
    size_t size = strlen(rest);
    if (size > DUMP_PART_SIZE) {
        size = DUMP_PART_SIZE;
        while (size > 0 && (rest[size] & 0xc0) == 0x80) {
            size--; /* Not within a character. */
        }
    }
    memcpy(out, rest, size);
    out[size] = '\0';
    dump->at += size;
    return out;
}

static void dump_rest(dump_t *dump)
{
    char part[DUMP_PART_SIZE + 1];
    while (dump->text[dump->at] != '\0') {
        TRP_LOG(dump->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "more", "of=%s text=%s", dump->id,
                dump_next(dump, part));
    }
}

/* ---- servants -------------------------------------------------------------------------------- */

static void call_show_request(troupe_call_t *call, dump_t *dump)
{
    char part[DUMP_PART_SIZE + 1];
    call->is_shown = true;
    TRP_LOG(dump->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "call",
            "service=%s method=%s caller=%s request=%s", call->instance->served->service->name,
            call->method != NULL ? call->method->name : "?", dump->id, dump_next(dump, part));
    dump_rest(dump);
}

static void call_show_reply(const troupe_call_t *call, const trp_reply_t *reply, dump_t *dump)
{
    char part[DUMP_PART_SIZE + 1];
    dump_print(dump, reply->layout, reply->message);
    if (reply->text.size > 0) {
        (void)trp_text_escape(dump->text, sizeof(dump->text), reply->text.data, reply->text.size);
    }
    TRP_LOG(dump->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "answer",
            "service=%s method=%s caller=%s error=%s reply=%s",
            call->instance->served->service->name, call->method != NULL ? call->method->name : "?",
            dump->id, troupe_err_name(reply->status), dump_next(dump, part));
    dump_rest(dump);
}

TRP_NOINLINE void trp_call_show(troupe_call_t *call, const void *request, const trp_reply_t *reply)
{
    char caller[TROUPE_REF_TEXT_SIZE];
    dump_t dump;
    bool is_description = reply != NULL && reply->status == TROUPE_OK && call->method == NULL;
    if (is_description) { /* It is no call of the service's. */
        return;
    }
    dump.log = call->instance->served->rpc->log;
    dump.id = troupe_ref_format(call->caller, caller);
    if (reply == NULL) {
        dump_print(&dump, call->method->request, request);
        call_show_request(call, &dump);
        return;
    }
    if (!call->is_shown) { /* No answer without a call. */
        dump.at = 0;
        (void)trp_text_copy(dump.text, sizeof(dump.text),
                            call->due != NULL ? "(it came before)" : "(it was not read)");
        call_show_request(call, &dump);
    }
    call_show_reply(call, reply, &dump);
}

/* ---- callers --------------------------------------------------------------------------------- */

static void dump_begin(dump_t *dump, const trp_underway_t *underway, char ret_id[16])
{
    (void)trp_text_format(ret_id, 16, "%u", underway->tally.dump);
    dump->log = underway->proxy->log;
    dump->id = ret_id;
}

TRP_NOINLINE void trp_underway_show(trp_underway_t *underway, const void *message)
{
    const troupe_method_t *method = underway->method;
    char id[16];
    char part[DUMP_PART_SIZE + 1];
    dump_t dump;
    underway->tally.dump = trp_usage_dump_number(underway->proxy->usage);
    dump_begin(&dump, underway, id);
    dump_print(&dump, method->request, message);
    TRP_LOG(dump.log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "called",
            "service=%s method=%s call=%s request=%s", underway->proxy->service->name, method->name,
            id, dump_next(&dump, part));
    dump_rest(&dump);
}

/* What the result's message is. */
static const troupe_layout_t *result_layout(const troupe_method_t *method,
                                            const troupe_result_t *result)
{
    for (uint32_t i = 0; result->raised != 0 && i < method->error_len; i++) {
        if (method->errors[i]->error_number == result->raised) {
            return method->errors[i];
        }
    }
    return method->reply;
}

TRP_NOINLINE void trp_underway_show_result(const trp_underway_t *underway, troupe_err_t error,
                                           const troupe_result_t *result)
{
    const troupe_method_t *method = underway->method;
    char id[16];
    char servant[TROUPE_REF_TEXT_SIZE];
    char part[DUMP_PART_SIZE + 1];
    dump_t dump;
    dump_begin(&dump, underway, id);
    dump_print(&dump, result != NULL ? result_layout(method, result) : NULL,
               result != NULL ? result->reply : NULL);
    if (result != NULL && result->reply == NULL) {
        (void)trp_text_copy(dump.text, sizeof(dump.text), result->text);
    }
    TRP_LOG(dump.log, TROUPE_LOG_RPC, TROUPE_LOG_INFO, "result",
            "service=%s method=%s call=%s servant=%s error=%s reply=%s",
            underway->proxy->service->name, method->name, id,
            troupe_ref_format(result != NULL ? result->servant : troupe_ref_none(), servant),
            troupe_err_name(error), dump_next(&dump, part));
    dump_rest(&dump);
}
