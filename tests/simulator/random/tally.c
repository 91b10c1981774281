/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of checks and excuses that ends the simulator's output. */

#include "simulator/random/tally.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static_assert(EXCUSE_LEN <= 32, "an excuse is a bit of a word");

static const char *const invariants[TALLY_INVARIANTS] = {
    "split-brain", "second-cluster", "needless-down",  "membership",   "refused",       "order",
    "no-loss",     "delivery-time",  "flow",           "one-result",   "at-most-once",  "history",
    "one-owner",   "entity-order",   "entity-no-loss", "durable",      "fence",         "outbox",
    "consumer",    "jobs",           "presence",       "follow",       "last-order",    "last-complete",
    "last-no-gap", "last-converges", "last-marker",    "last-bounded", "balance",       "convergence",
    "waiting",     "availability",   "determinism",    "crash",        "error",         "publish-no-loss",
    "job-no-loss", "drops-counted",  "latest",         "gap",          "free-member",   "goodput",
    "progress",    "watch",          "fair-client",    "memory",       "crowd-no-loss", "fair"};

static const char *const reasons[EXCUSE_LEN] = {
    [EXCUSE_PARTITION] = "a partition or a cut",
    [EXCUSE_PAUSE] = "a paused process",
    [EXCUSE_SLOW] = "a narrow link, or delays over 60 ms",
    [EXCUSE_SILENCE] = "a silenced connection",
    [EXCUSE_CRASH] = "a crash or a lost host",
    [EXCUSE_SECOND_CLUSTER] = "a second cluster",
    [EXCUSE_END_WHILE_JOINING] = "a node ended while another joined",
    [EXCUSE_DNS] = "a slow or failing name service",
    [EXCUSE_COPY] = "a node reached a copy of the store",
    [EXCUSE_RESTORE] = "the store was restored",
    [EXCUSE_DRIFT] = "clocks differ by over 4.5 %",
    [EXCUSE_KEEP_ALL] = "the strategy is keep-all",
    [EXCUSE_UNINFORMED] = "a new process could not reach the cluster",
    [EXCUSE_SHRUNK] = "the other cluster had shrunk to a minority",
    [EXCUSE_NO_SEED] = "the other cluster had no seed, and was out of sight",
    [EXCUSE_MAJORITY_STOPPED] = "most of the founder's former cluster had stopped",
    [EXCUSE_VERDICT_CUT] = "a fault began within 1.5 s of the verdict",
    [EXCUSE_VERDICT_GONE] = "no running node knew the verdict",
    [EXCUSE_LEASE_EXPIRED] = "no member could renew the lease for 15 s",
    [EXCUSE_MEMBERS_GONE] = "all members ended while the node joined",
    [EXCUSE_BLACKOUT_STORE] = "the store failed or was slow in a blackout",
    [EXCUSE_STORE] = "a slow, full or unreachable store",
    [EXCUSE_LOSING_SIDE] = "the node's side had no majority, or must lose",
    [EXCUSE_ENDED] = "a node had ended or was downed",
    [EXCUSE_RECENT_FAULT] = "a fault within 10 s",
    [EXCUSE_FULL] = "the record of entries was full",
    [EXCUSE_SAME_MOMENT] = "two senders published within 200 ms",
    [EXCUSE_MOVED] = "the topic was cleared or moved during the replay",
    [EXCUSE_DROPPED] = "the policy had dropped live messages",
    [EXCUSE_NO_STORE] = "the plan has no store",
    [EXCUSE_NOT_SAMPLED] = "only some seeds run this check",
};

static uint32_t tally_find(const char *invariant)
{
    uint32_t i = 0;
    while (i < TALLY_INVARIANTS && strcmp(invariants[i], invariant) != 0) {
        i++;
    }
    return i;
}

bool tally_knows(const char *invariant)
{
    return tally_find(invariant) < TALLY_INVARIANTS;
}

void tally_note(tally_t *tally, const char *invariant, bool is_violated, excuse_t excuse)
{
    const uint32_t i = tally_find(invariant);
    if (i == TALLY_INVARIANTS) {
        abort();
    }
    tally->met[i] |= 1u << excuse;
    tally->violated[i] |= (uint32_t)is_violated << excuse;
}

void tally_add(tally_sum_t *sum, const tally_t *tally)
{
    uint32_t any = 0;
    const uint32_t membership = tally->violated[tally_find("split-brain")] |
                                tally->violated[tally_find("second-cluster")] |
                                tally->violated[tally_find("convergence")];
    for (uint32_t i = 0; i < TALLY_INVARIANTS; i++) {
        any |= tally->violated[i];
        for (uint32_t excuse = 0; excuse <= EXCUSE_LEN; excuse++) {
            const uint32_t mask = excuse < EXCUSE_LEN ? 1u << excuse : ~(1u << EXCUSE_NONE);
            sum->met[i][excuse] += (tally->met[i] & mask) != 0;
            sum->violated[i][excuse] += (tally->violated[i] & mask) != 0;
        }
    }
    sum->excused += (any & ~(1u << EXCUSE_NONE)) != 0;
    sum->excused_membership += (membership & ~(1u << EXCUSE_NONE)) != 0;
}

void tally_print(const tally_sum_t *sum)
{
    printf("Seeds in which a check could fail (checked), could not (waived), or saw a violation "
           "and let it pass (excused):\n");
    printf("%-52s %8s %8s %8s\n", "invariant, reason", "checked", "waived", "excused");
    for (uint32_t i = 0; i < TALLY_INVARIANTS; i++) {
        if (i >= TALLY_OF_PROGRAMS && sum->met[i][EXCUSE_NONE] == 0) {
            continue;
        }
        printf("%-52s %8" PRIu64 " %8" PRIu64 " %8" PRIu64 "\n", invariants[i], sum->met[i][EXCUSE_NONE],
               sum->met[i][EXCUSE_LEN], sum->violated[i][EXCUSE_LEN]);
        for (uint32_t excuse = EXCUSE_NONE + 1; excuse < EXCUSE_LEN; excuse++) {
            if (sum->met[i][excuse] > 0) {
                printf("  %-59s %8" PRIu64 " %8" PRIu64 "\n", reasons[excuse], sum->met[i][excuse],
                       sum->violated[i][excuse]);
            }
        }
    }
    printf("%" PRIu64 " seeds with any excuse, %" PRIu64 " of them for split-brain, second-cluster or convergence\n",
           (uint64_t)sum->excused, (uint64_t)sum->excused_membership);
}
