/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The history owner: the actor /system/history, which numbers and keeps this node's share of the
 * histories, and sends requests for the others on. It runs among the program's actors: its load is
 * theirs, and must not delay the system's dispatcher. This is its face to the composition root.
 *
 * Thread rule: each function says. All but create take NULL, for a node without pub/sub. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNER_H
#define TROUPE_PUBSUB_HISTORY_OWNER_H

#include "pubsub/history/owner_state.h"
#include "pubsub/pubsub.h"

typedef struct trp_history_owner trp_history_owner_t;

/* With the bounds of its store; before the runtime starts. ENOMEM, ESYSTEM. */
troupe_err_t trp_history_owner_create(trp_pubsub_t *pubsub, uint64_t size_max,
                                      uint32_t histories_max,
                                      trp_history_owner_t **ret_history_owner);
/* After the dispatchers have ended. */
void trp_history_owner_destroy(trp_history_owner_t **history_owner_p);

/* Spawns the actor, before any of the program. Any thread but a dispatcher's. */
troupe_err_t trp_history_owner_start(trp_history_owner_t *history_owner);
/* A node with links has taken in the registry, and so knows what others keep. Any thread. */
void trp_history_owner_ready(trp_history_owner_t *history_owner);

/* Begins to hand its histories over. Twice is once. Any thread. */
void trp_history_owner_leave(trp_history_owner_t *history_owner);
/* Whether that is over, or there is nothing to hand over. Any thread. */
bool trp_history_owner_may_go(trp_history_owner_t *history_owner);

/* ---- requests -------------------------------------------------------------------------------- */

/* What a history owner does with notes about a topic.
 *
 * Thread rule: the history owner's actor. */

#endif
