/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A channel set holds one thread's channels to all dispatchers. Each dispatcher has one, and so has the link thread.
 * Other threads use a dispatcher's injector (injector.h).
 *
 * Thread rule: the owning thread, except for trp_waker_wake. */

#ifndef TROUPE_ACTOR_DELIVERY_CHANNEL_SET_H
#define TROUPE_ACTOR_DELIVERY_CHANNEL_SET_H

#include <stdatomic.h>
#include <stdint.h>

#include "actor/api/threads.h"
#include "actor/delivery/channel.h"
#include "actor/memory/pool.h"

constexpr uint32_t TRP_CHANNEL_SETS_MAX = TRP_DISPATCHERS_MAX + 4u; /* Dispatchers, the link thread, spare ones. */

/* The channels that a dispatcher polls: a bit for each channel set. A producer sets its bit if it finds it clear, and the
 * consumer clears the bit of a channel that stays empty. So a steady flow only reads these words. */
typedef struct trp_active_channels {
    alignas(TRP_CACHE_LINE) _Atomic uint64_t words[(TRP_CHANNEL_SETS_MAX + 63) / 64];
} trp_active_channels_t;

constexpr uint32_t TRP_TASK_WORDS = 2; /* Extension words: fn and abandon. */

/* Creates the channels. The set's index must be assigned. */
troupe_err_t trp_channel_set_connect(trp_channel_set_t *channel_set);

/* Publishes pending messages, and wakes the receivers that it sees asleep. It can miss one, so
 * trp_channel_set_settle must follow before the thread blocks. Returns true if a message or sender still waits for
 * space. */
bool trp_channel_set_publish(trp_channel_set_t *channel_set);
/* Publishes only the channel that became dirty last, and wakes its receiver. Nothing may wait for that channel. The
 * others stay dirty, because the running actor may be about to park on one. */
void trp_channel_set_flush_last(trp_channel_set_t *channel_set);
/* Issues one fence for all publishes since the last call, and wakes receivers that fell asleep meanwhile. */
void trp_channel_set_settle(trp_channel_set_t *channel_set);

/* Turns a fresh system block with TRP_TASK_WORDS words into the task. */
void trp_task_fill(trp_message_t *message, const trp_task_t *task);
/* Releases the payload of a task that will not run. */
void trp_task_abandon(trp_dispatcher_t *d, trp_message_t *message);

#endif
