/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The frames of wire.h that concern results and schedules. wire.c writes and reads them.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_DURABLE_WIRE_JOBS_H
#define TROUPE_DURABLE_WIRE_JOBS_H

#include <troupe/durable.h>

#include "durable/entry.h"

constexpr uint32_t TRP_DURABLE_RESULT_AGE_MS = 86400000; /* A consumer's default. */
/* An encoded result: a new entry, which may be a wrapper. */
constexpr uint32_t TRP_DURABLE_RESULT_SIZE_MAX = TRP_DURABLE_WRAPPED_SIZE_MAX + 512u;
/* A topic remembers a schedule for one time for this long after it has run. */
constexpr uint32_t TRP_DURABLE_SPENT_MS = 3600000;
#define TRP_DURABLE_TIME_MAX_MS UINT64_C(253402300799999) /* The end of the year 9999. */

/* A RESULT. */
typedef struct trp_durable_result {
    uint64_t seq;
    uint64_t wait_ms;
} trp_durable_result_t;

/* Its answer. */
typedef struct trp_durable_outcome {
    uint64_t state;            /* A troupe_job_state_t. */
    trp_durable_entry_t value; /* Without a type: there is none. */
    trp_view_t error;
} trp_durable_outcome_t;

/* A SCHEDULE, an item of a SCHEDULE_PAGE, and the body of a stored cell, so its form must not change. The fields are as
 * in troupe_schedule_t. The numbers of the entry have no meaning of their own, so the topic uses three of them:
 *
 *     seq      the entry that the schedule has last appended, or 0
 *     time_ms  the time from which `next_ms` was computed, or 0
 *     missed   the times that it has skipped */
typedef struct trp_durable_schedule {
    trp_view_t name;
    uint64_t setter; /* A random number of the call that has set it, by which a retry is known. */
    uint64_t at_ms;
    uint64_t delay_ms;
    uint64_t every_ms;
    uint64_t next_ms; /* 0: the schedule is *spent*, and has no entry. */
    uint64_t last_ms;
    trp_view_t cron;
    trp_view_t zone;
    trp_view_t rules; /* The zone's (calendar/zone.h). */
    trp_durable_entry_t entry;
} trp_durable_schedule_t;

static inline bool trp_durable_has_one_timing(const trp_durable_schedule_t *schedule)
{
    const int once_len = (schedule->at_ms != 0) + (schedule->delay_ms != 0);
    return once_len + (schedule->every_ms != 0) + (schedule->cron.size > 0) == 1;
}

typedef struct trp_durable_scheduled {
    uint64_t next_ms;
} trp_durable_scheduled_t;

/* For CANCEL, and for SCHEDULES, whose page begins after the name. */
typedef struct trp_durable_named {
    trp_view_t name;
} trp_durable_named_t;

/* As the functions of wire_items.h. */
troupe_err_t trp_durable_put_schedule(trp_buf_t *out, const trp_durable_schedule_t *schedule);
bool trp_durable_take_schedule(trp_view_t *in, trp_durable_schedule_t *ret_schedule);

#endif
