/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The receiver's side of flow control: a mailbox that fills up pauses exactly its senders.
 *
 *     plain --slow or blocked, with much mail--> congested --high watermark--> pausing
 *       ^                                          |   ^                        |   |
 *       +--------------- empty --------------------+   +---- low watermark -----+   no progress
 *                                                      +---- progress ---- stalled <+
 *
 * A quick actor never gets here. Its dispatcher stops draining its channels for a moment instead,
 * which keeps the messages in the caches. The mail of a congested actor does not count in that
 * backlog, so the channels and links go on draining for everybody else.
 *
 * Some senders cannot be paused: asks, timers, the system's actors, and nodes of release 0.1.0. If
 * a mailbox reaches half of its bound all the same, its mail counts in the backlog again.
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_FLOW_CONGESTION_H
#define TROUPE_ACTOR_FLOW_CONGESTION_H

#include "actor/scheduler/dispatcher.h"

/* A user message is offered to a mailbox that is not plain. Pauses its sender if the mailbox is high.
 * True if the sender is paused, so that the message was already under way. */
bool trp_congestion_offer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message);

/* An inbox that pushes back has queued a batch. */
void trp_congestion_queued(trp_dispatcher_t *d, troupe_actor_t *cell);

/* A congested actor has had its turn. */
void trp_congestion_ran(trp_dispatcher_t *d, troupe_actor_t *cell);

/* A dispatcher that is behind has finished a lap, in which it worked off so much weight. */
void trp_congestion_lap(trp_dispatcher_t *d, size_t done);

/* The root of the actor's wait has changed: its senders are told. */
void trp_congestion_renew(trp_dispatcher_t *d, troupe_actor_t *cell);

bool trp_congestion_is_pausing(const troupe_actor_t *cell);

/* The actor ends. Its senders are resumed. */
void trp_congestion_end(trp_dispatcher_t *d, troupe_actor_t *cell);

/* After the dispatcher has ended. */
void trp_congestion_fini(trp_dispatcher_t *d);

#endif
