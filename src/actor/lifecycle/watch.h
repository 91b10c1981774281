/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Death watch. Both the watcher and the watched actor record a watch. When a node goes down, all watchers of its
 * actors are told. Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_LIFECYCLE_WATCH_H
#define TROUPE_ACTOR_LIFECYCLE_WATCH_H

#include "actor/memory/cell_extra.h"

#define TRP_WATCHERS_MAX (1u << 22) /* Per actor. */

/* `cell` is the watched actor. Without memory, the watcher gets TERMINATED at once. */
void trp_watchers_add(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_ref_t watcher);
void trp_watchers_remove(troupe_actor_t *cell, troupe_ref_t watcher);

/* Handles TRP_SYSTEM_TERMINATED. The signal is raised once, and never after an unwatch. */
troupe_err_t trp_watch_terminated(trp_dispatcher_t *d, troupe_actor_t *cell,
                                  trp_message_t *message);
/* Notifies the watchers of an actor that ends, and cancels its own watches. */
void trp_watch_end(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_err_t reason);
/* Notifies the watchers of the node's actors, and forgets the watchers on that node. */
void trp_watch_node_down(trp_dispatcher_t *d, uint64_t node, troupe_err_t reason);
void trp_watch_fini(trp_dispatcher_t *d);

#endif
