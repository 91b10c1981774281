/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Schedules: named entries that a durable topic appends at a time, in a period, or by a cron line.
 *
 *     options = TROUPE_WITH(schedule, .topic = "jobs", .name = "report", .cron = "30 2 * * *", .zone = "Europe/Berlin");
 *     err = troupe_schedule_set(node, options, 5000, NULL, &problem);
 *
 * The topic stores its schedules, so no program needs to run. Each due time appends the entry exactly once, and never
 * early by the clock of the topic's server. Times that were missed, as in an outage, append it once together.
 *
 * Thread rule and errors: as the blocking functions of <troupe/durable.h>. */

#ifndef TROUPE_SCHEDULE_H
#define TROUPE_SCHEDULE_H

#include <troupe/contract.h>
#include <troupe/durable.h>

TROUPE_BEGIN_DECLS

/* For each topic. A schedule for one time counts until an hour after that time. */
#define TROUPE_SCHEDULES_LEN_MAX 10000u
#define TROUPE_SCHEDULES_SIZE_MAX (64u * 1024u * 1024u)

/* Give exactly one of `at_ms`, `delay_ms`, `every_ms` and `cron`. The texts have at most 255 bytes. */
typedef struct troupe_schedule_options {
    size_t size; /* sizeof(troupe_schedule_options_t) */
    const char *topic;
    const char *name;
    /* Once, at this time since 1970, or now if that has passed. A time that is over an hour ago may have been served
     * already, so it appends nothing. */
    uint64_t at_ms;
    /* Once, after this time of at most 366 days. When it has run, setting it again begins a new delay. */
    uint64_t delay_ms;
    uint64_t every_ms; /* After each such period from now, of at most 366 days. */
    /* Minute, hour, day of month, month and day of week, as in crontab(5), or a word such as @daily. A time that the
     * clock skips is due at the change, and one that it repeats is due once. A line whose minute or hour begins with a
     * star just follows the clock. */
    const char *cron;
    /* For `cron`: a name such as "Europe/Berlin"; NULL: UTC. The schedule stores the zone's rules for 50 years, from this
     * machine's /usr/share/zoneinfo or $TZDIR. Setting it again takes over newer rules. */
    const char *zone;
    troupe_type_t type; /* The entry, as for a publish. 0: TROUPE_TYPE_BYTES. */
    const void *body;
    size_t body_size;
    troupe_text_t key;
    const troupe_header_t *headers;
    size_t headers_len;
} troupe_schedule_options_t;

#define TROUPE_SCHEDULE_OPTIONS_INIT                                                                                   \
    {                                                                                                                  \
        sizeof(troupe_schedule_options_t), 0, 0, 0, 0, 0, 0, 0, {0}, 0, 0, {0, 0}, 0, 0                                \
    }

/* Creates the schedule with that name, or replaces it. Setting it again changes nothing, so each worker may do so at its
 * start. If only the entry differs, the next time stays too, except after a delay.
 *
 * `ret_next_ms` gets the next time, or 0 if there is none. After EINVAL, `ret_problem` names the wrong option or field,
 * and without it the log does. Both may be NULL. EFULL: the store is full, or the topic has its most schedules. ETYPE,
 * EBODY or ETOOBIG for the entry. */
TROUPE_API troupe_err_t troupe_schedule_set(troupe_node_t *node, const troupe_schedule_options_t *options,
                                            uint32_t timeout_ms, uint64_t *ret_next_ms, troupe_problem_t *ret_problem);

/* Removes the schedule. Entries that it has appended stay. ENOENT: there is none, which may also be so because this call
 * has lost an answer, and asked again. */
TROUPE_API troupe_err_t troupe_schedule_cancel(troupe_node_t *node, const char *topic, const char *name,
                                               uint32_t timeout_ms);

/* Valid until the callback returns. The first six fields are as they were set, with empty texts for NULL. */
typedef struct troupe_schedule {
    troupe_text_t name;
    uint64_t at_ms;
    uint64_t delay_ms;
    uint64_t every_ms;
    troupe_text_t cron;
    troupe_text_t zone;
    uint64_t next_ms;
    uint64_t last_ms;            /* When it has last appended; 0: never. */
    const troupe_entry_t *entry; /* It has no number and no time. */
} troupe_schedule_t;

typedef troupe_err_t (*troupe_schedule_fn)(const troupe_schedule_t *schedule, void *context);

/* Calls `fn` for each schedule that has a next time, by name, and returns its first error. `timeout_ms` is for each
 * page. */
TROUPE_API troupe_err_t troupe_schedule_list(troupe_node_t *node, const char *topic, uint32_t timeout_ms,
                                             troupe_schedule_fn fn, void *context);

TROUPE_END_DECLS

#endif
