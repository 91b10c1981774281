/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reusable byte buffers. A zeroed struct is an empty buffer.
 *
 * Thread rule: one thread at a time. */

#ifndef TROUPE_RPC_BUFFER_H
#define TROUPE_RPC_BUFFER_H

#include <stddef.h>
#include <stdint.h>

typedef struct trp_rpc_buffer {
    uint8_t *data;
    uint32_t size;
    uint32_t capacity;
} trp_rpc_buffer_t;

/* Reserves `size` bytes, and may discard the contents. NULL without memory. */
uint8_t *trp_rpc_buffer_reserve(trp_rpc_buffer_t *bytes, size_t size);
/* Replaces the contents. False without memory. */
bool trp_rpc_buffer_set(trp_rpc_buffer_t *bytes, const void *data, size_t size);
/* False without memory. */
bool trp_rpc_buffer_append(trp_rpc_buffer_t *bytes, const void *data, size_t size);
/* Empties the buffer, and frees its memory if the capacity exceeds `keep_max`. */
void trp_rpc_buffer_clear(trp_rpc_buffer_t *bytes, uint32_t keep_max);

#endif
