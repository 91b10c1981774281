/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header's part of a message: its struct, documented from the contract, and its initializer.
 *
 *     value     T x              list    const T *x; uint32_t x_len
 *     optional  bool has_x; T x  map     const ..._x_entry_t *x; uint32_t x_len
 *     optional message           const T *x */

#include <string.h>

#include "builtin.h"
#include "generate.h"

constexpr uint32_t MESSAGE_INDENT = 4;
/* The width of a macro's text, without the " \" at the end of a line. */
constexpr uint32_t MESSAGE_MACRO_WIDTH = 98;
constexpr uint32_t MESSAGE_MACRO_INDENT = 8;
constexpr uint32_t MESSAGE_MACRO_INDENT_MORE = 12;

/* ---- members ----------------------------------------------------------------------------------- */

static const char *message_entry_name(trc_generator_t *generator, const trc_declaration_t *message,
                                      const trc_member_t *field)
{
    trp_arena_t *arena = &generator->session->arena;
    return trc_arena_format(arena, "%s_%s_entry", trc_c_name(arena, message), field->name.text);
}

/* Returns the type that a list or a map points to. Messages are named by their tags, as their structs may come
 * later. */
static const char *message_element(trc_generator_t *generator, const trc_declaration_t *message,
                                   const trc_member_t *field)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_type_t *type = field->type;
    if (type->form == TRC_FORM_MAP) {
        return trc_arena_format(arena, "struct %s", message_entry_name(generator, message, field));
    }
    if (type->inner->value == TROUPE_VALUE_MESSAGE) {
        return trc_arena_format(arena, "struct %s", trc_c_name(arena, type->inner->path.target));
    }

    return trc_c_type(arena, type->inner);
}

/* "At most 100 bytes.", or what else the type doesn't say by itself. */
static const char *message_note(trc_generator_t *generator, const trc_type_t *type)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_type_t *plain = type->form == TRC_FORM_OPTIONAL ? type->inner : type;
    if (type->form == TRC_FORM_OPTIONAL && plain->value == TROUPE_VALUE_MESSAGE) {
        return "NULL: none.";
    }
    if (plain->limit.value == 0) {
        return nullptr;
    }

    const char *what = "bytes";
    if (plain->form == TRC_FORM_LIST) {
        what = "elements";
    } else if (plain->form == TRC_FORM_MAP) {
        what = "entries";
    }
    return trc_arena_format(arena, "At most %u %s.", plain->limit.value, what);
}

static void message_member(trc_generator_t *generator, const trc_declaration_t *message, const trc_member_t *field)
{
    trc_out_t *out = generator->out;
    const trc_type_t *type = field->type;
    const char *name = field->name.text;
    trc_c_comment(out, MESSAGE_INDENT, field->doc, message_note(generator, type));

    if (type->form == TRC_FORM_PLAIN) {
        trc_out_format(out, "    %s %s;\n", trc_c_type(&generator->session->arena, type), name);
    } else if (type->form != TRC_FORM_OPTIONAL) {
        trc_out_format(out, "    const %s *%s;\n    uint32_t %s_len;\n", message_element(generator, message, field),
                       name, name);
    } else if (type->inner->value == TROUPE_VALUE_MESSAGE) {
        trc_out_format(out, "    const %s *%s;\n", message_element(generator, message, field), name);
    } else {
        trc_out_format(out, "    bool has_%s;\n    %s %s;\n", name, trc_c_type(&generator->session->arena, type->inner),
                       name);
    }
}

/* ---- initializers ------------------------------------------------------------------------------ */

/* Returns the empty value for a member of that type. */
static const char *message_blank(trc_generator_t *generator, const trc_type_t *type)
{
    trp_arena_t *arena = &generator->session->arena;
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return "false";
    case TROUPE_VALUE_TEXT:
    case TROUPE_VALUE_BYTES:
    case TROUPE_VALUE_REF:
        return "TROUPE_BLANK";
    case TROUPE_VALUE_ENUM:
        return trc_arena_format(arena, "%s_NONE", trc_c_upper(arena, trc_c_name(arena, type->path.target)));
    case TROUPE_VALUE_MESSAGE:
        return trc_arena_format(arena, "%s_INIT", trc_c_upper(arena, trc_c_name(arena, type->path.target)));
    default:
        return "0";
    }
}

/* A number as the contract has it: with a point or an exponent it is one of C, too. */
static const char *message_float(trp_arena_t *arena, const trc_constant_t *preset, bool is_short)
{
    bool is_whole = strpbrk(preset->text, ".eE") == nullptr;
    const char *fraction = is_whole ? ".0" : "";
    const char *suffix = is_short ? "f" : "";
    return trc_arena_format(arena, "%s%s%s", preset->text, fraction, suffix);
}

static const char *message_text(trp_arena_t *arena, const trc_constant_t *preset)
{
    trc_out_t literal;
    trc_out_init(&literal);
    trc_c_string(&literal, preset->text, preset->size);
    const char *text =
        trc_arena_format(arena, "TROUPE_TEXT(%.*s)", (int)literal.buf.size, (const char *)literal.buf.data);
    trc_out_fini(&literal);
    return text;
}

const char *trc_generate_preset(trc_generator_t *generator, const trc_member_t *field)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_type_t *type = field->type;
    const trc_constant_t *preset = field->preset;

    if (type->value == TROUPE_VALUE_BOOL) {
        return preset->u != 0 ? "true" : "false";
    }
    if (type->value == TROUPE_VALUE_TEXT) {
        return message_text(arena, preset);
    }
    if (type->value == TROUPE_VALUE_ENUM) {
        return trc_arena_format(arena, "%s_%s", trc_c_upper(arena, trc_c_name(arena, type->path.target)),
                                trc_c_upper(arena, preset->text));
    }
    if (trc_value_is_float(type->value)) {
        return message_float(arena, preset, type->value == TROUPE_VALUE_F32);
    }
    if (trc_value_is_unsigned(type->value)) {
        return trc_arena_format(arena, "%lluu", (unsigned long long)preset->u);
    }

    /* The lowest number has no literal in C. */
    if (preset->i == INT64_MIN) {
        return "INT64_MIN";
    }
    return trc_arena_format(arena, "%lld", (long long)preset->i);
}

/* The initializers of a field's members, two at most. Returns how many. */
static size_t message_values(trc_generator_t *generator, const trc_member_t *field, const char *ret_values[2])
{
    const trc_type_t *type = field->type;
    if (type->form == TRC_FORM_PLAIN) {
        if (field->preset != nullptr) {
            ret_values[0] = trc_generate_preset(generator, field);
        } else {
            ret_values[0] = message_blank(generator, type);
        }
        return 1;
    }

    if (type->form == TRC_FORM_OPTIONAL && type->inner->value == TROUPE_VALUE_MESSAGE) {
        ret_values[0] = "0";
        ret_values[1] = nullptr;
        return 1;
    }

    if (type->form == TRC_FORM_OPTIONAL) {
        ret_values[0] = "false";
        ret_values[1] = message_blank(generator, type->inner);
        return 2;
    }

    ret_values[0] = "0";
    ret_values[1] = "0";
    return 2;
}

/* One line of a macro, with its backslash where all of them stand. */
static void message_macro_line(trc_out_t *out, const char *text, size_t size)
{
    const size_t width = trc_source_width(text, size);
    size_t gap = 1;
    if (width < MESSAGE_MACRO_WIDTH) {
        gap = MESSAGE_MACRO_WIDTH + 1 - width;
    }

    trc_out_put_bytes(out, text, size);
    trc_out_format(out, "%*s\\\n", (int)gap, "");
}

/* As many values on each line as there is room for. */
static void message_macro_values(trc_out_t *out, const char *const *values, size_t len)
{
    trc_out_t line;
    trc_out_init(&line);
    trc_out_format(&line, "%*s", (int)MESSAGE_MACRO_INDENT, "");

    for (size_t i = 0; i < len; i++) {
        const char *text = (const char *)line.buf.data;
        const char *comma = i + 1 < len ? "," : "";
        size_t width = trc_source_width(values[i], strlen(values[i])) + strlen(comma);
        if (i > 0 && trc_source_width(text, line.buf.size) + 1 + width > MESSAGE_MACRO_WIDTH) {
            message_macro_line(out, text, line.buf.size);
            trp_buf_clear(&line.buf);
            trc_out_format(&line, "%*s", (int)MESSAGE_MACRO_INDENT_MORE, "");
        } else if (i > 0) {
            trc_out_put(&line, " ");
        }

        trc_out_format(&line, "%s%s", values[i], comma);
    }

    message_macro_line(out, (const char *)line.buf.data, line.buf.size);
    trc_out_fini(&line);
}

static void message_init(trc_generator_t *generator, const trc_declaration_t *message)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;

    const char *values[2 * TRC_FIELDS_MAX] = {"0"};
    size_t len = 0;
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        len += message_values(generator, field, values + len);
    }
    if (len == 0) {
        len = 1; /* For the member `unused`. */
    }

    const char *head = trc_arena_format(arena, "#define %s_INIT", trc_c_upper(arena, trc_c_name(arena, message)));
    message_macro_line(out, head, strlen(head));
    message_macro_line(out, "    {", 5);
    message_macro_values(out, values, len);
    trc_out_put(out, "    }\n");
}

/* ---- structs ----------------------------------------------------------------------------------- */

void trc_generate_message(trc_generator_t *generator, const trc_declaration_t *message)
{
    trc_out_t *out = generator->out;
    const char *name = trc_c_name(&generator->session->arena, message);

    trc_out_put(out, "\n");
    trc_c_comment(out, 0, message->doc, nullptr);
    trc_out_format(out, "typedef struct %s {\n", name);

    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        message_member(generator, message, field);
    }

    if (message->members == nullptr) {
        trc_out_put(out, "    char unused; /* C has no empty structs. */\n");
    }

    trc_out_format(out, "} %s_t;\n", name);
    message_init(generator, message);
    if (message->kind == TRC_ERROR) {
        trc_out_format(out, "#define %s %uu\n", trc_c_upper(&generator->session->arena, name), message->number.value);
    }
    trc_out_format(out, "TROUPE_MESSAGE(%s);\n", name);
}

void trc_generate_entries(trc_generator_t *generator, const trc_declaration_t *message)
{
    trp_arena_t *arena = &generator->session->arena;
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        if (field->type->form != TRC_FORM_MAP) {
            continue;
        }
        const char *name = message_entry_name(generator, message, field);
        trc_out_format(generator->out, "\ntypedef struct %s {\n    %s key;\n    %s value;\n} %s_t;\n", name,
                       trc_c_type(arena, field->type->key), trc_c_type(arena, field->type->inner), name);
    }
}
