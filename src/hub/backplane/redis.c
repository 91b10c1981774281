/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The Redis backplane: its options, its outbox, and the thread that holds one session with the server after another.
 * Of the hub it knows no more than <troupe/backplane.h> says. */

#include <pthread.h>
#include <stdatomic.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <troupe/redis.h>

#include "actor/threads/detached_job.h"
#include "base/assert.h"
#include "base/backoff.h"
#include "base/buf.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "base/thread.h"
#include "hub/backplane/redis_connection.h"
#include "hub/options.h"
#include "net/gateway/connector/resolve.h"

/* PUBLISH commands on their way to the thread that talks to Redis. It takes all at once, and leaves
 * its empty buffer in their place: what gathers while it writes is the next batch.
 *
 * Thread rule: any thread puts and rings; one does the rest. */
typedef struct trp_redis_outbox {
    int bell; /* An eventfd: readable when the thread has something to look at. */
    size_t size_max;
    pthread_mutex_t mutex; /* Guards the rest. */
    bool is_open;
    trp_buf_t commands;
    uint64_t len;
} trp_redis_outbox_t;

/* What outlives the sessions. */
typedef struct trp_redis_client {
    troupe_redis_options_t options; /* With their defaults. */
    troupe_backplane_host_t *host;
    trp_redis_outbox_t outbox;
    _Atomic bool is_stopping;     /* The bell is rung behind it. */
    char why[TRP_REDIS_WHY_SIZE]; /* The last attempt has ended. */
    uint64_t unconfirmed;         /* Taken from the outbox, or left in it by the last session. */
} trp_redis_client_t;

static inline bool trp_redis_is_stopping(const trp_redis_client_t *client)
{
    /* Acquire: pairs with the release in redis_stop. */
    return atomic_load_explicit(&client->is_stopping, memory_order_acquire);
}

#define REDIS_ADDRESS "127.0.0.1:6379"
#define REDIS_TIMEOUT_MS 5000u
#define REDIS_BACKOFF_MIN_MS 100u
#define REDIS_BACKOFF_MAX_MS 5000u
#define REDIS_BACKOFF_JITTER 0.5 /* All nodes lose the server at once; they come back apart. */
#define REDIS_OUTBOX_SIZE_MAX (8u << 20)
/* A shorter session does not reset the back-off: a server that throws a slow subscriber out would be
 * called again at once, for ever. */
#define REDIS_STEADY_NS TRP_NS_PER_S
#define REDIS_STRINGS 4u

typedef struct redis {
    troupe_backplane_t backplane;
    trp_redis_client_t client;
    char *strings[REDIS_STRINGS]; /* Those of the options. */
    trp_resolve_t target;
    trp_backoff_t backoff;
    trp_random_t random;
    pthread_t thread;
} redis_t;

static void outbox_fini(trp_redis_outbox_t *outbox);
static void outbox_hush(const trp_redis_outbox_t *outbox);
static troupe_err_t outbox_init(trp_redis_outbox_t *outbox, size_t size_max);
static troupe_err_t outbox_put(trp_redis_outbox_t *outbox, const char *channel, trp_view_t message);
static void outbox_ring(const trp_redis_outbox_t *outbox);
static bool session_run(trp_redis_client_t *client, const trp_sockaddr_t *place);

/* ---- the thread ------------------------------------------------------------------------------ */

static bool redis_resolve(redis_t *redis)
{
    trp_redis_client_t *client = &redis->client;
    trp_resolve_t *target = &redis->target;
    if (target->is_known) {
        return true;
    }
    troupe_err_t err =
        trp_detached_job_run(trp_resolve_lookup, target, sizeof(*target), &client->is_stopping);
    if (err != TROUPE_OK) {
        (void)trp_text_copy(client->why, sizeof(client->why),
                            err == TROUPE_ENOENT ? target->text : troupe_err_text(err));
    }
    return err == TROUPE_OK;
}

/* Tries the addresses of the name until one has let it in. */
static void redis_run_any(redis_t *redis)
{
    for (uint32_t i = 0; i < redis->target.len; i++) {
        uint64_t steady_ns = trp_clock_now() + REDIS_STEADY_NS;
        if (session_run(&redis->client, &redis->target.places[i])) {
            if (trp_clock_now() >= steady_ns) {
                trp_backoff_reset(&redis->backoff);
            }
            return;
        }
    }
}

static void redis_report(trp_redis_client_t *client)
{
    char why[TROUPE_CONNECT_ADDRESS_SIZE + TRP_REDIS_WHY_SIZE];
    (void)trp_text_format(why, sizeof(why), "redis %s: %s", client->options.address, client->why);
    if (!trp_redis_is_stopping(client)) {
        client->host->disconnected(client->host, why);
    }
    if (client->unconfirmed > 0) {
        client->host->lost(client->host, client->unconfirmed, why);
        client->unconfirmed = 0;
    }
}

static void redis_back_off(redis_t *redis)
{
    uint64_t end_ns = trp_clock_now() + trp_backoff_next(&redis->backoff, &redis->random);
    struct pollfd bell = {.fd = redis->client.outbox.bell, .events = POLLIN};
    while (!trp_redis_is_stopping(&redis->client) && trp_clock_now() < end_ns) {
        (void)poll(&bell, 1, (int)trp_clock_left_ms(end_ns));
        outbox_hush(&redis->client.outbox);
    }
}

static void *redis_run(void *context)
{
    redis_t *redis = context;
    while (!trp_redis_is_stopping(&redis->client)) {
        if (redis_resolve(redis)) {
            redis_run_any(redis);
        }
        redis_report(&redis->client);
        redis_back_off(redis);
    }
    return NULL;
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
    troupe_err_t err = trp_random_system(&seed, sizeof(seed));
    if (err != TROUPE_OK) {
        return err;
    }
    trp_random_seed(&redis->random, seed);
    redis->client.host = host;
    return trp_thread_start("troupe-redis", redis_run, redis, &redis->thread);
}

static troupe_err_t redis_publish(troupe_backplane_t *backplane, const void *envelope, size_t size)
{
    trp_redis_client_t *client = &redis_of(backplane)->client;
    return outbox_put(&client->outbox, client->options.channel, trp_view_make(envelope, size));
}

static void redis_stop(troupe_backplane_t *backplane)
{
    redis_t *redis = redis_of(backplane);
    /* Release: pairs with the acquire in trp_redis_is_stopping. */
    atomic_store_explicit(&redis->client.is_stopping, true, memory_order_release);
    outbox_ring(&redis->client.outbox);
    (void)pthread_join(redis->thread, NULL);
}

static void redis_destroy(troupe_backplane_t *backplane)
{
    redis_t *redis = redis_of(backplane);
    outbox_fini(&redis->client.outbox);
    for (size_t i = 0; i < REDIS_STRINGS; i++) {
        trp_free(redis->strings[i]);
    }
    trp_free(redis);
}

/* ---- making one ------------------------------------------------------------------------------ */

static bool options_are_valid(const troupe_redis_options_t *options)
{
    return options != NULL && options->size == sizeof(*options) && options->channel != NULL &&
           options->channel[0] != '\0' && (options->user == NULL || options->password != NULL);
}

static void options_fill(troupe_redis_options_t *options)
{
    options->address = options->address != NULL ? options->address : REDIS_ADDRESS;
    options->timeout_ms = trp_hub_or(options->timeout_ms, REDIS_TIMEOUT_MS);
    options->outbox_size_max = trp_hub_or(options->outbox_size_max, REDIS_OUTBOX_SIZE_MAX);
    options->backoff_min_ms = trp_hub_or(options->backoff_min_ms, REDIS_BACKOFF_MIN_MS);
    options->backoff_max_ms = trp_hub_or(options->backoff_max_ms, REDIS_BACKOFF_MAX_MS);
    if (options->backoff_min_ms > options->backoff_max_ms) {
        options->backoff_min_ms = options->backoff_max_ms;
    }
}

static troupe_err_t redis_copy_strings(redis_t *redis)
{
    troupe_redis_options_t *options = &redis->client.options;
    const char **fields[REDIS_STRINGS] = {&options->address, &options->channel, &options->user,
                                          &options->password};
    for (size_t i = 0; i < REDIS_STRINGS; i++) {
        if (*fields[i] == NULL) {
            continue;
        }
        redis->strings[i] = trp_strdup(*fields[i]);
        if (redis->strings[i] == NULL) {
            return TROUPE_ENOMEM;
        }
        *fields[i] = redis->strings[i];
    }
    return TROUPE_OK;
}

static troupe_err_t redis_init(redis_t *redis, const troupe_redis_options_t *given)
{
    troupe_redis_options_t *options = &redis->client.options;
    *options = *given;
    options_fill(options);
    redis->backplane = (troupe_backplane_t){.size = sizeof(troupe_backplane_t),
                                            .start = redis_start,
                                            .publish = redis_publish,
                                            .stop = redis_stop,
                                            .destroy = redis_destroy};
    trp_backoff_init(&redis->backoff, trp_clock_from_ms(options->backoff_min_ms),
                     trp_clock_from_ms(options->backoff_max_ms), REDIS_BACKOFF_JITTER);
    troupe_err_t err = outbox_init(&redis->client.outbox, options->outbox_size_max);
    if (err == TROUPE_OK) {
        err = trp_resolve_parse(options->address, &redis->target);
    }
    return err == TROUPE_OK ? redis_copy_strings(redis) : err;
}

troupe_err_t troupe_redis_create(const troupe_redis_options_t *options,
                                 troupe_backplane_t **ret_backplane)
{
    if (!options_are_valid(options) || ret_backplane == NULL) {
        return TROUPE_EINVAL;
    }
    redis_t *redis = trp_calloc(1, sizeof(*redis));
    if (redis == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = redis_init(redis, options);
    if (err != TROUPE_OK) {
        redis_destroy(&redis->backplane);
        return err;
    }
    *ret_backplane = &redis->backplane;
    return TROUPE_OK;
}

/* ---- the outbox ------------------------------------------------------------------------------ */

/* A buffer of commands under a lock, and its bell. */

/* It is closed at first. ESYSTEM. */
static troupe_err_t outbox_init(trp_redis_outbox_t *outbox, size_t size_max)
{
    *outbox = (trp_redis_outbox_t){.bell = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
                                   .size_max = size_max,
                                   .mutex = PTHREAD_MUTEX_INITIALIZER};
    /* The last command may pass `size_max`, or a large envelope would never be sent. */
    trp_buf_init(&outbox->commands, SIZE_MAX);
    return outbox->bell >= 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

static void outbox_fini(trp_redis_outbox_t *outbox)
{
    TRP_ASSERT(!outbox->is_open);
    if (outbox->bell >= 0) {
        (void)close(outbox->bell);
    }
    (void)pthread_mutex_destroy(&outbox->mutex);
}

static void outbox_open(trp_redis_outbox_t *outbox)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    outbox->is_open = true;
    (void)pthread_mutex_unlock(&outbox->mutex);
}

/* Drops what it has, and returns how many those were. */
static uint64_t outbox_close(trp_redis_outbox_t *outbox)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    uint64_t len = outbox->len;
    outbox->is_open = false;
    outbox->len = 0;
    trp_buf_fini(&outbox->commands);
    (void)pthread_mutex_unlock(&outbox->mutex);
    return len;
}

static troupe_err_t outbox_append(trp_redis_outbox_t *outbox, const char *channel,
                                  trp_view_t message)
{
    if (!outbox->is_open) {
        return TROUPE_EUNREACHABLE;
    }
    if (outbox->commands.size >= outbox->size_max) {
        return TROUPE_EFULL;
    }
    const trp_view_t words[] = {trp_view_from_string("PUBLISH"), trp_view_from_string(channel),
                                message};
    return trp_redis_append(&outbox->commands, words, TRP_ARRAY_LEN(words));
}

/* EUNREACHABLE: it is closed; EFULL; ENOMEM. */
static troupe_err_t outbox_put(trp_redis_outbox_t *outbox, const char *channel, trp_view_t message)
{
    (void)pthread_mutex_lock(&outbox->mutex);
    troupe_err_t err = outbox_append(outbox, channel, message);
    bool is_first = err == TROUPE_OK && ++outbox->len == 1;
    (void)pthread_mutex_unlock(&outbox->mutex);
    if (is_first) {
        outbox_ring(outbox);
    }
    return err;
}

/* Exchanges all that it has for an empty buffer, and returns how many those are. */
static uint64_t outbox_take(trp_redis_outbox_t *outbox, trp_buf_t *empty)
{
    TRP_ASSERT(empty->size == 0);
    const trp_buf_t spare = *empty;
    (void)pthread_mutex_lock(&outbox->mutex);
    uint64_t len = outbox->len;
    *empty = outbox->commands;
    outbox->commands = spare;
    outbox->len = 0;
    (void)pthread_mutex_unlock(&outbox->mutex);
    return len;
}

static void outbox_ring(const trp_redis_outbox_t *outbox)
{
    (void)eventfd_write(outbox->bell, 1);
}

/* Before the thread looks: what is put later rings again. */
static void outbox_hush(const trp_redis_outbox_t *outbox)
{
    eventfd_t rings = 0;
    (void)eventfd_read(outbox->bell, &rings);
}

/* ---- the session ----------------------------------------------------------------------------- */

/* A session with a Redis server: from connecting until something breaks, or the backplane stops.
 *
 *     outbox --> publisher:  AUTH, PING, PUBLISH, PUBLISH ...   each confirmed by a number
 *     hub    <-- subscriber: AUTH, SUBSCRIBE                    then messages
 *
 * It takes two connections, as one that has subscribed may not publish. They stand and fall together, and
 * nothing is carried over to the next session: so no state is half connected, and no late reply is
 * taken for that of a new subscription.
 *
 * Thread rule: the backplane's thread. */

/* A message that is too large by up to this is read and dropped; a larger one ends the session. */
#define SESSION_OVERSIZE_MAX (8u << 20)
#define SESSION_LINGER_NS (250 * TRP_NS_PER_MS) /* For what is unconfirmed at the stop. */

enum { SESSION_PUBLISHER, SESSION_SUBSCRIBER, SESSION_CONNECTIONS_MAX };

typedef struct redis_session {
    trp_redis_client_t *client;
    trp_redis_connection_t connections[SESSION_CONNECTIONS_MAX];
    size_t connection_len;
    bool is_ready[SESSION_CONNECTIONS_MAX]; /* The server has answered the greeting. */
    bool is_connected;
    uint64_t end_ns; /* NEVER until the backplane stops. */
} redis_session_t;

static void session_on_ready(redis_session_t *session, size_t connection)
{
    troupe_backplane_host_t *host = session->client->host;
    session->is_ready[connection] = true;
    if (!session->is_connected && session->is_ready[SESSION_PUBLISHER] &&
        (session->is_ready[SESSION_SUBSCRIBER] || host->is_send_only)) {
        session->is_connected = true;
        outbox_open(&session->client->outbox);
        host->connected(host);
    }
}

/* A server that refuses to publish is not left: the node can still hear the others. */
static bool publisher_on_reply(trp_redis_connection_t *connection, const trp_redis_reply_t *reply)
{
    redis_session_t *session =
        TRP_CONTAINER_OF(connection, redis_session_t, connections[SESSION_PUBLISHER]);
    trp_redis_client_t *client = session->client;
    bool is_error = reply->kind == TRP_REDIS_ERROR;
    if (reply->kind == TRP_REDIS_PONG) {
        session_on_ready(session, SESSION_PUBLISHER);
    }
    if (!is_error && reply->kind != TRP_REDIS_NUMBER) {
        return true;
    }
    if (client->unconfirmed == 0) {
        return trp_redis_connection_fail(connection,
                                         is_error ? reply->text : "a reply to no command");
    }
    client->unconfirmed--;
    if (is_error) {
        client->host->lost(client->host, 1, reply->text);
    }
    return true;
}

static bool subscriber_on_reply(trp_redis_connection_t *connection, const trp_redis_reply_t *reply)
{
    redis_session_t *session =
        TRP_CONTAINER_OF(connection, redis_session_t, connections[SESSION_SUBSCRIBER]);
    troupe_backplane_host_t *host = session->client->host;
    if (reply->kind == TRP_REDIS_MESSAGE) {
        host->received(host, reply->text, reply->size);
    } else if (reply->kind == TRP_REDIS_SUBSCRIBED) {
        session_on_ready(session, SESSION_SUBSCRIBER);
    }
    return reply->kind != TRP_REDIS_ERROR || trp_redis_connection_fail(connection, reply->text);
}

static bool session_open_connection(redis_session_t *session, const trp_sockaddr_t *place)
{
    const troupe_redis_options_t *options = &session->client->options;
    bool is_publisher = session->connection_len == SESSION_PUBLISHER;
    trp_redis_connection_t *connection = &session->connections[session->connection_len++];
    connection->on_reply = is_publisher ? publisher_on_reply : subscriber_on_reply;
    connection->reply_size_max = session->client->host->envelope_size_max + SESSION_OVERSIZE_MAX;
    connection->timeout_ms = options->timeout_ms;
    if (!trp_redis_connection_open(connection, place)) {
        return false;
    }
    if (options->password != NULL &&
        !trp_redis_connection_ask(connection, "AUTH", options->user, options->password)) {
        return false;
    }
    return is_publisher ? trp_redis_connection_ask(connection, "PING", NULL, NULL)
                        : trp_redis_connection_ask(connection, "SUBSCRIBE", options->channel, NULL);
}

static bool session_open(redis_session_t *session, const trp_sockaddr_t *place)
{
    if (!session_open_connection(session, place)) {
        return false;
    }
    return session->client->host->is_send_only || session_open_connection(session, place);
}

static void session_close(redis_session_t *session)
{
    trp_redis_client_t *client = session->client;
    const char *why = "the node stops";
    client->unconfirmed += outbox_close(&client->outbox);
    for (size_t i = 0; i < session->connection_len; i++) {
        why = session->connections[i].why[0] != '\0' ? session->connections[i].why : why;
        trp_redis_connection_close(&session->connections[i]);
    }
    (void)trp_text_copy(client->why, sizeof(client->why), why);
}

/* Takes the next batch, if the last is written. False: it stops, and need not wait any longer. The
 * flag is read first, so that all that was published before the stop is seen. */
static bool session_refill(redis_session_t *session)
{
    trp_redis_client_t *client = session->client;
    trp_buf_t *output = &session->connections[SESSION_PUBLISHER].output;
    bool is_stopping = trp_redis_is_stopping(client);
    if (output->size == 0) {
        client->unconfirmed += outbox_take(&client->outbox, output);
    }
    if (is_stopping && session->end_ns == TRP_CLOCK_NEVER) {
        session->end_ns = trp_clock_now() + SESSION_LINGER_NS;
    }
    return !is_stopping || (client->unconfirmed > 0 && trp_clock_now() < session->end_ns);
}

static void session_wait(const redis_session_t *session,
                         struct pollfd fds[SESSION_CONNECTIONS_MAX + 1])
{
    const trp_redis_outbox_t *outbox = &session->client->outbox;
    uint64_t due_ns = session->end_ns;
    for (size_t i = 0; i < session->connection_len; i++) {
        fds[i] = trp_redis_connection_interest(&session->connections[i]);
        due_ns = session->connections[i].due_ns < due_ns ? session->connections[i].due_ns : due_ns;
    }
    fds[session->connection_len] = (struct pollfd){.fd = outbox->bell, .events = POLLIN};
    (void)poll(fds, session->connection_len + 1, (int)trp_clock_left_ms(due_ns));
    if (fds[session->connection_len].revents != 0) {
        outbox_hush(outbox);
    }
}

static bool session_turn(redis_session_t *session)
{
    struct pollfd fds[SESSION_CONNECTIONS_MAX + 1] = {{0}};
    session_wait(session, fds);
    uint64_t now_ns = trp_clock_now();
    for (size_t i = 0; i < session->connection_len; i++) {
        if (!trp_redis_connection_serve(&session->connections[i], fds[i].revents, now_ns)) {
            return false;
        }
    }
    return true;
}

/* Returns when it has ended: whether the host was told `connected`. Of the end it was not told. */
static bool session_run(trp_redis_client_t *client, const trp_sockaddr_t *place)
{
    redis_session_t session = {.client = client, .end_ns = TRP_CLOCK_NEVER};
    bool goes_on = session_open(&session, place);
    while (goes_on) {
        goes_on = session_refill(&session) && session_turn(&session);
    }
    session_close(&session);
    return session.is_connected;
}
