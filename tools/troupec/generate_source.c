/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The source of a contract: the constant tables that <troupe/contract.h> describes. */

#include <string.h>

#include "generate.h"
#include "layout.h"
#include "system_names.h"

constexpr uint32_t SOURCE_WIDTH = 100;

/* ---- pieces ------------------------------------------------------------------------------------ */

void trc_generate_entry(trc_generator_t *generator, size_t indent, const char *name, const char *value)
{
    bool is_long = indent + strlen(name) + strlen(value) + 5 > SOURCE_WIDTH;
    trc_out_format(generator->out, "%*s.%s =", (int)indent, "", name);
    if (is_long) {
        trc_out_format(generator->out, "\n%*s%s,\n", (int)indent + 4, "", value);
    } else {
        trc_out_format(generator->out, " %s,\n", value);
    }
}

static void source_number(trc_generator_t *generator, size_t indent, const char *name, size_t value)
{
    trc_generate_entry(generator, indent, name, trc_arena_format(&generator->session->arena, "%zu", value));
}

void trc_generate_reserved(trc_generator_t *generator, const trc_declaration_t *declaration)
{
    trp_arena_t *arena = &generator->session->arena;
    size_t len = 0;
    const trc_member_t **reserved = trc_members_sorted(arena, declaration->reserved, &len);
    if (len == 0) {
        return;
    }

    const char **numbers = trc_arena_take(arena, len * sizeof(*numbers));
    for (size_t i = 0; i < len; i++) {
        numbers[i] = trc_arena_format(arena, "%u", reserved[i]->number.value);
    }

    trc_out_format(generator->out, "static const uint16_t %s_reserved[] = {\n", trc_c_name(arena, declaration));
    trc_c_elements(generator->out, numbers, len);
    trc_out_put(generator->out, "};\n");
}

void trc_generate_history_entries(trc_generator_t *generator, const trc_declaration_t *declaration)
{
    trp_arena_t *arena = &generator->session->arena;
    size_t len = 0;
    (void)trc_members_sorted(arena, declaration->reserved, &len);
    if (len > 0) {
        source_number(generator, 4, "reserved_len", len);
        trc_generate_entry(generator, 4, "reserved",
                           trc_arena_format(arena, "%s_reserved", trc_c_name(arena, declaration)));
    }

    if (declaration->contract->revision > 0) {
        source_number(generator, 4, "revision", declaration->contract->revision);
    }
}

void trc_generate_macro_guards(trc_generator_t *generator, bool is_hiding)
{
    const trc_declaration_t *at = generator->contract->declarations;
    for (; at != nullptr; at = at->next) {
        if (at->kind == TRC_ENUM) {
            continue;
        }

        for (const trc_member_t *member = at->members; member != nullptr; member = member->next) {
            const char *name = member->name.text;
            if (!trc_system_breaks_member(name)) {
                continue;
            }

            /* The pragmas form a stack, so a name that several structs have may repeat. */
            if (is_hiding) {
                trc_out_format(generator->out, "\n#pragma push_macro(\"%s\")\n#undef %s\n", name, name);
            } else {
                trc_out_format(generator->out, "\n#pragma pop_macro(\"%s\")\n", name);
            }
        }
    }
}

/* ---- enums ------------------------------------------------------------------------------------- */

static void source_enum(trc_generator_t *generator, const trc_declaration_t *choices)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    const char *name = trc_c_name(arena, choices);
    size_t len = 0;
    const trc_member_t **sorted = trc_members_sorted(arena, choices->members, &len);

    trc_out_format(out, "static const troupe_layout_choice_t %s_numbers[] = {\n", name);
    const char **items = trc_arena_take(arena, (len + 1) * sizeof(*items));
    for (size_t i = 0; i < len; i++) {
        items[i] = trc_arena_format(arena, "{%u, \"%s\"}", sorted[i]->number.value, sorted[i]->name.text);
    }
    trc_c_elements(out, items, len);
    trc_out_put(out, "};\n");

    trc_generate_reserved(generator, choices);
    trc_out_format(out, "const troupe_layout_enum_t %s_choices = {\n    .name = \"%s.%s\",\n", name,
                   choices->contract->name.text, choices->name.text);
    trc_generate_entry(generator, 4, "choices", trc_arena_format(arena, "%s_numbers", name));
    source_number(generator, 4, "choice_len", len);
    trc_generate_history_entries(generator, choices);
    trc_out_put(out, "};\n");
    trc_out_format(out, "_Static_assert(sizeof(%s_t) == 4, \"layouts count on it\");\n", name);
}

/* ---- fields ------------------------------------------------------------------------------------ */

/* The end of the name of the type's TROUPE_VALUE_ constant. */
static const char *source_value_name(trp_arena_t *arena, const trc_type_t *type)
{
    if (type->value == TROUPE_VALUE_ENUM) {
        return "ENUM";
    }
    if (type->value == TROUPE_VALUE_MESSAGE) {
        return "MESSAGE";
    }
    return trc_c_upper(arena, type->path.name.text);
}

/* The members of a troupe_layout_type_t; `prefix` is "type." within a field. */
static void source_type(trc_generator_t *generator, size_t indent, const char *prefix, const trc_type_t *type)
{
    trp_arena_t *arena = &generator->session->arena;
    const char *value = trc_arena_format(arena, "TROUPE_VALUE_%s", source_value_name(arena, type));
    trc_generate_entry(generator, indent, trc_arena_format(arena, "%svalue", prefix), value);

    if (type->limit.value != 0) {
        source_number(generator, indent, trc_arena_format(arena, "%ssize_max", prefix), type->limit.value);
    }

    if (type->path.target != nullptr) {
        bool is_enum = type->value == TROUPE_VALUE_ENUM;
        const char *member = is_enum ? "choices" : "message";
        const char *table = is_enum ? "choices" : "layout";
        trc_generate_entry(generator, indent, trc_arena_format(arena, "%s%s", prefix, member),
                           trc_arena_format(arena, "&%s_%s", trc_c_name(arena, type->path.target), table));
    }
}

static const char *source_offset(trp_arena_t *arena, const char *name, const char *prefix, const char *member,
                                 const char *suffix)
{
    return trc_arena_format(arena, "offsetof(%s_t, %s%s%s)", name, prefix, member, suffix);
}

/* Writes the entries that only lists and maps have. */
static void source_elements(trc_generator_t *generator, const char *name, const trc_member_t *field)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_type_t *type = field->type;
    const char *element = trc_c_type(arena, type->inner);
    if (type->form == TRC_FORM_MAP) {
        element = trc_arena_format(arena, "%s_%s_entry_t", name, field->name.text);
        trc_generate_entry(generator, 8, "key", trc_arena_format(arena, "&%s_%s_key", name, field->name.text));
        trc_generate_entry(generator, 8, "value_offset", trc_arena_format(arena, "offsetof(%s, value)", element));
    }

    trc_generate_entry(generator, 8, "side_offset", source_offset(arena, name, "", field->name.text, "_len"));
    if (type->limit.value != 0) {
        source_number(generator, 8, "len_max", type->limit.value);
    }

    trc_generate_entry(generator, 8, "element_size", trc_arena_format(arena, "sizeof(%s)", element));
}

static void source_field(trc_generator_t *generator, const char *name, const trc_member_t *field)
{
    static const char *const forms[] = {"PLAIN", "OPTIONAL", "LIST", "MAP"};
    trp_arena_t *arena = &generator->session->arena;
    const trc_type_t *type = field->type;
    const trc_type_t *plain = trc_type_plain(type);

    trc_out_put(generator->out, "    {\n");
    source_number(generator, 8, "number", field->number.value);
    trc_generate_entry(generator, 8, "name", trc_arena_format(arena, "\"%s\"", field->name.text));
    trc_generate_entry(generator, 8, "form", trc_arena_format(arena, "TROUPE_FORM_%s", forms[type->form]));
    source_type(generator, 8, "type.", plain);
    trc_generate_entry(generator, 8, "offset", source_offset(arena, name, "", field->name.text, ""));

    if (type->form == TRC_FORM_OPTIONAL && plain->value != TROUPE_VALUE_MESSAGE) {
        trc_generate_entry(generator, 8, "side_offset", source_offset(arena, name, "has_", field->name.text, ""));
    } else if (type->form == TRC_FORM_LIST || type->form == TRC_FORM_MAP) {
        source_elements(generator, name, field);
    }

    if (field->preset != nullptr) {
        trc_generate_entry(generator, 8, "has_default", "true");
    }

    trc_out_put(generator->out, "    },\n");
}

/* ---- messages ---------------------------------------------------------------------------------- */

static void source_keys(trc_generator_t *generator, const char *name, const trc_declaration_t *message)
{
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        if (field->type->form == TRC_FORM_MAP) {
            trc_out_format(generator->out, "static const troupe_layout_type_t %s_%s_key = {\n", name, field->name.text);
            source_type(generator, 4, "", field->type->key);
            trc_out_put(generator->out, "};\n");
        }
    }
}

static void source_fields(trc_generator_t *generator, const char *name, const trc_declaration_t *message)
{
    size_t len = 0;
    const trc_member_t **fields = trc_members_sorted(&generator->session->arena, message->members, &len);
    if (len > 0) {
        trc_out_format(generator->out, "static const troupe_layout_field_t %s_fields[] = {\n", name);
        for (size_t i = 0; i < len; i++) {
            source_field(generator, name, fields[i]);
        }
        trc_out_put(generator->out, "};\n");
    }
}

static void source_message(trc_generator_t *generator, trc_declaration_t *message)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    const char *name = trc_c_name(arena, message);

    source_keys(generator, name, message);
    source_fields(generator, name, message);
    trc_generate_reserved(generator, message);

    const bool is_long = 3 * strlen(name) + 32 > SOURCE_WIDTH;
    const char *gap = is_long ? "\n    " : " ";
    trc_out_format(out, "static const %s_t %s_defaults =%s%s_INIT;\n", name, name, gap, trc_c_upper(arena, name));

    trc_out_format(out, "const troupe_layout_t %s_layout = {\n    .name = \"%s.%s\",\n", name,
                   message->contract->name.text, message->name.text);

    if (message->members_len > 0) {
        trc_generate_entry(generator, 4, "fields", trc_arena_format(arena, "%s_fields", name));
        source_number(generator, 4, "field_len", message->members_len);
    }

    trc_generate_history_entries(generator, message);
    trc_generate_entry(generator, 4, "defaults", trc_arena_format(arena, "&%s_defaults", name));
    trc_generate_entry(generator, 4, "size", trc_arena_format(arena, "sizeof(%s_t)", name));
    source_number(generator, 4, "size_max", trc_declaration_limit(message));

    if (message->kind == TRC_ERROR) {
        source_number(generator, 4, "error_number", message->number.value);
    }

    trc_generate_entry(generator, 4, "hash",
                       trc_arena_format(arena, "UINT64_C(0x%016llx)",
                                        (unsigned long long)trc_layout_hash(generator->session, message)));
    trc_out_format(out, "};\nTROUPE_MESSAGE_DEFINE(%s);\n", name);
}

/* ---- the whole --------------------------------------------------------------------------------- */

void trc_generate_begin(const trc_generator_t *generator)
{
    trc_out_format(generator->out, "/* Generated by troupec from %s, where changes belong. */\n",
                   trc_source_name(generator->contract->source));
    trc_out_put(generator->out, "/* clang-format off */\n");
}

void trc_generate_source(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out)
{
    trc_generator_t generator = {.session = session, .contract = contract, .out = out};
    trc_generate_begin(&generator);
    (void)trc_layout_make(session, contract);
    trc_out_format(out, "\n#include \"%s.h\"\n\n#include <stddef.h>\n", trc_source_name(contract->source));
    trc_generate_macro_guards(&generator, true);

    trc_declaration_t *declaration = contract->declarations;
    for (; declaration != nullptr; declaration = declaration->next) {
        trc_c_section(out, declaration->name.text);
        trc_out_put(out, "\n");
        if (declaration->kind == TRC_ENUM) {
            source_enum(&generator, declaration);
        } else if (declaration->kind == TRC_SERVICE) {
            trc_generate_servant(&generator, declaration);
        } else {
            source_message(&generator, declaration);
        }
    }

    trc_generate_macro_guards(&generator, false);
}
