/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Chains the envelopes of a frame by dispatcher, so that each visits only its own and those that are for all.
 *
 * Thread rule: the link thread builds it; the dispatchers that have the frame read it. */

#ifndef TROUPE_LINK_RECEIVE_FRAME_INDEX_H
#define TROUPE_LINK_RECEIVE_FRAME_INDEX_H

#include "net/link/wire/wire.h"

#define TRP_FRAME_INDEX_END UINT32_MAX

/* Starts zeroed, and is reused for later frames. All entries are offsets in the frame. */
typedef struct trp_frame_index {
    uint32_t *firsts; /* A chain per dispatcher, then the common chain. NULL: no index. */
    uint32_t *nexts;  /* Indexed by offset / TRP_WIRE_ENVELOPE_SIZE. */
    uint32_t capacity;
} trp_frame_index_t;

/* `frame` has been scanned. Without memory there is no index. */
void trp_frame_index_build(trp_frame_index_t *index, trp_view_t frame, uint32_t dispatchers);
void trp_frame_index_fini(trp_frame_index_t *index);

/* One dispatcher's cursor. */
typedef struct trp_frame_walk {
    uint32_t own;
    uint32_t common;
} trp_frame_walk_t;

/* The offset of the next envelope, or TRP_FRAME_INDEX_END. */
static inline uint32_t trp_frame_walk_next(trp_frame_walk_t *walk, const trp_frame_index_t *index)
{
    const uint32_t at = walk->own < walk->common ? walk->own : walk->common;
    if (at == walk->common) {
        walk->common = at != TRP_FRAME_INDEX_END ? index->nexts[at / TRP_WIRE_ENVELOPE_SIZE] : at;
    } else {
        walk->own = index->nexts[at / TRP_WIRE_ENVELOPE_SIZE];
    }
    return at;
}

#endif
