/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Differences of values. */

#include "contract/compare_type.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/memory.h"
#include "base/text.h"
#include "contract/value.h"

#define COMPARE_PAIRS_MAX 65536u
#define COMPARE_PAIRS_MIN 32u
#define COMPARE_TEXT_SIZE 256u

void trp_compare_say(trp_comparison_t *comparison, troupe_change_t change,
                     const trp_compare_place_t *place, const char *format, ...)
{
    char where[COMPARE_TEXT_SIZE];
    char text[COMPARE_TEXT_SIZE];
    bool is_more = change == TROUPE_CHANGE_BREAKING && comparison->change != change;
    comparison->change = change > comparison->change ? change : comparison->change;
    if (comparison->on_change == NULL || (comparison->is_brief && !is_more)) {
        return;
    }
    if (place->kind != NULL) {
        (void)trp_text_format(where, sizeof(where), "%s, %s %" PRIu32 " %s", place->owner,
                              place->kind, place->number, place->name);
    } else {
        (void)trp_text_copy(where, sizeof(where), place->owner);
    }
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    comparison->on_change(comparison->context, change, where, text);
}

void trp_compare_limit(trp_comparison_t *comparison, const trp_compare_place_t *place,
                       const char *what, uint32_t before, uint32_t after)
{
    if (before == after) {
        return;
    }
    if (before == 0 || (after != 0 && after < before)) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place,
                        "may have only %" PRIu32 " %s, and old peers send more", after, what);
    } else if (after == 0) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "may have any number of %s; old peers refuse more than %" PRIu32, what,
                        before);
    } else {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "may have %" PRIu32 " %s; old peers refuse more than %" PRIu32, after, what,
                        before);
    }
}

void trp_compare_reserved(trp_comparison_t *comparison, const trp_compare_place_t *place,
                          const uint16_t *reserved, uint32_t len)
{
    uint32_t low = 0;
    uint32_t high = len;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        low = reserved[middle] < place->number ? middle + 1 : low;
        high = reserved[middle] < place->number ? high : middle;
    }
    if (low < len && reserved[low] == place->number) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place,
                        "has a number that was reserved: old peers may mean something else");
    }
}

/* ---- types ----------------------------------------------------------------------------------- */

/* Whether each value of the one kind is one of the other, written alike. */
static bool compare_widens(troupe_value_t before, troupe_value_t after)
{
    const trp_value_kind_t *was = &trp_value_kinds[before];
    const trp_value_kind_t *is = &trp_value_kinds[after];
    bool are_integers = (trp_value_is_signed(before) || trp_value_is_unsigned(before)) &&
                        (trp_value_is_signed(after) || trp_value_is_unsigned(after));
    return (are_integers && was->min >= is->min && was->max <= is->max) ||
           (before == TROUPE_VALUE_F32 && after == TROUPE_VALUE_F64);
}

void trp_compare_type(trp_comparison_t *comparison, const trp_compare_place_t *place,
                      const troupe_layout_type_t *before, const troupe_layout_type_t *after)
{
    const char *was = trp_value_kinds[before->value].name;
    const char *is = trp_value_kinds[after->value].name;
    if (before->value != after->value) {
        bool widens = compare_widens(before->value, after->value);
        trp_compare_say(
            comparison, widens ? TROUPE_CHANGE_COMPATIBLE : TROUPE_CHANGE_BREAKING, place,
            widens ? "%s became %s; old peers refuse what they can't hold" : "%s became %s", was,
            is);
        return;
    }
    if (before->value == TROUPE_VALUE_TEXT || before->value == TROUPE_VALUE_BYTES) {
        trp_compare_limit(comparison, place, "bytes", before->size_max, after->size_max);
    } else if (before->value == TROUPE_VALUE_ENUM) {
        trp_compare_enums(comparison, before->choices, after->choices);
    } else if (before->value == TROUPE_VALUE_MESSAGE) {
        trp_compare_layouts(comparison, before->message, after->message);
    }
}

/* ---- pairs ----------------------------------------------------------------------------------- */

static uint64_t compare_pair_hash(const void *slot, const void *context)
{
    const trp_compare_pair_t *pair = slot;
    (void)context;
    return trp_hash_u64((uintptr_t)pair->before ^ trp_hash_u64((uintptr_t)pair->after));
}

static bool compare_pair_matches(const void *slot, const void *key)
{
    const trp_compare_pair_t *a = slot;
    const trp_compare_pair_t *b = key;
    return a->before == b->before && a->after == b->after;
}

static const trp_hash_kind_t compare_kind = {sizeof(trp_compare_pair_t), sizeof(void *),
                                             compare_pair_hash, false};

/* Room for twice as many pairs. */
static bool compare_grow(trp_comparison_t *comparison)
{
    size_t before = comparison->pair_capacity;
    size_t capacity = before > 0 ? 2 * before : COMPARE_PAIRS_MIN;
    if (capacity > COMPARE_PAIRS_MAX) {
        comparison->err = TROUPE_EFULL;
        return false;
    }
    trp_compare_pair_t *pairs = trp_realloc(comparison->pairs, capacity * sizeof(*pairs));
    comparison->pairs = pairs != NULL ? pairs : comparison->pairs;
    if (pairs == NULL ||
        trp_hash_table_reserve(&comparison->seen, &compare_kind, capacity, NULL) != TROUPE_OK) {
        comparison->err = TROUPE_ENOMEM;
        return false;
    }
    comparison->pair_capacity = capacity;
    return true;
}

static void compare_add(trp_comparison_t *comparison, trp_compare_pair_t pair)
{
    if (comparison->pair_len == comparison->pair_capacity && !compare_grow(comparison)) {
        return;
    }
    const uint64_t hash = compare_pair_hash(&pair, NULL);
    if (trp_hash_table_find(&comparison->seen, &compare_kind, hash, compare_pair_matches, &pair) ==
        NULL) {
        *(trp_compare_pair_t *)trp_hash_table_add(&comparison->seen, &compare_kind, hash) = pair;
        comparison->pairs[comparison->pair_len++] = pair;
    }
}

/* Each contract counts its own revisions: of a type that has moved into another one they say nothing. */
static bool compare_is_reversed(const char *before, uint32_t before_revision, const char *after,
                                uint32_t after_revision)
{
    return after_revision < before_revision &&
           strncmp(before, after, strcspn(before, ".") + 1) == 0;
}

void trp_compare_layouts(trp_comparison_t *comparison, const troupe_layout_t *before,
                         const troupe_layout_t *after)
{
    const bool is_reversed =
        compare_is_reversed(before->name, before->revision, after->name, after->revision);
    compare_add(comparison, is_reversed ? (trp_compare_pair_t){after, before, false}
                                        : (trp_compare_pair_t){before, after, false});
}

void trp_compare_enums(trp_comparison_t *comparison, const troupe_layout_enum_t *before,
                       const troupe_layout_enum_t *after)
{
    const bool is_reversed =
        compare_is_reversed(before->name, before->revision, after->name, after->revision);
    compare_add(comparison, is_reversed ? (trp_compare_pair_t){after, before, true}
                                        : (trp_compare_pair_t){before, after, true});
}

void trp_compare_end(trp_comparison_t *comparison)
{
    trp_free(comparison->pairs);
    trp_hash_table_fini(&comparison->seen);
}
