/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A run: tells or publishes in a row that differ in their bodies alone, in one envelope without flags.
 *
 *     | header, with TRP_ENVELOPE_RUN in its kind | number of messages u32 | size of each u32 | bodies |
 *
 * Thread rule: none. */

#ifndef TROUPE_LINK_WIRE_RUN_H
#define TROUPE_LINK_WIRE_RUN_H

#include "net/link/wire/wire.h"

constexpr uint32_t TRP_WIRE_RUN_SIZE = TRP_WIRE_ENVELOPE_SIZE + 8u; /* Before the bodies. */
constexpr uint32_t TRP_WIRE_RUN_BODY_MAX = 2048; /* For larger bodies, a header's cost is negligible. */

/* The bytes from one body to the next. No message is shorter than an empty envelope, so the bounds in bytes of frames
 * and queues also bound their messages. */
static inline uint32_t trp_wire_run_stride(uint32_t size)
{
    if (size < TRP_WIRE_ENVELOPE_SIZE) {
        return TRP_WIRE_ENVELOPE_SIZE;
    }
    return (uint32_t)trp_wire_pad(size);
}

/* `at` is the envelope, here and below. */
static inline uint32_t trp_wire_run_len(const uint8_t *at)
{
    return trp_load_le32(at + TRP_WIRE_ENVELOPE_SIZE);
}

static inline uint32_t trp_wire_run_body_size(const uint8_t *at)
{
    return trp_load_le32(at + TRP_WIRE_ENVELOPE_SIZE + 4);
}

/* The caller has checked that the envelope fits its frame. */
static inline bool trp_wire_run_is_sound(const uint8_t *at)
{
    const uint64_t size = (uint64_t)TRP_WIRE_ENVELOPE_SIZE + trp_load_le32(at);
    if (at[TRP_AT_FLAGS] != 0 || size <= TRP_WIRE_RUN_SIZE || trp_wire_run_body_size(at) > TRP_WIRE_RUN_BODY_MAX) {
        return false;
    }
    return size - TRP_WIRE_RUN_SIZE == (uint64_t)trp_wire_run_len(at) * trp_wire_run_stride(trp_wire_run_body_size(at));
}

/* The envelope that each of its messages would have. */
static inline trp_envelope_t trp_wire_run_envelope(const uint8_t *at)
{
    return (trp_envelope_t){.size = trp_wire_run_body_size(at),
                            .kind = (uint8_t)(at[TRP_AT_KIND] & ~TRP_ENVELOPE_RUN),
                            .type = trp_load_le16(at + TRP_AT_TYPE),
                            .target = trp_load_le64(at + TRP_AT_TARGET),
                            .sender = trp_load_le64(at + TRP_AT_SENDER)};
}

/* Zeroes the padding, which would carry old bytes of the frame. */
static TRP_ALWAYS_INLINE void trp_wire_run_put_body(uint8_t *to, trp_view_t body, uint32_t stride)
{
    if (TRP_UNLIKELY(body.size < TRP_WIRE_ENVELOPE_SIZE)) {
        memset(to, 0, TRP_WIRE_ENVELOPE_SIZE);
    }
    trp_store_le64(to + stride - TRP_WIRE_ALIGN, 0);
    trp_copy(to, body.data, body.size);
}

#endif
