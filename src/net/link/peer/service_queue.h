/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reliable messages of control services. Each has a number, and is kept until the peer has answered a later ping. A new
 * session repeats the kept messages, and the receiver skips the numbers that it has seen.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_SERVICE_QUEUE_H
#define TROUPE_LINK_PEER_SERVICE_QUEUE_H

#include "net/link/state.h"

/* In a SERVICE frame's sequence, the message's number is above these bits, which name the service. */
constexpr uint32_t TRP_SERVICE_BITS = 8;

/* Numbers the message's frame, and takes the message over. */
void trp_service_queue_add(trp_service_queue_t *queue, trp_service_out_t *out);
/* Frees the messages up to that number, and returns the size of their data. */
uint64_t trp_service_queue_release(trp_service_queue_t *queue, uint64_t number);
/* Call before the first ping of a session. */
void trp_service_queue_repeat(trp_peer_t *peer);

#endif
