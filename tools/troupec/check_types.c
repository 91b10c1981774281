/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Resolves the types of fields, and checks their forms and limits. */

#include <string.h>

#include "base/attr.h"
#include "builtin.h"
#include "check.h"

constexpr uint32_t TYPES_CANDIDATES_MAX = TRC_DECLARATIONS_MAX + TRC_BUILTINS_LEN + TRC_FILES_MAX;

/* Other languages' names of types, each with the name to use here. */
static const char *const types_foreign[][2] = {
    {"string", "text"}, {"str", "text"},   {"char", "u8"},      {"byte", "u8"},    {"int", "i32"},
    {"uint", "u32"},    {"long", "i64"},   {"int8", "i8"},      {"int16", "i16"},  {"int32", "i32"},
    {"int64", "i64"},   {"uint8", "u8"},   {"uint16", "u16"},   {"uint32", "u32"}, {"uint64", "u64"},
    {"float", "f32"},   {"double", "f64"}, {"boolean", "bool"}, {"blob", "bytes"}, {"binary", "bytes"},
    {"list", "[T]"},    {"array", "[T]"},  {"repeated", "[T]"}, {"map", "{K: T}"}, {"dict", "{K: T}"},
    {"optional", "T?"}, {"actor", "ref"},
};

/* ---- names ------------------------------------------------------------------------------------- */

static bool types_suggest_foreign(trc_session_t *session, const char *name)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(types_foreign); i++) {
        if (strcmp(types_foreign[i][0], name) == 0) {
            trc_report_hint(&session->report, "it is called `%s` here", types_foreign[i][1]);
            return true;
        }
    }
    return false;
}

/* It may only lack the name of the contract that it is from. */
static bool types_suggest_import(trc_session_t *session, const trc_contract_t *contract, const char *name)
{
    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        if (trc_contract_find(import->contract, name) != nullptr) {
            trc_report_hint(&session->report, "did you mean `%s.%s`?", import->contract->name.text, name);
            return true;
        }
    }
    return false;
}

static void types_complain(trc_session_t *session, const trc_contract_t *contract, const trc_name_t *name,
                           const char *what)
{
    trc_report_error(&session->report, name->place, "there is no %s `%s`", what, name->text);

    const char *candidates[TYPES_CANDIDATES_MAX];
    size_t len = 0;
    bool is_type = strcmp(what, "type") == 0;
    for (size_t i = 0; i < TRC_BUILTINS_LEN && is_type; i++) {
        candidates[len++] = trc_builtins[i].name;
    }

    const trc_declaration_t *declaration = contract->declarations;
    for (; declaration != nullptr && len < TYPES_CANDIDATES_MAX; declaration = declaration->next) {
        candidates[len++] = declaration->name.text;
    }

    if (is_type && types_suggest_foreign(session, name->text)) {
        return;
    }
    if (types_suggest_import(session, contract, name->text)) {
        return;
    }
    (void)trc_report_suggest(&session->report, name->text, candidates, len);
}

/* The contract that the path is about; NULL, with an error, when it is not imported. */
static const trc_contract_t *types_find_scope(trc_session_t *session, const trc_contract_t *contract,
                                              const trc_name_t *scope)
{
    if (scope->text == nullptr || strcmp(scope->text, contract->name.text) == 0) {
        return contract;
    }

    const char *candidates[TRC_FILES_MAX];
    size_t len = 0;
    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        if (strcmp(import->contract->name.text, scope->text) == 0) {
            return import->contract;
        }
        if (len < TRC_FILES_MAX) {
            candidates[len++] = import->contract->name.text;
        }
    }

    trc_report_error(&session->report, scope->place, "no contract `%s` is imported", scope->text);
    (void)trc_report_suggest(&session->report, scope->text, candidates, len);
    return nullptr;
}

trc_declaration_t *trc_resolve(trc_session_t *session, const trc_contract_t *contract, trc_path_t *path,
                               const char *what)
{
    const trc_contract_t *scope = types_find_scope(session, contract, &path->scope);
    if (scope == nullptr) {
        return nullptr;
    }

    path->target = trc_contract_find(scope, path->name.text);
    if (path->target == nullptr) {
        types_complain(session, scope, &path->name, what);
    }

    return path->target;
}

/* ---- types ------------------------------------------------------------------------------------- */

static void types_resolve_plain(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    const trc_builtin_t *builtin = nullptr;
    if (type->path.scope.text == nullptr) {
        builtin = trc_builtin_find(type->path.name.text);
    }
    if (builtin != nullptr) {
        type->value = builtin->value;
        return;
    }

    const trc_declaration_t *target = trc_resolve(session, contract, &type->path, "type");
    if (target == nullptr) {
        return;
    }

    if (target->kind == TRC_ENUM) {
        type->value = TROUPE_VALUE_ENUM;
    } else if (target->kind == TRC_MESSAGE) {
        type->value = TROUPE_VALUE_MESSAGE;
    } else {
        const char *article_end = target->kind == TRC_ERROR ? "n" : "";
        trc_report_error(&session->report, type->path.name.place, "`%s` is a%s %s, no type", target->name.text,
                         article_end, trc_kind_name(target->kind));
    }
}

static void types_check_plain(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    types_resolve_plain(session, contract, type);

    const bool takes_limit = type->value == TROUPE_VALUE_TEXT || type->value == TROUPE_VALUE_BYTES;
    if (type->limit.place.source != nullptr && type->value != 0 && !takes_limit) {
        trc_report_error(&session->report, type->limit.place, "`%s` has no limit", type->path.name.text);
        trc_report_hint(&session->report, "limits are for text, bytes, lists and maps");
    }
}

/* Checks the inner type of a list, a map or `?`, which must be a plain type. */
static void types_check_inner(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    if (type->form == TRC_FORM_PLAIN) {
        types_check_plain(session, contract, type);
        return;
    }
    trc_report_error(&session->report, type->place, "this can't stand inside of another type");
    trc_report_hint(&session->report, "put it into a message of its own: message part { 1 value: ...; }");
}

static void types_check_key(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    types_check_inner(session, contract, type);

    const bool is_integer = trc_value_is_signed(type->value) || trc_value_is_unsigned(type->value);
    const bool is_key = is_integer || type->value == TROUPE_VALUE_TEXT || type->value == TROUPE_VALUE_ENUM;
    if (type->form == TRC_FORM_PLAIN && type->value != 0 && !is_key) {
        trc_report_error(&session->report, type->place, "`%s` can't be the key of a map", type->path.name.text);
        trc_report_hint(&session->report, "keys are integers, text or enums");
    }
}

static void types_check_optional(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    if (type->inner->form == TRC_FORM_PLAIN) {
        types_check_plain(session, contract, type->inner);
        return;
    }
    trc_report_error(&session->report, type->place, "lists and maps are never optional");
    trc_report_hint(&session->report, "an empty one takes no room: leave the `?` out");
}

static void types_check(trc_session_t *session, const trc_contract_t *contract, trc_type_t *type)
{
    switch (type->form) {
    case TRC_FORM_PLAIN:
        types_check_plain(session, contract, type);
        break;
    case TRC_FORM_OPTIONAL:
        types_check_optional(session, contract, type);
        break;
    case TRC_FORM_MAP:
        types_check_key(session, contract, type->key);
        types_check_inner(session, contract, type->inner);
        break;
    case TRC_FORM_LIST:
        types_check_inner(session, contract, type->inner);
        break;
    }
}

/* A part that may be larger than the whole is a mistake of one of the two. */
static void types_check_limit(trc_session_t *session, const trc_declaration_t *message, const trc_member_t *field)
{
    const trc_type_t *type = trc_type_plain(field->type);
    uint32_t whole = trc_declaration_limit(message);
    if (type->form != TRC_FORM_PLAIN || type->limit.value <= whole) {
        return;
    }

    trc_report_error(&session->report, type->limit.place, "`%s` may have %u bytes, but the whole %s has at most %u",
                     field->name.text, type->limit.value, trc_kind_name(message->kind), whole);
    trc_report_hint(&session->report, "say how large it may be: %s %s(1MiB)", trc_kind_name(message->kind),
                    message->name.text);
}

void trc_check_types(trc_session_t *session, trc_contract_t *contract)
{
    trc_declaration_t *declaration = contract->declarations;
    for (; declaration != nullptr; declaration = declaration->next) {
        if (!trc_declaration_has_fields(declaration)) {
            continue;
        }

        for (trc_member_t *field = declaration->members; field != nullptr; field = field->next) {
            types_check(session, contract, field->type);
            types_check_limit(session, declaration, field);
            if (field->preset != nullptr) {
                trc_check_preset(session, field);
            }
        }
    }
}
