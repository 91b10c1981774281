/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/api/actor.h"

#include "base/thread.h"

static troupe_actor_t *const here_nobody = NULL;

TRP_THREAD_LOCAL troupe_actor_t *const *trp_here = &here_nobody;

static void here_on_fork(void)
{
    trp_fork_depth++;
    trp_here = &here_nobody;
}

static TRP_AT_LOAD void here_watch_forks(void)
{
    (void)pthread_atfork(NULL, NULL, here_on_fork);
}

bool troupe_is_inside(const troupe_actor_t *self)
{
    return trp_is_here(self);
}
