/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Leader/followers: when several threads wait on one source, the leader reads for all until its own answer arrives.
 * Then a follower takes over. A single thread thus reads the source itself, and needs no wake-up.
 *
 *     thread 1: leads: reads ... its answer: passes the lead on
 *     thread 2:         waits ......................... leads: reads ...
 *     thread 3:                  waits ... its answer
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_CONNECTION_LEADER_FOLLOWER_H
#define TROUPE_RPC_CONNECTION_LEADER_FOLLOWER_H

#include <pthread.h>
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

/* Becomes the leader if there is none. */
bool trp_leader_try(trp_leader_t *leader);
/* Waits for the latch, the deadline or the lead. True: the caller is the leader, and must call trp_leader_pass. With
 * `may_be_released`, trp_leader_release sets the latch. */
bool trp_leader_await(trp_leader_t *leader, trp_latch_t *latch, bool may_be_released, uint64_t deadline_ns);
/* Passes the lead to the follower that has waited longest. */
void trp_leader_pass(trp_leader_t *leader);
/* Wakes the followers that wait with `may_be_released`. */
void trp_leader_release(trp_leader_t *leader);

#endif
