/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The dials of peers that wait for their turn.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_DIAL_DIAL_QUEUE_H
#define TROUPE_LINK_DIAL_DIAL_QUEUE_H

#include "base/random.h"
#include "net/link/peer/peer.h"

typedef struct trp_dial_queue {
    trp_list_t fresh;
    trp_list_t failed; /* Their last attempt has failed. */
} trp_dial_queue_t;

void trp_dial_queue_init(trp_dial_queue_t *queue);
/* The dial may be waiting already. */
void trp_dial_queue_add(trp_dial_queue_t *queue, trp_dial_t *dial);
bool trp_dial_queue_has_any(const trp_dial_queue_t *queue);
/* The queue must not be empty. The caller unlinks the dial. */
trp_dial_t *trp_dial_queue_next(trp_dial_queue_t *queue, trp_random_t *random);

#endif
