/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stand-in for a server of WebSocket: a blocking socket, on which a case says what it likes.
 * Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_GATEWAY_STAND_IN_H
#define TROUPE_TESTS_GATEWAY_STAND_IN_H

#include <stdio.h>

#include <openssl/evp.h>
#include <openssl/sha.h>

#include "lobby.h"

#define STAND_IN_UPGRADE "Upgrade: websocket\r\nConnection: Upgrade\r\n"
#define STAND_IN_WELCOME "HTTP/1.1 101 Switching Protocols\r\n" STAND_IN_UPGRADE

/* First bytes of frames. */
enum {
    WIRE_TEXT = 0x81,
    WIRE_BINARY = 0x82,
    WIRE_CLOSE = 0x88,
    WIRE_PING = 0x89,
    WIRE_PONG = 0x8a,
    WIRE_DEFLATED = 0x40
};

typedef struct stand_in {
    int door;
    int fd; /* Of the latest client; -1: none. */
    char address[32];
    char request[1024];
    char proof[32];
    uint32_t mask; /* Of the frame that was read last, as are size and body. */
    size_t size;
    char body[UINT16_MAX + 1];
} stand_in_t;

/* Connections inherit its patience. */
static inline void stand_in_open(stand_in_t *server)
{
    struct sockaddr_in place = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const struct timeval patience = {LOBBY_PATIENCE_S, 0};
    socklen_t size = sizeof(place);
    server->fd = -1;
    server->door = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    (void)setsockopt(server->door, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    (void)setsockopt(server->door, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    REQUIRE(bind(server->door, (struct sockaddr *)&place, size) == 0 &&
            listen(server->door, 8) == 0);
    REQUIRE(getsockname(server->door, (struct sockaddr *)&place, &size) == 0);
    (void)snprintf(server->address, sizeof(server->address), "127.0.0.1:%u", ntohs(place.sin_port));
}

static inline void stand_in_hang_up(stand_in_t *server)
{
    if (server->fd >= 0) {
        (void)close(server->fd);
        server->fd = -1;
    }
}

static inline void stand_in_close(stand_in_t *server)
{
    stand_in_hang_up(server);
    (void)close(server->door);
}

/* Hangs up, and reads the request of the next client. */
static inline void stand_in_accept(stand_in_t *server)
{
    static const char name[] = "Sec-WebSocket-Key: ";
    char salted[64];
    uint8_t digest[SHA_DIGEST_LENGTH];
    stand_in_hang_up(server);
    server->fd = accept4(server->door, NULL, NULL, SOCK_CLOEXEC);
    memset(server->request, 0, sizeof(server->request));
    for (size_t i = 0; strstr(server->request, "\r\n\r\n") == NULL; i++) {
        REQUIRE(i + 1 < sizeof(server->request) && client_read(server->fd, &server->request[i], 1));
    }
    const char *key = strstr(server->request, name);
    (void)snprintf(salted, sizeof(salted), "%.24s258EAFA5-E914-47DA-95CA-C5AB0DC85B11",
                   key != NULL ? key + strlen(name) : "");
    (void)EVP_EncodeBlock((uint8_t *)server->proof, SHA1((uint8_t *)salted, strlen(salted), digest),
                          sizeof(digest));
}

/* These lines, the proof, and in the same write what is `behind` the head. */
static inline void stand_in_answer(const stand_in_t *server, const char *lines, const char *behind)
{
    char answer[1024];
    int size = snprintf(answer, sizeof(answer), "%sSec-WebSocket-Accept: %s\r\n\r\n%s", lines,
                        server->proof, behind);
    REQUIRE((size_t)size < sizeof(answer) && client_write(server->fd, answer, (size_t)size));
}

static inline void stand_in_welcome(stand_in_t *server)
{
    stand_in_accept(server);
    stand_in_answer(server, STAND_IN_WELCOME, "");
}

static inline void stand_in_send(const stand_in_t *server, uint8_t first, const void *body,
                                 size_t size)
{
    const uint8_t head[] = {first, (uint8_t)(size < 126 ? size : 126), (uint8_t)(size >> 8),
                            (uint8_t)size};
    CHECK(client_write(server->fd, head, size < 126 ? 2 : 4) &&
          client_write(server->fd, body, size));
}

/* The next frame, which must be masked. Returns its first byte. */
static inline uint8_t stand_in_read(stand_in_t *server)
{
    uint8_t head[4] = {0};
    REQUIRE(client_read(server->fd, head, 2) && head[1] >= 0x80 && head[1] < 0xff);
    server->size = head[1] & 0x7fu;
    if (server->size == 126) {
        REQUIRE(client_read(server->fd, head + 2, 2));
        server->size = (size_t)head[2] << 8 | head[3];
    }
    REQUIRE(client_read(server->fd, &server->mask, 4) &&
            client_read(server->fd, server->body, server->size));
    for (size_t i = 0; i < server->size; i++) {
        server->body[i] ^= ((const char *)&server->mask)[i % 4];
    }
    server->body[server->size] = '\0';
    return head[0];
}

/* The code of the next frame; 0: that is no close frame. */
static inline unsigned stand_in_read_close(stand_in_t *server)
{
    bool has_code = stand_in_read(server) == WIRE_CLOSE && server->size >= 2;
    return has_code ? (uint8_t)server->body[0] * 256u + (uint8_t)server->body[1] : 0;
}

#endif
