/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The trailer of a publish carries its headers, and the keys of its groups if it is for several:
 *
 *     | body | number of keys u32 | keys, 8 bytes each | headers | size of the last three u32 |
 *
 * Thread rule: any thread. */

#ifndef TROUPE_LINK_WIRE_TRAILER_H
#define TROUPE_LINK_WIRE_TRAILER_H

#include <troupe/publish.h>

#include "base/bytes.h"
#include "base/copy.h"
#include "net/link/topic_hooks.h"
#include "net/link/wire/wire.h"

#define TRP_WIRE_TRAILER_FLAG (TRP_LINK_ROUTE_TRAILER << TRP_ENVELOPE_ROUTE_SHIFT)
#define TRP_WIRE_TRAILER_FIXED_SIZE 8u

static inline size_t trp_wire_trailer_size(const trp_link_trailer_t *trailer)
{
    return TRP_WIRE_TRAILER_FIXED_SIZE + trailer->keys.size + trailer->headers.size;
}

static inline void trp_wire_put_with_trailer(uint8_t *to, trp_view_t body,
                                             const trp_link_trailer_t *trailer)
{
    const size_t size = trp_wire_trailer_size(trailer) - sizeof(uint32_t);
    uint8_t *at = to + body.size;
    trp_copy(to, body.data, body.size);
    trp_store_le32(at, (uint32_t)(trailer->keys.size / sizeof(uint64_t)));
    trp_copy(at + sizeof(uint32_t), trailer->keys.data, trailer->keys.size);
    trp_copy(at + sizeof(uint32_t) + trailer->keys.size, trailer->headers.data,
             trailer->headers.size);
    trp_store_le32(at + size, (uint32_t)size);
}

/* Takes the trailer off a peer's bytes. False: it is malformed. */
static inline bool trp_wire_take_trailer(trp_view_t *body, trp_link_trailer_t *ret_trailer)
{
    if (body->size < TRP_WIRE_TRAILER_FIXED_SIZE) {
        return false;
    }
    const size_t end = body->size - sizeof(uint32_t);
    const size_t size = trp_load_le32(body->data + end);
    if (size < sizeof(uint32_t) || size > end) {
        return false;
    }
    const uint8_t *keys = body->data + end - size + sizeof(uint32_t);
    const uint64_t keys_size = (uint64_t)trp_load_le32(keys - sizeof(uint32_t)) * sizeof(uint64_t);
    const size_t rest = size - sizeof(uint32_t);
    if (keys_size > rest || rest - keys_size > TROUPE_PUBLISH_HEADERS_SIZE_MAX) {
        return false;
    }
    *ret_trailer = (trp_link_trailer_t){{keys, keys_size}, {keys + keys_size, rest - keys_size}};
    body->size = end - size;
    return true;
}

#endif
