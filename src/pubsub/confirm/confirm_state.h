/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An open confirmed publish.
 *
 * While a publish may still have to wait, it is in one of its topic's two lists:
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
    uint64_t number; /* Rises with each confirmed publish of this dispatcher. */
    uint32_t key;    /* High half of its token: dispatcher << 24 | number. */
    uint32_t topic_id;
    uint32_t topic_generation;
    uint32_t resends; /* How often it was resent because a node had declined it. */
    trp_choice_t choice;
    bool to_groups;
    bool may_wait;   /* It may wait for subscribers, and not only for its turn. */
    bool is_waiting; /* It is in its topic's waiting list. */
    bool is_sending; /* While this is set, an answer does not complete the publish. */
    bool wants_report;
    bool has_missing;     /* It went to a missing member, whose answer is not waited for. */
    bool has_unlinked;    /* A member had no link when the publish was sent. */
    bool is_lost;         /* Some part could not be sent. */
    trp_node_link_t link; /* In one of the topic's lists, or in none. */
    troupe_publish_report_t *missed; /* The members that were missing when it was sent, or NULL. */
    trp_alarm_t alarm;
    uint64_t version;    /* The snapshot's version at the last send. */
    uint64_t retry_at;   /* The earliest retry at the same targets. */
    uint64_t retry_ns;   /* The length of the last pause; 0: there was none. */
    uint64_t wait_until; /* When it stops waiting for a subscriber. */
    uint64_t timeout_ns;
    trp_pending_acks_t awaited;
};

/* Whether no subscriber was found so far. A subscriber that dropped the message counts as found. */
static inline bool trp_confirm_found_nobody(const trp_confirm_t *confirm)
{
    return confirm->awaited.taken == 0 && confirm->awaited.missed == 0 && !confirm->is_lost &&
           !confirm->has_missing;
}

/* ---- sending (confirm.c) ------------------------------------------------------------------ */

/* ---- turns (confirm.c) -------------------------------------------------------------------- */

#endif
