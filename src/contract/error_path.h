/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Error texts for invalid messages. The reason is set where the error is found. The path is prepended while the
 * calls return, so a valid message pays nothing for it:
 *
 *     ": 120 bytes, at most 100" -> "text: ..." -> "[3].text: ..." -> "history[3].text: ..."
 *
 * Thread rule: pure, on the caller's memory. `problem` may always be NULL. */

#ifndef TROUPE_CONTRACT_ERROR_PATH_H
#define TROUPE_CONTRACT_ERROR_PATH_H

#include <inttypes.h>

#include <troupe/contract.h>

#include "base/attr.h"

static inline void trp_problem_clear(troupe_problem_t *problem)
{
    if (problem != nullptr) {
        problem->text[0] = '\0';
    }
}

/* Sets the reason. Returns false, so that a check can return this call. */
bool trp_problem_set(troupe_problem_t *problem, const char *format, ...) TRP_PRINTF(2, 3) TRP_COLD;

/* Prepend a field name or a list index. */
void trp_problem_in(troupe_problem_t *problem, const char *name) TRP_COLD;
void trp_problem_at(troupe_problem_t *problem, uint32_t index) TRP_COLD;

/* Finishes the text: removes the leading ": " if the path is empty. */
void trp_problem_end(troupe_problem_t *problem) TRP_COLD;

#endif
