/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Near: clients of an endpoint whose sessions are on the dispatcher of the servant that they call. Each call between two
 * dispatchers wakes one thread more for the request, and one for the answer; with few clients all of them sleep.
 *
 * Thread rule: any dispatcher. */

#ifndef TROUPE_RPC_ENDPOINT_ENDPOINT_H
#define TROUPE_RPC_ENDPOINT_ENDPOINT_H

#include <stdint.h>

#include "base/view.h"

/* Clients that a dispatcher can serve beside its servants before the others had better help. */
#define TRP_AFFINITY_CLIENTS_MAX 4u

/* A trp_peek_t's `place`, with the node's trp_rpc_t: the dispatcher of the servant that the first request is for. */
uint32_t trp_affinity_place(void *context, trp_view_t first, uint32_t own);

#endif
