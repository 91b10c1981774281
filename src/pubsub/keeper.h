/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The keeper: the actor /system/history, which numbers and keeps this node's share of the
 * histories, and sends requests for the others on. It runs among the program's actors: its load is
 * theirs, and must not delay the system's dispatcher. This is its face to the composition root.
 *
 * Thread rule: each function says. All but create take NULL, for a node without pub/sub. */

#ifndef TROUPE_PUBSUB_KEEPER_H
#define TROUPE_PUBSUB_KEEPER_H

#include "pubsub/pubsub.h"

typedef struct trp_keeper trp_keeper_t;

/* With the bounds of its archive; before the runtime starts. ENOMEM, ESYSTEM. */
troupe_err_t trp_keeper_create(trp_pubsub_t *pubsub, uint64_t size_max, uint32_t histories_max,
                               trp_keeper_t **ret_keeper);
/* After the dispatchers have ended. */
void trp_keeper_destroy(trp_keeper_t **keeper_p);

/* Spawns the actor, before any of the program. Any thread but a dispatcher's. */
troupe_err_t trp_keeper_start(trp_keeper_t *keeper);
/* A node with links has taken in the registry, and so knows what others keep. Any thread. */
void trp_keeper_ready(trp_keeper_t *keeper);

/* Begins to hand its histories over. Twice is once. Any thread. */
void trp_keeper_leave(trp_keeper_t *keeper);
/* Whether that is over, or there is nothing to hand over. Any thread. */
bool trp_keeper_may_go(trp_keeper_t *keeper);
/* Begins, and waits for that. ETIMEOUT. Any thread but a dispatcher's. */
troupe_err_t trp_keeper_leave_and_wait(trp_keeper_t *keeper, uint64_t deadline_ns);

#endif
