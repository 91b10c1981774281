/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tombstones: uids of removed members, so that late news can't bring them back, and the addresses at
 * which a removed node that still runs can be told. Bounded in number and in age; the oldest goes
 * first.
 *
 * Thread rule: a table belongs to its thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_TOMBSTONES_H
#define TROUPE_CLUSTER_GOSSIP_TOMBSTONES_H

#include <stdbool.h>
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

/* Adds one; `identity` is borrowed and may be NULL. A second of the same uid is no error. ENOMEM. */
troupe_err_t trp_tombstones_add(trp_tombstones_t *tombstones, uint64_t uid,
                                trp_identity_t *identity, uint64_t until);

/* Forgets those whose time has come. */
void trp_tombstones_expire(trp_tombstones_t *tombstones, uint64_t now);

#endif
