/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finding the cluster, or forming it, and never a second one.
 *
 * A node without a cluster calls at its contacts (seeds, and peers known from earlier) again and again.
 * Whoever is a member welcomes it. Only the first of a node's own seeds, as they are listed now, may form
 * a cluster, if that is the node itself (a *candidate*), and only when
 *  - it has listened for `form_wait`, in which members of a running cluster, who look for lost seeds
 *    every `dial_interval`, find it first;
 *  - every other contact has freshly promised not to form one itself, or has been silent for
 *    `seed_timeout`; and
 *  - it has promised nothing to another candidate.
 * A promise is given to one candidate at a time and lapses; a candidate gives it to candidates with a
 * lower address only, and then asks for none itself. So of candidates that see each other (lists in
 * different orders have different first seeds) the one with the lowest address forms the cluster.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_JOIN_H
#define TROUPE_CLUSTER_MEMBERSHIP_JOIN_H

#include "cluster/core/state.h"

/* Seeks or forms while there is no cluster; later looks for lost seeds. */
void trp_join_tick(trp_cluster_core_t *core);
uint64_t trp_join_wakeup(const trp_cluster_core_t *core);

void trp_join_on_connected(trp_cluster_core_t *core, uint64_t uid, const char *address);
/* Whoever was dialled at `address` is `uid`, whatever address it calls its own. */
void trp_join_on_alias(trp_cluster_core_t *core, uint64_t uid, const char *address);
void trp_join_on_disconnected(trp_cluster_core_t *core, uint64_t uid);
/* The contact at `address` is this node under another name. */
void trp_join_on_self(trp_cluster_core_t *core, const char *address);

void trp_join_on_seek(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire,
                      trp_unpack_t items);
void trp_join_on_answer(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire);
void trp_join_on_announce(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);
void trp_join_on_welcome(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire,
                         trp_unpack_t items);

/* ---- admission ------------------------------------------------------------------------------- */

/* Letting seekers in: a member's part of joining.
 *
 * Thread rule: the core's thread. */

/* ---- two clusters meet ----------------------------------------------------------------------- */

/* Two clusters of one name: they can only have come about when a first seed was started while it could
 * not reach a running cluster for longer than `seed_timeout`. When their members meet, the weaker
 * cluster gives way: its members stop, start anew and join the stronger one.
 *
 * A cluster's strength is the number of its settled members that are reachable; of two equal ones the
 * lower id gives way.
 *
 * Thread rule: the core's thread. */

/* Tells a node that there is a cluster here. */
void trp_cluster_merge_announce(trp_cluster_core_t *core, uint64_t to);

/* A member of another cluster has announced it. */
void trp_cluster_merge_on_announce(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire,
                                   trp_unpack_t items);

/* A member of this cluster has found a stronger one. */
void trp_cluster_merge_on_yield(trp_cluster_core_t *core, uint64_t from);

/* Counts and tells of another cluster, not too often. */
void trp_cluster_merge_note_other(trp_cluster_core_t *core, uint64_t uid, uint64_t cluster);

#endif
