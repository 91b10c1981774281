/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How several users share a bounded store, so that none of them can use it up. A user gets more if it then has at most
 * twice what is left. So one user alone gets two thirds, and the next one two thirds of the rest.
 *
 *     [aaaaaaaaaaaaaaaaaa|bbbbbb|   ]
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_FAIR_SHARE_H
#define TROUPE_BASE_FAIR_SHARE_H

#include <stdint.h>

constexpr uint32_t TRP_FAIR_SHARE_OF_REST = 2;

/* Whether a user that has `own` of the `used` may have `more`, when there are `max` for all. */
static inline bool trp_fair_share_allows(uint64_t own, uint64_t used, uint64_t max, uint64_t more)
{
    if (used > max || more > max - used) {
        return false;
    }
    uint64_t left = max - used - more;
    return own + more <= TRP_FAIR_SHARE_OF_REST * left;
}

#endif
