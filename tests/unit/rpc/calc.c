/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "calc.h"

/* ---- messages -------------------------------------------------------------------------------- */

#define CALC_NUMBER(field_number, struct_type, member)                                             \
    {                                                                                              \
        .name = #member, .type = {.value = TROUPE_VALUE_I64},                                      \
        .offset = offsetof(struct_type, member), .number = (field_number),                         \
        .form = TROUPE_FORM_PLAIN                                                                  \
    }

static const troupe_layout_field_t pair_fields[] = {CALC_NUMBER(1, calc_pair_t, a),
                                                    CALC_NUMBER(2, calc_pair_t, b)};
static const troupe_layout_field_t sum_fields[] = {CALC_NUMBER(1, calc_sum_t, value)};
static const troupe_layout_field_t too_large_fields[] = {CALC_NUMBER(1, calc_too_large_t, limit)};
static const troupe_layout_field_t line_fields[] = {{.name = "text",
                                                     .type = {.value = TROUPE_VALUE_TEXT},
                                                     .offset = offsetof(calc_line_t, text),
                                                     .number = 1,
                                                     .form = TROUPE_FORM_PLAIN}};
static const calc_pair_t pair_defaults;
static const calc_sum_t sum_defaults;
static const calc_line_t line_defaults;
static const calc_too_large_t too_large_defaults;

const troupe_layout_t calc_pair_layout = {.name = "calc.pair",
                                          .fields = pair_fields,
                                          .field_len = 2,
                                          .defaults = &pair_defaults,
                                          .size = sizeof(calc_pair_t),
                                          .hash = 1};
const troupe_layout_t calc_sum_layout = {.name = "calc.sum",
                                         .fields = sum_fields,
                                         .field_len = 1,
                                         .defaults = &sum_defaults,
                                         .size = sizeof(calc_sum_t),
                                         .hash = 2};
const troupe_layout_t calc_line_layout = {.name = "calc.line",
                                          .fields = line_fields,
                                          .field_len = 1,
                                          .defaults = &line_defaults,
                                          .size = sizeof(calc_line_t),
                                          .hash = 3};
const troupe_layout_t calc_too_large_layout = {.name = "calc.too_large",
                                               .fields = too_large_fields,
                                               .field_len = 1,
                                               .defaults = &too_large_defaults,
                                               .size = sizeof(calc_too_large_t),
                                               .error_number = 1,
                                               .hash = 4};

/* ---- the service ----------------------------------------------------------------------------- */

static const troupe_layout_t *const add_errors[] = {&calc_too_large_layout};

static const troupe_method_t desk_methods[] = {
    {.name = "add",
     .request = &calc_pair_layout,
     .reply = &calc_sum_layout,
     .errors = add_errors,
     .error_len = 1,
     .flags = TROUPE_METHOD_IDEMPOTENT,
     .number = 1},
    {.name = "note", .request = &calc_pair_layout, .flags = TROUPE_METHOD_ONEWAY, .number = 2},
    {.name = "ping", .number = 3},
    {.name = "later", .request = &calc_pair_layout, .reply = &calc_sum_layout, .number = 4},
    {.name = "echo", .request = &calc_line_layout, .reply = &calc_line_layout, .number = 5},
    {.name = "secret", .number = 6, .permission = "keys"},
    {.name = "count",
     .request = &calc_pair_layout,
     .reply = &calc_sum_layout,
     .flags = TROUPE_METHOD_STREAM,
     .number = 7},
    {.name = "lines",
     .request = &calc_line_layout,
     .reply = &calc_line_layout,
     .flags = TROUPE_METHOD_STREAM,
     .number = 8},
};

const troupe_service_t calc_desk_service = {
    .name = "calc.desk",
    .methods = desk_methods,
    .method_len = sizeof(desk_methods) / sizeof(desk_methods[0]),
    .hash = UINT64_C(0x1122334455667788),
    .description = "the description of calc.desk",
    .description_size = 28,
};

/* ---- thunks ---------------------------------------------------------------------------------- */

#define CALC_THUNK(name)                                                                           \
    static troupe_err_t desk_##name(troupe_actor_t *self, void *state, troupe_call_t *call,        \
                                    const void *request)                                           \
    {                                                                                              \
        const calc_desk_methods_t *methods = troupe_call_methods(call);                            \
        return methods->name != NULL ? methods->name(self, state, call, request) : TROUPE_EMETHOD; \
    }
#define CALC_THUNK_BARE(name)                                                                      \
    static troupe_err_t desk_##name(troupe_actor_t *self, void *state, troupe_call_t *call,        \
                                    const void *request)                                           \
    {                                                                                              \
        const calc_desk_methods_t *methods = troupe_call_methods(call);                            \
        (void)request;                                                                             \
        return methods->name != NULL ? methods->name(self, state, call) : TROUPE_EMETHOD;          \
    }

CALC_THUNK(add)
CALC_THUNK(note)
CALC_THUNK_BARE(ping)
CALC_THUNK(later)
CALC_THUNK(echo)
CALC_THUNK_BARE(secret)
CALC_THUNK(count)
CALC_THUNK(lines)

static const troupe_method_fn desk_functions[] = {desk_add,  desk_note,   desk_ping,  desk_later,
                                                  desk_echo, desk_secret, desk_count, desk_lines};

troupe_servant_t calc_desk_servant(const calc_desk_methods_t *methods,
                                   const troupe_behavior_t *behavior)
{
    troupe_servant_t servant = {sizeof(servant), &calc_desk_service, desk_functions,
                                methods,         behavior,           NULL};
    return servant;
}
