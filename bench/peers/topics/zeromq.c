/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Raw ZeroMQ as a transport: PUB and SUB with one zmq_send for each message. A publisher blocks at the high-water mark
 * instead of dropping. Each stream has its own sockets, and so its own connection.
 *
 *     round-trip   stream 0 has two DEALERs: the subscriber sends each message back, and the publisher waits for it
 *     short-queue  the high-water mark is 32, because 1,000 large messages would queue a gigabyte
 *     encrypted    CURVE */

#include <stdio.h>

#include <zmq.h>

#include "harness.h"
#include "peers/zeromq_socket.h"

#define TRANSPORT_SHORT_QUEUE_LEN 32

static void *transport_sockets[PEER_STREAMS];

static void *transport_receive(void *socket)
{
    const bool has_requests = socket == transport_sockets[0] && peer_stream_has_requests(0);
    zmq_msg_t message;
    (void)zmq_msg_init(&message);
    while (zmq_msg_recv(&message, socket, 0) >= 0) {
        if (has_requests) {
            (void)zmq_msg_send(&message, socket, 0);
        } else {
            peer_sink_take(zmq_msg_data(&message), zmq_msg_size(&message));
        }
    }
    return NULL;
}

void peer_transport_open(const peer_setup_t *setup)
{
    void *context = zmq_ctx_new();
    const int yes = 1;
    const int kind = setup->is_publisher ? ZMQ_PUB : ZMQ_SUB;
    for (uint32_t i = 0; i < PEER_STREAMS; i++) {
        const bool has_requests = peer_stream_has_requests(i);
        char address[PEER_NAME_SIZE];
        void *socket = zmq_socket(context, has_requests ? ZMQ_DEALER : kind);
        (void)snprintf(address, sizeof(address), "tcp://127.0.0.1:%u", setup->ports[i]);
        transport_sockets[i] = socket;
        if (peer_has_flag("encrypted")) {
            transport_set_keys(socket, !setup->is_publisher);
        }
        if (peer_has_flag("short-queue")) {
            transport_set(socket, ZMQ_SNDHWM, TRANSPORT_SHORT_QUEUE_LEN);
        }
        if (setup->is_publisher) {
            peer_require(
                (has_requests || zmq_setsockopt(socket, ZMQ_XPUB_NODROP, &yes, sizeof(yes)) == 0) &&
                    zmq_connect(socket, address) == 0,
                "connecting");
        } else {
            peer_require((has_requests || zmq_setsockopt(socket, ZMQ_SUBSCRIBE, "", 0) == 0) &&
                             zmq_bind(socket, address) == 0,
                         "binding");
            peer_thread_start(transport_receive, socket);
        }
    }
}

bool peer_transport_publish(peer_source_t *source)
{
    void *socket = transport_sockets[source->head.stream];
    peer_head_t reply;
    if (zmq_send(socket, source->body, source->head.size, 0) < 0) {
        return false;
    }
    if (peer_stream_has_requests(source->head.stream) &&
        zmq_recv(socket, &reply, sizeof(reply), 0) == sizeof(reply)) {
        peer_sink_take(&reply, sizeof(reply));
    }
    return true;
}

bool peer_transport_flood(peer_source_t *source)
{
    (void)source;
    return false;
}
