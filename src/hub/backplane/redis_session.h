/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session with a Redis server: from connecting until something breaks, or the backplane stops.
 *
 *     outbox --> publisher:  AUTH, HELLO, PUBLISH, PUBLISH, HELLO ...   each PUBLISH confirmed by a number
 *     hub    <-- subscriber: AUTH, SUBSCRIBE                            then messages
 *
 * It takes two connections, as one that has subscribed may not publish. They stand and fall together, and nothing is
 * carried over to the next session. So no state is half connected, and no late reply is taken for a new one.
 *
 * HELLO tells the server's role. Unlike PING and ROLE, it is answered in every state and needs no permission.
 *
 * Thread rule: the backplane's thread. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_SESSION_H
#define TROUPE_HUB_BACKPLANE_REDIS_SESSION_H

#include "hub/backplane/redis_discovery.h"
#include "hub/backplane/redis_outbox.h"

/* What outlives the sessions. */
typedef struct trp_redis_client {
    char *channel; /* Owned. */
    uint32_t timeout_ms;
    troupe_backplane_host_t *host;
    trp_redis_discovery_t discovery;
    trp_redis_outbox_t outbox;
    _Atomic bool is_stopping;     /* The bell is rung behind it. */
    char why[TRP_REDIS_WHY_SIZE]; /* The last attempt has ended. */
    uint64_t unconfirmed;         /* Taken from the outbox, or left in it by the last session. */
    bool has_doubt; /* The last session's server may have lost its role before it was left. */
} trp_redis_client_t;

static inline bool trp_redis_is_stopping(const trp_redis_client_t *client)
{
    /* Acquire: pairs with the release in redis_stop. */
    return atomic_load_explicit(&client->is_stopping, memory_order_acquire);
}

/* Returns when the session has ended: whether the host was told `connected`. Of the end it was not told. */
bool trp_redis_session_run(trp_redis_client_t *client, const trp_sockaddr_t *place,
                           bool takes_replica);

#endif
