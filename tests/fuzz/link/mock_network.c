/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* These definitions take the place of those in libzmq and in the C library. */

#include "fuzz/link/mock_network.h"

#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include <zmq.h>

#include "base/assert.h"
#include "base/copy.h"

typedef struct mock_part {
    trp_list_link_t link;
    zmq_msg_t message;
    bool has_more;
    int source_fd;
} mock_part_t;

static size_t sockets_len;
/* A message has no room for these, but the link asks only about the part that it has received last. */
static bool last_has_more;
static int last_source_fd;
static void (*send_watcher)(mock_socket_t *socket, trp_view_t bytes, bool has_more);

void mock_deliver(mock_socket_t *socket, trp_view_t bytes, bool has_more, int source_fd)
{
    mock_part_t *part = malloc(sizeof(*part));
    TRP_ASSERT(part != NULL);
    *part = (mock_part_t){.has_more = has_more, .source_fd = source_fd};
    TRP_ASSERT(zmq_msg_init_size(&part->message, bytes.size) == 0);
    trp_copy(zmq_msg_data(&part->message), bytes.data, bytes.size);
    trp_list_push_back(&socket->parts, &part->link);
    if (!socket->is_signalled) {
        socket->is_signalled = true;
        TRP_ASSERT(eventfd_write(socket->signal_fd, 1) == 0);
    }
}

void mock_report(mock_socket_t *monitor, uint16_t event, int value)
{
    uint8_t bytes[sizeof(event) + sizeof(value)];
    memcpy(bytes, &event, sizeof(event));
    memcpy(bytes + sizeof(event), &value, sizeof(value));
    mock_deliver(monitor, trp_view_make(bytes, sizeof(bytes)), true, -1);
    mock_deliver(monitor, trp_view_from_string("endpoint"), false, -1);
}

static void mock_drain(mock_socket_t *socket)
{
    eventfd_t count = 0;
    TRP_ASSERT(!socket->is_signalled || eventfd_read(socket->signal_fd, &count) == 0);
    socket->is_signalled = false;
    void (*on_drained)(void *context) = socket->on_drained;
    socket->on_drained = NULL;
    if (on_drained != NULL) {
        on_drained(socket->context);
    }
}

void mock_watch_sends(void (*on_send)(mock_socket_t *socket, trp_view_t bytes, bool has_more))
{
    send_watcher = on_send;
}

size_t mock_count_sockets(void)
{
    return sockets_len;
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name) */

int getaddrinfo(const char *host TRP_UNUSED, const char *service TRP_UNUSED, const struct addrinfo *hints TRP_UNUSED,
                struct addrinfo **ret_info TRP_UNUSED)
{
    return EAI_NONAME;
}

/* ---- sockets --------------------------------------------------------------------------------- */

void *zmq_socket(void *context TRP_UNUSED, int type)
{
    mock_socket_t *socket = malloc(sizeof(*socket));
    TRP_ASSERT(socket != NULL);
    *socket =
        (mock_socket_t){.signal_fd = eventfd(0, EFD_CLOEXEC), .connection_fd = -1, .is_router = type == ZMQ_ROUTER};
    TRP_ASSERT(socket->signal_fd >= 0);
    trp_list_init(&socket->parts);
    sockets_len++;
    return socket;
}

int zmq_close(void *handle)
{
    mock_socket_t *socket = handle;
    TRP_LIST_FOREACH_SAFE (at, &socket->parts) {
        mock_part_t *part = TRP_CONTAINER_OF(at, mock_part_t, link);
        (void)zmq_msg_close(&part->message);
        free(part);
    }
    if (socket->connection_fd >= 0) {
        TRP_ASSERT(close(socket->connection_fd) == 0);
    }
    TRP_ASSERT(close(socket->signal_fd) == 0);
    free(socket);
    sockets_len--;
    return 0;
}

int zmq_getsockopt(void *handle, int option, void *value, size_t *size TRP_UNUSED)
{
    const mock_socket_t *socket = handle;
    *(int *)value = option == ZMQ_FD ? socket->signal_fd : 0;
    return 0;
}

int zmq_setsockopt(void *handle, int option, const void *value TRP_UNUSED, size_t size TRP_UNUSED)
{
    mock_socket_t *socket = handle;
    if (option == ZMQ_PLAIN_SERVER || option == ZMQ_PLAIN_USERNAME) {
        socket->has_keys = true;
    }
    return 0;
}

int zmq_socket_monitor(void *handle TRP_UNUSED, const char *name TRP_UNUSED, int events TRP_UNUSED)
{
    return 0;
}

int zmq_bind(void *handle TRP_UNUSED, const char *endpoint TRP_UNUSED)
{
    return 0;
}

int zmq_connect(void *handle TRP_UNUSED, const char *endpoint TRP_UNUSED)
{
    return 0;
}

/* ---- messages -------------------------------------------------------------------------------- */

int zmq_send(void *handle, const void *data, size_t size, int flags)
{
    mock_socket_t *socket = handle;
    const volatile uint8_t *bytes = data;
    if (socket->is_cut) {
        errno = EAGAIN;
        return -1;
    }
    if (size > 0) { /* A sanitizer then notices bytes that were freed, or are too few. */
        (void)(bytes[0] + bytes[size - 1]);
    }
    if (send_watcher != NULL) {
        send_watcher(socket, trp_view_make(data, size), (flags & ZMQ_SNDMORE) != 0);
    }
    return (int)size;
}

int zmq_msg_send(zmq_msg_t *message, void *handle, int flags)
{
    const int size = zmq_send(handle, zmq_msg_data(message), zmq_msg_size(message), flags);
    if (size >= 0) {
        (void)zmq_msg_close(message);
        (void)zmq_msg_init(message);
    }
    return size;
}

int zmq_msg_recv(zmq_msg_t *message, void *handle, int flags TRP_UNUSED)
{
    mock_socket_t *socket = handle;
    trp_list_link_t *at = trp_list_pop_front(&socket->parts);
    if (at == NULL) {
        mock_drain(socket);
        errno = EAGAIN;
        return -1;
    }
    mock_part_t *part = TRP_CONTAINER_OF(at, mock_part_t, link);
    last_has_more = part->has_more;
    last_source_fd = part->source_fd;
    (void)zmq_msg_move(message, &part->message);
    free(part);
    return (int)zmq_msg_size(message);
}

int zmq_msg_more(const zmq_msg_t *message TRP_UNUSED)
{
    return last_has_more;
}

int zmq_msg_get(const zmq_msg_t *message TRP_UNUSED, int property)
{
    TRP_ASSERT(property == ZMQ_SRCFD);
    return last_source_fd;
}

const char *zmq_msg_gets(const zmq_msg_t *message TRP_UNUSED, const char *property)
{
    TRP_ASSERT(strcmp(property, "User-Id") == 0);
    return MOCK_KEY;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
