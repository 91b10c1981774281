/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* MessagePack, written in the shortest forms into memory of the caller's. The place to write at
 * travels through all functions as an argument and comes back as the result, so that it stays in a
 * register.
 *
 * The memory may be too small: then bytes are counted on. What has a bounded size (heads, numbers)
 * is written where trp_msgpack_room says, and trp_msgpack_done takes it over: usually it stands in
 * its place already.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_MSGPACK_WRITE_H
#define TROUPE_CONTRACT_MSGPACK_WRITE_H

#include <stdbool.h>

#include "base/attr.h"
#include "base/bytes.h"

/* What a head, or a number, may overwrite, however short it turns out to be. */
#define TRP_MSGPACK_HEAD_SIZE_MAX 9u

typedef struct trp_msgpack_writer {
    uint8_t *end;
    size_t over; /* Bytes that found no room. */
    uint8_t spare[2 * TRP_MSGPACK_HEAD_SIZE_MAX];
} trp_msgpack_writer_t;

/* Bytes of any number. From the first that has no room on they are only counted. */
static inline uint8_t *trp_msgpack_raw(trp_msgpack_writer_t *writer, uint8_t *at, const void *data,
                                       size_t size)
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

/* Where a field's number and one head may be written. */
static inline uint8_t *trp_msgpack_room(trp_msgpack_writer_t *writer, uint8_t *at)
{
    return TRP_LIKELY((size_t)(writer->end - at) >= sizeof(writer->spare)) ? at : writer->spare;
}

/* So much was written there. */
static inline uint8_t *trp_msgpack_done(trp_msgpack_writer_t *writer, uint8_t *at,
                                        const uint8_t *room, size_t size)
{
    return TRP_LIKELY(room != writer->spare) ? at + size : trp_msgpack_raw(writer, at, room, size);
}

/* ---- into a room ----------------------------------------------------------------------------- */

/* All return the size. Numbers are written without a branch for each width: as eight bytes, of
 * which those behind the number's own are overwritten by what follows. */
static inline size_t trp_msgpack_wide(uint8_t *room, uint8_t head8, uint64_t number, unsigned width)
{
    room[0] = (uint8_t)(head8 + width);
    trp_store_be64(room + 1, number << (64u - (8u << width)));
    return 1u + (1u << width);
}

/* 0 to 3: one, two, four or eight bytes. */
static inline unsigned trp_msgpack_width(uint64_t number)
{
    return (number > UINT8_MAX ? 1u : 0u) + (number > UINT16_MAX ? 1u : 0u) +
           (number > UINT32_MAX ? 1u : 0u);
}

static inline size_t trp_msgpack_unsigned(uint8_t *room, uint64_t number)
{
    if (number < 0x80) {
        room[0] = (uint8_t)number;
        return 1;
    }
    unsigned width = trp_msgpack_width(number);
    return trp_msgpack_wide(room, 0xcc, number, width);
}

static inline size_t trp_msgpack_signed(uint8_t *room, int64_t number)
{
    if (number >= 0) {
        return trp_msgpack_unsigned(room, (uint64_t)number);
    }
    if (number >= -32) {
        room[0] = (uint8_t)number;
        return 1;
    }
    unsigned width = trp_msgpack_width(2 * ~(uint64_t)number);
    return trp_msgpack_wide(room, 0xd0, (uint64_t)number, width);
}

static inline size_t trp_msgpack_bool(uint8_t *room, bool value)
{
    room[0] = value ? 0xc3 : 0xc2;
    return 1;
}

/* The bits of a float. */
static inline size_t trp_msgpack_f32(uint8_t *room, uint32_t bits)
{
    return trp_msgpack_wide(room, 0xca - 2, bits, 2);
}

static inline size_t trp_msgpack_f64(uint8_t *room, uint64_t bits)
{
    return trp_msgpack_wide(room, 0xcb - 3, bits, 3);
}

/* Heads of maps and lists. Fewer elements than these are counted in the head, which is one byte;
 * more in two or four behind it. */
#define TRP_MSGPACK_SHORT_LEN 16u
static inline size_t trp_msgpack_len(uint8_t *room, uint8_t fix, uint8_t head16, uint32_t len)
{
    if (len < TRP_MSGPACK_SHORT_LEN) {
        room[0] = (uint8_t)(fix | len);
        return 1;
    }
    return trp_msgpack_wide(room, (uint8_t)(head16 - 1), len, len > UINT16_MAX ? 2 : 1);
}

static inline size_t trp_msgpack_map(uint8_t *room, uint32_t len)
{
    return trp_msgpack_len(room, 0x80, 0xde, len);
}

static inline size_t trp_msgpack_list(uint8_t *room, uint32_t len)
{
    return trp_msgpack_len(room, 0x90, 0xdc, len);
}

/* Heads of texts and bytes. */
static inline size_t trp_msgpack_bytes(uint8_t *room, uint32_t size)
{
    return trp_msgpack_wide(room, 0xc4, size, trp_msgpack_width(size));
}

static inline size_t trp_msgpack_text(uint8_t *room, uint32_t size)
{
    if (size < 32) {
        room[0] = (uint8_t)(0xa0 | size);
        return 1;
    }
    return trp_msgpack_wide(room, 0xd9, size, trp_msgpack_width(size));
}

#endif
