/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large bodies that bypass a port's buffers. The thread borrows the sleeping dispatcher, and writes the body straight
 * into the link's frame. That saves one of the sender's two copies, and the dispatcher's wake-ups.
 *
 * Without the buffers, the thread waits for the link itself. So it takes this path only while it floods one node, and
 * would have to wait anyway:
 *
 *     buffered --the link is full, and then the buffer--> the buffers drain --> bypassing
 *     buffered <--the link has had room for a while, or the buffers or the dispatcher are in use-- bypassing
 *
 * Thread rule: any thread but a dispatcher. */

#ifndef TROUPE_PUBSUB_THREADS_PORT_BYPASS_H
#define TROUPE_PUBSUB_THREADS_PORT_BYPASS_H

#include "pubsub/threads/port_publisher.h"

/* A plain publish, whose body and headers fit a block. */
typedef struct trp_bypass_publish {
    trp_view_t name; /* Empty: by handle. */
    troupe_topic_t handle;
    trp_publication_t what; /* Without a sender, it is the port's actor's. */
} trp_bypass_publish_t;

/* False: nothing was published, and the caller must use the buffers. Subtracts its waits from `*timeout_ms`. The
 * caller holds a reference to the port. */
bool trp_port_bypass_publish(trp_port_publisher_t *publisher, trp_bypass_publish_t *publish, uint32_t *timeout_ms);

#endif
