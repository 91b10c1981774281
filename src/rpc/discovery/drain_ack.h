/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Other nodes that stop: they hear when this one has no call under way to them any more. They have taken back their services
 * before, so that none begins.
 *
 *     "it stops" --> each dispatcher: calls of actors there? --> the pending table: calls of threads there? --> "quiet"
 *                        ^---------- a bit later, until there are none -------------------'
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_RPC_DISCOVERY_DRAIN_ACK_H
#define TROUPE_RPC_DISCOVERY_DRAIN_ACK_H

#include <stdint.h>

#include "rpc/internal.h"

void trp_drain_ack_init(trp_quiet_t *quiet);
/* That node stops; nothing that it served is known any more. */
void trp_drain_ack_begin(trp_rpc_t *rpc, trp_dispatcher_t *d, uint64_t uid);

#endif
