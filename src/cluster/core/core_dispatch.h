/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Routes incoming messages to their handlers. Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_CORE_CORE_DISPATCH_H
#define TROUPE_CLUSTER_CORE_CORE_DISPATCH_H

#include "base/view.h"
#include "cluster/core/state.h"

/* Decodes a message and acts on it. */
void trp_core_dispatch(trp_cluster_core_t *core, uint64_t from, trp_view_t message);

/* If the node is down or removed, sends it FENCED and returns true. */
bool trp_core_fence(trp_cluster_core_t *core, uint64_t uid);

/* `from` reports that this node is no longer a member. A member stops if `from` is a member too. A seeker stops in
 * any case, because a new uid costs it nothing. */
void trp_core_on_fenced(trp_cluster_core_t *core, uint64_t from);

#endif
