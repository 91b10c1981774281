/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Raw ZeroMQ as a transport: PUB and SUB with one zmq_send for each message. A publisher blocks at the high-water mark
 * instead of dropping. Each stream has its own sockets, and so its own connection.
 *
 *     round-trip   two DEALERs: the subscriber sends each message back, and the publisher waits for it */

#include <stdio.h>

#include <zmq.h>

#include "harness.h"

static void *transport_sockets[PEER_STREAMS];
static bool transport_is_round_trip;

static void *transport_receive(void *socket)
{
    zmq_msg_t message;
    (void)zmq_msg_init(&message);
    while (zmq_msg_recv(&message, socket, 0) >= 0) {
        if (transport_is_round_trip) {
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
    transport_is_round_trip = peer_has_flag("round-trip");
    for (size_t i = 0; i < PEER_STREAMS; i++) {
        char address[PEER_NAME_SIZE];
        void *socket = zmq_socket(context, transport_is_round_trip ? ZMQ_DEALER : kind);
        (void)snprintf(address, sizeof(address), "tcp://127.0.0.1:%u", setup->ports[i]);
        transport_sockets[i] = socket;
        if (setup->is_publisher) {
            peer_require((transport_is_round_trip ||
                          zmq_setsockopt(socket, ZMQ_XPUB_NODROP, &yes, sizeof(yes)) == 0) &&
                             zmq_connect(socket, address) == 0,
                         "connecting");
        } else {
            peer_require(
                (transport_is_round_trip || zmq_setsockopt(socket, ZMQ_SUBSCRIBE, "", 0) == 0) &&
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
    if (transport_is_round_trip && zmq_recv(socket, &reply, sizeof(reply), 0) == sizeof(reply)) {
        peer_sink_take(&reply, sizeof(reply));
    }
    return true;
}

bool peer_transport_flood(peer_source_t *source)
{
    (void)source;
    return false;
}
