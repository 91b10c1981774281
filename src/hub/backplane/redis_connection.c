/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The socket of a line, and all that is asked of hiredis. */

#include "hub/backplane/redis_connection.h"

#include <errno.h>
#include <unistd.h>

#include <hiredis/hiredis.h>

#include <troupe/gateway.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"

/* hiredis moves what it has not yet read to the front again and again, so it is fed little. */
#define CONNECTION_READ_SIZE 16384u
/* A turn reads more than it writes: all that is published comes back, and would pile up in the
 * server. */
#define CONNECTION_READS_MAX 8u
#define CONNECTION_WRITE_SIZE_MAX 65536u
#define CONNECTION_KEEP_SIZE_MAX 262144u /* A larger buffer, which a burst has made, is not kept. */
#define CONNECTION_ARRAY_LEN_MAX 16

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
    const char *texts[TRP_REDIS_WORDS_MAX] = {NULL};
    size_t sizes[TRP_REDIS_WORDS_MAX] = {0};
    for (size_t i = 0; i < len; i++) {
        texts[i] = (const char *)words[i].data;
        sizes[i] = words[i].size;
    }
    char *command = NULL;
    long long size = redisFormatCommandArgv(&command, (int)len, texts, sizes);
    troupe_err_t err = size < 0 ? TROUPE_ENOMEM : trp_buf_append(commands, command, (size_t)size);
    redisFreeCommand(command);
    return err;
}

bool trp_redis_line_fail(trp_redis_line_t *line, const char *why)
{
    (void)trp_text_copy(line->why, sizeof(line->why), why);
    return false;
}

/* After a call on the socket has failed: whether it is only to be made again later. */
static bool connection_survives(trp_redis_line_t *line)
{
    return errno == EAGAIN || trp_redis_line_fail(line, trp_text_of_errno(errno));
}

static void connection_set_due(trp_redis_line_t *line)
{
    line->due_ns = trp_clock_now() + trp_clock_from_ms(line->timeout_ms) / 2;
}

/* hiredis allocates for any length that is announced, and frees by recursion. Our commands are
 * answered with short, flat arrays. */
static void *connection_make_array(const redisReadTask *task, connection_array_len_t len)
{
    trp_redis_guard_t *guard = task->privdata;
    guard->has_refused = task->parent != NULL || len > CONNECTION_ARRAY_LEN_MAX;
    return guard->has_refused ? NULL : guard->plain->createArray(task, len);
}

static bool connection_create_reader(trp_redis_line_t *line)
{
    trp_redis_guard_t *guard = trp_alloc(sizeof(*guard));
    line->reader = guard != NULL ? redisReaderCreate() : NULL;
    if (line->reader == NULL) {
        trp_free(guard);
        return false;
    }
    *guard = (trp_redis_guard_t){.plain = line->reader->fn, .bounded = *line->reader->fn};
    guard->bounded.createArray = connection_make_array;
    line->reader->fn = &guard->bounded;
    line->reader->privdata = guard;
    line->guard = guard;
    return true;
}

bool trp_redis_line_open(trp_redis_line_t *line, const trp_sockaddr_t *place)
{
    trp_buf_init(&line->output, SIZE_MAX); /* A greeting, a ping, and what the outbox has held. */
    connection_set_due(line);
    if (!connection_create_reader(line)) {
        return trp_redis_line_fail(line, troupe_err_text(TROUPE_ENOMEM));
    }
    line->fd = trp_sockaddr_connect(place, line->timeout_ms, TROUPE_KEEPALIVE_NEVER, 0);
    return line->fd >= 0 || trp_redis_line_fail(line, trp_text_of_errno(errno));
}

void trp_redis_line_close(trp_redis_line_t *line)
{
    if (line->reader == NULL) {
        return;
    }
    if (line->fd >= 0) {
        /* A reset: the kernel must not go on sending what was given up, behind what is newer. */
        const struct linger none = {.l_onoff = 1, .l_linger = 0};
        (void)setsockopt(line->fd, SOL_SOCKET, SO_LINGER, &none, sizeof(none));
        (void)close(line->fd);
    }
    redisReaderFree(line->reader);
    line->reader = NULL;
    trp_free_p(&line->guard);
    trp_buf_fini(&line->output);
}

bool trp_redis_line_ask(trp_redis_line_t *line, const char *command, const char *first,
                        const char *second)
{
    const char *const texts[TRP_REDIS_WORDS_MAX] = {command, first, second};
    trp_view_t words[TRP_REDIS_WORDS_MAX] = {{NULL, 0}};
    size_t len = 0;
    for (size_t i = 0; i < TRP_REDIS_WORDS_MAX; i++) {
        if (texts[i] != NULL) {
            words[len++] = trp_view_from_string(texts[i]);
        }
    }
    troupe_err_t err = trp_redis_append(&line->output, words, len);
    return err == TROUPE_OK || trp_redis_line_fail(line, troupe_err_text(err));
}

struct pollfd trp_redis_line_interest(const trp_redis_line_t *line)
{
    return (struct pollfd){.fd = line->fd,
                           .events = line->output.size > 0 ? POLLIN | POLLOUT : POLLIN};
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool reply_says(const redisReply *reply, const char *word)
{
    return reply->str != NULL && strcmp(reply->str, word) == 0;
}

/* What a subscriber is sent: the kind, the channel, and one more. */
static bool reply_is_push(const redisReply *reply, const char *kind)
{
    return reply->type == REDIS_REPLY_ARRAY && reply->elements == 3 &&
           reply_says(reply->element[0], kind);
}

static trp_redis_reply_t reply_classify(redisReply *reply)
{
    if (reply_is_push(reply, "message") && reply->element[2]->str != NULL) {
        const redisReply *body = reply->element[2];
        return (trp_redis_reply_t){TRP_REDIS_MESSAGE, body->str, body->len};
    }
    if (reply->type == REDIS_REPLY_ERROR) {
        /* Behind the comma of "unknown command" stand its arguments: a password, a broadcast. */
        size_t size = strcspn(reply->str, ",");
        reply->str[size] = '\0';
        return (trp_redis_reply_t){TRP_REDIS_ERROR, reply->str, size};
    }
    trp_redis_reply_kind_t kind = reply->type == REDIS_REPLY_INTEGER  ? TRP_REDIS_NUMBER
                                  : reply_is_push(reply, "subscribe") ? TRP_REDIS_SUBSCRIBED
                                  : reply_says(reply, "PONG")         ? TRP_REDIS_PONG
                                                                      : TRP_REDIS_OTHER;
    return (trp_redis_reply_t){kind, "", 0};
}

static bool connection_take_replies(trp_redis_line_t *line)
{
    void *whole = NULL;
    while (redisReaderGetReply(line->reader, &whole) == REDIS_OK) {
        if (whole == NULL) {
            return line->reply_size <= line->reply_size_max ||
                   trp_redis_line_fail(line, "a message is too large even to be skipped");
        }
        line->reply_size = 0;
        const trp_redis_reply_t reply = reply_classify(whole);
        bool is_well = line->on_reply(line, &reply);
        freeReplyObject(whole);
        if (!is_well) {
            return false;
        }
    }
    return trp_redis_line_fail(line, line->guard->has_refused ? "an array is nested or too long"
                                                              : line->reader->errstr);
}

static bool connection_feed(trp_redis_line_t *line, const char *bytes, size_t size)
{
    line->is_pinged = false;
    connection_set_due(line);
    line->reply_size += size;
    (void)redisReaderFeed(line->reader, bytes, size); /* The reader keeps its error. */
    return connection_take_replies(line);
}

static bool connection_read(trp_redis_line_t *line)
{
    char bytes[CONNECTION_READ_SIZE];
    ssize_t size = CONNECTION_READ_SIZE;
    for (uint32_t i = 0; i < CONNECTION_READS_MAX && size == CONNECTION_READ_SIZE; i++) {
        size = recv(line->fd, bytes, sizeof(bytes), 0);
        if (size < 0) {
            return connection_survives(line);
        }
        if (size == 0) {
            return trp_redis_line_fail(line, "the server has closed the connection");
        }
        if (!connection_feed(line, bytes, (size_t)size)) {
            return false;
        }
    }
    return true;
}

/* ---- writing --------------------------------------------------------------------------------- */

static void connection_clear_output(trp_redis_line_t *line)
{
    line->written = 0;
    trp_buf_clear(&line->output);
    if (line->output.capacity > CONNECTION_KEEP_SIZE_MAX) {
        trp_buf_fini(&line->output);
    }
}

static bool connection_write(trp_redis_line_t *line)
{
    size_t left = line->output.size - line->written;
    ssize_t size =
        send(line->fd, line->output.data + line->written,
             left < CONNECTION_WRITE_SIZE_MAX ? left : CONNECTION_WRITE_SIZE_MAX, MSG_NOSIGNAL);
    if (size < 0) {
        return connection_survives(line);
    }
    line->written += (size_t)size;
    if (line->written == line->output.size) {
        connection_clear_output(line);
    }
    return true;
}

/* The second half of the time begins with the ping, so that a pause of our own process is not
 * taken for the server's. */
static bool connection_on_silence(trp_redis_line_t *line)
{
    if (line->is_pinged) {
        return trp_redis_line_fail(line, "the server does not answer");
    }
    line->is_pinged = true;
    connection_set_due(line);
    return trp_redis_line_ask(line, "PING", NULL, NULL);
}

bool trp_redis_line_serve(trp_redis_line_t *line, short events, uint64_t now_ns)
{
    if ((events & ~POLLOUT) != 0 && !connection_read(line)) {
        return false;
    }
    if (now_ns >= line->due_ns && !connection_on_silence(line)) {
        return false;
    }
    return line->output.size == 0 || connection_write(line);
}
