/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/unknown.h"

#include "contract/msgpack_read.h"
#include "contract/msgpack_write.h"
#include "contract/value.h"

/* A number and its value. */
typedef struct unknown_field {
    uint64_t number;
    trp_view_t bytes; /* The encoded number and value. */
    trp_view_t value;
} unknown_field_t;

static bool unknown_take_value(trp_view_t *in, trp_view_t *ret_value)
{
    const uint8_t *next = in->size > 0 ? trp_msgpack_skip(in->data, in->data + in->size) : NULL;
    return next != NULL &&
           trp_view_take_view(in, (size_t)(next - in->data), ret_value) == TROUPE_OK;
}

static bool unknown_read_number(trp_view_t value, uint64_t *ret_number)
{
    trp_msgpack_integer_t integer = {0};
    const bool is_number =
        trp_msgpack_read_integer(value.data, value.data + value.size, &integer) != NULL;
    *ret_number = integer.bits;
    return is_number;
}

static bool unknown_take_field(trp_view_t *in, unknown_field_t *ret_field)
{
    const uint8_t *first = in->data;
    trp_view_t number;
    if (!unknown_take_value(in, &number) || !unknown_read_number(number, &ret_field->number) ||
        !unknown_take_value(in, &ret_field->value)) {
        return false;
    }
    ret_field->bytes = trp_view_make(first, number.size + ret_field->value.size);
    return true;
}

/* The bytes after the head of a map or a list; empty for another type. */
static trp_view_t unknown_items(trp_view_t value, bool is_map, uint32_t *ret_len)
{
    const uint8_t *end = value.data + value.size;
    const uint8_t *at =
        (is_map ? trp_msgpack_read_map : trp_msgpack_read_list)(value.data, end, ret_len);
    return at != NULL ? trp_view_make(at, (size_t)(end - at)) : trp_view_make(end, 0);
}

static bool unknown_is_reserved(const uint16_t *reserved, uint32_t len, uint64_t number)
{
    while (len > 0 && reserved[len - 1] != number) {
        len--;
    }
    return len > 0;
}

/* The recursion is as deep as the message, which has unpacked. NOLINTBEGIN(misc-no-recursion) */

static bool unknown_in_value(const troupe_layout_type_t *type, trp_view_t value)
{
    const troupe_layout_enum_t *choices = type->choices;
    uint64_t number = 0;
    if (type->value == TROUPE_VALUE_MESSAGE) {
        return trp_unknown_find(type->message, value, NULL) != TROUPE_OK;
    }
    return type->value == TROUPE_VALUE_ENUM && unknown_read_number(value, &number) && number != 0 &&
           trp_enum_find(choices, (uint32_t)number) == NULL &&
           !unknown_is_reserved(choices->reserved, choices->reserved_len, number);
}

static bool unknown_in_field(const troupe_layout_field_t *field, trp_view_t value)
{
    const bool is_map = field->form == TROUPE_FORM_MAP;
    uint32_t len = 0;
    if (!is_map && field->form != TROUPE_FORM_LIST) {
        return unknown_in_value(&field->type, value);
    }
    trp_view_t items = unknown_items(value, is_map, &len);
    for (size_t i = 0; unknown_take_value(&items, &value); i++) {
        if (unknown_in_value(is_map && i % 2 == 0 ? field->key : &field->type, value)) {
            return true;
        }
    }
    return false;
}

troupe_err_t trp_unknown_find(const troupe_layout_t *layout, trp_view_t message, trp_buf_t *fields)
{
    uint32_t len = 0;
    uint32_t known = 0;
    trp_view_t items = unknown_items(message, true, &len);
    unknown_field_t field;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && unknown_take_field(&items, &field)) {
        while (known < layout->field_len && layout->fields[known].number < field.number) {
            known++;
        }
        if (known < layout->field_len && layout->fields[known].number == field.number) {
            err =
                unknown_in_field(&layout->fields[known], field.value) ? TROUPE_EVERSION : TROUPE_OK;
        } else if (!unknown_is_reserved(layout->reserved, layout->reserved_len, field.number)) {
            err = fields != NULL ? trp_buf_append(fields, field.bytes.data, field.bytes.size)
                                 : TROUPE_EVERSION;
        }
    }
    return err;
}

/* NOLINTEND(misc-no-recursion) */

troupe_err_t trp_unknown_merge(trp_view_t message, trp_view_t fields, trp_buf_t *out)
{
    uint8_t head[2 * sizeof(uint64_t)];
    uint32_t len = 0;
    trp_view_t lists[] = {unknown_items(message, true, &len), fields};
    unknown_field_t next[2];
    while (unknown_take_field(&fields, &next[1])) {
        len++;
    }
    troupe_err_t err = trp_buf_append(out, head, trp_msgpack_map(head, len));
    bool has[] = {unknown_take_field(&lists[0], &next[0]), unknown_take_field(&lists[1], &next[1])};
    for (; err == TROUPE_OK && (has[0] || has[1]); len--) {
        const size_t i = !has[0] || (has[1] && next[1].number < next[0].number);
        err = trp_buf_append(out, next[i].bytes.data, next[i].bytes.size);
        has[i] = unknown_take_field(&lists[i], &next[i]);
    }
    return err == TROUPE_OK && len != 0 ? TROUPE_EBODY : err;
}
