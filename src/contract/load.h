/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Builds a contract's tables from its description.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_LOAD_H
#define TROUPE_CONTRACT_LOAD_H

#include <troupe/contract.h>

#include "base/view.h"

/* troupe_contract_load with a memory limit, which applies to the unpacked description and to the tables. Messages
 * nested by value can make a small description expand. ETOOBIG: the limit is exceeded. */
troupe_err_t trp_contract_load(trp_view_t description, size_t memory_max, troupe_contract_t **ret_contract,
                               troupe_problem_t *problem);

#endif
