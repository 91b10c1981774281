/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Measuring a case: a warm-up that also finds out how many messages make a run long enough, then the
 * runs, each after a run of its baseline if there is one, so that drift of the machine meets both. */

#ifndef TROUPE_BENCH_MEASURE_H
#define TROUPE_BENCH_MEASURE_H

#include <stdint.h>

#include "command.h"
#include "report.h"
#include "sample.h"

/* Makes one run of `messages` messages (what that means is the case's own). False: there is no value, but
 * the sample's `lost` counts. */
typedef bool (*bench_run_fn)(void *context, uint64_t messages, bench_sample_t *ret_sample);

/* Who does the work, and how much of it is a run. */
typedef struct bench_contender {
    bench_run_fn run;
    void *context;
    uint64_t messages;
    uint64_t messages_max; /* 0: no limit. */
    uint64_t lost;         /* In runs that gave no value: to warm up, and one that failed. */
} bench_contender_t;

/* One run. */
bool bench_contender_run(bench_contender_t *side, bench_sample_t *ret_sample);
/* Runs with more and more messages until a run takes about so long; or just one run, when the number is fixed. */
bool bench_contender_warm_up(bench_contender_t *side, uint64_t ns, bool fixed);

typedef struct bench_plan {
    bench_run_fn run;
    void *context;
    bench_run_fn baseline; /* NULL: none. */
    void *baseline_context;
    uint64_t messages_start; /* Size of the first warm-up run. */
    uint64_t messages_max;   /* 0: no limit. */
    uint64_t runs_min;       /* More runs than the options ask for, if those are fewer. */
    bool quiet;              /* The row is not shown: the case has a table of its own. */
    bool fixed;              /* Runs have messages_start messages, however long that takes. */
    double seconds;          /* Of a published run; 0: there is no such thing. */
} bench_plan_t;

/* How long a run is to be, of a case whose published runs have so many seconds (0: it has none). */
uint64_t bench_measure_ns(const bench_context_t *context, double published_seconds);

/* Runs the plan and fills row->runs. --messages makes any plan a fixed one. The row is shown. */
bool bench_measure(const bench_context_t *context, const bench_plan_t *plan, bench_row_t *row);

/* The client counts that were asked for; else the case's own, up to a 0. */
bench_list_t bench_measure_counts(const bench_context_t *context, const uint32_t *usual);

/* Measures with each of these counts, until one fails. */
bool bench_measure_clients(const bench_context_t *context, const uint32_t *usual,
                           bool (*measure)(const bench_context_t *context, uint64_t clients));

#endif
