/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the two lines say and hear, and the loop that serves them. */

#include "hub/redis_visit.h"

#include "base/clock.h"
#include "base/text.h"

/* A message that is too large by up to this is read and dropped; a larger one ends the visit. */
#define VISIT_OVERSIZE_MAX (8u << 20)
#define VISIT_LINGER_NS (250 * TRP_NS_PER_MS) /* For what is unconfirmed at the stop. */

enum { VISIT_PUBLISHER, VISIT_SUBSCRIBER, VISIT_LINES_MAX };

typedef struct visit {
    trp_redis_client_t *client;
    trp_redis_line_t lines[VISIT_LINES_MAX];
    size_t line_len;
    bool is_ready[VISIT_LINES_MAX]; /* The server has answered the greeting. */
    bool is_connected;
    uint64_t end_ns; /* NEVER until the backplane stops. */
} visit_t;

static void visit_on_ready(visit_t *visit, size_t line)
{
    troupe_backplane_host_t *host = visit->client->host;
    visit->is_ready[line] = true;
    if (!visit->is_connected && visit->is_ready[VISIT_PUBLISHER] &&
        (visit->is_ready[VISIT_SUBSCRIBER] || host->is_send_only)) {
        visit->is_connected = true;
        trp_redis_outbox_open(&visit->client->outbox);
        host->connected(host);
    }
}

/* A server that refuses to publish is not left: the node can still hear the others. */
static bool publisher_on_reply(trp_redis_line_t *line, const trp_redis_reply_t *reply)
{
    visit_t *visit = TRP_CONTAINER_OF(line, visit_t, lines[VISIT_PUBLISHER]);
    trp_redis_client_t *client = visit->client;
    bool is_error = reply->kind == TRP_REDIS_ERROR;
    if (reply->kind == TRP_REDIS_PONG) {
        visit_on_ready(visit, VISIT_PUBLISHER);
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
    visit_t *visit = TRP_CONTAINER_OF(line, visit_t, lines[VISIT_SUBSCRIBER]);
    troupe_backplane_host_t *host = visit->client->host;
    if (reply->kind == TRP_REDIS_MESSAGE) {
        host->received(host, reply->text, reply->size);
    } else if (reply->kind == TRP_REDIS_SUBSCRIBED) {
        visit_on_ready(visit, VISIT_SUBSCRIBER);
    }
    return reply->kind != TRP_REDIS_ERROR || trp_redis_line_fail(line, reply->text);
}

static bool visit_open_line(visit_t *visit, const trp_sockaddr_t *place)
{
    const troupe_redis_options_t *options = &visit->client->options;
    bool is_publisher = visit->line_len == VISIT_PUBLISHER;
    trp_redis_line_t *line = &visit->lines[visit->line_len++];
    line->on_reply = is_publisher ? publisher_on_reply : subscriber_on_reply;
    line->reply_size_max = visit->client->host->envelope_size_max + VISIT_OVERSIZE_MAX;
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

static bool visit_open(visit_t *visit, const trp_sockaddr_t *place)
{
    if (!visit_open_line(visit, place)) {
        return false;
    }
    return visit->client->host->is_send_only || visit_open_line(visit, place);
}

static void visit_close(visit_t *visit)
{
    trp_redis_client_t *client = visit->client;
    const char *why = "the node stops";
    client->unconfirmed += trp_redis_outbox_close(&client->outbox);
    for (size_t i = 0; i < visit->line_len; i++) {
        why = visit->lines[i].why[0] != '\0' ? visit->lines[i].why : why;
        trp_redis_line_close(&visit->lines[i]);
    }
    (void)trp_text_copy(client->why, sizeof(client->why), why);
}

/* Takes the next batch, if the last is written. False: it stops, and need not wait any longer. The
 * flag is read first, so that all that was published before the stop is seen. */
static bool visit_refill(visit_t *visit)
{
    trp_redis_client_t *client = visit->client;
    trp_buf_t *output = &visit->lines[VISIT_PUBLISHER].output;
    bool is_stopping = trp_redis_is_stopping(client);
    if (output->size == 0) {
        client->unconfirmed += trp_redis_outbox_take(&client->outbox, output);
    }
    if (is_stopping && visit->end_ns == TRP_CLOCK_NEVER) {
        visit->end_ns = trp_clock_now() + VISIT_LINGER_NS;
    }
    return !is_stopping || (client->unconfirmed > 0 && trp_clock_now() < visit->end_ns);
}

static void visit_wait(const visit_t *visit, struct pollfd fds[VISIT_LINES_MAX + 1])
{
    const trp_redis_outbox_t *outbox = &visit->client->outbox;
    uint64_t due_ns = visit->end_ns;
    for (size_t i = 0; i < visit->line_len; i++) {
        fds[i] = trp_redis_line_interest(&visit->lines[i]);
        due_ns = visit->lines[i].due_ns < due_ns ? visit->lines[i].due_ns : due_ns;
    }
    fds[visit->line_len] = (struct pollfd){.fd = outbox->bell, .events = POLLIN};
    (void)poll(fds, visit->line_len + 1, (int)trp_clock_left_ms(due_ns));
    if (fds[visit->line_len].revents != 0) {
        trp_redis_outbox_hush(outbox);
    }
}

static bool visit_turn(visit_t *visit)
{
    struct pollfd fds[VISIT_LINES_MAX + 1] = {{0}};
    visit_wait(visit, fds);
    uint64_t now_ns = trp_clock_now();
    for (size_t i = 0; i < visit->line_len; i++) {
        if (!trp_redis_line_serve(&visit->lines[i], fds[i].revents, now_ns)) {
            return false;
        }
    }
    return true;
}

bool trp_redis_visit(trp_redis_client_t *client, const trp_sockaddr_t *place)
{
    visit_t visit = {.client = client, .end_ns = TRP_CLOCK_NEVER};
    bool goes_on = visit_open(&visit, place);
    while (goes_on) {
        goes_on = visit_refill(&visit) && visit_turn(&visit);
    }
    visit_close(&visit);
    return visit.is_connected;
}
