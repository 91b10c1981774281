/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Spawning: on this dispatcher, on another by a leased slot, and from plain threads.
 * Thread rule: owner dispatcher, unless a function says otherwise. */

#ifndef TROUPE_ACTOR_LIFECYCLE_SPAWN_H
#define TROUPE_ACTOR_LIFECYCLE_SPAWN_H

#include <stdbool.h>

#include "actor/api/threads.h"
#include "actor/scheduler/dispatcher.h"
#include "base/latch.h"

/* Any thread; the waiter may be gone as soon as this has returned. */
void trp_spawn_waiter_done(trp_dispatcher_t *d, trp_spawn_waiter_t *waiter, troupe_err_t err);

/* Makes a child of `parent`, told to `waiter` (may be NULL) after its init. That may be before this
 * returns, and with it the waiter's memory may end: what lies there is no place for `ret_ref`. */
troupe_err_t trp_spawn_awaited(troupe_actor_t *parent, const troupe_behavior_t *behavior,
                               const troupe_spawn_options_t *options, trp_spawn_waiter_t *waiter,
                               troupe_ref_t *ret_ref);

/* Makes a top-level actor on this dispatcher; its id is leased and its name entered. */
troupe_err_t trp_spawn_guardian(trp_dispatcher_t *d, const troupe_behavior_t *behavior,
                                const char *name, uint64_t *ret_id);

/* ---- guardians (guardian.c) ------------------------------------------------------------------ */

/* Makes /user, /system, /temp and /remote, which live as long as the node. The system's dispatcher. */
troupe_err_t trp_guardians_spawn(trp_dispatcher_t *d);
/* A top-level actor has ended. */
void trp_guardian_ended(trp_runtime_t *runtime, uint64_t id);
/* Whether the actor is a guardian, or the node's own below /system: the node alone ends these. */
bool trp_guardian_protects(const trp_dispatcher_t *d, const troupe_actor_t *cell);
/* Whether that system message is to end such an actor, and comes from others of this node: then that is logged. */
bool trp_guardian_refuses(trp_dispatcher_t *d, const troupe_actor_t *cell,
                          const trp_message_t *message);

#endif
