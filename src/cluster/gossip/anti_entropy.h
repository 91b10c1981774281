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
void trp_anti_entropy_compare(trp_cluster_core_t *core, uint64_t with, uint64_t digest, uint64_t epoch);

/* Begins a repair at once. */
void trp_anti_entropy_begin(trp_cluster_core_t *core, uint64_t with);

void trp_anti_entropy_on_sync(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);
void trp_anti_entropy_on_vector(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *wire, trp_unpack_t items);
/* Sends the records that a RECORDS message asks for. The caller merges those that it carries. */
void trp_anti_entropy_on_wants(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);

/* ---- first sync ------------------------------------------------------------------------------ */

/* Tells a newcomer when it knows all members. The voter set cannot, because it lists no guests.
 *
 * A peer answers in order, so a ping marks the end of the answers to all earlier messages:
 *
 *     SYNC, PING -->    <-- VECTORs, ACK    wanted records, PING -->    <-- RECORDS, ACK
 *
 * The newcomer does this with the member that has welcomed it, and then with the leader. So if two nodes join at once
 * through different seeds, the one that reaches the leader later learns of the other.
 *
 * Thread rule: the core's thread. */

void trp_first_sync_begin(trp_cluster_core_t *core, uint64_t with);
void trp_first_sync_on_ack(trp_cluster_core_t *core, uint64_t from, uint64_t seq);
/* A new session may have replaced one that carried a part of the exchange. */
void trp_first_sync_on_connected(trp_cluster_core_t *core, uint64_t uid);
/* Starts the next exchange, or repeats one whose peer has failed. */
void trp_first_sync_tick(trp_cluster_core_t *core);

#endif
