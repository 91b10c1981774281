/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The strategy `lease`: one record in a database says which cluster lives, and which voters belong to it.
 *
 *     cluster | term | epoch | holder | len | len x (uid, hash of its address) | the holder's address
 *
 * Every node reads the record, and replaces it only by compare-and-swap. One member, the *holder*, rewrites it each
 * second. A member that became a voter by `epoch` and is not listed is down, and never writes again. So a verdict is
 * one write, and only one side of a split can make it. A seeker founds a cluster only by replacing a record that has
 * stood still. src/cluster/README.md has the reasons.
 *
 * The *witness* is keep-majority with a shared database. Its members keep the same record, but need it only in a tie:
 * for the verdict of exactly half of the voters, and for one seed of two that was its cluster's last member, or that
 * gave up a tie while the database was away.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_SPLIT_LEASE_H
#define TROUPE_CLUSTER_MEMBERSHIP_SPLIT_LEASE_H

#include "cluster/core/state.h"

/* Takes the database's answer, and fills in the outputs. It may down members, or stop this node. */
void trp_split_lease_exchange(trp_cluster_core_t *core, trp_lease_exchange_t *exchange);

/* Why this seeker has not founded a cluster, as a static sentence. NULL: it may do so now. */
const char *trp_split_lease_obstacle(const trp_cluster_core_t *core);

/* Whether a recent answer has shown that this node is on no losing side. */
bool trp_split_lease_is_confirmed(const trp_cluster_core_t *core);

/* Whether the database has shown for a while that no other side writes to it. */
bool trp_split_lease_is_uncontested(const trp_cluster_core_t *core);

#endif
