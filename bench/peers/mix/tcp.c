/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A bare TCP stream as a transport of streams, to show what the machine can do: one blocking connection for each,
 * without topics or queues. A message is its own frame, since its head has its size. A flood is written 128 KiB at a
 * time. */

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "mix.h"

#define TRANSPORT_WRITE_SIZE (128u << 10)
#define TRANSPORT_READ_SIZE (256u << 10)

typedef struct transport_stream {
    int fd;
    uint8_t buffer[MIX_BODY_SIZE_MAX + TRANSPORT_READ_SIZE];
} transport_stream_t;

static transport_stream_t transport_streams[MIX_STREAMS];

/* Hands the whole messages among `size` bytes to the sink, and returns how many bytes they have. */
static size_t transport_take(const uint8_t *bytes, size_t size)
{
    size_t taken = 0;
    mix_head_t head;
    while (size - taken >= sizeof(head)) {
        memcpy(&head, bytes + taken, sizeof(head));
        peer_require(head.size <= MIX_BODY_SIZE_MAX, "a message is too long");
        if (size - taken < head.size) {
            break;
        }
        mix_sink_take(0, bytes + taken, head.size);
        taken += head.size;
    }
    return taken;
}

static void *transport_receive(void *argument)
{
    transport_stream_t *stream = argument;
    const int fd = accept(stream->fd, NULL, NULL);
    size_t size = 0;
    ssize_t more;
    while ((more = read(fd, stream->buffer + size, TRANSPORT_READ_SIZE)) > 0) {
        size += (size_t)more;
        const size_t taken = transport_take(stream->buffer, size);
        if (taken > 0) {
            size -= taken;
            memmove(stream->buffer, stream->buffer + taken, size);
        }
    }
    return NULL;
}

static void transport_open(bool is_publisher)
{
    const int yes = 1;
    for (size_t i = 0; i < MIX_STREAMS; i++) {
        const struct sockaddr_in address = {.sin_family = AF_INET,
                                            .sin_port = htons((uint16_t)mix_options.ports[i]),
                                            .sin_addr = {htonl(INADDR_LOOPBACK)}};
        const struct sockaddr *name = (const struct sockaddr *)&address;
        const int fd = socket(AF_INET, SOCK_STREAM, 0);
        transport_streams[i].fd = fd;
        peer_require(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes)) == 0, "a socket");
        if (is_publisher) {
            peer_require(connect(fd, name, sizeof(address)) == 0, "connecting");
        } else {
            peer_require(bind(fd, name, sizeof(address)) == 0 && listen(fd, 1) == 0, "listening");
            peer_thread_start(transport_receive, &transport_streams[i]);
        }
    }
}

void mix_transport_subscribe(uint32_t process)
{
    (void)process;
    transport_open(false);
}

void mix_transport_connect(void)
{
    transport_open(true);
}

/* A blocking write is whole unless the connection has ended, since no signal has a handler. */
static void transport_write(const transport_stream_t *stream, const void *bytes, size_t size)
{
    peer_require(write(stream->fd, bytes, size) == (ssize_t)size, "writing");
}

void mix_transport_publish(const mix_head_t *message)
{
    transport_write(&transport_streams[message->source], message, message->size);
}

static void *transport_flood(void *argument)
{
    transport_stream_t *stream = argument;
    const uint32_t source = (uint32_t)(stream - transport_streams);
    size_t size = 0;
    for (const mix_head_t *message; (message = mix_source_next(source)) != NULL;) {
        memcpy(stream->buffer + size, message, message->size);
        size += message->size;
        if (size >= TRANSPORT_WRITE_SIZE) {
            transport_write(stream, stream->buffer, size);
            size = 0;
        }
    }
    transport_write(stream, stream->buffer, size);
    return NULL;
}

bool mix_transport_start(uint32_t source)
{
    const uint32_t size = source == 0 ? mix_options.size : mix_options.other_size;
    if (mix_source_is_paced(source) || size >= TRANSPORT_WRITE_SIZE) {
        return false;
    }
    peer_thread_start(transport_flood, &transport_streams[source]);
    return true;
}

void mix_transport_clean_up(void)
{
}
