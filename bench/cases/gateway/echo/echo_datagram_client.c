/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "echo_datagram.h"
#include "echo_wire.h"
#include "harness/say.h"

#define CLIENT_EVENTS_MAX 64
#define CLIENT_PATIENCE_MS 1000 /* Nothing for so long: what is under way is lost. */
#define CLIENT_SILENCES_MAX 20u /* In a row: the server is. */
#define CLIENT_RUNS_MAX (BENCH_ECHO_WINDOW / BENCH_DATAGRAM_RUN_LEN + 1)
#define CLIENT_RUN_SIZE (BENCH_ECHO_WINDOW * BENCH_ECHO_BODY_SIZE) /* No more is under way. */

static_assert(CLIENT_RUN_SIZE <= 65507, "a run is sent as one piece");

typedef struct datagram_batch {
    struct mmsghdr in[BENCH_DATAGRAM_BATCH_LEN];
    struct iovec in_pieces[BENCH_DATAGRAM_BATCH_LEN];
    bench_datagram_control_t in_controls[BENCH_DATAGRAM_BATCH_LEN];
    struct mmsghdr out[CLIENT_RUNS_MAX];
    struct iovec out_pieces[CLIENT_RUNS_MAX];
    bench_datagram_control_t cut;
    uint8_t run[CLIENT_RUN_SIZE]; /* What all that is sent looks like. */
    uint8_t buffers[BENCH_DATAGRAM_BATCH_LEN * BENCH_DATAGRAM_BUFFER_STRIDE];
} datagram_batch_t;

static void client_set_epoch(bench_datagram_client_t *client, uint32_t epoch)
{
    client->epoch = epoch;
    for (uint32_t i = 0; i < BENCH_ECHO_WINDOW; i++) {
        memcpy(client->batch->run + (size_t)i * BENCH_ECHO_BODY_SIZE, &epoch, sizeof(epoch));
    }
}

static void client_prepare(bench_datagram_client_t *client)
{
    datagram_batch_t *batch = client->batch;
    for (uint32_t i = 0; i < BENCH_DATAGRAM_BATCH_LEN; i++) {
        batch->in_pieces[i].iov_base = batch->buffers + (size_t)i * BENCH_DATAGRAM_BUFFER_STRIDE;
        batch->in_pieces[i].iov_len = BENCH_DATAGRAM_BUFFER_SIZE;
        batch->in[i].msg_hdr.msg_iov = &batch->in_pieces[i];
        batch->in[i].msg_hdr.msg_iovlen = 1;
        batch->in[i].msg_hdr.msg_control = &batch->in_controls[i];
        batch->in[i].msg_hdr.msg_controllen = sizeof(batch->in_controls[i]);
    }
    for (uint32_t i = 0; i < CLIENT_RUNS_MAX; i++) {
        batch->out_pieces[i].iov_base = batch->run;
        batch->out[i].msg_hdr.msg_iov = &batch->out_pieces[i];
        batch->out[i].msg_hdr.msg_iovlen = 1;
        bench_datagram_set_cut(&batch->out[i].msg_hdr, &batch->cut, client->unit);
    }
}

static bool peer_connect(uint16_t port, int epoll_fd, bench_datagram_peer_t *peer)
{
    struct epoll_event event = {.events = EPOLLIN, .data = {.ptr = peer}};
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    peer->fd = bench_datagram_socket(0);
    return peer->fd >= 0 &&
           connect(peer->fd, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
           epoll_ctl(epoll_fd, EPOLL_CTL_ADD, peer->fd, &event) == 0;
}

bool bench_datagram_connect(uint16_t port, uint32_t len, uint32_t messages,
                            bench_datagram_client_t *ret_client)
{
    *ret_client = (bench_datagram_client_t){.epoll_fd = epoll_create1(EPOLL_CLOEXEC),
                                            .unit = messages * BENCH_ECHO_BODY_SIZE};
    ret_client->batch = calloc(1, sizeof(*ret_client->batch));
    ret_client->peers = calloc(len, sizeof(*ret_client->peers));
    bool ok = ret_client->epoll_fd >= 0 && ret_client->batch != NULL && ret_client->peers != NULL;
    while (ok && ret_client->len < len) {
        ok = peer_connect(port, ret_client->epoll_fd, &ret_client->peers[ret_client->len]);
        ret_client->len++;
    }
    if (!ok) {
        bench_complain("can't send datagrams to port %u", (unsigned)port);
        bench_datagram_disconnect(ret_client);
        return false;
    }
    client_prepare(ret_client);
    return true;
}

void bench_datagram_disconnect(bench_datagram_client_t *client)
{
    for (uint32_t i = 0; i < client->len; i++) {
        if (client->peers[i].fd >= 0) {
            (void)close(client->peers[i].fd);
        }
    }
    if (client->peers != NULL && client->epoll_fd >= 0) {
        (void)close(client->epoll_fd);
    }
    free(client->peers);
    free(client->batch);
    *client = (bench_datagram_client_t){.epoll_fd = -1};
}

/* ---- a run ----------------------------------------------------------------------------------- */

/* Messages that one piece may have: whole datagrams, as many as the kernel cuts, and no more than a
 * window. */
static uint64_t client_run_len(const bench_datagram_client_t *client)
{
    const uint64_t messages = client->unit / BENCH_ECHO_BODY_SIZE;
    const uint64_t cut = messages * BENCH_DATAGRAM_RUN_LEN;
    return cut < BENCH_ECHO_WINDOW ? cut : BENCH_ECHO_WINDOW / messages * messages;
}

/* Fills the window up. What the kernel doesn't take now is sent with the next ones. */
static bool peer_fill(bench_datagram_client_t *client, bench_datagram_peer_t *peer)
{
    datagram_batch_t *batch = client->batch;
    const uint64_t run_len = client_run_len(client);
    const uint64_t room = BENCH_ECHO_WINDOW - peer->pending;
    uint64_t left = room < peer->unsent ? room : peer->unsent;
    uint32_t len = 0;
    for (; left > 0 && len < CLIENT_RUNS_MAX; len++) {
        const uint64_t run = left < run_len ? left : run_len;
        batch->out_pieces[len].iov_len = (size_t)run * BENCH_ECHO_BODY_SIZE;
        left -= run;
    }
    const int sent = len == 0 ? 0 : sendmmsg(peer->fd, batch->out, len, 0);
    for (int i = 0; i < sent; i++) {
        const uint64_t run = batch->out_pieces[i].iov_len / BENCH_ECHO_BODY_SIZE;
        peer->unsent -= run;
        peer->pending += run;
    }
    return sent >= 0;
}

/* Counts the messages of one entry, looking at each. */
static uint64_t client_take(const bench_datagram_client_t *client, const uint8_t *data,
                            uint32_t size, uint32_t cut)
{
    uint64_t len = 0;
    for (uint32_t at = 0; at + BENCH_ECHO_BODY_SIZE <= size && cut <= client->unit;
         at += BENCH_ECHO_BODY_SIZE) {
        uint32_t epoch = 0;
        memcpy(&epoch, data + at, sizeof(epoch));
        len += epoch == client->epoch ? 1 : 0;
    }
    return len;
}

/* Messages that have come back; -1: the socket is of no use any more. */
static int64_t peer_receive(const bench_datagram_client_t *client,
                            const bench_datagram_peer_t *peer)
{
    datagram_batch_t *batch = client->batch;
    const int len = recvmmsg(peer->fd, batch->in, BENCH_DATAGRAM_BATCH_LEN, MSG_DONTWAIT, NULL);
    int64_t taken = 0;
    for (int i = 0; i < len; i++) {
        const uint32_t size = batch->in[i].msg_len;
        const uint32_t cut = bench_datagram_cut_of(&batch->in[i].msg_hdr);
        taken +=
            (int64_t)client_take(client, batch->in_pieces[i].iov_base, size, cut == 0 ? size : cut);
        batch->in[i].msg_hdr.msg_controllen = sizeof(batch->in_controls[i]);
    }
    return len < 0 && errno != EAGAIN && errno != EINTR ? -1 : taken;
}

static bool client_on_event(bench_datagram_client_t *client, bench_datagram_peer_t *peer,
                            uint64_t *due)
{
    const int64_t taken = peer_receive(client, peer);
    if (taken < 0) {
        return false;
    }
    peer->pending -= (uint64_t)taken;
    *due -= (uint64_t)taken;
    return peer_fill(client, peer);
}

/* What is under way is lost; it is sent anew, and not taken for the old if that comes after all. */
static bool client_give_up(bench_datagram_client_t *client)
{
    bool ok = true;
    client_set_epoch(client, client->epoch + 1);
    for (uint32_t i = 0; i < client->len && ok; i++) {
        bench_datagram_peer_t *peer = &client->peers[i];
        client->lost += peer->pending;
        peer->unsent += peer->pending;
        peer->pending = 0;
        ok = peer_fill(client, peer);
    }
    return ok;
}

static void client_prime(bench_datagram_client_t *client, uint64_t messages)
{
    for (uint32_t i = 0; i < client->len; i++) {
        client->peers[i].unsent = messages / client->len + (i < messages % client->len ? 1 : 0);
        client->peers[i].pending = 0;
    }
    client->lost = 0;
}

bool bench_datagram_run(bench_datagram_client_t *client, uint64_t messages)
{
    uint32_t silences = 0;
    uint64_t due = messages;
    client_prime(client, messages);
    bool ok = client_give_up(client); /* Nothing is under way yet: all begin to send. */
    while (ok && due > 0) {
        struct epoll_event events[CLIENT_EVENTS_MAX];
        const int len = epoll_wait(client->epoll_fd, events, CLIENT_EVENTS_MAX, CLIENT_PATIENCE_MS);
        silences = len == 0 ? silences + 1 : 0;
        ok = silences < CLIENT_SILENCES_MAX && (len != 0 || client_give_up(client));
        for (int i = 0; i < len && ok; i++) {
            ok = client_on_event(client, events[i].data.ptr, &due);
        }
    }
    if (!ok) {
        bench_complain("the echo server does not answer any more");
    }
    return ok;
}
