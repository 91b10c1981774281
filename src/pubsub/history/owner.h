/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The history owner is the actor /system/history. It numbers and stores this node's share of the histories, and
 * forwards requests for the rest. It runs on a user dispatcher, so that its load cannot delay membership. The node
 * uses this interface.
 *
 * Thread rule: each function says. All but create take NULL, for a node without pub/sub. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNER_H
#define TROUPE_PUBSUB_HISTORY_OWNER_H

#include "pubsub/history/owner_state.h"
#include "pubsub/pubsub.h"

typedef struct trp_history_owner trp_history_owner_t;

/* Call it before the runtime starts. ENOMEM, ESYSTEM. */
troupe_err_t trp_history_owner_create(trp_pubsub_t *pubsub, uint64_t size_max, uint32_t histories_max, bool is_guest,
                                      trp_history_owner_t **ret_history_owner);
/* After the dispatchers have ended. */
void trp_history_owner_destroy(trp_history_owner_t **history_owner_p);

/* Spawns the actor, before any actor of the program. Any thread but a dispatcher's. */
troupe_err_t trp_history_owner_start(trp_history_owner_t *history_owner);
/* Tells the history owner that the registry is synced, so the other nodes' claims are known. Any thread. */
void trp_history_owner_ready(trp_history_owner_t *history_owner);

/* Starts the hand-over. Idempotent. Any thread. */
void trp_history_owner_leave(trp_history_owner_t *history_owner);
/* Whether the hand-over has ended, or is not needed. Any thread. */
bool trp_history_owner_may_go(trp_history_owner_t *history_owner);

#endif
