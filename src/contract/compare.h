/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Compares two versions of a contract.
 *
 * Thread rule: one thread per comparison. */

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
    troupe_change_fn on_change; /* May be NULL. */
    void *context;
    bool is_brief;             /* Report only the first breaking change, and stop there. */
    troupe_change_t change;    /* The worst so far. */
    troupe_err_t err;          /* The first error. */
    trp_compare_pair_t *pairs; /* The work queue, in order of discovery. */
    trp_hash_table_t seen;     /* The same pairs, by their hash. */
    size_t pair_len;
    size_t pair_capacity;
} trp_comparison_t;

/* As troupe_contract_compare. `comparison` must be unused, and its memory is freed on return. */
troupe_err_t trp_compare_run(trp_comparison_t *comparison, const troupe_contract_t *before,
                             const troupe_contract_t *after, troupe_change_t *ret_change);

#endif
