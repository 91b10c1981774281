/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The credit that congested receivers have granted this node for one destination. A send uses one
 * credit of each receiver, except that the members of a group pool theirs.
 *
 * A send is never refused halfway through a callback, so credit can be overdrawn. Later grants pay
 * the debt. After half a second it is forgiven, so that the other subscribers of a topic are not
 * left waiting, unless a mailbox is half full.
 *
 * Thread rule: the owner locks. */

#ifndef TROUPE_ACTOR_FLOW_SENDER_CREDITS_H
#define TROUPE_ACTOR_FLOW_SENDER_CREDITS_H

#include "actor/flow/notice_format.h"
#include "base/table.h"

typedef struct trp_credits {
    trp_table_t receivers;
    int64_t spent;     /* Sends since the last settlement. */
    int64_t allowed;   /* Sends that the last settlement allowed. */
    int64_t pool;      /* Sends that the group's pool allowed. */
    int64_t pool_debt; /* Sends that its members have yet to pay. */
    uint64_t open_at;  /* When there was last credit left. */
    uint32_t delay_ms; /* The maximum over the receivers. */
    bool is_inbox;     /* Whether the receiver that was settled last is an inbox. */
    bool is_refusing;  /* Whether that receiver has set TRP_NOTICE_REFUSE. */
} trp_credits_t;

/* The sender that is charged. */
typedef struct trp_payer {
    troupe_ref_t ref;
    uint64_t now;
    bool is_congested; /* If so, others may be waiting for it. */
    bool is_asked;     /* A question waits in its mailbox. */
} trp_payer_t;

typedef enum trp_credit_verdict {
    TRP_CREDIT_GO,
    TRP_CREDIT_WAIT,
    TRP_CREDIT_CYCLE,    /* It goes on, because a receiver waits for its credit. */
    TRP_CREDIT_OVERDRAW, /* It goes on, but passes the limit on to its senders. See trp_congestion_overdraw. */
} trp_credit_verdict_t;

void trp_credits_init(trp_credits_t *credits, uint64_t seed, uint64_t now);
void trp_credits_fini(trp_credits_t *credits);

/* Notes a grant or a lift, which counts from the next settlement. Without memory the senders go on,
 * and the bound of the mailbox takes over. */
void trp_credits_update(trp_credits_t *credits, uint64_t node, const trp_notice_t *notice, uint64_t now);

/* The group has grown. Its members announce that too, unless they block their dispatchers. */
void trp_credits_raise_members(trp_credits_t *credits, uint32_t members);

/* Forgets the receivers whose lease has ended, or whose node has not been connected for a moment. */
void trp_credits_expire(trp_credits_t *credits, trp_dispatcher_t *d);

void trp_credits_settle(trp_credits_t *credits, uint64_t now);

/* Sends that may follow; the debt if it is negative. */
static inline int64_t trp_credits_left(const trp_credits_t *credits)
{
    return credits->allowed - credits->spent;
}

/* Whether the payer must wait, and for which actor. It never waits for a receiver that waits for it in turn. */
trp_credit_verdict_t trp_credits_judge(trp_credits_t *credits, const trp_payer_t *payer, trp_wait_root_t *ret_root);

#endif
