/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Frames that wait for a socket: a list of pieces from the dispatcher's pool of message memory.
 *
 *     first -> [begin ...... end] -> [begin ...... end   room] <- last
 *
 * A piece has room of its own, or is a part of a shared body, which it holds a reference of: what goes to
 * many sockets lies in memory once.
 *
 * A frame counts where it ends. It is *written* when its whole piece is: what the kernel has of the first
 * piece is not looked at frame by frame, so that frames have no borders that sending would have to note.
 * Output whose frames may be dropped is kept in *units* instead: no frame goes on from one unit into the
 * next, and only whole units go, never the first, of which the kernel may have a part.
 *
 * Thread rule: the dispatcher that the pool belongs to. */

#ifndef TROUPE_GATEWAY_OUTPUT_OUTPUT_H
#define TROUPE_GATEWAY_OUTPUT_OUTPUT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/uio.h>

#include "base/attr.h"
#include "base/view.h"
#include "net/gateway/output/output_memory.h"

typedef struct trp_piece {
    struct trp_piece *next;
    trp_body_t *body;     /* Reference; NULL: the bytes are its own. */
    const uint8_t *bytes; /* Points into `data` or the body. */
    uint32_t begin;
    uint32_t end;
    uint32_t capacity;
    uint32_t frames; /* Frames that end in this piece. */
    uint64_t key;    /* For conflated frames: see conflation.h. */
    uint8_t block;   /* The pool's class of its memory. */
    bool is_inner;   /* Continues the previous piece's unit. */
    uint8_t data[];
} trp_piece_t;

/* Zeroed memory is an empty output that nothing is ever dropped from. */
typedef struct trp_output_queue {
    trp_piece_t *first;
    trp_piece_t *last;
    size_t size;
    uint64_t frames_written;
    uint8_t unit_block; /* The class of a unit's first piece; 0: there are no units. */
    uint32_t seen;      /* Frames that had been sent at the last look: see trp_timeouts_excuse. */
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

/* Frames may be dropped from the output when more than `size_max` bytes wait. */
void trp_output_keep_units(trp_output_queue_t *output, size_t size_max);

bool trp_output_append_slow(trp_output_queue_t *output, trp_output_memory_t *memory,
                            const trp_parts_t *parts);

static inline uint8_t *trp_output_copy(uint8_t *to, trp_view_t from)
{
    if (from.size > 0) {
        memcpy(to, from.data, from.size);
    }
    return to + from.size;
}

/* Appends a copy. False: the ceiling is reached. */
static inline bool trp_output_append(trp_output_queue_t *output, trp_output_memory_t *memory,
                                     const trp_parts_t *parts)
{
    size_t size = trp_parts_size(parts);
    trp_piece_t *piece = output->last;
    if (TRP_UNLIKELY(piece == NULL || piece->capacity - piece->end < size)) {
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

/* The same with the body, 1 to 4 GiB - 1 bytes, by reference; parts->body is not looked at. */
bool trp_output_append_shared(trp_output_queue_t *output, trp_output_memory_t *memory,
                              const trp_parts_t *parts, trp_body_t *body);

/* The same with a copy of any number of views, which are one frame. */
bool trp_output_append_views(trp_output_queue_t *output, trp_output_memory_t *memory,
                             const trp_view_t *views, size_t len);

/* A piece that is all of a body, 1 to 4 GiB - 1 bytes, to join an output later. NULL: the ceiling is reached. */
trp_piece_t *trp_output_refer(trp_output_memory_t *memory, trp_body_t *body);
/* Frees a piece that joined none. */
void trp_output_release(trp_output_memory_t *memory, trp_piece_t *piece);
/* Takes the piece over. */
void trp_output_join(trp_output_queue_t *output, trp_output_memory_t *memory, trp_piece_t *piece);

/* Describes the first bytes for writev; returns the number of entries. */
size_t trp_output_peek(const trp_output_queue_t *output, struct iovec *ret_pieces, size_t capacity);
/* `size` bytes off the front are written. */
void trp_output_consume(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size);

/* The functions below return a number of frames. */

/* Those that wait, counted by walking. */
uint64_t trp_output_frames(const trp_output_queue_t *output);
/* Throws the oldest units away until `size` bytes less wait, or there are none that may go. */
uint64_t trp_output_drop(trp_output_queue_t *output, trp_output_memory_t *memory, size_t size);
/* Throws all away. */
uint64_t trp_output_clear(trp_output_queue_t *output, trp_output_memory_t *memory);

#endif
