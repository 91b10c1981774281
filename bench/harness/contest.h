/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Several that do the same work: each has its run in every round, so that drift of the machine meets all of them, and
 * one is set beside another by what both did in the same round. */

#ifndef TROUPE_BENCH_CONTEST_H
#define TROUPE_BENCH_CONTEST_H

#include <stddef.h>
#include <stdint.h>

#include "measure.h"

#define BENCH_CONTENDERS_MAX 8u
#define BENCH_MATCHES_MAX 16u
#define BENCH_ALONE SIZE_MAX

typedef struct bench_match {
    size_t who;    /* Index of a contender. */
    size_t beside; /* Of another; BENCH_ALONE: of none. */
    bench_row_t *row;
    bench_row_t
        *sent; /* Gets the rate at which calls were sent, where runs tell it. NULL: not wanted. */
} bench_match_t;

typedef struct bench_contest {
    bench_contender_t contenders[BENCH_CONTENDERS_MAX];
    size_t contender_len;
    bench_match_t matches[BENCH_MATCHES_MAX];
    size_t match_len;
    uint64_t messages;       /* Of each run; 0: as many as the wanted time takes. */
    uint64_t messages_start; /* Of the first warm-up run; 0: 1,000. */
} bench_contest_t;

/* Adds a contender, and returns its index. */
size_t bench_contest_add(bench_contest_t *contest, bench_run_fn run, void *context);
void bench_contest_match(bench_contest_t *contest, const bench_match_t *match);

/* Warms all up, makes the rounds, fills the rows and shows them. */
bool bench_contest_run(const bench_context_t *context, bench_contest_t *contest);

#endif
