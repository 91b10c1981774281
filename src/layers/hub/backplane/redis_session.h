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

#include <pthread.h>

#include <troupe/backplane.h>

#include "base/buf.h"
#include "hub/backplane/redis_connection.h"

/* ---- redis discovery ------------------------------------------------------------------------- */

/* Finds the server to talk to: by its name, or by asking Sentinels.
 *
 * The lookups block, and give up once `is_over` is true.
 *
 * Thread rule: one thread at a time. */

constexpr uint32_t TRP_REDIS_SENTINELS_MAX = 8;

typedef struct trp_redis_discovery {
    trp_redis_server_t server; /* With Sentinels, the one that they named last. */
    trp_redis_server_t sentinels[TRP_REDIS_SENTINELS_MAX];
    uint32_t sentinels_len;
    uint32_t sentinel_first; /* The one that answered last. */
    char *master;            /* Owned. NULL: there are no Sentinels. */
    uint32_t timeout_ms;
    trp_tls_client_config_t tls;
} trp_redis_discovery_t;

/* `discovery` must be zeroed, and the options' defaults filled in. Call fini even after an error. The errors of
 * troupe_redis_create. */
troupe_err_t trp_redis_discovery_init(trp_redis_discovery_t *discovery, const troupe_redis_options_t *options);
void trp_redis_discovery_fini(trp_redis_discovery_t *discovery);

/* Brings `server` up to date, and looks up its addresses. False: `ret_why` says why not. */
bool trp_redis_discovery_find(trp_redis_discovery_t *discovery, const _Atomic bool *is_over, trp_resolve_t *ret_target,
                              char ret_why[TRP_REDIS_WHY_SIZE]);

/* ---- redis outbox ---------------------------------------------------------------------------- */

/* The queue of PUBLISH commands for the Redis thread. That thread takes them all by swapping in an empty buffer, so
 * the commands that arrive during a write form the next batch.
 *
 * Thread rule: any thread puts and wakes; the Redis thread does the rest. */

typedef struct trp_redis_outbox {
    int wake_fd; /* An eventfd that wakes the Redis thread. */
    size_t size_max;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool is_open;
    trp_buf_t commands;
    uint64_t len;
} trp_redis_outbox_t;

/* The outbox starts closed. ESYSTEM. */
troupe_err_t trp_redis_outbox_init(trp_redis_outbox_t *outbox, size_t size_max);
void trp_redis_outbox_fini(trp_redis_outbox_t *outbox);

/* EUNREACHABLE: it is closed; EFULL; ENOMEM. */
troupe_err_t trp_redis_outbox_put(trp_redis_outbox_t *outbox, const char *channel, trp_view_t message);

void trp_redis_outbox_wake(const trp_redis_outbox_t *outbox);
/* Resets the eventfd. Call before checking for work, so that no wake-up is lost. */
void trp_redis_outbox_clear_wake(const trp_redis_outbox_t *outbox);

/* ---- redis session --------------------------------------------------------------------------- */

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
bool trp_redis_session_run(trp_redis_client_t *client, const trp_sockaddr_t *place, bool takes_replica);

#endif
