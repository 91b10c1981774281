/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Buffers whose memory is used again. Zeroed memory is an empty one.
 *
 * Thread rule: a buffer belongs to its thread, or its owner locks. */

#ifndef TROUPE_RPC_BUFFER_H
#define TROUPE_RPC_BUFFER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct trp_rpc_buffer {
    uint8_t *data;
    uint32_t size;
    uint32_t capacity;
} trp_rpc_buffer_t;

/* Makes sure of room for `size` bytes; NULL without memory. What was in it is lost. */
uint8_t *trp_rpc_buffer_reserve(trp_rpc_buffer_t *bytes, size_t size);
/* Copies bytes into it. False without memory. */
bool trp_rpc_buffer_set(trp_rpc_buffer_t *bytes, const void *data, size_t size);
/* Copies bytes behind those that are there. False without memory. */
bool trp_rpc_buffer_append(trp_rpc_buffer_t *bytes, const void *data, size_t size);
/* Empties it, and keeps memory of up to `keep_max` bytes. */
void trp_rpc_buffer_clear(trp_rpc_buffer_t *bytes, uint32_t keep_max);

#endif
