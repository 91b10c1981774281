/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes MessagePack in its shortest encodings. Each function takes and returns the cursor, so that it stays in a
 * register.
 *
 * Bytes that do not fit in the buffer are only counted. Heads and numbers are written to the address from
 * trp_msgpack_reserve, which is normally the cursor itself, and then passed to trp_msgpack_commit.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_MSGPACK_WRITE_H
#define TROUPE_CONTRACT_MSGPACK_WRITE_H

#include "base/attr.h"
#include "base/bytes.h"

/* Bytes that a head or a number may overwrite, whatever its encoded size. */
constexpr uint32_t TRP_MSGPACK_HEAD_SIZE_MAX = 9;

typedef struct trp_msgpack_writer {
    uint8_t *end;
    size_t over; /* Bytes that did not fit. */
    uint8_t spare[2 * TRP_MSGPACK_HEAD_SIZE_MAX];
} trp_msgpack_writer_t;

/* Appends raw bytes. After one write does not fit, all later ones are only counted. */
static inline uint8_t *trp_msgpack_raw(trp_msgpack_writer_t *writer, uint8_t *at, const void *data, size_t size)
{
    if (TRP_UNLIKELY(size > (size_t)(writer->end - at))) {
        writer->end = at;
        writer->over += size;
        return at;
    }

    if (size > 0) {
        memcpy(at, data, size);
    }
    return at + size;
}

/* Returns space for a field's number and one head. */
static inline uint8_t *trp_msgpack_reserve(trp_msgpack_writer_t *writer, uint8_t *at)
{
    return TRP_LIKELY((size_t)(writer->end - at) >= sizeof(writer->spare)) ? at : writer->spare;
}

/* Commits `size` bytes of the reserved space, and returns the new cursor. */
static inline uint8_t *trp_msgpack_commit(trp_msgpack_writer_t *writer, uint8_t *at, const uint8_t *out, size_t size)
{
    if (TRP_LIKELY(out != writer->spare)) {
        return at + size;
    }
    return trp_msgpack_raw(writer, at, out, size);
}

/* ---- writing to reserved space --------------------------------------------------------------- */

/* All return the encoded size. To avoid a branch for each width, a number is stored as eight bytes, and the next
 * value overwrites the excess. */
static inline size_t trp_msgpack_wide(uint8_t *out, uint8_t head8, uint64_t number, unsigned width)
{
    out[0] = (uint8_t)(head8 + width);
    trp_store_be64(out + 1, number << (64u - (8u << width)));
    return 1u + (1u << width);
}

/* 0 to 3: one, two, four or eight bytes. The sum needs no branch. */
static inline unsigned trp_msgpack_width(uint64_t number)
{
    return (number > UINT8_MAX ? 1u : 0u) + (number > UINT16_MAX ? 1u : 0u) + (number > UINT32_MAX ? 1u : 0u);
}

static inline size_t trp_msgpack_unsigned(uint8_t *out, uint64_t number)
{
    if (number < 0x80) {
        out[0] = (uint8_t)number;
        return 1;
    }

    unsigned width = trp_msgpack_width(number);
    return trp_msgpack_wide(out, 0xcc, number, width);
}

static inline size_t trp_msgpack_signed(uint8_t *out, int64_t number)
{
    if (number >= 0) {
        return trp_msgpack_unsigned(out, (uint64_t)number);
    }

    if (number >= -32) {
        out[0] = (uint8_t)number;
        return 1;
    }

    unsigned width = trp_msgpack_width(2 * ~(uint64_t)number);
    return trp_msgpack_wide(out, 0xd0, (uint64_t)number, width);
}

static inline size_t trp_msgpack_bool(uint8_t *out, bool value)
{
    out[0] = value ? 0xc3 : 0xc2;
    return 1;
}

/* The bits of a float. */
static inline size_t trp_msgpack_f32(uint8_t *out, uint32_t bits)
{
    return trp_msgpack_wide(out, 0xca - 2, bits, 2);
}

static inline size_t trp_msgpack_f64(uint8_t *out, uint64_t bits)
{
    return trp_msgpack_wide(out, 0xcb - 3, bits, 3);
}

/* Heads of maps and lists. A count below this fits in the type byte; a larger one follows in two or four bytes. */
constexpr uint32_t TRP_MSGPACK_SHORT_LEN = 16;
static inline size_t trp_msgpack_len(uint8_t *out, uint8_t fix, uint8_t head16, uint32_t len)
{
    if (len < TRP_MSGPACK_SHORT_LEN) {
        out[0] = (uint8_t)(fix | len);
        return 1;
    }

    const unsigned width = len > UINT16_MAX ? 2 : 1;
    return trp_msgpack_wide(out, (uint8_t)(head16 - 1), len, width);
}

static inline size_t trp_msgpack_map(uint8_t *out, uint32_t len)
{
    return trp_msgpack_len(out, 0x80, 0xde, len);
}

static inline size_t trp_msgpack_list(uint8_t *out, uint32_t len)
{
    return trp_msgpack_len(out, 0x90, 0xdc, len);
}

/* Heads of texts and bytes. */
static inline size_t trp_msgpack_bytes(uint8_t *out, uint32_t size)
{
    return trp_msgpack_wide(out, 0xc4, size, trp_msgpack_width(size));
}

static inline size_t trp_msgpack_text(uint8_t *out, uint32_t size)
{
    if (size < 32) {
        out[0] = (uint8_t)(0xa0 | size);
        return 1;
    }
    return trp_msgpack_wide(out, 0xd9, size, trp_msgpack_width(size));
}

#endif
