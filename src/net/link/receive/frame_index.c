/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/receive/frame_index.h"

#include "base/memory.h"
#include "net/link/receive/frame_scan.h"

#define INDEX_CAPACITY_MIN 512u

static bool index_reserve(trp_frame_index_t *index, size_t len)
{
    if (len > index->capacity) {
        uint32_t capacity = INDEX_CAPACITY_MIN;
        while (capacity < len) {
            capacity *= 2;
        }
        trp_free(index->nexts);
        index->nexts = trp_alloc(capacity * sizeof(*index->nexts));
        index->capacity = index->nexts != NULL ? capacity : 0;
    }
    return index->nexts != NULL;
}

/* Returns the envelope's dispatcher, or `dispatchers` for the common chain. */
static inline uint32_t index_chain_of(const uint8_t *at, uint32_t dispatchers)
{
    const uint32_t kind = at[TRP_AT_KIND] & ~(uint32_t)TRP_ENVELOPE_RUN;
    const uint32_t index = trp_id_dispatcher(trp_load_le64(at + TRP_AT_TARGET));
    return (kind == TRP_ENVELOPE_USER || kind == TRP_ENVELOPE_PLACED) && index < dispatchers
               ? index
               : dispatchers;
}

void trp_frame_index_build(trp_frame_index_t *index, trp_view_t frame, uint32_t dispatchers)
{
    const size_t len = frame.size / TRP_WIRE_ENVELOPE_SIZE;
    uint32_t *lasts[TRP_DISPATCHERS_MAX + 1];
    index->firsts = NULL;
    if (!index_reserve(index, len + dispatchers + 1)) {
        return;
    }
    uint32_t *nexts = index->nexts;
    index->firsts = nexts + len;
    for (uint32_t i = 0; i <= dispatchers; i++) {
        lasts[i] = &index->firsts[i];
    }
    for (uint32_t at = TRP_WIRE_FRAME_SIZE; at < frame.size;) {
        const uint8_t *envelope = frame.data + at;
        const uint32_t chain = index_chain_of(envelope, dispatchers);
        *lasts[chain] = at;
        lasts[chain] = &nexts[at / TRP_WIRE_ENVELOPE_SIZE];
        at += (uint32_t)(TRP_LIKELY(envelope[5] == 0)
                             ? trp_wire_envelope_size(0, trp_load_le32(envelope))
                             : trp_wire_envelope_size(envelope[5], trp_load_le32(envelope)));
    }
    for (uint32_t i = 0; i <= dispatchers; i++) {
        *lasts[i] = TRP_FRAME_INDEX_END;
    }
}

void trp_frame_index_fini(trp_frame_index_t *index)
{
    trp_free(index->nexts);
}
