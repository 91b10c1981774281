/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a history owner consists of. For the files of histories; others use owner.h and history.h.
 *
 * Thread rule: the history owner's actor, but for what says otherwise. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNER_STATE_H
#define TROUPE_PUBSUB_HISTORY_OWNER_STATE_H

#include "base/counter.h"
#include "base/latch.h"
#include "pubsub/history/store.h"
#include "pubsub/shard.h"

#define TRP_HISTORY_OWNER_NAME "history"

/* Only goes forward. See handoff.h for the last four. */
typedef enum trp_history_owner_phase {
    TRP_HISTORY_OWNER_JOINING, /* It doesn't know yet what others keep: requests wait. */
    TRP_HISTORY_OWNER_SERVING,
    TRP_HISTORY_OWNER_PAUSING,
    TRP_HISTORY_OWNER_TRANSFERRING,
    TRP_HISTORY_OWNER_CONFIRMING,
    TRP_HISTORY_OWNER_RETIRED,
} trp_history_owner_phase_t;

/* See troupe_history_stats_t. Relaxed: they order nothing. */
typedef struct trp_history_owner_counts {
    _Atomic uint64_t histories, entries, bytes, evicted;
    _Atomic uint64_t appended, replays, handed_over, conflicts, dropped;
} trp_history_owner_counts_t;

struct trp_history_owner {
    /* Any thread; immutable after the start. */
    trp_pubsub_t *pubsub;
    troupe_type_t type; /* Of notes. */
    troupe_ref_t ref;
    /* Any thread. The node's wishes are flags, not messages, which a full mailbox would drop.
     * Nothing comes with them; but the node sets must_leave and reads is_used, and a history owner that is
     * paused does the reverse: those are sequentially consistent, so that one sees the other. */
    _Atomic bool may_serve;
    _Atomic bool must_leave;
    _Atomic bool is_used; /* It has had to do with some history, or may inherit one. */
    trp_latch_t retired;
    trp_history_owner_counts_t counts;

    troupe_actor_t *self;
    trp_pubsub_shard_t *shard;
    trp_history_owner_phase_t phase;
    size_t stash_size; /* Of the requests that wait. */
    trp_history_store_t store;
    trp_map_t leavers; /* Uid -> until when requests wait for it; 0: they don't any more. */
    trp_map_t awaited; /* Uids of those who have not answered this one's PAUSE. */
    uint64_t awaited_until;
    trp_log_limit_t log_limit;
};

/* Where the history owner's errors end: it must not fail, as its histories would go with it. */
static inline void trp_history_owner_report(trp_history_owner_t *history_owner, const char *step,
                                            troupe_err_t err)
{
    if (err != TROUPE_OK) {
        trp_counter_add_shared(&history_owner->counts.dropped, 1);
        TRP_LOG_LIMITED(history_owner->pubsub->options.log, &history_owner->log_limit,
                        troupe_now(history_owner->self), TROUPE_LOG_PUBSUB, TROUPE_LOG_WARN,
                        "history.dropped", "step=%s error=%s", step, troupe_err_name(err));
    }
}

#endif
