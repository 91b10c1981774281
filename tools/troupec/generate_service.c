/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header's part of errors and services: typed functions over <troupe/call.h> and <troupe/service.h>. */

#include <string.h>

#include "generate.h"

constexpr uint32_t SERVICE_PARAMETERS_MAX = 8;

/* The parameters of a function that is being written. */
typedef struct service_parameters {
    const char *items[SERVICE_PARAMETERS_MAX];
    size_t len;
} service_parameters_t;

static void service_add(service_parameters_t *parameters, const char *item)
{
    parameters->items[parameters->len++] = item;
}

/* "const bank_account_t *request" */
static const char *service_pointer(trc_generator_t *generator, const trc_path_t *path, const char *name)
{
    trp_arena_t *arena = &generator->session->arena;
    return trc_arena_format(arena, "const %s_t *%s", trc_c_name(arena, path->target), name);
}

/* `type` is what it returns, with a space or a star at its end. */
static void service_function(trc_generator_t *generator, const char *type, const char *name,
                             const service_parameters_t *parameters, const char *body)
{
    const trc_signature_t signature = {.type = trc_arena_format(&generator->session->arena, "static inline %s", type),
                                       .name = name,
                                       .parameters = parameters->items,
                                       .len = parameters->len,
                                       .tail = ""};
    trc_c_function(generator->out, &signature);
    trc_out_format(generator->out, "{\n%s}\n", body);
}

/* ---- errors ------------------------------------------------------------------------------------ */

void trc_generate_error(trc_generator_t *generator, const trc_declaration_t *error)
{
    trp_arena_t *arena = &generator->session->arena;
    const char *name = trc_c_name(arena, error);
    service_parameters_t raise = {.items = {"troupe_call_t *call", trc_arena_format(arena, "const %s_t *data", name)},
                                  .len = 2};
    service_parameters_t result = {.items = {"const troupe_result_t *result"}, .len = 1};

    trc_out_put(generator->out, "\n");
    trc_c_comment(generator->out, 0, trc_arena_format(arena, "Answers a call with the error `%s`.", error->name.text),
                  nullptr);
    service_function(generator, "troupe_err_t ", trc_arena_format(arena, "%s_raise", name), &raise,
                     trc_arena_format(arena, "    return troupe_call_raise(call, &%s_layout, data);\n", name));

    trc_out_put(generator->out, "\n");
    trc_c_comment(generator->out, 0, "Its data, when that is what a call ended with; else NULL.", nullptr);
    service_function(generator, trc_arena_format(arena, "const %s_t *", name),
                     trc_arena_format(arena, "%s_result", name), &result,
                     trc_arena_format(arena,
                                      "    bool is_raised = result->error == TROUPE_ERAISED;\n"
                                      "    is_raised = is_raised && result->raised == %s;\n"
                                      "    return is_raised ? (const %s_t *)result->reply : NULL;\n",
                                      trc_c_upper(arena, name), name));
}

/* ---- methods ----------------------------------------------------------------------------------- */

/* Writes the struct that a program implements, with a function for each method. */
static void service_methods(trc_generator_t *generator, const trc_declaration_t *service, const char *name)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    trc_out_put(out, "\n");
    trc_c_comment(out, 0, "What serves it. A method that is NULL is none to callers.", nullptr);
    trc_out_format(out, "typedef struct %s_methods {\n", name);

    for (const trc_member_t *method = service->members; method != nullptr; method = method->next) {
        service_parameters_t parameters = {.items = {"troupe_actor_t *self", "void *state", "troupe_call_t *call"},
                                           .len = 3};
        if (method->method->input != nullptr) {
            service_add(&parameters, service_pointer(generator, method->method->input, "request"));
        }

        trc_c_comment(out, 4, method->doc, nullptr);
        const trc_signature_t signature = {.type = "    troupe_err_t ",
                                           .name = trc_arena_format(arena, "(*%s)", method->name.text),
                                           .parameters = parameters.items,
                                           .len = parameters.len,
                                           .tail = ";"};
        trc_c_function(out, &signature);
    }

    if (service->members == nullptr) {
        trc_out_put(out, "    char unused; /* C has no empty structs. */\n");
    }

    trc_out_format(out, "} %s_methods_t;\n\n", name);
    trc_c_comment(out, 0, "For troupe_serve. Both are borrowed; `behavior` may be NULL.", nullptr);
    trc_generate_servant_head(generator, name, ";");
}

typedef struct service_call {
    const char *name; /* "bank_teller_open" */
    const char *service;
    const trc_method_t *method;
    size_t index; /* In the service's table. */
} service_call_t;

/* One way to call a method: `first` and `last` are its parameters around those that all ways have, `end` is what
 * the rpc module's function gets besides the request. */
static void service_call(trc_generator_t *generator, const service_call_t *call, const service_parameters_t *first,
                         const service_parameters_t *last, const char *suffix, const char *end)
{
    trp_arena_t *arena = &generator->session->arena;
    service_parameters_t parameters = *first;
    bool has_input = call->method->input != nullptr;
    service_add(&parameters, "troupe_proxy_t *proxy");
    if (has_input) {
        service_add(&parameters, service_pointer(generator, call->method->input, "request"));
    }
    service_add(&parameters, "const troupe_call_options_t *options");
    for (size_t i = 0; i < last->len; i++) {
        service_add(&parameters, last->items[i]);
    }

    const char *request = has_input ? "request" : "NULL";
    const char *body = trc_arena_format(arena,
                                        "    troupe_request_t call = {proxy, NULL, %s, options};\n"
                                        "    call.method = &%s_service.methods[%zu];\n"
                                        "    return %s;\n",
                                        request, call->service, call->index, end);
    service_function(generator, "troupe_err_t ", trc_arena_format(arena, "%s%s", call->name, suffix), &parameters,
                     body);
}

static void service_calls(trc_generator_t *generator, const service_call_t *call)
{
    const service_parameters_t none = {.items = {nullptr}, .len = 0};
    const service_parameters_t self = {.items = {"troupe_actor_t *self"}, .len = 1};
    const service_parameters_t result = {.items = {"troupe_result_t *result"}, .len = 1};
    const service_parameters_t slot = {.items = {"troupe_slot_t **ret_slot"}, .len = 1};
    const service_parameters_t reply = {.items = {"troupe_result_fn on_result", "void *context"}, .len = 2};

    if (call->method->is_oneway) {
        service_call(generator, call, &none, &none, "", "troupe_proxy_send(&call)");
        return;
    }

    if (!call->method->is_stream) {
        service_call(generator, call, &none, &result, "", "troupe_proxy_call(&call, result)");
        trc_out_put(generator->out, "\n");
    }

    service_call(generator, call, &none, &slot, "_begin", "troupe_proxy_begin(&call, ret_slot)");
    trc_out_put(generator->out, "\n");
    service_call(generator, call, &self, &reply, "_ask", "troupe_proxy_ask(self, &call, on_result, context)");
}

/* The reply on both sides. */
static void service_reply(trc_generator_t *generator, const service_call_t *call)
{
    trp_arena_t *arena = &generator->session->arena;
    const trc_path_t *output = call->method->output;
    service_parameters_t result = {.items = {"const troupe_result_t *result"}, .len = 1};
    service_parameters_t reply = {.items = {"troupe_call_t *call", service_pointer(generator, output, "reply")},
                                  .len = 2};
    const char *type = trc_arena_format(arena, "const %s_t *", trc_c_name(arena, output->target));

    trc_out_put(generator->out, "\n");
    service_function(generator, type, trc_arena_format(arena, "%s_result", call->name), &result,
                     trc_arena_format(arena,
                                      "    bool is_good = result->error == TROUPE_OK;\n"
                                      "    return is_good ? (%s)result->reply : NULL;\n",
                                      type));

    trc_out_put(generator->out, "\n");
    service_function(generator, "troupe_err_t ", trc_arena_format(arena, "%s_reply", call->name), &reply,
                     "    return troupe_call_reply(call, reply);\n");
}

/* "Raises no_funds, closed." */
static const char *service_note(trp_arena_t *arena, const trc_method_t *method)
{
    if (method->raised == nullptr) {
        return nullptr;
    }

    const char *note = "Raises ";
    for (const trc_raised_t *raised = method->raised; raised != nullptr; raised = raised->next) {
        const char *after = raised->next != nullptr ? ", " : ".";
        note = trc_arena_format(arena, "%s%s%s", note, raised->path.target->name.text, after);
    }
    return note;
}

void trc_generate_service(trc_generator_t *generator, const trc_declaration_t *service)
{
    trp_arena_t *arena = &generator->session->arena;
    trc_out_t *out = generator->out;
    size_t len = 0;
    const char *name = trc_c_name(arena, service);
    const trc_member_t **methods = trc_members_sorted(arena, service->members, &len);

    trc_c_section(out, service->name.text);
    trc_out_put(out, "\n");
    trc_c_comment(out, 0, service->doc, nullptr);
    trc_out_format(out, "extern const troupe_service_t %s_service;\n", name);
    service_methods(generator, service, name);

    if (len > 0) {
        trc_out_put(out, "\n");
        trc_c_comment(out, 0,
                      "Calling: a function with the method's name waits for the result, one with _begin\n"
                      "gives a slot to wait for later, one with _ask is for actors. `options` may be NULL.\n"
                      "Answering, in a function of the servant: _reply, or _raise of an error.",
                      nullptr);
    }

    for (size_t i = 0; i < len; i++) {
        const service_call_t call = {.name = trc_arena_format(arena, "%s_%s", name, methods[i]->name.text),
                                     .service = name,
                                     .method = methods[i]->method,
                                     .index = i};
        trc_out_put(out, "\n");
        trc_c_comment(out, 0, methods[i]->doc, service_note(arena, methods[i]->method));
        service_calls(generator, &call);

        if (methods[i]->method->output != nullptr) {
            service_reply(generator, &call);
        }
    }
}
