/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the comparison of two versions is made of: saying a difference, values and limits, and the
 * pairs of messages that are still to be compared.
 *
 * Thread rule: works on its comparison. */

#ifndef TROUPE_CONTRACT_COMPARE_TYPE_H
#define TROUPE_CONTRACT_COMPARE_TYPE_H

#include <troupe/contract.h>

#include "base/attr.h"
#include "base/hash_table.h"

typedef struct trp_compare_pair {
    const void *before; /* Layouts, or enums. */
    const void *after;
    bool are_enums;
} trp_compare_pair_t;

typedef struct trp_comparison {
    troupe_change_fn on_change; /* NULL: nobody wants to know. */
    void *context;
    bool is_brief;             /* Only the first change that breaks is told, and ends it all. */
    troupe_change_t change;    /* The worst so far. */
    troupe_err_t err;          /* The first one. */
    trp_compare_pair_t *pairs; /* In the order in which they were met. */
    trp_hash_table_t seen;     /* The same pairs, by their hash. */
    size_t pair_len;
    size_t pair_capacity;
} trp_comparison_t;

/* "bank.account, field 3 balance", or the owner alone. */
typedef struct trp_compare_place {
    const char *owner;
    const char *kind; /* "field"; NULL: the owner itself is meant. */
    uint32_t number;
    const char *name;
} trp_compare_place_t;

void trp_compare_say(trp_comparison_t *comparison, troupe_change_t change,
                     const trp_compare_place_t *place, const char *format, ...) TRP_PRINTF(4, 5);

/* A limit of `what`; 0: there was, or is, none. */
void trp_compare_limit(trp_comparison_t *comparison, const trp_compare_place_t *place,
                       const char *what, uint32_t before, uint32_t after);
/* Whether the number was among those that must not come back. */
void trp_compare_reserved(trp_comparison_t *comparison, const trp_compare_place_t *place,
                          const uint16_t *reserved, uint32_t len);
void trp_compare_type(trp_comparison_t *comparison, const trp_compare_place_t *place,
                      const troupe_layout_type_t *before, const troupe_layout_type_t *after);

/* Two messages, or enums, are to be compared, if that isn't done yet; the other way round if their revisions say so. */
void trp_compare_layouts(trp_comparison_t *comparison, const troupe_layout_t *before,
                         const troupe_layout_t *after);
void trp_compare_enums(trp_comparison_t *comparison, const troupe_layout_enum_t *before,
                       const troupe_layout_enum_t *after);
/* Frees what the comparison took; its result stays. */
void trp_compare_end(trp_comparison_t *comparison);

#endif
