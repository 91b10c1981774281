/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two versions of a contract, side by side.
 *
 * Thread rule: works on its comparison. */

#ifndef TROUPE_CONTRACT_COMPARE_H
#define TROUPE_CONTRACT_COMPARE_H

#include <troupe/contract.h>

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

/* As troupe_contract_compare. The comparison is a fresh one, and is ended. */
troupe_err_t trp_compare_run(trp_comparison_t *comparison, const troupe_contract_t *before,
                             const troupe_contract_t *after, troupe_change_t *ret_change);

#endif
