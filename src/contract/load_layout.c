/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages of a description to layouts. Their structs have the members that generated ones have,
 * each at a place that suits all kinds.
 *
 * Messages that are held by value make their holder larger, so they are laid out first; one that is
 * met while it is on its way holds itself. */

#include "contract/loader.h"

#include "contract/error_path.h"
#include "contract/value.h"

#define LOAD_ALIGN 8u
/* Messages by value within messages by value could multiply without end. */
#define LOAD_STRUCT_SIZE_MAX (64u * 1024u)

/* ---- types ----------------------------------------------------------------------------------- */

static bool load_message(trp_loader_t *loader, uint32_t index);

static bool load_type(trp_loader_t *loader, const trp_description_type_t *from,
                      troupe_layout_type_t *to)
{
    bool is_message = from->kind == TROUPE_VALUE_MESSAGE;
    *to = (troupe_layout_type_t){.value = from->kind, .size_max = from->size_max};
    if (from->kind == 0) {
        return trp_problem_say(loader->problem, "a kind of value that only newer versions know");
    }
    if (!is_message && from->kind != TROUPE_VALUE_ENUM) {
        return true;
    }
    to->message = is_message ? trp_loader_message(loader, from->name) : NULL;
    to->choices = is_message ? NULL : trp_loader_enum(loader, from->name);
    return to->message != NULL || to->choices != NULL ||
           trp_problem_say(loader->problem, "a type that is not described");
}

/* Bytes of a value in a struct. A message is laid out first, if it isn't yet. */
static bool load_size(trp_loader_t *loader, const troupe_layout_type_t *type, uint32_t *ret_size)
{
    uint32_t size = trp_value_kinds[type->value].size;
    if (type->value == TROUPE_VALUE_MESSAGE) {
        if (!load_message(loader, (uint32_t)(type->message - loader->messages))) {
            return false;
        }
        size = type->message->size;
    }
    *ret_size = (size + LOAD_ALIGN - 1) / LOAD_ALIGN * LOAD_ALIGN;
    return true;
}

/* ---- fields ---------------------------------------------------------------------------------- */

/* Where a member of that size comes to lie. */
static uint32_t load_place(troupe_layout_t *layout, uint32_t size)
{
    uint32_t offset = layout->size;
    layout->size += size;
    return offset;
}

static bool load_key(trp_loader_t *loader, const trp_description_field_t *from,
                     troupe_layout_field_t *to)
{
    troupe_layout_type_t *key = trp_loader_take(loader, 1, sizeof(*key));
    to->key = key;
    if (from->key == NULL) {
        return trp_problem_say(loader->problem, "a map without a key");
    }
    if (key == NULL || !load_type(loader, from->key, key)) {
        return false;
    }
    return trp_value_is_signed(key->value) || trp_value_is_unsigned(key->value) ||
           key->value == TROUPE_VALUE_TEXT || key->value == TROUPE_VALUE_ENUM ||
           trp_problem_say(loader->problem, "a key of the kind %s",
                           trp_value_kinds[key->value].name);
}

/* Members of the struct. What a field points to is laid out later: it may be the message itself. */
static bool load_offsets(trp_loader_t *loader, troupe_layout_t *layout,
                         troupe_layout_field_t *field)
{
    uint32_t size = 0;
    bool is_pointer =
        field->form != TROUPE_FORM_PLAIN &&
        (field->form != TROUPE_FORM_OPTIONAL || field->type.value == TROUPE_VALUE_MESSAGE);
    if (is_pointer) {
        size = LOAD_ALIGN;
    } else if (!load_size(loader, &field->type, &size)) {
        return false;
    }
    field->offset = load_place(layout, size);
    field->side_offset = field->form != TROUPE_FORM_PLAIN ? load_place(layout, LOAD_ALIGN) : 0;
    return layout->size <= LOAD_STRUCT_SIZE_MAX ||
           trp_problem_say(loader->problem, "too large a message");
}

static bool load_field(trp_loader_t *loader, const trp_description_field_t *from,
                       troupe_layout_t *layout, troupe_layout_field_t *to)
{
    to->number = from->number;
    to->form = (uint8_t)from->form;
    to->len_max = from->len_max;
    to->has_default =
        from->form == TROUPE_FORM_PLAIN &&
        (from->has_unsigned_value || from->has_signed_value || from->has_real || from->has_text);
    if (from->form == 0) {
        return trp_problem_say(loader->problem, "a form that only newer versions know");
    }
    return load_type(loader, &from->type, &to->type) &&
           (from->form != TROUPE_FORM_MAP || load_key(loader, from, to)) &&
           load_offsets(loader, layout, to);
}

/* ---- defaults -------------------------------------------------------------------------------- */

static bool load_default_integer(const trp_loader_t *loader, const trp_description_field_t *from,
                                 const troupe_layout_field_t *field, char *at)
{
    const trp_value_kind_t *kind = &trp_value_kinds[field->type.value];
    bool is_signed = trp_value_is_signed(field->type.value);
    bool fits = is_signed ? from->has_signed_value && from->signed_value >= kind->min &&
                                from->signed_value <= (int64_t)kind->max
                          : from->has_unsigned_value && from->unsigned_value <= kind->max;
    if (field->type.value == TROUPE_VALUE_ENUM) {
        fits = fits && trp_enum_find(field->type.choices, from->unsigned_value) != NULL;
    }
    if (!fits) {
        return trp_problem_say(loader->problem, "a default that does not fit");
    }
    trp_value_set_integer(field->type.value, at,
                          is_signed ? (uint64_t)from->signed_value : from->unsigned_value);
    return true;
}

static bool load_default(trp_loader_t *loader, const trp_description_field_t *from,
                         const troupe_layout_field_t *field, char *at)
{
    float narrow = (float)from->real;
    troupe_text_t text = from->text;
    switch (field->type.value) {
    case TROUPE_VALUE_TEXT:
        text.data = trp_loader_text(loader, text);
        memcpy(at, &text, sizeof(text));
        return text.data != NULL;
    case TROUPE_VALUE_F32:
        memcpy(at, &narrow, sizeof(narrow));
        return true;
    case TROUPE_VALUE_F64:
        memcpy(at, &from->real, sizeof(from->real));
        return true;
    case TROUPE_VALUE_BYTES:
    case TROUPE_VALUE_REF:
    case TROUPE_VALUE_MESSAGE:
        return trp_problem_say(loader->problem, "a default that can't be");
    default:
        return load_default_integer(loader, from, field, at);
    }
}

static bool load_defaults(trp_loader_t *loader, const trp_description_layout_t *from,
                          troupe_layout_t *to)
{
    char *defaults = trp_loader_take(loader, 1, to->size);
    to->defaults = defaults;
    for (uint32_t i = 0; i < to->field_len && defaults != NULL; i++) {
        const troupe_layout_field_t *field = &to->fields[i];
        char *at = defaults + field->offset;
        if (field->has_default && !load_default(loader, &from->fields[i], field, at)) {
            trp_problem_in(loader->problem, field->name);
            return false;
        }
        if (field->form == TROUPE_FORM_PLAIN && field->type.message != NULL) {
            memcpy(at, field->type.message->defaults, field->type.message->size);
        }
    }
    return defaults != NULL;
}

/* ---- messages -------------------------------------------------------------------------------- */

static bool load_fields(trp_loader_t *loader, const trp_description_layout_t *from,
                        troupe_layout_t *to)
{
    troupe_layout_field_t *fields = trp_loader_take(loader, from->fields_len, sizeof(*fields));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->fields_len && fields != NULL; i++) {
        fields[i].name = trp_loader_name(loader, from->fields[i].name);
        if (fields[i].name == NULL || !trp_loader_ascends(loader, from->fields[i].number, &last)) {
            return false;
        }
        if (!load_field(loader, &from->fields[i], to, &fields[i])) {
            trp_problem_in(loader->problem, fields[i].name);
            return false;
        }
    }
    to->fields = fields;
    loader->fields[to - loader->messages] = fields;
    to->field_len = from->fields_len;
    to->size += from->fields_len == 0 ? LOAD_ALIGN : 0;
    return fields != NULL &&
           trp_loader_unique(loader, fields, from->fields_len, sizeof(*fields),
                             offsetof(troupe_layout_field_t, name)) &&
           load_defaults(loader, from, to);
}

static bool load_message(trp_loader_t *loader, uint32_t index)
{
    const trp_description_layout_t *from = &loader->from->messages[index];
    troupe_layout_t *to = &loader->messages[index];
    if (loader->states[index] == TRP_LOADER_DONE) {
        return true;
    }
    if (loader->states[index] == TRP_LOADER_ON_ITS_WAY ||
        loader->depth == TROUPE_LAYOUT_DEPTH_MAX) {
        return trp_problem_say(loader->problem, "a message that holds itself, or too many levels");
    }
    loader->states[index] = TRP_LOADER_ON_ITS_WAY;
    loader->depth += 1;
    to->size_max = from->size_max;
    to->error_number = from->error;
    to->revision = from->revision;
    if (!load_fields(loader, from, to) ||
        !trp_loader_reserved(loader, from->reserved, from->reserved_len, &to->reserved,
                             &to->reserved_len)) {
        trp_problem_in(loader->problem, to->name);
        return false;
    }
    loader->depth -= 1;
    loader->states[index] = TRP_LOADER_DONE;
    return true;
}

/* Sizes of elements, once all messages have theirs. */
static void load_elements(troupe_layout_field_t *fields, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        troupe_layout_field_t *field = &fields[i];
        const troupe_layout_type_t *type = &field->type;
        uint32_t size =
            type->message != NULL ? type->message->size : trp_value_kinds[type->value].size;
        if (field->form == TROUPE_FORM_MAP) {
            uint32_t key = trp_value_kinds[field->key->value].size;
            field->value_offset = (key + LOAD_ALIGN - 1) / LOAD_ALIGN * LOAD_ALIGN;
        }
        if (field->form == TROUPE_FORM_LIST || field->form == TROUPE_FORM_MAP) {
            size = (size + LOAD_ALIGN - 1) / LOAD_ALIGN * LOAD_ALIGN;
            field->element_size = field->value_offset + size;
        }
    }
}

bool trp_loader_layouts(trp_loader_t *loader)
{
    for (uint32_t i = 0; i < loader->from->messages_len; i++) {
        if (!load_message(loader, i)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < loader->from->messages_len; i++) {
        load_elements(loader->fields[i], loader->messages[i].field_len);
    }
    return true;
}
