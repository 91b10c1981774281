/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivers the last request of a thread that cannot wait for the answer.
 *
 * Thread rule: the thread that owns the inbox. */

#ifndef TROUPE_DURABLE_REPEATER_H
#define TROUPE_DURABLE_REPEATER_H

#include "durable/client.h"

/* Spawns an actor beside the inbox, which asks the topic until it answers or refuses. A stop does not wait for it.
 * Does nothing without memory, or if the node has stopped. */
void trp_durable_repeat(const trp_durable_client_t *client, troupe_inbox_t *inbox,
                        const trp_durable_frame_t *frame);

#endif
