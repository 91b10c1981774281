/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The types follow src/contract/json_encode.c and json_decode.c. They hold for MessagePack too, because a hub
 * translates that from and to JSON. The output includes the imported contracts, so it is one file without imports. */

#include "generate_ts.h"

#include <ctype.h>
#include <string.h>

#include "base/json.h"
#include "base/text.h"

#define TS_TEXT(generator, ...) trc_arena_format(&(generator)->session->arena, __VA_ARGS__)
#define TS_ERROR(generator, ...) trc_report_error(&(generator)->session->report, (trc_place_t){0}, __VA_ARGS__)

/* ---- names ------------------------------------------------------------------------------------- */

/* "no_funds" becomes "NoFunds", which is no keyword. An underscore before a digit stays, so names remain distinct.
 * No other underscore does, so a name such as "Float_Value" hides no declaration. */
static const char *ts_name(trc_generator_t *generator, const char *name)
{
    char *text = TS_TEXT(generator, "%s", name);
    char *to = text;
    for (const char *at = name; *at != '\0'; at++) {
        if (*at != '_' || isdigit((unsigned char)at[1])) {
            *to++ = (char)(at == name || at[-1] == '_' ? toupper((unsigned char)*at) : *at);
        }
    }
    *to = '\0';
    return text;
}

/* "Bank.Account", or "Bank.Account_Input" for the message as a client may send it. */
static const char *ts_path(trc_generator_t *generator, const trc_declaration_t *declaration, bool is_input)
{
    return TS_TEXT(generator, "%s.%s%s", ts_name(generator, declaration->contract->name.text),
                   ts_name(generator, declaration->name.text),
                   is_input && declaration->kind != TRC_ENUM ? "_Input" : "");
}

static const char *ts_quote(trc_generator_t *generator, const char *text)
{
    char *quoted = trc_arena_take(&generator->session->arena, TRP_JSON_ESCAPE_SIZE_MAX * strlen(text) + 3);
    (void)trp_json_quote(quoted, trp_view_from_string(text), TRP_JSON_SHORT_QUOTES);
    return quoted;
}

/* Editors show a comment that begins with two stars. */
static void ts_comment(trc_generator_t *generator, int indent, const char *doc)
{
    if (doc != NULL) {
        trc_out_format(generator->out, "%*s/** ", indent, "");
        trc_c_comment_lines(generator->out, (size_t)indent, doc);
        trc_out_put(generator->out, " */\n");
    }
}

/* ---- messages ---------------------------------------------------------------------------------- */

static const char *ts_plain_type(trc_generator_t *generator, const trc_type_t *type, bool is_input)
{
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return "boolean";
    case TROUPE_VALUE_U64:
    case TROUPE_VALUE_I64:
        return "Int64_Value";
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        return "Float_Value";
    case TROUPE_VALUE_TEXT:
    case TROUPE_VALUE_BYTES:
    case TROUPE_VALUE_REF:
        return "string";
    case TROUPE_VALUE_ENUM:
    case TROUPE_VALUE_MESSAGE:
        return ts_path(generator, type->path.target, is_input);
    default:
        return "number";
    }
}

static const char *ts_type(trc_generator_t *generator, const trc_type_t *type, bool is_input)
{
    const char *value = ts_plain_type(generator, type->form == TRC_FORM_PLAIN ? type : type->inner, is_input);
    if (type->form == TRC_FORM_LIST) {
        return TS_TEXT(generator, "%s%s[]", is_input ? "readonly " : "", value);
    }
    if (type->form != TRC_FORM_MAP) {
        return value;
    }
    const char *key = ts_plain_type(generator, type->key, is_input);
    if (type->key->value == TROUPE_VALUE_ENUM) {
        return TS_TEXT(generator, "{ [key in %s]?: %s }", key, value);
    }
    return TS_TEXT(generator, "{ [key: %s]: %s }", key, value);
}

/* A hub omits empty lists and maps. A client may also omit a field that has a default. */
static bool ts_may_omit(const trc_member_t *field, bool is_input)
{
    return field->type->form != TRC_FORM_PLAIN || (is_input && field->preset != NULL);
}

static void ts_message(trc_generator_t *generator, const trc_declaration_t *message, bool is_input)
{
    ts_comment(generator, 4, message->doc);
    trc_out_format(generator->out, "    type %s = {\n", strchr(ts_path(generator, message, is_input), '.') + 1);
    if (message->members == NULL && is_input) { /* An empty type would accept any field. */
        trc_out_put(generator->out, "        [field: string]: never;\n");
    }
    for (const trc_member_t *field = message->members; field != NULL; field = field->next) {
        const bool may_omit = ts_may_omit(field, is_input);
        ts_comment(generator, 8, field->doc);
        trc_out_format(generator->out, "        %s%s: %s%s;\n", field->name.text, may_omit ? "?" : "",
                       ts_type(generator, field->type, is_input), may_omit && is_input ? " | null" : "");
    }
    trc_out_put(generator->out, "    };\n");
}

static void ts_enum(trc_generator_t *generator, const trc_declaration_t *choices)
{
    ts_comment(generator, 4, choices->doc);
    trc_out_format(generator->out, "    type %s =%s", ts_name(generator, choices->name.text),
                   choices->members == NULL ? " never" : "");
    for (const trc_member_t *value = choices->members; value != NULL; value = value->next) {
        trc_out_format(generator->out, "\n        | \"%s\"", value->name.text);
    }
    trc_out_put(generator->out, ";\n");
}

static void ts_namespace(trc_generator_t *generator, const trc_contract_t *contract)
{
    trc_out_put(generator->out, "\n");
    ts_comment(generator, 0, contract->doc);
    trc_out_format(generator->out, "export namespace %s {\n", ts_name(generator, contract->name.text));
    for (const trc_declaration_t *at = contract->declarations; at != NULL; at = at->next) {
        if (at->kind == TRC_ENUM) {
            ts_enum(generator, at);
        } else if (at->kind != TRC_SERVICE) {
            ts_message(generator, at, false);
        }
        if (at->kind == TRC_MESSAGE) {
            ts_message(generator, at, true);
        }
    }
    trc_out_put(generator->out, "}\n");
}

static void ts_errors(trc_generator_t *generator, const trc_contract_t *contract)
{
    for (const trc_declaration_t *at = contract->declarations; at != NULL; at = at->next) {
        if (at->kind == TRC_ERROR) {
            trc_out_format(generator->out, "    \"%s.%s\": %s;\n", contract->name.text, at->name.text,
                           ts_path(generator, at, false));
        }
    }
}

/* ---- what is exposed --------------------------------------------------------------------------- */

/* Finds "cart" in the main contract, or "shop.cart" in any. Reports a failure, and returns NULL. */
static const trc_declaration_t *ts_find(trc_generator_t *generator, const char *name, trc_declaration_kind_t kind)
{
    for (const trc_contract_t *at = generator->session->contracts; at != NULL; at = at->next) {
        const char *prefix = TS_TEXT(generator, "%s.", at->name.text);
        const size_t skip = strncmp(name, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0;
        const trc_declaration_t *found = trc_contract_find(at, name + skip);
        if (found != NULL && found->kind == kind && (skip > 0 || at == generator->contract)) {
            return found;
        }
    }
    TS_ERROR(generator, "there is no %s `%s`", trc_kind_name(kind), name);
    return NULL;
}

static const char *ts_parameter(trc_generator_t *generator, const trc_path_t *input, const char *key_member)
{
    const trc_member_t *field = input != NULL ? input->target->members : NULL;
    const char *type = input != NULL ? ts_path(generator, input->target, true) : NULL;
    if (key_member != NULL) { /* The hub takes only a string, whatever the field's type is. */
        const char *key = ts_quote(generator, key_member);
        return field == NULL ? TS_TEXT(generator, "data: { %s: string }", key)
                             : TS_TEXT(generator, "data: Omit<%s, %s> & { %s: string }", type, key, key);
    }
    while (field != NULL && ts_may_omit(field, true)) {
        field = field->next;
    }
    return type == NULL ? "" : TS_TEXT(generator, "data%s: %s", field == NULL ? "?" : "", type);
}

static void ts_action(trc_generator_t *generator, const trc_declaration_t *service, const trc_member_t *member,
                      const trc_exposed_t *exposed)
{
    const trc_method_t *method = member->method;
    const char *name = exposed->name;
    if (name == NULL) {
        name = TS_TEXT(generator, "%s.%s", service->contract->name.text, service->name.text);
    }
    if (method->is_stream) {
        TS_ERROR(generator, "`%s.%s` is a stream, which a hub cannot expose", service->name.text, member->name.text);
        trc_report_hint(&generator->session->report, "list the other methods with --methods");
    }
    ts_comment(generator, 4, member->doc);
    trc_out_format(generator->out, "    %s(%s): %s;\n",
                   ts_quote(generator, TS_TEXT(generator, "%s:%s", name, member->name.text)),
                   ts_parameter(generator, method->input, exposed->key_member),
                   method->output != NULL ? ts_path(generator, method->output->target, false) : "undefined");
}

static void ts_service(trc_generator_t *generator, const trc_exposed_t *exposed)
{
    const trc_declaration_t *service = ts_find(generator, exposed->service, TRC_SERVICE);
    if (service == NULL) {
        return;
    }
    if (exposed->methods == NULL) {
        for (const trc_member_t *method = service->members; method != NULL; method = method->next) {
            ts_action(generator, service, method, exposed);
        }
        return;
    }
    char *rest = TS_TEXT(generator, "%s", exposed->methods);
    for (char *word = strtok_r(rest, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest)) {
        const trc_member_t *method = trc_declaration_find(service, word);
        if (method != NULL) {
            ts_action(generator, service, method, exposed);
        } else {
            TS_ERROR(generator, "`%s` has no method `%s`", exposed->service, word);
        }
    }
}

/* The member for a topic's name, or an index signature in which each wildcard stands for any text. */
static const char *ts_topic_key(trc_generator_t *generator, const char *pattern)
{
    static const char any[] = "${string}";
    char *key = trc_arena_take(&generator->session->arena, strlen(pattern) * sizeof(any) + 1);
    char *to = key;
    bool has_wildcard = false;
    for (const char *at = pattern; *at != '\0'; at++) {
        const bool is_token = (at == pattern || at[-1] == '.') && (at[1] == '.' || at[1] == '\0');
        if (is_token && (*at == '*' || *at == '>')) {
            to = stpcpy(to, any);
            has_wildcard = true;
        } else {
            to = stpcpy(to, strchr("`$\\", *at) != NULL ? "\\" : "");
            *to++ = *at;
        }
    }
    return has_wildcard ? TS_TEXT(generator, "[topic: `%s`]", key) : ts_quote(generator, pattern);
}

/* Each topic is a type of its own, because one interface cannot give a name and its pattern different types. */
static void ts_topic(trc_generator_t *generator, const trc_exposed_t *exposed)
{
    const trc_declaration_t *message =
        exposed->message != NULL ? ts_find(generator, exposed->message, TRC_MESSAGE) : NULL;
    trc_out_format(generator->out, "\n    & { %s: %s }",
                   exposed->name != NULL ? ts_quote(generator, exposed->name) : ts_topic_key(generator, exposed->topic),
                   message != NULL ? ts_path(generator, message, false) : "unknown");
}

void trc_generate_ts(trc_generator_t *generator, const trc_exposed_t *exposed, size_t len)
{
    trc_out_t *out = generator->out;
    const trc_contract_t *contracts = generator->session->contracts;
    trc_out_format(out, "/* Generated by troupec from %s, where changes belong. */\n",
                   trc_source_name(generator->contract->source));
    trc_out_put(out, "\n/** From 2^53 up, an integer is a string. */\n"
                     "export type Int64_Value = number | `${bigint}`;\n"
                     "export type Float_Value = number | \"NaN\" | \"Infinity\" | \"-Infinity\";\n");
    for (const trc_contract_t *at = contracts; at != NULL; at = at->next) {
        ts_namespace(generator, at);
    }
    trc_out_put(out, "\n/** The `data` of a HubError, by its `code`. */\n"
                     "export interface Errors {\n");
    for (const trc_contract_t *at = contracts; at != NULL; at = at->next) {
        ts_errors(generator, at);
    }
    trc_out_put(out, "}\n\nexport interface Actions {\n");
    for (size_t i = 0; i < len; i++) {
        if (exposed[i].service != NULL) {
            ts_service(generator, &exposed[i]);
        }
    }
    trc_out_put(out, "}\n\nexport type Broadcasts = {}");
    for (size_t i = 0; i < len; i++) {
        if (exposed[i].topic != NULL) {
            ts_topic(generator, &exposed[i]);
        }
    }
    trc_out_put(out, ";\n");
}
