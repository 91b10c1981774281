/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Frames that were sent with a key while their client did not take what it was sent: of each key, the latest
 * one waits aside.
 *
 *     output:  [16 KiB] -> [16 KiB]               on its way; nothing in it changes
 *     latest:  key 7 -> key 3 -> key 12           follows it when it is empty
 *
 * A newer frame takes the place of the one with its key, and so its turn: what changes all the time is not put
 * off for ever. Before anything else is sent they all join the output, so that the order stays that of
 * sending, but for what was replaced.
 *
 * There is something aside only while there is output. Each frame is a piece already: joining can't fail.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_GATEWAY_OUTPUT_CONFLATION_H
#define TROUPE_GATEWAY_OUTPUT_CONFLATION_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/random.h"
#include "net/gateway/output/output.h"
#include "net/gateway/udp/peer_table.h"

typedef struct trp_conflation {
    trp_piece_t *first;
    trp_piece_t *last;
    size_t size;
    uint64_t seed;         /* For hashing keys. */
    trp_peer_table_t keys; /* Their pieces. */
} trp_conflation_t;

/* An empty conflation is always NULL. */

/* Frames. */
static inline size_t trp_conflation_len(const trp_conflation_t *conflation)
{
    return conflation == NULL ? 0 : conflation->keys.len;
}
/* Bytes that wait aside with that key; 0: none. */
size_t trp_conflation_size(const trp_conflation_t *conflation, uint64_t key);
/* Puts a copy of the frame aside, in the place of one with the same key. EOVERLOAD: all is as it was. */
troupe_err_t trp_conflation_put(trp_conflation_t **conflation, trp_output_memory_t *memory,
                                trp_random_t *random, uint64_t key, const trp_parts_t *parts);
/* Removes the oldest frame, which must exist. */
trp_piece_t *trp_conflation_take(trp_conflation_t **conflation);
/* Frames join the output, the oldest first, until it has that size. */
void trp_conflation_join(trp_conflation_t **conflation, trp_output_queue_t *output,
                         trp_output_memory_t *memory, size_t size);
/* Throws them all away; returns how many. */
uint64_t trp_conflation_clear(trp_conflation_t **conflation, trp_output_memory_t *memory);

#endif
