/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C++ header of a contract: owning structs, and the traits by which <troupe/cpp/contract.hpp> converts them to the
 * C structs. The contract's types are named from the global scope, because a field may have the name of a type. */

#include <string.h>

#include "check.h"
#include "generate.h"
#include "system_names.h"

#define CPP_TEXT(generator, ...) trc_arena_format(&(generator)->session->arena, __VA_ARGS__)

/* ---- names ------------------------------------------------------------------------------------- */

/* A name that C++ cannot use gets an underscore, in which no name of a contract ends. */
static const char *cpp_name(trc_generator_t *generator, const char *name, bool is_taken)
{
    if (is_taken || trc_name_is_keyword(name) || trc_system_breaks_member(name)) {
        return CPP_TEXT(generator, "%s_", name);
    }
    return name;
}

static const char *cpp_namespace(trc_generator_t *generator, const trc_contract_t *contract)
{
    const char *name = contract->name.text;
    const bool is_reserved = strcmp(name, "std") == 0 || strcmp(name, "main") == 0 || strcmp(name, "troupe") == 0;
    return cpp_name(generator, name, trc_system_breaks_namespace(name) || is_reserved);
}

/* "::bank::account" */
static const char *cpp_path(trc_generator_t *generator, const trc_declaration_t *declaration)
{
    return CPP_TEXT(generator, "::%s::%s", cpp_namespace(generator, declaration->contract),
                    cpp_name(generator, declaration->name.text, false));
}

static const char *cpp_method_name(trc_generator_t *generator, const trc_declaration_t *service,
                                   const trc_member_t *method)
{
    return cpp_name(generator, method->name.text, strcmp(method->name.text, service->name.text) == 0);
}

static const char *cpp_plain_type(trc_generator_t *generator, const trc_type_t *type)
{
    switch (type->value) {
    case TROUPE_VALUE_TEXT:
        return "::std::string";
    case TROUPE_VALUE_BYTES:
        return "::troupe::bytes";
    case TROUPE_VALUE_ENUM:
    case TROUPE_VALUE_MESSAGE:
        return cpp_path(generator, type->path.target);
    default:
        return trc_c_type(&generator->session->arena, type);
    }
}

static const char *cpp_type(trc_generator_t *generator, const trc_type_t *type)
{
    if (type->form == TRC_FORM_PLAIN) {
        return cpp_plain_type(generator, type);
    }

    const char *inner = cpp_plain_type(generator, type->inner);
    if (type->form == TRC_FORM_MAP) {
        return CPP_TEXT(generator, "::std::map<%s, %s>", cpp_plain_type(generator, type->key), inner);
    }
    if (type->form == TRC_FORM_LIST) {
        return CPP_TEXT(generator, "::std::vector<%s>", inner);
    }
    if (type->inner->value == TROUPE_VALUE_MESSAGE) {
        return CPP_TEXT(generator, "::troupe::box<%s>", inner);
    }
    return CPP_TEXT(generator, "::std::optional<%s>", inner);
}

/* ---- structs ----------------------------------------------------------------------------------- */

static void cpp_open(trc_generator_t *generator, const char *keyword, const trc_declaration_t *declaration)
{
    trc_out_put(generator->out, "\n");
    trc_c_comment(generator->out, 0, declaration->doc, nullptr);
    trc_out_format(generator->out, "%s %s {\n", keyword, cpp_name(generator, declaration->name.text, false));
}

static void cpp_enum(trc_generator_t *generator, const trc_declaration_t *choices)
{
    cpp_open(generator, "enum class", choices);
    trc_out_put(generator->out, "    none = 0,\n");

    for (const trc_member_t *choice = choices->members; choice != nullptr; choice = choice->next) {
        trc_c_comment(generator->out, 4, choice->doc, nullptr);
        trc_out_format(generator->out, "    %s = %u,\n", cpp_name(generator, choice->name.text, false),
                       choice->number.value);
    }

    trc_out_put(generator->out, "};\n");
}

static void cpp_initializer(trc_generator_t *generator, const trc_member_t *field)
{
    trc_out_t *out = generator->out;
    const trc_constant_t *preset = field->preset;
    if (preset == nullptr) {
        trc_out_put(out, " = {}");
    } else if (field->type->value == TROUPE_VALUE_TEXT) {
        trc_out_put(out, " = ");
        trc_c_string(out, preset->text, preset->size);
    } else if (field->type->value == TROUPE_VALUE_ENUM) {
        trc_out_format(out, " = %s::%s", cpp_type(generator, field->type), cpp_name(generator, preset->text, false));
    } else {
        trc_out_format(out, " = %s", trc_generate_preset(generator, field));
    }
}

/* The other message of this contract that a field holds in any form, or NULL. */
static trc_declaration_t *cpp_held(const trc_declaration_t *message, const trc_member_t *field)
{
    const trc_type_t *type = trc_type_plain(field->type);
    if (type->value != TROUPE_VALUE_MESSAGE) {
        return nullptr;
    }

    trc_declaration_t *held = type->path.target;
    if (held == message || held->contract != message->contract) {
        return nullptr;
    }
    return held;
}

/* A message after those that it holds by value. The recursion is bounded by TRC_NESTING_MAX. */
static void cpp_message(trc_generator_t *generator, trc_declaration_t *message)
{
    if (message->is_written) {
        return;
    }

    message->is_written = true;
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        trc_declaration_t *held = cpp_held(message, field);
        if (held != nullptr && field->type->form == TRC_FORM_PLAIN) {
            cpp_message(generator, held);
        }
    }

    cpp_open(generator, "struct", message);
    message->is_complete = true;

    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        const trc_declaration_t *held = cpp_held(message, field);
        trc_c_comment(generator->out, 4, field->doc, nullptr);
        trc_out_format(generator->out, "    %s %s", cpp_type(generator, field->type), field->name.text);

        /* An initializer needs the destructors of all that the field holds. */
        if (held == nullptr || held->is_complete) {
            cpp_initializer(generator, field);
        } else {
            message->is_complete = false;
        }

        trc_out_put(generator->out, ";\n");
    }

    trc_out_put(generator->out, "};\n");
}

static void cpp_service(trc_generator_t *generator, const trc_declaration_t *service)
{
    cpp_open(generator, "struct", service);
    for (const trc_member_t *at = service->members; at != nullptr; at = at->next) {
        const trc_path_t *input = at->method->input;
        trc_c_comment(generator->out, 4, at->doc, nullptr);
        trc_out_format(generator->out, "    struct %s {", cpp_method_name(generator, service, at));
        if (input != nullptr) {
            trc_out_format(generator->out, " %s request; ", cpp_path(generator, input->target));
        }
        trc_out_put(generator->out, "};\n");
    }

    trc_out_put(generator->out, "};\n");
}

static void cpp_declarations(trc_generator_t *generator)
{
    trc_declaration_t *first = generator->contract->declarations;
    for (trc_declaration_t *at = first; at != nullptr; at = at->next) {
        if (trc_declaration_has_fields(at)) {
            at->is_written = false;
            trc_out_format(generator->out, "struct %s;\n", cpp_name(generator, at->name.text, false));
        }
    }

    for (trc_declaration_t *at = first; at != nullptr; at = at->next) {
        if (at->kind == TRC_ENUM) {
            cpp_enum(generator, at);
        }
    }

    for (trc_declaration_t *at = first; at != nullptr; at = at->next) {
        if (trc_declaration_has_fields(at)) {
            cpp_message(generator, at);
        }
    }

    for (trc_declaration_t *at = first; at != nullptr; at = at->next) {
        if (at->kind == TRC_SERVICE) {
            cpp_service(generator, at);
        }
    }
}

/* ---- traits ------------------------------------------------------------------------------------ */

static void cpp_message_traits(trc_generator_t *generator, const trc_declaration_t *message)
{
    trc_out_t *out = generator->out;
    const char *c_name = trc_c_name(&generator->session->arena, message);
    const char *parameters = message->members != nullptr ? "auto &convert, auto &m, auto &c" : "auto &...";
    trc_out_format(out,
                   "\ntemplate <> struct message_of<%s> {\n"
                   "    using c_type = ::%s_t;\n"
                   "    static constexpr auto name = \"%s.%s\";\n"
                   "    static constexpr auto layout = &::%s_layout;\n"
                   "    static void fields(%s)\n    {\n",
                   cpp_path(generator, message), c_name, message->contract->name.text, message->name.text, c_name,
                   parameters);

    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        const trc_type_t *type = field->type;
        const char *name = field->name.text;
        trc_out_format(out, "        convert(m.%s, c.%s", name, name);
        if (type->form == TRC_FORM_LIST || type->form == TRC_FORM_MAP) {
            trc_out_format(out, ", c.%s_len", name);
        } else if (type->form == TRC_FORM_OPTIONAL && type->inner->value != TROUPE_VALUE_MESSAGE) {
            trc_out_format(out, ", c.has_%s", name);
        }
        trc_out_put(out, ");\n");
    }

    trc_out_put(out, "    }\n    template <template <class, class> class As_> struct members_ {\n");
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        trc_out_format(out, "        As_<%s, decltype(::%s_t::%s)> %s;\n", cpp_type(generator, field->type), c_name,
                       field->name.text, field->name.text);
    }

    trc_out_put(out, "    };\n};\n");
}

static void cpp_method_traits(trc_generator_t *generator, const trc_declaration_t *service, const trc_member_t *member,
                              size_t index)
{
    const trc_method_t *method = member->method;
    const char *path = cpp_path(generator, service);
    const char *form = "0";
    if (method->is_oneway) {
        form = "TROUPE_METHOD_ONEWAY";
    } else if (method->is_stream) {
        form = "TROUPE_METHOD_STREAM";
    }

    const char *reply = "void";
    if (method->output != nullptr) {
        reply = cpp_path(generator, method->output->target);
    }

    trc_out_format(generator->out,
                   "\ntemplate <> struct method_of<%s::%s> {\n"
                   "    static constexpr uint32_t index = %zu, form = %s;\n"
                   "    using service = %s;\n"
                   "    using reply = %s;\n"
                   "    using errors = list<",
                   path, cpp_method_name(generator, service, member), index, form, path, reply);

    for (const trc_raised_t *at = method->raised; at != nullptr; at = at->next) {
        const char *comma = at->next != nullptr ? ", " : "";
        trc_out_format(generator->out, "%s%s", cpp_path(generator, at->path.target), comma);
    }

    trc_out_put(generator->out, ">;\n};\n");
}

/* The methods are in the order of the C table. */
static void cpp_service_traits(trc_generator_t *generator, const trc_declaration_t *service)
{
    trp_arena_t *arena = &generator->session->arena;
    const char *path = cpp_path(generator, service);
    size_t len = 0;
    const trc_member_t **methods = trc_members_sorted(arena, service->members, &len);

    trc_out_format(generator->out,
                   "\ntemplate <> struct service_of<%s> {\n"
                   "    static constexpr auto table = &::%s_service;\n"
                   "    using methods = list<",
                   path, trc_c_name(arena, service));
    for (size_t i = 0; i < len; i++) {
        const char *comma = i > 0 ? "," : "";
        trc_out_format(generator->out, "%s\n        %s::%s", comma, path,
                       cpp_method_name(generator, service, methods[i]));
    }
    trc_out_put(generator->out, ">;\n};\n");

    for (size_t i = 0; i < len; i++) {
        cpp_method_traits(generator, service, methods[i], i);
    }
}

void trc_generate_cpp(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out)
{
    trc_generator_t generator = {.session = session, .contract = contract, .out = out};
    const char *guard = trc_c_guard(&session->arena, contract);

    trc_generate_begin(&generator);
    trc_out_format(out, "\n#ifndef %sPP_\n#define %sPP_\n\n", guard, guard);
    trc_out_format(out,
                   "#include <troupe/troupe.hpp>\n\n"
                   "#pragma GCC diagnostic push\n"
                   "#pragma GCC diagnostic ignored \"-Wold-style-cast\"\n"
                   "#pragma GCC diagnostic ignored \"-Wzero-as-null-pointer-constant\"\n"
                   "#include \"%s.h\"\n"
                   "#pragma GCC diagnostic pop\n",
                   trc_source_name(contract->source));

    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        trc_out_format(out, "#include \"%s.hpp\"\n", import->path);
    }

    trc_generate_macro_guards(&generator, true);
    trc_out_put(out, "\n");
    trc_c_comment(out, 0, contract->doc, nullptr);
    trc_out_format(out, "namespace %s {\n\n", cpp_namespace(&generator, contract));
    cpp_declarations(&generator);
    trc_out_put(out, "\n}\n\nnamespace troupe::detail {\n");

    for (const trc_declaration_t *at = contract->declarations; at != nullptr; at = at->next) {
        if (trc_declaration_has_fields(at)) {
            cpp_message_traits(&generator, at);
        } else if (at->kind == TRC_SERVICE) {
            cpp_service_traits(&generator, at);
        }
    }

    trc_out_put(out, "\n}\n");
    trc_generate_macro_guards(&generator, false);
    trc_out_put(out, "\n#endif\n");
}
