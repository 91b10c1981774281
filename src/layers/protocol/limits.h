/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bounds and tunables of the protocol module. */

#ifndef TROUPE_PROTOCOL_LIMITS_H
#define TROUPE_PROTOCOL_LIMITS_H

#include <stdint.h>

/* The options' defaults. They suffice for hand-written messages, and that many values fit into a zone's first block. */
constexpr uint32_t TRP_PROTOCOL_DEPTH = 16;
constexpr uint32_t TRP_PROTOCOL_VALUES = 1024;
constexpr uint32_t TRP_PROTOCOL_KEY_SIZE = 2;
#define TRP_PROTOCOL_KEY_MEMBER "type"

/* The highest rate and burst. Tokens are counted in billionths, which must fit into 64 bits. */
constexpr uint32_t TRP_PROTOCOL_RATE_MAX = 1000000;
/* Bytes of the name of the member that holds the key. */
constexpr uint32_t TRP_PROTOCOL_MEMBER_SIZE_MAX = 64;

/* The number of sets of counters and of scratch memory. If a node has more dispatchers, some share a set. */
constexpr uint32_t TRP_PROTOCOL_SHARDS = 8;
constexpr uint32_t TRP_PROTOCOL_SCRATCHES = 64;

/* Numbers index an array if that needs at most about this many slots for each handler. */
constexpr uint32_t TRP_PROTOCOL_SPARSE_MAX = 8;
constexpr uint32_t TRP_PROTOCOL_DENSE_MIN = 1024;

/* The block in which msgpack-c decodes a body. A larger body needs an allocation. */
constexpr uint32_t TRP_PROTOCOL_ZONE_SIZE = 64u * 1024u;
/* The block for a decoded contract message. A larger message needs allocations. */
constexpr uint32_t TRP_PROTOCOL_ROOM_SIZE = 16u * 1024u;
/* The limit of those allocations. A decoded list may be much larger than its encoding. */
constexpr uint32_t TRP_PROTOCOL_MEMORY_MAX = 16u * 1024u * 1024u;
/* Frames up to this size are built on the stack. Larger frames use a buffer, which is reused up to the second size. */
constexpr uint32_t TRP_PROTOCOL_FRAME_SIZE = 1024;
constexpr uint32_t TRP_PROTOCOL_KEPT_SIZE = 64u * 1024u;
/* The largest frame that a framing can allow. */
constexpr uint32_t TRP_PROTOCOL_FRAME_SIZE_MAX = 256u * 1024u * 1024u;

constexpr uint32_t TRP_PROTOCOL_PROBLEM_SIZE = 192;

#endif
