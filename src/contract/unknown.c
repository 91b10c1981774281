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
    if (in->size == 0) {
        return false;
    }

    const uint8_t *next = trp_msgpack_skip(in->data, in->data + in->size);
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
    const uint8_t *at = nullptr;
    if (is_map) {
        at = trp_msgpack_read_map(value.data, end, ret_len);
    } else {
        at = trp_msgpack_read_list(value.data, end, ret_len);
    }

    if (at == nullptr) {
        return trp_view_make(end, 0);
    }
    return trp_view_make(at, (size_t)(end - at));
}

/* The values of a field in a row: its only one, a list's elements, or a map's keys and values in turn. */
static trp_view_t unknown_values(const troupe_layout_field_t *field, trp_view_t value)
{
    if (field->form < TROUPE_FORM_LIST) {
        return value;
    }

    uint32_t len = 0;
    return unknown_items(value, field->form == TROUPE_FORM_MAP, &len);
}

/* The type of the value with that index in such a row. */
static const troupe_layout_type_t *unknown_type_at(const troupe_layout_field_t *field, size_t index)
{
    const bool is_key = field->form == TROUPE_FORM_MAP && index % 2 == 0;
    return is_key ? field->key : &field->type;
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
    if (at < layout->field_len && layout->fields[at].number == number) {
        return &layout->fields[at];
    }
    return nullptr;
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

/* False at the end. */
static bool unknown_take_element(trp_view_t *in, const troupe_layout_t **ret_layout, trp_view_t *ret_message)
{
    unknown_element_t head;
    trp_view_t bytes;
    if (trp_view_take_view(in, sizeof(head), &bytes) != TROUPE_OK) {
        return false;
    }

    memcpy(&head, bytes.data, sizeof(head));
    *ret_layout = head.layout;
    return trp_view_take_view(in, head.size, ret_message) == TROUPE_OK;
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
    if (type->value == TROUPE_VALUE_MESSAGE) {
        return trp_unknown_find(type->message, value);
    }

    uint64_t number = 0;
    if (type->value != TROUPE_VALUE_ENUM || !unknown_read_number(value, &number) || number == 0) {
        return TRP_UNKNOWN_NONE;
    }

    const troupe_layout_enum_t *choices = type->choices;
    const bool is_new = trp_enum_find(choices, (uint32_t)number) == nullptr &&
                        !unknown_is_reserved(choices->reserved, choices->reserved_len, number);
    return is_new ? TRP_UNKNOWN_CHOICE : TRP_UNKNOWN_NONE;
}

static trp_unknown_t unknown_in_field(const troupe_layout_field_t *field, trp_view_t value)
{
    if (field->form != TROUPE_FORM_MAP && field->form != TROUPE_FORM_LIST) {
        return unknown_in_value(&field->type, value);
    }

    trp_unknown_t worst = TRP_UNKNOWN_NONE;
    trp_view_t items = unknown_values(field, value);
    for (size_t i = 0; unknown_take_value(&items, &value); i++) {
        const trp_unknown_t found = unknown_in_value(unknown_type_at(field, i), value);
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
        trp_unknown_t found = TRP_UNKNOWN_NONE;
        if (known != nullptr) {
            found = unknown_in_field(known, field.value);
        } else if (unknown_is_new(layout, field.number)) {
            found = TRP_UNKNOWN_FIELD;
        }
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
        if (unknown_is_new(layout, field.number)) {
            count++;
        }
        if (known == nullptr || known->type.value != TROUPE_VALUE_MESSAGE) {
            continue;
        }

        trp_view_t items = unknown_values(known, field.value);
        while (unknown_take_value(&items, &message)) { /* A map's key has no fields. */
            count += trp_unknown_count(known->type.message, message, none);
        }
    }

    while (unknown_take_element(&elements, &layout, &message)) {
        count += trp_unknown_count(layout, message, none);
    }
    return count;
}

/* ---- matching the items of two lists or maps ------------------------------------------------- */

/* A hash of what this program reads of a value. */
static uint64_t unknown_hash(const troupe_layout_type_t *type, trp_view_t value, uint64_t hash)
{
    if (type->value != TROUPE_VALUE_MESSAGE) {
        return trp_hash_bytes(value.data, value.size, hash);
    }

    uint32_t len = 0;
    unknown_field_t field;
    for (trp_view_t fields = unknown_items(value, true, &len); unknown_take_field(&fields, &field);) {
        const troupe_layout_field_t *known = unknown_look_up(type->message, field.number);
        if (known == nullptr) {
            continue;
        }

        trp_view_t items = unknown_values(known, field.value);
        for (size_t i = 0; unknown_take_value(&items, &value); i++) {
            hash = unknown_hash(unknown_type_at(known, i), value, trp_hash_u64(hash + field.number));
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
        if (field->form >= TROUPE_FORM_LIST || field->name == nullptr) {
            continue;
        }
        if (strcmp(field->name, "id") == 0 || (id == nullptr && strcmp(field->name, "key") == 0)) {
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
    const troupe_layout_field_t *id = nullptr;
    if (!is_map) {
        id = trp_unknown_id_field(field->type.message);
    }

    unknown_item_t item = {};
    while ((!is_map || unknown_take_value(&in, &item.key)) && unknown_take_value(&in, &item.value)) {
        if (TRP_ARRAY_RESERVE(match->items, match->capacity, match->len + 1, 8) != TROUPE_OK) {
            return TROUPE_ENOMEM;
        }

        if (is_map) {
            item.hash = 1u | unknown_hash(field->key, item.key, 0);
        } else {
            item.hash = 1u | unknown_hash(&field->type, item.value, 0);
        }
        item.id = unknown_id(id, item.value);
        match->items[match->len++] = item;
    }

    return TROUPE_OK;
}

/* The hash by which the item is matched; 0: it has none. */
static uint64_t unknown_hash_of(const unknown_item_t *item, bool is_by_id)
{
    return is_by_id ? item->id : item->hash;
}

/* The entry of `firsts` for that hash, or NULL. */
static uint64_t *unknown_find_first(trp_map_t *firsts, uint64_t hash)
{
    if (hash == 0) {
        return nullptr;
    }
    return trp_map_find(firsts, hash);
}

/* Links and counts the items with the same hash. `firsts` gets the first old one, as its index + 1. */
static troupe_err_t unknown_group(const unknown_match_t *match, bool is_by_id, trp_map_t *firsts)
{
    /* The walk goes backwards, so that each item is put in front of the later ones. */
    for (size_t place = match->old_len; place > 0; place--) {
        unknown_item_t *old = &match->items[place - 1];
        old->next = 0;
        old->old_len = 1;
        old->is_mixed = false;
        old->new_len = 0;

        const uint64_t hash = unknown_hash_of(old, is_by_id);
        const uint64_t *first = unknown_find_first(firsts, hash);
        if (first != nullptr) {
            const unknown_item_t *next = &match->items[*first - 1];
            old->next = *first;
            old->old_len = next->old_len + 1;
            old->is_mixed = next->is_mixed || !trp_view_equal(next->value, old->value);
        }
        if (hash != 0) {
            TROUPE_TRY(trp_map_put(firsts, hash, place));
        }
    }

    for (size_t i = match->old_len; i < match->len; i++) {
        const uint64_t *first = unknown_find_first(firsts, unknown_hash_of(&match->items[i], is_by_id));
        if (first != nullptr) {
            match->items[*first - 1].new_len++;
        }
    }
    return TROUPE_OK;
}

/* An id must be unique in both lists. If one of several equal items is gone, nothing shows which. */
static bool unknown_is_ambiguous(const unknown_item_t *old, bool is_by_id)
{
    if (is_by_id) {
        return old->old_len > 1 || old->new_len > 1;
    }
    return old->is_mixed && old->new_len > 0 && old->new_len < old->old_len;
}

/* Pairs new items with old ones. Equal items pair in their order. */
static troupe_err_t unknown_pair(const unknown_match_t *match, bool is_by_id)
{
    TRP_CLEANUP(trp_map_fini) trp_map_t firsts = {};
    TROUPE_TRY(unknown_group(match, is_by_id, &firsts));

    for (size_t i = match->old_len; i < match->len; i++) {
        unknown_item_t *item = &match->items[i];
        if (item->partner != nullptr) {
            continue;
        }
        uint64_t *first = unknown_find_first(&firsts, unknown_hash_of(item, is_by_id));
        if (first == nullptr || *first == 0) {
            continue;
        }

        unknown_item_t *old = &match->items[*first - 1];
        if (old->partner == nullptr && !unknown_is_ambiguous(old, is_by_id)) {
            old->partner = item;
            item->partner = old;
            *first = old->next;
        }
    }
    return TROUPE_OK;
}

/* ---- merging --------------------------------------------------------------------------------- */

static troupe_err_t unknown_merge_value(const troupe_layout_type_t *type, trp_view_t value, trp_view_t old,
                                        trp_buf_t *out)
{
    if (type->value == TROUPE_VALUE_MESSAGE && unknown_in_value(type, old) != TRP_UNKNOWN_NONE) {
        return trp_unknown_merge(type->message, value, old, trp_view_make("", 0), out);
    }
    return trp_buf_append(out, value.data, value.size);
}

/* Fills the match with the old items and the new ones, and pairs them: first the equal ones, and then by id. */
static troupe_err_t unknown_match_items(unknown_match_t *match, trp_view_t items, trp_view_t old, trp_view_t elements)
{
    TROUPE_TRY(unknown_add_items(match, unknown_values(match->field, old)));

    const troupe_layout_t *layout = nullptr;
    trp_view_t element;
    while (unknown_take_element(&elements, &layout, &element)) {
        if (unknown_is_list_of(match->field, layout)) {
            TROUPE_TRY(unknown_add_items(match, element));
        }
    }

    match->old_len = match->len;
    TROUPE_TRY(unknown_add_items(match, items));
    TROUPE_TRY(unknown_pair(match, false));
    return unknown_pair(match, true);
}

/* Appends the head of the list or map, and each new item with the unknown fields of its partner. */
static troupe_err_t unknown_merge_items(const unknown_match_t *match, trp_view_t head, trp_buf_t *out)
{
    TROUPE_TRY(trp_buf_append(out, head.data, head.size));

    for (size_t i = match->old_len; i < match->len; i++) {
        const unknown_item_t *item = &match->items[i];
        if (match->field->form == TROUPE_FORM_MAP) {
            TROUPE_TRY(trp_buf_append(out, item->key.data, item->key.size));
        }

        const trp_view_t before = item->partner != nullptr ? item->partner->value : (trp_view_t){};
        TROUPE_TRY(unknown_merge_value(&match->field->type, item->value, before, out));
    }
    return TROUPE_OK;
}

static troupe_err_t unknown_merge_field(const troupe_layout_field_t *field, trp_view_t value, trp_view_t old,
                                        trp_view_t elements, trp_buf_t *out)
{
    if (field->form < TROUPE_FORM_LIST) {
        return unknown_merge_value(&field->type, value, old, out);
    }

    if (field->type.value != TROUPE_VALUE_MESSAGE ||
        (elements.size == 0 && unknown_in_field(field, old) == TRP_UNKNOWN_NONE)) {
        return trp_buf_append(out, value.data, value.size);
    }

    const trp_view_t items = unknown_values(field, value);
    unknown_match_t match = {.field = field};
    troupe_err_t err = unknown_match_items(&match, items, old, elements);
    if (err == TROUPE_OK) {
        err = unknown_merge_items(&match, trp_view_make(value.data, value.size - items.size), out);
    }

    trp_free(match.items);
    return err;
}

static bool unknown_has_lists_for(const troupe_layout_t *layout, trp_view_t elements)
{
    const troupe_layout_t *element = nullptr;
    trp_view_t message;
    while (unknown_take_element(&elements, &element, &message)) {
        uint32_t lists = 0;
        for (uint32_t i = 0; i < layout->field_len; i++) {
            if (unknown_is_list_of(&layout->fields[i], element)) {
                lists++;
            }
        }
        if (lists != 1) {
            return false;
        }
    }

    return true;
}

/* The number is UINT64_MAX at the end. */
static unknown_field_t unknown_next_field(trp_view_t *in)
{
    unknown_field_t field;
    if (!unknown_take_field(in, &field)) {
        return (unknown_field_t){.number = UINT64_MAX};
    }
    return field;
}

troupe_err_t trp_unknown_merge(const troupe_layout_t *layout, trp_view_t message, trp_view_t old, trp_view_t elements,
                               trp_buf_t *out)
{
    if (!unknown_has_lists_for(layout, elements)) {
        return TROUPE_EVERSION;
    }

    uint32_t len = 0;
    uint32_t old_len = 0;
    old = unknown_items(old, true, &old_len);
    message = unknown_items(message, true, &len);

    /* The head comes first, so the fields that will be kept are counted beforehand. */
    unknown_field_t was;
    for (trp_view_t rest = old; unknown_take_field(&rest, &was);) {
        if (unknown_is_new(layout, was.number)) {
            len++;
        }
    }
    uint8_t head[2 * sizeof(uint64_t)];
    TROUPE_TRY(trp_buf_append(out, head, trp_msgpack_map(head, len)));

    /* Both messages ascend, so they are merged by number. */
    unknown_field_t is = unknown_next_field(&message);
    was = unknown_next_field(&old);
    while (len > 0) {
        if (was.number < is.number) {
            if (unknown_is_new(layout, was.number)) {
                TROUPE_TRY(trp_buf_append(out, was.bytes.data, was.bytes.size));
                len--;
            }
            was = unknown_next_field(&old);
            continue;
        }

        const troupe_layout_field_t *field = unknown_look_up(layout, is.number);
        if (field == nullptr) {
            return TROUPE_EBODY;
        }

        const trp_view_t before = was.number == is.number ? was.value : trp_view_make("", 0);
        TROUPE_TRY(trp_buf_append(out, is.bytes.data, is.bytes.size - is.value.size));
        TROUPE_TRY(unknown_merge_field(field, is.value, before, elements, out));
        len--;
        is = unknown_next_field(&message);
    }

    return TROUPE_OK;
}

/* NOLINTEND(misc-no-recursion) */
