/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A host is a servant with one instance per call, caller or key. It forwards requests unchanged, and the instance
 * answers the caller itself.
 *
 *     caller --> host: by key or caller --> child --> caller
 *                  `--> the key front, if the instances are entities
 *
 * An instance does not stop while its host may send to it. The host sends *leave* after all earlier requests, and
 * the instance ends with its last answer. Later requests go to a new instance.
 *
 * Thread rule: the host's dispatcher. */

#ifndef TROUPE_RPC_SERVER_INSTANCE_ROUTER_H
#define TROUPE_RPC_SERVER_INSTANCE_ROUTER_H

#include "rpc/server/servant.h"

/* Takes the place of the program's behavior in a host. */
extern const troupe_behavior_t trp_instance_router_behavior;

/* Routes a request to its instance. */
troupe_err_t trp_instance_router_take(troupe_actor_t *self, void *state, const troupe_message_t *message);
/* Handles an idle or unused instance's request to be stopped. */
void trp_instance_router_release(troupe_actor_t *self, void *state, const troupe_message_t *leave);
/* Ends the per-caller instances whose callers were on a lost node. Any thread. */
void trp_instance_routers_node_down(const trp_rpc_t *rpc, uint64_t node);

/* ---- key front ------------------------------------------------------------------------------- */

/* The front of a service whose instances are entities. It passes each request to the entity of its key, on this node or
 * through the front of the node that owns the key. The entity answers the caller itself.
 *
 * Thread rule: the front's dispatcher, unless a function says otherwise. */

/* Takes the place of the program's behavior in a front. */
extern const troupe_behavior_t trp_key_front_behavior;

/* Makes the kind whose entities are instances of `front->worker`. The errors of troupe_kind_offer. Any thread. */
troupe_err_t trp_key_front_configure(trp_served_t *front, const troupe_serve_options_t *options);

#endif
