/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stash is backlog, and slows its senders. But it may be waiting for a message that those senders have yet to send, and
 * then its limit must rise. These functions tell the two apart, for an actor whose backlog is measured.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_STASH_LIMIT_H
#define TROUPE_ACTOR_FLOW_STASH_LIMIT_H

#include "actor/behavior/timers.h"
#include "actor/delivery/mailbox.h"
#include "actor/flow/congestion.h"

/* An ask, an offload or a one-shot timer gets this fraction of `flow.stall_ms` to end a stash. It gets no more, because
 * it may be the timeout of the very message that is held back. */
#define TRP_STASH_LIMIT_EVENT_SHARE 4u

/* The times that a message was stashed, less the messages that were handled. It wraps. */
static inline uint32_t trp_stash_limit_balance(const troupe_actor_t *cell)
{
    const uint32_t handled = trp_mailbox_backlog(cell).taken - cell->extra->put_back;
    return cell->extra->put_back - handled;
}

static inline void trp_stash_limit_start(const troupe_actor_t *cell)
{
    cell->extra->congestion->stash_balance = trp_stash_limit_balance(cell);
    cell->extra->congestion->stash_since = cell->dispatcher->now;
}

/* An actor that stashes the same messages again and again works in batches. A longer stash would only slow it. */
static inline bool trp_stash_limit_is_first_pass(const troupe_actor_t *cell)
{
    const int32_t len = (int32_t)cell->extra->bounds.stash_len;
    return len > 0 &&
           (int32_t)(trp_stash_limit_balance(cell) - cell->extra->congestion->stash_balance) <= len;
}

/* Whether the actor may still end its stash by itself. A periodic timer gets one period for that. */
static inline bool trp_stash_limit_may_end(const troupe_actor_t *cell, uint64_t stall_ns)
{
    const uint64_t now = cell->dispatcher->now;
    const uint64_t since = cell->extra->congestion->stash_since;
    const uint64_t events_until = since + stall_ns / TRP_STASH_LIMIT_EVENT_SHARE;
    if (now >= since + stall_ns) {
        return false;
    }
    const trp_timers_summary_t timers = trp_timers_summarize(cell, stall_ns);
    const bool awaits_event = timers.first_once_ns < events_until || cell->extra->offloads > 0 ||
                              !trp_list_is_empty(&cell->extra->asks);
    return (awaits_event && now < events_until) ||
           now < since + timers.longest_period_ns + TRP_CONTROLLER_IDLE_NS;
}

static inline bool trp_stash_limit_must_rise(const troupe_actor_t *cell, uint64_t stall_ns)
{
    return (cell->flags & (TRP_CELL_BOUNDED | TRP_CELL_CLIENT)) == 0 &&
           trp_stash_limit_is_first_pass(cell) &&
           trp_controller_is_idle(&cell->extra->congestion->controller) &&
           !trp_stash_limit_may_end(cell, stall_ns);
}

#endif
