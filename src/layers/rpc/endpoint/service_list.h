/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The list of all services, which answers a describe request that names none.
 *
 * Thread rule: the session's dispatcher, in its callbacks. */

#ifndef TROUPE_RPC_ENDPOINT_SERVICE_LIST_H
#define TROUPE_RPC_ENDPOINT_SERVICE_LIST_H

#include "rpc/endpoint/client_state.h"

/* Returns the error of the client's callback. */
troupe_err_t trp_service_list_send(troupe_actor_t *self, void *state,
                                   const trp_endpoint_client_t *client, uint64_t id);

#endif
