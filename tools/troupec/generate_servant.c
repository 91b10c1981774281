/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The source's part of a service: its table, its description, and the functions that hand calls to those of the
 * program. */

#include <stdlib.h>
#include <string.h>

#include "generate.h"
#include "layout.h"

constexpr size_t SERVANT_LINE_SIZE_MAX = 84; /* The width of a description's line, before the last byte. */

/* ---- tables ------------------------------------------------------------------------------------ */

static int servant_compare_errors(const void *a, const void *b)
{
    const trc_declaration_t *x = *(const trc_declaration_t *const *)a;
    const trc_declaration_t *y = *(const trc_declaration_t *const *)b;
    return x->number.value < y->number.value ? -1 : 1;
}

/* The errors that a method raises, by their numbers. Returns how many. */
static size_t servant_errors(trc_generator_t *generator, const char *name, const trc_member_t *method)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_declaration_t *errors[TRC_RAISED_MAX + 1];
    size_t len = 0;
    for (const trc_raised_t *at = method->method->raised; at != nullptr; at = at->next) {
        errors[len++] = at->path.target;
    }
    if (len == 0) {
        return 0;
    }

    qsort(errors, len, sizeof(errors[0]), servant_compare_errors);
    trc_out_format(generator->out, "static const troupe_layout_t *const %s_%s_errors[] = {\n", name, method->name.text);
    for (size_t i = 0; i < len; i++) {
        trc_out_format(generator->out, "    [%zu] = &%s_layout,\n", i, trc_c_name(arena, errors[i]));
    }
    trc_out_put(generator->out, "};\n");
    return len;
}

/* "TROUPE_METHOD_ONEWAY | TROUPE_METHOD_IDEMPOTENT"; NULL for none. */
static const char *servant_flags(trp_arena_t *arena, const trc_method_t *method)
{
    const char *flags = method->is_oneway ? "TROUPE_METHOD_ONEWAY" : nullptr;
    if (method->is_stream) {
        flags = "TROUPE_METHOD_STREAM";
    }

    if (!method->is_idempotent) {
        return flags;
    }
    if (flags == nullptr) {
        return "TROUPE_METHOD_IDEMPOTENT";
    }
    return trc_arena_format(arena, "%s | TROUPE_METHOD_IDEMPOTENT", flags);
}

static void servant_layout(trc_generator_t *generator, const char *name, const trc_path_t *path)
{
    trp_arena_t *arena = &generator->session->arena;
    if (path != nullptr) {
        trc_generate_entry(generator, 8, name, trc_arena_format(arena, "&%s_layout", trc_c_name(arena, path->target)));
    }
}

static void servant_method(trc_generator_t *generator, const char *name, const trc_member_t *member, size_t errors_len)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_method_t *method = member->method;
    const char *flags = servant_flags(arena, method);

    trc_out_put(generator->out, "    {\n");
    trc_generate_entry(generator, 8, "number", trc_arena_format(arena, "%u", member->number.value));
    trc_generate_entry(generator, 8, "name", trc_arena_format(arena, "\"%s\"", member->name.text));
    servant_layout(generator, "request", method->input);
    servant_layout(generator, "reply", method->output);

    if (errors_len > 0) {
        trc_generate_entry(generator, 8, "errors", trc_arena_format(arena, "%s_%s_errors", name, member->name.text));
        trc_generate_entry(generator, 8, "error_len", trc_arena_format(arena, "%zu", errors_len));
    }

    if (flags != nullptr) {
        trc_generate_entry(generator, 8, "flags", flags);
    }
    if (method->deadline_ms.value != 0) {
        trc_generate_entry(generator, 8, "deadline_ms", trc_arena_format(arena, "%u", method->deadline_ms.value));
    }

    if (method->permit.text != nullptr) {
        trc_out_put(generator->out, "        .permission = ");
        trc_c_string(generator->out, method->permit.text, strlen(method->permit.text));
        trc_out_put(generator->out, ",\n");
    }

    trc_out_put(generator->out, "    },\n");
}

/* Letters as they are, all else in octal, so that no digit behind it can become part of it. */
static void servant_byte(trc_out_t *out, uint8_t byte)
{
    if (byte >= ' ' && byte < 0x7f && strchr("\"\\?", byte) == nullptr) {
        trc_out_format(out, "%c", byte);
    } else {
        trc_out_format(out, "\\%03o", byte);
    }
}

/* Bytes as pieces of a string. */
static void servant_description(trc_generator_t *generator, const char *name, const trc_description_t *description)
{
    trc_out_t *out = generator->out;
    size_t line = 0;
    trc_out_format(out, "static const char %s_description[] = {\n", name);

    for (size_t i = 0; i < description->size; i++) {
        if (i == 0 || out->buf.size - line > SERVANT_LINE_SIZE_MAX) {
            trc_out_put(out, i == 0 ? "    \"" : "\"\n    \"");
            line = out->buf.size;
        }
        servant_byte(out, description->data[i]);
    }

    trc_out_put(out, "\",\n};\n");
}

static void servant_service(trc_generator_t *generator, const char *name, const trc_declaration_t *service)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_description_t description = trc_layout_describe(generator->session, service);
    servant_description(generator, name, &description);

    trc_out_format(generator->out, "const troupe_service_t %s_service = {\n    .name = \"%s.%s\",\n", name,
                   service->contract->name.text, service->name.text);

    if (service->members_len > 0) {
        trc_generate_entry(generator, 4, "methods", trc_arena_format(arena, "%s_table", name));
        trc_generate_entry(generator, 4, "method_len", trc_arena_format(arena, "%zu", service->members_len));
    }

    trc_generate_history_entries(generator, service);
    trc_generate_entry(generator, 4, "hash",
                       trc_arena_format(arena, "UINT64_C(0x%016llx)", (unsigned long long)description.hash));
    trc_generate_entry(generator, 4, "description", trc_arena_format(arena, "%s_description", name));

    /* Without the zero that ends a string. */
    trc_generate_entry(generator, 4, "description_size", trc_arena_format(arena, "%zu", description.size));
    trc_out_put(generator->out, "};\n");
}

/* ---- serving ----------------------------------------------------------------------------------- */

/* Writes the function that finds the program's function for a method, and calls it with the method's own types. */
static void servant_function(trc_generator_t *generator, const char *name, const trc_member_t *method)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    const char *const parameters[] = {"troupe_actor_t *self", "void *state", "troupe_call_t *call",
                                      "const void *request"};
    const char *member = method->name.text;
    bool has_input = method->method->input != nullptr;

    trc_out_put(out, "\n");
    const trc_signature_t signature = {.type = "static troupe_err_t ",
                                       .name = trc_arena_format(arena, "%s_serve_%s", name, member),
                                       .parameters = parameters,
                                       .len = 4,
                                       .tail = ""};
    trc_c_function(out, &signature);

    trc_out_format(out, "{\n    const %s_methods_t *methods = troupe_call_methods(call);\n", name);
    if (!has_input) {
        trc_out_put(out, "    (void)request;\n");
    }
    trc_out_format(out, "    if (methods->%s == NULL) {\n        return TROUPE_EMETHOD;\n    }\n", member);

    /* The parentheses keep a macro with parameters, such as `major`, from expanding. */
    const char *request = has_input ? ", request" : "";
    trc_out_format(out, "    return (methods->%s)(self, state, call%s);\n}\n", member, request);
}

/* All of them, in the order of the service's table. */
static void servant_functions(trc_generator_t *generator, const char *name, const trc_member_t *const *methods,
                              size_t len)
{
    trp_arena_t *arena = &generator->session->arena;
    const char **names = trc_arena_take(arena, (len + 1) * sizeof(*names));
    for (size_t i = 0; i < len; i++) {
        servant_function(generator, name, methods[i]);
        names[i] = trc_arena_format(arena, "%s_serve_%s", name, methods[i]->name.text);
    }

    if (len > 0) {
        trc_out_format(generator->out, "\nstatic const troupe_method_fn %s_functions[] = {\n", name);
        trc_c_elements(generator->out, names, len);
        trc_out_put(generator->out, "};\n");
    }
}

void trc_generate_servant_head(trc_generator_t *generator, const char *name, const char *tail)
{
    trp_arena_t *arena = &generator->session->arena;
    const char *const parameters[] = {trc_arena_format(arena, "const %s_methods_t *methods", name),
                                      "const troupe_behavior_t *behavior"};
    const trc_signature_t signature = {.type = "troupe_servant_t ",
                                       .name = trc_arena_format(arena, "%s_servant", name),
                                       .parameters = parameters,
                                       .len = 2,
                                       .tail = tail};
    trc_c_function(generator->out, &signature);
}

static void servant_make(trc_generator_t *generator, const char *name, bool has_methods)
{
    trc_out_t *out = generator->out;
    trc_out_put(out, "\n");
    trc_generate_servant_head(generator, name, "");
    trc_out_put(out, "{\n    troupe_servant_t servant = {0};\n");
    trc_out_format(out, "    servant.service = &%s_service;\n", name);
    if (has_methods) {
        trc_out_format(out, "    servant.functions = %s_functions;\n", name);
    }

    trc_out_put(out, "    servant.methods = methods;\n    servant.behavior = behavior;\n"
                     "    return servant;\n}\n");
}

void trc_generate_servant(trc_generator_t *generator, const trc_declaration_t *service)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;

    const char *name = trc_c_name(arena, service);
    size_t len = 0;
    const trc_member_t **methods = trc_members_sorted(arena, service->members, &len);
    size_t *errors = trc_arena_take(arena, (len + 1) * sizeof(*errors));
    for (size_t i = 0; i < len; i++) {
        errors[i] = servant_errors(generator, name, methods[i]);
    }

    if (len > 0) {
        trc_out_format(out, "static const troupe_method_t %s_table[] = {\n", name);
        for (size_t i = 0; i < len; i++) {
            servant_method(generator, name, methods[i], errors[i]);
        }
        trc_out_put(out, "};\n");
    }

    trc_generate_reserved(generator, service);
    servant_service(generator, name, service);
    servant_functions(generator, name, methods, len);
    servant_make(generator, name, len > 0);
}
