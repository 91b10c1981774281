/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of benchmarks of membership. */

#include "cluster_cases.h"

#include <stddef.h>

const bench_case_t bench_cluster_cases[] = {
    {"scale", "simulated: all nodes start at once, then one joins, then one crashes", bench_cluster_scale,
     "start-cpu,start-time,start-bytes,idle-bytes,join-time,join-bytes,crash-time,crash-bytes"},
    {"pauses", "simulated: an hour in which 10 of 100 nodes keep pausing", bench_cluster_pauses,
     "pauses-downed-paused,pauses-downed-others"},
    {"mesh", "node processes that all publish to each other", bench_cluster_mesh,
     "mesh-delivered,mesh-unreachable,mesh-log-lines"},
    {"keys", "node processes with a key each start at once, and then rest", bench_cluster_keys,
     "keys-start,keys-start-cpu,keys-connections,keys-descriptors,keys-packets"},
    {"guests", "three servers and their guests start at once with one key, and then rest", bench_cluster_guests,
     "guests-start,guests-downed,guests-connections,guests-idle-cpu"},
    {"busy", "node processes with a key each start beside two busy loops", bench_cluster_busy,
     "busy-start,busy-downed"},
    {"idle", "context switches of each of three idle nodes", bench_cluster_idle, "idle-switches,idle-wakeups"},
    {"detection", "time until two nodes find that the third is frozen", bench_cluster_detection, NULL},
    {NULL, NULL, NULL, NULL},
};
