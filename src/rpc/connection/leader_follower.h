/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The lead: of several threads that wait for something from one source, one works for all of them until it has what it
 * waits for itself; then the next one does. So whoever is alone waits at the source, and wakes nobody.
 *
 *     thread 1: leads: reads ... its answer: passes the lead on
 *     thread 2:         dozes ......................... leads: reads ...
 *     thread 3:                  dozes ... its answer
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CONNECTION_LEADER_FOLLOWER_H
#define TROUPE_RPC_CONNECTION_LEADER_FOLLOWER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/latch.h"
#include "base/list.h"

typedef struct trp_leader {
    pthread_mutex_t mutex;
    bool is_taken;
    trp_list_t followers;
} trp_leader_t;

void trp_leader_init(trp_leader_t *leader);
void trp_leader_fini(trp_leader_t *leader);

/* Takes the lead if nobody has it. */
bool trp_leader_try(trp_leader_t *leader);
/* Waits until the latch is set, the deadline has passed, or there is the lead to be had. True: the caller has it, and
 * must pass it on. Who `may_be_released` doesn't insist on it: trp_leader_release sets its latch. */
bool trp_leader_await(trp_leader_t *leader, trp_latch_t *latch, bool may_be_released,
                      uint64_t deadline_ns);
/* Gives the lead to who has waited for it longest. */
void trp_leader_pass(trp_leader_t *leader);
/* Whoever waits for what the leader has just done need not wait any longer. */
void trp_leader_release(trp_leader_t *leader);

#endif
