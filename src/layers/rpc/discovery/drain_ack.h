/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Notifies a stopping peer when this node has no more calls in flight to it. The peer has already withdrawn its
 * services, so no new call chooses it.
 *
 *     STOPS --> each dispatcher: any actor calls? --> the pending table: any thread calls? --> QUIET
 *                   ^------------- poll until there are none -------------'
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_RPC_DISCOVERY_DRAIN_ACK_H
#define TROUPE_RPC_DISCOVERY_DRAIN_ACK_H

#include <stdint.h>

#include "rpc/internal.h"

void trp_drain_ack_init(trp_drain_ack_t *drain_ack);
/* Call when node `uid` is stopping, after removing its servants from the directory. */
void trp_drain_ack_begin(trp_rpc_t *rpc, trp_dispatcher_t *d, uint64_t uid);

#endif
