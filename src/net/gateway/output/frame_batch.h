/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A round: frames that an audience is sent together, in the memory of one shared body.
 *
 *     [frame 0][frame 1][frame 2]      free      [note 1][note 0]
 *
 * Streams take the bytes as they are. What has to tell frames apart finds notes behind them: how many of one
 * size lie in a row, as datagrams want it, or of each frame its key and its end.
 *
 * Thread rule: one at a time writes it; once it is sent it is immutable. */

#ifndef TROUPE_GATEWAY_OUTPUT_FRAME_BATCH_H
#define TROUPE_GATEWAY_OUTPUT_FRAME_BATCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"

typedef enum trp_batch_notes {
    TRP_BATCH_BARE, /* There are none. */
    TRP_BATCH_CUTS,
    TRP_BATCH_KEYS,
} trp_batch_notes_t;

typedef struct trp_batch {
    trp_body_t *body; /* NULL: there is no round. */
    uint32_t size;    /* Bytes of frames; the body has it once it is sent. */
    uint32_t frames;
    uint32_t notes_len;
    trp_batch_notes_t notes;
} trp_batch_t;

/* The note for a keyed frame. */
typedef struct trp_batch_key {
    uint64_t key;
    uint64_t end; /* In the frames. */
} trp_batch_key_t;

/* Frames of one size in a row. */
typedef struct trp_batch_span {
    const uint8_t *data;
    size_t cut; /* Bytes of each. */
    uint32_t frames;
    uint32_t next; /* The note that the next span begins with. */
} trp_batch_span_t;

/* The most that a note takes. */
#define TRP_BATCH_NOTE_SIZE (sizeof(trp_batch_key_t))

/* Bytes that a frame and its note may take. */
size_t trp_batch_space(const trp_batch_t *round);
/* Notes the frame of `size` bytes that was written behind the others; there is room. `key` is looked at where
 * the notes are keys. */
void trp_batch_note(trp_batch_t *round, const uint64_t *key, size_t size);

const trp_batch_key_t *trp_batch_key(const trp_batch_t *round, uint32_t index);
/* The next span; a zeroed one is before the first. False: there is none (any more). */
bool trp_batch_next(const trp_batch_t *round, trp_batch_span_t *span);

#endif
