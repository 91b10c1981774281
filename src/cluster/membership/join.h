/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finding the cluster, admitting the nodes that seek it, and merging two clusters that meet.
 *
 * A node without a cluster calls its contacts (seeds and known peers) again and again. Any member
 * welcomes it. If none does, founding.h says whether it may found a cluster. Members call their
 * lost seeds every `dial_interval`, so that a restarted seed finds them before it founds one.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_JOIN_H
#define TROUPE_CLUSTER_MEMBERSHIP_JOIN_H

#include "cluster/core/state.h"

/* Why this seeker cannot found a cluster now, as a static sentence. NULL: it can. */
const char *trp_join_obstacle(const trp_cluster_core_t *core);

/* A seeker calls its contacts or founds a cluster. A member looks for lost seeds. */
void trp_join_tick(trp_cluster_core_t *core);
uint64_t trp_join_wakeup(const trp_cluster_core_t *core);

/* Downs each unreachable voter whose address a newcomer has taken. The member that has admitted the newcomer may have had
 * no right to do that. */
void trp_join_replace_voters(trp_cluster_core_t *core);

void trp_join_on_connected(trp_cluster_core_t *core, uint64_t uid, const char *address);
/* A dial of `address` has reached `uid`, which may advertise another address. */
void trp_join_on_alias(trp_cluster_core_t *core, uint64_t uid, const char *address);
void trp_join_on_disconnected(trp_cluster_core_t *core, uint64_t uid);
/* See trp_cluster_core_member_seen. */
void trp_join_on_member_seen(trp_cluster_core_t *core, uint64_t uid, uint64_t cluster, const char *address);
/* The contact at `address` is this node under another name. */
void trp_join_on_self(trp_cluster_core_t *core, const char *address);

void trp_join_on_seek(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);
/* Sends the promise that was held back, if `uid` still has it. */
void trp_join_on_promise_saved(trp_cluster_core_t *core, uint64_t uid);
void trp_join_on_answer(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire);
void trp_join_on_announce(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);
void trp_join_on_welcome(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);

/* ---- two clusters meet ----------------------------------------------------------------------- */

/* When members of two clusters of one name meet, those of the weaker cluster restart and
 * join the other. A newly founded cluster is weaker than one that was serving. Otherwise the number of reachable
 * settled members counts. In a tie the lower id gives way, which is the cluster that was founded later. */

/* Tells a node that there is a cluster here. */
void trp_cluster_merge_announce(trp_cluster_core_t *core, uint64_t to);

/* A member of another cluster has announced it. */
void trp_cluster_merge_on_announce(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);

/* The same for an ANNOUNCE with this node's own cluster id. With the lease, the database decides instead. */
void trp_cluster_merge_on_same_id(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire);

/* A member of this cluster has found a stronger one. */
void trp_cluster_merge_on_yield(trp_cluster_core_t *core, uint64_t from);

/* Counts a message from another cluster, and logs it at a limited rate. */
void trp_cluster_merge_note_other(trp_cluster_core_t *core, uint64_t uid, uint64_t cluster);

#endif
