/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An activation: one actor handles what was in its mailbox when it began, up to a number of messages
 * and a time slice. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_ACTIVATION_H
#define TROUPE_ACTOR_SCHEDULER_ACTIVATION_H

#include <troupe/type.h>

#include "actor/memory/cell.h"
#include "actor/scheduler/dispatcher.h"
#include "base/view.h"

/* Runs the first cell of the run queue. The run queue must not be empty. */
void trp_activation_run(trp_dispatcher_t *d);

/* ---- on the spot ------------------------------------------------------------------------------ */

/* Runs `fn` as a callback of a living actor, whatever waits in its mailbox. In a task. */
void trp_activation_call(trp_dispatcher_t *d, troupe_actor_t *cell, bool may_park,
                         void (*fn)(troupe_actor_t *self, void *context), void *context);

/* A message that comes from outside is handled where it arrives, out of its reader's buffer, as long as
 * nothing waits before it: an activation without a mailbox. For the rooms that read sockets.
 *
 *     if (trp_spot_is_free(cell)) {
 *         trp_spot_begin(d, cell, &spot);
 *         while (there is a message && trp_spot_take(d, cell, &spot, body)) {}
 *         trp_spot_end(d, cell);        the cell may be gone
 *     } */

/* What stays the same from one message to the next. */
typedef struct trp_spot {
    trp_message_t header;
    troupe_message_t view;
    uint32_t left; /* Messages to be taken before a look at the clock, */
    uint32_t rest; /* and after it. */
} trp_spot_t;

/* Whether the actor could take a message now, before any other. Who is slow takes its turn like all. */
static inline bool trp_spot_is_free(const troupe_actor_t *cell)
{
    const uint32_t not_now = TRP_CELL_SCHEDULED | TRP_CELL_RUNNING | TRP_CELL_NEWBORN |
                             TRP_CELL_PENDING | TRP_CELL_BLOCKED | TRP_CELL_SLOW;
    return (cell->flags & not_now) == 0 && cell->head == NULL && cell->urgent == NULL;
}

/* Outside callbacks and tasks. */
void trp_spot_begin(trp_dispatcher_t *d, troupe_actor_t *cell, trp_spot_t *ret_spot);
/* The end of trp_spot_take when there is more to do than to go on. */
bool trp_spot_settle(trp_dispatcher_t *d, troupe_actor_t *cell, trp_spot_t *spot, troupe_err_t err);

/* Hands one over, as a frame of the client; it counts as received and taken. False: the next one has to
 * wait, since the actor can't take it now or has had its share. */
static TRP_ALWAYS_INLINE bool trp_spot_take(trp_dispatcher_t *d, troupe_actor_t *cell,
                                            trp_spot_t *spot, trp_view_t body)
{
    spot->header.size = (uint32_t)body.size;
    spot->view.body = body.data;
    spot->view.size = body.size;
    d->user.received++;
    d->user.taken++;
    d->message = &spot->header;
    troupe_err_t err = cell->receive(cell, cell->state, &spot->view);
    d->message = NULL;
    if (TRP_UNLIKELY(--spot->left == 0 || ((unsigned)err | (unsigned)d->fate) != 0 ||
                     d->attention || cell->head != NULL)) {
        return trp_spot_settle(d, cell, spot, err);
    }
    return true;
}

void trp_spot_end(trp_dispatcher_t *d, troupe_actor_t *cell);

/* ---- prefetching ----------------------------------------------------------------------------- */

/* The prefetcher goes ahead in the run queue and fetches into the caches what activations will need. It changes
 * nothing.
 *
 * Run queue and mailboxes are chains: each miss has to end before the next can begin. But the chains of several
 * mailboxes can be walked side by side (Chen et al.: "Improving Hash Join Performance through Prefetching", 2004).
 *
 * Thread rule: owner dispatcher. */

/* Mail of this weight has left the caches before it is taken. */
#define TRP_PREFETCH_BACKLOG ((size_t)64 * 1024 * TRP_MESSAGE_WEIGHT)

/* Fetches the first mail of the first actors of the run queue. Returns how many these are. */
uint32_t trp_prefetch_mail(const troupe_actor_t *first);

#endif
