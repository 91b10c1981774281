/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The members that this node has long had no link to. A publish may miss them, because their subscriptions come over that
 * link too. So a member that has a link again stays in the set until its subscriptions have come.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_PUBSUB_MISSING_H
#define TROUPE_PUBSUB_MISSING_H

#include <pthread.h>
#include <stdatomic.h>

#include <troupe/topics.h>

#include "base/map.h"

typedef enum trp_missing_kind {
    TRP_MISSING_NONE = 0,
    TRP_MISSING_UNLINKED = 1,
    TRP_MISSING_ABSENT = 2, /* With keep-all: this side goes on without it. */
    TRP_MISSING_GUEST = 3,  /* An unlinked guest: only its known subscribers count. */
} trp_missing_kind_t;

typedef struct trp_missing {
    pthread_mutex_t mutex;
    trp_map_t kinds;  /* Uid -> trp_missing_kind_t */
    _Atomic bool any; /* Spares the lock. Relaxed: the lock orders the map. */
} trp_missing_t;

void trp_missing_init(trp_missing_t *missing);
void trp_missing_fini(trp_missing_t *missing);

static inline bool trp_missing_has_any(const trp_missing_t *missing)
{
    return atomic_load_explicit(&missing->any, memory_order_relaxed);
}

/* ENOMEM. */
troupe_err_t trp_missing_set(trp_missing_t *missing, uint64_t uid, trp_missing_kind_t kind);
trp_missing_kind_t trp_missing_kind(trp_missing_t *missing, uint64_t uid);

/* Adds a member to the report, once. */
void trp_missing_name(troupe_published_t *report, uint64_t uid);
/* Adds all missing members to the report, the unlinked ones first. Returns whether a server is unlinked. */
bool trp_missing_name_all(trp_missing_t *missing, troupe_published_t *report);

#endif
