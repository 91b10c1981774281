/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Repair by push and pull: two members whose digests differ compare the hashes of the ranges of the
 * uid space, then the versions inside the ranges that differ, and give each other the records that the
 * other lacks. While digests are equal nothing but the digest goes over the wire.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_ANTI_ENTROPY_H
#define TROUPE_CLUSTER_GOSSIP_ANTI_ENTROPY_H

#include "cluster/core/state.h"

/* Starts a repair with a member whose digest differs, unless the view has changed so recently that gossip should fix
 * it. */
void trp_anti_entropy_compare(trp_cluster_core_t *core, uint64_t with, uint64_t digest,
                              uint64_t epoch);

/* Begins a repair at once. */
void trp_anti_entropy_begin(trp_cluster_core_t *core, uint64_t with);

void trp_anti_entropy_on_sync(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire,
                              trp_unpack_t items);
void trp_anti_entropy_on_vector(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire,
                                trp_unpack_t items);
/* Sends the records that a RECORDS message asks for. The caller merges those that it carries. */
void trp_anti_entropy_on_wants(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);

#endif
