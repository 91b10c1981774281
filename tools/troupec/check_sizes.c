/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages in messages: none holds itself by value, and none grows beyond what a stack can hold. */

#include "builtin.h"
#include "check.h"

constexpr uint32_t SIZES_ALIGN = 8; /* No member of a generated struct wants more. */

static uint32_t sizes_of_builtin(troupe_value_t value)
{
    for (size_t i = 0; i < TRC_BUILTINS_LEN; i++) {
        if (trc_builtins[i].value == value) {
            return trc_builtins[i].c_size;
        }
    }
    return sizeof(int); /* An enum. */
}

static void sizes_check(trc_session_t *session, trc_declaration_t *message);

/* The message that a field holds by value; NULL: none. */
static trc_declaration_t *sizes_part(const trc_member_t *field)
{
    const trc_type_t *type = field->type;
    bool is_part = type->form == TRC_FORM_PLAIN && type->value == TROUPE_VALUE_MESSAGE;
    return is_part ? type->path.target : nullptr;
}

/* The bytes that a field takes in its struct, rounded up, so that the sum is never below the truth. */
static uint32_t sizes_of_field(const trc_member_t *field)
{
    const trc_type_t *type = field->type;
    const trc_declaration_t *part = sizes_part(field);
    if (part != nullptr) {
        return part->struct_size;
    }

    if (type->form == TRC_FORM_PLAIN || type->form == TRC_FORM_OPTIONAL) {
        uint32_t size = (sizes_of_builtin(trc_type_plain(type)->value) + SIZES_ALIGN - 1) / SIZES_ALIGN;
        if (type->form == TRC_FORM_OPTIONAL) {
            size += 1; /* For `has_x`. */
        }
        return size * SIZES_ALIGN;
    }

    return 2 * SIZES_ALIGN;
}

static void sizes_complain_circle(trc_session_t *session, const trc_declaration_t *message, const trc_member_t *field)
{
    trc_report_error(&session->report, field->place, "`%s` would hold itself, without an end", message->name.text);
    trc_report_hint(&session->report, "make `%s` optional, or a list", field->name.text);
}

static void sizes_add_field(trc_session_t *session, trc_declaration_t *message, const trc_member_t *field)
{
    trc_declaration_t *part = sizes_part(field);
    if (part != nullptr && part->is_visited && part->nesting == 0) {
        sizes_complain_circle(session, part, field);
        return;
    }

    if (part != nullptr) {
        sizes_check(session, part);
    }

    uint32_t nesting = part != nullptr ? part->nesting : 0;
    if (nesting >= TRC_NESTING_MAX) {
        trc_report_error(&session->report, field->place, "more than %u messages are in one another", TRC_NESTING_MAX);
        return;
    }

    if (nesting > message->nesting_below) {
        message->nesting_below = nesting;
    }

    /* Both are bounded, so the sum is no larger than a number may be. */
    message->struct_size += sizes_of_field(field);
}

/* The recursion is bounded by the number of declarations: none is visited twice. */
static void sizes_check(trc_session_t *session, trc_declaration_t *message)
{
    if (message->is_visited) {
        return;
    }

    message->is_visited = true;
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        sizes_add_field(session, message, field);
    }

    message->nesting = message->nesting_below + 1;
    if (message->struct_size > TRC_STRUCT_SIZE_MAX) {
        trc_report_error(&session->report, message->name.place,
                         "a `%s` would take %u bytes of memory, at most %u are possible", message->name.text,
                         message->struct_size, TRC_STRUCT_SIZE_MAX);
        trc_report_hint(&session->report, "make the largest messages in it optional");
        message->struct_size = 0;
    }
}

void trc_check_sizes(trc_session_t *session, trc_contract_t *contract)
{
    trc_declaration_t *message = contract->declarations;
    for (; message != nullptr; message = message->next) {
        if (trc_declaration_has_fields(message)) {
            sizes_check(session, message);
        }
    }
}
