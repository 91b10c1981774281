/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header of a contract: enums, messages, services, in an order that C accepts. */

#include <string.h>

#include "generate.h"

static bool header_has(const trc_contract_t *contract, trc_declaration_kind_t kind)
{
    const trc_declaration_t *declaration = contract->declarations;
    while (declaration != nullptr && declaration->kind != kind) {
        declaration = declaration->next;
    }
    return declaration != nullptr;
}

static void header_enum(trc_generator_t *generator, const trc_declaration_t *choices)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    const char *name = trc_c_name(arena, choices);
    const char *upper = trc_c_upper(arena, name);

    trc_out_put(out, "\n");
    trc_c_comment(out, 0, choices->doc, nullptr);
    trc_out_format(out, "typedef enum %s {\n", name);
    trc_c_comment(out, 4, "Never set, or a value that only newer programs know.", nullptr);
    trc_out_format(out, "    %s_NONE = 0,\n", upper);

    for (const trc_member_t *choice = choices->members; choice != nullptr; choice = choice->next) {
        trc_c_comment(out, 4, choice->doc, nullptr);
        trc_out_format(out, "    %s_%s = %u,\n", upper, trc_c_upper(arena, choice->name.text), choice->number.value);
    }

    trc_out_format(out, "} %s_t;\nTROUPE_ENUM(%s);\n", name, name);
}

/* A message after those that it holds by value. The recursion is bounded by TRC_NESTING_MAX. */
static void header_message(trc_generator_t *generator, trc_declaration_t *message)
{
    if (message->is_written || message->contract != generator->contract) {
        return;
    }

    message->is_written = true;
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        if (field->type->form == TRC_FORM_PLAIN && field->type->value == TROUPE_VALUE_MESSAGE) {
            header_message(generator, field->type->path.target);
        }
    }

    trc_generate_message(generator, message);
}

static void header_declarations(trc_generator_t *generator)
{
    trc_declaration_t *first = generator->contract->declarations;
    for (trc_declaration_t *enums = first; enums != nullptr; enums = enums->next) {
        if (enums->kind == TRC_ENUM) {
            header_enum(generator, enums);
        }
    }

    for (trc_declaration_t *message = first; message != nullptr; message = message->next) {
        if (trc_declaration_has_fields(message)) {
            header_message(generator, message);
        }
    }

    /* A map's entry may hold any message, so the entries come behind all messages. */
    for (trc_declaration_t *message = first; message != nullptr; message = message->next) {
        if (trc_declaration_has_fields(message)) {
            trc_generate_entries(generator, message);
        }
    }

    for (trc_declaration_t *error = first; error != nullptr; error = error->next) {
        if (error->kind == TRC_ERROR) {
            trc_generate_error(generator, error);
        }
    }

    for (trc_declaration_t *service = first; service != nullptr; service = service->next) {
        if (service->kind == TRC_SERVICE) {
            trc_generate_service(generator, service);
        }
    }
}

static void header_includes(trc_generator_t *generator)
{
    const trc_contract_t *contract = generator->contract;
    if (header_has(contract, TRC_SERVICE) || header_has(contract, TRC_ERROR)) {
        trc_out_put(generator->out, "#include <troupe/call.h>\n#include <troupe/service.h>\n");
    }

    trc_out_put(generator->out, "#include <troupe/typed.h>\n");

    if (contract->imports != nullptr) {
        trc_out_put(generator->out, "\n");
    }
    for (const trc_import_t *import = contract->imports; import != nullptr; import = import->next) {
        trc_out_format(generator->out, "#include \"%s.h\"\n", import->path);
    }
}

void trc_generate_header(trc_session_t *session, const trc_contract_t *contract, trc_out_t *out)
{
    trc_generator_t generator = {.session = session, .contract = contract, .out = out};
    const char *guard = trc_c_guard(&session->arena, contract);

    trc_generate_begin(&generator);
    trc_out_put(out, "\n");
    trc_c_comment(out, 0, contract->doc, nullptr);
    if (contract->doc != nullptr) {
        trc_out_put(out, "\n");
    }
    trc_out_format(out, "#ifndef %s\n#define %s\n\n", guard, guard);
    header_includes(&generator);

    trc_out_put(out, "\nTROUPE_BEGIN_DECLS\n");
    trc_generate_macro_guards(&generator, true);
    header_declarations(&generator);
    trc_generate_macro_guards(&generator, false);
    trc_out_put(out, "\nTROUPE_END_DECLS\n\n#endif\n");
}
