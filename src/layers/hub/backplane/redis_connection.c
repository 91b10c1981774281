/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection's socket, and all uses of hiredis. */

#include "hub/backplane/redis_connection.h"

#include <hiredis/hiredis.h>

#include <troupe/gateway.h>

#include "base/address.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"

/* hiredis repeatedly moves unparsed input to the front of its buffer, so it is fed small pieces. */
constexpr size_t CONNECTION_READ_SIZE = 16384;
/* A turn reads more than it writes, because every published message comes back and would pile up in the server. */
constexpr uint32_t CONNECTION_READS_MAX = 8;
constexpr size_t CONNECTION_WRITE_SIZE_MAX = 65536;
constexpr size_t CONNECTION_KEEP_SIZE_MAX = 262144; /* A larger buffer is freed after a burst. */
constexpr int CONNECTION_ARRAY_LEN_MAX = 64;
constexpr int CONNECTION_DEPTH_MAX = 4; /* HELLO lists modules, each with a list of its arguments. */

#if HIREDIS_MAJOR >= 1
typedef size_t connection_array_len_t;
#else
typedef int connection_array_len_t;
#endif

typedef struct trp_redis_guard {
    const redisReplyObjectFunctions *plain; /* hiredis's own. */
    redisReplyObjectFunctions bounded;
    bool has_refused;
} trp_redis_guard_t;

troupe_err_t trp_redis_append(trp_buf_t *commands, const trp_view_t *words, size_t len)
{
    TRP_ASSERT(len <= TRP_REDIS_WORDS_MAX);

    const char *texts[TRP_REDIS_WORDS_MAX] = {nullptr};
    size_t sizes[TRP_REDIS_WORDS_MAX] = {};
    for (size_t i = 0; i < len; i++) {
        texts[i] = (const char *)words[i].data;
        sizes[i] = words[i].size;
    }

    char *command = nullptr;
    long long size = redisFormatCommandArgv(&command, (int)len, texts, sizes);
    troupe_err_t err = TROUPE_ENOMEM;
    if (size >= 0) {
        err = trp_buf_append(commands, command, (size_t)size);
    }

    redisFreeCommand(command);
    return err;
}

bool trp_redis_connection_fail(trp_redis_connection_t *connection, const char *why)
{
    (void)trp_text_copy(connection->why, sizeof(connection->why), why);
    return false;
}

static bool connection_lose(trp_redis_connection_t *connection)
{
    const char *problem = connection->socket.tls_problem;
    if (problem == nullptr) {
        problem = "the server has closed the connection";
    }
    return trp_redis_connection_fail(connection, problem);
}

static void connection_set_due(trp_redis_connection_t *connection)
{
    connection->due_ns = trp_clock_now() + trp_clock_from_ms(connection->timeout_ms) / 2;
}

/* hiredis allocates for any length that is announced, and frees by recursion. Our commands are
 * answered with short, shallow arrays. */
static void *connection_make_array(const redisReadTask *task, connection_array_len_t len)
{
    trp_redis_guard_t *guard = task->privdata;
    int depth = 0;
    for (const redisReadTask *at = task; at != nullptr; at = at->parent) {
        depth++;
    }

    guard->has_refused = depth > CONNECTION_DEPTH_MAX || len > CONNECTION_ARRAY_LEN_MAX;
    if (guard->has_refused) {
        return nullptr;
    }
    return guard->plain->createArray(task, len);
}

static bool connection_create_reader(trp_redis_connection_t *connection)
{
    trp_redis_guard_t *guard = trp_alloc(sizeof(*guard));
    if (guard == nullptr) {
        return false;
    }

    connection->reader = redisReaderCreate();
    if (connection->reader == nullptr) {
        trp_free(guard);
        return false;
    }

    *guard = (trp_redis_guard_t){.plain = connection->reader->fn, .bounded = *connection->reader->fn};
    guard->bounded.createArray = connection_make_array;
    connection->reader->fn = &guard->bounded;
    connection->reader->privdata = guard;
    connection->guard = guard;
    return true;
}

bool trp_redis_connection_open(trp_redis_connection_t *connection, const trp_redis_server_t *server,
                               const trp_sockaddr_t *place, const _Atomic bool *is_over)
{
    trp_buf_init(&connection->output, SIZE_MAX); /* The outbox bounds its size. */
    if (!connection_create_reader(connection)) {
        return trp_redis_connection_fail(connection, troupe_err_text(TROUPE_ENOMEM));
    }

    trp_client_socket_init(&connection->socket, is_over);
    const uint64_t deadline_ns = trp_clock_now() + trp_clock_from_ms(connection->timeout_ms);
    troupe_err_t err = trp_client_socket_open(&connection->socket, place, server->tls, deadline_ns, connection->why);
    if (err != TROUPE_OK) {
        if (connection->why[0] != '\0') {
            return false;
        }
        return trp_redis_connection_fail(connection, troupe_err_text(err));
    }

    connection_set_due(connection);
    if (server->password == nullptr) {
        return true;
    }
    return trp_redis_connection_ask(connection, "AUTH", server->user, server->password);
}

void trp_redis_connection_close(trp_redis_connection_t *connection)
{
    if (connection->reader == nullptr) {
        return;
    }

    if (connection->socket.fd >= 0) {
        /* Reset the connection, so that the kernel does not send abandoned commands after newer ones. */
        const struct linger none = {.l_onoff = 1, .l_linger = 0};
        (void)setsockopt(connection->socket.fd, SOL_SOCKET, SO_LINGER, &none, sizeof(none));
    }

    trp_client_socket_fini(&connection->socket);
    redisReaderFree(connection->reader);
    connection->reader = nullptr;
    trp_free_p(&connection->guard);
    trp_buf_fini(&connection->output);
}

bool trp_redis_connection_ask(trp_redis_connection_t *connection, const char *command, const char *first,
                              const char *second)
{
    const char *const texts[TRP_REDIS_WORDS_MAX] = {command, first, second};
    trp_view_t words[TRP_REDIS_WORDS_MAX] = {};
    size_t len = 0;
    for (size_t i = 0; i < TRP_REDIS_WORDS_MAX; i++) {
        if (texts[i] != nullptr) {
            words[len++] = trp_view_from_string(texts[i]);
        }
    }

    troupe_err_t err = trp_redis_append(&connection->output, words, len);
    if (err != TROUPE_OK) {
        return trp_redis_connection_fail(connection, troupe_err_text(err));
    }
    return true;
}

struct pollfd trp_redis_connection_interest(const trp_redis_connection_t *connection)
{
    struct pollfd fd = {.fd = connection->socket.fd, .events = POLLIN};
    if (connection->output.size > 0) {
        fd.events |= POLLOUT;
    }
    return fd;
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool reply_says(const redisReply *reply, const char *word)
{
    return reply->str != nullptr && strcmp(reply->str, word) == 0;
}

/* A subscriber's push has three elements: the kind, the channel and a value. */
static bool reply_is_push(const redisReply *reply, const char *kind)
{
    return reply->type == REDIS_REPLY_ARRAY && reply->elements == 3 && reply_says(reply->element[0], kind);
}

/* Whether a list of keys and values has this pair. */
static bool reply_has(const redisReply *reply, const char *key, const char *value)
{
    for (size_t i = 0; i + 1 < reply->elements; i += 2) {
        if (reply_says(reply->element[i], key) && reply_says(reply->element[i + 1], value)) {
            return true;
        }
    }
    return false;
}

static trp_redis_reply_kind_t reply_role(const redisReply *hello)
{
    if (reply_has(hello, "mode", "sentinel")) {
        return TRP_REDIS_SENTINEL;
    }
    if (reply_has(hello, "role", "replica") && !reply_has(hello, "mode", "cluster")) {
        return TRP_REDIS_REPLICA;
    }
    return TRP_REDIS_PRIMARY;
}

/* The kind of a reply that has no text. */
static trp_redis_reply_kind_t reply_plain_kind(const redisReply *reply)
{
    if (reply->type == REDIS_REPLY_INTEGER) {
        return TRP_REDIS_NUMBER;
    }
    if (reply_is_push(reply, "subscribe")) {
        return TRP_REDIS_SUBSCRIBED;
    }

    const bool is_hello = reply->elements > 0 && reply_says(reply->element[0], "server");
    if (is_hello) {
        return reply_role(reply);
    }
    return TRP_REDIS_OTHER;
}

static bool reply_format_address(const redisReply *reply, char address[TROUPE_CONNECT_ADDRESS_SIZE])
{
    if (reply->elements != 2 || reply->element[0]->str == nullptr || reply->element[1]->str == nullptr) {
        return false;
    }

    uint64_t port = 0;
    if (trp_text_parse_u64(reply->element[1]->str, UINT16_MAX, &port) != TROUPE_OK) {
        return false;
    }

    trp_address_format(address, TROUPE_CONNECT_ADDRESS_SIZE, reply->element[0]->str, (uint16_t)port);
    return true;
}

static trp_redis_reply_t reply_classify(redisReply *reply, char buffer[TROUPE_CONNECT_ADDRESS_SIZE])
{
    if (reply_is_push(reply, "message") && reply->element[2]->str != nullptr) {
        const redisReply *body = reply->element[2];
        return (trp_redis_reply_t){.kind = TRP_REDIS_MESSAGE, .text = body->str, .size = body->len};
    }

    if (reply->type == REDIS_REPLY_ERROR) {
        /* After the comma, "unknown command" repeats the arguments, which may be a password or a broadcast. */
        size_t size = strcspn(reply->str, ",");
        reply->str[size] = '\0';
        return (trp_redis_reply_t){.kind = TRP_REDIS_ERROR, .text = reply->str, .size = size};
    }

    if (reply_format_address(reply, buffer)) {
        return (trp_redis_reply_t){.kind = TRP_REDIS_ADDRESS, .text = buffer, .size = strlen(buffer)};
    }

    return (trp_redis_reply_t){.kind = reply_plain_kind(reply), .text = "", .size = 0};
}

static bool connection_take_replies(trp_redis_connection_t *connection)
{
    void *whole = nullptr;
    while (redisReaderGetReply(connection->reader, &whole) == REDIS_OK) {
        if (whole == nullptr) {
            if (connection->reply_size > connection->reply_size_max) {
                return trp_redis_connection_fail(connection, "a message is too large even to be skipped");
            }
            return true;
        }

        connection->reply_size = 0;
        char buffer[TROUPE_CONNECT_ADDRESS_SIZE];
        const trp_redis_reply_t reply = reply_classify(whole, buffer);
        bool is_well = connection->on_reply(connection, &reply);
        freeReplyObject(whole);
        if (!is_well) {
            return false;
        }
    }

    if (connection->guard->has_refused) {
        return trp_redis_connection_fail(connection, "an array is too deep or too long");
    }
    return trp_redis_connection_fail(connection, connection->reader->errstr);
}

static bool connection_feed(trp_redis_connection_t *connection, const char *bytes, size_t size)
{
    connection->is_pinged = false;
    connection_set_due(connection);
    connection->reply_size += size;
    (void)redisReaderFeed(connection->reader, bytes, size); /* The reader keeps its error. */
    return connection_take_replies(connection);
}

static bool connection_read(trp_redis_connection_t *connection)
{
    char bytes[CONNECTION_READ_SIZE];
    connection->has_more = true;

    for (uint32_t i = 0; i < CONNECTION_READS_MAX && connection->has_more; i++) {
        size_t size = 0;
        troupe_err_t err = trp_client_socket_read(&connection->socket, bytes, sizeof(bytes), 0, &size);
        if (err != TROUPE_OK) {
            connection->has_more = false;
            if (err == TROUPE_ETIMEOUT) {
                return true;
            }
            return connection_lose(connection);
        }

        if (!connection_feed(connection, bytes, size)) {
            return false;
        }

        /* TLS gives one record at a time, and may have read ahead. */
        connection->has_more = size == sizeof(bytes) || connection->socket.ssl != nullptr;
    }

    return true;
}

/* ---- writing --------------------------------------------------------------------------------- */

static void connection_clear_output(trp_redis_connection_t *connection)
{
    connection->written = 0;
    trp_buf_clear(&connection->output);
    if (connection->output.capacity > CONNECTION_KEEP_SIZE_MAX) {
        trp_buf_fini(&connection->output);
    }
}

static bool connection_write(trp_redis_connection_t *connection)
{
    size_t left = connection->output.size - connection->written;
    const trp_view_t share = {.data = connection->output.data + connection->written,
                              .size = trp_min(left, CONNECTION_WRITE_SIZE_MAX)};
    size_t size = 0;
    if (trp_client_socket_write(&connection->socket, share, trp_view_make(nullptr, 0), &size) != TROUPE_OK) {
        /* The server's last reply may give the reason. */
        return connection_read(connection) && connection_lose(connection);
    }

    connection->written += size;
    if (connection->written == connection->output.size) {
        connection_clear_output(connection);
    }
    return true;
}

/* The second half of the timeout starts at the ping, so that a pause of this process is not blamed on the server. */
static bool connection_on_silence(trp_redis_connection_t *connection)
{
    if (connection->is_pinged) {
        return trp_redis_connection_fail(connection, "the server does not answer");
    }

    connection->is_pinged = true;
    connection_set_due(connection);
    return connection->ping == nullptr || connection->ping(connection);
}

bool trp_redis_connection_serve(trp_redis_connection_t *connection, short events, uint64_t now_ns)
{
    const bool should_read = (events & ~POLLOUT) != 0 || connection->has_more;
    if (should_read && !connection_read(connection)) {
        return false;
    }
    if (now_ns >= connection->due_ns && !connection_on_silence(connection)) {
        return false;
    }
    return connection->output.size == 0 || connection_write(connection);
}
