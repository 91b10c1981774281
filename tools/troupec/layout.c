/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* First all messages and enums of the session get their place, so that they can point to one another; then they are
 * filled. Structs have the members that generated ones have, at offsets of their own. */

#include "layout.h"

#include <stdlib.h>
#include <string.h>

#include <troupe/contract.h>

#include "builtin.h"

constexpr uint32_t LAYOUT_ALIGN = 8;

static const char *layout_name(trp_arena_t *arena, const trc_declaration_t *declaration)
{
    return trc_arena_format(arena, "%s.%s", declaration->contract->name.text, declaration->name.text);
}

static const uint16_t *layout_reserved(trp_arena_t *arena, const trc_declaration_t *declaration, uint32_t *ret_len)
{
    size_t len = 0;
    const trc_member_t **sorted = trc_members_sorted(arena, declaration->reserved, &len);
    uint16_t *numbers = trc_arena_take(arena, (len + 1) * sizeof(*numbers));
    for (size_t i = 0; i < len; i++) {
        numbers[i] = (uint16_t)sorted[i]->number.value;
    }

    *ret_len = (uint32_t)len;
    return len > 0 ? numbers : nullptr;
}

/* ---- enums ------------------------------------------------------------------------------------- */

static void layout_fill_enum(trp_arena_t *arena, const trc_declaration_t *declaration)
{
    size_t len = 0;
    const trc_member_t **sorted = trc_members_sorted(arena, declaration->members, &len);
    troupe_layout_choice_t *items = trc_arena_take(arena, (len + 1) * sizeof(*items));
    for (size_t i = 0; i < len; i++) {
        items[i] = (troupe_layout_choice_t){.number = sorted[i]->number.value, .name = sorted[i]->name.text};
    }

    troupe_layout_enum_t *choices = declaration->choices;
    choices->name = layout_name(arena, declaration);
    choices->choices = items;
    choices->choice_len = (uint32_t)len;
    choices->revision = declaration->contract->revision;
    choices->reserved = layout_reserved(arena, declaration, &choices->reserved_len);
}

/* ---- fields ------------------------------------------------------------------------------------ */

static troupe_layout_type_t layout_type(const trc_type_t *type)
{
    troupe_layout_type_t made = {.value = type->value, .size_max = type->limit.value};
    if (type->value == TROUPE_VALUE_MESSAGE) {
        made.message = type->path.target->layout;
    } else if (type->value == TROUPE_VALUE_ENUM) {
        made.choices = type->path.target->choices;
    }
    return made;
}

static uint32_t layout_size_of(const trc_type_t *type)
{
    if (type->value == TROUPE_VALUE_MESSAGE) {
        return type->path.target->layout->size;
    }
    if (type->value == TROUPE_VALUE_ENUM) {
        return (uint32_t)sizeof(int);
    }
    return trc_builtin_find(type->path.name.text)->c_size;
}

/* Room for a member at the end of the struct. Returns its offset. */
static uint32_t layout_take(troupe_layout_t *layout, uint32_t size)
{
    uint32_t offset = layout->size;
    layout->size += (size + LAYOUT_ALIGN - 1) / LAYOUT_ALIGN * LAYOUT_ALIGN;
    return offset;
}

static void layout_fill_field(trp_arena_t *arena, troupe_layout_t *message, const trc_member_t *member,
                              troupe_layout_field_t *field)
{
    const trc_type_t *type = member->type;
    const trc_type_t *plain = trc_type_plain(type);
    bool is_many = type->form == TRC_FORM_LIST || type->form == TRC_FORM_MAP;
    bool is_pointer = is_many || (type->inner != nullptr && plain->value == TROUPE_VALUE_MESSAGE);

    field->number = (uint16_t)member->number.value;
    field->name = member->name.text;
    field->form = (uint8_t)((int)type->form + TROUPE_FORM_PLAIN);
    field->type = layout_type(plain);
    field->has_default = member->preset != nullptr;

    if (is_pointer) {
        field->offset = layout_take(message, sizeof(void *));
    } else {
        field->offset = layout_take(message, layout_size_of(plain));
    }

    /* The member `x_len` of a list or a map, or `has_x` of an optional value. */
    if (is_many || (type->inner != nullptr && !is_pointer)) {
        field->side_offset = layout_take(message, sizeof(uint32_t));
    }

    if (is_many) {
        field->len_max = type->limit.value;
        field->element_size = LAYOUT_ALIGN;
    }

    if (type->key != nullptr) {
        troupe_layout_type_t *key = trc_arena_take(arena, sizeof(*key));
        *key = layout_type(type->key);
        field->key = key;
    }
}

/* ---- defaults ---------------------------------------------------------------------------------- */

/* In the bytes of the machine, as C would have it. */
static void layout_set_integer(const trc_constant_t *preset, troupe_value_t value, char *at)
{
    const uint64_t number = trc_value_is_signed(value) ? (uint64_t)preset->i : preset->u;
    const uint8_t u8 = (uint8_t)number;
    const uint16_t u16 = (uint16_t)number;
    const uint32_t u32 = (uint32_t)number;

    if (value == TROUPE_VALUE_BOOL || value == TROUPE_VALUE_U8 || value == TROUPE_VALUE_I8) {
        memcpy(at, &u8, sizeof(u8));
    } else if (value == TROUPE_VALUE_U16 || value == TROUPE_VALUE_I16) {
        memcpy(at, &u16, sizeof(u16));
    } else if (value == TROUPE_VALUE_U64 || value == TROUPE_VALUE_I64) {
        memcpy(at, &number, sizeof(number));
    } else {
        memcpy(at, &u32, sizeof(u32));
    }
}

static void layout_set_preset(const trc_constant_t *preset, troupe_value_t value, char *at)
{
    if (value == TROUPE_VALUE_TEXT) {
        const troupe_text_t text = {.data = preset->text, .size = preset->size};
        memcpy(at, &text, sizeof(text));
    } else if (value == TROUPE_VALUE_F32) {
        const float number = (float)preset->f;
        memcpy(at, &number, sizeof(number));
    } else if (value == TROUPE_VALUE_F64) {
        memcpy(at, &preset->f, sizeof(preset->f));
    } else {
        layout_set_integer(preset, value, at);
    }
}

static void layout_fill_defaults(trp_arena_t *arena, troupe_layout_t *message, const trc_member_t *const *members)
{
    char *defaults = trc_arena_take(arena, message->size);
    for (uint32_t i = 0; i < message->field_len; i++) {
        const troupe_layout_field_t *field = &message->fields[i];
        if (field->has_default) {
            layout_set_preset(members[i]->preset, field->type.value, defaults + field->offset);
        } else if (field->form == TROUPE_FORM_PLAIN && field->type.message != nullptr) {
            memcpy(defaults + field->offset, field->type.message->defaults, field->type.message->size);
        }
    }

    message->defaults = defaults;
}

/* ---- messages ---------------------------------------------------------------------------------- */

/* Behind the messages that it holds by value, whose sizes it needs: TRC_NESTING_MAX levels at most. */
static void layout_fill_message(trp_arena_t *arena, const trc_declaration_t *declaration)
{
    troupe_layout_t *message = declaration->layout;
    if (message->defaults != nullptr) {
        return;
    }

    size_t len = 0;
    const trc_member_t **members = trc_members_sorted(arena, declaration->members, &len);
    troupe_layout_field_t *fields = trc_arena_take(arena, (len + 1) * sizeof(*fields));
    for (size_t i = 0; i < len; i++) {
        const trc_type_t *type = members[i]->type;
        if (type->form == TRC_FORM_PLAIN && type->value == TROUPE_VALUE_MESSAGE) {
            layout_fill_message(arena, type->path.target);
        }
        layout_fill_field(arena, message, members[i], &fields[i]);
    }
    if (len == 0) {
        message->size += LAYOUT_ALIGN; /* C has no empty structs. */
    }

    message->name = layout_name(arena, declaration);
    message->fields = fields;
    message->field_len = (uint32_t)len;
    message->size_max = trc_declaration_limit(declaration);
    message->error_number = declaration->number.value;
    message->revision = declaration->contract->revision;
    message->reserved = layout_reserved(arena, declaration, &message->reserved_len);
    layout_fill_defaults(arena, message, members);
}

/* ---- services ---------------------------------------------------------------------------------- */

static int layout_compare_errors(const void *a, const void *b)
{
    const troupe_layout_t *x = *(const troupe_layout_t *const *)a;
    const troupe_layout_t *y = *(const troupe_layout_t *const *)b;
    return x->error_number < y->error_number ? -1 : 1;
}

static void layout_fill_errors(trp_arena_t *arena, const trc_method_t *from, troupe_method_t *method)
{
    const troupe_layout_t **errors = trc_arena_take(arena, (TRC_RAISED_MAX + 1) * sizeof(*errors));
    for (const trc_raised_t *raised = from->raised; raised != nullptr; raised = raised->next) {
        errors[method->error_len++] = raised->path.target->layout;
    }

    if (method->error_len > 0) {
        qsort(errors, method->error_len, sizeof(*errors), layout_compare_errors);
        method->errors = errors;
    }
}

static void layout_fill_method(trp_arena_t *arena, const trc_member_t *member, troupe_method_t *method)
{
    const trc_method_t *from = member->method;
    method->name = member->name.text;
    method->number = (uint16_t)member->number.value;
    method->deadline_ms = from->deadline_ms.value;
    method->permission = from->permit.text;

    if (from->input != nullptr) {
        method->request = from->input->target->layout;
    }
    if (from->output != nullptr) {
        method->reply = from->output->target->layout;
    }

    if (from->is_oneway) {
        method->flags |= TROUPE_METHOD_ONEWAY;
    }
    if (from->is_idempotent) {
        method->flags |= TROUPE_METHOD_IDEMPOTENT;
    }
    if (from->is_stream) {
        method->flags |= TROUPE_METHOD_STREAM;
    }

    layout_fill_errors(arena, from, method);
}

static troupe_service_t *layout_make_service(trp_arena_t *arena, const trc_declaration_t *declaration)
{
    size_t len = 0;
    const trc_member_t **members = trc_members_sorted(arena, declaration->members, &len);
    troupe_service_t *service = trc_arena_take(arena, sizeof(*service));

    troupe_method_t *methods = trc_arena_take(arena, (len + 1) * sizeof(*methods));
    for (size_t i = 0; i < len; i++) {
        layout_fill_method(arena, members[i], &methods[i]);
    }

    service->name = layout_name(arena, declaration);
    service->methods = methods;
    service->method_len = (uint32_t)len;
    service->revision = declaration->contract->revision;
    service->reserved = layout_reserved(arena, declaration, &service->reserved_len);
    return service;
}

/* ---- the whole --------------------------------------------------------------------------------- */

static void layout_make_places(trp_arena_t *arena, const trc_contract_t *contract)
{
    trc_declaration_t *at = contract->declarations;
    for (; at != nullptr; at = at->next) {
        if (at->kind == TRC_ENUM) {
            at->choices = trc_arena_take(arena, sizeof(*at->choices));
        } else if (at->kind != TRC_SERVICE) {
            at->layout = trc_arena_take(arena, sizeof(*at->layout));
        }
    }
}

static void layout_fill(trp_arena_t *arena, const trc_contract_t *contract)
{
    const trc_declaration_t *at = contract->declarations;
    for (; at != nullptr; at = at->next) {
        if (at->kind == TRC_ENUM) {
            layout_fill_enum(arena, at);
        } else if (at->kind != TRC_SERVICE) {
            layout_fill_message(arena, at);
        }
    }
}

static const troupe_contract_t *layout_make_contract(trp_arena_t *arena, const trc_contract_t *contract)
{
    troupe_contract_t *made = trc_arena_take(arena, sizeof(*made));
    const troupe_layout_t **messages = trc_arena_take(arena, TRC_DECLARATIONS_MAX * sizeof(*messages));
    const troupe_service_t **services = trc_arena_take(arena, TRC_DECLARATIONS_MAX * sizeof(*services));

    trc_declaration_t *at = contract->declarations;
    for (; at != nullptr; at = at->next) {
        if (at->kind == TRC_SERVICE) {
            at->service = layout_make_service(arena, at);
            services[made->service_len++] = at->service;
        } else if (at->kind != TRC_ENUM) {
            messages[made->message_len++] = at->layout;
        }
    }

    made->name = contract->name.text;
    made->messages = messages;
    made->services = services;
    return made;
}

const troupe_contract_t *trc_layout_make(trc_session_t *session, const trc_contract_t *contract)
{
    trp_arena_t *arena = &session->arena;
    for (const trc_contract_t *at = session->contracts; at != nullptr; at = at->next) {
        layout_make_places(arena, at);
    }
    for (const trc_contract_t *at = session->contracts; at != nullptr; at = at->next) {
        layout_fill(arena, at);
    }

    return layout_make_contract(arena, contract);
}

/* ---- descriptions ------------------------------------------------------------------------------ */

/* Contracts are so bounded that only their whole may be too large. */
static trc_description_t layout_describe(trc_session_t *session, trp_arena_t *arena, const trc_declaration_t *about,
                                         const troupe_contract_t *contract)
{
    size_t size = 0;
    troupe_err_t err = troupe_contract_describe(contract, nullptr, 0, &size);
    uint8_t *data = trc_arena_take(arena, size + 1);
    if (err == TROUPE_OK) {
        err = troupe_contract_describe(contract, data, size, &size);
    }

    if (err != TROUPE_OK) {
        trc_report_error(&session->report, about->name.place, "`%s` can't be described: %s", about->name.text,
                         troupe_err_text(err));
        return (trc_description_t){};
    }
    return (trc_description_t){.data = data, .size = size, .hash = troupe_description_hash(data, size)};
}

/* Links all messages that this one leads to by `next_reached`. Returns their number. */
static uint32_t layout_reach(trc_declaration_t *message)
{
    trc_declaration_t *last = message;
    uint32_t len = 0;
    message->reached_from = message;
    message->next_reached = nullptr;

    for (const trc_declaration_t *at = message; at != nullptr; at = at->next_reached, len++) {
        for (const trc_member_t *field = at->members; field != nullptr; field = field->next) {
            const trc_type_t *type = trc_type_plain(field->type);
            trc_declaration_t *target = type->path.target;
            if (type->value == TROUPE_VALUE_MESSAGE && target->reached_from != message) {
                target->reached_from = message;
                target->next_reached = nullptr;
                last->next_reached = target;
                last = target;
            }
        }
    }

    return len;
}

/* A description has all messages that a message leads to, and does not say which of them was asked for. Messages that
 * lead to each other therefore have one hash, which is computed once. */
uint64_t trc_layout_hash(trc_session_t *session, trc_declaration_t *message)
{
    const troupe_layout_t *const messages[] = {message->layout};
    const troupe_contract_t contract = {.name = message->contract->name.text, .messages = messages, .message_len = 1};
    if (message->reach > 0) {
        return message->hash;
    }

    const uint32_t reach = layout_reach(message);
    const trc_declaration_t *same = message;
    while (same != nullptr && same->reach != reach) {
        same = same->next_reached;
    }

    if (same != nullptr) {
        message->hash = same->hash;
    } else {
        trp_arena_t scratch = TRP_ARENA_INIT;
        message->hash = layout_describe(session, &scratch, message, &contract).hash;
        trp_arena_fini(&scratch);
    }

    message->reach = reach;
    return message->hash;
}

trc_description_t trc_layout_describe(trc_session_t *session, const trc_declaration_t *service)
{
    const troupe_service_t *const services[] = {service->service};
    const troupe_contract_t contract = {.name = service->contract->name.text, .services = services, .service_len = 1};
    return layout_describe(session, &session->arena, service, &contract);
}

trc_description_t trc_layout_describe_all(trc_session_t *session, const trc_contract_t *contract)
{
    const trc_declaration_t about = {.name = contract->name};
    return layout_describe(session, &session->arena, &about, trc_layout_make(session, contract));
}
