/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bounds and tunables of the cluster core, in one place. */

#ifndef TROUPE_CLUSTER_LIMITS_H
#define TROUPE_CLUSTER_LIMITS_H

#include <troupe/node.h>

/* Limits of a member's record, without terminating zeros. */
constexpr int TRP_ADDRESS_SIZE_MAX = TROUPE_MEMBER_ADDRESS_SIZE - 1;
constexpr int TRP_NAME_SIZE_MAX = TROUPE_MEMBER_NAME_SIZE - 1;
constexpr int TRP_ROLE_SIZE_MAX = TROUPE_MEMBER_ROLE_SIZE - 1;
constexpr int TRP_KEY_SIZE_MAX = 40;
constexpr int TRP_ROLES_MAX = TROUPE_MEMBER_ROLES_MAX;

constexpr int TRP_MEMBERS_MAX = 4096;        /* Default bound of the member table. */
constexpr int TRP_TOMBSTONES_MAX = 4096;     /* Removed uids that are remembered. */
constexpr int TRP_RUMORS_MAX = 8192;         /* Queued rumors. */
constexpr int TRP_PAIRED_MAX = 5;            /* Up to this many members, probes are paired. */
constexpr int TRP_REST_PROBES = 3;           /* Probe intervals for which a guest rests; its watcher pings sooner. */
constexpr int TRP_CONTACTS_MAX = 128;        /* Seeds and known peers that a seeker dials. */
constexpr int TRP_OUTPUTS_MAX = 65536;       /* Undrained outputs; sends are dropped at half of it. */
constexpr int TRP_INDIRECT_PROBES_MAX = 128; /* Made for others at one time. */

constexpr int TRP_MESSAGE_SIZE_MAX = 4096; /* One encoded message. */
constexpr int TRP_ITEMS_SIZE_MAX = 3968;   /* Its items; the rest is the head. */
constexpr int TRP_PIGGYBACK_SIZE = 512;    /* Bytes of rumors in a probe. */
constexpr int TRP_GOSSIP_SIZE = 1400;      /* Bytes of rumors in a GOSSIP message. */

/* No real cluster reaches this. It keeps the next epoch from overflowing an up number. */
constexpr uint64_t TRP_EPOCH_MAX = UINT64_C(1) << 40;
constexpr int TRP_CHANGE_MAX = 48;    /* Members added, and removed, by one change of the settled set. */
constexpr int TRP_SET_PART_LEN = 200; /* Uids in one part of a whole settled set. */
constexpr int TRP_VECTOR_LEN = 160;   /* Versions in one part of a vector. */
constexpr int TRP_WANTS_MAX = 200;    /* Records asked for in one message. */
constexpr int TRP_RANGES = 16;        /* Ranges of the uid space that are hashed separately. */
constexpr int TRP_POLL_LEN = 100;     /* Unreachable members listed in a poll. */

constexpr int TRP_INDIRECT_LEN = 3;     /* Members asked to probe for us. */
constexpr int TRP_GOSSIP_FANOUT = 3;    /* Targets of one gossip round. */
constexpr int TRP_CONFIRM_MAX = 4;      /* Independent suspicions that still shorten the wait. */
constexpr int TRP_RECONNECT_FACTOR = 3; /* Times stable_after: to reconnect after a blackout. */
constexpr int TRP_HEALTH_MAX = 8;       /* Worst local health; 0 is the best. */

#endif
