/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The tables of troupe.description, as troupec would write them. */

#include "contract/description.h"

#include "base/attr.h"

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
#define FIELD(n, label, owner, member, kind)                                                       \
    .number = (n), .name = (label), .offset = offsetof(OWNER_OF(owner), member),                   \
    .type.value = (kind)
#define PLAIN(n, owner, member, kind)                                                              \
    FIELD(n, #member, owner, member, TROUPE_VALUE_##kind), .form = TROUPE_FORM_PLAIN
#define OPTIONAL(n, label, owner, member, kind)                                                    \
    FIELD(n, label, owner, member, TROUPE_VALUE_##kind),                                           \
        .form = TROUPE_FORM_OPTIONAL, .side_offset = offsetof(OWNER_OF(owner), has_##member)
#define LIST(n, owner, member, kind)                                                               \
    FIELD(n, #member, owner, member, TROUPE_VALUE_##kind),                                         \
        .form = TROUPE_FORM_LIST, .side_offset = offsetof(OWNER_OF(owner), member##_len),          \
        .element_size = sizeof(*((OWNER_OF(owner) *)0)->member)
#define NAMED .type.size_max = TRP_DESCRIPTION_NAME_SIZE_MAX

/* The layout of a struct with `owner##_fields` and `owner##_defaults`. */
#define LAYOUT(owner)                                                                              \
    {                                                                                              \
        .name = "troupe." #owner, .fields = owner##_fields,                                        \
        .field_len = TRP_ARRAY_LEN(owner##_fields), .defaults = &owner##_defaults,                 \
        .size = sizeof(OWNER_OF(owner))                                                            \
    }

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
    {FIELD(5, "key", field, key, TROUPE_VALUE_MESSAGE), .form = TROUPE_FORM_OPTIONAL,
     .type.message = &type_layout},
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
    {LIST(2, layout, fields, MESSAGE), .type.message = &field_layout,
     .len_max = TROUPE_LAYOUT_FIELDS_MAX},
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

/* ---- the description --------------------------------------------------------------------- */

typedef trp_description_t trp_description_whole_t;
static const trp_description_t description_defaults;
static const troupe_layout_field_t description_fields[] = {
    {PLAIN(1, whole, name, TEXT), NAMED},
    {LIST(2, whole, enums, MESSAGE), .type.message = &choices_layout,
     .len_max = TRP_DESCRIPTION_LEN_MAX},
    {LIST(3, whole, messages, MESSAGE), .type.message = &layout_layout,
     .len_max = TRP_DESCRIPTION_LEN_MAX},
    {LIST(4, whole, services, MESSAGE), .type.message = &service_layout,
     .len_max = TRP_DESCRIPTION_LEN_MAX},
};
const troupe_layout_t trp_description_message = {.name = "troupe.description",
                                                 .fields = description_fields,
                                                 .field_len = TRP_ARRAY_LEN(description_fields),
                                                 .defaults = &description_defaults,
                                                 .size = sizeof(trp_description_t),
                                                 .size_max = TRP_DESCRIPTION_SIZE_MAX};
