/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The functions that the parts of congestion.h share.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_RECEIVER_INTERNAL_H
#define TROUPE_ACTOR_FLOW_RECEIVER_INTERNAL_H

#include "actor/api/budget.h"
#include "actor/flow/receiver/congestion.h"
#include "actor/memory/cell_extra.h"

/* Weights. The congested mailboxes of a dispatcher share one limit, down to the minimum. */
#define TRP_CONGESTION_HIGH TRP_BACKLOG_HIGH
#define TRP_CONGESTION_MIN (TRP_BACKLOG_HIGH / 16)
#define TRP_CONGESTION_MEASURED_LEN 4u

static inline size_t trp_congestion_weight(const troupe_actor_t *cell)
{
    return cell->mail_len * (size_t)TRP_MESSAGE_WEIGHT + cell->mail_size;
}

static inline trp_congestion_t *trp_congestion_of(const troupe_actor_t *cell)
{
    return cell->extra != NULL ? cell->extra->congestion : NULL;
}

static inline bool trp_congestion_is_inbox(const troupe_actor_t *cell)
{
    return cell->extra != NULL && cell->extra->queue != NULL;
}

/* A stash is backlog, and stashing is no progress. */
static inline trp_backlog_t trp_congestion_backlog(const troupe_actor_t *cell)
{
    trp_backlog_t backlog = trp_mailbox_backlog(cell);
    if (cell->extra != NULL) {
        backlog.len += cell->extra->bounds.stash_len;
        backlog.size += cell->extra->stash_size;
        backlog.taken -= cell->extra->put_back;
    }
    return backlog;
}

static inline void trp_congestion_exclude(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                          size_t weight)
{
    trp_core(d)->flow.excluded += weight - congestion->excluded;
    congestion->excluded = weight;
}

static inline uint64_t trp_congestion_stall_ns(const trp_dispatcher_t *d)
{
    return trp_clock_from_ms(d->runtime->options.stall_ms);
}

/* ---- congestion.c ---------------------------------------------------------------------------- */

void trp_congestion_set_congested(trp_dispatcher_t *d, trp_congestion_t *congestion, bool is_set);
void trp_congestion_set_busy(trp_dispatcher_t *d, trp_congestion_t *congestion, bool is_busy);
/* Whether the actor serves a client that may not limit its senders now. */
bool trp_congestion_is_left_behind(const trp_dispatcher_t *d, const trp_congestion_t *congestion);
void trp_congestion_fill_notice(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                uint64_t delay_ns);
void trp_congestion_arm(trp_dispatcher_t *d, trp_congestion_t *congestion, uint64_t tick_ns);
/* NULL without memory: the mail then goes on counting in the backlog. */
trp_congestion_t *trp_congestion_measure(trp_dispatcher_t *d, troupe_actor_t *cell);

/* ---- limit.c --------------------------------------------------------------------------------- */

/* The weight from which a mailbox may limit its senders. Many short backlogs can make memory short. */
size_t trp_limit_min_weight(const trp_dispatcher_t *d);
/* A mailbox with a small bound of its own has asked for drops, and must not reach the limit. */
trp_controller_params_t trp_limit_params(const trp_dispatcher_t *d, const troupe_actor_t *cell);
/* Sets this backlog's part of the node's sum, and returns the others' part. Relaxed: the sum orders nothing. */
size_t trp_limit_count_shared(const trp_dispatcher_t *d, trp_congestion_t *congestion, size_t size);
/* The limits of many receivers add up to more than the memory. So a backlog may take only what is left below the mark.
 * Waiting frees no memory that the program keeps, such as letters. Therefore all backlogs together may always take as
 * much as a single one. */
uint64_t trp_limit_share(const trp_dispatcher_t *d, trp_congestion_t *congestion);
/* The bound of an inbox begins above its limit. */
bool trp_limit_is_half_full(const troupe_actor_t *cell);
/* Whether more mail beyond the receiver's credit would endanger its whole node. */
bool trp_limit_lacks_memory(const trp_dispatcher_t *d, const trp_congestion_t *congestion);

/* Memory can fill up between two samples, so this precedes every comparison with the limit. */
static inline void trp_limit_update_share(const trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    if (congestion->owed_key != 0) {
        congestion->controller.share = 0;
        return;
    }
    congestion->controller.share =
        trp_budget_may_be_short(d->runtime) ? trp_limit_share(d, congestion) : UINT64_MAX;
}

/* ---- waits.c --------------------------------------------------------------------------------- */

/* Half of the credit that an owing actor has beyond its backlog. Ends the debt if the throttle is gone. */
uint64_t trp_waits_pass_credit(trp_dispatcher_t *d, trp_congestion_t *congestion, uint64_t taken);
/* An actor that waits for another has not stalled. The other has its own deadline. Returns whether it waits. */
bool trp_waits_check(trp_dispatcher_t *d, trp_congestion_t *congestion, bool has_progress);
trp_wait_root_t trp_waits_root(trp_dispatcher_t *d, trp_congestion_t *congestion);

#endif
