/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A channel set is a busy thread's own channels to all dispatchers. Each dispatcher has a set, and so has the link
 * thread.
 *
 * Thread rule: the set's thread, unless a function says otherwise. Other threads may use only the waker. */

#ifndef TROUPE_ACTOR_API_CHANNEL_SET_H
#define TROUPE_ACTOR_API_CHANNEL_SET_H

#include "actor/api/threads.h"

typedef struct trp_channel trp_channel_t;

typedef struct trp_channel_set {
    trp_runtime_t *runtime;
    uint32_t index;
    uint32_t dirty_len; /* Stored atomically, for trp_blocked_has_sent_all. */
    uint32_t unfenced_len;
    trp_pool_t *pool;
    trp_waker_t waker;
    trp_channel_t *out[TRP_DISPATCHERS_MAX]; /* By dispatcher; NULL to itself. */
    uint32_t dirty[TRP_DISPATCHERS_MAX];     /* Channels with unpublished messages or waiters. */
    uint32_t unfenced[TRP_DISPATCHERS_MAX];  /* Channels published since the last fence. */
} trp_channel_set_t;

/* Also opens the thread's pool, which closing the set closes. The waker's fd becomes readable when
 * a full channel has space again. */
troupe_err_t trp_channel_set_open(trp_channel_set_t *channel_set, trp_pool_t *pool,
                                  trp_runtime_t *runtime);
void trp_channel_set_close(trp_channel_set_t *channel_set);
/* A message that runs the task. NULL without memory. */
trp_message_t *trp_task_make(trp_pool_t *pool, const trp_task_t *task);
/* Puts a message into the channel to its target's dispatcher. True: past the high mark. */
bool trp_channel_set_put(trp_channel_set_t *channel_set, uint32_t target_index,
                         trp_message_t *message);
/* The position of the last message for that dispatcher, and whether the dispatcher has taken the one at a position. */
uint32_t trp_channel_set_last(const trp_channel_set_t *channel_set, uint32_t target_index);
bool trp_channel_set_has_passed(const trp_channel_set_t *channel_set, uint32_t target_index,
                                uint32_t position);
/* A dispatcher's own set. On that dispatcher. */
const trp_channel_set_t *trp_dispatcher_channel_set(const trp_dispatcher_t *d);
/* Hands a message to its dispatcher, ahead of those that wait in channels. Any thread. */
void trp_runtime_inject(trp_runtime_t *runtime, trp_message_t *message);
/* Publishes pending messages and wakes the receivers. Returns true if a message or sender still waits for space. */
bool trp_channel_set_flush(trp_channel_set_t *channel_set);
/* Call before sleeping, with the waker's flag set. Returns true if a full channel has space now. */
bool trp_channel_set_wants_space(trp_channel_set_t *channel_set);
/* Once the dispatchers have ended, frees the messages that they did not take. */
void trp_channel_set_abandon(trp_channel_set_t *channel_set);

#endif
