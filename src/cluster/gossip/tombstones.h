/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tombstones keep the uids of removed members, so that late gossip cannot bring them back. They also keep the
 * address, to fence a removed node that still runs. Their number and age are bounded, and the oldest goes first.
 *
 * Thread rule: a table belongs to its thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_TOMBSTONES_H
#define TROUPE_CLUSTER_GOSSIP_TOMBSTONES_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "cluster/core/identity.h"

typedef struct trp_tombstone {
    uint64_t uid;
    uint64_t until;           /* When it may be forgotten. */
    trp_identity_t *identity; /* One reference; NULL when only the uid was ever known. */
} trp_tombstone_t;

typedef struct trp_tombstones {
    trp_tombstone_t *items; /* Oldest first. */
    size_t len;
    size_t capacity;
} trp_tombstones_t;

void trp_tombstones_fini(trp_tombstones_t *tombstones);

/* NULL when the uid has no tombstone. */
const trp_tombstone_t *trp_tombstones_find(const trp_tombstones_t *tombstones, uint64_t uid);

/* `identity` is borrowed and may be NULL. Ignores a duplicate uid. ENOMEM. */
troupe_err_t trp_tombstones_add(trp_tombstones_t *tombstones, uint64_t uid, trp_identity_t *identity, uint64_t until);

void trp_tombstones_expire(trp_tombstones_t *tombstones, uint64_t now);

#endif
