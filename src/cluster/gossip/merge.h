/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Merges gossip about members into the view. Every field of a record only grows, so updates may arrive in any order,
 * twice or late. Views that have received the same updates are equal.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_GOSSIP_MERGE_H
#define TROUPE_CLUSTER_GOSSIP_MERGE_H

#include "cluster/core/state.h"

/* Merges all items that `from` sent; a malformed one ends it and is counted. */
void trp_merge_items(trp_cluster_core_t *core, uint64_t from, trp_unpack_t items);

#endif
