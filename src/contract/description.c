/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of troupe.description, as troupec would write them. */

#include "contract/description.h"

#include <stdlib.h>

#include <troupe/contract.h>

#include "base/attr.h"
#include "base/hash.h"
#include "base/map.h"
#include "contract/value.h"

/* ---- enums ----------------------------------------------------------------------------------- */

static const troupe_layout_choice_t kind_choices[] = {
    {TROUPE_VALUE_BOOL, "bool"},       {TROUPE_VALUE_U8, "u8"},   {TROUPE_VALUE_U16, "u16"},
    {TROUPE_VALUE_U32, "u32"},         {TROUPE_VALUE_U64, "u64"}, {TROUPE_VALUE_I8, "i8"},
    {TROUPE_VALUE_I16, "i16"},         {TROUPE_VALUE_I32, "i32"}, {TROUPE_VALUE_I64, "i64"},
    {TROUPE_VALUE_F32, "f32"},         {TROUPE_VALUE_F64, "f64"}, {TROUPE_VALUE_TEXT, "text"},
    {TROUPE_VALUE_BYTES, "bytes"},     {TROUPE_VALUE_REF, "ref"}, {TROUPE_VALUE_ENUM, "enum"},
    {TROUPE_VALUE_MESSAGE, "message"},
};
static const troupe_layout_enum_t kinds = {
    .name = "troupe.kind", .choices = kind_choices, .choice_len = TRP_ARRAY_LEN(kind_choices)};

static const troupe_layout_choice_t form_choices[] = {{TROUPE_FORM_PLAIN, "plain"},
                                                      {TROUPE_FORM_OPTIONAL, "optional"},
                                                      {TROUPE_FORM_LIST, "list"},
                                                      {TROUPE_FORM_MAP, "map"}};
static const troupe_layout_enum_t forms = {
    .name = "troupe.form", .choices = form_choices, .choice_len = TRP_ARRAY_LEN(form_choices)};

/* ---- fields ---------------------------------------------------------------------------------- */

/* `owner` is the short name of the struct that has the field. */
#define OWNER_OF(owner) trp_description_##owner##_t
#define FIELD(n, label, owner, member, kind)                                                                           \
    .number = (n), .name = (label), .offset = offsetof(OWNER_OF(owner), member), .type.value = (kind)
#define PLAIN(n, owner, member, kind) FIELD(n, #member, owner, member, TROUPE_VALUE_##kind), .form = TROUPE_FORM_PLAIN
#define OPTIONAL(n, label, owner, member, kind)                                                                        \
    FIELD(n, label, owner, member, TROUPE_VALUE_##kind), .form = TROUPE_FORM_OPTIONAL,                                 \
        .side_offset = offsetof(OWNER_OF(owner), has_##member)
#define LIST(n, owner, member, kind)                                                                                   \
    FIELD(n, #member, owner, member, TROUPE_VALUE_##kind), .form = TROUPE_FORM_LIST,                                   \
        .side_offset = offsetof(OWNER_OF(owner), member##_len),                                                        \
        .element_size = sizeof(*((OWNER_OF(owner) *)0)->member)
#define NAMED .type.size_max = TRP_DESCRIPTION_NAME_SIZE_MAX

/* The layout of a struct with `owner##_fields` and `owner##_defaults`. */
#define LAYOUT(owner)                                                                                                  \
    {.name = "troupe." #owner,                                                                                         \
     .fields = owner##_fields,                                                                                         \
     .field_len = TRP_ARRAY_LEN(owner##_fields),                                                                       \
     .defaults = &owner##_defaults,                                                                                    \
     .size = sizeof(OWNER_OF(owner))}

static const trp_description_type_t type_defaults;
static const troupe_layout_field_t type_fields[] = {
    {PLAIN(1, type, kind, ENUM), .type.choices = &kinds},
    {OPTIONAL(2, "size_max", type, size_max, U32)},
    {OPTIONAL(3, "name", type, name, TEXT), NAMED},
};
static const troupe_layout_t type_layout = LAYOUT(type);

static const trp_description_field_t field_defaults = {.form = TROUPE_FORM_PLAIN};
static const troupe_layout_field_t field_fields[] = {
    {PLAIN(1, field, number, U16)},
    {PLAIN(2, field, name, TEXT), NAMED},
    {PLAIN(3, field, form, ENUM), .type.choices = &forms, .has_default = true},
    {PLAIN(4, field, type, MESSAGE), .type.message = &type_layout},
    {FIELD(5, "key", field, key, TROUPE_VALUE_MESSAGE), .form = TROUPE_FORM_OPTIONAL, .type.message = &type_layout},
    {OPTIONAL(6, "len_max", field, len_max, U32)},
    {OPTIONAL(7, "unsigned", field, unsigned_value, U64)},
    {OPTIONAL(8, "signed", field, signed_value, I64)},
    {OPTIONAL(9, "real", field, real, F64)},
    {OPTIONAL(10, "text", field, text, TEXT)},
};
static const troupe_layout_t field_layout = LAYOUT(field);

static const trp_description_layout_t layout_defaults;
static const troupe_layout_field_t layout_fields[] = {
    {PLAIN(1, layout, name, TEXT), NAMED},
    {LIST(2, layout, fields, MESSAGE), .type.message = &field_layout, .len_max = TROUPE_LAYOUT_FIELDS_MAX},
    {LIST(3, layout, reserved, U16)},
    {OPTIONAL(4, "size_max", layout, size_max, U32)},
    {OPTIONAL(5, "error", layout, error, U16)},
    {OPTIONAL(6, "revision", layout, revision, U16)},
};
static const troupe_layout_t layout_layout = LAYOUT(layout);

/* ---- enums and services ---------------------------------------------------------------------- */

static const trp_description_choice_t choice_defaults;
static const troupe_layout_field_t choice_fields[] = {
    {PLAIN(1, choice, number, U16)},
    {PLAIN(2, choice, name, TEXT), NAMED},
};
static const troupe_layout_t choice_layout = LAYOUT(choice);

static const trp_description_choices_t choices_defaults;
static const troupe_layout_field_t choices_fields[] = {
    {PLAIN(1, choices, name, TEXT), NAMED},
    {LIST(2, choices, choices, MESSAGE), .type.message = &choice_layout},
    {LIST(3, choices, reserved, U16)},
    {OPTIONAL(4, "revision", choices, revision, U16)},
};
static const troupe_layout_t choices_layout = LAYOUT(choices);

static const trp_description_method_t method_defaults;
static const troupe_layout_field_t method_fields[] = {
    {PLAIN(1, method, number, U16)},
    {PLAIN(2, method, name, TEXT), NAMED},
    {OPTIONAL(3, "request", method, request, TEXT), NAMED},
    {OPTIONAL(4, "reply", method, reply, TEXT), NAMED},
    {LIST(5, method, errors, TEXT), NAMED, .len_max = TRP_DESCRIPTION_ERRORS_MAX},
    {PLAIN(6, method, oneway, BOOL), .has_default = true},
    {PLAIN(7, method, idempotent, BOOL), .has_default = true},
    {PLAIN(8, method, stream, BOOL), .has_default = true},
    {OPTIONAL(9, "deadline_ms", method, deadline_ms, U32)},
    {OPTIONAL(10, "permission", method, permission, TEXT), NAMED},
};
static const troupe_layout_t method_layout = LAYOUT(method);

static const trp_description_service_t service_defaults;
static const troupe_layout_field_t service_fields[] = {
    {PLAIN(1, service, name, TEXT), NAMED},
    {LIST(2, service, methods, MESSAGE), .type.message = &method_layout},
    {LIST(3, service, reserved, U16)},
    {OPTIONAL(4, "revision", service, revision, U16)},
};
static const troupe_layout_t service_layout = LAYOUT(service);

/* ---- the description ------------------------------------------------------------------------- */

typedef trp_description_t trp_description_whole_t;
static const trp_description_t description_defaults;
static const troupe_layout_field_t description_fields[] = {
    {PLAIN(1, whole, name, TEXT), NAMED},
    {LIST(2, whole, enums, MESSAGE), .type.message = &choices_layout, .len_max = TRP_DESCRIPTION_LEN_MAX},
    {LIST(3, whole, messages, MESSAGE), .type.message = &layout_layout, .len_max = TRP_DESCRIPTION_LEN_MAX},
    {LIST(4, whole, services, MESSAGE), .type.message = &service_layout, .len_max = TRP_DESCRIPTION_LEN_MAX},
};
const troupe_layout_t trp_description_message = {.name = "troupe.description",
                                                 .fields = description_fields,
                                                 .field_len = TRP_ARRAY_LEN(description_fields),
                                                 .defaults = &description_defaults,
                                                 .size = sizeof(trp_description_t),
                                                 .size_max = TRP_DESCRIPTION_SIZE_MAX};

/* ---- describe -------------------------------------------------------------------------------- */

/* Builds a description from tables. It gathers all enums and messages that the contract uses, fills in the structs
 * of troupe.description, and packs them. */

constexpr uint32_t DESCRIBE_MEMORY_MAX = 64u * 1024u * 1024u;

/* A set of enums, layouts or services. The first member of each is its name. */
typedef struct describe_found {
    const void **items;
    uint32_t len;
} describe_found_t;

typedef struct describer {
    troupe_memory_t memory;
    troupe_err_t err; /* The first error. */
    describe_found_t enums;
    describe_found_t messages;
    trp_map_t seen; /* The addresses of all gathered items. */
} describer_t;

/* Allocates zeroed memory. On failure, returns NULL and sets `err`. */
static void *describe_take(describer_t *describer, uint32_t len, size_t size)
{
    void *data = nullptr;
    if (describer->err == TROUPE_OK) {
        describer->err = troupe_memory_take(&describer->memory, len * size, &data);
    }
    if (data != nullptr) {
        memset(data, 0, len * size);
    }
    return data;
}

/* ---- gathering ------------------------------------------------------------------------------- */

static_assert(offsetof(troupe_layout_t, name) == 0, "names come first");
static_assert(offsetof(troupe_layout_enum_t, name) == 0, "names come first");

static const char *describe_name(const void *item)
{
    return trp_value_pointer(item);
}

static void describe_find(describer_t *describer, describe_found_t *found, const void *item)
{
    if (describer->err != TROUPE_OK || trp_map_find(&describer->seen, (uintptr_t)item) != nullptr) {
        return;
    }

    if (found->len == TRP_DESCRIPTION_LEN_MAX) {
        describer->err = TROUPE_EFULL;
        return;
    }

    describer->err = trp_map_put(&describer->seen, (uintptr_t)item, 0);
    found->items[found->len++] = item;
}

static void describe_find_type(describer_t *describer, const troupe_layout_type_t *type)
{
    if (type->value == TROUPE_VALUE_MESSAGE) {
        describe_find(describer, &describer->messages, type->message);
    } else if (type->value == TROUPE_VALUE_ENUM) {
        describe_find(describer, &describer->enums, type->choices);
    }
}

static void describe_find_method(describer_t *describer, const troupe_method_t *method)
{
    if (method->request != nullptr) {
        describe_find(describer, &describer->messages, method->request);
    }
    if (method->reply != nullptr) {
        describe_find(describer, &describer->messages, method->reply);
    }

    for (uint32_t i = 0; i < method->error_len; i++) {
        describe_find(describer, &describer->messages, method->errors[i]);
    }
}

static int describe_compare(const void *a, const void *b)
{
    return strcmp(describe_name(*(const void *const *)a), describe_name(*(const void *const *)b));
}

/* Sorts by name. Duplicate names are an error. */
static void describe_sort(describer_t *describer, describe_found_t *found)
{
    if (found->len > 1) {
        qsort((void *)found->items, found->len, sizeof(*found->items), describe_compare);
    }

    for (uint32_t i = 1; i < found->len; i++) {
        if (describe_compare(&found->items[i - 1], &found->items[i]) == 0) {
            describer->err = TROUPE_EINVAL;
        }
    }
}

static void describe_gather(describer_t *describer, const troupe_contract_t *contract)
{
    describer->enums.items = describe_take(describer, TRP_DESCRIPTION_LEN_MAX, sizeof(void *));
    describer->messages.items = describe_take(describer, TRP_DESCRIPTION_LEN_MAX, sizeof(void *));
    if (describer->err != TROUPE_OK) {
        return;
    }

    for (uint32_t i = 0; i < contract->message_len; i++) {
        describe_find(describer, &describer->messages, contract->messages[i]);
    }

    for (uint32_t i = 0; i < contract->service_len; i++) {
        for (uint32_t j = 0; j < contract->services[i]->method_len; j++) {
            describe_find_method(describer, &contract->services[i]->methods[j]);
        }
    }

    /* The list is a work queue: it grows during the loop. */
    for (uint32_t i = 0; i < describer->messages.len; i++) {
        const troupe_layout_t *layout = describer->messages.items[i];
        for (uint32_t j = 0; j < layout->field_len; j++) {
            describe_find_type(describer, &layout->fields[j].type);
            if (layout->fields[j].key != nullptr) {
                describe_find_type(describer, layout->fields[j].key);
            }
        }
    }

    describe_sort(describer, &describer->enums);
    describe_sort(describer, &describer->messages);
}

/* ---- filling --------------------------------------------------------------------------------- */

static trp_description_type_t describe_type(const troupe_layout_type_t *type)
{
    trp_description_type_t to = {.kind = type->value};
    to.has_size_max = type->size_max > 0;
    to.size_max = type->size_max;
    to.has_name = type->value == TROUPE_VALUE_ENUM || type->value == TROUPE_VALUE_MESSAGE;

    if (type->value == TROUPE_VALUE_ENUM) {
        to.name = troupe_text_from(type->choices->name);
    } else if (type->value == TROUPE_VALUE_MESSAGE) {
        to.name = troupe_text_from(type->message->name);
    }
    return to;
}

static void describe_default(const troupe_layout_field_t *field, const char *at, trp_description_field_t *to)
{
    switch (field->type.value) {
    case TROUPE_VALUE_F32:
        to->has_real = true;
        to->real = (double)trp_value_f32(at);
        break;
    case TROUPE_VALUE_F64:
        to->has_real = true;
        to->real = trp_value_f64(at);
        break;
    case TROUPE_VALUE_TEXT:
        to->has_text = true;
        to->text = trp_value_text(at);
        break;
    default:
        to->has_signed_value = trp_value_is_signed(field->type.value);
        to->has_unsigned_value = !to->has_signed_value;
        to->unsigned_value = trp_value_integer(field->type.value, at);
        to->signed_value = (int64_t)to->unsigned_value;
        break;
    }
}

static void describe_field(describer_t *describer, const troupe_layout_t *layout, const troupe_layout_field_t *field,
                           trp_description_field_t *to)
{
    to->number = field->number;
    to->name = troupe_text_from(field->name);
    to->form = (troupe_form_t)field->form;
    to->type = describe_type(&field->type);
    to->has_len_max = field->len_max > 0;
    to->len_max = field->len_max;

    if (field->key != nullptr) {
        trp_description_type_t *key = describe_take(describer, 1, sizeof(*key));
        if (key != nullptr) {
            *key = describe_type(field->key);
        }
        to->key = key;
    }

    if (field->has_default) {
        describe_default(field, (const char *)layout->defaults + field->offset, to);
    }
}

static const trp_description_layout_t *describe_messages(describer_t *describer)
{
    uint32_t len = describer->messages.len;
    trp_description_layout_t *messages = describe_take(describer, len, sizeof(*messages));
    for (uint32_t i = 0; i < len && messages != nullptr; i++) {
        const troupe_layout_t *layout = describer->messages.items[i];
        trp_description_field_t *fields = describe_take(describer, layout->field_len, sizeof(*fields));
        for (uint32_t j = 0; j < layout->field_len && fields != nullptr; j++) {
            describe_field(describer, layout, &layout->fields[j], &fields[j]);
        }

        messages[i] = (trp_description_layout_t){.name = troupe_text_from(layout->name),
                                                 .fields = fields,
                                                 .fields_len = layout->field_len,
                                                 .reserved = layout->reserved,
                                                 .reserved_len = layout->reserved_len,
                                                 .has_size_max = layout->size_max > 0,
                                                 .size_max = layout->size_max,
                                                 .has_error = layout->error_number > 0,
                                                 .error = (uint16_t)layout->error_number,
                                                 .has_revision = layout->revision > 0,
                                                 .revision = (uint16_t)layout->revision};
    }

    return messages;
}

static const trp_description_choices_t *describe_enums(describer_t *describer)
{
    uint32_t len = describer->enums.len;
    trp_description_choices_t *enums = describe_take(describer, len, sizeof(*enums));
    for (uint32_t i = 0; i < len && enums != nullptr; i++) {
        const troupe_layout_enum_t *from = describer->enums.items[i];
        trp_description_choice_t *choices = describe_take(describer, from->choice_len, sizeof(*choices));
        for (uint32_t j = 0; j < from->choice_len && choices != nullptr; j++) {
            choices[j].number = (uint16_t)from->choices[j].number;
            choices[j].name = troupe_text_from(from->choices[j].name);
        }

        enums[i] = (trp_description_choices_t){.name = troupe_text_from(from->name),
                                               .choices = choices,
                                               .choices_len = from->choice_len,
                                               .reserved = from->reserved,
                                               .reserved_len = from->reserved_len,
                                               .has_revision = from->revision > 0,
                                               .revision = (uint16_t)from->revision};
    }

    return enums;
}

static void describe_method(describer_t *describer, const troupe_method_t *method, trp_description_method_t *to)
{
    troupe_text_t *errors = describe_take(describer, method->error_len, sizeof(*errors));
    for (uint32_t i = 0; i < method->error_len && errors != nullptr; i++) {
        errors[i] = troupe_text_from(method->errors[i]->name);
    }

    to->number = method->number;
    to->name = troupe_text_from(method->name);

    const char *request = method->request != nullptr ? method->request->name : nullptr;
    const char *reply = method->reply != nullptr ? method->reply->name : nullptr;
    to->has_request = method->request != nullptr;
    to->request = troupe_text_from(request);
    to->has_reply = method->reply != nullptr;
    to->reply = troupe_text_from(reply);
    to->errors = errors;
    to->errors_len = method->error_len;

    to->oneway = (method->flags & TROUPE_METHOD_ONEWAY) != 0;
    to->idempotent = (method->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
    to->stream = (method->flags & TROUPE_METHOD_STREAM) != 0;
    to->has_deadline_ms = method->deadline_ms > 0;
    to->deadline_ms = method->deadline_ms;
    to->has_permission = method->permission != nullptr;
    to->permission = troupe_text_from(method->permission);
}

static const trp_description_service_t *describe_services(describer_t *describer, const troupe_contract_t *contract)
{
    describe_found_t sorted = {.items = describe_take(describer, contract->service_len, sizeof(void *)), .len = 0};
    trp_description_service_t *services = describe_take(describer, contract->service_len, sizeof(*services));
    for (uint32_t i = 0; i < contract->service_len && services != nullptr; i++) {
        describe_find(describer, &sorted, contract->services[i]);
    }

    describe_sort(describer, &sorted);
    for (uint32_t i = 0; i < sorted.len; i++) {
        const troupe_service_t *from = sorted.items[i];
        trp_description_method_t *methods = describe_take(describer, from->method_len, sizeof(*methods));
        for (uint32_t j = 0; j < from->method_len && methods != nullptr; j++) {
            describe_method(describer, &from->methods[j], &methods[j]);
        }

        services[i] = (trp_description_service_t){.name = troupe_text_from(from->name),
                                                  .methods = methods,
                                                  .methods_len = from->method_len,
                                                  .reserved = from->reserved,
                                                  .reserved_len = from->reserved_len,
                                                  .has_revision = from->revision > 0,
                                                  .revision = (uint16_t)from->revision};
    }

    return services;
}

/* ---- contracts ------------------------------------------------------------------------------- */

troupe_err_t troupe_contract_describe(const troupe_contract_t *contract, void *out, size_t capacity, size_t *ret_size)
{
    if (contract == nullptr || contract->name == nullptr || ret_size == nullptr) {
        return TROUPE_EINVAL;
    }
    if (out == nullptr && capacity > 0) {
        return TROUPE_EINVAL;
    }

    describer_t describer = {.memory = TROUPE_MEMORY_INIT(nullptr, 0, DESCRIBE_MEMORY_MAX)};
    describe_gather(&describer, contract);
    trp_description_t description = {.name = troupe_text_from(contract->name),
                                     .enums = describe_enums(&describer),
                                     .enums_len = describer.enums.len,
                                     .messages = describe_messages(&describer),
                                     .messages_len = describer.messages.len,
                                     .services = describe_services(&describer, contract),
                                     .services_len = contract->service_len};

    troupe_err_t err = describer.err;
    if (err == TROUPE_OK) {
        err = troupe_layout_pack(&trp_description_message, &description, out, capacity, ret_size, nullptr);
    }

    trp_map_fini(&describer.seen);
    troupe_memory_free(&describer.memory);
    return err;
}

uint64_t troupe_description_hash(const void *description, size_t size)
{
    return trp_hash_stable(description, size, 0);
}
