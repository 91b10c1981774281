/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Raw ZeroMQ as a transport of the mix. Each source has a PUB socket, which blocks instead of dropping. The topic, the
 * headers and the body are one frame. Requests go between two DEALERs, and have only a body.
 *
 * Each stream has its own sockets, and so its own connection. Its frames have only a body. */

#include <string.h>

#include <zmq.h>

#include "mix.h"

#define TRANSPORT_SHORT_QUEUE_LEN 32 /* 1,000 large messages would queue a gigabyte. */

static void *transport_sockets[MIX_CLIENTS_MAX];
static char transport_names[MIX_TOPICS_MAX][MIX_NAME_SIZE];
static size_t transport_prefix_size;

static void transport_check(int result)
{
    if (result < 0) {
        peer_require(false, zmq_strerror(zmq_errno()));
    }
}

static void transport_set(void *socket, int option, int value)
{
    transport_check(zmq_setsockopt(socket, option, &value, sizeof(value)));
}

static void transport_set_keys(void *socket, bool is_server)
{
    const size_t size = sizeof(PEER_SECRET_KEY);
    transport_check(zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, PEER_SECRET_KEY, size));
    if (is_server) {
        transport_set(socket, ZMQ_CURVE_SERVER, 1);
    } else {
        transport_check(zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, PEER_PUBLIC_KEY, size));
        transport_check(zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, PEER_PUBLIC_KEY, size));
    }
}

static bool transport_has_requests(uint32_t socket)
{
    return mix_options.requests != 0 || mix_stream_has_requests(socket);
}

static void transport_attach(int (*attach)(void *, const char *), void *socket, uint32_t process)
{
    char address[MIX_ADDRESS_SIZE];
    (void)snprintf(address, sizeof(address), "tcp://127.0.0.1:%u", mix_options.ports[process]);
    if (mix_options.keys != 0) {
        transport_set_keys(socket, attach == zmq_bind);
    }
    if (mix_options.short_queue != 0) {
        transport_set(socket, ZMQ_SNDHWM, TRANSPORT_SHORT_QUEUE_LEN);
    }
    transport_check(attach(socket, address));
}

static void *transport_open(void)
{
    transport_prefix_size = MIX_HAS_STREAMS ? 0 : MIX_NAME_SIZE + mix_options.headers * strlen(MIX_HEADERS);
    for (uint32_t i = 0; i < mix_options.topics; i++) {
        mix_topic_name(i, '.', transport_names[i]);
    }
    return zmq_ctx_new();
}

static void *transport_receive(void *socket)
{
    const bool has_requests = socket == transport_sockets[0] && transport_has_requests(0);
    zmq_msg_t frame;
    (void)zmq_msg_init(&frame);
    while (zmq_msg_recv(&frame, socket, 0) >= 0) {
        if (has_requests) {
            transport_check(zmq_msg_send(&frame, socket, 0));
        } else {
            mix_sink_take(0, (const char *)zmq_msg_data(&frame) + transport_prefix_size,
                          zmq_msg_size(&frame) - transport_prefix_size);
        }
    }
    return NULL;
}

static void stream_subscribe(void)
{
    void *context = transport_open();
    for (uint32_t i = 0; i < MIX_STREAMS; i++) {
        transport_sockets[i] = zmq_socket(context, transport_has_requests(i) ? ZMQ_DEALER : ZMQ_SUB);
        if (!transport_has_requests(i)) {
            transport_check(zmq_setsockopt(transport_sockets[i], ZMQ_SUBSCRIBE, "", 0));
        }
        transport_attach(zmq_bind, transport_sockets[i], i);
        peer_thread_start(transport_receive, transport_sockets[i]);
    }
}

void mix_transport_subscribe(uint32_t process)
{
    if (MIX_HAS_STREAMS) {
        stream_subscribe();
        return;
    }
    void *socket = zmq_socket(transport_open(), mix_options.requests != 0 ? ZMQ_DEALER : ZMQ_SUB);
    transport_set(socket, ZMQ_SNDHWM, 0); /* Subscriptions beyond the mark would be dropped. */
    for (uint32_t i = 0; mix_options.requests == 0 && i < mix_options.topics; i++) {
        if (mix_topic_is_for(i, process)) {
            transport_check(zmq_setsockopt(socket, ZMQ_SUBSCRIBE, transport_names[i], MIX_NAME_SIZE));
        }
    }
    transport_sockets[0] = socket;
    transport_attach(zmq_bind, socket, process);
    peer_thread_start(transport_receive, socket);
}

void mix_transport_connect(void)
{
    void *context = transport_open();
    for (uint32_t i = 0; i < mix_options.publishers; i++) {
        void *socket = zmq_socket(context, transport_has_requests(i) ? ZMQ_DEALER : ZMQ_PUB);
        if (!transport_has_requests(i)) {
            transport_set(socket, ZMQ_XPUB_NODROP, 1);
        }
        for (uint32_t process = 0; process < mix_options.processes; process++) {
            transport_attach(zmq_connect, socket, MIX_HAS_STREAMS ? i : process);
        }
        transport_sockets[i] = socket;
    }
}

static void stream_publish(const mix_head_t *message)
{
    void *socket = transport_sockets[message->source];
    transport_check(zmq_send(socket, message, message->size, 0));
    if (mix_stream_has_requests(message->source)) {
        uint8_t reply[MIX_SMALL_SIZE];
        const int size = zmq_recv(socket, reply, sizeof(reply), 0);
        peer_require(size >= 0 && (size_t)size <= sizeof(reply), "receiving a reply");
        mix_sink_take(0, reply, (size_t)size);
    }
}

void mix_transport_publish(const mix_head_t *message)
{
    zmq_msg_t frame;
    if (MIX_HAS_STREAMS) {
        stream_publish(message);
        return;
    }
    transport_check(zmq_msg_init_size(&frame, transport_prefix_size + message->size));
    uint8_t *bytes = zmq_msg_data(&frame);
    memcpy(bytes, transport_names[message->topic], MIX_NAME_SIZE);
    memcpy(bytes + MIX_NAME_SIZE, MIX_HEADERS, transport_prefix_size - MIX_NAME_SIZE);
    memcpy(bytes + transport_prefix_size, message, message->size);
    transport_check(zmq_msg_send(&frame, transport_sockets[message->source], 0));
}

static void client_request(void *socket)
{
    const mix_head_t *request = mix_source_next(0);
    if (request != NULL) {
        transport_check(zmq_send(socket, request, request->size, 0));
    }
}

static void *client_run(void *socket)
{
    zmq_msg_t reply;
    (void)zmq_msg_init(&reply);
    for (uint32_t i = 0; i < mix_options.requests; i++) {
        client_request(socket);
    }
    while (zmq_msg_recv(&reply, socket, 0) >= 0) {
        mix_sink_take(0, zmq_msg_data(&reply), zmq_msg_size(&reply));
        client_request(socket);
    }
    return NULL;
}

bool mix_transport_start(uint32_t source)
{
    if (mix_options.requests != 0) {
        peer_thread_start(client_run, transport_sockets[source]);
    }
    return mix_options.requests != 0;
}

void mix_transport_clean_up(void)
{
}
