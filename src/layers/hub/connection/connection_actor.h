/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor of a connection. */

#ifndef TROUPE_HUB_CONNECTION_CONNECTION_ACTOR_H
#define TROUPE_HUB_CONNECTION_CONNECTION_ACTOR_H

#include "hub/connection/connection.h"

typedef struct trp_hub_connection_args {
    troupe_hub_t *hub;
    trp_hub_sink_t *sink;                /* NULL: the actor is a session of the gateway. */
    const troupe_hub_session_t *session; /* For a sink; borrowed until init. May be NULL. */
} trp_hub_connection_args_t;

/* `state_size` is the size of the program's state. */
troupe_behavior_t trp_hub_connection_behavior(size_t state_size);

/* ETHREAD; EINVAL: `self` is another kind of actor. */
troupe_err_t trp_hub_connection_find(troupe_actor_t *self, trp_hub_connection_t **ret_connection);

#endif
