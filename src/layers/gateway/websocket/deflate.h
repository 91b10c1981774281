/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* permessage-deflate (RFC 7692) without context takeover. Each message stands alone, so one pair of
 * zlib's streams serves all connections of a dispatcher.
 *
 * Thread rule: its owner's. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_DEFLATE_H
#define TROUPE_GATEWAY_WEBSOCKET_DEFLATE_H

#include "base/buf.h"
#include "gateway/session/input.h"

constexpr uint32_t TRP_DEFLATE_RATIO_MAX = 200; /* The default. */

/* Starts zeroed. The streams are created on first use. */
typedef struct trp_deflate {
    struct z_stream_s *packer;
    struct z_stream_s *unpacker;
} trp_deflate_t;

void trp_deflate_fini(trp_deflate_t *streams);

/* The largest allowed inflated size, to stop compression bombs. */
uint64_t trp_deflate_size_max(size_t packed_size, uint32_t ratio_max);

/* Overwrites `out` with the compressed message. Returns false if it is no shorter, exceeds the default ratio limit,
 * or memory runs out. */
bool trp_deflate_pack(trp_deflate_t *streams, trp_view_t message, trp_buf_t *out);

/* Replaces `message` with its inflated form. ETOOBIG: inflating stopped soon after `size_max` bytes; EBODY;
 * EOVERLOAD. After an error, `message` may only be cleared. */
troupe_err_t trp_deflate_unpack(trp_deflate_t *streams, trp_input_t *message, trp_pool_t *pool, size_t size_max);

#endif
