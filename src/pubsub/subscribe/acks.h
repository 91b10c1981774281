/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides when a subscription is in effect. A pure state machine. A *request* asks for that acknowledgement.
 *
 * Each change that is sent to a dispatcher has a sequence number, and dispatchers report the numbers that they have
 * applied. A request is fulfilled on this node when all earlier numbers are applied. From then on, every local publish
 * finds the subscriber. A cluster-wide request then waits for the members.
 *
 *     requests:  [a:3] [b:7] [c:7] [d:12]     number given out last when the request was entered
 *     owed:      dispatcher 0: up to 9 applied, 12 told     ->  a, b, c are fulfilled
 *
 * Thread rule: belongs to its thread. */

#ifndef TROUPE_PUBSUB_SUBSCRIBE_ACKS_H
#define TROUPE_PUBSUB_SUBSCRIBE_ACKS_H

#include <stdint.h>

#include <troupe/error.h>
#include <troupe/topics.h>

#include "base/list.h"
#include "pubsub/directory/snapshot.h"

typedef enum trp_ack_kind {
    TRP_ACK_NODE = 1,    /* In effect on this node. */
    TRP_ACK_CLUSTER = 2, /* And on all members that are up and reachable. */
    TRP_ACK_PEER = 3,    /* On this node; for another node's registry. */
} trp_ack_kind_t;

typedef struct trp_ack_request {
    trp_ack_kind_t kind;
    uint32_t cache;     /* The dispatcher that gets the answer. */
    uint64_t token;     /* The shard's token. With PEER, the owner's uid. */
    uint64_t version;   /* The registry's version that members must have. */
    uint64_t deadline;  /* Only with CLUSTER. */
    troupe_err_t error; /* If not OK, the request fails at once with this error. */
    uint64_t updates;   /* The number of the directory's updates that must be done first. */
} trp_ack_request_t;

/* The result of a request. */
typedef struct trp_subscribe_ack {
    trp_ack_request_t request; /* error: ETIMEOUT when members are missing at the deadline. */
    uint32_t nodes;            /* Other members that have it. */
    uint32_t missing_len;
    uint64_t missing[TROUPE_PUBSUB_MISSING_MAX];
} trp_subscribe_ack_t;

typedef struct trp_acks_sink {
    void *context;
    void (*done)(void *context, const trp_subscribe_ack_t *ack);
    /* As trp_registry_acked. */
    uint32_t (*count)(void *context, uint64_t version, uint64_t *ret_missing, uint32_t capacity,
                      uint32_t *ret_missing_len);
} trp_acks_sink_t;

typedef struct trp_acks {
    trp_acks_sink_t sink;
    uint64_t sequence;  /* The newest sequence number. */
    uint32_t cache_len; /* No dispatcher from this index on was ever sent a change. */
    uint64_t told[TRP_ROUTE_CACHES_MAX];
    /* The first number that each dispatcher has not confirmed. */
    uint64_t owed[TRP_ROUTE_CACHES_MAX];
    uint64_t applied[TRP_ROUTE_CACHES_MAX];
    uint64_t updates;   /* The number of finished updates. */
    trp_list_t held;    /* Wait for updates, oldest first. */
    trp_list_t near;    /* Wait for dispatchers, oldest first. */
    trp_list_t cluster; /* Wait for members. */
    size_t len;
} trp_acks_t;

void trp_acks_init(trp_acks_t *acks, const trp_acks_sink_t *sink);
/* Drops the requests that are open. */
void trp_acks_fini(trp_acks_t *acks);

/* The number for the next change. */
static inline uint64_t trp_acks_next(trp_acks_t *acks)
{
    acks->sequence++;
    return acks->sequence;
}

/* The dispatcher was told of the change with that number. */
static inline void trp_acks_told(trp_acks_t *acks, uint32_t cache, uint64_t sequence)
{
    if (acks->applied[cache] >= acks->told[cache]) {
        acks->owed[cache] = sequence;
    }
    acks->told[cache] = sequence;
    if (cache >= acks->cache_len) {
        acks->cache_len = cache + 1;
    }
}

/* The dispatcher has applied all it was told up to that number. */
void trp_acks_applied(trp_acks_t *acks, uint32_t cache, uint64_t sequence);

/* Enters a request; it may be fulfilled before this returns. Without memory it is answered with
 * TROUPE_ENOMEM (one of a peer is dropped: the peer asks again). */
void trp_acks_add(trp_acks_t *acks, const trp_ack_request_t *request);

/* So many of the directory's updates are done. Each request that has waited for them costs one of `*budget`. */
void trp_acks_updated(trp_acks_t *acks, uint64_t updates, int64_t *budget);

/* Members or the time have changed. With `now` 0, no deadline is checked. */
void trp_acks_check(trp_acks_t *acks, uint64_t now);

#endif
