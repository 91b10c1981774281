/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides which side of a split survives.
 *
 * Every strategy but keep-all and the witness guarantees that at most one of any disjoint sides wins in a given set.
 * The set holds all voters from before the split, including those downed since. It excludes processes that have
 * certainly stopped. They are on no side, so omitting them cannot produce two winners, even if the sides know of
 * different ones.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_QUORUM_H
#define TROUPE_CLUSTER_MEMBERSHIP_QUORUM_H

#include <stddef.h>
#include <stdint.h>

typedef enum trp_quorum_strategy {
    TRP_QUORUM_DEFAULT = 0,  /* TRP_QUORUM_MAJORITY */
    TRP_QUORUM_MAJORITY = 1, /* More than half; exactly half with the lowest address. */
    TRP_QUORUM_STATIC = 2,   /* At least `quorum_len`, and more than half in any case. */
    TRP_QUORUM_OLDEST = 3,   /* With the oldest; a lone oldest gives way to all the others together,
                                but of two members the oldest stays. */
    TRP_QUORUM_DOWN_ALL = 4, /* Every side stops. */
    TRP_QUORUM_KEEP_ALL = 5, /* Every side survives: see split_brain.h. */
    TRP_QUORUM_LEASE = 6,    /* See split_lease.h. Beside other strategies, it counts as the majority. */
    TRP_QUORUM_WITNESS = 7,  /* keep-majority with a shared database. Both halves of a tie pass here, and the
                                lease's record admits one. */
} trp_quorum_strategy_t;

/* One member of the set. */
typedef struct trp_quorum_voter {
    const char *address; /* "" if unknown, which sorts last. */
    uint64_t uid;
    uint64_t up_number; /* 0: not up yet, which counts as youngest. */
    bool on_side;
} trp_quorum_voter_t;

/* No side wins in an empty set. */
bool trp_quorum_wins(trp_quorum_strategy_t strategy, uint32_t quorum_len, const trp_quorum_voter_t *voters, size_t len);

#endif
