/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The services that an endpoint lists, and the check of each request against them.
 *
 * Thread rule: a list is immutable. The checks run on the session's dispatcher. */

#ifndef TROUPE_RPC_ENDPOINT_EXPOSED_H
#define TROUPE_RPC_ENDPOINT_EXPOSED_H

#include <troupe/service.h>

#include "rpc/endpoint/client_state.h"
#include "rpc/exposure.h"
#include "rpc/internal.h"

typedef struct trp_exposed trp_exposed_t;

/* Copies the list. The node owns the copy. EINVAL, which is logged; ENOMEM. */
troupe_err_t trp_exposed_create(trp_runtime_t *runtime, const troupe_endpoint_service_t *services, size_t len,
                                const trp_exposed_t **ret_exposed);

/* Checks a request of a client whose endpoint has a list, and sets the request's key. A service that is not listed looks
 * like one that nobody serves: ENOENT, EVERSION. EMETHOD, EPERM. */
troupe_err_t trp_exposed_admit(const troupe_actor_t *self, trp_endpoint_client_t *client, const trp_request_t *head,
                               trp_view_t body, troupe_text_t *key);

/* ---- service list ---------------------------------------------------------------------------- */

/* The list of all services, which answers a describe request that names none.
 *
 * Thread rule: the session's dispatcher, in its callbacks. */

/* Returns the error of the client's callback. */
troupe_err_t trp_service_list_send(troupe_actor_t *self, void *state, const trp_endpoint_client_t *client, uint64_t id);

#endif
