/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Durable timers of a running entity. Each is a cell whose name is "t" and its key, with its period as `seq`.
 *
 * That cell has no room for a trace context. So a sampled context is the body of a second timer, which never fires. Its
 * key is derived from the first's, and its `version` is the first's time.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_STATE_TIMERS_H
#define TROUPE_ENTITY_STATE_TIMERS_H

#include "entity/local.h"

/* A larger step back of the wall clock counts as a correction. It is more than the longest delay of a timer's retry. */
constexpr uint64_t TRP_WALL_STEP_MS = 120000;

constexpr uint32_t TRP_TIMER_NAME_SIZE = 9;

static inline bool trp_cell_is_timer(const troupe_store_row_t *row)
{
    return row->name.size == TRP_TIMER_NAME_SIZE && row->name.data[0] == 't';
}

/* Adds a timer that was read from the store. ENOMEM. */
troupe_err_t trp_entity_timers_load(trp_entity_t *entity, const troupe_store_row_t *row);

/* Writes the removal of all timers. */
troupe_err_t trp_entity_timers_cancel_all(trp_entity_t *entity);

/* Releases the guard of an entity that has started, unless a timer is overdue from before its shard opened. */
void trp_entity_timers_release_guard(trp_entity_t *entity);

/* Follows a settled callback. If a handler has held up a timer, that timer fires before the next mail. */
void trp_entity_timers_overtake(trp_entity_t *entity);

/* Frees the timers of an entity that has ended. Returns when the first is due; 0: it had none. */
uint64_t trp_entity_timers_fini(trp_entity_t *entity);

/* Converts a time of the wall clock to the dispatcher's clock. The wall clock may jump, so the result is at most a
 * minute ahead. */
uint64_t trp_wall_deadline(trp_dispatcher_t *d, uint64_t due_ms);

/* Whether a periodic timer is due much more than a period ahead, and so was set before the clock went back. */
bool trp_timer_is_stranded(const troupe_store_row_t *row, uint64_t now_ms);

#endif
