/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The front of a service whose instances are entities. It passes each request to the entity of its key, on this node or
 * through the front of the node that owns the key. The entity answers the caller itself.
 *
 * Thread rule: the front's dispatcher, unless a function says otherwise. */

#ifndef TROUPE_RPC_SERVER_KEY_FRONT_H
#define TROUPE_RPC_SERVER_KEY_FRONT_H

#include "rpc/server/servant.h"

/* Takes the place of the program's behavior in a front. */
extern const troupe_behavior_t trp_key_front_behavior;

/* Makes the kind whose entities are instances of `front->worker`. The errors of troupe_kind_offer. Any thread. */
troupe_err_t trp_key_front_configure(trp_served_t *front, const troupe_serve_options_t *options);

/* Passes on a request for that key. */
void trp_key_front_pass(troupe_actor_t *self, const troupe_message_t *message,
                        const trp_request_t *request, troupe_text_t key);

#endif
