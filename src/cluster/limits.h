/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bounds and tunables of the cluster core, in one place. */

#ifndef TROUPE_CLUSTER_LIMITS_H
#define TROUPE_CLUSTER_LIMITS_H

#include <troupe/node.h>

/* Limits of a member's record, without terminating zeros. */
#define TRP_ADDRESS_SIZE_MAX (TROUPE_MEMBER_ADDRESS_SIZE - 1)
#define TRP_NAME_SIZE_MAX (TROUPE_MEMBER_NAME_SIZE - 1)
#define TRP_ROLE_SIZE_MAX (TROUPE_MEMBER_ROLE_SIZE - 1)
#define TRP_KEY_SIZE_MAX 40
#define TRP_ROLES_MAX TROUPE_MEMBER_ROLES_MAX

#define TRP_MEMBERS_MAX 4096        /* Default bound of the member table. */
#define TRP_TOMBSTONES_MAX 4096     /* Removed uids that are remembered. */
#define TRP_RUMORS_MAX 8192         /* Queued rumors. */
#define TRP_PAIRED_MAX 5            /* Up to this many members, probes are paired. */
#define TRP_REST_PROBES 3           /* Probe intervals for which a guest rests; its watcher pings sooner. */
#define TRP_CONTACTS_MAX 128        /* Seeds and known peers that a seeker dials. */
#define TRP_OUTPUTS_MAX 65536       /* Undrained outputs; sends are dropped at half of it. */
#define TRP_INDIRECT_PROBES_MAX 128 /* Made for others at one time. */

#define TRP_MESSAGE_SIZE_MAX 4096 /* One encoded message. */
#define TRP_ITEMS_SIZE_MAX 3968   /* Its items; the rest is the head. */
#define TRP_PIGGYBACK_SIZE 512    /* Bytes of rumors in a probe. */
#define TRP_GOSSIP_SIZE 1400      /* Bytes of rumors in a GOSSIP message. */

/* No real cluster reaches this. It keeps the next epoch from overflowing an up number. */
#define TRP_EPOCH_MAX (UINT64_C(1) << 40)
#define TRP_CHANGE_MAX 48    /* Members added, and removed, by one change of the settled set. */
#define TRP_SET_PART_LEN 200 /* Uids in one part of a whole settled set. */
#define TRP_VECTOR_LEN 160   /* Versions in one part of a vector. */
#define TRP_WANTS_MAX 200    /* Records asked for in one message. */
#define TRP_RANGES 16        /* Ranges of the uid space that are hashed separately. */
#define TRP_POLL_LEN 100     /* Unreachable members listed in a poll. */

#define TRP_INDIRECT_LEN 3     /* Members asked to probe for us. */
#define TRP_GOSSIP_FANOUT 3    /* Targets of one gossip round. */
#define TRP_CONFIRM_MAX 4      /* Independent suspicions that still shorten the wait. */
#define TRP_RECONNECT_FACTOR 3 /* Times stable_after: to reconnect after a blackout. */
#define TRP_HEALTH_MAX 8       /* Worst local health; 0 is the best. */

#endif
