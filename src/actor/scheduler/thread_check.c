/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/thread_check.h"

static troupe_actor_t *const here_nobody = NULL;

TRP_THREAD_LOCAL troupe_actor_t *const *trp_here = &here_nobody;

void trp_here_enter(troupe_actor_t *const *current)
{
    trp_here = current;
}

bool troupe_is_inside(const troupe_actor_t *self)
{
    return trp_is_here(self);
}
