/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cron lines as in crontab(5), and the times that they mean in a zone.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_DURABLE_CALENDAR_CRON_H
#define TROUPE_DURABLE_CALENDAR_CRON_H

#include <troupe/contract.h>

#include "base/view.h"

enum { TRP_CRON_MINUTE, TRP_CRON_HOUR, TRP_CRON_DAY, TRP_CRON_MONTH, TRP_CRON_WEEKDAY, TRP_CRON_FIELDS };

typedef struct trp_cron {
    uint64_t values[TRP_CRON_FIELDS]; /* A bit for each. Sunday is 0. */
    bool has_star[TRP_CRON_FIELDS];   /* The field begins with one. */
} trp_cron_t;

/* EINVAL: the problem names the field. */
troupe_err_t trp_cron_parse(trp_view_t line, trp_cron_t *ret_cron, troupe_problem_t *ret_problem);

/* Whether the line names times of the day. Otherwise its minute or its hour has a star. */
static inline bool trp_cron_is_fixed(const trp_cron_t *cron)
{
    return !cron->has_star[TRP_CRON_MINUTE] && !cron->has_star[TRP_CRON_HOUR];
}

/* The first time after `after_ms`, in a zone with those rules (zone.h). 0: there is none.
 *
 * If the minute or the hour has a star, the line follows the clock through its changes. Otherwise a time that the clock
 * skips is due at the change, and one that it repeats is due only the first time. */
uint64_t trp_cron_next(const trp_cron_t *cron, trp_view_t rules, uint64_t after_ms);

/* The time that takes the place of `next_ms` when the zone gets new rules. A fixed line keeps that local time, even if it
 * is now in the past, so it neither repeats nor loses one. Any other line follows the clock from `now_ms` on. */
uint64_t trp_cron_convert(const trp_cron_t *cron, trp_view_t old_rules, trp_view_t rules, uint64_t next_ms,
                          uint64_t now_ms);

#endif
