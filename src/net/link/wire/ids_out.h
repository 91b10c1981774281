/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tracks the definitions sent to a peer. A type or name is defined once, just before its first use in the same
 * frame, and is then sent as a number.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_WIRE_IDS_OUT_H
#define TROUPE_LINK_WIRE_IDS_OUT_H

#include "net/link/send/batcher.h"

static inline bool trp_ids_out_knows_type(const trp_out_t *out, uint16_t type)
{
    return (out->types[type / 64u % TRP_ARRAY_LEN(out->types)] >> (type % 64u) & 1u) != 0;
}

static inline bool trp_ids_out_knows_name(const trp_out_t *out, uint32_t id, uint32_t generation)
{
    if (id >= TRP_LINK_NAMES_MAX) {
        return false;
    }

    const uint32_t *page = out->names[id / TRP_BATCHER_NAME_PAGE];
    return page != nullptr && page[id % TRP_BATCHER_NAME_PAGE] == generation;
}

/* Whether the name is within the limits. Allocates its table page. */
bool trp_ids_out_can_name(trp_out_t *out, const trp_link_name_t *name);

/* Writes the type's definition unless it is in the lane's bit set `defined`, and returns the size. Without memory,
 * the next message retries, and the peer drops this one unless another dispatcher has defined the type. */
size_t trp_ids_out_type(trp_batcher_t *batcher, uint64_t *defined, uint8_t *at, uint16_t id);
/* Requires trp_ids_out_can_name. */
size_t trp_ids_out_name(trp_out_t *out, uint8_t *at, const trp_link_name_t *name);
/* Writes a definition unconditionally. */
size_t trp_ids_out_define(uint8_t *at, uint32_t number, const trp_link_name_t *name);

#endif
