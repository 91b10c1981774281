/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Names and numbers. */

#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "builtin.h"
#include "check.h"

/* The generated structs have members of these names, which C, C++ or a header of theirs has another use for. */
static const char *const names_taken[] = {
    "alignas",      "alignof",      "and",           "and_eq",      "asm",
    "assert",       "auto",         "bitand",        "bitor",       "bool",
    "break",        "case",         "catch",         "char",        "char16_t",
    "char32_t",     "char8_t",      "class",         "co_await",    "co_return",
    "co_yield",     "compl",        "complex",       "concept",     "const",
    "const_cast",   "consteval",    "constexpr",     "constinit",   "continue",
    "decltype",     "default",      "delete",        "do",          "double",
    "dynamic_cast", "else",         "enum",          "errno",       "explicit",
    "export",       "extern",       "false",         "float",       "for",
    "friend",       "goto",         "i386",          "if",          "inline",
    "int",          "linux",        "long",          "mutable",     "namespace",
    "new",          "noexcept",     "noreturn",      "not",         "not_eq",
    "nullptr",      "offsetof",     "operator",      "or",          "or_eq",
    "private",      "protected",    "public",        "register",    "reinterpret_cast",
    "requires",     "restrict",     "return",        "short",       "signed",
    "sizeof",       "static",       "static_assert", "static_cast", "stderr",
    "stdin",        "stdout",       "struct",        "switch",      "template",
    "this",         "thread_local", "throw",         "true",        "try",
    "typedef",      "typeid",       "typename",      "typeof",      "typeof_unqual",
    "union",        "unix",         "unsigned",      "using",       "virtual",
    "void",         "volatile",     "wchar_t",       "while",       "xor",
    "xor_eq",
};

/* ---- spelling ---------------------------------------------------------------------------------- */

static bool names_is_upper(char letter)
{
    return letter >= 'A' && letter <= 'Z';
}

static bool names_is_snake(const char *name)
{
    if (name[0] < 'a' || name[0] > 'z') {
        return false;
    }

    for (const char *at = name; *at != '\0'; at++) {
        const bool is_stray_underscore = *at == '_' && (at[1] == '_' || at[1] == '\0');
        if (names_is_upper(*at) || is_stray_underscore) {
            return false;
        }
    }
    return true;
}

/* "noFunds" and "No__Funds" become "no_funds". Empty when no letter is left to begin with. */
static const char *names_to_snake(trp_arena_t *arena, const char *name)
{
    char *snake = trc_arena_take(arena, 2 * strlen(name) + 1);
    size_t size = 0;
    for (size_t i = 0; name[i] != '\0'; i++) {
        const bool begins = i > 0 && names_is_upper(name[i]) && !names_is_upper(name[i - 1]);
        const bool is_in_word = size > 0 && snake[size - 1] != '_';
        if ((begins || name[i] == '_') && is_in_word) {
            snake[size++] = '_';
        }

        if (names_is_upper(name[i])) {
            snake[size++] = (char)(name[i] - 'A' + 'a');
        } else if (name[i] != '_') {
            snake[size++] = name[i];
        }
    }

    while (size > 0 && snake[size - 1] == '_') {
        size -= 1;
    }
    snake[size] = '\0';

    if (size == 0 || snake[0] < 'a') {
        return "";
    }
    return snake;
}

static void names_check_spelling(trc_session_t *session, const trc_name_t *name)
{
    if (strlen(name->text) > TRC_NAME_SIZE_MAX) {
        trc_report_error(&session->report, name->place, "a name has at most %u letters", TRC_NAME_SIZE_MAX);
    } else if (!names_is_snake(name->text)) {
        const char *snake = names_to_snake(&session->arena, name->text);
        trc_report_error(&session->report, name->place, "names are lower case, with single underscores between words");
        if (snake[0] != '\0') {
            trc_report_hint(&session->report, "write `%s`", snake);
        }
    }
}

bool trc_name_is_keyword(const char *name)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(names_taken); i++) {
        if (strcmp(names_taken[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Fields and methods become members of structs. */
static void names_check_member(trc_session_t *session, const trc_name_t *name)
{
    names_check_spelling(session, name);
    if (trc_name_is_keyword(name->text)) {
        trc_report_error(&session->report, name->place, "`%s` means something in C or C++, whose code could not use it",
                         name->text);
        trc_report_hint(&session->report, "take another name, such as `%s_value`", name->text);
    }
}

/* ---- twice ------------------------------------------------------------------------------------- */

static int names_compare(const void *a, const void *b)
{
    const trc_name_t *x = *(const trc_name_t *const *)a;
    const trc_name_t *y = *(const trc_name_t *const *)b;
    int order = strcmp(x->text, y->text);
    if (order != 0) {
        return order;
    }
    return trc_compare(x->place.begin, y->place.begin);
}

static void names_check_twice(trc_session_t *session, const trc_name_t **names, size_t len, const char *what)
{
    qsort(names, len, sizeof(const trc_name_t *), names_compare);
    for (size_t i = 1; i < len; i++) {
        if (strcmp(names[i - 1]->text, names[i]->text) == 0) {
            trc_report_error(&session->report, names[i]->place, "there is a second %s `%s`", what, names[i]->text);
            trc_report_other(&session->report, names[i - 1]->place, "the first one is here");
        }
    }
}

/* Numbers of members and reserved ones, in order. */
static void names_check_numbers(trc_session_t *session, const trc_declaration_t *declaration)
{
    size_t len = 0;
    size_t reserved_len = 0;
    const trc_member_t **members = trc_members_sorted(&session->arena, declaration->members, &len);
    const trc_member_t **reserved = trc_members_sorted(&session->arena, declaration->reserved, &reserved_len);

    for (size_t i = 1; i < len; i++) {
        if (members[i - 1]->number.value == members[i]->number.value && members[i]->number.value != 0) {
            trc_report_error(&session->report, members[i]->number.place, "number %u is taken",
                             members[i]->number.value);
            trc_report_other(&session->report, members[i - 1]->number.place, "it is here");
        }
    }

    for (size_t i = 0, at = 0; i < len; i++) {
        while (at < reserved_len && reserved[at]->number.value < members[i]->number.value) {
            at += 1;
        }

        if (at < reserved_len && reserved[at]->number.value == members[i]->number.value) {
            trc_report_error(&session->report, members[i]->number.place, "number %u is reserved",
                             members[i]->number.value);
            trc_report_other(&session->report, reserved[at]->number.place, "here");
            trc_report_hint(&session->report, "what had it once would be taken for this; take a "
                                              "number that was never used");
        }
    }
}

/* ---- declarations ------------------------------------------------------------------------------ */

static size_t names_len_max(const trc_declaration_t *declaration)
{
    return trc_declaration_has_fields(declaration) ? TRC_FIELDS_MAX : TRC_MEMBERS_MAX;
}

static const char *names_what(const trc_declaration_t *declaration)
{
    static const char *const whats[] = {"value", "field", "field", "method"};
    return whats[declaration->kind];
}

static void names_check_members(trc_session_t *session, const trc_declaration_t *declaration)
{
    if (declaration->members_len > names_len_max(declaration)) {
        trc_report_error(&session->report, declaration->name.place, "`%s` has %zu %ss, at most %zu are possible",
                         declaration->name.text, declaration->members_len, names_what(declaration),
                         names_len_max(declaration));
        return;
    }

    const trc_name_t **names =
        trc_arena_take(&session->arena, (declaration->members_len + 1) * sizeof(const trc_name_t *));
    size_t len = 0;
    for (const trc_member_t *member = declaration->members; member != nullptr; member = member->next) {
        if (declaration->kind == TRC_ENUM) {
            names_check_spelling(session, &member->name);
        } else {
            names_check_member(session, &member->name);
        }
        names[len++] = &member->name;
    }

    names_check_twice(session, names, len, names_what(declaration));
    names_check_numbers(session, declaration);
    if (declaration->kind == TRC_ENUM && len == 0) {
        trc_report_error(&session->report, declaration->name.place, "an enum has a value at least");
    }
}

static void names_check_contract(trc_session_t *session, const trc_contract_t *contract)
{
    const char *name = contract->name.text;
    names_check_spelling(session, &contract->name);

    const bool is_internal = strcmp(name, "trp") == 0 || strncmp(name, "trp_", 4) == 0;
    const bool is_public = strcmp(name, "troupe") == 0 || strncmp(name, "troupe_", 7) == 0;
    if (is_internal || is_public) {
        trc_report_error(&session->report, contract->name.place,
                         "`%s` is Troupe's own: the generated code would meet its functions", name);
    }
}

/* Other contracts of the session would have the same names in C. */
static void names_check_contracts(trc_session_t *session, const trc_contract_t *contract)
{
    for (const trc_contract_t *other = session->contracts; other != nullptr; other = other->next) {
        if (other != contract && other->name.text != nullptr && strcmp(other->name.text, contract->name.text) == 0) {
            trc_report_error(&session->report, contract->name.place,
                             "another contract that goes with this one is called `%s`, too", contract->name.text);
            trc_report_other(&session->report, other->name.place, "it is here");
        }
    }
}

void trc_check_names(trc_session_t *session, const trc_contract_t *contract)
{
    names_check_contract(session, contract);
    names_check_contracts(session, contract);

    const trc_name_t *names[TRC_DECLARATIONS_MAX];
    size_t len = 0;
    const trc_declaration_t *declaration = contract->declarations;
    for (; declaration != nullptr; declaration = declaration->next) {
        if (len == TRC_DECLARATIONS_MAX) {
            trc_report_error(&session->report, declaration->name.place, "a contract has at most %u declarations",
                             TRC_DECLARATIONS_MAX);
            break;
        }

        names_check_spelling(session, &declaration->name);
        if (trc_builtin_find(declaration->name.text) != nullptr) {
            trc_report_error(&session->report, declaration->name.place, "`%s` is a type of the language",
                             declaration->name.text);
        }

        names_check_members(session, declaration);
        names[len++] = &declaration->name;
    }

    names_check_twice(session, names, len, "declaration");
}
