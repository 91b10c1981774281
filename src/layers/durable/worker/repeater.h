/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivers the last FETCH of a worker's thread that cannot wait for the answer.
 *
 * Thread rule: the thread that owns the inbox. */

#ifndef TROUPE_DURABLE_WORKER_REPEATER_H
#define TROUPE_DURABLE_WORKER_REPEATER_H

#include "durable/client.h"

/* Spawns an actor beside the inbox, which sends the frame until the topic answers or refuses it. A stop does not
 * wait for that actor. If it cannot start or finish, the log may warn of the lost verdicts. */
void trp_durable_repeat(const trp_durable_client_t *client, troupe_inbox_t *inbox, const trp_durable_frame_t *frame);

#endif
