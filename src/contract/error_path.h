/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What is wrong with a message, in words. The reason is said where it is found; the path to it is
 * put in front on the way back, so that nothing is kept about the path of a message that is good:
 *
 *     ": 120 bytes, at most 100" -> "text: ..." -> "[3].text: ..." -> "history[3].text: ..."
 *
 * Thread rule: pure, on the caller's memory. A problem may be NULL everywhere: nobody asked. */

#ifndef TROUPE_CONTRACT_ERROR_PATH_H
#define TROUPE_CONTRACT_ERROR_PATH_H

#include <inttypes.h>

#include <troupe/contract.h>

#include "base/attr.h"

static inline void trp_problem_clear(troupe_problem_t *problem)
{
    if (problem != NULL) {
        problem->text[0] = '\0';
    }
}

/* Says the reason. Returns false, for functions that say whether something is good. */
bool trp_problem_say(troupe_problem_t *problem, const char *format, ...) TRP_PRINTF(2, 3) TRP_COLD;

/* Puts the name of a field, or the place in a list, in front. */
void trp_problem_in(troupe_problem_t *problem, const char *name) TRP_COLD;
void trp_problem_at(troupe_problem_t *problem, uint32_t index) TRP_COLD;

/* Nothing more comes in front. */
void trp_problem_end(troupe_problem_t *problem) TRP_COLD;

#endif
