/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Descriptions of contracts to tables.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_LOAD_H
#define TROUPE_CONTRACT_LOAD_H

#include <troupe/contract.h>

#include "base/view.h"

/* troupe_contract_load with a bound of its own, for what is read as well as for the tables: messages that are held by
 * value make a small description large. ETOOBIG: it takes more. */
troupe_err_t trp_contract_load(trp_view_t description, size_t memory_max,
                               troupe_contract_t **ret_contract, troupe_problem_t *problem);

#endif
