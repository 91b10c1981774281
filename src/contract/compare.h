/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether two versions of a contract go together, by their descriptions: what nodes ask that meet.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_COMPARE_H
#define TROUPE_CONTRACT_COMPARE_H

#include <troupe/error.h>

#include "base/view.h"

/* Whether peers with either version understand each other. False: `reason` names what breaks, or
 * what is wrong with a description. */
bool trp_contract_goes_with(trp_view_t before, trp_view_t after, char *reason, size_t size);

/* The same of single messages, whichever is the older one: nobody can tell, and it doesn't matter. It takes time and
 * memory in proportion to the descriptions. EVERSION: they don't go together; ENOMEM: that can't be told now. */
troupe_err_t trp_contract_match(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

#endif
