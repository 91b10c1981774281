/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Describes open handlers and entities for people. */

#include "actor/behavior/ask_table.h"
#include "actor/behavior/hold.h"
#include "actor/runtime.h"
#include "actor/scheduler/dispatcher.h"
#include "base/number.h"
#include "base/text.h"

constexpr uint32_t REPORT_ASKS_MAX = 4; /* Further asks would not fit into the text. */

const char *trp_handler_name_entity(const char *kind, troupe_text_t key, char out[TRP_HANDLER_TEXT_SIZE])
{
    char raw[TRP_HANDLER_TEXT_SIZE];
    char escaped[TRP_HANDLER_TEXT_SIZE];
    if (key.size > 0 && memchr(key.data, '\0', key.size) != nullptr) {
        key = troupe_text_from(trp_text_escape(escaped, sizeof(escaped), key.data, key.size));
    }

    const char *separator = key.size > 0 ? "/" : "";
    const char *key_text = key.size > 0 ? key.data : "";
    (void)trp_text_format(raw, sizeof(raw), "%s%s%.*s", kind, separator, (int)key.size, key_text);
    return trp_text_printable(out, TRP_HANDLER_TEXT_SIZE, raw);
}

static const char *report_ask(const trp_ask_t *ask, char out[TRP_HANDLER_TEXT_SIZE])
{
    const trp_caller_port_t *callers = &ask->owner->dispatcher->runtime->callers;
    if (callers->context != nullptr && callers->name_call(ask->on_reply, ask->context, out)) {
        return out;
    }

    const trp_ask_target_t *target = &trp_core(ask->owner->dispatcher)->last_target;
    if (trp_handler_is_open(ask->owner)) {
        target = &ask->owner->extra->handler->last_target;
    }
    if (ask->id != target->ask) {
        return ask->kind == TRP_ASK_PLAIN ? "an answer" : "a reply on a topic";
    }

    if (target->actor != 0) {
        static_assert(TROUPE_REF_TEXT_SIZE <= TRP_HANDLER_TEXT_SIZE, "a reference fits");
        return troupe_ref_format((troupe_ref_t){.node = ask->target_node, .id = target->actor}, out);
    }

    if (target->kind == nullptr) {
        return "a sleep";
    }
    return trp_handler_name_entity(target->kind, (troupe_text_t){.data = target->key, .size = target->key_size}, out);
}

static void report_append(char list[TRP_HANDLER_TEXT_SIZE], const char *item)
{
    char joined[2 * TRP_HANDLER_TEXT_SIZE];
    const char *separator = list[0] != '\0' ? ", " : "";
    (void)trp_text_format(joined, sizeof(joined), "%s%s%s", list, separator, item);
    (void)trp_text_printable(list, TRP_HANDLER_TEXT_SIZE, joined);
}

static void report_awaits(const troupe_actor_t *cell, char out[TRP_HANDLER_TEXT_SIZE])
{
    out[0] = '\0';
    if (cell->extra == nullptr) {
        return;
    }

    char text[TRP_HANDLER_TEXT_SIZE];
    uint32_t len = 0;
    TRP_LIST_FOREACH (link, &cell->extra->asks) {
        if (len == REPORT_ASKS_MAX) {
            report_append(out, "...");
            break;
        }
        report_append(out, report_ask(TRP_CONTAINER_OF(link, trp_ask_t, owner_link), text));
        len++;
    }

    if (cell->extra->offloads > 0) {
        report_append(out, "offloaded work");
    } else if (len == 0 && trp_handler_is_open(cell)) {
        report_append(out, "its release");
    }
}

static void report_fill(const troupe_actor_t *cell, const trp_handler_t *request, uint64_t since_ns,
                        trp_handler_report_t *ret_report)
{
    const uint64_t now = trp_clock_now();
    ret_report->age_ns = now - since_ns;
    ret_report->left_ns = TRP_CLOCK_NEVER;
    if (request->deadline_ns != 0) {
        ret_report->left_ns = trp_sub_or_zero(request->deadline_ns, now);
    }

    char text[TRP_HANDLER_TEXT_SIZE];
    const char *subject = request->subject != nullptr ? request->subject : "";
    const char *separator = request->subject != nullptr ? "." : "";
    const char *action = request->action != nullptr ? request->action : "message";
    (void)trp_text_format(text, sizeof(text), "%s%s%s", subject, separator, action);
    (void)trp_text_printable(ret_report->request, sizeof(ret_report->request), text);

    (void)trp_text_escape(ret_report->principal, sizeof(ret_report->principal), request->principal.data,
                          request->principal.size);
    report_awaits(cell, ret_report->awaits);
}

bool trp_handler_report(const troupe_actor_t *cell, trp_handler_report_t *ret_report)
{
    if (!trp_handler_is_open(cell)) {
        return false;
    }
    report_fill(cell, &cell->extra->handler->request, cell->extra->handler->since_ns, ret_report);
    return true;
}

void trp_handler_report_deferred(const trp_deferred_call_t *call, trp_handler_report_t *ret_report)
{
    trp_handler_t request = {.call = call->call};
    call->cell->dispatcher->runtime->callers.fill(&request);
    report_fill(call->cell, &request, call->since_ns, ret_report);
}
