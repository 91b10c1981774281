/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The runtime's state for guests that reconnect. actor/api/runtime.h has the functions.
 *
 * `guests` finds the newest uid of each other guest:
 *
 *     guests[low bits of the uid] --> {uid} --> {0: free} --> {uid}
 *
 * Entries are reused, but never unlinked, so senders read them without a lock.
 *
 * Thread rule: the system dispatcher writes, and any thread reads. */

#ifndef TROUPE_ACTOR_RECONNECT_STATE_H
#define TROUPE_ACTOR_RECONNECT_STATE_H

#include "base/space_wait.h"

#define TRP_RECONNECT_BUCKETS 256u

typedef struct trp_guest_uid {
    struct trp_guest_uid *next;
    _Atomic uint64_t uid;
} trp_guest_uid_t;

typedef struct trp_reconnect {
    trp_space_wait_t senders; /* The threads that wait while this guest is away. */
    trp_guest_uid_t *_Atomic guests[TRP_RECONNECT_BUCKETS];
} trp_reconnect_t;

#endif
