/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Buffers that the WebSockets of one dispatcher share, so that an idle one holds nothing. Thread rule: that
 * dispatcher. */

#ifndef TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_BUFFERS_H
#define TROUPE_GATEWAY_WEBSOCKET_WEBSOCKET_BUFFERS_H

#include <troupe/gateway.h>

#include "gateway/websocket/deflate.h"

constexpr uint32_t TRP_WS_MASKS_LEN = 64; /* Random masks fetched per system call. */

typedef struct trp_ws_buffers {
    trp_deflate_t deflate;
    trp_buf_t payload; /* The outgoing payload, if compressed or masked. */
    uint32_t masks[TRP_WS_MASKS_LEN];
    uint32_t masks_len;
} trp_ws_buffers_t;

static inline void trp_ws_buffers_init(trp_ws_buffers_t *buffers)
{
    *buffers = (trp_ws_buffers_t){.masks_len = 0};
    trp_buf_init(&buffers->payload, TROUPE_FRAME_SIZE_MAX);
}

static inline void trp_ws_buffers_fini(trp_ws_buffers_t *buffers)
{
    trp_deflate_fini(&buffers->deflate);
    trp_buf_fini(&buffers->payload);
}

#endif
