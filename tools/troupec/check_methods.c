/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks the requests, results and errors of methods. */

#include <string.h>

#include "builtin.h"
#include "check.h"

static void methods_check_message(trc_session_t *session, const trc_contract_t *contract, trc_path_t *path)
{
    if (path == nullptr) {
        return;
    }

    const char *name = path->name.text;
    if (path->scope.text == nullptr && trc_builtin_find(name) != nullptr) {
        trc_report_error(&session->report, path->name.place, "a method takes and gives messages");
        trc_report_hint(&session->report, "message NAME { 1 value: %s; }", name);
        return;
    }

    const trc_declaration_t *target = trc_resolve(session, contract, path, "message");
    if (target != nullptr && target->kind != TRC_MESSAGE) {
        const char *article_end = target->kind == TRC_SERVICE ? "" : "n";
        trc_report_error(&session->report, path->name.place, "`%s` is no message but a%s %s", name, article_end,
                         trc_kind_name(target->kind));
    }
}

/* Whoever gets an answer knows an error by its number alone. */
static void methods_check_number(trc_session_t *session, const trc_raised_t *first, const trc_raised_t *raised)
{
    for (const trc_raised_t *other = first; other != raised; other = other->next) {
        if (other->path.target == raised->path.target) {
            trc_report_error(&session->report, raised->path.name.place, "`%s` is raised already",
                             raised->path.name.text);
            return;
        }

        if (other->path.target != nullptr && other->path.target->number.value == raised->path.target->number.value) {
            trc_report_error(&session->report, raised->path.name.place,
                             "`%s` and `%s` both have number %u: they could not be told apart",
                             other->path.target->name.text, raised->path.target->name.text,
                             raised->path.target->number.value);
            return;
        }
    }
}

static void methods_check_raised(trc_session_t *session, const trc_contract_t *contract, const trc_method_t *method)
{
    for (trc_raised_t *raised = method->raised; raised != nullptr; raised = raised->next) {
        const trc_declaration_t *target = trc_resolve(session, contract, &raised->path, "error");
        if (target == nullptr) {
            continue;
        }

        if (target->kind != TRC_ERROR) {
            const char *article_end = target->kind == TRC_ENUM ? "n" : "";
            trc_report_error(&session->report, raised->path.name.place, "`%s` is no error but a%s %s",
                             target->name.text, article_end, trc_kind_name(target->kind));
            raised->path.target = nullptr;
            continue;
        }

        methods_check_number(session, method->raised, raised);
    }
}

static void methods_check(trc_session_t *session, const trc_contract_t *contract, const trc_member_t *member)
{
    const trc_method_t *method = member->method;
    methods_check_message(session, contract, method->input);
    methods_check_message(session, contract, method->output);
    methods_check_raised(session, contract, method);

    if (method->is_oneway && method->raised != nullptr) {
        trc_report_error(&session->report, method->raised->path.name.place,
                         "nobody waits for the errors of a `oneway` method");
    }

    const char *permit = method->permit.text;
    if (permit != nullptr && (permit[0] == '\0' || strlen(permit) > TRC_PERMIT_SIZE_MAX)) {
        trc_report_error(&session->report, method->permit.place, "a permission has 1 to %u bytes", TRC_PERMIT_SIZE_MAX);
    }
}

/* Errors are told by their numbers in answers: each has one of its own. */
static void methods_check_errors(trc_session_t *session, const trc_contract_t *contract)
{
    const trc_declaration_t *seen[TRC_DECLARATIONS_MAX];
    size_t len = 0;
    const trc_declaration_t *error = contract->declarations;
    for (; error != nullptr && len < TRC_DECLARATIONS_MAX; error = error->next) {
        if (error->kind != TRC_ERROR) {
            continue;
        }

        for (size_t i = 0; i < len; i++) {
            if (seen[i]->number.value == error->number.value) {
                trc_report_error(&session->report, error->number.place, "error number %u is taken",
                                 error->number.value);
                trc_report_other(&session->report, seen[i]->number.place, "it is here");
                break;
            }
        }

        seen[len++] = error;
    }
}

void trc_check_methods(trc_session_t *session, trc_contract_t *contract)
{
    methods_check_errors(session, contract);

    const trc_declaration_t *service = contract->declarations;
    for (; service != nullptr; service = service->next) {
        if (service->kind != TRC_SERVICE) {
            continue;
        }

        for (const trc_member_t *method = service->members; method != nullptr; method = method->next) {
            methods_check(session, contract, method);
        }
    }
}
