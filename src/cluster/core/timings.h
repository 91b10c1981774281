/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#ifndef TROUPE_CLUSTER_CORE_TIMINGS_H
#define TROUPE_CLUSTER_CORE_TIMINGS_H

#include <stdint.h>

/* trp_cluster_timings_t (core.h) in nanoseconds, with the defaults filled in. */
typedef struct trp_timings {
    uint64_t probe_interval;
    uint64_t probe_timeout;
    uint64_t suspicion;
    uint64_t gossip_interval;
    uint64_t stable_after;
    uint64_t seek_interval;
    uint64_t form_wait;
    uint64_t seed_timeout;
    uint64_t dial_interval;
    uint64_t settle_resend;
    uint64_t exit_linger;
    uint64_t leave_timeout;
    uint64_t tombstone;
    uint64_t late;
    uint64_t remove_after;
    uint64_t refound_after;
    uint64_t blackout;
} trp_timings_t;

#endif
