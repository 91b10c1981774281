/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A channel set: a thread that has channels of its own to all dispatchers, and a pool. Every dispatcher
 * is one, the link thread is one. Other threads go through a dispatcher's injector (injector.h).
 *
 * Thread rule: the owning thread alone, but for trp_waker_wake. */

#ifndef TROUPE_ACTOR_DELIVERY_CHANNEL_SET_H
#define TROUPE_ACTOR_DELIVERY_CHANNEL_SET_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "actor/delivery/channel.h"
#include "actor/memory/pool.h"

#define TRP_CHANNEL_SETS_MAX                                                                       \
    (TRP_DISPATCHERS_MAX + 4u) /* Dispatchers, the link thread, spare ones. */

#define TRP_TASK_WORDS 2u /* Of the message's extension: fn and abandon. */

/* Makes the channels of a channel set whose index is set; a dispatcher's own part of being created. */
troupe_err_t trp_channel_set_connect(trp_channel_set_t *channel_set);

/* Publishes what was put. Wakes whom it sees asleep; for certainty a trp_channel_set_settle must follow,
 * at the latest before the thread waits for anything. True when something is left in an outbox or an
 * actor is parked. */
bool trp_channel_set_publish(trp_channel_set_t *channel_set);
/* Fences what was published and wakes who fell asleep meanwhile: one fence for many flushes. */
void trp_channel_set_settle(trp_channel_set_t *channel_set);

/* Turns a fresh system cell with TRP_TASK_WORDS words into the task. */
void trp_task_fill(trp_message_t *message, const trp_task_t *task);
/* Ends the payload of a task that is not run. */
void trp_task_abandon(trp_dispatcher_t *d, trp_message_t *message);

#endif
