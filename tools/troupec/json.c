/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "json.h"

#include <string.h>

#include "base/json.h"

#define JSON_DEPTH_SPREAD 4u /* What lies deeper stands on one line. */

typedef struct json {
    trc_out_t *out;
    uint32_t depth;
    bool is_first; /* Nothing is before it in its braces. */
} json_t;

/* ---- writing ----------------------------------------------------------------------------------- */

static void json_put_text(json_t *json, const char *text)
{
    trc_out_put(json->out, "\"");
    for (; *text != '\0'; text++) {
        char escaped[TRP_JSON_ESCAPE_SIZE_MAX];
        size_t size = trp_json_escape(escaped, *text, TRP_JSON_SHORT_QUOTES | TRP_JSON_ESCAPE_DEL);
        trc_out_put_bytes(json->out, escaped, size);
    }
    trc_out_put(json->out, "\"");
}

static void json_line(json_t *json)
{
    trc_out_format(json->out, "\n%*s", (int)(2 * json->depth), "");
}

/* What stands before a value: a comma, a line, its name. NULL: it has none. */
static void json_begin(json_t *json, const char *name)
{
    bool is_spread = json->depth <= JSON_DEPTH_SPREAD;
    trc_out_put(json->out, json->is_first ? "" : is_spread ? "," : ", ");
    if (is_spread && json->depth > 0) {
        json_line(json);
    }
    if (name != NULL) {
        json_put_text(json, name);
        trc_out_put(json->out, ": ");
    }
    json->is_first = false;
}

static void json_open(json_t *json, const char *name, const char *bracket)
{
    json_begin(json, name);
    trc_out_put(json->out, bracket);
    json->depth += 1;
    json->is_first = true;
}

static void json_close(json_t *json, const char *bracket)
{
    json->depth -= 1;
    if (json->depth < JSON_DEPTH_SPREAD && !json->is_first) {
        json_line(json);
    }
    trc_out_put(json->out, bracket);
    json->is_first = false;
}

/* Nothing when the text is NULL. */
static void json_text(json_t *json, const char *name, const char *text)
{
    if (text != NULL) {
        json_begin(json, name);
        json_put_text(json, text);
    }
}

/* Nothing for 0. */
static void json_number(json_t *json, const char *name, uint32_t number)
{
    if (number != 0) {
        json_begin(json, name);
        trc_out_format(json->out, "%u", number);
    }
}

static void json_true(json_t *json, const char *name, bool is_true)
{
    if (is_true) {
        json_begin(json, name);
        trc_out_put(json->out, "true");
    }
}

/* "bank.account" */
static void json_path(json_t *json, const char *name, const trc_path_t *path)
{
    if (path != NULL) {
        json_begin(json, name);
        trc_out_format(json->out, "\"%s.%s\"", path->target->contract->name.text,
                       path->target->name.text);
    }
}

/* ---- members ----------------------------------------------------------------------------------- */

static void json_plain(json_t *json, const trc_type_t *type)
{
    if (type->path.target != NULL) {
        json_path(json, "type", &type->path);
    } else {
        json_text(json, "type", type->path.name.text);
    }
    json_number(json, "size_max", type->limit.value);
}

static void json_preset(json_t *json, const trc_member_t *field)
{
    const trc_constant_t *preset = field->preset;
    if (preset == NULL) {
        return;
    }
    /* Numbers too, as JSON's have too few digits for the largest. */
    json_text(json, "default", preset->text);
}

static void json_field(json_t *json, const trc_member_t *field)
{
    static const char *const forms[] = {NULL, "optional", "list", "map"};
    const trc_type_t *type = field->type;
    json_text(json, "form", forms[type->form]);
    if (type->key != NULL) {
        json_open(json, "key", "{");
        json_plain(json, type->key);
        json_close(json, "}");
    }
    json_plain(json, type->inner != NULL ? type->inner : type);
    if (type->inner != NULL) {
        json_number(json, "len_max", type->limit.value);
    }
    json_preset(json, field);
}

static void json_method(json_t *json, const trc_method_t *method)
{
    json_path(json, "request", method->input);
    json_path(json, "reply", method->output);
    json_true(json, "oneway", method->is_oneway);
    json_true(json, "stream", method->is_stream);
    json_true(json, "idempotent", method->is_idempotent);
    json_number(json, "deadline_ms", method->deadline_ms.value);
    json_text(json, "permission", method->permit.text);
    if (method->raised != NULL) {
        json_open(json, "raises", "[");
        for (const trc_raised_t *raised = method->raised; raised != NULL; raised = raised->next) {
            json_path(json, NULL, &raised->path);
        }
        json_close(json, "]");
    }
}

static void json_member(json_t *json, const trc_member_t *member)
{
    json_open(json, NULL, "{");
    json_number(json, "number", member->number.value);
    json_text(json, "name", member->name.text);
    json_text(json, "doc", member->doc);
    if (member->type != NULL) {
        json_field(json, member);
    } else if (member->method != NULL) {
        json_method(json, member->method);
    }
    json_close(json, "}");
}

/* ---- declarations ------------------------------------------------------------------------------ */

static void json_declaration(json_t *json, const trc_declaration_t *declaration)
{
    static const char *const members[] = {"values", "fields", "fields", "methods"};
    json_open(json, NULL, "{");
    json_number(json, "number", declaration->number.value);
    json_text(json, "name", declaration->name.text);
    json_text(json, "doc", declaration->doc);
    if (trc_declaration_has_fields(declaration)) {
        json_number(json, "size_max", trc_declaration_limit(declaration));
    }
    json_open(json, members[declaration->kind], "[");
    for (const trc_member_t *at = declaration->members; at != NULL; at = at->next) {
        json_member(json, at);
    }
    json_close(json, "]");
    if (declaration->reserved != NULL) {
        json_open(json, "reserved", "[");
        for (const trc_member_t *at = declaration->reserved; at != NULL; at = at->next) {
            json_number(json, NULL, at->number.value);
        }
        json_close(json, "]");
    }
    json_close(json, "}");
}

void trc_json(const trc_contract_t *contract, trc_out_t *out)
{
    static const char *const kinds[] = {"enums", "messages", "errors", "services"};
    json_t json = {.out = out, .is_first = true};
    json_open(&json, NULL, "{");
    json_text(&json, "contract", contract->name.text);
    if (contract->revision > 0) {
        json_number(&json, "revision", contract->revision);
    }
    json_text(&json, "doc", contract->doc);
    json_open(&json, "imports", "[");
    for (const trc_import_t *import = contract->imports; import != NULL; import = import->next) {
        json_text(&json, NULL, import->contract->name.text);
    }
    json_close(&json, "]");
    for (trc_declaration_kind_t kind = TRC_ENUM; kind <= TRC_SERVICE; kind++) {
        json_open(&json, kinds[kind], "[");
        const trc_declaration_t *declaration = contract->declarations;
        for (; declaration != NULL; declaration = declaration->next) {
            if (declaration->kind == kind) {
                json_declaration(&json, declaration);
            }
        }
        json_close(&json, "]");
    }
    json_close(&json, "}");
    trc_out_put(out, "\n");
}
