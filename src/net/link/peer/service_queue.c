/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps, repeats and frees reliable messages of control services. */

#include "net/link/peer/service_queue.h"

#include "base/memory.h"
#include "net/link/socket/socket.h"

/* Beyond this, the oldest message is no longer kept. */
constexpr uint32_t SERVICE_QUEUE_LEN_MAX = 65536;

void trp_service_queue_add(trp_service_queue_t *queue, trp_service_out_t *out)
{
    if (queue->last - queue->released == SERVICE_QUEUE_LEN_MAX) {
        (void)trp_service_queue_release(queue, queue->released + 1);
    }

    queue->last++;
    out->sequence = queue->last << TRP_SERVICE_BITS | out->service;
    const trp_frame_header_t header = {.kind = TRP_FRAME_SERVICE, .lane = TRP_LANE_CONTROL, .sequence = out->sequence};
    trp_wire_put_frame(out->data, &header);

    trp_list_link_init(&out->link);
    trp_list_push_back(&queue->kept, &out->link);
}

uint64_t trp_service_queue_release(trp_service_queue_t *queue, uint64_t number)
{
    uint64_t size = 0;
    for (; queue->released < number; queue->released++) {
        trp_list_link_t *oldest = trp_list_pop_front(&queue->kept);
        TRP_ASSERT(oldest != nullptr);
        trp_service_out_t *out = TRP_CONTAINER_OF(oldest, trp_service_out_t, link);
        size += out->size - TRP_WIRE_FRAME_SIZE;
        trp_free(out);
    }

    return size;
}

void trp_service_queue_repeat(trp_peer_t *peer)
{
    TRP_LIST_FOREACH (link, &peer->services.kept) {
        const trp_service_out_t *out = TRP_CONTAINER_OF(link, trp_service_out_t, link);
        (void)trp_socket_send(&peer->session.conn->lanes[TRP_LANE_CONTROL], out->data, out->size);
    }
}
