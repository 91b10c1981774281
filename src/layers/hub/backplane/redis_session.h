/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session with a Redis server: from connecting until something breaks, or the backplane stops.
 *
 *     outbox --> publisher:  AUTH, HELLO, PUBLISH, PUBLISH, HELLO ...   each PUBLISH confirmed by a number
 *     hub    <-- subscriber: AUTH, SUBSCRIBE                            then messages
 *
 * A subscribed connection may not publish, so there are two. They are opened and closed together, and nothing is
 * carried over to the next session. So no state is half connected, and no late reply is taken for a new one.
 *
 * HELLO tells the server's role. Unlike PING and ROLE, it is answered in every state and needs no permission.
 *
 * Thread rule: the backplane's thread. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_SESSION_H
#define TROUPE_HUB_BACKPLANE_REDIS_SESSION_H

#include "hub/backplane/redis_discovery.h"
#include "hub/backplane/redis_outbox.h"

/* The state that outlives sessions. */
typedef struct trp_redis_client {
    char *channel; /* Owned. */
    uint32_t timeout_ms;
    troupe_backplane_host_t *host;
    trp_redis_discovery_t discovery;
    trp_redis_outbox_t outbox;
    _Atomic bool is_stopping;     /* Set before the thread is woken. */
    char why[TRP_REDIS_WHY_SIZE]; /* Why the last attempt ended. */
    uint64_t unconfirmed;         /* PUBLISH commands that were sent or dropped without a reply. */
    bool has_doubt;               /* The last server may have stopped being primary while in use. */
} trp_redis_client_t;

static inline bool trp_redis_is_stopping(const trp_redis_client_t *client)
{
    /* Acquire: pairs with the release in redis_stop. */
    return atomic_load_explicit(&client->is_stopping, memory_order_acquire);
}

/* Runs a session to its end. Returns whether the host's `connected` was called. The caller reports the disconnect. */
bool trp_redis_session_run(trp_redis_client_t *client, const trp_sockaddr_t *place,
                           bool takes_replica);

#endif
