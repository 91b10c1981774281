/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The voters that a node remembers after it was downed or lost a split. The next incarnation founds no cluster while
 * the unreachable ones may still form one. Thread rule: plain data. */

#ifndef TROUPE_CLUSTER_CORE_LAST_VIEW_H
#define TROUPE_CLUSTER_CORE_LAST_VIEW_H

#include <stdint.h>

#include <troupe/node.h>

constexpr uint32_t TRP_LAST_VIEW_MAX = 64;

/* A node's commitment to accept no other founder. */
typedef struct trp_promise {
    uint64_t uid; /* The candidate's, or 0 without a promise. */
    uint64_t seq; /* The time of the candidate's latest request, by the candidate's clock. */
    char address[TROUPE_MEMBER_ADDRESS_SIZE];
} trp_promise_t;

typedef struct trp_last_member {
    char address[TROUPE_MEMBER_ADDRESS_SIZE];
    bool is_self;
    bool is_gone; /* Its process had stopped for certain, so it is on no side. */
} trp_last_member_t;

typedef struct trp_last_view {
    trp_last_member_t members[TRP_LAST_VIEW_MAX]; /* The oldest first. */
    uint32_t len;                                 /* 0: nothing is remembered. */
    uint32_t unlisted;                            /* Further members, which always count as out of reach. */
    trp_promise_t promise;                        /* Given since the split, and still binding. */
    bool has_wrong_store; /* The members have refused this node's database. It is not saved in a file. */
    /* The uid with which this node gave up a tie that the database may still decide, or 0. It is not saved in a file,
     * because a new process cannot tell whether the last one has met the other voter since. */
    uint64_t tied_uid;
} trp_last_view_t;

#endif
