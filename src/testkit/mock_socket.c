/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages, and how they reach a socket. */

#include "testkit/mock_socket.h"

#include <string.h>

#include "base/memory.h"

trp_mock_bytes_t *trp_mock_bytes_create(const void *data, size_t size)
{
    trp_mock_bytes_t *bytes = trp_alloc(sizeof(*bytes) + size);
    if (bytes == nullptr) {
        trp_world_abort("out of memory");
    }

    bytes->refs = 1;
    bytes->size = size;
    if (data != nullptr) {
        memcpy(bytes->data, data, size);
    }
    return bytes;
}

void trp_mock_bytes_unref(trp_mock_bytes_t *bytes)
{
    if (bytes == nullptr) {
        return;
    }

    bytes->refs--;
    if (bytes->refs == 0) {
        trp_free(bytes);
    }
}

trp_mock_packet_t *trp_mock_packet_create(trp_mock_packet_kind_t kind, trp_mock_part_t part)
{
    trp_mock_packet_t *packet = trp_alloc(sizeof(*packet));
    if (packet == nullptr) {
        trp_world_abort("out of memory");
    }
    *packet = (trp_mock_packet_t){.kind = kind, .part = part};
    return packet;
}

void trp_mock_packet_destroy(trp_mock_packet_t *packet)
{
    trp_mock_bytes_unref(packet->part.bytes);
    trp_free(packet);
}

void trp_mock_packets_clear(trp_list_t *packets)
{
    TRP_LIST_FOREACH_SAFE (at, packets) {
        trp_mock_packet_destroy(TRP_CONTAINER_OF(at, trp_mock_packet_t, link));
    }
    trp_list_init(packets);
}

void trp_mock_socket_receive(trp_mock_socket_t *socket, trp_mock_part_t part)
{
    trp_list_push_back(&socket->inbox, &trp_mock_packet_create(TRP_MOCK_DATA, part)->link);
    if (!socket->is_signalled || socket->is_stream) {
        socket->is_signalled = true;
        trp_descriptor_signal(socket->signal, 1);
    }
}

void trp_mock_socket_report(trp_mock_socket_t *socket, uint16_t event, int value)
{
    if (socket->monitor == nullptr || (socket->events & event) == 0) {
        return;
    }

    trp_mock_bytes_t *bytes = trp_mock_bytes_create(nullptr, sizeof(event) + sizeof(value));
    memcpy(bytes->data, &event, sizeof(event));
    memcpy(bytes->data + sizeof(event), &value, sizeof(value));

    trp_mock_socket_receive(socket->monitor, (trp_mock_part_t){.bytes = bytes, .has_more = true});
    trp_mock_socket_receive(socket->monitor, (trp_mock_part_t){}); /* The endpoint. */
}

trp_mock_socket_t *trp_mock_stream_create(trp_descriptor_t *descriptor, trp_process_t *process)
{
    trp_mock_socket_t *socket = trp_world_alloc(sizeof(*socket));
    socket->is_stream = true;
    socket->signal = descriptor;
    socket->context = trp_world_alloc(sizeof(*socket->context));
    socket->context->process = process;
    trp_list_init(&socket->context->sockets);
    trp_list_init(&socket->inbox);
    trp_list_init(&socket->accepted);

    descriptor->kind = TRP_DESCRIPTOR_STREAM;
    descriptor->owner = socket;
    return socket;
}
