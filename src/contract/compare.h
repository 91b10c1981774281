/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two versions of a contract, side by side.
 *
 * Thread rule: works on its comparison. */

#ifndef TROUPE_CONTRACT_COMPARE_H
#define TROUPE_CONTRACT_COMPARE_H

#include <troupe/contract.h>

#include "contract/compare_type.h"

/* As troupe_contract_compare. The comparison is a fresh one, and is ended. */
troupe_err_t trp_compare_run(trp_comparison_t *comparison, const troupe_contract_t *before,
                             const troupe_contract_t *after, troupe_change_t *ret_change);

#endif
