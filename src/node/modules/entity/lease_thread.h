/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The thread that carries the record of `cluster.split_brain: lease` between the database and the cluster's core. It has
 * its own connection, so neither a long batch nor a store that waits for an operator delays it.
 *
 * Thread rule: the thread that starts or stops the node. */

#ifndef TROUPE_NODE_MODULES_ENTITY_LEASE_THREAD_H
#define TROUPE_NODE_MODULES_ENTITY_LEASE_THREAD_H

#include "node/module.h"

/* Both do nothing with another strategy. ECONFIG: the engine cannot swap; ENOMEM, ESYSTEM. */
troupe_err_t trp_lease_thread_start(trp_node_t *node);
void trp_lease_thread_stop(trp_node_t *node, uint64_t deadline_ns);

#endif
