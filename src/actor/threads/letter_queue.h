/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An inbox's messages, in a ring that grows. A dispatcher has written them, so each is a cache miss for the thread that
 * reads it. A linked list would take these misses one after the other; with a ring, the reader can prefetch.
 *
 *     taken ... | head | unread ... | tail        positions only grow; a slot is position % capacity
 *
 * A message belongs to whoever moves `head` past it. A reader may copy some slots under the mutex, and then claim them
 * one by one without it. If anybody else moves `head` meanwhile, the next claim fails, and the copy is void.
 *
 * A removal from the middle leaves a hole, which is a slot without a message. Readers take holes too, and skip them.
 *
 * A slot's size is the difference of two sums, and so cannot change. If a hole or a replacement makes it wrong, the
 * error is kept in `excess_size` until `head` has passed the slot.
 *
 * Thread rule: under the mutex, unless a function says otherwise. Only the inbox's dispatcher writes slots and `tail`,
 * so it reads them without the mutex. */

#ifndef TROUPE_ACTOR_THREADS_LETTER_QUEUE_H
#define TROUPE_ACTOR_THREADS_LETTER_QUEUE_H

#include <pthread.h>
#include <stdatomic.h>

#include "actor/api/mailbox.h"
#include "base/map.h"

typedef struct trp_letter_slot {
    trp_message_t *message;
    uint64_t size_before; /* `size_total` before its push. */
} trp_letter_slot_t;

/* All zero, with an initialized mutex, is an empty queue. */
typedef struct trp_letter_queue {
    pthread_mutex_t mutex;
    trp_letter_slot_t *slots;
    uint32_t capacity; /* 0, or a power of two. */
    bool is_dropping;  /* It has bounds of its own, and slows nobody. Never changes. */
    bool was_emptied;  /* A removal has emptied it, and nothing was pushed since. */
    uint64_t tail;
    uint64_t size_total; /* The bodies and headers of all pushed messages. */
    uint64_t removed;    /* Positions before `head` that no reader has taken. */
    uint64_t skew;       /* A message's position minus this stays the same, until the holes are closed. */
    uint64_t holes_from; /* The holes from this position on are not in `removed` yet. */
    uint64_t holes_len;
    uint64_t changed_len;     /* Holes, and entries of `resized`. */
    uint64_t excess_size;     /* It wraps below 0. */
    uint64_t counted;         /* Taken messages that the balance knows of. */
    pthread_t reader;         /* The thread that has taken a message last. */
    uint32_t batches;         /* Batches that troupe_inbox_run is handling. */
    _Atomic bool has_limited; /* Senders have had to wait for it. Relaxed: only for a hint. */
    _Atomic uint64_t dropped;
    /* The mutex passes the messages, and this decides who owns one. */
    alignas(TRP_CACHE_LINE) _Atomic uint64_t head;
    uint64_t lent;            /* Letters that were made of its messages. */
    _Atomic uint64_t freed;   /* See trp_letters_count_freed. */
    _Atomic uint64_t kept;    /* Letters that are not freed yet, and are no work: troupe_letter_keep. */
    _Atomic size_t held_size; /* The bodies of the letters that are not freed yet. */
    struct trp_handle *owner; /* Its last reference frees the queue. */
    trp_map_t resized;        /* Position - `skew` + 1 -> the slot's part of `excess_size`. Not for holes. */
} trp_letter_queue_t;

static inline void trp_letter_prefetch(const trp_message_t *message)
{
    trp_prefetch_write(message);
    __builtin_prefetch((const void *)((uintptr_t)message + TRP_CACHE_LINE));
}

static inline trp_letter_slot_t *trp_letter_queue_at(const trp_letter_queue_t *queue, uint64_t position)
{
    return &queue->slots[position & (queue->capacity - 1)];
}

static inline uint64_t trp_letter_queue_head(const trp_letter_queue_t *queue)
{
    return atomic_load_explicit(&queue->head, memory_order_relaxed);
}

/* Takes the `len` messages from `position` on. False: they are not at the head any more. Needs no mutex. */
static inline bool trp_letter_queue_claim(trp_letter_queue_t *queue, uint64_t position, uint32_t len)
{
    return atomic_compare_exchange_strong_explicit(&queue->head, &position, position + len, memory_order_acquire,
                                                   memory_order_relaxed);
}

/* Takes up to `len_max` messages. Returns their number, and the position of the first. */
uint32_t trp_letter_queue_take(trp_letter_queue_t *queue, size_t len_max, uint64_t *ret_position);

/* Only for the dispatcher while the actor lives, and then without the mutex. */
trp_backlog_t trp_letter_queue_backlog(trp_letter_queue_t *queue);
/* How many messages readers have taken since the last call. `taken` is from the backlog. */
static inline uint32_t trp_letter_queue_count(trp_letter_queue_t *queue, uint32_t taken)
{
    const uint32_t len = taken - (uint32_t)queue->counted;
    queue->counted += len;
    return len;
}

/* `len` is an upper bound of the queue's length. Returns false without memory. */
bool trp_letter_queue_push(trp_letter_queue_t *queue, uint32_t len, trp_message_t *message);

/* On the dispatcher. Takes the mutex and voids the readers' copies, so the queue stands still. Returns the head. */
uint64_t trp_letter_queue_lock(trp_letter_queue_t *queue);
/* After trp_letter_queue_lock. The slot must be no hole. The other messages may get new positions. */
trp_message_t *trp_letter_queue_remove(trp_letter_queue_t *queue, uint64_t position);
/* After trp_letter_queue_lock. The caller gets the slot's old message, which must exist. */
void trp_letter_queue_replace(trp_letter_queue_t *queue, uint64_t position, trp_message_t *message);
/* Takes out all messages, as a list from `*ret_first` to `*ret_last`. Returns their number. */
uint32_t trp_letter_queue_remove_all(trp_letter_queue_t *queue, trp_message_t **ret_first, trp_message_t **ret_last);

#endif
