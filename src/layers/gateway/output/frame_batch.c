/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/output/frame_batch.h"

#include "base/assert.h"

/* The note for frames that were sent without keys. */
typedef struct frame_batch_cut {
    uint32_t size;
    uint32_t frames; /* Consecutive. */
} frame_batch_cut_t;

/* ---- notes ----------------------------------------------------------------------------------- */

static void *frame_batch_end(const trp_batch_t *batch)
{
    return (uint8_t *)batch->body + batch->body->charge;
}

static frame_batch_cut_t *frame_batch_cut(const trp_batch_t *batch, uint32_t index)
{
    return (frame_batch_cut_t *)frame_batch_end(batch) - 1 - index;
}

const trp_batch_key_t *trp_batch_key(const trp_batch_t *batch, uint32_t index)
{
    return (trp_batch_key_t *)frame_batch_end(batch) - 1 - index;
}

size_t trp_batch_space(const trp_batch_t *batch)
{
    size_t note = batch->notes == TRP_BATCH_KEYS   ? sizeof(trp_batch_key_t)
                  : batch->notes == TRP_BATCH_CUTS ? sizeof(frame_batch_cut_t)
                                                   : 0;
    const uint8_t *end = frame_batch_end(batch);
    return (size_t)(end - batch->body->data) - batch->size - note * batch->notes_len;
}

static void frame_batch_note_cut(trp_batch_t *batch, size_t size)
{
    frame_batch_cut_t *last =
        batch->notes_len > 0 ? frame_batch_cut(batch, batch->notes_len - 1) : NULL;
    if (last != NULL && last->size == size) {
        last->frames++;
        return;
    }
    *frame_batch_cut(batch, batch->notes_len++) = (frame_batch_cut_t){(uint32_t)size, 1};
}

void trp_batch_note(trp_batch_t *batch, const uint64_t *key, size_t size)
{
    batch->size += (uint32_t)size;
    batch->frames++;
    if (batch->notes == TRP_BATCH_CUTS) {
        frame_batch_note_cut(batch, size);
    } else if (batch->notes == TRP_BATCH_KEYS) {
        trp_batch_key_t *note = (trp_batch_key_t *)frame_batch_end(batch) - 1 - batch->notes_len++;
        *note = (trp_batch_key_t){*key, batch->size};
    }
}

/* ---- spans ----------------------------------------------------------------------------------- */

static size_t key_begin(const trp_batch_t *batch, uint32_t index)
{
    return index == 0 ? 0 : trp_batch_key(batch, index - 1)->end;
}

static size_t key_size(const trp_batch_t *batch, uint32_t index)
{
    return trp_batch_key(batch, index)->end - key_begin(batch, index);
}

static void span_of_keys(const trp_batch_t *batch, trp_batch_span_t *span)
{
    span->data = batch->body->data + key_begin(batch, span->next);
    span->cut = key_size(batch, span->next);
    span->frames = 0;
    while (span->next < batch->notes_len && key_size(batch, span->next) == span->cut) {
        span->frames++;
        span->next++;
    }
}

static void span_of_cut(const trp_batch_t *batch, trp_batch_span_t *span)
{
    const frame_batch_cut_t *cut = frame_batch_cut(batch, span->next);
    span->data = span->next == 0 ? batch->body->data : span->data + span->cut * span->frames;
    span->cut = cut->size;
    span->frames = cut->frames;
    span->next++;
}

bool trp_batch_next(const trp_batch_t *batch, trp_batch_span_t *span)
{
    if (span->next == batch->notes_len) {
        return false;
    }
    TRP_ASSERT(span->next < batch->notes_len && batch->body->external == NULL);
    if (batch->notes == TRP_BATCH_KEYS) {
        span_of_keys(batch, span);
    } else {
        span_of_cut(batch, span);
    }
    return true;
}
