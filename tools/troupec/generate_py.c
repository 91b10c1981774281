/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The output has only declarations and the contract's description. clients/python/troupe/_typed.py gives them their
 * behaviour. No name of a contract begins or ends with an underscore. So the module's own names begin with one, and a
 * keyword gets one at its end. */

#include "generate_py.h"

#include <ctype.h>
#include <string.h>

#include "base/json.h"
#include "base/text.h"
#include "builtin.h"
#include "layout.h"

#define PY_TEXT(generator, ...) trc_arena_format(&(generator)->session->arena, __VA_ARGS__)

constexpr size_t py_line_size_max = 120;
constexpr size_t py_bytes_per_line = 28; /* Each takes four characters. */

/* ---- names ------------------------------------------------------------------------------------- */

const char *trc_generate_py_module(trp_arena_t *arena, const trc_contract_t *contract)
{
    return trc_arena_format(arena, "%s_troupe", contract->name.text);
}

static const char *py_avoid_keyword(trc_generator_t *generator, const char *name)
{
    static const char *const keywords[] = {
        "False", "None",     "True",  "and",    "as",   "assert", "async",  "await",    "break",
        "class", "continue", "def",   "del",    "elif", "else",   "except", "finally",  "for",
        "from",  "global",   "if",    "import", "in",   "is",     "lambda", "nonlocal", "not",
        "or",    "pass",     "raise", "return", "try",  "while",  "with",   "yield",
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(keywords); i++) {
        if (strcmp(name, keywords[i]) == 0) {
            return PY_TEXT(generator, "%s_", name);
        }
    }
    return name;
}

/* "no_funds" becomes "NoFunds". An underscore before a digit stays, so that names remain distinct. */
static const char *py_class_name(trc_generator_t *generator, const trc_declaration_t *declaration)
{
    const char *name = declaration->name.text;
    char *text = trc_arena_take(&generator->session->arena, strlen(name) + 1);
    char *to = text;

    for (const char *at = name; *at != '\0'; at++) {
        if (at == name || at[-1] == '_') {
            *to++ = (char)toupper((unsigned char)*at);
        } else if (*at != '_' || isdigit((unsigned char)at[1])) {
            *to++ = *at;
        }
    }
    return py_avoid_keyword(generator, text);
}

/* Within its class, a field such as `bytes` hides the built-in type of that name. */
static const char *py_builtin(trc_generator_t *generator, const trc_declaration_t *message, const char *name)
{
    if (trc_declaration_find(message, name) == nullptr) {
        return name;
    }
    return PY_TEXT(generator, "_builtins.%s", name);
}

/* ---- literals ---------------------------------------------------------------------------------- */

/* Python reads these escapes, so no text of a contract can end a docstring or a line. */
static const char *py_escape(trc_generator_t *generator, const char *text, size_t size)
{
    const size_t capacity = size * strlen("\\xff") + sizeof("...");
    return trp_text_escape(trc_arena_take(&generator->session->arena, capacity), capacity, text, size);
}

static void py_docstring(trc_generator_t *generator, const char *indent, const char *doc)
{
    if (doc == nullptr) {
        return;
    }

    trc_out_format(generator->out, "%s\"\"\"", indent);
    for (const char *line = doc; *line != '\0';) {
        const size_t size = strcspn(line, "\n");
        trc_out_put(generator->out, py_escape(generator, line, size));
        line += size;

        if (*line == '\n') {
            line++;
            trc_out_format(generator->out, "\n%s", *line != '\n' ? indent : "");
        }
    }
    trc_out_put(generator->out, "\"\"\"\n");
}

static const char *py_preset(trc_generator_t *generator, const trc_member_t *field)
{
    const troupe_value_t value = field->type->value;
    const trc_constant_t *preset = field->preset;

    if (value == TROUPE_VALUE_BOOL) {
        return preset->u != 0 ? "True" : "False";
    }
    if (value == TROUPE_VALUE_TEXT || value == TROUPE_VALUE_ENUM) {
        char *quoted = trc_arena_take(&generator->session->arena, TRP_JSON_ESCAPE_SIZE_MAX * preset->size + 3);
        (void)trp_json_quote(quoted, trp_view_make(preset->text, preset->size),
                             TRP_JSON_SHORT_QUOTES | TRP_JSON_SHORT_CONTROLS);
        return quoted;
    }
    if (trc_value_is_float(value)) {
        const bool is_whole = strpbrk(preset->text, ".eE") == nullptr;
        return PY_TEXT(generator, "%s%s", preset->text, is_whole ? ".0" : "");
    }
    if (trc_value_is_unsigned(value)) {
        return PY_TEXT(generator, "%llu", (unsigned long long)preset->u);
    }
    return PY_TEXT(generator, "%lld", (long long)preset->i);
}

/* ---- declarations ------------------------------------------------------------------------------ */

static const char *py_plain_type(trc_generator_t *generator, const trc_declaration_t *message, const trc_type_t *type)
{
    const trc_declaration_t *target = type->path.target;
    if (target != nullptr && target->contract == generator->contract) {
        return py_class_name(generator, target);
    }
    if (target != nullptr) {
        return PY_TEXT(generator, "_%s.%s", trc_generate_py_module(&generator->session->arena, target->contract),
                       py_class_name(generator, target));
    }

    /* The names bool, float and int are keywords of C, so no field has them. */
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return "bool";
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        return "float";
    case TROUPE_VALUE_TEXT:
    case TROUPE_VALUE_REF:
        return py_builtin(generator, message, "str");
    case TROUPE_VALUE_BYTES:
        return py_builtin(generator, message, "bytes");
    default:
        return "int";
    }
}

/* The field's annotation, and its default if it has one. */
static const char *py_field_type(trc_generator_t *generator, const trc_declaration_t *message,
                                 const trc_member_t *field)
{
    const trc_type_t *type = field->type;
    const char *value = py_plain_type(generator, message, trc_type_plain(type));

    if (type->form == TRC_FORM_OPTIONAL) {
        return PY_TEXT(generator, "%s | None = None", value);
    }
    if (type->form == TRC_FORM_LIST) {
        const char *list = py_builtin(generator, message, "list");
        return PY_TEXT(generator, "%s[%s] = _dataclasses.field(default_factory=%s)", list, value, list);
    }
    if (type->form == TRC_FORM_MAP) {
        const char *dict = py_builtin(generator, message, "dict");
        return PY_TEXT(generator, "%s[%s, %s] = _dataclasses.field(default_factory=%s)", dict,
                       py_plain_type(generator, message, type->key), value, dict);
    }
    if (field->preset != nullptr) {
        return PY_TEXT(generator, "%s = %s", value, py_preset(generator, field));
    }

    /* Every class has the method `mro`, which a dataclass would take for the field's default. */
    if (strcmp(field->name.text, "mro") == 0) {
        return PY_TEXT(generator, "%s = _dataclasses.field()", value);
    }
    return value;
}

/* Fields are given by name, because their order in a contract may change. Slots refuse a misspelt attribute. */
static void py_message(trc_generator_t *generator, const trc_declaration_t *message)
{
    trc_out_format(generator->out, "\n\n@_dataclasses.dataclass(kw_only=True, slots=True)\nclass %s(_troupe.Typed):\n",
                   py_class_name(generator, message));
    py_docstring(generator, "    ", message->doc);
    if (message->members == nullptr && message->doc == nullptr) {
        trc_out_put(generator->out, "    pass\n");
    }

    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        trc_out_format(generator->out, "    %s: %s\n", py_avoid_keyword(generator, field->name.text),
                       py_field_type(generator, message, field));
        py_docstring(generator, "    ", field->doc);
    }
}

static void py_enum(trc_generator_t *generator, const trc_declaration_t *choices)
{
    const char *head = PY_TEXT(generator, "%s = _typing.Literal[", py_class_name(generator, choices));
    size_t column = strlen(head);
    trc_out_format(generator->out, "\n\n%s", head);

    for (const trc_member_t *value = choices->members; value != nullptr; value = value->next) {
        const char *after = value->next != nullptr ? "," : "]";
        const char *item = PY_TEXT(generator, "\"%s\"%s", value->name.text, after);
        if (value != choices->members && column + 1 + strlen(item) > py_line_size_max) {
            column = strlen(head);
            trc_out_format(generator->out, "\n%*s", (int)column, "");
        } else if (value != choices->members) {
            column++;
            trc_out_put(generator->out, " ");
        }
        column += strlen(item);
        trc_out_put(generator->out, item);
    }

    trc_out_put(generator->out, "\n");
    py_docstring(generator, "", choices->doc);
}

/* ---- the module -------------------------------------------------------------------------------- */

static void py_begin(trc_generator_t *generator, bool is_in_package)
{
    const trc_contract_t *contract = generator->contract;
    const char *file = trc_source_name(contract->source);
    trc_out_format(generator->out,
                   "# Generated by troupec from %s, where changes belong.\n# flake8: noqa\n# fmt: off\n",
                   py_escape(generator, file, strlen(file)));
    py_docstring(generator, "", contract->doc);

    trc_out_put(generator->out, "\nfrom __future__ import annotations\n\n"
                                "import builtins as _builtins\n"
                                "import dataclasses as _dataclasses\n"
                                "import typing as _typing\n\n"
                                "import troupe as _troupe\n");

    const char *from = is_in_package ? "from . " : "";
    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        const char *module = trc_generate_py_module(&generator->session->arena, import->contract);
        trc_out_format(generator->out, "%simport %s as _%s\n", from, module, module);
    }
}

static void py_description(trc_generator_t *generator)
{
    const trc_description_t description = trc_layout_describe_all(generator->session, generator->contract);

    trc_out_put(generator->out, "\n\n_DESCRIPTION = (");
    for (size_t start = 0; start < description.size; start += py_bytes_per_line) {
        trc_out_put(generator->out, "\n    b\"");
        for (size_t i = start; i < description.size && i < start + py_bytes_per_line; i++) {
            trc_out_format(generator->out, "\\x%02x", description.data[i]);
        }
        trc_out_put(generator->out, "\"");
    }
    trc_out_put(generator->out, ")\n");
}

static void py_definition(trc_generator_t *generator)
{
    const trc_contract_t *contract = generator->contract;

    trc_out_put(generator->out, "\n_CLASSES = _troupe.define_contract(_DESCRIPTION, {\n");
    for (const trc_declaration_t *at = contract->declarations; at != nullptr; at = at->next) {
        if (trc_declaration_has_fields(at)) {
            trc_out_format(generator->out, "    \"%s.%s\": %s,\n", contract->name.text, at->name.text,
                           py_class_name(generator, at));
        }
    }
    trc_out_put(generator->out, "}");

    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        trc_out_format(generator->out, ", _%s._CLASSES",
                       trc_generate_py_module(&generator->session->arena, import->contract));
    }
    trc_out_put(generator->out, ")\n");
}

void trc_generate_py(trc_generator_t *generator, bool is_in_package)
{
    py_begin(generator, is_in_package);

    for (const trc_declaration_t *at = generator->contract->declarations; at != nullptr; at = at->next) {
        if (at->kind == TRC_ENUM) {
            py_enum(generator, at);
        } else if (trc_declaration_has_fields(at)) {
            py_message(generator, at);
        }
    }

    py_description(generator);
    py_definition(generator);
}
