/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes MessagePack with msgpack-c. The first error is kept in `err` and later calls write
 * nothing, so the caller checks once, at the end.
 *
 * Thread rule: a writer belongs to its thread. */

#ifndef TROUPE_BASE_PACK_H
#define TROUPE_BASE_PACK_H

#include "base/buf.h"

/* Starts as {.out = buffer}. */
typedef struct trp_pack {
    trp_buf_t *out;   /* Borrowed. */
    troupe_err_t err; /* ETOOBIG, ENOMEM. */
} trp_pack_t;

void trp_pack_array(trp_pack_t *pack, size_t len);
void trp_pack_map(trp_pack_t *pack, size_t len);
void trp_pack_nil(trp_pack_t *pack);
void trp_pack_bool(trp_pack_t *pack, bool value);
void trp_pack_u64(trp_pack_t *pack, uint64_t value);
/* The numbers one after another, without the head of an array. */
void trp_pack_u64s(trp_pack_t *pack, const uint64_t *values, size_t len);
void trp_pack_text(trp_pack_t *pack, trp_view_t text);
void trp_pack_bytes(trp_pack_t *pack, trp_view_t bytes);
/* Bytes that are MessagePack already. */
void trp_pack_raw(trp_pack_t *pack, const void *data, size_t size);

#endif
