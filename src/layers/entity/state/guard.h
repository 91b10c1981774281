/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Ends a loop in which a stored item crashes the process, and an overdue timer loads it again after each restart.
 *
 * Before an entity starts for such a timer or as a singleton, a *guard* is committed: a cell that counts the tries. It
 * is removed once the entity has started and its due timers have fired. An entity that finds its guard is a *suspect*.
 * Suspects start one at a time, so only the culprit's count goes on rising, until it is refused for a while.
 *
 * The cell looks like a timer that never fires, which release 0.2 can load.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_GUARD_H
#define TROUPE_ENTITY_STATE_GUARD_H

#include "entity/local.h"

typedef enum trp_guard_state {
    TRP_GUARD_NONE = 0,
    TRP_GUARD_WANTED,
    TRP_GUARD_STORED,
    TRP_GUARD_SUSPECT, /* Stored, and it is this entity's turn. */
} trp_guard_state_t;

#define TRP_GUARD_NAME "ttroupe:\x01"

static inline bool trp_cell_is_guard(const troupe_store_row_t *row)
{
    return troupe_text_equal(row->name,
                             (troupe_text_t){TRP_GUARD_NAME, sizeof(TRP_GUARD_NAME) - 1});
}

/* Asks for a guard for an entity that has not begun to load. */
void trp_guard_want(trp_entity_t *entity);

/* Looks at a page before the entity gets it. EAGAIN: the guard is being written, so read the page again; EBUSY: another
 * suspect has its turn; EFAILED: the entity must not start; ENOMEM. */
troupe_err_t trp_guard_check(trp_entity_t *entity, const trp_read_t *read);

/* The entity has started, or has ended without a crash. */
void trp_guard_release(trp_entity_t *entity);

#endif
