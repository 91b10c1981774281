/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A bare TCP stream as a transport, to show what the machine can do: one blocking connection for each stream, without
 * topics or queues. A message is its own frame, since its head has its size. A flood is written 128 KiB at a time. */

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "harness.h"

#define TRANSPORT_WRITE_SIZE (128u << 10)
#define TRANSPORT_READ_SIZE (256u << 10)

typedef struct transport_stream {
    int fd;
    peer_source_t *flood;
    uint8_t buffer[PEER_BODY_SIZE_MAX + TRANSPORT_READ_SIZE];
} transport_stream_t;

static transport_stream_t transport_streams[PEER_STREAMS];

/* Hands the whole messages among `size` bytes to the sink, and returns how many bytes they have. */
static size_t transport_take(const uint8_t *bytes, size_t size)
{
    size_t taken = 0;
    peer_head_t head;
    while (size - taken >= sizeof(head)) {
        memcpy(&head, bytes + taken, sizeof(head));
        peer_require(head.size <= PEER_BODY_SIZE_MAX, "a message is too long");
        if (size - taken < head.size) {
            break;
        }
        peer_sink_take(bytes + taken, head.size);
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

void peer_transport_open(const peer_setup_t *setup)
{
    const int yes = 1;
    for (size_t i = 0; i < PEER_STREAMS; i++) {
        const struct sockaddr_in address = {.sin_family = AF_INET,
                                            .sin_port = htons(setup->ports[i]),
                                            .sin_addr = {htonl(INADDR_LOOPBACK)}};
        const struct sockaddr *name = (const struct sockaddr *)&address;
        const int fd = socket(AF_INET, SOCK_STREAM, 0);
        transport_streams[i].fd = fd;
        peer_require(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes)) == 0, "a socket");
        if (setup->is_publisher) {
            peer_require(connect(fd, name, sizeof(address)) == 0, "connecting");
        } else {
            peer_require(bind(fd, name, sizeof(address)) == 0 && listen(fd, 1) == 0, "listening");
            peer_thread_start(transport_receive, &transport_streams[i]);
        }
    }
}

/* A blocking write is whole unless the connection has ended, since no signal has a handler. */
static bool transport_write(const transport_stream_t *stream, const uint8_t *bytes, size_t size)
{
    return write(stream->fd, bytes, size) == (ssize_t)size;
}

bool peer_transport_publish(peer_source_t *source)
{
    return transport_write(&transport_streams[source->head.stream], source->body,
                           source->head.size);
}

static void *transport_flood(void *argument)
{
    transport_stream_t *stream = argument;
    peer_source_t *source = stream->flood;
    size_t size = 0;
    while (peer_source_next(source)) {
        memcpy(stream->buffer + size, source->body, source->head.size);
        size += source->head.size;
        if (size >= TRANSPORT_WRITE_SIZE) {
            peer_require(transport_write(stream, stream->buffer, size), "writing");
            size = 0;
        }
        peer_source_count(source, true);
    }
    peer_require(transport_write(stream, stream->buffer, size), "writing");
    return NULL;
}

bool peer_transport_flood(peer_source_t *source)
{
    transport_stream_t *stream = &transport_streams[source->head.stream];
    if (source->head.size >= TRANSPORT_WRITE_SIZE) {
        return false;
    }
    stream->flood = source;
    peer_thread_start(transport_flood, stream);
    return true;
}
