/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/print_idl.h"

#include <inttypes.h>
#include <string.h>

#include <troupe/type.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/number.h"
#include "base/view.h"
#include "contract/float_text.h"

constexpr uint32_t IDL_KIB = 1024;
constexpr uint32_t IDL_MIB = 1024u * IDL_KIB;
constexpr uint32_t IDL_S = 1000;
constexpr uint32_t IDL_MIN = 60u * IDL_S;

typedef struct source {
    const trp_description_t *description;
    troupe_text_t contract; /* The contract being printed. */
    trp_buf_t *out;
    troupe_err_t error; /* The first error. */
} idl_t;

/* ---- words ----------------------------------------------------------------------------------- */

static void put_text(idl_t *source, troupe_text_t text)
{
    if (source->error == TROUPE_OK) {
        source->error = trp_buf_append(source->out, text.data, text.size);
    }
}

static void put(idl_t *source, const char *text)
{
    put_text(source, troupe_text_from(text));
}

static void put_number(idl_t *source, const char *before, uint64_t number, const char *after)
{
    if (source->error == TROUPE_OK) {
        source->error = trp_buf_append_format(source->out, "%s%" PRIu64 "%s", before, number, after);
    }
}

/* Returns "bank" for "bank.account". */
static troupe_text_t contract_of(troupe_text_t name)
{
    troupe_text_t contract = {.data = name.data, .size = 0};
    if (name.size == 0) {
        return contract;
    }

    const char *dot = memchr(name.data, '.', name.size);
    if (dot != nullptr) {
        contract.size = (size_t)(dot - name.data);
    }
    return contract;
}

static bool is_own(const idl_t *source, troupe_text_t name)
{
    return troupe_text_equal(contract_of(name), source->contract);
}

/* The current contract's own names are printed without their prefix. */
static void put_name(idl_t *source, troupe_text_t name)
{
    if (is_own(source, name)) {
        size_t skipped = source->contract.size + 1;
        name = (troupe_text_t){.data = name.data + skipped, .size = name.size - skipped};
    }
    put_text(source, name);
}

static void put_size(idl_t *source, uint32_t size)
{
    if (size % IDL_MIB == 0) {
        put_number(source, "(", size / IDL_MIB, "MiB)");
    } else if (size % IDL_KIB == 0) {
        put_number(source, "(", size / IDL_KIB, "KiB)");
    } else {
        put_number(source, "(", size, ")");
    }
}

static void put_reserved(idl_t *source, const uint16_t *numbers, uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        const char *before = i == 0 ? "    reserved " : ", ";
        const char *after = i + 1 == len ? ";\n" : "";
        put_number(source, before, numbers[i], after);
    }
}

/* ---- fields ---------------------------------------------------------------------------------- */

static void put_type(idl_t *source, const trp_description_type_t *type)
{
    static const char *const names[] = {"",    "bool", "u8",  "u16", "u32",  "u64",   "i8", "i16",
                                        "i32", "i64",  "f32", "f64", "text", "bytes", "ref"};
    if ((size_t)type->kind < TRP_ARRAY_LEN(names)) {
        put(source, names[type->kind]);
    } else {
        put_name(source, type->name);
    }

    if (type->has_size_max) {
        put_size(source, type->size_max);
    }
}

static void put_form(idl_t *source, const trp_description_field_t *field)
{
    bool is_map = field->form == TROUPE_FORM_MAP && field->key != nullptr;
    bool is_many = is_map || field->form == TROUPE_FORM_LIST;
    if (is_map) {
        put(source, "{");
        put_type(source, field->key);
        put(source, ": ");
    } else if (is_many) {
        put(source, "[");
    }

    put_type(source, &field->type);
    if (is_many) {
        put(source, is_map ? "}" : "]");
    }
    if (is_many && field->has_len_max) {
        put_number(source, "(", field->len_max, ")");
    }

    if (field->form == TROUPE_FORM_OPTIONAL) {
        put(source, "?");
    }
}

static void put_string(idl_t *source, troupe_text_t text)
{
    static const char bytes[] = "\"\\\n\r\t";
    static const char letters[] = "\"\\nrt";
    put(source, "\"");

    for (size_t i = 0; i < text.size; i++) {
        const char *special = strchr(bytes, text.data[i]);
        if (special != nullptr && text.data[i] != '\0') {
            put(source, "\\");
            put_text(source, (troupe_text_t){.data = letters + (special - bytes), .size = 1});
        } else {
            put_text(source, (troupe_text_t){.data = text.data + i, .size = 1});
        }
    }

    put(source, "\"");
}

/* Prints the name of an enum's value. */
static void put_choice(idl_t *source, troupe_text_t name, uint64_t number)
{
    const trp_description_t *description = source->description;
    for (uint32_t i = 0; i < description->enums_len; i++) {
        const trp_description_choices_t *choices = &description->enums[i];
        for (uint32_t j = 0; troupe_text_equal(choices->name, name) && j < choices->choices_len; j++) {
            if (choices->choices[j].number == number) {
                put_text(source, choices->choices[j].name);
                return;
            }
        }
    }
}

static void put_default(idl_t *source, const trp_description_field_t *field)
{
    const bool has_number = field->has_unsigned_value || field->has_signed_value || field->has_real;
    if (!has_number && !field->has_text) {
        return;
    }

    put(source, " = ");
    if (field->has_text) {
        put_string(source, field->text);
    } else if (field->has_real) {
        char real[TRP_FLOAT_TEXT_SIZE];
        (void)trp_float_text_format(field->real, field->type.kind == TROUPE_VALUE_F32, real);
        put(source, real);
    } else if (field->has_signed_value && source->error == TROUPE_OK) {
        source->error = trp_buf_append_format(source->out, "%" PRId64, field->signed_value);
    } else if (field->has_unsigned_value && field->type.kind == TROUPE_VALUE_BOOL) {
        put(source, field->unsigned_value != 0 ? "true" : "false");
    } else if (field->has_unsigned_value && field->type.kind == TROUPE_VALUE_ENUM) {
        put_choice(source, field->type.name, field->unsigned_value);
    } else if (field->has_unsigned_value) {
        put_number(source, "", field->unsigned_value, "");
    }
}

/* ---- declarations ---------------------------------------------------------------------------- */

static void write_enum(idl_t *source, const trp_description_choices_t *choices)
{
    put(source, "\nenum ");
    put_name(source, choices->name);
    put(source, " {\n");

    for (uint32_t i = 0; i < choices->choices_len; i++) {
        put_number(source, "    ", choices->choices[i].number, " ");
        put_text(source, choices->choices[i].name);
        put(source, ";\n");
    }

    put_reserved(source, choices->reserved, choices->reserved_len);
    put(source, "}\n");
}

static void write_message(idl_t *source, const trp_description_layout_t *layout)
{
    if (layout->has_error) {
        put(source, "\nerror ");
        put_number(source, "", layout->error, " ");
    } else {
        put(source, "\nmessage ");
    }

    put_name(source, layout->name);
    if (layout->has_size_max && layout->size_max != TROUPE_BODY_SIZE_MAX) {
        put_size(source, layout->size_max);
    }

    if (layout->fields_len == 0 && layout->reserved_len == 0) {
        put(source, " {}\n");
        return;
    }

    put(source, " {\n");
    for (uint32_t i = 0; i < layout->fields_len; i++) {
        const trp_description_field_t *field = &layout->fields[i];
        put_number(source, "    ", field->number, " ");
        put_text(source, field->name);
        put(source, ": ");
        put_form(source, field);
        put_default(source, field);
        put(source, ";\n");
    }

    put_reserved(source, layout->reserved, layout->reserved_len);
    put(source, "}\n");
}

static void put_deadline(idl_t *source, uint32_t ms)
{
    if (ms % IDL_MIN == 0) {
        put_number(source, " deadline ", ms / IDL_MIN, "min");
    } else if (ms % IDL_S == 0) {
        put_number(source, " deadline ", ms / IDL_S, "s");
    } else {
        put_number(source, " deadline ", ms, "ms");
    }
}

static void write_method(idl_t *source, const trp_description_method_t *method)
{
    put_number(source, "    ", method->number, method->oneway ? " oneway " : " ");
    put_text(source, method->name);
    put(source, "(");
    if (method->has_request) {
        put_name(source, method->request);
    }
    put(source, ")");

    if (method->has_reply) {
        put(source, method->stream ? " -> stream " : " -> ");
        put_name(source, method->reply);
    }

    for (uint32_t i = 0; i < method->errors_len; i++) {
        put(source, i == 0 ? " raises " : ", ");
        put_name(source, method->errors[i]);
    }

    if (method->has_deadline_ms) {
        put_deadline(source, method->deadline_ms);
    }

    if (method->idempotent) {
        put(source, " idempotent");
    }
    if (method->has_permission) {
        put(source, " permit ");
        put_string(source, method->permission);
    }

    put(source, ";\n");
}

static void write_service(idl_t *source, const trp_description_service_t *service)
{
    put(source, "\nservice ");
    put_name(source, service->name);
    put(source, " {\n");

    for (uint32_t i = 0; i < service->methods_len; i++) {
        write_method(source, &service->methods[i]);
    }

    put_reserved(source, service->reserved, service->reserved_len);
    put(source, "}\n");
}

/* ---- contracts ------------------------------------------------------------------------------- */

/* Below 0: `a` comes first. */
static int text_order(troupe_text_t a, troupe_text_t b)
{
    return trp_view_compare(trp_view_make(a.data, a.size), trp_view_make(b.data, b.size));
}

static troupe_text_t declaration_name(const trp_description_t *description, uint32_t i)
{
    if (i < description->enums_len) {
        return description->enums[i].name;
    }
    return description->messages[i - description->enums_len].name;
}

/* The next contract after `last`, by name, that has declarations in the description; empty at the end. */
static troupe_text_t contract_next(const trp_description_t *description, troupe_text_t last)
{
    troupe_text_t next = {.data = nullptr, .size = 0};
    uint32_t len = description->enums_len + description->messages_len;
    for (uint32_t i = 0; i < len; i++) {
        troupe_text_t contract = contract_of(declaration_name(description, i));
        if (text_order(contract, last) > 0 && (next.size == 0 || text_order(contract, next) < 0)) {
            next = contract;
        }
    }

    return next;
}

static void write_imports(idl_t *source)
{
    troupe_text_t contract = contract_next(source->description, (troupe_text_t){.data = nullptr, .size = 0});
    bool is_first = true;
    for (; contract.size > 0; contract = contract_next(source->description, contract)) {
        if (!troupe_text_equal(contract, source->contract)) {
            put(source, is_first ? "\nimport \"" : "import \"");
            put_text(source, contract);
            put(source, ".troupe\";\n");
            is_first = false;
        }
    }
}

/* Every declaration carries its contract's revision, so the first one suffices. */
static uint16_t contract_revision(const idl_t *source)
{
    const trp_description_t *description = source->description;
    for (uint32_t i = 0; i < description->services_len; i++) {
        if (is_own(source, description->services[i].name)) {
            return description->services[i].revision;
        }
    }

    for (uint32_t i = 0; i < description->messages_len; i++) {
        if (is_own(source, description->messages[i].name)) {
            return description->messages[i].revision;
        }
    }

    for (uint32_t i = 0; i < description->enums_len; i++) {
        if (is_own(source, description->enums[i].name)) {
            return description->enums[i].revision;
        }
    }
    return 0;
}

static void write_contract(idl_t *source, troupe_text_t contract)
{
    const trp_description_t *description = source->description;
    source->contract = contract;
    put(source, "contract ");
    put_text(source, contract);
    const uint16_t revision = contract_revision(source);
    if (revision > 0) {
        put_number(source, " revision ", revision, "");
    }
    put(source, ";\n");

    if (troupe_text_equal(contract, description->name)) {
        write_imports(source);
    }

    for (uint32_t i = 0; i < description->enums_len; i++) {
        if (is_own(source, description->enums[i].name)) {
            write_enum(source, &description->enums[i]);
        }
    }

    for (uint32_t i = 0; i < description->messages_len; i++) {
        if (is_own(source, description->messages[i].name)) {
            write_message(source, &description->messages[i]);
        }
    }

    for (uint32_t i = 0; i < description->services_len; i++) {
        if (is_own(source, description->services[i].name)) {
            write_service(source, &description->services[i]);
        }
    }
}

troupe_err_t trp_description_write(const trp_description_t *description, trp_buf_t *out)
{
    TRP_ASSERT(description != nullptr);
    TRP_ASSERT(out != nullptr);

    idl_t source = {.description = description, .out = out, .error = TROUPE_OK};
    write_contract(&source, description->name);

    troupe_text_t contract = contract_next(description, (troupe_text_t){.data = nullptr, .size = 0});
    for (; contract.size > 0; contract = contract_next(description, contract)) {
        if (!troupe_text_equal(contract, description->name)) {
            put(&source, "\n");
            write_contract(&source, contract);
        }
    }

    return source.error;
}
