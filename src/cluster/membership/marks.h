/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Marks keep a remembered address from leading into a foreign cluster of the same name.
 *
 * A node that calls or announces itself to anybody but its own seeds shows its marks: its cluster, the cluster that
 * it remembers, and its seeds. The receiver ignores the message unless it shares a mark, or has the sender as a
 * seed. With keep-all, all clusters have one id, so a node's uid stands for its cluster. A seeker shows the cluster
 * that renews the lease in its database.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_MARKS_H
#define TROUPE_CLUSTER_MEMBERSHIP_MARKS_H

#include "cluster/core/state.h"

/* The mark of this node's cluster; 0 while it has none. */
uint64_t trp_marks_own(const trp_cluster_core_t *core);

/* Sends a SEEK or an ANNOUNCE, with this node's record and marks. */
void trp_marks_send(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire);

/* Whether such a message must be ignored. */
bool trp_marks_are_foreign(const trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);

#endif
