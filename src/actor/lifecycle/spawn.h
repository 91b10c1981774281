/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Spawning: on this dispatcher, on another by a reserved slot, and from plain threads.
 * Thread rule: owner dispatcher, unless a function says otherwise. */

#ifndef TROUPE_ACTOR_LIFECYCLE_SPAWN_H
#define TROUPE_ACTOR_LIFECYCLE_SPAWN_H

#include "actor/api/threads.h"
#include "actor/scheduler/dispatcher.h"
#include "base/latch.h"

/* Any thread; the waiter may be gone as soon as this has returned. */
void trp_spawn_waiter_done(trp_dispatcher_t *d, trp_spawn_waiter_t *waiter, troupe_err_t err);

/* Spawns a child of `parent`, and notifies `waiter` (may be NULL) after its init. That can happen before this
 * returns, and may free the waiter, so `ret_ref` must not point into it. */
troupe_err_t trp_spawn_awaited(troupe_actor_t *parent, const troupe_behavior_t *behavior,
                               const troupe_spawn_options_t *options, trp_spawn_waiter_t *waiter,
                               troupe_ref_t *ret_ref);

/* Spawns a top-level actor on this dispatcher. */
troupe_err_t trp_spawn_guardian(trp_dispatcher_t *d, const troupe_behavior_t *behavior, const char *name,
                                uint64_t *ret_id);

/* ---- guardians (lifecycle.c) ----------------------------------------------------------------- */

/* Spawns /user, /system, /temp and /remote, which live as long as the node. On the system dispatcher. */
troupe_err_t trp_guardians_spawn(trp_dispatcher_t *d);
/* A top-level actor has ended. */
void trp_guardian_ended(trp_runtime_t *runtime, uint64_t id);
/* Whether the actor is a guardian or a child of /system. Only the node itself may end these. */
bool trp_guardian_protects(const trp_dispatcher_t *d, const troupe_actor_t *cell);
/* Whether the message is a kill or poison of such an actor from a sender that may not end it. Logs the refusal. */
bool trp_guardian_refuses(trp_dispatcher_t *d, const troupe_actor_t *cell, const trp_message_t *message);

#endif
