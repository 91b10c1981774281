/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether a function that takes `self` is called where it may be: in a callback of that very actor. Anywhere
 * else (another thread, another actor that kept the pointer) it would race with the dispatcher that owns
 * the actor. `self` is compared, not followed: the actor may be gone.
 *
 * Thread rule: any. */

#ifndef TROUPE_ACTOR_SCHEDULER_THREAD_CHECK_H
#define TROUPE_ACTOR_SCHEDULER_THREAD_CHECK_H

#include <stdbool.h>

#include <troupe/actor.h>

#include "base/attr.h"

/* Where this thread's dispatcher keeps the actor whose callback runs; on other threads, where there is none. */
extern TRP_THREAD_LOCAL troupe_actor_t *const *trp_here;

/* The calling thread is a dispatcher from now on, and keeps that actor there. */
void trp_here_enter(troupe_actor_t *const *current);

/* NULL is no actor, although it is what is kept where no callback runs. */
static inline bool trp_is_here(const troupe_actor_t *self)
{
    return TRP_LIKELY(*trp_here == self) && TRP_LIKELY(self != NULL);
}

/* What a call that is not here is told. */
static inline troupe_err_t trp_here_error(const troupe_actor_t *self)
{
    return self == NULL ? TROUPE_EINVAL : TROUPE_ETHREAD;
}

#endif
