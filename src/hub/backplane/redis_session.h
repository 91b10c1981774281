/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A visit to a Redis server: from connecting until something breaks, or the backplane stops.
 *
 *     outbox --> publisher:  AUTH, PING, PUBLISH, PUBLISH ...   each confirmed by a number
 *     hub    <-- subscriber: AUTH, SUBSCRIBE                    then messages
 *
 * It takes two lines, as one that has subscribed may not publish. They stand and fall together, and
 * nothing is carried over to the next visit: so no state is half connected, and no late reply is
 * taken for that of a new subscription.
 *
 * Thread rule: the backplane's thread. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_SESSION_H
#define TROUPE_HUB_BACKPLANE_REDIS_SESSION_H

#include <stdatomic.h>

#include <troupe/redis.h>

#include "hub/backplane/redis_connection.h"
#include "hub/backplane/redis_outbox.h"

/* What outlives the visits. */
typedef struct trp_redis_client {
    troupe_redis_options_t options; /* With their defaults. */
    troupe_backplane_host_t *host;
    trp_redis_outbox_t outbox;
    _Atomic bool is_stopping;     /* The bell is rung behind it. */
    char why[TRP_REDIS_WHY_SIZE]; /* The last attempt has ended. */
    uint64_t unconfirmed;         /* Taken from the outbox, or left in it by the last visit. */
} trp_redis_client_t;

static inline bool trp_redis_is_stopping(const trp_redis_client_t *client)
{
    /* Acquire: pairs with the release in redis_stop. */
    return atomic_load_explicit(&client->is_stopping, memory_order_acquire);
}

/* Returns when it has ended: whether the host was told `connected`. Of the end it was not told. */
bool trp_redis_visit(trp_redis_client_t *client, const trp_sockaddr_t *place);

#endif
