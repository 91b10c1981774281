/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of a history owner. Files outside this folder use owner.h and history.h.
 *
 * Thread rule: the history owner's actor, unless a field says otherwise. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNER_STATE_H
#define TROUPE_PUBSUB_HISTORY_OWNER_STATE_H

#include "base/counter.h"
#include "base/latch.h"
#include "pubsub/history/store.h"
#include "pubsub/shard.h"

#define TRP_HISTORY_OWNER_NAME "history"
#define TRP_HISTORY_GUEST_NAME "history-guest"

/* Only goes forward. See owner.c for the last four. */
typedef enum trp_history_owner_phase {
    TRP_HISTORY_OWNER_JOINING, /* Requests wait until the other nodes' claims are known. */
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
    troupe_type_t type; /* The type of notes. */
    troupe_ref_t ref;
    bool is_guest; /* It keeps no history, and only passes its node's requests on. */
    /* Any thread. The node signals by flags, because a full mailbox would drop a message. The node sets must_leave
     * and then reads is_used, and a paused history owner does the reverse. Both use sequential consistency, so at
     * least one sees the other's write. */
    _Atomic bool may_serve;
    _Atomic bool must_leave;
    _Atomic bool is_used; /* It has handled a history, or may inherit one. */
    trp_latch_t retired;
    trp_history_owner_counts_t counts;

    troupe_actor_t *self;
    trp_pubsub_shard_t *shard;
    trp_history_owner_phase_t phase;
    size_t stash_size; /* The bytes of the waiting requests. */
    trp_history_store_t store;
    /* Uid -> the time until which requests wait for that node; 0: they no longer wait. */
    trp_map_t leavers;
    trp_map_t awaited; /* The uids of the nodes that have not answered our PAUSE. */
    uint64_t awaited_until;
    uint64_t received; /* Messages that it has taken. */
    /* The hash of an answered ASK -> the value of `received` up to which messages were waiting then. */
    trp_map_t answered;
    uint64_t answered_until; /* The last of these values. */
    trp_log_limit_t log_limit;
};

/* Reports an error. The history owner must not fail, because its histories would be lost. */
static inline void trp_history_owner_report(trp_history_owner_t *history_owner, const char *step, troupe_err_t err)
{
    if (err != TROUPE_OK) {
        trp_counter_add_shared(&history_owner->counts.dropped, 1);
        TRP_LOG_LIMITED(history_owner->pubsub->options.log, &history_owner->log_limit, troupe_now(history_owner->self),
                        TROUPE_LOG_PUBSUB, TROUPE_LOG_WARN, "history.dropped", "step=%s error=%s", step,
                        troupe_err_name(err));
    }
}

#endif
