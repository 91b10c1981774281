/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connects the node to the cluster module. It supplies the seeds, and passes membership events on to the node's
 * state and to pub/sub. */

#ifndef TROUPE_NODE_NODE_CLUSTER_H
#define TROUPE_NODE_NODE_CLUSTER_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/node.h>

#include "cluster/driver.h"
#include "node/discovery/known_peers.h"

typedef struct trp_node trp_node_t;
typedef struct trp_node_cluster trp_node_cluster_t;

/* Before the runtime starts. `inherited` is what the last incarnation knew, or NULL. If a guest that is stopping
 * has no server left, `on_servers_lost` is called on the system dispatcher. */
troupe_err_t trp_node_cluster_create(trp_node_t *node, const trp_known_peers_t *inherited,
                                     void (*on_servers_lost)(trp_node_t *node, trp_dispatcher_t *d),
                                     trp_node_cluster_t **ret_cluster);
/* After the link has started: begins to join. */
troupe_err_t trp_node_cluster_start(trp_node_cluster_t *cluster);
/* Whether the node has begun to join. NULL is fine. Any thread. */
bool trp_node_cluster_has_begun(const trp_node_cluster_t *cluster);
/* Leaves, and waits until the node is removed. ETIMEOUT. If the deadline has passed, no leave is requested. */
troupe_err_t trp_node_cluster_leave_and_wait(trp_node_cluster_t *cluster, uint64_t deadline_ns);
/* All members as this node sees them, in new memory for trp_free. Any thread but a dispatcher's. */
troupe_err_t trp_node_cluster_members(trp_node_cluster_t *cluster, troupe_member_t **ret_members, size_t *ret_len);
/* For the questions and commands of cluster/driver.h. */
trp_cluster_t *trp_node_cluster_driver(trp_node_cluster_t *cluster);
/* Writes the peers file, if there is one. After the dispatchers have ended. NULL is fine. */
void trp_node_cluster_save(trp_node_cluster_t *cluster);
/* Returns the peers that the next incarnation inherits. Call it after the dispatchers have ended. */
const trp_known_peers_t *trp_node_cluster_peers(const trp_node_cluster_t *cluster);
/* NULL is fine. While the dispatchers still run. */
void trp_node_cluster_stop(trp_node_cluster_t *cluster);
/* After they have ended. */
void trp_node_cluster_destroy(trp_node_cluster_t **cluster_p);

/* Whether an earlier incarnation has run in this process. NULL is allowed. */
bool trp_node_cluster_is_rejoin(const trp_node_cluster_t *own);

/* Whether the member is a guest that has joined, and is not leaving. Tools show that as a state of its own. */
bool trp_node_is_working_guest(const troupe_member_t *member);
const char *trp_node_member_state(const troupe_member_t *member);

/* ---- link events ----------------------------------------------------------------------------- */

/* Reports changes of the node's links on its event stream. */

/* Registers for the link's events, to raise TROUPE_EVENT_LINK and to record refusals. Before the link starts. EFULL. */
troupe_err_t trp_node_tell_links(trp_node_t *node);

#endif
