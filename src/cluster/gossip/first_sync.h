/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tells a newcomer when it knows all members. The voter set cannot, because it lists no guests.
 *
 * A peer answers in order, so a ping marks the end of the answers to all earlier messages, with peers of any release:
 *
 *     SYNC, PING -->    <-- VECTORs, ACK    wanted records, PING -->    <-- RECORDS, ACK
 *
 * The newcomer does this with the member that has welcomed it, and then with the leader. So if two nodes join at once
 * through different seeds, the one that reaches the leader later learns of the other.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_FIRST_SYNC_H
#define TROUPE_CLUSTER_GOSSIP_FIRST_SYNC_H

#include "cluster/core/state.h"

void trp_first_sync_begin(trp_cluster_core_t *core, uint64_t with);
void trp_first_sync_on_ack(trp_cluster_core_t *core, uint64_t from, uint64_t seq);
/* A new session may have replaced one that carried a part of the exchange. */
void trp_first_sync_on_connected(trp_cluster_core_t *core, uint64_t uid);
/* Starts the next exchange, or repeats one whose peer has failed. */
void trp_first_sync_tick(trp_cluster_core_t *core);

#endif
