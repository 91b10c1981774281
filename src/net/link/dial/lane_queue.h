/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Limits how many data lanes a node opens at a time. A first publish wants a lane to every member, and on a busy host
 * so many handshakes would take long enough to look like silence.
 *
 *     waiting --in random order--> opening (at most `width`) --handshake done--> open
 *
 * If lanes still wait although the host has time to spare, the handshakes are waiting for dead or distant peers. The
 * width then doubles at each tick, so that those peers do not hold up the others.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_DIAL_LANE_QUEUE_H
#define TROUPE_LINK_DIAL_LANE_QUEUE_H

#include "base/random.h"
#include "net/link/internal_types.h"

/* The lists hold the trp_socket_t of sessions. To take a lane out, unlink its `queued`. */
typedef struct trp_lane_queue {
    trp_list_t waiting;
    trp_list_t opening;
    uint32_t width;
    uint32_t ticks_to_grow; /* Punctual ticks until the width may grow again. */
} trp_lane_queue_t;

void trp_lane_queue_init(trp_lane_queue_t *queue);
/* The lane must be closed. It may be waiting already. */
void trp_lane_queue_add(trp_lane_queue_t *queue, trp_socket_t *socket);
/* Returns a lane that the caller must open now, or NULL. Without `is_paced`, the width does not apply. */
trp_socket_t *trp_lane_queue_next(trp_lane_queue_t *queue, trp_random_t *random, uint64_t now, bool is_paced);
/* Call it regularly while lanes wait. `is_late` says that the thread had to wait for a processor. */
void trp_lane_queue_tick(trp_lane_queue_t *queue, bool is_late);
/* Whether the lane's handshake may be waiting for a processor, so that its silence does not count yet. */
bool trp_lane_queue_excuses(const trp_lane_queue_t *queue, const trp_socket_t *socket, uint64_t now);

static inline bool trp_lane_queue_is_waiting(const trp_socket_t *socket)
{
    return !socket->is_open && trp_list_is_linked(&socket->queued);
}

#endif
