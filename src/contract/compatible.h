/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether two versions go together, by their descriptions: what peers ask that meet.
 *
 * Revisions say which is the newer one, also of what it refers to and has none of its own. Where none says it, either may be: the two go together if one of them is a
 * compatible change of the other.
 *
 * For services and messages: EVERSION when they don't go together, and `reason` names what breaks or what is wrong with a
 * description; ENOMEM when that can't be told now.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_COMPATIBLE_H
#define TROUPE_CONTRACT_COMPATIBLE_H

#include <troupe/error.h>

#include "base/view.h"

/* Of a service that this side has asked for. */
troupe_err_t trp_compatible_service(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* Of a single message, which a peer may bring unasked: it takes time and memory in proportion to the descriptions. */
troupe_err_t trp_compatible_message(trp_view_t ours, trp_view_t theirs, char *reason, size_t size);

/* Whether a caller may repeat calls that its servant may have begun. False when the caller's
 * description has a method as idempotent that the servant's has not, or when one can't be read. */
bool trp_compatible_may_repeat(trp_view_t caller, trp_view_t servant);

#endif
