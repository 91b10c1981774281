/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Buffers unprocessed input. It grows with the bytes received, never with a claimed length. Small blocks come from
 * the pool, and large ones from the heap, charged to the node's ceiling. Thread rule: the pool's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_INPUT_H
#define TROUPE_GATEWAY_SESSION_INPUT_H

#include <stddef.h>
#include <stdint.h>

#include "actor/api/memory.h"
#include "base/view.h"

/* Zeroed memory is an empty input. */
typedef struct trp_input {
    uint8_t *data;
    size_t size;
    size_t capacity;
} trp_input_t;

/* Reserves at least `space` more bytes. False: the ceiling is reached; nothing has changed. */
bool trp_input_reserve(trp_input_t *input, trp_pool_t *pool, size_t space);
/* Appends a copy. False as above. `may_use_reserve` allows the memory reserved for system messages. */
bool trp_input_append(trp_input_t *input, trp_pool_t *pool, trp_view_t bytes, bool may_use_reserve);
/* Takes bytes off the front; an empty input gives its block back. */
void trp_input_consume(trp_input_t *input, trp_pool_t *pool, size_t size);
void trp_input_clear(trp_input_t *input, trp_pool_t *pool);

#endif
