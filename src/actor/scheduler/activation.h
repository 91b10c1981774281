/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* In an activation, one actor handles the mail that it had at the start, limited by a message count and a time
 * slice. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_ACTIVATION_H
#define TROUPE_ACTOR_SCHEDULER_ACTIVATION_H

#include <troupe/type.h>

#include "actor/scheduler/dispatcher.h"
#include "base/view.h"

/* Runs the first cell of the run queue. The run queue must not be empty. */
void trp_activation_run(trp_dispatcher_t *d);

/* ---- prefetching ----------------------------------------------------------------------------- */

/* The run queue and the mailboxes are linked lists, whose cache misses come one after another. Walking several
 * mailboxes side by side overlaps them (Chen et al.: "Improving Hash Join Performance through Prefetching", 2004). */

/* Mail of this weight has left the caches before it is taken. */
constexpr size_t TRP_PREFETCH_BACKLOG = (size_t)64 * 1024 * TRP_MESSAGE_WEIGHT;

/* Prefetches the first messages of the first actors of the run queue. Returns the number of actors. */
uint32_t trp_prefetch_mail(const troupe_actor_t *first);

#endif
