/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/unknown.h"

#include <string.h>

#include "base/array.h"
#include "base/hash.h"
#include "base/map.h"
#include "base/memory.h"
#include "base/number.h"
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
    const uint8_t *next = in->size > 0 ? trp_msgpack_skip(in->data, in->data + in->size) : nullptr;
    return next != nullptr && trp_view_take_view(in, (size_t)(next - in->data), ret_value) == TROUPE_OK;
}

static bool unknown_read_number(trp_view_t value, uint64_t *ret_number)
{
    trp_msgpack_integer_t integer = {0};
    const bool is_number = trp_msgpack_read_integer(value.data, value.data + value.size, &integer) != nullptr;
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
    if (value.size == 0) {
        return value;
    }

    const uint8_t *end = value.data + value.size;
    const uint8_t *at = (is_map ? trp_msgpack_read_map : trp_msgpack_read_list)(value.data, end, ret_len);
    return at != nullptr ? trp_view_make(at, (size_t)(end - at)) : trp_view_make(end, 0);
}

static bool unknown_is_reserved(const uint16_t *reserved, uint32_t len, uint64_t number)
{
    while (len > 0 && reserved[len - 1] != number) {
        len--;
    }
    return len > 0;
}

/* NULL: the layout has no such field. */
static const troupe_layout_field_t *unknown_look_up(const troupe_layout_t *layout, uint64_t number)
{
    size_t at = 0;
    TRP_ARRAY_SEARCH(at, layout->field_len, layout->fields[at].number < number);
    return at < layout->field_len && layout->fields[at].number == number ? &layout->fields[at] : nullptr;
}

static bool unknown_is_new(const troupe_layout_t *layout, uint64_t number)
{
    return unknown_look_up(layout, number) == nullptr &&
           !unknown_is_reserved(layout->reserved, layout->reserved_len, number);
}

/* ---- further elements: each is this head and a message --------------------------------------- */

typedef struct unknown_element {
    const troupe_layout_t *layout;
    size_t size;
} unknown_element_t;

troupe_err_t trp_unknown_add_element(trp_buf_t *elements, const troupe_layout_t *layout, trp_view_t message)
{
    const unknown_element_t head = {.layout = layout, .size = message.size};
    TROUPE_TRY(trp_buf_append(elements, &head, sizeof(head)));
    return trp_buf_append(elements, message.data, message.size);
}

/* Returns the element's layout, or NULL at the end. */
static const troupe_layout_t *unknown_take_element(trp_view_t *in, trp_view_t *ret_message)
{
    unknown_element_t head;
    if (trp_view_take_view(in, sizeof(head), ret_message) != TROUPE_OK) {
        return nullptr;
    }
    memcpy(&head, ret_message->data, sizeof(head));
    return trp_view_take_view(in, head.size, ret_message) == TROUPE_OK ? head.layout : nullptr;
}

static bool unknown_is_list_of(const troupe_layout_field_t *field, const troupe_layout_t *layout)
{
    return field->form == TROUPE_FORM_LIST && field->type.value == TROUPE_VALUE_MESSAGE &&
           strcmp(field->type.message->name, layout->name) == 0;
}

/* ---- finding --------------------------------------------------------------------------------- */

/* The recursion is as deep as the message, which has unpacked. NOLINTBEGIN(misc-no-recursion) */

static trp_unknown_t unknown_in_value(const troupe_layout_type_t *type, trp_view_t value)
{
    const troupe_layout_enum_t *choices = type->choices;
    uint64_t number = 0;
    if (type->value == TROUPE_VALUE_MESSAGE) {
        return trp_unknown_find(type->message, value);
    }
    const bool is_new = type->value == TROUPE_VALUE_ENUM && unknown_read_number(value, &number) && number != 0 &&
                        trp_enum_find(choices, (uint32_t)number) == nullptr &&
                        !unknown_is_reserved(choices->reserved, choices->reserved_len, number);
    return is_new ? TRP_UNKNOWN_CHOICE : TRP_UNKNOWN_NONE;
}

static trp_unknown_t unknown_in_field(const troupe_layout_field_t *field, trp_view_t value)
{
    const bool is_map = field->form == TROUPE_FORM_MAP;
    trp_unknown_t worst = TRP_UNKNOWN_NONE;
    uint32_t len = 0;
    if (!is_map && field->form != TROUPE_FORM_LIST) {
        return unknown_in_value(&field->type, value);
    }
    trp_view_t items = unknown_items(value, is_map, &len);
    for (size_t i = 0; unknown_take_value(&items, &value); i++) {
        const trp_unknown_t found = unknown_in_value(is_map && i % 2 == 0 ? field->key : &field->type, value);
        worst = (trp_unknown_t)trp_max(worst, found);
    }
    return worst;
}

trp_unknown_t trp_unknown_find(const troupe_layout_t *layout, trp_view_t message)
{
    uint32_t len = 0;
    trp_view_t items = unknown_items(message, true, &len);
    trp_unknown_t worst = TRP_UNKNOWN_NONE;
    unknown_field_t field;
    while (unknown_take_field(&items, &field)) {
        const troupe_layout_field_t *known = unknown_look_up(layout, field.number);
        const trp_unknown_t found = known != nullptr                       ? unknown_in_field(known, field.value)
                                    : unknown_is_new(layout, field.number) ? TRP_UNKNOWN_FIELD
                                                                           : TRP_UNKNOWN_NONE;
        worst = (trp_unknown_t)trp_max(worst, found);
    }

    return worst;
}

size_t trp_unknown_count(const troupe_layout_t *layout, trp_view_t message, trp_view_t elements)
{
    const trp_view_t none = trp_view_make("", 0);
    size_t count = 0;
    uint32_t len = 0;
    unknown_field_t field;
    for (trp_view_t fields = unknown_items(message, true, &len); unknown_take_field(&fields, &field);) {
        const troupe_layout_field_t *known = unknown_look_up(layout, field.number);
        count += unknown_is_new(layout, field.number);
        if (known == nullptr || known->type.value != TROUPE_VALUE_MESSAGE) {
            continue;
        }
        trp_view_t items = known->form >= TROUPE_FORM_LIST
                               ? unknown_items(field.value, known->form == TROUPE_FORM_MAP, &len)
                               : field.value;
        while (unknown_take_value(&items, &message)) { /* A map's key has no fields. */
            count += trp_unknown_count(known->type.message, message, none);
        }
    }
    while ((layout = unknown_take_element(&elements, &message)) != nullptr) {
        count += trp_unknown_count(layout, message, none);
    }
    return count;
}

/* ---- matching the items of two lists or maps ------------------------------------------------- */

/* A hash of what this program reads of a value. */
static uint64_t unknown_hash(const troupe_layout_type_t *type, trp_view_t value, uint64_t hash)
{
    uint32_t len = 0;
    unknown_field_t field;
    if (type->value != TROUPE_VALUE_MESSAGE) {
        return trp_hash_bytes(value.data, value.size, hash);
    }
    for (trp_view_t fields = unknown_items(value, true, &len); unknown_take_field(&fields, &field);) {
        const troupe_layout_field_t *known = unknown_look_up(type->message, field.number);
        if (known == nullptr) {
            continue;
        }
        const bool is_map = known->form == TROUPE_FORM_MAP;
        trp_view_t items = known->form >= TROUPE_FORM_LIST ? unknown_items(field.value, is_map, &len) : field.value;
        for (size_t i = 0; unknown_take_value(&items, &value); i++) {
            hash = unknown_hash(is_map && i % 2 == 0 ? known->key : &known->type, value,
                                trp_hash_u64(hash + field.number));
        }
    }

    return trp_hash_u64(hash);
}

/* Only its name shows that a field is an id. Two different elements can share any other value, such as a count. */
const troupe_layout_field_t *trp_unknown_id_field(const troupe_layout_t *layout)
{
    const troupe_layout_field_t *id = nullptr;
    for (uint32_t i = 0; i < layout->field_len; i++) {
        const troupe_layout_field_t *field = &layout->fields[i];
        if (field->form < TROUPE_FORM_LIST && field->name != nullptr &&
            (strcmp(field->name, "id") == 0 || (id == nullptr && strcmp(field->name, "key") == 0))) {
            id = field;
        }
    }

    return id;
}

/* A hash of an element's id; 0: it has none. `id` may be NULL. */
static uint64_t unknown_id(const troupe_layout_field_t *id, trp_view_t element)
{
    uint32_t len = 0;
    trp_view_t fields = unknown_items(element, true, &len);
    unknown_field_t field;
    while (id != nullptr && unknown_take_field(&fields, &field)) {
        if (field.number == id->number) {
            return unknown_hash(&id->type, field.value, 1) | 1u;
        }
    }

    return 0;
}

typedef struct unknown_item {
    trp_view_t key; /* Empty in a list. */
    trp_view_t value;
    uint64_t hash; /* The hash of the key, or else of the value. */
    uint64_t id;
    size_t next;    /* The next old item with that hash, as its index + 1. */
    size_t old_len; /* The old items with that hash, from this one on, */
    bool is_mixed;  /* and whether their bytes differ. */
    size_t new_len; /* The new items with that hash. Only the first old one counts them. */
    const struct unknown_item *partner;
} unknown_item_t;

/* The old items come first. */
typedef struct unknown_match {
    const troupe_layout_field_t *field;
    unknown_item_t *items;
    size_t len;
    size_t capacity;
    size_t old_len;
} unknown_match_t;

static troupe_err_t unknown_add_items(unknown_match_t *match, trp_view_t in)
{
    const troupe_layout_field_t *field = match->field;
    const bool is_map = field->form == TROUPE_FORM_MAP;
    const troupe_layout_field_t *id = is_map ? nullptr : trp_unknown_id_field(field->type.message);
    unknown_item_t item = {0};
    while ((!is_map || unknown_take_value(&in, &item.key)) && unknown_take_value(&in, &item.value)) {
        if (TRP_ARRAY_RESERVE(match->items, match->capacity, match->len + 1, 8) != TROUPE_OK) {
            return TROUPE_ENOMEM;
        }
        item.hash = 1u | (is_map ? unknown_hash(field->key, item.key, 0) : unknown_hash(&field->type, item.value, 0));
        item.id = unknown_id(id, item.value);
        match->items[match->len++] = item;
    }

    return TROUPE_OK;
}

/* Links and counts the items with the same hash. `firsts` gets the first old one, as its index + 1. */
static troupe_err_t unknown_group(const unknown_match_t *match, bool is_by_id, trp_map_t *firsts)
{
    troupe_err_t err = TROUPE_OK;
    for (size_t i = match->old_len; err == TROUPE_OK && i-- > 0;) {
        unknown_item_t *old = &match->items[i];
        const uint64_t hash = is_by_id ? old->id : old->hash;
        const uint64_t *first = hash != 0 ? trp_map_find(firsts, hash) : nullptr;
        const unknown_item_t *next = first != nullptr ? &match->items[*first - 1] : nullptr;
        old->next = first != nullptr ? *first : 0;
        old->old_len = next != nullptr ? next->old_len + 1 : 1;
        old->is_mixed = next != nullptr && (next->is_mixed || !trp_view_equal(next->value, old->value));
        old->new_len = 0;
        err = hash != 0 ? trp_map_put(firsts, hash, i + 1) : TROUPE_OK;
    }

    for (size_t i = match->old_len; i < match->len; i++) {
        const uint64_t hash = is_by_id ? match->items[i].id : match->items[i].hash;
        const uint64_t *first = hash != 0 ? trp_map_find(firsts, hash) : nullptr;
        if (first != nullptr) {
            match->items[*first - 1].new_len++;
        }
    }
    return err;
}

/* An id must be unique in both lists. If one of several equal items is gone, nothing shows which. */
static bool unknown_is_ambiguous(const unknown_item_t *old, bool is_by_id)
{
    return is_by_id ? old->old_len > 1 || old->new_len > 1
                    : old->is_mixed && old->new_len > 0 && old->new_len < old->old_len;
}

/* Pairs new items with old ones. Equal items pair in their order. */
static troupe_err_t unknown_pair(const unknown_match_t *match, bool is_by_id)
{
    trp_map_t firsts = {0};
    const troupe_err_t err = unknown_group(match, is_by_id, &firsts);
    for (size_t i = match->old_len; err == TROUPE_OK && i < match->len; i++) {
        unknown_item_t *item = &match->items[i];
        const uint64_t hash = is_by_id ? item->id : item->hash;
        uint64_t *first = hash != 0 && item->partner == nullptr ? trp_map_find(&firsts, hash) : nullptr;
        unknown_item_t *old = first != nullptr && *first != 0 ? &match->items[*first - 1] : nullptr;
        if (old != nullptr && old->partner == nullptr && !unknown_is_ambiguous(old, is_by_id)) {
            old->partner = item;
            item->partner = old;
            *first = old->next;
        }
    }
    trp_map_fini(&firsts);
    return err;
}

/* ---- merging --------------------------------------------------------------------------------- */

static troupe_err_t unknown_merge_value(const troupe_layout_type_t *type, trp_view_t value, trp_view_t old,
                                        trp_buf_t *out)
{
    return type->value == TROUPE_VALUE_MESSAGE && unknown_in_value(type, old) != TRP_UNKNOWN_NONE
               ? trp_unknown_merge(type->message, value, old, trp_view_make("", 0), out)
               : trp_buf_append(out, value.data, value.size);
}

static troupe_err_t unknown_merge_field(const troupe_layout_field_t *field, trp_view_t value, trp_view_t old,
                                        trp_view_t elements, trp_buf_t *out)
{
    if (field->form < TROUPE_FORM_LIST) {
        return unknown_merge_value(&field->type, value, old, out);
    }
    const bool is_map = field->form == TROUPE_FORM_MAP;
    if (field->type.value != TROUPE_VALUE_MESSAGE ||
        (elements.size == 0 && unknown_in_field(field, old) == TRP_UNKNOWN_NONE)) {
        return trp_buf_append(out, value.data, value.size);
    }
    uint32_t len = 0;
    const trp_view_t items = unknown_items(value, is_map, &len);
    const troupe_layout_t *layout = nullptr;
    unknown_match_t match = {.field = field};
    troupe_err_t err = unknown_add_items(&match, unknown_items(old, is_map, &len));
    while (err == TROUPE_OK && (layout = unknown_take_element(&elements, &old)) != nullptr) {
        err = unknown_is_list_of(field, layout) ? unknown_add_items(&match, old) : TROUPE_OK;
    }
    match.old_len = match.len;
    if (err == TROUPE_OK) {
        err = unknown_add_items(&match, items);
    }
    if (err == TROUPE_OK) {
        err = unknown_pair(&match, false);
    }
    if (err == TROUPE_OK) {
        err = unknown_pair(&match, true);
    }
    if (err == TROUPE_OK) {
        err = trp_buf_append(out, value.data, value.size - items.size);
    }
    for (size_t i = match.old_len; err == TROUPE_OK && i < match.len; i++) {
        const unknown_item_t *item = &match.items[i];
        const unknown_item_t before = item->partner != nullptr ? *item->partner : (unknown_item_t){0};
        err = is_map ? trp_buf_append(out, item->key.data, item->key.size) : TROUPE_OK;
        if (err == TROUPE_OK) {
            err = unknown_merge_value(&field->type, item->value, before.value, out);
        }
    }
    trp_free(match.items);
    return err;
}

static bool unknown_has_lists_for(const troupe_layout_t *layout, trp_view_t elements)
{
    const troupe_layout_t *element = nullptr;
    trp_view_t message;
    bool has_list = true;
    while (has_list && (element = unknown_take_element(&elements, &message)) != nullptr) {
        uint32_t lists = 0;
        for (uint32_t i = 0; i < layout->field_len; i++) {
            lists += unknown_is_list_of(&layout->fields[i], element);
        }
        has_list = lists == 1;
    }
    return has_list;
}

/* The number is UINT64_MAX at the end. */
static unknown_field_t unknown_next_field(trp_view_t *in)
{
    unknown_field_t field;
    return unknown_take_field(in, &field) ? field : (unknown_field_t){.number = UINT64_MAX};
}

troupe_err_t trp_unknown_merge(const troupe_layout_t *layout, trp_view_t message, trp_view_t old, trp_view_t elements,
                               trp_buf_t *out)
{
    uint8_t head[2 * sizeof(uint64_t)];
    uint32_t len = 0;
    uint32_t old_len = 0;
    unknown_field_t was;
    if (!unknown_has_lists_for(layout, elements)) {
        return TROUPE_EVERSION;
    }
    old = unknown_items(old, true, &old_len);
    message = unknown_items(message, true, &len);
    for (trp_view_t rest = old; unknown_take_field(&rest, &was);) {
        len += unknown_is_new(layout, was.number);
    }
    troupe_err_t err = trp_buf_append(out, head, trp_msgpack_map(head, len));
    unknown_field_t is = unknown_next_field(&message);
    for (was = unknown_next_field(&old); err == TROUPE_OK && len > 0;) {
        const troupe_layout_field_t *field = unknown_look_up(layout, is.number);
        if (was.number < is.number) {
            const bool is_kept = unknown_is_new(layout, was.number);
            err = is_kept ? trp_buf_append(out, was.bytes.data, was.bytes.size) : TROUPE_OK;
            len -= is_kept;
            was = unknown_next_field(&old);
        } else if (field != nullptr) {
            const trp_view_t before = was.number == is.number ? was.value : trp_view_make("", 0);
            err = trp_buf_append(out, is.bytes.data, is.bytes.size - is.value.size);
            if (err == TROUPE_OK) {
                err = unknown_merge_field(field, is.value, before, elements, out);
            }
            len--;
            is = unknown_next_field(&message);
        } else {
            err = TROUPE_EBODY;
        }
    }
    return err;
}

/* NOLINTEND(misc-no-recursion) */
