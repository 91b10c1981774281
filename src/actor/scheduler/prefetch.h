/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The prefetcher goes ahead in the run queue and fetches into the caches what activations will need. It changes
 * nothing.
 *
 * Run queue and mailboxes are chains: each miss has to end before the next can begin. But the chains of several
 * mailboxes can be walked side by side (Chen et al.: "Improving Hash Join Performance through Prefetching", 2004).
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_SCHEDULER_PREFETCH_H
#define TROUPE_ACTOR_SCHEDULER_PREFETCH_H

#include "actor/memory/cell.h"

/* Mail of this weight has left the caches before it is taken. */
#define TRP_PREFETCH_BACKLOG ((size_t)64 * 1024 * TRP_MESSAGE_WEIGHT)

/* Fetches the first mail of the first actors of the run queue. Returns how many these are. */
uint32_t trp_prefetch_mail(const troupe_actor_t *first);

#endif
