/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An open confirmed publish, shared by the files that send it, keep its turn and end it.
 *
 * While it may still come back to wait it is in one of its topic's two lists:
 *
 *     confirms   waits for subscribers or for its turn; by number
 *     sent       nobody has taken it yet, and it waits if nobody does; those that are sent again come first,
 *                then the others by the version of their targets
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_CONFIRM_STATE_H
#define TROUPE_PUBSUB_CONFIRM_CONFIRM_STATE_H

#include "pubsub/confirm/pending_acks.h"
#include "pubsub/publish/group.h"
#include "pubsub/shard.h"

struct trp_confirm {
    trp_pubsub_shard_t *shard;
    trp_body_t *body;
    uint64_t actor;
    uint64_t reply_to; /* The actor, or an ask of it. */
    uint64_t tag;
    uint64_t number; /* Rises with each that begins on this dispatcher. */
    uint32_t key;    /* High half of its token: dispatcher << 24 | number. */
    uint32_t topic_id;
    uint32_t topic_generation;
    uint32_t resends; /* After a node had declined it. */
    trp_choice_t choice;
    bool to_groups;
    bool may_wait;   /* For subscribers; others wait for their turn only. */
    bool is_waiting; /* In its topic's list of those. */
    bool is_sending; /* Answers that come meanwhile don't end it. */
    bool wants_report;
    bool has_missing;     /* It went to a missing member, whose answer is not waited for. */
    bool has_unlinked;    /* When it was sent. */
    bool is_lost;         /* Some part could not be sent. */
    trp_node_link_t link; /* In one of the topic's lists, or in none. */
    troupe_publish_report_t *missed; /* The members that were missing when it was sent, or NULL. */
    trp_alarm_t alarm;
    uint64_t version;    /* Of the targets that it was sent to last. */
    uint64_t retry_at;   /* Not before this to the same targets again. */
    uint64_t retry_ns;   /* The last pause before that; 0: it has not come back yet. */
    uint64_t wait_until; /* The end of its waiting. */
    uint64_t timeout_ns;
    trp_pending_acks_t awaited;
};

/* Whether nobody was there so far. For those who were and did not take it, it is counted as dropped. */
static inline bool trp_confirm_found_nobody(const trp_confirm_t *confirm)
{
    return confirm->awaited.taken == 0 && confirm->awaited.missed == 0 && !confirm->is_lost &&
           !confirm->has_missing;
}

/* ---- sending (confirm.c) ------------------------------------------------------------------ */

/* ---- turns (confirm.c) -------------------------------------------------------------------- */

#endif
