/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Time zones. The C library knows only one zone for each process, and the packaged libraries need C++, so this reads
 * the system's TZif files (RFC 9636) itself.
 *
 * The program that sets a schedule turns the file into *rules*, which the topic stores. So the schedule also runs on a
 * server that lacks the file. A server that has the file renews the rules. They are pairs of varints, and no rules mean
 * UTC:
 *
 *     a time in Unix seconds | the offset from UTC from then on, in seconds, plus two days
 *
 * Thread rule: any thread. Only trp_zone_load blocks. */

#ifndef TROUPE_DURABLE_CALENDAR_ZONE_H
#define TROUPE_DURABLE_CALENDAR_ZONE_H

#include "base/buf.h"

constexpr int64_t TRP_ZONE_DAY_S = 86400;
constexpr int TRP_ZONE_YEARS = 50; /* The rules reach this far. After that, the last offset stays. */
constexpr uint32_t TRP_ZONE_RULES_SIZE_MAX = 4096;

/* Writes the rules from two days before `now_s` on. The file is in $TZDIR, or else in /usr/share/zoneinfo. ENOENT: there
 * is no such zone; ENOMEM. */
troupe_err_t trp_zone_load(const char *name, int64_t now_s, trp_buf_t *rules);
/* The same for the bytes of a file. EPROTOCOL, ETOOBIG, ENOMEM. */
troupe_err_t trp_zone_parse(trp_view_t file, int64_t now_s, trp_buf_t *rules);

/* A time in which the offset does not change. */
typedef struct trp_zone_span {
    int64_t offset_s; /* Local time minus UTC. */
    int64_t end_s;    /* The next change; INT64_MAX: there is none. */
} trp_zone_span_t;

/* Malformed rules end early. */
trp_zone_span_t trp_zone_span(trp_view_t rules, int64_t time_s);
/* The first time at which the zone's clock shows `local_s`, or skips it. */
int64_t trp_zone_find(trp_view_t rules, int64_t local_s);

#endif
