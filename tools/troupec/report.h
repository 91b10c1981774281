/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reports a contract's errors in a form that people can read:
 *
 *     bank.troupe:3:14: error: there is no type `txt`
 *         2 owner: txt(64);
 *                  ^~~
 *     hint: did you mean `text`?
 *
 * Errors are gathered and printed in the order of their places, the first TRC_ERRORS_MAX of them.
 *
 * Thread rule: a report belongs to its thread. */

#ifndef TROUPEC_REPORT_H
#define TROUPEC_REPORT_H

#include <stddef.h>
#include <stdio.h>

#include "arena.h"
#include "base/attr.h"
#include "source.h"

constexpr int TRC_ERRORS_MAX = 30;

typedef struct trc_error {
    trc_place_t place;
    const char *text;
    const char *hint;  /* NULL: none. */
    trc_place_t other; /* A second place that has to do with it; without a source: none. */
    const char *other_text;
    size_t file;  /* The order in which files were first complained about. */
    size_t order; /* Among errors of one place. */
} trc_error_t;

typedef struct trc_report {
    trp_arena_t *arena;
    bool is_warnings; /* The entries are printed as warnings. */
    trc_error_t errors[TRC_ERRORS_MAX];
    size_t len; /* Counts all errors, also those that did not fit. */
} trc_report_t;

/* An error at a place; a place without a source is none in particular. */
void trc_report_error(trc_report_t *report, trc_place_t place, const char *format, ...) TRP_PRINTF(3, 4);

/* Adds to the last error what may help. */
void trc_report_hint(trc_report_t *report, const char *format, ...) TRP_PRINTF(2, 3);

/* Adds "did you mean `...`?" when one of the candidates is near. Returns whether it was. */
bool trc_report_suggest(trc_report_t *report, const char *word, const char *const *candidates, size_t len);

/* Adds another place to the last error: "the first one is here". */
void trc_report_other(trc_report_t *report, trc_place_t place, const char *text);

void trc_report_print(trc_report_t *report, FILE *out);

#endif
