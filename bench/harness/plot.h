/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Charts of a report, drawn by gnuplot. */

#ifndef TROUPE_BENCH_PLOT_H
#define TROUPE_BENCH_PLOT_H

#include "report.h"

/* Whether a chart can be drawn there, before anything is measured: its name ends in .svg or .png, it can
 * be written, and gnuplot is installed. False with a complaint. */
bool bench_plot_check(const char *file);

/* Draws the rates of the report into `file`: lines over clients or sizes where rows have an x, bars
 * otherwise. For `cluster`, draws time and traffic over nodes.
 * False with a complaint, also when there is nothing to draw. */
bool bench_plot(const bench_report_t *report, const char *file);

#endif
