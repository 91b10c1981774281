/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The monitor of a node. Every node has one, also without an address, because other members ask for its report.
 *
 *     HTTP session ---job--> worker thread --task--> each dispatcher: snapshot
 *     other member ---job-->   |    \---------------> other members: their reports
 *     admin session -----------+--> metrics, report, cluster view
 *
 * Thread rule: each group of fields says. */

#ifndef TROUPE_NODE_MONITOR_STATE_H
#define TROUPE_NODE_MONITOR_STATE_H

#include <pthread.h>
#include <stdatomic.h>

#include <troupe/gateway.h>
#include <troupe/monitor.h>

#include "actor/api/stats.h"
#include "base/buf.h"
#include "base/latch.h"
#include "base/top_keys.h"
#include "node/node_private.h"

constexpr uint32_t TRP_MONITOR_JOBS_MAX = 256;
constexpr uint32_t TRP_MONITOR_PEERS_MAX = 1024; /* Members whose reports a cluster view has. */

typedef struct trp_snapshot_part trp_snapshot_part_t;

typedef void (*trp_monitor_job_fn)(trp_monitor_t *monitor, uint64_t argument);

typedef struct trp_monitor_job {
    trp_monitor_job_fn run;
    uint64_t argument;
} trp_monitor_job_t;

/* A check or a metric of the program. Immutable once it is in the list, but for `next`. */
typedef struct trp_monitor_addition {
    struct trp_monitor_addition *_Atomic next; /* The series of a family follow each other. */
    troupe_ready_fn check;                     /* NULL: it is a metric. */
    troupe_metric_fn read;
    struct troupe_meter *meter; /* In place of `read`. Owned. */
    void *user;
    char name[TROUPE_MONITOR_NAME_SIZE_MAX + 1];
    char label[TROUPE_MONITOR_NAME_SIZE_MAX + 1];
    char label_value[TROUPE_MONITOR_NAME_SIZE_MAX + 1];
    char help[];
} trp_monitor_addition_t;

typedef struct trp_monitor_peer {
    uint64_t uid; /* 0: the place is free. */
    bool is_asked;
    uint64_t asked_at;
    uint64_t answered_at;
    trp_buf_t report;
} trp_monitor_peer_t;

typedef struct trp_monitor_timing {
    uint64_t count;
    uint64_t sum_ns;
    uint64_t mean_ns; /* The mean of the last interval that had a timed call. */
    uint64_t at;      /* The end of that interval. */
    uint64_t hash;    /* The name's hash. 0: the entry is free. */
} trp_monitor_timing_t;

/* The counters of the last report, from which the next one works out its rates. */
typedef struct trp_monitor_baseline {
    uint64_t at;
    troupe_flow_t user;
    uint64_t busy_ns[TRP_DISPATCHERS_MAX];
    trp_monitor_timing_t timings[256];
} trp_monitor_baseline_t;

struct trp_monitor {
    /* Immutable after the node's start. */
    trp_node_t *node;
    char address[TROUPE_CLIENT_ADDRESS_SIZE];
    /* Any thread. */
    trp_monitor_addition_t *_Atomic additions; /* Written under `mutex`. */
    trp_latch_t work;                          /* The worker waits here. */
    trp_latch_t answers;                       /* The holder of `collecting` waits here. */
    /* Under `mutex`, which nobody holds for long. */
    pthread_mutex_t mutex;
    pthread_t worker;
    bool has_worker;
    bool is_stopped;
    trp_monitor_job_t jobs[TRP_MONITOR_JOBS_MAX];
    uint32_t jobs_len;
    uint64_t sample_until;  /* The worker samples the dispatchers until then. */
    uint64_t samples;       /* Since the last report. */
    trp_top_keys_t running; /* The actors that these samples found running. */
    trp_monitor_peer_t peers[TRP_MONITOR_PEERS_MAX];
    uint64_t checked_ns; /* When the program's checks last began to run for the admin socket. */
    char failed_checks[512];
    /* Under `collecting`, which is taken before `mutex`, and never on a dispatcher. */
    pthread_mutex_t collecting;
    trp_scatter_gather_t *gather;
    trp_snapshot_part_t *parts[TRP_DISPATCHERS_MAX]; /* The latest of each; NULL: none yet. */
    uint64_t busy_ns[TRP_DISPATCHERS_MAX];
    trp_monitor_baseline_t baseline;
    trp_buf_t report;
};

/* ---- meter ----------------------------------------------------------------------------------- */

/* A program's counter, gauge or histogram. Thread rule: any. All atomics are relaxed, and order nothing. */

struct troupe_meter {
    _Atomic double value;
    _Atomic uint64_t buckets[TROUPE_METER_BOUNDS_MAX + 1]; /* Not cumulative. */
    double bounds[TROUPE_METER_BOUNDS_MAX];
    size_t bound_len;
    size_t label_len;
    /* Sorted by name. The rest is zero. */
    struct {
        char name[TROUPE_MONITOR_NAME_SIZE_MAX + 1];
        char value[TROUPE_MONITOR_NAME_SIZE_MAX + 1];
    } labels[TROUPE_METER_LABELS_MAX];
};

#endif
