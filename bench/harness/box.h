/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The box: what the bare machine costs at this moment.
 *
 * A shared machine drifts by up to two times between minutes. Each program run measures three costs
 * that everything else is made of, so that its figures can be read against them: a malloc+free pair,
 * the hop of a cache line between two cores, and the wake-up of a thread that sleeps in the kernel.
 * The scale is how much of the reference machine's speed was there: the geometric mean of reference
 * over measured cost, at least 0.5 and at most 1. It is reported, and changes no target.
 * A host may move the cores of a virtual machine every few seconds, so it is taken after each run, too. */

#ifndef TROUPE_BENCH_BOX_H
#define TROUPE_BENCH_BOX_H

#include "report.h"

/* The scale right after a run that took so long; takes 60 ms. 0: it was not measured, as the run was too short to
 * be worth it. */
double bench_box_scale_after(uint64_t run_ns);

/* Measures for 0.6 s and adds four rows to the report. */
bool bench_box_report(bench_report_t *report);

#endif
