/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A histogram of times, with four steps for each power of two.
 *
 * Thread rule: one thread writes, and any thread reads. */

#ifndef TROUPE_BASE_HISTOGRAM_H
#define TROUPE_BASE_HISTOGRAM_H

#include "base/counter.h"

constexpr uint32_t TRP_HISTOGRAM_STEPS = 168; /* Up to 2^42 ns. */

typedef struct trp_histogram {
    _Atomic uint64_t sum_ns;
    _Atomic uint64_t steps[TRP_HISTOGRAM_STEPS];
} trp_histogram_t;

void trp_histogram_add(trp_histogram_t *histogram, uint64_t ns);
void trp_histogram_merge(trp_histogram_t *sum, const trp_histogram_t *other);
/* Counts the times below 2^power ns. A power of 64 counts all. */
uint64_t trp_histogram_count(const trp_histogram_t *histogram, uint32_t power);
/* Rounded up to the end of its step. 0 if the histogram is empty. */
uint64_t trp_histogram_quantile(const trp_histogram_t *histogram, uint32_t permille);

#endif
