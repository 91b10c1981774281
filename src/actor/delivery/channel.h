/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A channel: the one way by which one thread hands messages to one dispatcher.
 *
 *     producer's outbox (list, only when the ring is full)
 *        |
 *        v          tail (published at the end of an activation, or every few messages)
 *     [ .. | m | m | m | m | .. ]   ring of TRP_CHANNEL_LEN cells
 *            ^ head
 *
 * Single producer, single consumer. A ring of pointers and not a chain of cells: the consumer knows the
 * addresses of the next cells and warms them, where a chain costs one cache miss after the other. About
 * a thousand messages a pair stay in the cache, so the ring is that long and its being full is the
 * high-water mark: senders are parked, what they send until then waits in the outbox.
 *
 * Behind a message with a large body places stay empty, NULL, as if its body were messages of 64 KiB:
 *
 *     [ .. | 200 KiB | - | - | - | m | .. ]
 *
 * Thread rule: functions say producer or consumer; each side's fields lie on lines of their own. */

#ifndef TROUPE_ACTOR_DELIVERY_CHANNEL_H
#define TROUPE_ACTOR_DELIVERY_CHANNEL_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/threads.h"
#include "base/attr.h"
#include "base/tsan.h"

#define TRP_CHANNEL_LEN 1024u /* Power of two. */
#define TRP_CHANNEL_HIGH 768u /* Messages in the ring that park the sender. */
#define TRP_CHANNEL_LOW 256u  /* Messages in the ring at which parked senders go on. */
#define TRP_CHANNEL_CHAIN 64u /* Messages after which a long activation publishes. */
#define TRP_CHANNEL_AHEAD                                                                          \
    32u /* Places before the tail that the producer takes back into its cache. */
/* A message takes one place more for each so many bytes of its body: the marks bound bytes, too. */
#define TRP_CHANNEL_PLACE_SIZE (64u * 1024u)

struct trp_channel {
    /* Producer's own. */
    uint32_t tail;      /* Where the next message goes. */
    uint32_t published; /* Last value stored to tail_shared. */
    uint32_t head_seen; /* Last value read from head_shared. */
    uint32_t outbox_len;
    trp_message_t *outbox_head;
    trp_message_t *outbox_tail;
    trp_parking_t parking; /* Actors that wait for room. */
    bool is_dirty;         /* In its channel set's list of channels to flush. */
    bool is_unfenced;      /* Published since the channel set's last fence. */
    bool is_shut;          /* Ports wait before it, too (injector.h). */
    bool is_stalled;       /* See flow/channel_stall.h, as for the next three. */
    uint32_t idle_checks;
    uint32_t head_checked;
    uint32_t stalled_size; /* Bytes of bodies put since it stalled. */
    /* Written by the producer, read by the consumer. */
    TRP_ALIGNED(TRP_CACHE_LINE) _Atomic uint32_t tail_shared;
    /* The producer sleeps with parked senders or a full outbox and wants to be woken at the low mark. */
    _Atomic bool wants_room;
    /* Written by the consumer, read by the producer. */
    TRP_ALIGNED(TRP_CACHE_LINE) _Atomic uint32_t head_shared;
    /* Consumer's own. */
    TRP_ALIGNED(TRP_CACHE_LINE) uint32_t head;
    TRP_ALIGNED(TRP_CACHE_LINE) trp_message_t *ring[TRP_CHANNEL_LEN];
};

/* ---- producer -------------------------------------------------------------------------------- */

/* Messages in the ring as far as the producer knows; asks the consumer's line when it seems full. */
static inline uint32_t trp_channel_len(trp_channel_t *channel)
{
    uint32_t len = channel->tail - channel->head_seen;
    if (len >= TRP_CHANNEL_HIGH) {
        /* Acquire: pairs with the release in trp_channel_release; the cells are free to reuse. */
        channel->head_seen = atomic_load_explicit(&channel->head_shared, memory_order_acquire);
        len = channel->tail - channel->head_seen;
    }
    return len;
}

/* Makes all that was put so far visible to the consumer. True when there was something new. */
static inline bool trp_channel_publish(trp_channel_t *channel)
{
    if (channel->published == channel->tail) {
        return false;
    }
    channel->published = channel->tail;
    trp_tsan_give(channel);
    /* Release: pairs with the acquire in trp_channel_poll; the cells' contents come before. */
    atomic_store_explicit(&channel->tail_shared, channel->tail, memory_order_release);
    return true;
}

void trp_channel_outbox_add(trp_channel_t *channel, trp_message_t *message);
/* Moves from the outbox to the ring what finds room. True when the outbox is empty. */
bool trp_channel_outbox_move(trp_channel_t *channel);

/* Leaves places empty behind a message with a body of that size. True as trp_channel_put. */
bool trp_channel_leave(trp_channel_t *channel, uint32_t size);

/* Into the ring, which has room. */
static inline void trp_channel_append(trp_channel_t *channel, trp_message_t *message)
{
    channel->ring[channel->tail & (TRP_CHANNEL_LEN - 1)] = message;
    channel->tail++;
    trp_prefetch_write(&channel->ring[(channel->tail + TRP_CHANNEL_AHEAD) & (TRP_CHANNEL_LEN - 1)]);
}

/* Most messages of a flow only lengthen a chain that is begun. */
static inline bool trp_channel_may_chain(const trp_channel_t *channel, const trp_message_t *message)
{
    return channel->is_dirty && channel->outbox_len == 0 &&
           channel->tail - channel->head_seen < TRP_CHANNEL_HIGH &&
           channel->tail - channel->published < TRP_CHANNEL_CHAIN - 1 &&
           message->size < TRP_CHANNEL_PLACE_SIZE;
}

/* Puts a message; never fails. True when the channel is past its high mark. */
static inline bool trp_channel_put(trp_channel_t *channel, trp_message_t *message)
{
    uint32_t len = trp_channel_len(channel);
    if (TRP_UNLIKELY(len >= TRP_CHANNEL_LEN || channel->outbox_len > 0)) {
        trp_channel_outbox_add(channel, message);
        return true;
    }
    trp_channel_append(channel, message);
    if (TRP_UNLIKELY(message->size >= TRP_CHANNEL_PLACE_SIZE)) {
        return trp_channel_leave(channel, message->size);
    }
    return len >= TRP_CHANNEL_HIGH;
}

/* Where a message goes that is put next; later when it has to wait in the outbox for a large body. */
static inline uint32_t trp_channel_next(const trp_channel_t *channel)
{
    return channel->tail + channel->outbox_len;
}

/* Whether the consumer has taken what went there. */
static inline bool trp_channel_has_passed(trp_channel_t *channel, uint32_t place)
{
    /* Acquire: pairs with the release in trp_channel_release; what the consumer did with it is seen. */
    uint32_t head = atomic_load_explicit(&channel->head_shared, memory_order_acquire);
    return (int32_t)(head - place) > 0;
}

/* True when somebody waits for room. */
static inline bool trp_channel_is_awaited(const trp_channel_t *channel)
{
    return channel->parking.len > 0 || channel->is_shut;
}

/* True when parked senders may go on. */
static inline bool trp_channel_has_room(trp_channel_t *channel)
{
    channel->head_seen = atomic_load_explicit(&channel->head_shared, memory_order_acquire);
    return channel->outbox_len == 0 && channel->tail - channel->head_seen <= TRP_CHANNEL_LOW;
}

/* ---- consumer -------------------------------------------------------------------------------- */

/* Places ready to be taken. */
static inline uint32_t trp_channel_poll(trp_channel_t *channel)
{
    return atomic_load_explicit(&channel->tail_shared, memory_order_acquire) - channel->head;
}

/* Asks for the lines of the first `len` places at once. */
static inline void trp_channel_warm(const trp_channel_t *channel, uint32_t len)
{
    for (uint32_t i = 0; i < len; i += TRP_CACHE_LINE / (uint32_t)sizeof(void *)) {
        __builtin_prefetch(&channel->ring[(channel->head + i) & (TRP_CHANNEL_LEN - 1)]);
    }
}

/* NULL: the place is empty. */
static inline trp_message_t *trp_channel_peek(trp_channel_t *channel, uint32_t ahead)
{
    return channel->ring[(channel->head + ahead) & (TRP_CHANNEL_LEN - 1)];
}

/* Gives the first `len` places back to the producer. */
static inline void trp_channel_release(trp_channel_t *channel, uint32_t len)
{
    channel->head += len;
    atomic_store_explicit(&channel->head_shared, channel->head, memory_order_release);
}

#endif
