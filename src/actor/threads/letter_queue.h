/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An inbox's messages, in a ring that grows. A dispatcher has written them, so each is a cache miss for the thread that
 * reads it. A linked list would take these misses one after the other; with a ring, the reader can prefetch.
 *
 * Thread rule: under the inbox's mutex. */

#ifndef TROUPE_ACTOR_THREADS_LETTER_QUEUE_H
#define TROUPE_ACTOR_THREADS_LETTER_QUEUE_H

#include "actor/threads/letter.h"

typedef struct trp_letter_slot {
    trp_message_t *message;
    size_t size; /* Of the body; of an object, what it weighs. */
} trp_letter_slot_t;

/* All zero is an empty queue. */
typedef struct trp_letter_queue {
    trp_letter_slot_t *slots;
    uint32_t capacity; /* 0, or a power of two. */
    uint32_t head;
    uint32_t len;
    uint32_t borrowed; /* Room is kept for them, since they may come back. */
    size_t size;
} trp_letter_queue_t;

static inline void trp_letter_prefetch(const trp_message_t *message)
{
    trp_prefetch_write(message);
    __builtin_prefetch((const char *)message + TRP_CACHE_LINE);
}

/* Makes room for one push. False: no memory. */
bool trp_letter_queue_reserve(trp_letter_queue_t *queue);
void trp_letter_queue_push(trp_letter_queue_t *queue, trp_message_t *message);
/* The queue is not empty. */
trp_message_t *trp_letter_queue_pop(trp_letter_queue_t *queue);

/* Takes up to `len_max` messages without touching them, and returns their number. */
uint32_t trp_letter_queue_borrow(trp_letter_queue_t *queue, trp_letter_slot_t *ret_batch,
                                 uint32_t len_max);
/* Ends a loan of `len` messages. Those behind the first `taken` go back to the front. */
void trp_letter_queue_return(trp_letter_queue_t *queue, const trp_letter_slot_t *batch,
                             uint32_t len, uint32_t taken);

/* Frees the messages too. */
void trp_letter_queue_fini(trp_letter_queue_t *queue, trp_runtime_t *runtime);

#endif
