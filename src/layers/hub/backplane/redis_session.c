/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/backplane/redis_session.h"

#include <string.h>

#include "base/clock.h"
#include "base/latch.h"
#include "base/number.h"
#include "base/text.h"
#include "base/thread.h"

/* A message that is too large by up to this is read and dropped; a larger one ends the session. */
#define SESSION_OVERSIZE_MAX (8u << 20)
#define SESSION_LINGER_NS (250 * TRP_NS_PER_MS) /* Time for confirmations at a stop. */
#define SESSION_CHECK_NS TRP_NS_PER_S           /* Interval of role and primary checks. */

enum { SESSION_PUBLISHER, SESSION_SUBSCRIBER, SESSION_CONNECTIONS_MAX };

/* Looks for a new primary on its own thread, because that blocks. It owns the client's discovery until it is joined. */
typedef struct redis_watch {
    pthread_t thread;
    bool is_running;
    trp_latch_t end;
    _Atomic bool is_over;
    _Atomic bool has_moved; /* Set before the session's thread is woken. */
} redis_watch_t;

typedef struct redis_session {
    trp_redis_client_t *client;
    trp_redis_connection_t connections[SESSION_CONNECTIONS_MAX];
    size_t connection_len;
    bool is_ready[SESSION_CONNECTIONS_MAX]; /* The server has answered the greeting. */
    bool is_connected;
    bool takes_replica;
    bool is_replica; /* The server was a replica when the session began. */
    bool awaits_auth;
    bool awaits_role;
    uint64_t before_role; /* Replies to PUBLISH that come before the awaited one to HELLO. */
    uint64_t check_ns;    /* When HELLO is sent next. */
    uint64_t unchecked;   /* Confirmed since the server last said that it is the primary. */
    bool has_published;
    uint64_t end_ns; /* NEVER until the backplane stops. */
    redis_watch_t watch;
} redis_session_t;

/* ---- following the primary ------------------------------------------------------------------- */

static void *watch_run(void *context)
{
    redis_session_t *session = context;
    redis_watch_t *watch = &session->watch;
    while (!trp_latch_wait(&watch->end, trp_clock_now() + SESSION_CHECK_NS)) {
        if (trp_redis_discovery_has_moved(&session->client->discovery, &watch->is_over)) {
            atomic_store(&watch->has_moved, true);
            trp_redis_outbox_wake(&session->client->outbox);
            break;
        }
    }
    return NULL;
}

static bool watch_start(redis_session_t *session)
{
    redis_watch_t *watch = &session->watch;
    trp_latch_init(&watch->end);
    watch->is_running =
        trp_thread_start("troupe-redis", watch_run, session, &watch->thread) == TROUPE_OK;
    return watch->is_running ||
           trp_redis_connection_fail(&session->connections[SESSION_PUBLISHER],
                                     "the thread that follows the primary cannot be started");
}

static void watch_stop(redis_watch_t *watch)
{
    if (watch->is_running) {
        atomic_store(&watch->is_over, true);
        trp_latch_open(&watch->end);
        (void)pthread_join(watch->thread, NULL);
    }
}

/* A replica passes nothing on to the primary, so what it has confirmed counts as lost. */
static bool session_move(redis_session_t *session, const char *why)
{
    session->client->unconfirmed += session->unchecked;
    return trp_redis_connection_fail(&session->connections[SESSION_PUBLISHER], why);
}

/* ---- replies --------------------------------------------------------------------------------- */

static bool session_on_ready(redis_session_t *session, size_t connection)
{
    trp_redis_client_t *client = session->client;
    troupe_backplane_host_t *host = client->host;
    session->is_ready[connection] = true;
    if (session->is_connected || !session->is_ready[SESSION_PUBLISHER] ||
        !(session->is_ready[SESSION_SUBSCRIBER] || host->is_send_only)) {
        return true;
    }
    if ((session->is_replica || client->discovery.master != NULL) && !watch_start(session)) {
        return false;
    }
    session->is_connected = true;
    trp_redis_outbox_open(&client->outbox);
    host->connected(host);
    if (session->is_replica) {
        host->lost(host, 0, "the Redis server is a replica: only the hubs on it hear this node");
    }
    return true;
}

static bool publisher_ask_role(trp_redis_connection_t *connection)
{
    redis_session_t *session =
        TRP_CONTAINER_OF(connection, redis_session_t, connections[SESSION_PUBLISHER]);
    if (session->awaits_role) {
        return true;
    }
    session->awaits_role = true;
    session->before_role = session->client->unconfirmed;
    session->check_ns = TRP_CLOCK_NEVER;
    return trp_redis_connection_ask(connection, "HELLO", "2", NULL);
}

/* A server before Redis 6 does not know HELLO, and is taken for a primary. */
static bool reply_lacks_hello(const trp_redis_reply_t *reply)
{
    static const char unknown[] = "ERR unknown command";
    return strncmp(reply->text, unknown, strlen(unknown)) == 0;
}

static bool publisher_on_greeting(redis_session_t *session, const trp_redis_reply_t *reply)
{
    trp_redis_connection_t *connection = &session->connections[SESSION_PUBLISHER];
    if (reply->kind == TRP_REDIS_ERROR && !reply_lacks_hello(reply)) {
        return trp_redis_connection_fail(connection, reply->text);
    }
    if (reply->kind == TRP_REDIS_SENTINEL) {
        return trp_redis_connection_fail(connection, "it is a Sentinel: set sentinel_master");
    }
    session->is_replica = reply->kind == TRP_REDIS_REPLICA;
    return session->is_replica && !session->takes_replica
               ? trp_redis_connection_fail(connection, "the server is a replica")
               : session_on_ready(session, SESSION_PUBLISHER);
}

static bool publisher_on_role(redis_session_t *session, const trp_redis_reply_t *reply)
{
    session->awaits_role = false;
    session->check_ns = trp_clock_now() + SESSION_CHECK_NS;
    if (!session->is_ready[SESSION_PUBLISHER]) {
        return publisher_on_greeting(session, reply);
    }
    if (session->is_replica) {
        return true;
    }
    if (reply->kind == TRP_REDIS_REPLICA) {
        return session_move(session, "the server has become a replica");
    }
    if (reply->kind == TRP_REDIS_PRIMARY || reply_lacks_hello(reply)) {
        session->unchecked = 0;
    }
    return true;
}

/* A refused PUBLISH does not end the session, because the node can still receive. */
static bool publisher_on_reply(trp_redis_connection_t *connection, const trp_redis_reply_t *reply)
{
    redis_session_t *session =
        TRP_CONTAINER_OF(connection, redis_session_t, connections[SESSION_PUBLISHER]);
    trp_redis_client_t *client = session->client;
    const bool is_error = reply->kind == TRP_REDIS_ERROR;
    if (session->awaits_auth) {
        session->awaits_auth = false;
        return !is_error || trp_redis_connection_fail(connection, reply->text);
    }
    if (session->awaits_role && session->before_role == 0) {
        return publisher_on_role(session, reply);
    }
    if (client->unconfirmed == 0) {
        return trp_redis_connection_fail(
            connection, is_error ? reply->text : "the server has sent an unexpected reply");
    }
    client->unconfirmed--;
    session->before_role -= session->awaits_role ? 1 : 0;
    if (is_error) {
        client->host->lost(client->host, 1, reply->text);
    } else {
        session->unchecked++;
        session->has_published = true;
    }
    return true;
}

static bool subscriber_ping(trp_redis_connection_t *connection)
{
    return trp_redis_connection_ask(connection, "PING", NULL, NULL);
}

/* A server that is loading, stale, busy or unable to save refuses PING, and still delivers messages. */
static bool subscriber_on_reply(trp_redis_connection_t *connection, const trp_redis_reply_t *reply)
{
    redis_session_t *session =
        TRP_CONTAINER_OF(connection, redis_session_t, connections[SESSION_SUBSCRIBER]);
    troupe_backplane_host_t *host = session->client->host;
    if (reply->kind == TRP_REDIS_SUBSCRIBED) {
        return session_on_ready(session, SESSION_SUBSCRIBER);
    }
    if (reply->kind == TRP_REDIS_MESSAGE) {
        host->received(host, reply->text, reply->size);
    }
    return reply->kind != TRP_REDIS_ERROR || session->is_ready[SESSION_SUBSCRIBER] ||
           trp_redis_connection_fail(connection, reply->text);
}

/* ---- life ------------------------------------------------------------------------------------ */

static bool session_open_connection(redis_session_t *session, const trp_sockaddr_t *place)
{
    trp_redis_client_t *client = session->client;
    const bool is_publisher = session->connection_len == SESSION_PUBLISHER;
    trp_redis_connection_t *connection = &session->connections[session->connection_len++];
    connection->on_reply = is_publisher ? publisher_on_reply : subscriber_on_reply;
    connection->ping = is_publisher ? publisher_ask_role : subscriber_ping;
    connection->reply_size_max = client->host->envelope_size_max + SESSION_OVERSIZE_MAX;
    connection->timeout_ms = client->timeout_ms;
    if (!trp_redis_connection_open(connection, &client->discovery.server, place,
                                   &client->is_stopping)) {
        return false;
    }
    return is_publisher ? publisher_ask_role(connection)
                        : trp_redis_connection_ask(connection, "SUBSCRIBE", client->channel, NULL);
}

static void session_close(redis_session_t *session)
{
    trp_redis_client_t *client = session->client;
    const char *why = "the node stops";
    client->unconfirmed += trp_redis_outbox_close(&client->outbox);
    watch_stop(&session->watch);
    for (size_t i = 0; i < session->connection_len; i++) {
        if (session->connections[i].why[0] != '\0') {
            why = session->connections[i].why;
        }
        trp_redis_connection_close(&session->connections[i]);
    }
    (void)trp_text_copy(client->why, sizeof(client->why), why);
    /* A primary may not know that Sentinels have replaced it, so its reported role proves nothing. */
    client->has_doubt =
        session->unchecked > 0 || (session->has_published && client->discovery.master != NULL);
}

/* Takes the next batch once the last is written. False: the backplane is stopping, and has nothing to wait for. The
 * flag is read first, so that everything published before the stop is seen. */
static bool session_refill(redis_session_t *session)
{
    trp_redis_client_t *client = session->client;
    trp_buf_t *output = &session->connections[SESSION_PUBLISHER].output;
    bool is_stopping = trp_redis_is_stopping(client);
    if (output->size == 0) {
        client->unconfirmed += trp_redis_outbox_take(&client->outbox, output);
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
    uint64_t due_ns = session->end_ns < session->check_ns ? session->end_ns : session->check_ns;
    for (size_t i = 0; i < session->connection_len; i++) {
        const uint64_t own_ns = trp_redis_connection_due(&session->connections[i]);
        fds[i] = trp_redis_connection_interest(&session->connections[i]);
        due_ns = trp_min(due_ns, own_ns);
    }
    fds[session->connection_len] = (struct pollfd){.fd = outbox->wake_fd, .events = POLLIN};
    (void)poll(fds, session->connection_len + 1, (int)trp_clock_left_ms(due_ns));
    if (fds[session->connection_len].revents != 0) {
        trp_redis_outbox_clear_wake(outbox);
    }
}

static bool session_turn(redis_session_t *session)
{
    struct pollfd fds[SESSION_CONNECTIONS_MAX + 1] = {{0}};
    session_wait(session, fds);
    uint64_t now_ns = trp_clock_now();
    if (now_ns >= session->check_ns &&
        !publisher_ask_role(&session->connections[SESSION_PUBLISHER])) {
        return false;
    }
    for (size_t i = 0; i < session->connection_len; i++) {
        if (!trp_redis_connection_serve(&session->connections[i], fds[i].revents, now_ns)) {
            return false;
        }
    }
    return !atomic_load(&session->watch.has_moved) ||
           session_move(session, "the primary has moved");
}

bool trp_redis_session_run(trp_redis_client_t *client, const trp_sockaddr_t *place,
                           bool takes_replica)
{
    redis_session_t session = {.client = client,
                               .takes_replica = takes_replica,
                               .awaits_auth = client->discovery.server.password != NULL,
                               .end_ns = TRP_CLOCK_NEVER};
    bool goes_on = session_open_connection(&session, place) &&
                   (client->host->is_send_only || session_open_connection(&session, place));
    while (goes_on) {
        goes_on = session_refill(&session) && session_turn(&session);
    }
    session_close(&session);
    return session.is_connected;
}
