/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stopping node withdraws its services, and answers its peers' calls before it leaves.
 *
 *     announce an empty list -> callers go elsewhere -> all say "quiet" -> closed -> the node leaves
 *
 * At first the node still serves callers that have not seen the announcement. Once it is closed, calls fail as not
 * started, like mail left in a stopped actor's mailbox. Any method can then be retried elsewhere.
 *
 * Thread rule: each function says. */

#ifndef TROUPE_RPC_SERVER_DRAIN_H
#define TROUPE_RPC_SERVER_DRAIN_H

#include <stdbool.h>

#include <troupe/actor.h>

#include "rpc/internal.h"

/* If the node is closed, fails a remote two-way call and returns true. On the servant's dispatcher. */
bool trp_drain_refuses(const trp_rpc_t *rpc, const troupe_actor_t *self,
                       const troupe_message_t *message);
#endif
