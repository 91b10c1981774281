/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps the latest frame of each key while a client is slow.
 *
 *     output:  [16 KiB] -> [16 KiB]               being written; immutable
 *     latest:  key 7 -> key 3 -> key 12           follows it when it is empty
 *
 * A newer frame inherits the position of the frame that it replaces, so a busy key does not starve. All conflated
 * frames join the output before any other frame, which keeps the order.
 *
 * Conflated frames exist only while output is queued. Each is already a piece, so joining cannot fail.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_OUTPUT_CONFLATION_H
#define TROUPE_GATEWAY_OUTPUT_CONFLATION_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/random.h"
#include "gateway/output/output.h"
#include "gateway/udp/peer_table.h"

typedef struct trp_conflation {
    trp_piece_t *first;
    trp_piece_t *last;
    size_t size;
    uint64_t seed;         /* For hashing keys. */
    trp_peer_table_t keys; /* Pieces by key. */
} trp_conflation_t;

/* An empty conflation is always NULL. */

/* The number of frames. */
static inline size_t trp_conflation_len(const trp_conflation_t *conflation)
{
    return conflation == nullptr ? 0 : conflation->keys.len;
}
/* The size of the frame with that key, or 0. */
size_t trp_conflation_size(const trp_conflation_t *conflation, uint64_t key);
/* Stores a copy of the frame, replacing any with the same key. EOVERLOAD: nothing has changed. */
troupe_err_t trp_conflation_put(trp_conflation_t **conflation, trp_output_memory_t *memory, trp_random_t *random,
                                uint64_t key, const trp_parts_t *parts);
/* Removes the oldest frame, which must exist. */
trp_piece_t *trp_conflation_take(trp_conflation_t **conflation);
/* Moves the oldest frames to the output until it has `size` bytes. */
void trp_conflation_join(trp_conflation_t **conflation, trp_output_queue_t *output, trp_output_memory_t *memory,
                         size_t size);
/* Discards all frames, and returns their number. */
uint64_t trp_conflation_clear(trp_conflation_t **conflation, trp_output_memory_t *memory);

#endif
