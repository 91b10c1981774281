/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "json_client.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "harness/clock.h"
#include "harness/say.h"
#include "json_work.h"

#define CLIENT_EVENTS_MAX 64
#define CLIENT_PATIENCE_MS 20000
#define CLIENT_TURN_FIRST 100000u
#define CLIENT_TURN_DIGITS 6u
#define CLIENT_TEXT                                                                                \
    "{\"" BENCH_JSON_MESSAGE "\":\"How many miles to Babylon?\",\"" BENCH_JSON_TURN "\":100000}"

typedef struct json_socket {
    int fd;
    uint32_t got; /* Bytes of the answer. */
    uint64_t sent_ns;
} json_socket_t;

/* ---- frames ---------------------------------------------------------------------------------- */

static void client_prepare(bench_json_client_t *client)
{
    const uint32_t protocol = BENCH_JSON_PROTOCOL;
    const uint32_t body = (uint32_t)(sizeof(protocol) + strlen(CLIENT_TEXT));
    static_assert(sizeof(CLIENT_TEXT) + BENCH_JSON_HEAD_SIZE < BENCH_JSON_FRAME_SIZE_MAX, "room");
    memcpy(client->frame, &body, sizeof(body));
    memcpy(client->frame + sizeof(body), &protocol, sizeof(protocol));
    memcpy(client->frame + BENCH_JSON_HEAD_SIZE, CLIENT_TEXT, strlen(CLIENT_TEXT));
    client->frame_size = (uint32_t)sizeof(body) + body;
}

/* Client i asks for turn 100000 + 2 i, and is answered the one behind it: nobody can take another's
 * answer for his own. */
static void client_set_turn(bench_json_client_t *client, const json_socket_t *own, bool is_answer)
{
    const uint32_t index = (uint32_t)(own - client->sockets);
    uint32_t turn = CLIENT_TURN_FIRST + 2 * index + (is_answer ? 1 : 0);
    uint8_t *digit = client->frame + client->frame_size - 1; /* The closing bracket. */
    for (uint32_t i = 0; i < CLIENT_TURN_DIGITS; i++) {
        digit--;
        *digit = (uint8_t)('0' + turn % 10);
        turn /= 10;
    }
}

static bool socket_ask(bench_json_client_t *client, json_socket_t *own, uint64_t now)
{
    client_set_turn(client, own, false);
    own->got = 0;
    own->sent_ns = now;
    return send(own->fd, client->frame, client->frame_size, MSG_NOSIGNAL) ==
           (ssize_t)client->frame_size;
}

/* Takes what has come of the answer; false: it is not the one. */
static bool socket_take(bench_json_client_t *client, json_socket_t *own)
{
    uint8_t data[BENCH_JSON_FRAME_SIZE_MAX];
    const ssize_t size = recv(own->fd, data, sizeof(data), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) {
        return true;
    }
    client_set_turn(client, own, true);
    if (size <= 0 || (size_t)size > client->frame_size - own->got ||
        memcmp(data, client->frame + own->got, (size_t)size) != 0) {
        return false;
    }
    own->got += (uint32_t)size;
    return true;
}

/* ---- connections ----------------------------------------------------------------------------- */

static bool socket_connect(uint16_t port, int epoll_fd, json_socket_t *own)
{
    const int on = 1;
    struct epoll_event event = {.events = EPOLLIN, .data = {.ptr = own}};
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    own->fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    return own->fd >= 0 && setsockopt(own->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)) == 0 &&
           connect(own->fd, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
           epoll_ctl(epoll_fd, EPOLL_CTL_ADD, own->fd, &event) == 0;
}

bool bench_json_connect(uint16_t port, uint32_t len, bench_json_client_t *ret_client)
{
    bool ok;
    *ret_client = (bench_json_client_t){.epoll_fd = epoll_create1(EPOLL_CLOEXEC)};
    ret_client->sockets = calloc(len, sizeof(*ret_client->sockets));
    client_prepare(ret_client);
    ok = ret_client->epoll_fd >= 0 && ret_client->sockets != NULL;
    while (ok && ret_client->len < len) {
        ok = socket_connect(port, ret_client->epoll_fd, &ret_client->sockets[ret_client->len]);
        ret_client->len++;
    }
    if (!ok) {
        bench_complain("client %u of %u can't connect to port %u", (unsigned)ret_client->len,
                       (unsigned)len, (unsigned)port);
        bench_json_disconnect(ret_client);
    }
    return ok;
}

void bench_json_disconnect(bench_json_client_t *client)
{
    for (uint32_t i = 0; i < client->len; i++) {
        if (client->sockets[i].fd >= 0) {
            (void)close(client->sockets[i].fd);
        }
    }
    if (client->sockets != NULL && client->epoll_fd >= 0) {
        (void)close(client->epoll_fd);
    }
    free(client->sockets);
    *client = (bench_json_client_t){.epoll_fd = -1};
}

/* ---- a pass ---------------------------------------------------------------------------------- */

typedef struct json_run {
    bench_json_client_t *client;
    bench_json_pass_t *pass;
    uint64_t end_ns;  /* No request is sent from then on... */
    uint64_t unsent;  /* ...nor when there is none left. */
    uint64_t pending; /* Requests under way. */
} json_run_t;

static bool run_ask(json_run_t *run, json_socket_t *own, uint64_t now)
{
    if (run->unsent == 0 || now >= run->end_ns) {
        return true;
    }
    run->unsent--;
    run->pending++;
    return socket_ask(run->client, own, now);
}

static bool run_on_event(json_run_t *run, json_socket_t *own)
{
    if (!socket_take(run->client, own)) {
        return false;
    }
    if (own->got < run->client->frame_size) {
        return true;
    }
    const uint64_t now = bench_clock_now();
    bench_histogram_record(&run->pass->latency, now - own->sent_ns);
    run->pass->messages++;
    run->pending--;
    return run_ask(run, own, now);
}

static bool run_answers(json_run_t *run)
{
    bool ok = true;
    while (ok && run->pending > 0) {
        struct epoll_event events[CLIENT_EVENTS_MAX];
        const int len =
            epoll_wait(run->client->epoll_fd, events, CLIENT_EVENTS_MAX, CLIENT_PATIENCE_MS);
        ok = len > 0 || (len < 0 && errno == EINTR);
        for (int i = 0; i < len && ok; i++) {
            ok = run_on_event(run, events[i].data.ptr);
        }
    }
    return ok;
}

bool bench_json_run(bench_json_client_t *client, const bench_json_bounds_t *bounds,
                    bench_json_pass_t *ret_pass)
{
    const uint64_t start = bench_clock_now();
    json_run_t run = {.client = client,
                      .pass = ret_pass,
                      .end_ns = bounds->ns > 0 ? start + bounds->ns : UINT64_MAX,
                      .unsent = bounds->messages > 0 ? bounds->messages : UINT64_MAX};
    bool ok = true;
    ret_pass->messages = 0;
    bench_histogram_init(&ret_pass->latency);
    for (uint32_t i = 0; i < client->len && ok; i++) {
        ok = run_ask(&run, &client->sockets[i], bench_clock_now());
    }
    ok = ok && run_answers(&run);
    ret_pass->elapsed_ns = bench_clock_now() - start;
    if (!ok) {
        bench_complain("the server gave a wrong answer, or none");
    }
    return ok;
}
