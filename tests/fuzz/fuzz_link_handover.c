/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes both ends of a handover (direct/handover.h): any frames, and ZeroMQ's events in any order. The connections are
 * socket pairs, so descriptors are really copied, closed and used again. TLS is null (link/null_tls.h).
 *
 * The node must write to no connection that the ROUTER still has, and must keep no copy of a descriptor. The input is a
 * script (link/script.h). */

/* Must reach: direct_offer trp_direct_on_handover trp_handover_accept trp_handover_answer trp_handover_on_drop
 * direct_on_offer trp_handover_begin handover_on_reply handover_copy handover_send_stop handover_finish
 * direct_on_deadline direct_read_opening lane_next_record tcp_gather */

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/assert.h"
#include "fuzz/link/node.h"
#include "fuzz/link/null_tls.h"
#include "fuzz/link/script.h"
#include "net/link/direct/direct.h"
#include "net/link/direct/lane.h"

#define CONNECTIONS_MAX 8u
#define BUSY_SIZE (1u << 20)

/* A step without A is about the ROUTER. Its lane counts the connections, from the newest backwards.
 * A step with A is about the DEALER of the handover for that lane. */
enum {
    STEP_CONNECT = SCRIPT_OWN, /* ZeroMQ has a new connection. B: the ROUTER does not report it. */
    STEP_RECEIVE,              /* ZeroMQ delivers the bytes as a frame. */
    /* ZeroMQ reports the end of the connection, and closes its descriptor. B: only just after the node has next read
     * the monitor. */
    STEP_DROP,
    STEP_WRITE, /* The far end writes the bytes in TLS records. A: without records. B: it shuts the connection down. */
    STEP_BUSY,  /* The node has sent so much on the lane that it asks for a handover. */
};

typedef struct connection {
    int fd; /* ZeroMQ's descriptor. A late frame still names it after it was closed. */
    int far_fd;
    mock_socket_t *router_monitor; /* NULL unless the ROUTER has the connection. */
} connection_t;

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static connection_t connections[CONNECTIONS_MAX];
static size_t connections_len;

/* Returns NULL if the input has made too many. */
static connection_t *connection_open(void)
{
    int fds[2];
    if (connections_len == CONNECTIONS_MAX) {
        return NULL;
    }
    TRP_ASSERT(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds) == 0);
    connections[connections_len] = (connection_t){.fd = fds[0], .far_fd = fds[1]};
    return &connections[connections_len++];
}

static connection_t *connection_of(const script_step_t *step)
{
    return step->lane < connections_len ? &connections[connections_len - 1 - step->lane] : NULL;
}

/* The far end sees the end of the stream only if all copies of the descriptor are closed. */
static void connection_close(const connection_t *connection)
{
    uint8_t bytes[4096];
    ssize_t size = 0;
    while ((size = read(connection->far_fd, bytes, sizeof(bytes))) > 0) {
    }
    TRP_ASSERT(size == 0 || errno == ECONNRESET);
    TRP_ASSERT(close(connection->far_fd) == 0);
}

static void drop_in_turn(const script_step_t *step, mock_socket_t *monitor, void (*drop)(void *context), void *context)
{
    if ((step->flags & SCRIPT_B) == 0) {
        drop(context);
        return;
    }
    monitor->on_drained = drop;
    monitor->context = context;
}

/* ---- the receiver ---------------------------------------------------------------------------- */

static void router_drop(void *context)
{
    connection_t *connection = context;
    uint8_t byte = 0;
    if (connection->router_monitor == NULL) {
        return;
    }
    TRP_ASSERT(read(connection->far_fd, &byte, 1) < 0 && errno == EAGAIN);
    mock_report(connection->router_monitor, ZMQ_EVENT_DISCONNECTED, connection->fd);
    TRP_ASSERT(close(connection->fd) == 0);
    connection->router_monitor = NULL;
}

static void router_take_step(trp_link_t *link, const script_step_t *step)
{
    connection_t *connection = step->kind == STEP_CONNECT ? connection_open() : connection_of(step);
    if (connection == NULL) {
        return;
    }
    if (step->kind == STEP_CONNECT) {
        connection->router_monitor = link->acceptor.monitor;
        if ((step->flags & SCRIPT_B) == 0) {
            mock_report(link->acceptor.monitor, ZMQ_EVENT_ACCEPTED, connection->fd);
        }
    } else if (step->kind == STEP_RECEIVE) {
        const uint8_t routing_id = (uint8_t)(connection - connections);
        null_tls_deliver_id(link->router, trp_view_make(&routing_id, 1), connection->fd);
        null_tls_deliver(link->router, step->bytes, false, connection->fd);
    } else {
        drop_in_turn(step, link->acceptor.monitor, router_drop, connection);
    }
}

/* ---- the sender ------------------------------------------------------------------------------ */

static void dealer_drop(void *context)
{
    const trp_socket_t *socket = context;
    mock_socket_t *dealer = socket->dealer;
    mock_report(socket->monitor, ZMQ_EVENT_DISCONNECTED, dealer->connection_fd);
    TRP_ASSERT(dealer->connection_fd < 0 || close(dealer->connection_fd) == 0);
    dealer->connection_fd = -1;
    dealer->is_cut = true;
}

static void dealer_take_step(const script_step_t *step)
{
    trp_direct_lane_t *lane = step->peer != NULL ? trp_direct_of(step->peer, step->lane)->out : NULL;
    mock_socket_t *dealer = lane != NULL ? lane->handover.socket.dealer : NULL;
    if (dealer == NULL || dealer->is_cut) {
        return;
    }
    mock_socket_t *monitor = lane->handover.socket.monitor;
    if (step->kind == STEP_CONNECT) {
        const connection_t *connection = dealer->connection_fd < 0 ? connection_open() : NULL;
        if (connection != NULL) {
            dealer->connection_fd = connection->fd;
            mock_report(monitor, ZMQ_EVENT_CONNECTED, connection->fd);
            mock_report(monitor, ZMQ_EVENT_HANDSHAKE_SUCCEEDED, 0);
        }
    } else if (step->kind == STEP_RECEIVE) {
        null_tls_deliver(dealer, step->bytes, false, dealer->connection_fd);
    } else {
        drop_in_turn(step, monitor, dealer_drop, &lane->handover.socket);
    }
}

/* ---- an input -------------------------------------------------------------------------------- */

static void far_end_take_step(const script_step_t *step)
{
    const connection_t *connection = connection_of(step);
    if (connection == NULL) {
        return;
    }
    if ((step->flags & SCRIPT_B) != 0) {
        (void)shutdown(connection->far_fd, SHUT_WR);
    } else if ((step->flags & SCRIPT_A) != 0) {
        (void)send(connection->far_fd, step->bytes.data, step->bytes.size, MSG_NOSIGNAL);
    } else {
        trp_buf_t records;
        trp_buf_init(&records, SIZE_MAX);
        null_tls_append_records(&records, step->bytes);
        (void)send(connection->far_fd, records.data, records.size, MSG_NOSIGNAL);
        trp_buf_fini(&records);
    }
}

static void take_step(trp_link_t *link, const script_step_t *step)
{
    if (step->kind == STEP_BUSY && step->peer != NULL && step->peer->session.is_up) {
        trp_direct_count(link, step->peer, step->lane, BUSY_SIZE);
    } else if (step->kind == STEP_WRITE) {
        far_end_take_step(step);
    } else if (step->kind <= STEP_DROP && (step->flags & SCRIPT_A) != 0) {
        dealer_take_step(step);
    } else if (step->kind <= STEP_DROP) {
        router_take_step(link, step);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static trp_link_t *link;
    if (link == NULL) {
        link = node_start(&(node_options_t){.has_keys = true, .is_direct = true});
    }
    script_run(link, trp_view_make(data, size), take_step);
    ((mock_socket_t *)link->acceptor.monitor)->on_drained = NULL;
    for (size_t i = 0; i < connections_len; i++) {
        router_drop(&connections[i]);
    }
    node_run(link);
    for (; connections_len > 0; connections_len--) {
        connection_close(&connections[connections_len - 1]);
    }
    return 0;
}
