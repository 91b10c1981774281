/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Builds tables that work like generated ones from a description, which may come from a peer. The codec has checked
 * its limits, and this file checks every invariant of the tables.
 *
 * Functions return false or NULL for an invalid description, and the loader's `err` and problem say why. */

#include "contract/load.h"

#include "base/hash.h"
#include "base/hash_table.h"
#include "base/memory.h"
#include "base/number.h"
#include "contract/description.h"
#include "contract/error_path.h"
#include "contract/value.h"

/* ---- memory, names and numbers --------------------------------------------------------------- */

typedef enum loader_state { LOADER_NEW = 0, LOADER_IN_PROGRESS, LOADER_DONE } loader_state_t;

typedef struct loader {
    troupe_memory_t *memory; /* The arena for the tables. */
    const trp_description_t *from;
    troupe_layout_enum_t *enums; /* In the description's order. */
    troupe_layout_t *messages;
    troupe_layout_field_t **fields; /* Each message's fields, writable. */
    loader_state_t *states;         /* One per message. */
    uint32_t depth;                 /* Messages in progress. */
    troupe_err_t err;
    troupe_problem_t *problem;
} loader_t;

/* Allocates zeroed memory. */
static void *load_take(loader_t *loader, size_t len, size_t size)
{
    void *data = nullptr;
    troupe_err_t err = troupe_memory_take(loader->memory, len * size, &data);
    if (err != TROUPE_OK) {
        loader->err = err;
        (void)trp_problem_set(loader->problem, "no memory for %zu bytes", len * size);
        return nullptr;
    }

    memset(data, 0, len * size);
    return data;
}

/* A zero-terminated copy. */
static const char *load_text(loader_t *loader, troupe_text_t text)
{
    char *copy = load_take(loader, text.size + 1, 1);
    if (copy != nullptr && text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    return copy;
}

/* Copies a name. It may appear in logs, C and JSON, so only letters, digits, underscores and dots are allowed. */
static const char *load_name(loader_t *loader, troupe_text_t name)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.";
    const char *copy = load_text(loader, name);
    if (copy != nullptr && (name.size == 0 || strspn(copy, allowed) != name.size)) {
        (void)trp_problem_set(loader->problem, "a name that is none");
        return nullptr;
    }
    return copy;
}

static bool load_is_named(const void *slot, const void *name)
{
    return strcmp(*(const char *const *)slot, name) == 0;
}

/* Checks that `len` structs of `size` bytes have distinct names at offset `name_at`, as JSON requires. The hash seed
 * is an address, so a peer cannot choose names that collide. */
static bool load_unique(loader_t *loader, const void *items, uint32_t len, size_t size, size_t name_at)
{
    static const trp_hash_kind_t kind = {
        .slot_size = sizeof(char *), .tag_size = sizeof(char *), .hash = nullptr, .is_dense = false};

    const size_t slot_len = trp_hash_table_slots_for(&kind, len);
    const trp_hash_table_t names = {
        .slots = load_take(loader, slot_len, kind.slot_size), .mask = slot_len - 1, .len = 0};
    for (uint32_t i = 0; i < len && names.slots != nullptr; i++) {
        const char *name = trp_value_pointer((const char *)items + i * size + name_at);
        uint64_t hash = trp_hash_bytes(name, strlen(name), (uintptr_t)names.slots);
        const char **slot = trp_hash_table_probe(&names, &kind, hash, load_is_named, name);
        if (*slot != nullptr) {
            return trp_problem_set(loader->problem, "two are called %s", name);
        }
        *slot = name;
    }

    return names.slots != nullptr;
}

/* Checks that `number` exceeds `*last`, and updates `*last`. */
static bool load_ascends(const loader_t *loader, uint32_t number, uint32_t *last)
{
    if (number <= *last) {
        return trp_problem_set(loader->problem, "number %" PRIu32 " behind %" PRIu32, number, *last);
    }
    *last = number;
    return true;
}

static bool load_reserved(loader_t *loader, const uint16_t *from, uint32_t len, const uint16_t **ret_reserved,
                          uint32_t *ret_len)
{
    uint16_t *reserved = load_take(loader, len, sizeof(*reserved));
    uint32_t last = 0;
    for (uint32_t i = 0; i < len && reserved != nullptr; i++) {
        reserved[i] = from[i];
        if (!load_ascends(loader, from[i], &last)) {
            return false;
        }
    }

    *ret_reserved = reserved;
    *ret_len = len;
    return reserved != nullptr;
}

static int load_compare(troupe_text_t text, const char *name)
{
    size_t size = strlen(name);
    const int order = memcmp(text.data, name, trp_min(text.size, size));
    if (order != 0 || text.size == size) {
        return order;
    }
    return text.size < size ? -1 : 1;
}

/* Binary search in an array of structs that begin with their name. UINT32_MAX: not found. */
static uint32_t load_find(const void *items, uint32_t len, size_t size, troupe_text_t name)
{
    uint32_t low = 0;
    uint32_t high = len;
    while (low < high && name.size > 0) {
        uint32_t middle = low + (high - low) / 2;
        int order = load_compare(name, trp_value_pointer((const char *)items + middle * size));
        if (order == 0) {
            return middle;
        }
        if (order > 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    return UINT32_MAX;
}

/* The message of that name; NULL: there is none. */
static const troupe_layout_t *load_find_message(const loader_t *loader, troupe_text_t name)
{
    uint32_t index = load_find(loader->messages, loader->from->messages_len, sizeof(*loader->messages), name);
    return index != UINT32_MAX ? &loader->messages[index] : nullptr;
}

static const troupe_layout_enum_t *load_find_enum(const loader_t *loader, troupe_text_t name)
{
    uint32_t index = load_find(loader->enums, loader->from->enums_len, sizeof(*loader->enums), name);
    return index != UINT32_MAX ? &loader->enums[index] : nullptr;
}

/* ---- layouts --------------------------------------------------------------------------------- */

/* A loaded struct has the same members as a generated one, each aligned to LOAD_ALIGN. A message nested by value is
 * laid out before its parent, so reaching one that is in progress means that it contains itself. */

constexpr uint32_t LOAD_ALIGN = 8;
/* Nesting by value could make a struct grow exponentially. */
constexpr size_t LOAD_STRUCT_SIZE_MAX = 64u * 1024u;

static uint32_t load_align(uint32_t size)
{
    return (size + LOAD_ALIGN - 1) / LOAD_ALIGN * LOAD_ALIGN;
}

/* ---- types ----------------------------------------------------------------------------------- */

static bool load_message(loader_t *loader, uint32_t index);

static bool load_type(loader_t *loader, const trp_description_type_t *from, troupe_layout_type_t *to)
{
    bool is_message = from->kind == TROUPE_VALUE_MESSAGE;
    *to = (troupe_layout_type_t){.value = from->kind, .size_max = from->size_max};
    if (from->kind == 0) {
        return trp_problem_set(loader->problem, "a kind of value that only newer versions know");
    }
    if (!is_message && from->kind != TROUPE_VALUE_ENUM) {
        return true;
    }

    if (is_message) {
        to->message = load_find_message(loader, from->name);
    } else {
        to->choices = load_find_enum(loader, from->name);
    }
    if (to->message == nullptr && to->choices == nullptr) {
        return trp_problem_set(loader->problem, "a type that is not described");
    }
    return true;
}

/* The size of a value in a struct. Lays out a message first if necessary. */
static bool load_size(loader_t *loader, const troupe_layout_type_t *type, uint32_t *ret_size)
{
    uint32_t size = trp_value_kinds[type->value].size;
    if (type->value == TROUPE_VALUE_MESSAGE) {
        if (!load_message(loader, (uint32_t)(type->message - loader->messages))) {
            return false;
        }
        size = type->message->size;
    }

    *ret_size = load_align(size);
    return true;
}

/* ---- fields ---------------------------------------------------------------------------------- */

/* Appends a member to the struct, and returns its offset. */
static uint32_t load_place(troupe_layout_t *layout, uint32_t size)
{
    uint32_t offset = layout->size;
    layout->size += size;
    return offset;
}

static bool load_key(loader_t *loader, const trp_description_field_t *from, troupe_layout_field_t *to)
{
    troupe_layout_type_t *key = load_take(loader, 1, sizeof(*key));
    to->key = key;
    if (from->key == nullptr) {
        return trp_problem_set(loader->problem, "a map without a key");
    }
    if (key == nullptr || !load_type(loader, from->key, key)) {
        return false;
    }

    const bool is_integer = trp_value_is_signed(key->value) || trp_value_is_unsigned(key->value);
    if (!is_integer && key->value != TROUPE_VALUE_TEXT && key->value != TROUPE_VALUE_ENUM) {
        return trp_problem_set(loader->problem, "a key of the kind %s", trp_value_kinds[key->value].name);
    }
    return true;
}

/* Assigns the field's offsets. The target of a pointer is laid out later, because it may be this message. */
static bool load_offsets(loader_t *loader, troupe_layout_t *layout, troupe_layout_field_t *field)
{
    uint32_t size = 0;
    bool is_pointer = field->form != TROUPE_FORM_PLAIN &&
                      (field->form != TROUPE_FORM_OPTIONAL || field->type.value == TROUPE_VALUE_MESSAGE);
    if (is_pointer) {
        size = LOAD_ALIGN;
    } else if (!load_size(loader, &field->type, &size)) {
        return false;
    }

    field->offset = load_place(layout, size);
    field->side_offset = 0;
    if (field->form != TROUPE_FORM_PLAIN) {
        field->side_offset = load_place(layout, LOAD_ALIGN);
    }

    if (layout->size > LOAD_STRUCT_SIZE_MAX) {
        return trp_problem_set(loader->problem, "too large a message");
    }
    return true;
}

static bool load_field(loader_t *loader, const trp_description_field_t *from, troupe_layout_t *layout,
                       troupe_layout_field_t *to)
{
    to->number = from->number;
    to->form = (uint8_t)from->form;
    to->len_max = from->len_max;
    const bool has_number = from->has_unsigned_value || from->has_signed_value || from->has_real;
    to->has_default = from->form == TROUPE_FORM_PLAIN && (has_number || from->has_text);

    if (from->form == 0) {
        return trp_problem_set(loader->problem, "a form that only newer versions know");
    }
    if (!load_type(loader, &from->type, &to->type)) {
        return false;
    }
    if (from->form == TROUPE_FORM_MAP && !load_key(loader, from, to)) {
        return false;
    }
    return load_offsets(loader, layout, to);
}

/* ---- defaults -------------------------------------------------------------------------------- */

static bool load_default_fits(const trp_description_field_t *from, const troupe_layout_type_t *type)
{
    const trp_value_kind_t *kind = &trp_value_kinds[type->value];
    if (trp_value_is_signed(type->value)) {
        return from->has_signed_value && from->signed_value >= kind->min && from->signed_value <= (int64_t)kind->max;
    }
    if (!from->has_unsigned_value || from->unsigned_value > kind->max) {
        return false;
    }
    return type->value != TROUPE_VALUE_ENUM || trp_enum_find(type->choices, from->unsigned_value) != nullptr;
}

static bool load_default_integer(const loader_t *loader, const trp_description_field_t *from,
                                 const troupe_layout_field_t *field, char *at)
{
    if (!load_default_fits(from, &field->type)) {
        return trp_problem_set(loader->problem, "a default that does not fit");
    }

    const bool is_signed = trp_value_is_signed(field->type.value);
    const uint64_t number = is_signed ? (uint64_t)from->signed_value : from->unsigned_value;
    trp_value_set_integer(field->type.value, at, number);
    return true;
}

static bool load_default(loader_t *loader, const trp_description_field_t *from, const troupe_layout_field_t *field,
                         char *at)
{
    float narrow = (float)from->real;
    troupe_text_t text = from->text;
    switch (field->type.value) {
    case TROUPE_VALUE_TEXT:
        text.data = load_text(loader, text);
        memcpy(at, &text, sizeof(text));
        return text.data != nullptr;
    case TROUPE_VALUE_F32:
        memcpy(at, &narrow, sizeof(narrow));
        return true;
    case TROUPE_VALUE_F64:
        memcpy(at, &from->real, sizeof(from->real));
        return true;
    case TROUPE_VALUE_BYTES:
    case TROUPE_VALUE_REF:
    case TROUPE_VALUE_MESSAGE:
        return trp_problem_set(loader->problem, "a default that can't be");
    default:
        return load_default_integer(loader, from, field, at);
    }
}

static bool load_defaults(loader_t *loader, const trp_description_layout_t *from, troupe_layout_t *to)
{
    char *defaults = load_take(loader, 1, to->size);
    to->defaults = defaults;

    for (uint32_t i = 0; i < to->field_len && defaults != nullptr; i++) {
        const troupe_layout_field_t *field = &to->fields[i];
        char *at = defaults + field->offset;
        if (field->has_default && !load_default(loader, &from->fields[i], field, at)) {
            trp_problem_in(loader->problem, field->name);
            return false;
        }
        if (field->form == TROUPE_FORM_PLAIN && field->type.message != nullptr) {
            memcpy(at, field->type.message->defaults, field->type.message->size);
        }
    }

    return defaults != nullptr;
}

/* ---- messages -------------------------------------------------------------------------------- */

static bool load_fields(loader_t *loader, const trp_description_layout_t *from, troupe_layout_t *to)
{
    troupe_layout_field_t *fields = load_take(loader, from->fields_len, sizeof(*fields));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->fields_len && fields != nullptr; i++) {
        fields[i].name = load_name(loader, from->fields[i].name);
        if (fields[i].name == nullptr || !load_ascends(loader, from->fields[i].number, &last)) {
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
    if (from->fields_len == 0) {
        to->size += LOAD_ALIGN;
    }
    return fields != nullptr &&
           load_unique(loader, fields, from->fields_len, sizeof(*fields), offsetof(troupe_layout_field_t, name)) &&
           load_defaults(loader, from, to);
}

static bool load_message(loader_t *loader, uint32_t index)
{
    const trp_description_layout_t *from = &loader->from->messages[index];
    troupe_layout_t *to = &loader->messages[index];
    if (loader->states[index] == LOADER_DONE) {
        return true;
    }
    if (loader->states[index] == LOADER_IN_PROGRESS || loader->depth == TROUPE_LAYOUT_DEPTH_MAX) {
        return trp_problem_set(loader->problem, "a message that holds itself, or too many levels");
    }

    loader->states[index] = LOADER_IN_PROGRESS;
    loader->depth += 1;
    to->size_max = from->size_max;
    to->error_number = from->error;
    to->revision = from->revision;

    if (!load_fields(loader, from, to) ||
        !load_reserved(loader, from->reserved, from->reserved_len, &to->reserved, &to->reserved_len)) {
        trp_problem_in(loader->problem, to->name);
        return false;
    }

    loader->depth -= 1;
    loader->states[index] = LOADER_DONE;
    return true;
}

/* Sets the element sizes, once all messages are laid out. */
static void load_elements(troupe_layout_field_t *fields, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        troupe_layout_field_t *field = &fields[i];
        const troupe_layout_type_t *type = &field->type;
        uint32_t size = type->message != nullptr ? type->message->size : trp_value_kinds[type->value].size;
        if (field->form == TROUPE_FORM_MAP) {
            uint32_t key = trp_value_kinds[field->key->value].size;
            field->value_offset = load_align(key);
        }

        if (field->form == TROUPE_FORM_LIST || field->form == TROUPE_FORM_MAP) {
            field->element_size = field->value_offset + load_align(size);
        }
    }
}

/* Lays out all messages. Their names must be set. */
static bool load_layouts(loader_t *loader)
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

/* ---- contracts ------------------------------------------------------------------------------- */

/* The limit for the tables, and for the unpacked description. */
constexpr uint32_t LOAD_MEMORY_MAX = 64u * 1024u * 1024u;

typedef struct load_contract {
    troupe_contract_t contract;
    troupe_memory_t memory; /* Holds the tables. */
} load_contract_t;

/* ---- enums ----------------------------------------------------------------------------------- */

static bool load_enum(loader_t *loader, const trp_description_choices_t *from, troupe_layout_enum_t *to)
{
    troupe_layout_choice_t *choices = load_take(loader, from->choices_len, sizeof(*choices));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->choices_len && choices != nullptr; i++) {
        choices[i].number = from->choices[i].number;
        choices[i].name = load_name(loader, from->choices[i].name);
        if (choices[i].name == nullptr || !load_ascends(loader, choices[i].number, &last)) {
            return false;
        }
    }

    to->choices = choices;
    to->choice_len = from->choices_len;
    to->revision = from->revision;
    return choices != nullptr &&
           load_unique(loader, choices, from->choices_len, sizeof(*choices), offsetof(troupe_layout_choice_t, name)) &&
           load_reserved(loader, from->reserved, from->reserved_len, &to->reserved, &to->reserved_len);
}

/* Copies an array's names and checks their order. This comes first, so that items can refer to one another. */
static bool load_names(loader_t *loader, const void *from, size_t from_size, uint32_t len, void *to, size_t to_size)
{
    const char *last = "";
    for (uint32_t i = 0; i < len; i++) {
        const char *name = load_name(loader, trp_value_text((const char *)from + (size_t)i * from_size));
        if (name == nullptr) {
            return false;
        }
        if (strcmp(last, name) >= 0) {
            return trp_problem_set(loader->problem, "%s behind %s", name, last);
        }
        memcpy((char *)to + (size_t)i * to_size, &name, sizeof(name));
        last = name;
    }

    return true;
}

static bool load_enums(loader_t *loader)
{
    uint32_t len = loader->from->enums_len;
    loader->enums = load_take(loader, len, sizeof(*loader->enums));
    if (loader->enums == nullptr || !load_names(loader, loader->from->enums, sizeof(*loader->from->enums), len,
                                                loader->enums, sizeof(*loader->enums))) {
        return false;
    }

    for (uint32_t i = 0; i < len; i++) {
        if (!load_enum(loader, &loader->from->enums[i], &loader->enums[i])) {
            trp_problem_in(loader->problem, loader->enums[i].name);
            return false;
        }
    }
    return true;
}

/* ---- a contract's messages ------------------------------------------------------------------- */

static bool load_messages(loader_t *loader, troupe_contract_t *contract)
{
    uint32_t len = loader->from->messages_len;
    const troupe_layout_t **messages = load_take(loader, len, sizeof(*messages));
    loader->messages = load_take(loader, len, sizeof(*loader->messages));
    loader->states = load_take(loader, len, sizeof(*loader->states));
    loader->fields = load_take(loader, len, sizeof(*loader->fields));
    if (messages == nullptr || loader->messages == nullptr) {
        return false;
    }
    if (loader->states == nullptr || loader->fields == nullptr) {
        return false;
    }
    if (!load_names(loader, loader->from->messages, sizeof(*loader->from->messages), len, loader->messages,
                    sizeof(*loader->messages))) {
        return false;
    }

    for (uint32_t i = 0; i < len; i++) {
        messages[i] = &loader->messages[i];
    }

    contract->messages = messages;
    contract->message_len = len;
    return load_layouts(loader);
}

/* ---- services -------------------------------------------------------------------------------- */

/* Resolves a method's message by name. Sets NULL if `has_name` is false. */
static bool load_named(loader_t *loader, bool has_name, troupe_text_t name, const troupe_layout_t **ret_message)
{
    *ret_message = nullptr;
    if (!has_name) {
        return true;
    }

    *ret_message = load_find_message(loader, name);
    if (*ret_message == nullptr) {
        return trp_problem_set(loader->problem, "a message that is not described");
    }
    return true;
}

static bool load_errors(loader_t *loader, const trp_description_method_t *from, troupe_method_t *to)
{
    const troupe_layout_t **errors = load_take(loader, from->errors_len, sizeof(*errors));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->errors_len && errors != nullptr; i++) {
        if (!load_named(loader, true, from->errors[i], &errors[i]) ||
            !load_ascends(loader, errors[i]->error_number, &last)) {
            return false;
        }
    }

    to->errors = errors;
    to->error_len = from->errors_len;
    return errors != nullptr;
}

static bool load_method(loader_t *loader, const trp_description_method_t *from, troupe_method_t *to)
{
    to->number = from->number;
    to->name = load_name(loader, from->name);
    to->deadline_ms = from->deadline_ms;

    to->flags = 0;
    if (from->oneway) {
        to->flags |= TROUPE_METHOD_ONEWAY;
    }
    if (from->idempotent) {
        to->flags |= TROUPE_METHOD_IDEMPOTENT;
    }
    if (from->stream) {
        to->flags |= TROUPE_METHOD_STREAM;
    }

    to->permission = nullptr;
    if (from->has_permission) {
        to->permission = load_text(loader, from->permission);
    }
    if (to->name == nullptr || (from->has_permission && to->permission == nullptr)) {
        return false;
    }

    return load_named(loader, from->has_request, from->request, &to->request) &&
           load_named(loader, from->has_reply, from->reply, &to->reply) && load_errors(loader, from, to);
}

static bool load_service(loader_t *loader, const trp_description_service_t *from, troupe_service_t *to)
{
    troupe_method_t *methods = load_take(loader, from->methods_len, sizeof(*methods));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->methods_len && methods != nullptr; i++) {
        if (!load_method(loader, &from->methods[i], &methods[i]) || !load_ascends(loader, methods[i].number, &last)) {
            return false;
        }
    }

    to->methods = methods;
    to->method_len = from->methods_len;
    to->revision = from->revision;
    return methods != nullptr &&
           load_unique(loader, methods, from->methods_len, sizeof(*methods), offsetof(troupe_method_t, name)) &&
           load_reserved(loader, from->reserved, from->reserved_len, &to->reserved, &to->reserved_len);
}

static bool load_services(loader_t *loader, troupe_contract_t *contract)
{
    const trp_description_t *from = loader->from;
    troupe_service_t *services = load_take(loader, from->services_len, sizeof(*services));
    const troupe_service_t **pointers = load_take(loader, from->services_len, sizeof(*pointers));
    if (services == nullptr || pointers == nullptr ||
        !load_names(loader, from->services, sizeof(*from->services), from->services_len, services, sizeof(*services))) {
        return false;
    }

    for (uint32_t i = 0; i < from->services_len; i++) {
        pointers[i] = &services[i];
        if (!load_service(loader, &from->services[i], &services[i])) {
            trp_problem_in(loader->problem, services[i].name);
            return false;
        }
    }

    contract->services = pointers;
    contract->service_len = from->services_len;
    return true;
}

/* ---- loading --------------------------------------------------------------------------------- */

static bool load_tables(loader_t *loader, troupe_contract_t *contract)
{
    contract->name = load_name(loader, loader->from->name);
    if (contract->name == nullptr) {
        return false;
    }
    return load_enums(loader) && load_messages(loader, contract) && load_services(loader, contract);
}

/* Unpacks the description into a temporary arena, and builds the tables. */
static troupe_err_t load_from(const void *description, size_t size, load_contract_t *loaded, troupe_problem_t *problem)
{
    trp_description_t from;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(nullptr, 0, loaded->memory.size_max);
    troupe_err_t err = troupe_layout_unpack(&trp_description_message, description, size, &memory, &from, problem);
    if (err == TROUPE_OK) {
        loader_t loader = {.memory = &loaded->memory, .from = &from, .err = TROUPE_EBODY, .problem = problem};
        if (!load_tables(&loader, &loaded->contract)) {
            err = loader.err;
        }
        trp_problem_end(problem);
    }

    troupe_memory_free(&memory);
    return err;
}

troupe_err_t trp_contract_load(trp_view_t description, size_t memory_max, troupe_contract_t **ret_contract,
                               troupe_problem_t *problem)
{
    load_contract_t *loaded = trp_calloc(1, sizeof(*loaded));
    if (loaded == nullptr) {
        return TROUPE_ENOMEM;
    }

    loaded->memory = (troupe_memory_t)TROUPE_MEMORY_INIT(nullptr, 0, memory_max);
    troupe_contract_t *contract = &loaded->contract;

    troupe_err_t err = load_from(description.data, description.size, loaded, problem);
    if (err != TROUPE_OK) {
        troupe_contract_destroy(&contract);
        return err;
    }

    *ret_contract = contract;
    return TROUPE_OK;
}

/* ---- hashes ---------------------------------------------------------------------------------- */

/* Each message is described with all that it leads to, so the work can grow with the square of the input. */
constexpr size_t LOAD_DESCRIBED_SIZE_MAX = (size_t)16 * 1024 * 1024;
constexpr size_t LOAD_NAME_SIZE = 128;

/* Describes one message or service under the name of the contract that declares it, which may be an imported one. */
static troupe_err_t load_describe(troupe_contract_t part, const char *name, troupe_memory_t *memory,
                                  trp_view_t *ret_description)
{
    char declaring[LOAD_NAME_SIZE] = "";
    const char *dot = strrchr(name, '.');
    if (dot != nullptr && (size_t)(dot - name) < sizeof(declaring)) {
        part.name = memcpy(declaring, name, (size_t)(dot - name));
    }

    void *data = nullptr;
    size_t size = 0;
    troupe_err_t err = troupe_contract_describe(&part, nullptr, 0, &size);
    if (err == TROUPE_OK) {
        err = troupe_memory_take(memory, size, &data);
    }
    if (err == TROUPE_OK) {
        err = troupe_contract_describe(&part, data, size, &size);
    }

    *ret_description = trp_view_make(data, size);
    return err;
}

/* The tables lie in the contract's own arena, so they may be written. Stops at the first error. */
static troupe_err_t load_set_hashes(load_contract_t *loaded)
{
    const troupe_contract_t *all = &loaded->contract;
    trp_view_t text = {0};
    size_t total = 0;
    for (uint32_t i = 0; i < all->service_len && total < LOAD_DESCRIBED_SIZE_MAX; i++) {
        troupe_service_t *service = (troupe_service_t *)(uintptr_t)all->services[i];
        const troupe_contract_t part = {
            .name = all->name, .messages = nullptr, .message_len = 0, .service_len = 1, .services = &all->services[i]};
        TROUPE_TRY(load_describe(part, service->name, &loaded->memory, &text));
        service->description = text.data;
        service->description_size = text.size;
        service->hash = troupe_description_hash(text.data, text.size);
        total += text.size;
    }

    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < all->message_len && total < LOAD_DESCRIBED_SIZE_MAX && err == TROUPE_OK; i++) {
        troupe_layout_t *layout = (troupe_layout_t *)(uintptr_t)all->messages[i];
        const troupe_contract_t part = {
            .name = all->name, .messages = &all->messages[i], .message_len = 1, .service_len = 0, .services = nullptr};
        troupe_memory_t scratch = TROUPE_MEMORY_INIT(nullptr, 0, LOAD_DESCRIBED_SIZE_MAX);
        err = load_describe(part, layout->name, &scratch, &text);
        layout->hash = 0;
        if (err == TROUPE_OK) {
            layout->hash = troupe_description_hash(text.data, text.size);
        }
        total += text.size;
        troupe_memory_free(&scratch);
    }

    return err;
}

troupe_err_t troupe_contract_load(const void *description, size_t size, troupe_contract_t **ret_contract,
                                  troupe_problem_t *problem)
{
    trp_problem_clear(problem);
    if ((description == nullptr && size > 0) || ret_contract == nullptr) {
        return TROUPE_EINVAL;
    }

    troupe_contract_t *contract = nullptr;
    TROUPE_TRY(trp_contract_load(trp_view_make(description, size), LOAD_MEMORY_MAX, &contract, problem));
    if (load_set_hashes((load_contract_t *)contract) == TROUPE_ENOMEM) {
        troupe_contract_destroy(&contract);
        return TROUPE_ENOMEM;
    }

    *ret_contract = contract;
    return TROUPE_OK;
}

void troupe_contract_destroy(troupe_contract_t **contract)
{
    if (contract == nullptr || *contract == nullptr) {
        return;
    }

    load_contract_t *loaded = (load_contract_t *)*contract;
    troupe_memory_free(&loaded->memory);
    trp_free(loaded);
    *contract = nullptr;
}
