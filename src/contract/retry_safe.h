/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether a caller may make calls again that its servant may have begun, when the two have different versions.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_RETRY_SAFE_H
#define TROUPE_CONTRACT_RETRY_SAFE_H

#include <stdbool.h>

#include "base/view.h"

/* By their descriptions: false when the caller's calls a method idempotent that the servant's doesn't, or when one can't be
 * read. */
bool trp_contract_may_repeat(trp_view_t caller, trp_view_t servant);

#endif
