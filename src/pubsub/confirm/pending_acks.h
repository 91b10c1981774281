/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tracks which nodes owe answers to a confirmed publish.
 *
 *     nodes:  this one | another | another ...
 *             owed, given        complete when every node has given what it owes
 *
 * If a publish is passed on to another node, that node's answer can overtake the notice of the hand-over. Such an
 * early answer is stored, and counts once the notice arrives. So an answer of a node that was never asked never
 * counts.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_PUBSUB_CONFIRM_PENDING_ACKS_H
#define TROUPE_PUBSUB_CONFIRM_PENDING_ACKS_H

#include "pubsub/tasks.h"

/* The node's first answer says how many answers follow. */
constexpr uint32_t TRP_PENDING_ACKS_PARTS = UINT32_MAX;

typedef struct trp_pending_acks_node {
    uint64_t uid;  /* 0: this node. */
    uint32_t owed; /* Answers; or TRP_PENDING_ACKS_PARTS. */
    uint32_t jobs; /* Answers for groups that are owed beside an unknown number of parts. */
    uint32_t given;
    uint64_t taken; /* Subscribers there. */
    uint64_t missed;
    bool is_asked; /* False: the answer is early, or unsolicited. */
} trp_pending_acks_node_t;

typedef struct trp_pending_acks {
    trp_pending_acks_node_t *nodes;
    uint32_t len;
    uint32_t capacity;
    uint64_t taken;  /* Subscribers that took it, on the nodes that were asked. */
    uint64_t missed; /* Subscribers that dropped it. Their nodes count the drops. */
    bool has_jobs;   /* A plain publish goes to groups too. Only their answers have one part. */
} trp_pending_acks_t;

/* Resets the state, with space for this node and `others` more. A zeroed struct is valid, and awaits nothing.
 * ENOMEM. */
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
