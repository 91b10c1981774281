/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Measures time in mailboxes without timestamps in messages. A sample notes the length of a backlog, and an alarm looks
 * until the actor has taken that many messages. Samples start at the head of the run queue, and where snapshots find mail.
 *
 * Thread rule: one dispatcher. Any thread may read the entries of `waits` that a snapshot has counted. */

#ifndef TROUPE_NODE_MONITOR_WAIT_SAMPLER_H
#define TROUPE_NODE_MONITOR_WAIT_SAMPLER_H

#include "actor/api/mailbox.h"
#include "base/histogram.h"

#define TRP_WAIT_SAMPLES_MAX 16u
#define TRP_WAIT_BEHAVIORS_MAX 64u /* The last one is "other". */

typedef struct trp_behavior_waits {
    char behavior[160];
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

/* Samples for the next minutes. A new sampler is zeroed. */
void trp_wait_sampler_run(trp_wait_sampler_t *sampler, trp_dispatcher_t *d);
/* Samples the actor's newest message, unless a sample is open. Returns the longest recent wait that is known. */
uint64_t trp_wait_sampler_add(trp_wait_sampler_t *sampler, const troupe_actor_t *cell);
/* The index in `waits`. */
uint32_t trp_wait_sampler_find(trp_wait_sampler_t *sampler, const char *behavior);

#endif
