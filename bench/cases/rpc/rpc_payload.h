/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What calls carry: nothing at all, or a batch of structs of 64 bytes as packed. */

#ifndef TROUPE_BENCH_RPC_PAYLOAD_H
#define TROUPE_BENCH_RPC_PAYLOAD_H

#include <stddef.h>
#include <stdint.h>

#include "load.troupe.h"

#define BENCH_ENTRY_SIZE 64u
#define BENCH_ENTRIES_MAX 256u

typedef struct bench_payload {
    load_batch_t batch; /* Its entries are of static memory. */
    size_t size;        /* Bytes, as the options name it; 0: calls have no message. */
    size_t packed_size;
} bench_payload_t;

/* `size` is 0 or a multiple of BENCH_ENTRY_SIZE. */
bool bench_payload_make(size_t size, bench_payload_t *ret_payload);

#endif
