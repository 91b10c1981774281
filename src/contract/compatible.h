/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks whether two peers' versions are compatible, from their descriptions.
 *
 * Revisions determine which version is newer, also for referenced types without a revision. If they do not, it is
 * enough that either version is a compatible change of the other.
 *
 * EVERSION: incompatible, and `reason` names the breaking change or the fault in a description. ENOMEM: no verdict.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_COMPATIBLE_H
#define TROUPE_CONTRACT_COMPATIBLE_H

#include <troupe/error.h>

#include "base/view.h"

/* For a service whose description this side has requested. */
troupe_err_t trp_compatible_service(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* For a single message. A peer may send one unasked, so time and memory are proportional to the descriptions' size. */
troupe_err_t trp_compatible_message(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* Whether calls that may have started can be retried. False if only the caller declares some method idempotent, or
 * if a description cannot be loaded. */
bool trp_compatible_may_repeat(trp_view_t caller, trp_view_t servant);

#endif
