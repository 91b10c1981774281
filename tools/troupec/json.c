/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "json.h"

#include "base/json.h"
#include "base/json_writer.h"
#include "session.h"

constexpr uint32_t JSON_DEPTH_SPREAD = 4; /* Deeper values are written on one line. */

/* ---- writing ----------------------------------------------------------------------------------- */

/* Nothing when the text is NULL. */
static void json_text(trp_json_t *json, const char *name, const char *text)
{
    if (text != nullptr) {
        trp_json_text(json, name, text);
    }
}

/* Nothing for 0. */
static void json_number(trp_json_t *json, const char *name, uint32_t number)
{
    if (number != 0) {
        trp_json_u64(json, name, number);
    }
}

static void json_true(trp_json_t *json, const char *name, bool is_true)
{
    if (is_true) {
        trp_json_bool(json, name, true);
    }
}

/* "bank.account" */
static void json_path(trp_json_t *json, const char *name, const trc_path_t *path)
{
    if (path != nullptr) {
        trp_arena_t scratch = TRP_ARENA_INIT;
        trp_json_text(json, name,
                      trc_arena_format(&scratch, "%s.%s", path->target->contract->name.text, path->target->name.text));
        trp_arena_fini(&scratch);
    }
}

/* ---- members ----------------------------------------------------------------------------------- */

static void json_plain(trp_json_t *json, const trc_type_t *type)
{
    if (type->path.target != nullptr) {
        json_path(json, "type", &type->path);
    } else {
        json_text(json, "type", type->path.name.text);
    }
    json_number(json, "size_max", type->limit.value);
}

static void json_preset(trp_json_t *json, const trc_member_t *field)
{
    const trc_constant_t *preset = field->preset;
    if (preset == nullptr) {
        return;
    }
    /* Numbers too, as JSON's have too few digits for the largest. */
    json_text(json, "default", preset->text);
}

static void json_field(trp_json_t *json, const trc_member_t *field)
{
    static const char *const forms[] = {nullptr, "optional", "list", "map"};
    const trc_type_t *type = field->type;
    json_text(json, "form", forms[type->form]);
    if (type->key != nullptr) {
        trp_json_object_begin(json, "key");
        json_plain(json, type->key);
        trp_json_object_end(json);
    }

    json_plain(json, trc_type_plain(type));
    if (type->inner != nullptr) {
        json_number(json, "len_max", type->limit.value);
    }

    json_preset(json, field);
}

static void json_method(trp_json_t *json, const trc_method_t *method)
{
    json_path(json, "request", method->input);
    json_path(json, "reply", method->output);
    json_true(json, "oneway", method->is_oneway);
    json_true(json, "stream", method->is_stream);
    json_true(json, "idempotent", method->is_idempotent);
    json_number(json, "deadline_ms", method->deadline_ms.value);
    json_text(json, "permission", method->permit.text);

    if (method->raised != nullptr) {
        trp_json_array_begin(json, "raises");
        for (const trc_raised_t *raised = method->raised; raised != nullptr; raised = raised->next) {
            json_path(json, nullptr, &raised->path);
        }
        trp_json_array_end(json);
    }
}

static void json_member(trp_json_t *json, const trc_member_t *member)
{
    trp_json_object_begin(json, nullptr);
    json_number(json, "number", member->number.value);
    json_text(json, "name", member->name.text);
    json_text(json, "doc", member->doc);

    if (member->type != nullptr) {
        json_field(json, member);
    } else if (member->method != nullptr) {
        json_method(json, member->method);
    }

    trp_json_object_end(json);
}

/* ---- declarations ------------------------------------------------------------------------------ */

static void json_declaration(trp_json_t *json, const trc_declaration_t *declaration)
{
    static const char *const members[] = {"values", "fields", "fields", "methods"};

    trp_json_object_begin(json, nullptr);
    json_number(json, "number", declaration->number.value);
    json_text(json, "name", declaration->name.text);
    json_text(json, "doc", declaration->doc);
    if (trc_declaration_has_fields(declaration)) {
        json_number(json, "size_max", trc_declaration_limit(declaration));
    }

    trp_json_array_begin(json, members[declaration->kind]);
    for (const trc_member_t *at = declaration->members; at != nullptr; at = at->next) {
        json_member(json, at);
    }
    trp_json_array_end(json);

    if (declaration->reserved != nullptr) {
        trp_json_array_begin(json, "reserved");
        for (const trc_member_t *at = declaration->reserved; at != nullptr; at = at->next) {
            json_number(json, nullptr, at->number.value);
        }
        trp_json_array_end(json);
    }

    trp_json_object_end(json);
}

void trc_json(const trc_contract_t *contract, trc_out_t *out)
{
    static const char *const kinds[] = {"enums", "messages", "errors", "services"};
    trp_json_t json = {
        .out = &out->buf, .indent_depth = JSON_DEPTH_SPREAD, .style = TRP_JSON_SHORT_QUOTES | TRP_JSON_ESCAPE_DEL};

    trp_json_object_begin(&json, nullptr);
    json_text(&json, "contract", contract->name.text);
    if (contract->revision > 0) {
        json_number(&json, "revision", contract->revision);
    }
    json_text(&json, "doc", contract->doc);

    trp_json_array_begin(&json, "imports");
    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        json_text(&json, nullptr, import->contract->name.text);
    }
    trp_json_array_end(&json);

    for (trc_declaration_kind_t kind = TRC_ENUM; kind <= TRC_SERVICE; kind++) {
        trp_json_array_begin(&json, kinds[kind]);
        const trc_declaration_t *declaration = contract->declarations;
        for (; declaration != nullptr; declaration = declaration->next) {
            if (declaration->kind == kind) {
                json_declaration(&json, declaration);
            }
        }
        trp_json_array_end(&json);
    }

    trp_json_object_end(&json);
    if (trp_json_finish(&json) != TROUPE_OK) {
        trc_session_die("out of memory");
    }

    trc_out_put(out, "\n");
}
