/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* PUBLISH commands on their way to the thread that talks to Redis. It takes all at once, and leaves
 * its empty buffer in their place: what gathers while it writes is the next batch.
 *
 * Thread rule: any thread puts and rings; one does the rest. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_H
#define TROUPE_HUB_BACKPLANE_REDIS_H

#include <pthread.h>
#include <stdatomic.h>

#include <troupe/redis.h>

#include "base/buf.h"
#include "hub/backplane/redis_connection.h"

typedef struct trp_redis_outbox {
    int bell; /* An eventfd: readable when the thread has something to look at. */
    size_t size_max;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool is_open;
    trp_buf_t commands;
    uint64_t len;
} trp_redis_outbox_t;

/* It is closed at first. ESYSTEM. */
troupe_err_t trp_redis_outbox_init(trp_redis_outbox_t *outbox, size_t size_max);
void trp_redis_outbox_fini(trp_redis_outbox_t *outbox);

void trp_redis_outbox_open(trp_redis_outbox_t *outbox);
/* Drops what it has, and returns how many those were. */
uint64_t trp_redis_outbox_close(trp_redis_outbox_t *outbox);

/* EUNREACHABLE: it is closed; EFULL; ENOMEM. */
troupe_err_t trp_redis_outbox_put(trp_redis_outbox_t *outbox, const char *channel,
                                  trp_view_t message);
/* Exchanges all that it has for an empty buffer, and returns how many those are. */
uint64_t trp_redis_outbox_take(trp_redis_outbox_t *outbox, trp_buf_t *empty);

void trp_redis_outbox_ring(const trp_redis_outbox_t *outbox);
/* Before the thread looks: what is put later rings again. */
void trp_redis_outbox_hush(const trp_redis_outbox_t *outbox);

/* ---- the session ----------------------------------------------------------------------------- */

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
