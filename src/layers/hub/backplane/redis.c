/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The Redis backplane: its options, and the thread that runs one session after another. It uses the hub only through
 * <troupe/backplane.h>. */

#include <troupe/backplane.h>

#include "base/backoff.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/sized.h"
#include "base/text.h"
#include "base/thread.h"
#include "hub/backplane/redis_session.h"
#include "hub/options.h"

#define REDIS_ADDRESS "127.0.0.1:6379"
constexpr uint32_t REDIS_TIMEOUT_MS = 5000;
constexpr uint32_t REDIS_BACKOFF_MIN_MS = 100;
constexpr uint32_t REDIS_BACKOFF_MAX_MS = 5000;
constexpr double REDIS_BACKOFF_JITTER = 0.5; /* Spreads the reconnects of all nodes. */
constexpr size_t REDIS_OUTBOX_SIZE_MAX = 8u << 20;
/* A shorter session does not reset the backoff. Otherwise a subscriber that the server disconnects as too slow would
 * reconnect in a tight loop. */
constexpr uint64_t REDIS_STEADY_NS = TRP_NS_PER_S;

typedef struct redis {
    troupe_backplane_t backplane;
    trp_redis_client_t client;
    trp_backoff_t backoff;
    trp_random_t random;
    pthread_t thread;
} redis_t;

/* ---- the thread ------------------------------------------------------------------------------ */

/* Tries each address until a session connects. */
static bool redis_run_any(redis_t *redis, const trp_resolve_t *target, bool takes_replica)
{
    for (uint32_t i = 0; i < target->len; i++) {
        uint64_t steady_ns = trp_clock_now() + REDIS_STEADY_NS;
        if (trp_redis_session_run(&redis->client, &target->endpoints[i], takes_replica)) {
            if (trp_clock_now() >= steady_ns) {
                trp_backoff_reset(&redis->backoff);
            }
            return true;
        }
    }

    return false;
}

/* A replica relays pub/sub among its own clients, so it is used if the name has no primary. A server named by
 * Sentinels must be a primary. */
static void redis_attempt(redis_t *redis)
{
    trp_redis_client_t *client = &redis->client;
    const bool takes_replica = client->discovery.master == nullptr;

    trp_resolve_t target;
    if (!trp_redis_discovery_find(&client->discovery, &client->is_stopping, &target, client->why)) {
        return;
    }

    const bool wants_primary = !takes_replica || target.len > 1;
    if (wants_primary && redis_run_any(redis, &target, false)) {
        return;
    }
    if (takes_replica) {
        (void)redis_run_any(redis, &target, true);
    }
}

static void redis_report(trp_redis_client_t *client)
{
    const trp_redis_discovery_t *discovery = &client->discovery;
    const bool is_stopping = trp_redis_is_stopping(client);

    const char *name = discovery->server.name;
    if (name[0] == '\0') {
        name = discovery->master;
    }
    char why[TROUPE_CONNECT_ADDRESS_SIZE + TRP_REDIS_WHY_SIZE];
    (void)trp_text_format(why, sizeof(why), "redis %s: %s", name, client->why);

    if (!is_stopping) {
        client->host->disconnected(client->host, why);
    }
    if (client->unconfirmed > 0 || (client->has_doubt && !is_stopping)) {
        client->host->lost(client->host, client->unconfirmed, why);
    }

    client->unconfirmed = 0;
    client->has_doubt = false;
}

static void redis_back_off(redis_t *redis)
{
    uint64_t end_ns = trp_clock_now() + trp_backoff_next(&redis->backoff, &redis->random);
    struct pollfd wake_fd = {.fd = redis->client.outbox.wake_fd, .events = POLLIN};
    while (!trp_redis_is_stopping(&redis->client) && trp_clock_now() < end_ns) {
        (void)poll(&wake_fd, 1, (int)trp_clock_left_ms(end_ns));
        trp_redis_outbox_clear_wake(&redis->client.outbox);
    }
}

static void *redis_run(void *context)
{
    redis_t *redis = context;
    while (!trp_redis_is_stopping(&redis->client)) {
        redis_attempt(redis);
        redis_report(&redis->client);
        redis_back_off(redis);
    }
    return nullptr;
}

/* ---- the backplane --------------------------------------------------------------------------- */

static redis_t *redis_of(troupe_backplane_t *backplane)
{
    return TRP_CONTAINER_OF(backplane, redis_t, backplane);
}

static troupe_err_t redis_start(troupe_backplane_t *backplane, troupe_backplane_host_t *host)
{
    redis_t *redis = redis_of(backplane);
    uint64_t seed = 0;
    TROUPE_TRY(trp_random_system(&seed, sizeof(seed)));
    trp_random_seed(&redis->random, seed);

    redis->client.host = host;
    return trp_thread_start("troupe-redis", redis_run, redis, &redis->thread);
}

static troupe_err_t redis_publish(troupe_backplane_t *backplane, const void *envelope, size_t size)
{
    trp_redis_client_t *client = &redis_of(backplane)->client;
    return trp_redis_outbox_put(&client->outbox, client->channel, trp_view_make(envelope, size));
}

static void redis_stop(troupe_backplane_t *backplane)
{
    redis_t *redis = redis_of(backplane);
    /* Release: pairs with the acquire in trp_redis_is_stopping. */
    atomic_store_explicit(&redis->client.is_stopping, true, memory_order_release);
    trp_redis_outbox_wake(&redis->client.outbox);
    (void)pthread_join(redis->thread, nullptr);
}

static void redis_destroy(troupe_backplane_t *backplane)
{
    redis_t *redis = redis_of(backplane);
    trp_redis_outbox_fini(&redis->client.outbox);
    trp_redis_discovery_fini(&redis->client.discovery);
    trp_free(redis->client.channel);
    trp_free(redis);
}

/* ---- creation -------------------------------------------------------------------------------- */

static bool options_are_good(const troupe_redis_options_t *options)
{
    if (options == nullptr || options->channel == nullptr || options->channel[0] == '\0') {
        return false;
    }
    if (options->sentinel_master == nullptr) {
        return true;
    }
    return options->sentinel_master[0] != '\0' && options->address != nullptr;
}

static void options_fill(troupe_redis_options_t *options)
{
    if (options->address == nullptr) {
        options->address = REDIS_ADDRESS;
    }

    options->timeout_ms = trp_or(options->timeout_ms, REDIS_TIMEOUT_MS);
    options->outbox_size_max = trp_or(options->outbox_size_max, REDIS_OUTBOX_SIZE_MAX);
    options->backoff_min_ms = trp_or(options->backoff_min_ms, REDIS_BACKOFF_MIN_MS);
    options->backoff_max_ms = trp_or(options->backoff_max_ms, REDIS_BACKOFF_MAX_MS);

    if (options->backoff_min_ms > options->backoff_max_ms) {
        options->backoff_min_ms = options->backoff_max_ms;
    }
}

static troupe_err_t redis_init(redis_t *redis, const troupe_redis_options_t *options)
{
    trp_redis_client_t *client = &redis->client;
    redis->backplane = (troupe_backplane_t){
        .start = redis_start, .publish = redis_publish, .stop = redis_stop, .destroy = redis_destroy};
    trp_backoff_init(&redis->backoff, trp_clock_from_ms(options->backoff_min_ms),
                     trp_clock_from_ms(options->backoff_max_ms), REDIS_BACKOFF_JITTER);
    client->timeout_ms = options->timeout_ms;
    TROUPE_TRY(trp_redis_outbox_init(&client->outbox, options->outbox_size_max));

    client->channel = trp_strdup(options->channel);
    if (client->channel == nullptr) {
        return TROUPE_ENOMEM;
    }
    return trp_redis_discovery_init(&client->discovery, options);
}

troupe_err_t troupe_redis_create(const troupe_redis_options_t *options, troupe_backplane_t **ret_backplane)
{
    TRP_DEFER_CANCEL();
    options = TRP_SIZED_READ(options);
    if (!options_are_good(options) || ret_backplane == nullptr) {
        return TROUPE_EINVAL;
    }

    troupe_redis_options_t own = *options;
    options_fill(&own);

    redis_t *redis = trp_calloc(1, sizeof(*redis));
    if (redis == nullptr) {
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = redis_init(redis, &own);
    if (err != TROUPE_OK) {
        redis_destroy(&redis->backplane);
        return err;
    }

    *ret_backplane = &redis->backplane;
    return TROUPE_OK;
}
