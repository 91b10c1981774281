/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivers broadcasts to the sockets of one shard.
 *
 * Consecutive broadcasts with the same target form a *series*. They are framed once, and the target is walked once, at
 * the end of the turn or when the series is full. Each socket gets a reference to the same bytes, and one system call.
 * Encodings other than plain JSON are made once, when the first recipient needs them.
 *
 * Thread rule: the shard's dispatcher. */

#ifndef TROUPE_HUB_BROADCAST_FANOUT_H
#define TROUPE_HUB_BROADCAST_FANOUT_H

#include "hub/codec/broadcast_message.h"
#include "hub/connection/connection.h"

/* Adds a broadcast to the series. For `more`, see trp_hub_envelope_write. Without memory, its recipients are
 * disconnected. */
void trp_hub_fanout_put(trp_hub_shard_t *shard, const trp_hub_broadcast_t *broadcast, troupe_text_t more);

/* Sends a broadcast to one connection at once, ahead of the series and ignoring the target. False: the connection is
 * ending. */
bool trp_hub_fanout_single(trp_hub_connection_t *connection, const trp_hub_broadcast_t *broadcast, troupe_text_t more);

/* Moves the current series to its recipients' output. Returns how many accepted it. */
uint64_t trp_hub_fanout_flush(trp_hub_shard_t *shard);

/* ---- write deadlines ------------------------------------------------------------------------- */

/* A socket that does not take a broadcast at once joins the shard's `lagging` list, which one alarm checks. Clients
 * that keep up cost nothing, and no client needs a timer.
 *
 * Only the deadlines of a socket's oldest and newest broadcast are kept. So a stalled client is disconnected on
 * time, and one that trickles after at most twice the limit.
 *
 * A client on a slow link may ask for more answers and replays than it can read in that time. So the time begins again
 * if such output accounts for at least half of what the client has taken. */

/* Call when the connection ends. */
void trp_hub_deadline_cancel(trp_hub_connection_t *connection);

#endif
