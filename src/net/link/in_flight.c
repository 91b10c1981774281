/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counting what is in flight, by walking all places where it can be. */

#include "net/link/loop.h"
#include "net/link/send/outbox.h"

typedef struct in_flight_flight {
    uint64_t user;
    uint64_t system;
} in_flight_flight_t;

static void in_flight_frames(const trp_retransmit_t *stream, in_flight_flight_t *flight)
{
    for (const trp_frame_t *frame = stream->first; frame != NULL; frame = frame->next) {
        flight->user += frame->user_len;
        flight->system += frame->system_len;
    }
}

/* What lies in the open frames of dispatchers and external outboxes for a peer. */
static void in_flight_open(trp_peer_t *peer, in_flight_flight_t *flight)
{
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(peer->outs); i++) {
        /* Acquire: pairs with the release in outbox_add. It can't go while the mutex is held. */
        trp_out_t *out = atomic_load_explicit(&peer->outs[i], memory_order_acquire);
        if (out != NULL) {
            flight->user += atomic_load_explicit(&out->open_user, memory_order_relaxed);
            flight->system += atomic_load_explicit(&out->open_system, memory_order_relaxed);
        }
    }
}

static void in_flight_peer(trp_peer_t *peer, void *context)
{
    in_flight_flight_t *flight = context;
    in_flight_frames(&peer->ordinary, flight);
    in_flight_frames(&peer->control, flight);
    in_flight_open(peer, flight);
}

void trp_in_flight_in_flight(trp_link_t *link, uint64_t *ret_user, uint64_t *ret_system)
{
    in_flight_flight_t flight = {0, 0};
    trp_link_peer_table_visit(&link->registry, in_flight_peer, &flight);
    *ret_user = flight.user;
    *ret_system = flight.system;
}
