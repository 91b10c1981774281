/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The deadline of broadcasts. A socket that has not taken one at once is a *debtor*, and one alarm
 * of the shard looks at all of them: who keeps up costs nothing, and nobody has a timer.
 *
 * Of a debtor the oldest and the newest broadcast are remembered. So one that takes nothing is cut
 * in time, and one that trickles after twice the time at most.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_HUB_BROADCAST_WRITE_DEADLINE_H
#define TROUPE_HUB_BROADCAST_WRITE_DEADLINE_H

#include "hub/connection/connection.h"

/* Its socket has to take all that waits now within `broadcast_ms`. */
void trp_hub_deadline_set(trp_hub_connection_t *connection);

/* The connection ends. */
void trp_hub_deadline_cancel(trp_hub_connection_t *connection);

#endif
