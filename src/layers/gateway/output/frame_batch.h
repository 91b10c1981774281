/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A batch of frames for an audience, stored in one shared body.
 *
 *     [frame 0][frame 1][frame 2]      free      [note 1][note 0]
 *
 * Streams take the bytes as they are. Notes at the end of the block record frame boundaries: runs of equal size for
 * datagrams, or each frame's key and end for conflation.
 *
 * Thread rule: one writer; immutable once sent. */

#ifndef TROUPE_GATEWAY_OUTPUT_FRAME_BATCH_H
#define TROUPE_GATEWAY_OUTPUT_FRAME_BATCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"

typedef enum trp_batch_notes {
    TRP_BATCH_BARE, /* No notes. */
    TRP_BATCH_CUTS,
    TRP_BATCH_KEYS,
} trp_batch_notes_t;

typedef struct trp_batch {
    trp_body_t *body; /* NULL: no open batch. */
    uint32_t size;    /* Bytes of frames. Copied to the body's size when sent. */
    uint32_t frames;
    uint32_t notes_len;
    trp_batch_notes_t notes;
} trp_batch_t;

/* The note for a keyed frame. */
typedef struct trp_batch_key {
    uint64_t key;
    uint64_t end; /* The offset after the frame. */
} trp_batch_key_t;

/* Consecutive frames of equal size. */
typedef struct trp_batch_span {
    const uint8_t *data;
    size_t cut; /* Bytes of each. */
    uint32_t frames;
    uint32_t next; /* The note that the next span begins with. */
} trp_batch_span_t;

/* The size of the largest note. */
#define TRP_BATCH_NOTE_SIZE (sizeof(trp_batch_key_t))

/* The free bytes, for frames and their notes. */
size_t trp_batch_space(const trp_batch_t *batch);
/* Records a frame that the caller has just appended. The note must fit. `key` is used only with TRP_BATCH_KEYS. */
void trp_batch_note(trp_batch_t *batch, const uint64_t *key, size_t size);

const trp_batch_key_t *trp_batch_key(const trp_batch_t *batch, uint32_t index);
/* Advances to the next span, starting from a zeroed one. Returns false at the end. */
bool trp_batch_next(const trp_batch_t *batch, trp_batch_span_t *span);

#endif
