/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who owes answers to a confirmed publish, and what has been answered.
 *
 *     nodes:  this one | another | another ...
 *             owed, given        complete when every node has given what it owes
 *
 * An answer may come before it is known that it is owed: where a publish was passed on to another node,
 * that node's answer and the news of it take different ways. Such an early answer is kept apart, and counts
 * once the news has come. So what nodes say that nobody asked never counts.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_PENDING_ACKS_H
#define TROUPE_PUBSUB_CONFIRM_PENDING_ACKS_H

#include "pubsub/tasks.h"

/* A node that says with its first answer how many it gives. */
#define TRP_PENDING_ACKS_PARTS UINT32_MAX

typedef struct trp_pending_acks_node {
    uint64_t uid;  /* 0: this node. */
    uint32_t owed; /* Answers; or TRP_PENDING_ACKS_PARTS. */
    uint32_t jobs; /* Answers for queue groups that are owed beside an unknown number of parts. */
    uint32_t given;
    uint64_t taken; /* Subscribers there. */
    uint64_t missed;
    bool is_asked; /* Else it has answered early, or is not meant at all. */
} trp_pending_acks_node_t;

typedef struct trp_pending_acks {
    trp_pending_acks_node_t *nodes;
    uint32_t len;
    uint32_t capacity;
    uint64_t taken;  /* Subscribers that took it, on the nodes that were asked. */
    uint64_t missed; /* Subscribers that did not: there it is counted as dropped. */
    bool has_jobs; /* A plain publish goes to queue groups too. Only their answers have one part. */
} trp_pending_acks_t;

/* Starts over, for this node and up to `others`. TROUPE_ENOMEM. All zero is a valid one that awaits
 * nothing. */
troupe_err_t trp_pending_acks_begin(trp_pending_acks_t *awaited, uint32_t others);
void trp_pending_acks_fini(trp_pending_acks_t *awaited);

/* Makes room for two more nodes. TROUPE_ENOMEM. */
troupe_err_t trp_pending_acks_grow(trp_pending_acks_t *awaited);

/* The node owes so many more answers; or TRP_PENDING_ACKS_PARTS. */
void trp_pending_acks_expect(trp_pending_acks_t *awaited, uint64_t uid, uint32_t answers);
void trp_pending_acks_add(trp_pending_acks_t *awaited, const trp_confirm_answer_t *answer);

bool trp_pending_acks_is_complete(const trp_pending_acks_t *awaited);
/* Nodes on which at least one subscriber took it. */
uint32_t trp_pending_acks_nodes(const trp_pending_acks_t *awaited);

#endif
