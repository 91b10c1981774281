/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hosts: servants that have instances of their own for each call, caller or key. A host hands requests on as they are;
 * the instance answers the caller itself.
 *
 *     caller --> host: by key or caller --> child --> caller
 *                  `--> key_front.h, if the instances are entities
 *
 * An instance never ends by itself while the host may send to it: it is told to *leave*, behind all that it was sent, and
 * ends with its last answer. Whatever comes later is for the next one.
 *
 * Thread rule: the host's dispatcher. */

#ifndef TROUPE_RPC_SERVER_INSTANCE_ROUTER_H
#define TROUPE_RPC_SERVER_INSTANCE_ROUTER_H

#include "rpc/server/servant.h"

/* What a host is: the "program" of its own servant. */
extern const troupe_behavior_t trp_instance_router_behavior;

/* Hands a request to the instance that it is for. */
troupe_err_t trp_instance_router_take(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message);
/* An instance has nothing to do, and asks to be let go. */
void trp_instance_router_release(troupe_actor_t *self, void *state, troupe_ref_t child);

#endif
