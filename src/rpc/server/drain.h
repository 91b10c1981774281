/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node that stops takes its services back, and answers what other nodes have called before it leaves them.
 *
 *     told: "it serves nothing" -> callers go elsewhere -> all say "quiet" -> closed -> the node leaves
 *
 * Nothing is refused at first: callers who don't know yet are served. Once the node is closed, calls are answered as those
 * that an actor has left in its mailbox: not begun, so that they are made elsewhere whatever they do.
 *
 * Thread rule: each function says. */

#ifndef TROUPE_RPC_SERVER_DRAIN_H
#define TROUPE_RPC_SERVER_DRAIN_H

#include <stdbool.h>

#include <troupe/actor.h>

#include "rpc/internal.h"

/* Whether a request is not to be begun, as its node is closed: then it was answered. On the servant's dispatcher. */
bool trp_drain_refuses(const trp_rpc_t *rpc, const troupe_actor_t *self,
                       const troupe_message_t *message);
#endif
