/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes cron lines, the files of zones, and their rules: the next time must lie ahead. The input's first line is the cron
 * line. The rest is a zone's file, or else is taken as rules. */

/* Must reach: trp_cron_parse trp_cron_next trp_zone_parse trp_zone_span */

#include <stdlib.h>

#include "durable/calendar/cron.h"
#include "durable/calendar/zone.h"

#define NOW_MS UINT64_C(1800000000000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size > 0 ? memchr(data, '\n', size) : NULL;
    trp_buf_t parsed = {.limit = TRP_ZONE_RULES_SIZE_MAX};
    trp_cron_t cron;
    if (end == NULL) {
        return 0;
    }
    trp_view_t rules = trp_view_make(end + 1, size - (size_t)(end + 1 - data));
    if (trp_zone_parse(rules, NOW_MS / 1000, &parsed) == TROUPE_OK) {
        rules = trp_buf_view(&parsed);
    }
    if (trp_cron_parse(trp_view_make(data, (size_t)(end - data)), &cron, &(troupe_problem_t){0}) == TROUPE_OK) {
        const uint64_t next_ms = trp_cron_next(&cron, rules, NOW_MS);
        if (next_ms != 0 && next_ms <= NOW_MS) {
            abort();
        }
    }
    trp_buf_fini(&parsed);
    return 0;
}
