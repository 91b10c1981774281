/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A publish to many subscribers can wait, unexpanded, in the mailbox of its dispatcher's relay. That is an actor, so
 * flow control limits the topic, and a stop waits for it. The subscribers get TRP_CELL_RELAYED, and their later mail from
 * the same sender waits behind the publish.
 *
 * Thread rule: the relay's dispatcher. */

#ifndef TROUPE_ACTOR_API_RELAY_H
#define TROUPE_ACTOR_API_RELAY_H

#include "actor/api/mailbox.h"

/* Takes over a new message, and counts it. In its turn, the task runs with it as `d->message`. Without memory, frees
 * the message and returns false. */
bool trp_relay_put(trp_dispatcher_t *d, trp_message_t *message, const trp_arrival_t *arrival,
                   const trp_task_t *task);
/* In that task: runs it again after a moment. */
void trp_relay_retry(trp_dispatcher_t *d);

/* Whether messages wait in the relay, and the caller is not one of its tasks. */
bool trp_relay_is_ahead(const trp_dispatcher_t *d);
/* If the relay is ahead, runs the task behind its messages. Otherwise, or without memory, returns false. */
bool trp_relay_post(trp_dispatcher_t *d, const trp_task_t *task);

static inline void trp_relay_add_receiver(trp_dispatcher_t *d, uint64_t id)
{
    troupe_actor_t *cell = trp_cell_find(d, id);
    if (cell != NULL) {
        cell->flags |= TRP_CELL_RELAYED;
    }
}

#endif
