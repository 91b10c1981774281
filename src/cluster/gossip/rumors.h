/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Rumors are updates that are sent a bounded number of times, the freshest first. A rumor only names its subject.
 * The content is looked up when it is sent, so it is never stale.
 *
 * Thread rule: a queue belongs to its thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_RUMORS_H
#define TROUPE_CLUSTER_GOSSIP_RUMORS_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

typedef enum trp_rumor_kind {
    TRP_RUMOR_STATUS = 1,   /* State and incarnation of `uid`, or that it is removed. */
    TRP_RUMOR_MEMBER = 2,   /* The full record of `uid`; stands for its status too. */
    TRP_RUMOR_SUSPECT = 3,  /* `by` suspects `uid`. */
    TRP_RUMOR_PROPOSED = 4, /* The present proposal. */
    TRP_RUMOR_SETTLED = 5,  /* The last change that was settled. */
    TRP_RUMOR_ACKED = 6,    /* `uid` holds the present proposal. */
} trp_rumor_kind_t;

typedef struct trp_rumor {
    trp_rumor_kind_t kind;
    uint32_t left; /* Times it is still to be sent. */
    uint64_t uid;
    uint64_t by;
    uint32_t incarnation; /* For TRP_RUMOR_SUSPECT. */
} trp_rumor_t;

typedef struct trp_rumors {
    trp_rumor_t *items; /* A binary max-heap by `left`. */
    size_t len;
    size_t capacity;
    uint64_t dropped; /* Lost at the bound or for lack of memory. Anti-entropy makes up for them. */
} trp_rumors_t;

void trp_rumors_fini(trp_rumors_t *rumors);

/* Adds a rumor. If one with the same `kind`, `uid` and `by` exists, renews its count instead. */
void trp_rumors_add(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid, uint64_t by, uint32_t incarnation,
                    uint32_t count);

bool trp_rumors_has(const trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid);

constexpr int TRP_RUMORS_ANY_UID = 0;

/* Drops the rumors of that kind about `uid`, or all of that kind for TRP_RUMORS_ANY_UID. */
void trp_rumors_forget(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid);

typedef enum trp_rumor_fate {
    TRP_RUMOR_SENT,     /* The rumor is in the message. */
    TRP_RUMOR_NO_SPACE, /* It does not fit, and keeps its count. */
    TRP_RUMOR_OBSOLETE, /* It is out of date, and is dropped. */
} trp_rumor_fate_t;

/* Puts a rumor into a message. Must not change the queue. */
typedef trp_rumor_fate_t (*trp_rumor_put_fn)(void *context, const trp_rumor_t *rumor);

/* Fills one message. Offers each rumor at most once, the freshest first, until a few have not fit. Drops the rumors
 * whose count reaches 0. */
void trp_rumors_fill(trp_rumors_t *rumors, trp_rumor_put_fn put, void *context);

#endif
