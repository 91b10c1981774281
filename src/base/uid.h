/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest joins under a new uid after each outage, because no member admits a removed uid again. Its
 * uids differ only in a counter, so every node can tell that they belong to one process:
 *
 *     uid:  | process 32 | counter 16 | process 16 |
 *
 * The counter starts at any value, and wraps. It lies within the bits of the place (place.h), which a guest does not need.
 *
 * Thread rule: pure. */

#ifndef TROUPE_BASE_UID_H
#define TROUPE_BASE_UID_H

#include <stdint.h>

#define TRP_UID_COUNTER_MASK UINT64_C(0xffff0000)
constexpr uint64_t TRP_UID_COUNTER_ONE = UINT64_C(0x10000);

static inline uint64_t trp_uid_process(uint64_t uid)
{
    return uid & ~TRP_UID_COUNTER_MASK;
}

static inline bool trp_uid_is_same_process(uint64_t uid, uint64_t other)
{
    return trp_uid_process(uid ^ other) == 0;
}

static inline uint64_t trp_uid_next(uint64_t uid)
{
    return trp_uid_process(uid) | ((uid + TRP_UID_COUNTER_ONE) & TRP_UID_COUNTER_MASK);
}

/* Whether the process of `earlier` has taken `uid` since. */
static inline bool trp_uid_succeeds(uint64_t uid, uint64_t earlier)
{
    return trp_uid_is_same_process(uid, earlier) && (int32_t)(uint32_t)(uid - earlier) > 0;
}

#endif
