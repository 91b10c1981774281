/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tracks the definitions sent to a peer: types and names cross once, in the frame of their first use and
 * before it, and are numbers after that.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_WIRE_IDS_OUT_H
#define TROUPE_LINK_WIRE_IDS_OUT_H

#include "net/link/send/outbox.h"

static inline bool trp_ids_out_knows_type(const trp_out_t *out, uint16_t type)
{
    return (out->types[type / 64u % TRP_ARRAY_LEN(out->types)] >> (type % 64u) & 1u) != 0;
}

static inline bool trp_ids_out_knows_name(const trp_out_t *out, uint32_t id, uint32_t generation)
{
    const uint32_t *page = id < TRP_LINK_NAMES_MAX ? out->names[id / TRP_OUTBOX_NAME_PAGE] : NULL;
    return page != NULL && page[id % TRP_OUTBOX_NAME_PAGE] == generation;
}

/* Whether a name can be defined, if it must be. */
bool trp_ids_out_can_name(trp_out_t *out, const trp_link_name_t *name);

/* Write the definition at `at` if the peer doesn't know it yet, and return its size. Without memory to describe a type it is
 * left for the next message: this one is dropped there, unless another dispatcher has defined it. `known` is
 * the lane's bit set of types. */
size_t trp_ids_out_type(trp_outbox_t *outbox, trp_out_t *out, uint64_t *known, uint8_t *at,
                        uint16_t id);
/* Requires trp_ids_out_can_name. */
size_t trp_ids_out_name(trp_out_t *out, uint8_t *at, const trp_link_name_t *name);
/* Writes a definition in any case. */
size_t trp_ids_out_define(uint8_t *at, uint32_t number, const trp_link_name_t *name);

#endif
