/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The thread that carries the record of the lease or the witness (cluster/membership/split_lease.h) between the database
 * and the cluster's core. It has its own connection, so neither a long batch nor a store that waits for an operator
 * delays it. That connection goes to the server that the writer has chosen.
 *
 * Thread rule: the thread that starts, stops or destroys the node, unless a function says otherwise. */

#ifndef TROUPE_MODULES_ENTITY_LEASE_THREAD_H
#define TROUPE_MODULES_ENTITY_LEASE_THREAD_H

#include <troupe/node.h>
#include <troupe/store.h>

#include "node/module.h"

typedef struct trp_lease_info {
    const char *state; /* Static. NULL: the node has another strategy. */
    char holder[TROUPE_MEMBER_ADDRESS_SIZE];
    uint64_t age_ns; /* Since this node last saw the record change. */
    char problem[TROUPE_STORE_PROBLEM_SIZE];
} trp_lease_info_t;

/* Whether the node keeps the majority, and has an engine that can swap. Its database then decides a tie. */
bool trp_lease_thread_can_witness(const trp_node_t *node);

/* These do nothing with another strategy. ECONFIG: the engine cannot swap; ENOMEM, ESYSTEM. */
troupe_err_t trp_lease_thread_start(trp_node_t *node);
void trp_lease_thread_stop(trp_node_t *node, uint64_t deadline_ns);
/* After the stop. */
void trp_lease_thread_destroy(trp_node_t *node);

/* Any thread. With another strategy, all fields are zero. */
trp_lease_info_t trp_lease_thread_info(trp_node_t *node);

#endif
