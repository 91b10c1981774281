/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's counter, gauge or histogram. Thread rule: any. All atomics are relaxed, and order nothing. */

#ifndef TROUPE_NODE_MONITOR_METER_H
#define TROUPE_NODE_MONITOR_METER_H

#include <stdatomic.h>

#include <troupe/meter.h>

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
