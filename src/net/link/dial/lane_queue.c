/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The order and the pace in which data lanes open. */

#include "net/link/dial/lane_queue.h"

#include "base/clock.h"

/* Even an overloaded host runs a thread on time now and then. */
constexpr uint32_t LANE_QUEUE_CALM_TICKS = 16;

void trp_lane_queue_init(trp_lane_queue_t *queue)
{
    *queue = (trp_lane_queue_t){.width = 1};
    trp_list_init(&queue->waiting);
    trp_list_init(&queue->opening);
}

void trp_lane_queue_add(trp_lane_queue_t *queue, trp_socket_t *socket)
{
    if (trp_list_is_empty(&queue->waiting) && trp_list_is_empty(&queue->opening)) {
        trp_lane_queue_init(queue);
    }
    if (!trp_list_is_linked(&socket->queued)) {
        trp_list_push_back(&queue->waiting, &socket->queued);
    }
}

/* The order is random, or all nodes would choose the same peer. Those that have missed a ping go last. */
static trp_socket_t *lane_queue_choose(trp_lane_queue_t *queue, trp_random_t *random)
{
    trp_socket_t *next = nullptr;
    uint64_t best = 0;
    TRP_LIST_FOREACH (at, &queue->waiting) {
        trp_socket_t *socket = TRP_CONTAINER_OF(at, trp_socket_t, queued);
        const bool is_heard =
            socket->conn->peer->silence.lanes[TRP_LANE_CONTROL].silent_ns <= trp_clock_from_ms(TRP_LINK_PING_MS);
        const uint64_t rank = (uint64_t)is_heard << 32 | (uint32_t)trp_random_next(random);
        if (rank >= best) {
            next = socket;
            best = rank;
        }
    }

    return next;
}

/* A lane that is blocked stops counting, because the width does not grow on an overloaded host. */
static bool lane_queue_is_full(trp_lane_queue_t *queue, uint64_t now)
{
    uint32_t len = 0;
    TRP_LIST_FOREACH (at, &queue->opening) {
        const trp_socket_t *socket = TRP_CONTAINER_OF(at, trp_socket_t, queued);
        if (now - socket->begun_ns < trp_clock_from_ms(TRP_LINK_SILENT_MS)) {
            len++;
        }
    }

    return len >= queue->width;
}

trp_socket_t *trp_lane_queue_next(trp_lane_queue_t *queue, trp_random_t *random, uint64_t now, bool is_paced)
{
    if (is_paced && lane_queue_is_full(queue, now)) {
        return nullptr;
    }

    trp_socket_t *socket = lane_queue_choose(queue, random);
    if (socket != nullptr) {
        socket->begun_ns = now;
        trp_list_unlink(&socket->queued);
        trp_list_push_back(&queue->opening, &socket->queued);
    }
    return socket;
}

void trp_lane_queue_tick(trp_lane_queue_t *queue, bool is_late)
{
    if (is_late) {
        queue->width = 1;
        queue->ticks_to_grow = LANE_QUEUE_CALM_TICKS;
    } else if (queue->ticks_to_grow > 0) {
        queue->ticks_to_grow--;
    } else if (!trp_list_is_empty(&queue->waiting)) {
        queue->width *= 2; /* This ends, because no lane waits once all fit. */
    }
}

/* ZeroMQ accepts one connection in each round of its I/O thread, so a starved peer leaves others in its backlog. A new
 * session would only add to them. */
bool trp_lane_queue_excuses(const trp_lane_queue_t *queue, const trp_socket_t *socket, uint64_t now)
{
    return queue->ticks_to_grow > 0 && trp_list_is_linked(&socket->queued) &&
           now - socket->begun_ns < trp_clock_from_ms(TRP_LINK_UNVERIFIED_PEER_MS);
}
