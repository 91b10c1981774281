/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Outgoing frames: buffers that dispatchers write envelopes into and the link thread sends. A frame is kept until
 * the peer has acknowledged it, so that a new session can send it again; ZeroMQ holds it too while it writes it.
 * Dropping the last reference returns it to the pool.
 *
 *     dispatcher: take, write, seal --work queue--> link thread: number, send, keep --ack--> unref
 *
 * Thread rule: a frame belongs to its holder; once sealed its bytes are only read, except for the header, which the
 * link thread fills before it sends the frame for the first time. */

#ifndef TROUPE_LINK_SEND_FRAME_H
#define TROUPE_LINK_SEND_FRAME_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

#include <troupe/error.h>

#include "net/link/limits.h"
#include "net/link/wire/wire.h"
#include "net/link/work_queue.h"

typedef struct trp_peer trp_peer_t;
typedef struct trp_frame trp_frame_t;
typedef struct trp_runtime trp_runtime_t;

typedef struct trp_frame_pool {
    pthread_mutex_t mutex;
    uint32_t capacity;   /* Bytes of `data` in each frame. */
    trp_frame_t *cached; /* LIFO, for cache locality. */
    uint32_t cached_len;
    uint32_t cached_low; /* The lowest `cached_len` since the last trim. */
    uint64_t trim_ns;    /* When the next trim is due. The link thread's. */
    uint32_t out_len;    /* Taken and not yet given back. */
} trp_frame_pool_t;

struct trp_frame {
    trp_work_item_t item; /* On the way to the link thread. */
    _Atomic uint32_t refs;
    trp_frame_pool_t *pool;
    trp_frame_t *next; /* In a stream or in the pool. */
    trp_peer_t *peer;  /* The destination; the frame holds a reference until it is queued. */
    uint64_t sequence; /* The number of its first envelope. */
    uint32_t size;     /* Bytes written, with the header. */
    uint32_t user_len; /* Numbered envelopes by kind. */
    uint32_t system_len;
    bool is_charged; /* To the ceiling, until the link thread has it. */
    uint32_t epoch;  /* The epoch of the definitions that it uses. */
    uint8_t lane;
    bool has_sequence;
    bool has_placeholder;
    bool is_marked;  /* See trp_link_count_marked. */
    bool has_waited; /* It was queued already when the session began. */
    alignas(TRP_CACHE_LINE) uint8_t data[];
};

void trp_frame_pool_init(trp_frame_pool_t *pool);
/* A pool for trp_frame_shrink. */
void trp_frame_pool_init_small(trp_frame_pool_t *pool);
/* All frames must have been returned. */
void trp_frame_pool_fini(trp_frame_pool_t *pool);

/* Every 10 s, frees the frames that were not needed meanwhile. The link thread. */
void trp_frame_pool_trim(trp_frame_pool_t *pool, uint64_t now);

/* Whether the frame has a tell or an unconfirmed publish (trp_mail_is_one_way). Any thread. */
bool trp_frame_has_one_way(const trp_frame_t *frame, trp_runtime_t *runtime);
/* Calls trp_runtime_note_loss for the frame's mail. Any thread. */
void trp_frame_note_loss(const trp_frame_t *frame, trp_runtime_t *runtime);

/* An empty frame with one reference and space for the header. NULL without memory. Any thread. */
trp_frame_t *trp_frame_take(trp_frame_pool_t *pool);

/* Moves a sealed frame that has one reference into a buffer of `small`, if it fits and there is memory. Returns the
 * frame that the caller now owns. */
trp_frame_t *trp_frame_shrink(trp_frame_pool_t *small, trp_frame_t *frame);

/* How much a frame of that size counts towards the next ack. */
static inline uint32_t trp_frame_weight(uint32_t size)
{
    return size <= TRP_LINK_SMALL_FRAME_SIZE ? 1 : TRP_LINK_FRAME_WEIGHT;
}

static inline void trp_frame_ref(trp_frame_t *frame)
{
    /* Relaxed: a new reference is made from one that is held. */
    atomic_fetch_add_explicit(&frame->refs, 1, memory_order_relaxed);
}

/* Any thread. */
void trp_frame_unref(trp_frame_t *frame);

/* The number of envelopes, excluding definitions. */
static inline uint32_t trp_frame_len(const trp_frame_t *frame)
{
    return frame->user_len + frame->system_len;
}

#endif
