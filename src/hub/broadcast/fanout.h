/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From a cast to the sockets of one shard.
 *
 * Casts in a row that have the same target make a *round*: they are framed once, behind one
 * another, and the target is walked once for all of them, at the end of the turn or when the round
 * is full. Each socket gets a reference to the same bytes, and one system call. Other forms than
 * plain JSON are made once, when the first recipient wants them.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_HUB_BROADCAST_FANOUT_H
#define TROUPE_HUB_BROADCAST_FANOUT_H

#include "hub/codec/broadcast_message.h"
#include "hub/connection/connection.h"

/* `more` as of trp_hub_envelope_write. Recipients for whom there is no memory are cut. */
void trp_hub_fanout_put(trp_hub_shard_t *shard, const trp_hub_cast_t *cast, troupe_text_t more);

/* The same for one connection, whatever the target: at once, before what was put. False: it is
 * ending. */
bool trp_hub_fanout_single(trp_hub_connection_t *connection, const trp_hub_cast_t *cast,
                           troupe_text_t more);

/* What was put is in its recipients' output when this returns. Returns how many have taken the last
 * round. */
uint64_t trp_hub_fanout_settle(trp_hub_shard_t *shard);

/* ---- write deadlines ------------------------------------------------------------------------- */

/* The deadline of broadcasts. A socket that has not taken one at once is a *debtor*, and one alarm
 * of the shard looks at all of them: who keeps up costs nothing, and nobody has a timer.
 *
 * Of a debtor the oldest and the newest broadcast are remembered. So one that takes nothing is cut
 * in time, and one that trickles after twice the time at most.
 *
 * Thread rule: the shard's dispatcher. */

/* The connection ends. */
void trp_hub_deadline_cancel(trp_hub_connection_t *connection);

#endif
