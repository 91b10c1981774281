/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the problems in a cluster view, by the rules of clients/dashboard/findings.json. dashboard.js describes
 * them. */

#ifndef TROUPE_TOOL_FINDINGS_H
#define TROUPE_TOOL_FINDINGS_H

#include <cjson/cJSON.h>

/* Copies the rows of one list of all reports, and gives each a "node". The list "members" has the members, with the
 * fields of their reports. The caller deletes the array. */
cJSON *findings_gather(const cJSON *members, const char *list);
/* Takes out the first row with the largest number in `key`, or the first of all if `key` is NULL. NULL: there is none. */
cJSON *findings_take_largest(cJSON *rows, const char *key);
/* An array of printable sentences, which the caller deletes. They say either what is wrong, or what is only worth knowing. */
cJSON *findings_make(const cJSON *members, bool is_advice);

#endif
