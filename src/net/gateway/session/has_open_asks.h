/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether a session's actor waits for an answer to what it has asked somebody: its client then waits, too.
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_HAS_OPEN_ASKS_H
#define TROUPE_GATEWAY_SESSION_HAS_OPEN_ASKS_H

#include "actor/memory/cell.h"
#include "actor/memory/cell_extra.h"

static inline bool trp_is_awaiting(const troupe_actor_t *cell)
{
    return cell->extra != NULL && !trp_list_is_empty(&cell->extra->asks);
}

#endif
