/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Rumors: pieces of news that are passed on a bounded number of times, the freshest first. A rumor
 * only names what the news is about; what is sent is looked up at that time, so a rumor never carries
 * what has been overtaken.
 *
 * Thread rule: a queue belongs to its thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_RUMORS_H
#define TROUPE_CLUSTER_GOSSIP_RUMORS_H

#include <stdbool.h>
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
    uint32_t incarnation; /* Of the suspicion. */
} trp_rumor_t;

typedef struct trp_rumors {
    trp_rumor_t *items; /* A binary heap: no rumor has more sendings left than its parent. */
    size_t len;
    size_t capacity;
    uint64_t
        dropped; /* Rumors lost at the bound or for want of memory; repair makes up for them. */
} trp_rumors_t;

void trp_rumors_fini(trp_rumors_t *rumors);

/* Adds a rumor, or gives one of the same kind, uid and by its full count again. */
void trp_rumors_add(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid, uint64_t by,
                    uint32_t incarnation, uint32_t count);

bool trp_rumors_has(const trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid);

#define TRP_RUMORS_ANY_UID 0

/* Drops the rumors of that kind about `uid`, or all of that kind for TRP_RUMORS_ANY_UID. */
void trp_rumors_forget(trp_rumors_t *rumors, trp_rumor_kind_t kind, uint64_t uid);

typedef enum trp_rumor_fate {
    TRP_RUMOR_SENT,     /* The rumor is in the message. */
    TRP_RUMOR_NO_ROOM,  /* It does not fit, and keeps its count. */
    TRP_RUMOR_OBSOLETE, /* It has been overtaken, and is dropped. */
} trp_rumor_fate_t;

/* Puts a rumor into a message. Must not change the queue. */
typedef trp_rumor_fate_t (*trp_rumor_put_fn)(void *context, const trp_rumor_t *rumor);

/* Fills one message: offers each rumor at most once, the freshest first, until a few have found no
 * room. A rumor that has used up its sendings is dropped. */
void trp_rumors_fill(trp_rumors_t *rumors, trp_rumor_put_fn put, void *context);

#endif
