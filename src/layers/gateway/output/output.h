/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Frames that wait for a socket: a list of pieces from the dispatcher's pool of message memory.
 *
 *     first -> [begin ...... end] -> [begin ...... end   free] <- last
 *
 * A piece has its own buffer or references a shared body, so data for many sockets is stored once.
 *
 * A frame belongs to the piece in which it ends, and counts as *written* when that whole piece is written. So
 * sending need not record frame boundaries. Output whose frames may be dropped is kept in *units* of pieces. No
 * frame spans two units. Only whole units are dropped, and never the first, which may be partly written.
 *
 * Thread rule: the dispatcher that the pool belongs to. */

#ifndef TROUPE_GATEWAY_OUTPUT_OUTPUT_H
#define TROUPE_GATEWAY_OUTPUT_OUTPUT_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/uio.h>

#include "actor/api/memory.h"
#include "base/attr.h"
#include "base/view.h"

/* ---- memory ---------------------------------------------------------------------------------- */

/* Allocates output blocks from the dispatcher's pool, and accounts for them.
 *
 * The node's depot holds the total. It is updated in steps, so that most sends touch no shared memory. A shared
 * body is counted once for all its clients (trp_body_enter_output).
 *
 * Thread rule: the pool's dispatcher. */

#define TRP_OUTPUT_STEP_SIZE ((ptrdiff_t)256 * 1024)

typedef struct trp_output_memory {
    trp_pool_t *pool;
    ptrdiff_t unreported; /* The net change in bytes since the last report to the depot. */
    size_t size_max;      /* Bytes that all dispatchers may have together. */
    bool is_over_limit;   /* An allocation exceeded `size_max`; see memory_pressure.c. */
} trp_output_memory_t;

/* The total of all dispatchers, as reported to the depot. */
static inline size_t trp_output_memory_total(const trp_output_memory_t *memory)
{
    return trp_depot_output(memory->pool->depot);
}

static inline bool trp_output_memory_is_over(const trp_output_memory_t *memory)
{
    return trp_output_memory_total(memory) > memory->size_max;
}

/* Call after the depot's total has grown. */
static inline void trp_output_memory_check(trp_output_memory_t *memory)
{
    memory->is_over_limit = trp_output_memory_is_over(memory);
}

static inline void trp_output_memory_report(trp_output_memory_t *memory)
{
    /* Wraps to the right sum when it is negative. */
    trp_depot_count_output(memory->pool->depot, (size_t)memory->unreported);
    memory->unreported = 0;
}

/* As trp_pool_take for user messages. */
static inline void *trp_output_memory_take(trp_output_memory_t *memory, uint32_t block)
{
    void *taken = trp_pool_take(memory->pool, block, false);
    if (taken == nullptr) {
        return nullptr;
    }

    memory->unreported += (ptrdiff_t)trp_pool_block_size(block);
    if (TRP_UNLIKELY(memory->unreported >= TRP_OUTPUT_STEP_SIZE)) {
        trp_output_memory_report(memory);
        trp_output_memory_check(memory);
    }
    return taken;
}

static inline void trp_output_memory_put(trp_output_memory_t *memory, uint32_t block, void *taken)
{
    memory->unreported -= (ptrdiff_t)trp_pool_block_size(block);
    if (TRP_UNLIKELY(memory->unreported <= -TRP_OUTPUT_STEP_SIZE)) {
        trp_output_memory_report(memory);
    }
    trp_pool_put(memory->pool, block, taken);
}

/* ---- output ---------------------------------------------------------------------------------- */

typedef struct trp_piece {
    struct trp_piece *next;
    trp_body_t *body;     /* Reference; NULL if the bytes are in `data`. */
    const uint8_t *bytes; /* Points into `data` or the body. */
    uint32_t begin;
    uint32_t end;
    uint32_t capacity;
    uint32_t frames; /* Frames that end in this piece. */
    uint64_t key;    /* For conflated frames: see conflation.h. */
    uint8_t block;   /* Pool class. */
    bool is_inner;   /* Continues the previous piece's unit. */
    uint8_t data[];
} trp_piece_t;

/* Zeroed memory is an empty queue without units. */
typedef struct trp_output_queue {
    trp_piece_t *first;
    trp_piece_t *last;
    size_t size;
    uint64_t frames_written;
    uint8_t unit_block; /* The class of a unit's first piece; 0: there are no units. */
    uint32_t seen;      /* `frames_out` at the last idle check: see trp_timeouts_extend_idle. */
} trp_output_queue_t;

/* Appended completely or not at all. */
typedef struct trp_parts {
    trp_view_t head;
    trp_view_t body;
    trp_view_t tail;
    uint32_t frames;
} trp_parts_t;

static inline size_t trp_parts_size(const trp_parts_t *parts)
{
    return parts->head.size + parts->body.size + parts->tail.size;
}

/* Enables dropping, with a unit size that suits the limit `size_max`. */
void trp_output_keep_units(trp_output_queue_t *output, size_t size_max);

bool trp_output_append_slow(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_parts_t *parts);

static inline uint8_t *trp_output_copy(uint8_t *to, trp_view_t from)
{
    if (from.size > 0) {
        memcpy(to, from.data, from.size);
    }
    return to + from.size;
}

/* Appends a copy. False: the ceiling is reached. */
static inline bool trp_output_append(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_parts_t *parts)
{
    size_t size = trp_parts_size(parts);
    trp_piece_t *piece = output->last;
    if (TRP_UNLIKELY(piece == nullptr || piece->capacity - piece->end < size)) {
        return trp_output_append_slow(output, memory, parts);
    }

    uint8_t *to = trp_output_copy(piece->data + piece->end, parts->head);
    to = trp_output_copy(to, parts->body);
    (void)trp_output_copy(to, parts->tail);

    piece->end += (uint32_t)size;
    piece->frames += parts->frames;
    output->size += size;
    return true;
}

/* Appends `body` (1 byte to 4 GiB - 1) by reference. Ignores parts->body. */
bool trp_output_append_shared(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_parts_t *parts,
                              trp_body_t *body);

/* Appends a copy of the views as one frame. */
bool trp_output_append_views(trp_output_queue_t *output, trp_output_memory_t *memory, const trp_view_t *views,
                             size_t len);

/* Creates an unlinked piece that references `body` (1 byte to 4 GiB - 1). NULL: the ceiling is reached. */
trp_piece_t *trp_output_refer(trp_output_memory_t *memory, trp_body_t *body);
/* Frees an unlinked piece. */
void trp_output_release(trp_output_memory_t *memory, trp_piece_t *piece);
/* Appends the piece, and takes ownership. */
void trp_output_join(trp_output_queue_t *output, trp_output_memory_t *memory, trp_piece_t *piece);

/* Describes the first bytes for writev; returns the number of entries. */
size_t trp_output_peek(const trp_output_queue_t *output, struct iovec *ret_pieces, size_t capacity);
/* Removes `size` written bytes from the front. */
void trp_output_consume(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size);

/* The functions below return a number of frames. */

/* Counts the queued frames in linear time. */
uint64_t trp_output_frames(const trp_output_queue_t *output);
/* Drops the oldest units until `size` bytes are freed, or only the first is left. */
uint64_t trp_output_drop(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size);
uint64_t trp_output_clear(trp_output_queue_t *output, trp_output_memory_t *memory);

#endif
