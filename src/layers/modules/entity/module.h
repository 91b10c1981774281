/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts of the entity module that the commands about durable topics use too.
 *
 * Thread rule: any thread but a dispatcher. */

#ifndef TROUPE_MODULES_ENTITY_MODULE_H
#define TROUPE_MODULES_ENTITY_MODULE_H

#include "node/module.h"

/* A guest is up before it has heard what its servers offer. Waits for that, up to the timeout. */
void trp_entity_module_await_offers(trp_node_t *node, uint32_t timeout_ms);
/* Whether the node has no store, but a member has one. */
bool trp_entity_module_lists_remotely(const trp_node_t *node);

/* Serves `tell` and `ask` with a key. The message is in the session. */
troupe_err_t trp_entity_module_send(trp_admin_session_t *session, const trp_admin_request_t *request);

#endif
