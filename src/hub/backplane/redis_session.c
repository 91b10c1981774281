/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the two lines say and hear, and the loop that serves them. */

#include "hub/backplane/redis_session.h"

#include "base/clock.h"
#include "base/text.h"

/* A message that is too large by up to this is read and dropped; a larger one ends the visit. */
#define SESSION_OVERSIZE_MAX (8u << 20)
#define SESSION_LINGER_NS (250 * TRP_NS_PER_MS) /* For what is unconfirmed at the stop. */

enum { SESSION_PUBLISHER, SESSION_SUBSCRIBER, SESSION_LINES_MAX };

typedef struct session {
    trp_redis_client_t *client;
    trp_redis_line_t lines[SESSION_LINES_MAX];
    size_t line_len;
    bool is_ready[SESSION_LINES_MAX]; /* The server has answered the greeting. */
    bool is_connected;
    uint64_t end_ns; /* NEVER until the backplane stops. */
} session_t;

static void session_on_ready(session_t *session, size_t line)
{
    troupe_backplane_host_t *host = session->client->host;
    session->is_ready[line] = true;
    if (!session->is_connected && session->is_ready[SESSION_PUBLISHER] &&
        (session->is_ready[SESSION_SUBSCRIBER] || host->is_send_only)) {
        session->is_connected = true;
        trp_redis_outbox_open(&session->client->outbox);
        host->connected(host);
    }
}

/* A server that refuses to publish is not left: the node can still hear the others. */
static bool publisher_on_reply(trp_redis_line_t *line, const trp_redis_reply_t *reply)
{
    session_t *session = TRP_CONTAINER_OF(line, session_t, lines[SESSION_PUBLISHER]);
    trp_redis_client_t *client = session->client;
    bool is_error = reply->kind == TRP_REDIS_ERROR;
    if (reply->kind == TRP_REDIS_PONG) {
        session_on_ready(session, SESSION_PUBLISHER);
    }
    if (!is_error && reply->kind != TRP_REDIS_NUMBER) {
        return true;
    }
    if (client->unconfirmed == 0) {
        return trp_redis_line_fail(line, is_error ? reply->text : "a reply to no command");
    }
    client->unconfirmed--;
    if (is_error) {
        client->host->lost(client->host, 1, reply->text);
    }
    return true;
}

static bool subscriber_on_reply(trp_redis_line_t *line, const trp_redis_reply_t *reply)
{
    session_t *session = TRP_CONTAINER_OF(line, session_t, lines[SESSION_SUBSCRIBER]);
    troupe_backplane_host_t *host = session->client->host;
    if (reply->kind == TRP_REDIS_MESSAGE) {
        host->received(host, reply->text, reply->size);
    } else if (reply->kind == TRP_REDIS_SUBSCRIBED) {
        session_on_ready(session, SESSION_SUBSCRIBER);
    }
    return reply->kind != TRP_REDIS_ERROR || trp_redis_line_fail(line, reply->text);
}

static bool session_open_line(session_t *session, const trp_sockaddr_t *place)
{
    const troupe_redis_options_t *options = &session->client->options;
    bool is_publisher = session->line_len == SESSION_PUBLISHER;
    trp_redis_line_t *line = &session->lines[session->line_len++];
    line->on_reply = is_publisher ? publisher_on_reply : subscriber_on_reply;
    line->reply_size_max = session->client->host->envelope_size_max + SESSION_OVERSIZE_MAX;
    line->timeout_ms = options->timeout_ms;
    if (!trp_redis_line_open(line, place)) {
        return false;
    }
    if (options->password != NULL &&
        !trp_redis_line_ask(line, "AUTH", options->user, options->password)) {
        return false;
    }
    return is_publisher ? trp_redis_line_ask(line, "PING", NULL, NULL)
                        : trp_redis_line_ask(line, "SUBSCRIBE", options->channel, NULL);
}

static bool session_open(session_t *session, const trp_sockaddr_t *place)
{
    if (!session_open_line(session, place)) {
        return false;
    }
    return session->client->host->is_send_only || session_open_line(session, place);
}

static void session_close(session_t *session)
{
    trp_redis_client_t *client = session->client;
    const char *why = "the node stops";
    client->unconfirmed += trp_redis_outbox_close(&client->outbox);
    for (size_t i = 0; i < session->line_len; i++) {
        why = session->lines[i].why[0] != '\0' ? session->lines[i].why : why;
        trp_redis_line_close(&session->lines[i]);
    }
    (void)trp_text_copy(client->why, sizeof(client->why), why);
}

/* Takes the next batch, if the last is written. False: it stops, and need not wait any longer. The
 * flag is read first, so that all that was published before the stop is seen. */
static bool session_refill(session_t *session)
{
    trp_redis_client_t *client = session->client;
    trp_buf_t *output = &session->lines[SESSION_PUBLISHER].output;
    bool is_stopping = trp_redis_is_stopping(client);
    if (output->size == 0) {
        client->unconfirmed += trp_redis_outbox_take(&client->outbox, output);
    }
    if (is_stopping && session->end_ns == TRP_CLOCK_NEVER) {
        session->end_ns = trp_clock_now() + SESSION_LINGER_NS;
    }
    return !is_stopping || (client->unconfirmed > 0 && trp_clock_now() < session->end_ns);
}

static void session_wait(const session_t *session, struct pollfd fds[SESSION_LINES_MAX + 1])
{
    const trp_redis_outbox_t *outbox = &session->client->outbox;
    uint64_t due_ns = session->end_ns;
    for (size_t i = 0; i < session->line_len; i++) {
        fds[i] = trp_redis_line_interest(&session->lines[i]);
        due_ns = session->lines[i].due_ns < due_ns ? session->lines[i].due_ns : due_ns;
    }
    fds[session->line_len] = (struct pollfd){.fd = outbox->bell, .events = POLLIN};
    (void)poll(fds, session->line_len + 1, (int)trp_clock_left_ms(due_ns));
    if (fds[session->line_len].revents != 0) {
        trp_redis_outbox_hush(outbox);
    }
}

static bool session_turn(session_t *session)
{
    struct pollfd fds[SESSION_LINES_MAX + 1] = {{0}};
    session_wait(session, fds);
    uint64_t now_ns = trp_clock_now();
    for (size_t i = 0; i < session->line_len; i++) {
        if (!trp_redis_line_serve(&session->lines[i], fds[i].revents, now_ns)) {
            return false;
        }
    }
    return true;
}

bool trp_redis_visit(trp_redis_client_t *client, const trp_sockaddr_t *place)
{
    session_t session = {.client = client, .end_ns = TRP_CLOCK_NEVER};
    bool goes_on = session_open(&session, place);
    while (goes_on) {
        goes_on = session_refill(&session) && session_turn(&session);
    }
    session_close(&session);
    return session.is_connected;
}
