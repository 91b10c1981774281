/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A runtime with a gateway, one listener, and plain blocking sockets as its clients.
 * Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_GATEWAY_LOBBY_H
#define TROUPE_TESTS_GATEWAY_LOBBY_H

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <troupe/gateway.h>

#include "base/memory.h"
#include "gateway/gateway.h"
#include "gateway/session/session.h"
#include "gateway/sockaddr.h"
#include "support/runtime.h"

#define LOBBY_PATIENCE_S 20

/* Says what it hears: the receive of the plainest session. */
static inline troupe_err_t lobby_echo(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    (void)state;
    return troupe_session_send(self, message->body, message->size);
}

/* The latest actor of a kind: any dispatcher says which it is, and the test asks. */
typedef struct latest {
    _Atomic uint64_t node, id;
} latest_t;

static inline void latest_set(latest_t *latest, troupe_ref_t ref)
{
    atomic_store(&latest->node, ref.node);
    atomic_store(&latest->id, ref.id);
}

static inline troupe_ref_t latest_ref(latest_t *latest)
{
    return (troupe_ref_t){.node = atomic_load(&latest->node), .id = atomic_load(&latest->id)};
}

typedef struct lobby {
    stage_t stage;
    trp_runtime_options_t runtime; /* Zeroed: the defaults. */
    trp_gateway_t *gateway;
    troupe_listener_options_t options;
    size_t output_size_max; /* For all clients together; 0: the default. */
    troupe_ref_t listener;
    int64_t memory_before;
} lobby_t;

static void lobby_prepare(lobby_t *lobby, const troupe_behavior_t *behavior)
{
    memset(lobby, 0, sizeof(*lobby));
    lobby->options = (troupe_listener_options_t)TROUPE_LISTENER_OPTIONS_INIT;
    lobby->options.address = "127.0.0.1:0";
    lobby->options.session.behavior = behavior;
    lobby->options.session.framing.kind = TROUPE_FRAMING_LENGTH;
    lobby->options.session.framing.length_size = 4;
}

/* A runtime with a gateway that does not listen yet. */
static void lobby_begin(lobby_t *lobby)
{
    lobby->memory_before = trp_memory_live();
    stage_create(&lobby->stage, &lobby->runtime);
    int64_t before = trp_memory_live();
    REQUIRE_OK(trp_gateway_create(lobby->stage.node.runtime, &lobby->gateway));
    lobby->stage.memory_before += trp_memory_live() - before;
    if (lobby->output_size_max > 0) {
        lobby->gateway->output_size_max = lobby->output_size_max;
    }
    stage_start(&lobby->stage);
}

static void lobby_start(lobby_t *lobby)
{
    lobby_begin(lobby);
    REQUIRE_OK(troupe_node_listen(&lobby->stage.node, &lobby->options, &lobby->listener));
}

static inline void lobby_open(lobby_t *lobby, const troupe_behavior_t *behavior)
{
    lobby_prepare(lobby, behavior);
    lobby_start(lobby);
}

static inline troupe_listener_info_t lobby_info(lobby_t *lobby)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_listener_get(&lobby->stage.node, lobby->listener, &info));
    return info;
}

static inline troupe_traffic_t lobby_traffic(lobby_t *lobby)
{
    troupe_traffic_t traffic = {.size = sizeof(traffic)};
    CHECK_OK(
        troupe_listener_count(&lobby->stage.node, lobby->listener, STAGE_PATIENCE_MS, &traffic));
    return traffic;
}

static inline void lobby_close(lobby_t *lobby)
{
    stage_close(&lobby->stage);
    trp_gateway_destroy(&lobby->gateway);
    CHECK_EQ_I64(trp_memory_live(), lobby->memory_before);
}

/* ---- actors ---------------------------------------------------------------------------------- */

/* What the cases know of sessions that came and went. */
typedef struct lobby_book {
    _Atomic uint64_t opened;
    _Atomic uint64_t closed;
    _Atomic int last_end;
} lobby_book_t;

/* In a session's stop. */
static inline void lobby_note_end(lobby_book_t *book, troupe_actor_t *self)
{
    troupe_session_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_session_get(self, &info));
    atomic_store(&book->last_end, (int)info.end);
    atomic_fetch_add(&book->closed, 1);
}

/* In a session: waits until its client has reset the connection, and then sends an answer. */
static inline troupe_err_t lobby_answer_too_late(troupe_actor_t *self)
{
    struct pollfd hangup = {.fd = trp_gateway_session_of(self)->poll.fd};
    CHECK_EVENTUALLY(poll(&hangup, 1, 0) == 1, STAGE_PATIENCE_MS);
    return troupe_session_send(self, "late", 4);
}

/* Never out of work, so that sessions have to let others have their turn. */
static inline troupe_err_t restless_receive(troupe_actor_t *self, void *state,
                                            const troupe_message_t *message)
{
    (void)state;
    return troupe_tell(self, troupe_self(self), message->type, message->body, message->size);
}

/* One on each dispatcher. */
static inline void lobby_make_busy(lobby_t *lobby)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(troupe_behavior_t),
        .name = "restless",
        .receive = restless_receive,
    };
    for (uint32_t i = 0; i < lobby->stage.node.runtime->groups[0].len; i++) {
        troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
        troupe_ref_t who;
        options.place = TROUPE_PLACE(i);
        REQUIRE_OK(troupe_node_spawn(&lobby->stage.node, &behavior, &options, &who));
        REQUIRE_OK(troupe_port_tell(lobby->stage.port, who, troupe_ref_none(), TROUPE_TYPE_TEXT,
                                    "go", 2, 0));
    }
}

/* ---- clients --------------------------------------------------------------------------------- */

static int client_connect_to(const char *address)
{
    trp_sockaddr_t place;
    struct timeval patience = {LOBBY_PATIENCE_S, 0};
    REQUIRE_OK(trp_sockaddr_parse(address, &place));
    int fd = socket(place.address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    REQUIRE(fd >= 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(fd, (const struct sockaddr *)&place.address, place.size) == 0);
    return fd;
}

static inline int client_connect(lobby_t *lobby)
{
    return client_connect_to(lobby_info(lobby).address);
}

static inline bool client_write(int fd, const void *data, size_t size)
{
    const uint8_t *bytes = data;
    while (size > 0) {
        ssize_t sent = send(fd, bytes, size, MSG_NOSIGNAL);
        if (sent <= 0) {
            return false;
        }
        bytes += sent;
        size -= (size_t)sent;
    }
    return true;
}

/* A frame as the lobby's default framing has it. */
static inline bool client_send(int fd, const void *body, size_t size)
{
    uint8_t head[4] = {(uint8_t)size, (uint8_t)(size >> 8), (uint8_t)(size >> 16),
                       (uint8_t)(size >> 24)};
    return client_write(fd, head, sizeof(head)) && client_write(fd, body, size);
}

static inline bool client_read(int fd, void *ret_data, size_t size)
{
    uint8_t *bytes = ret_data;
    while (size > 0) {
        ssize_t got = recv(fd, bytes, size, 0);
        if (got <= 0) {
            return false;
        }
        bytes += got;
        size -= (size_t)got;
    }
    return true;
}

/* The body of the next frame; -1: there is none, or it is larger than `capacity`. */
static inline ssize_t client_receive(int fd, void *ret_body, size_t capacity)
{
    uint8_t head[4];
    if (!client_read(fd, head, sizeof(head))) {
        return -1;
    }
    size_t size =
        (size_t)head[0] | (size_t)head[1] << 8 | (size_t)head[2] << 16 | (size_t)head[3] << 24;
    return size <= capacity && client_read(fd, ret_body, size) ? (ssize_t)size : -1;
}

/* Whether the server closes in order before anything else comes. */
static inline bool client_is_closed(int fd)
{
    uint8_t byte = 0;
    return recv(fd, &byte, 1, 0) == 0;
}

/* Whether the server's kernel has acknowledged all that was written. */
static inline bool client_is_received(int fd)
{
    int size = 0;
    return ioctl(fd, TIOCOUTQ, &size) == 0 && size == 0;
}

/* Closes with a reset. */
static inline void client_reset(int fd)
{
    struct linger linger = {1, 0};
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
    (void)close(fd);
}

#endif
