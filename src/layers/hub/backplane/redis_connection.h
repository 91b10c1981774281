/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One connection to a Redis server or Sentinel. Only opening it blocks. hiredis formats commands and parses replies.
 * Its own socket is not used: it would block on the resolver, raise SIGPIPE, and leak into child processes.
 *
 * After a function returns false, the connection is unusable, and `why` holds the reason.
 *
 * Thread rule: a connection belongs to its thread. */

#ifndef TROUPE_HUB_BACKPLANE_REDIS_CONNECTION_H
#define TROUPE_HUB_BACKPLANE_REDIS_CONNECTION_H

#include <poll.h>

#include "base/buf.h"
#include "gateway/connector/client_socket.h"
#include "hub/backplane/redis_server.h"

constexpr uint32_t TRP_REDIS_WORDS_MAX = 3; /* Per command. */
constexpr uint32_t TRP_REDIS_WHY_SIZE = TRP_CLIENT_SOCKET_TEXT_SIZE;

typedef enum trp_redis_reply_kind {
    TRP_REDIS_OTHER,
    TRP_REDIS_ERROR, /* `text` is the error, without the command's arguments. */
    TRP_REDIS_NUMBER,
    TRP_REDIS_PRIMARY, /* This and the next two answer HELLO. A Cluster node counts as primary. */
    TRP_REDIS_REPLICA,
    TRP_REDIS_SENTINEL,
    TRP_REDIS_ADDRESS, /* `text` is "host:port". */
    TRP_REDIS_SUBSCRIBED,
    TRP_REDIS_MESSAGE, /* `text` is the published payload. */
} trp_redis_reply_kind_t;

typedef struct trp_redis_reply {
    trp_redis_reply_kind_t kind;
    const char *text; /* Zero-terminated; borrowed for the call. */
    size_t size;
} trp_redis_reply_t;

typedef struct trp_redis_connection trp_redis_connection_t;
struct trp_redis_connection {
    /* Set by the owner. */
    bool (*on_reply)(trp_redis_connection_t *connection, const trp_redis_reply_t *reply);
    /* Queues a command that the server must answer. NULL: an answer is due already. */
    bool (*ping)(trp_redis_connection_t *connection);
    size_t reply_size_max; /* hiredis itself would buffer a reply of any size. */
    uint32_t timeout_ms;

    struct redisReader *reader;    /* NULL: it is not open. */
    struct trp_redis_guard *guard; /* Bounds the reader's arrays. */
    trp_client_socket_t socket;
    trp_buf_t output; /* Commands; empty once all is written. */
    size_t written;
    size_t reply_size; /* Bytes read since the last complete reply. */
    uint64_t due_ns;   /* When to ping the server, or to give up if `is_pinged`. */
    bool is_pinged;
    bool has_more; /* Unread bytes may remain that poll does not report. */
    char why[TRP_REDIS_WHY_SIZE];
};

/* Adds a command to `commands`. ENOMEM; then nothing is added. Any thread. */
troupe_err_t trp_redis_append(trp_buf_t *commands, const trp_view_t *words, size_t len);

/* Connects to one address of the server, and queues AUTH if there is a password. Gives up once `is_over` is true.
 * The connection must be closed even after a failure. */
bool trp_redis_connection_open(trp_redis_connection_t *connection, const trp_redis_server_t *server,
                               const trp_sockaddr_t *place, const _Atomic bool *is_over);
void trp_redis_connection_close(trp_redis_connection_t *connection);

/* Queues a command. NULL arguments are omitted. */
bool trp_redis_connection_ask(trp_redis_connection_t *connection, const char *command, const char *first,
                              const char *second);

/* The deadline and the events for poll. */
static inline uint64_t trp_redis_connection_due(const trp_redis_connection_t *connection)
{
    return connection->has_more ? 0 : connection->due_ns;
}
struct pollfd trp_redis_connection_interest(const trp_redis_connection_t *connection);

/* Does a bounded amount of reading and writing, and checks the timeout. `events` is poll's result at `now_ns`. */
bool trp_redis_connection_serve(trp_redis_connection_t *connection, short events, uint64_t now_ns);

/* Records the reason, and returns false. */
bool trp_redis_connection_fail(trp_redis_connection_t *connection, const char *why);

#endif
