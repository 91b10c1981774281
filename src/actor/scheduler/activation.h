/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An activation: one actor handles what was in its mailbox when it began, up to a number of messages
 * and a time slice. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_ACTIVATION_H
#define TROUPE_ACTOR_SCHEDULER_ACTIVATION_H

#include <troupe/type.h>

#include "actor/scheduler/dispatcher.h"
#include "base/view.h"

/* Runs the first cell of the run queue. The run queue must not be empty. */
void trp_activation_run(trp_dispatcher_t *d);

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
