/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts, for each invariant, the seeds that checked it and the seeds that had an excuse. */

#ifndef TROUPE_SIMULATOR_TALLY_H
#define TROUPE_SIMULATOR_TALLY_H

#include <stdint.h>

#define TALLY_INVARIANTS 48u
#define TALLY_OF_PROGRAMS 33u /* Only programs check the invariants from this one on. */

/* Why a check may not fail. The most severe faults come first. */
typedef enum excuse {
    EXCUSE_NONE,
    EXCUSE_PARTITION,
    EXCUSE_PAUSE,
    EXCUSE_SLOW,
    EXCUSE_SILENCE,
    EXCUSE_CRASH,
    EXCUSE_SECOND_CLUSTER,
    EXCUSE_END_WHILE_JOINING,
    EXCUSE_DNS,
    EXCUSE_COPY,
    EXCUSE_RESTORE,
    EXCUSE_DRIFT,
    EXCUSE_KEEP_ALL,
    EXCUSE_UNINFORMED,
    EXCUSE_SHRUNK,
    EXCUSE_NO_SEED,
    EXCUSE_MAJORITY_STOPPED,
    EXCUSE_VERDICT_CUT,
    EXCUSE_VERDICT_GONE,
    EXCUSE_LEASE_EXPIRED,
    EXCUSE_MEMBERS_GONE,
    EXCUSE_BLACKOUT_STORE,
    EXCUSE_STORE,
    EXCUSE_LOSING_SIDE,
    EXCUSE_ENDED,
    EXCUSE_RECENT_FAULT,
    EXCUSE_FULL,
    EXCUSE_SAME_MOMENT,
    EXCUSE_MOVED,
    EXCUSE_DROPPED,
    EXCUSE_NO_STORE,
    EXCUSE_NOT_SAMPLED,
    EXCUSE_LEN,
} excuse_t;

/* The tally of one run. Each word has a bit for each excuse_t. */
typedef struct tally {
    uint32_t met[TALLY_INVARIANTS];
    uint32_t violated[TALLY_INVARIANTS];
} tally_t;

/* Numbers of seeds. The column EXCUSE_LEN counts seeds with any excuse. Processes share it. */
typedef struct tally_sum {
    _Atomic uint64_t met[TALLY_INVARIANTS][EXCUSE_LEN + 1];
    _Atomic uint64_t violated[TALLY_INVARIANTS][EXCUSE_LEN + 1];
    _Atomic uint64_t excused;            /* For any invariant. */
    _Atomic uint64_t excused_membership; /* For one about who is in which cluster. */
} tally_sum_t;

bool tally_knows(const char *invariant);
void tally_note(tally_t *tally, const char *invariant, bool is_violated, excuse_t excuse);
void tally_add(tally_sum_t *sum, const tally_t *tally);
void tally_print(const tally_sum_t *sum);

static inline excuse_t excuse_if(bool applies, excuse_t excuse)
{
    return applies ? excuse : EXCUSE_NONE;
}

/* The more severe of the two. */
static inline excuse_t excuse_either(excuse_t a, excuse_t b)
{
    return a == EXCUSE_NONE || (b != EXCUSE_NONE && b < a) ? b : a;
}

#endif
