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

/* How a caller must treat a servant of another, compatible version. */
typedef struct trp_call_terms {
    /* Calls that may have started are not retried: only the caller declares some method idempotent, or a description
     * cannot be loaded. */
    bool is_once;
    uint16_t
        first_missing; /* The lowest of the caller's methods that the servant lacks; 0: none. */
} trp_call_terms_t;

trp_call_terms_t trp_compatible_terms(trp_view_t caller, trp_view_t servant);

#endif
