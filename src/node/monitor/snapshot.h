/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A snapshot of a node's actors. All dispatchers make their parts at the same time. Each walks its actors once, and no
 * mailbox. A dispatcher that does not answer keeps its last part, and is not asked again until it has answered.
 *
 * Thread rule: the holder of the monitor's `collecting`. */

#ifndef TROUPE_NODE_MONITOR_SNAPSHOT_H
#define TROUPE_NODE_MONITOR_SNAPSHOT_H

#include <troupe/monitor.h>

#include "actor/api/actor.h"
#include "actor/api/mailbox.h"
#include "base/histogram.h"
#include "base/json_writer.h"
#include "node/monitor/mail_sources.h"
#include "node/monitor/state.h"

/* ---- wait sampler ---------------------------------------------------------------------------- */

/* Measures time in mailboxes without timestamps in messages. A sample notes the length of a backlog, and an alarm looks
 * until the actor has taken that many messages. Samples start at the head of the run queue, and where snapshots find mail.
 *
 * Thread rule: one dispatcher. Any thread may read the entries of `waits` that a snapshot has counted. */

constexpr uint32_t TRP_WAIT_SAMPLES_MAX = 16;
constexpr uint32_t TRP_WAIT_BEHAVIORS_MAX = 64; /* The last one is "other". */

typedef struct trp_behavior_waits {
    char behavior[TRP_LABEL_SIZE];
    trp_histogram_t times;
} trp_behavior_waits_t;

typedef struct trp_wait_sample {
    uint64_t actor; /* 0: the entry is free. */
    uint64_t since_ns;
    uint64_t previous_ns; /* The result of this actor's sample before. */
    trp_backlog_t ahead;  /* Up to the sampled message. */
} trp_wait_sample_t;

typedef struct trp_wait_sampler {
    trp_alarm_t alarm;
    uint64_t pick_ns;
    uint64_t until_ns;
    trp_wait_sample_t samples[TRP_WAIT_SAMPLES_MAX];
    uint32_t waits_len;
    trp_behavior_waits_t waits[TRP_WAIT_BEHAVIORS_MAX];
} trp_wait_sampler_t;

/* ---- snapshot -------------------------------------------------------------------------------- */

constexpr uint32_t TRP_SNAPSHOT_TEXT_SIZE = TRP_LABEL_SIZE;
constexpr uint32_t TRP_SNAPSHOT_WATCHED_MS = 5000; /* A snapshot after a longer break has no rates. */
/* For each dispatcher. The last row is "other", and has the rest. */
constexpr uint32_t TRP_SNAPSHOT_BEHAVIORS_MAX = 64;
constexpr uint32_t TRP_SNAPSHOT_TOP_LEN = 10;
constexpr uint32_t TRP_SNAPSHOT_TREE_LEN = 64;

typedef struct trp_snapshot_behavior {
    char name[TRP_SNAPSHOT_TEXT_SIZE];
    uint64_t actors;
    uint64_t size;
    uint64_t stash_size;
    uint64_t mail;
    uint64_t mail_size;
    uint64_t mail_max;
    uint64_t waiting; /* Parked or paused senders. */
    uint64_t slow;    /* Receivers with a congested mailbox. */
} trp_snapshot_behavior_t;

/* An actor, or a topic, which has only a name and a weight. */
typedef struct trp_snapshot_row {
    uint64_t weight; /* Messages in the mailbox, samples, deliveries or time: as its list says. */
    char name[TRP_SNAPSHOT_TEXT_SIZE];
    char entity[TRP_HANDLER_TEXT_SIZE]; /* Its kind and key, or "". */
    char behavior[TRP_SNAPSHOT_TEXT_SIZE];
    char topics[TRP_MAIL_TOPICS_SIZE];  /* Its subscriptions, */
    char sources[TRP_MAIL_TOPICS_SIZE]; /* and those that have filled its mailbox. */
    const char *state;                  /* Static: "waiting", "dropping", "skipping", "slow" or "". */
    uint32_t children;                  /* For a behavior: its actors. */
    uint64_t wait_ns;
    uint64_t mail_size; /* The part of a behavior's weight that is mail. */
} trp_snapshot_row_t;

typedef enum trp_snapshot_list {
    TRP_SNAPSHOT_MAILBOXES, /* The fullest. */
    TRP_SNAPSHOT_RUNNING,   /* By samples. */
    TRP_SNAPSHOT_TOPICS,    /* By deliveries since the last snapshot with details. */
    TRP_SNAPSHOT_TREE,      /* Actors that have a name or children, with their mail. */
    TRP_SNAPSHOT_BLOCKING,  /* Actors that hold a default dispatcher, by milliseconds. */
    TRP_SNAPSHOT_BEHAVIORS, /* By bytes. */
    TRP_SNAPSHOT_LISTS,
} trp_snapshot_list_t;

typedef struct trp_snapshot_handler {
    trp_snapshot_row_t actor; /* Its weight is its mail. */
    troupe_ref_t ref;
    trp_handler_report_t report;
} trp_snapshot_handler_t;

/* The oldest first. */
typedef struct trp_snapshot_handlers {
    uint32_t len;
    trp_snapshot_handler_t items[TRP_SNAPSHOT_TOP_LEN];
} trp_snapshot_handlers_t;

struct trp_snapshot_part {
    trp_counters_t user;
    trp_counters_t system;
    uint64_t spawned;
    uint64_t subscriptions;
    const trp_histogram_t *request_times;
    const trp_behavior_waits_t *waits;
    uint32_t waits_len;
    uint32_t behaviors_len;
    trp_snapshot_behavior_t behaviors[TRP_SNAPSHOT_BEHAVIORS_MAX];
    /* Only with details: the topics of drops, open handlers, deferred calls, and the lists, one after the other. */
    char dropped_topics[TROUPE_DROP_LEN][TRP_LABEL_SIZE];
    trp_snapshot_handlers_t handlers;
    trp_snapshot_handlers_t deferred;
    uint32_t lens[TRP_SNAPSHOT_LISTS];
    uint32_t rows_len;
    trp_snapshot_row_t rows[];
};

/* The sums of all parts, and of what belongs to no dispatcher. */
typedef struct trp_snapshot_totals {
    troupe_flow_t user;
    troupe_flow_t system;
    uint64_t actors;
    uint64_t spawned;
    uint64_t subscriptions;
    uint64_t mail;
    uint64_t waiting;
    uint64_t actor_bytes;
    trp_histogram_t request_times;
    uint32_t late; /* Dispatchers that have not answered. */
    bool is_late[TRP_DISPATCHERS_MAX];
} trp_snapshot_totals_t;

/* The figures of a whole node; see trp_report_collect. */
typedef struct trp_node_record {
    trp_snapshot_totals_t totals;
    trp_incidents_t incidents;
    troupe_pubsub_stats_t pubsub;
    const trp_histogram_t *request_times;
    uint64_t started_ns, names_max, memory_limit;
    uint64_t process_bytes, message_bytes, link_bytes, other_bytes;
    uint64_t reconnects, skipped_fields;
    bool is_up, is_away;
} trp_node_record_t;

troupe_err_t trp_snapshot_init(trp_monitor_t *monitor);

/* Renews the monitor's `parts` and `busy_ns`. With `running`, the parts have details, and name those actors. */
void trp_snapshot_take(trp_monitor_t *monitor, const trp_top_keys_t *running, trp_snapshot_totals_t *ret_totals);

/* Adds the members that describe an open handler to the open object. */
void trp_snapshot_write_handler(trp_json_t *json, const trp_handler_report_t *handler);

/* "default-0", "system-0". Returns `out`. */
const char *trp_snapshot_dispatcher_name(const trp_runtime_t *runtime, uint32_t index,
                                         char out[TRP_SNAPSHOT_TEXT_SIZE]);

#endif
