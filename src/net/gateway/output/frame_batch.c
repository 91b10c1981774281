/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/output/frame_batch.h"

#include "base/assert.h"

/* The note for frames that were sent without keys. */
typedef struct frame_batch_cut {
    uint32_t size;
    uint32_t frames; /* Consecutive. */
} frame_batch_cut_t;

/* ---- notes ----------------------------------------------------------------------------------- */

static void *frame_batch_end(const trp_batch_t *round)
{
    return (uint8_t *)round->body + round->body->charge;
}

static frame_batch_cut_t *frame_batch_cut(const trp_batch_t *round, uint32_t index)
{
    return (frame_batch_cut_t *)frame_batch_end(round) - 1 - index;
}

const trp_batch_key_t *trp_batch_key(const trp_batch_t *round, uint32_t index)
{
    return (trp_batch_key_t *)frame_batch_end(round) - 1 - index;
}

size_t trp_batch_space(const trp_batch_t *round)
{
    size_t note = round->notes == TRP_BATCH_KEYS   ? sizeof(trp_batch_key_t)
                  : round->notes == TRP_BATCH_CUTS ? sizeof(frame_batch_cut_t)
                                                   : 0;
    const uint8_t *end = frame_batch_end(round);
    return (size_t)(end - round->body->data) - round->size - note * round->notes_len;
}

static void frame_batch_note_cut(trp_batch_t *round, size_t size)
{
    frame_batch_cut_t *last =
        round->notes_len > 0 ? frame_batch_cut(round, round->notes_len - 1) : NULL;
    if (last != NULL && last->size == size) {
        last->frames++;
        return;
    }
    *frame_batch_cut(round, round->notes_len++) = (frame_batch_cut_t){(uint32_t)size, 1};
}

void trp_batch_note(trp_batch_t *round, const uint64_t *key, size_t size)
{
    round->size += (uint32_t)size;
    round->frames++;
    if (round->notes == TRP_BATCH_CUTS) {
        frame_batch_note_cut(round, size);
    } else if (round->notes == TRP_BATCH_KEYS) {
        trp_batch_key_t *note = (trp_batch_key_t *)frame_batch_end(round) - 1 - round->notes_len++;
        *note = (trp_batch_key_t){*key, round->size};
    }
}

/* ---- spans ----------------------------------------------------------------------------------- */

static size_t key_begin(const trp_batch_t *round, uint32_t index)
{
    return index == 0 ? 0 : trp_batch_key(round, index - 1)->end;
}

static size_t key_size(const trp_batch_t *round, uint32_t index)
{
    return trp_batch_key(round, index)->end - key_begin(round, index);
}

static void span_of_keys(const trp_batch_t *round, trp_batch_span_t *span)
{
    span->data = round->body->data + key_begin(round, span->next);
    span->cut = key_size(round, span->next);
    span->frames = 0;
    while (span->next < round->notes_len && key_size(round, span->next) == span->cut) {
        span->frames++;
        span->next++;
    }
}

static void span_of_cut(const trp_batch_t *round, trp_batch_span_t *span)
{
    const frame_batch_cut_t *cut = frame_batch_cut(round, span->next);
    span->data = span->next == 0 ? round->body->data : span->data + span->cut * span->frames;
    span->cut = cut->size;
    span->frames = cut->frames;
    span->next++;
}

bool trp_batch_next(const trp_batch_t *round, trp_batch_span_t *span)
{
    if (span->next == round->notes_len) {
        return false;
    }
    TRP_ASSERT(span->next < round->notes_len && round->body->external == NULL);
    if (round->notes == TRP_BATCH_KEYS) {
        span_of_keys(round, span);
    } else {
        span_of_cut(round, span);
    }
    return true;
}
