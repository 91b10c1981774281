/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/histogram.h"

#include "base/number.h"

void trp_histogram_add(trp_histogram_t *histogram, uint64_t ns)
{
    /* The highest bit gives the power of two, and the two bits below it the step within that power. */
    const uint32_t power = 63u - (uint32_t)__builtin_clzll(ns | 4u);
    const uint32_t step = 4 * power + ((uint32_t)(ns >> (power - 2)) & 3u);

    trp_counter_add(&histogram->steps[trp_min_u32(step, TRP_HISTOGRAM_STEPS - 1)], 1);
    trp_counter_add(&histogram->sum_ns, ns);
}

void trp_histogram_merge(trp_histogram_t *sum, const trp_histogram_t *other)
{
    trp_counter_add(&sum->sum_ns, trp_counter_get(&other->sum_ns));
    for (uint32_t i = 0; i < TRP_HISTOGRAM_STEPS; i++) {
        trp_counter_add(&sum->steps[i], trp_counter_get(&other->steps[i]));
    }
}

uint64_t trp_histogram_count(const trp_histogram_t *histogram, uint32_t power)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < TRP_HISTOGRAM_STEPS && i < 4 * power; i++) {
        count += trp_counter_get(&histogram->steps[i]);
    }
    return count;
}

uint64_t trp_histogram_quantile(const trp_histogram_t *histogram, uint32_t permille)
{
    const uint64_t wanted = (trp_histogram_count(histogram, 64) * permille + 999) / 1000;
    uint64_t seen = 0;
    for (uint32_t i = 0; i < TRP_HISTOGRAM_STEPS && wanted > 0; i++) {
        seen += trp_counter_get(&histogram->steps[i]);
        if (seen >= wanted) {
            const uint64_t step_width = (UINT64_C(1) << i / 4) / 4;
            return step_width * (5 + i % 4) - 1;
        }
    }

    return 0;
}
