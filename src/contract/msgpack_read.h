/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads MessagePack in place. Each function reads one value or head at `at`, and returns the next position. NULL:
 * the value has another type, or extends past `end`. Every encoding is accepted, because other libraries do not
 * always write the shortest.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_MSGPACK_READ_H
#define TROUPE_CONTRACT_MSGPACK_READ_H

#include "base/attr.h"
#include "base/bytes.h"

constexpr int TRP_MSGPACK_NIL = 0xc0;

typedef struct trp_msgpack_integer {
    uint64_t bits; /* Two's complement if negative. */
    bool is_negative;
} trp_msgpack_integer_t;

/* The slow path: negative fixints, values near the end of the input, and other types. */
const uint8_t *trp_msgpack_read_rare(const uint8_t *at, const uint8_t *end, trp_msgpack_integer_t *ret_integer);

/* The fast path; `left` is at least 1. Returns the bytes consumed, or 0 if the slow path is needed. */
static TRP_ALWAYS_INLINE size_t trp_msgpack_read_common(const uint8_t *at, size_t left,
                                                        trp_msgpack_integer_t *ret_integer)
{
    if (at[0] < 0x80) {
        *ret_integer = (trp_msgpack_integer_t){.bits = at[0], .is_negative = false};
        return 1;
    }

    if (TRP_UNLIKELY(left <= sizeof(uint64_t) || at[0] < 0xcc || at[0] > 0xd3)) {
        return 0;
    }

    /* Unsigned types start at 0xcc and signed ones at 0xd0, with 1, 2, 4 or 8 bytes. Loading eight bytes and
     * shifting avoids a branch for each width. */
    unsigned width = 1u << (at[0] & 3);
    unsigned shift = 64 - 8 * width;
    uint64_t bits = trp_load_be64(at + 1);
    ret_integer->is_negative = at[0] >= 0xd0 && bits >> 63 != 0;
    ret_integer->bits = ret_integer->is_negative ? ~(~bits >> shift) : bits >> shift;
    return 1 + width;
}

static inline const uint8_t *trp_msgpack_read_integer(const uint8_t *at, const uint8_t *end,
                                                      trp_msgpack_integer_t *ret_integer)
{
    const size_t size = at < end ? trp_msgpack_read_common(at, (size_t)(end - at), ret_integer) : 0;
    return TRP_LIKELY(size > 0) ? at + size : trp_msgpack_read_rare(at, end, ret_integer);
}

/* A float of either width, or an integer that a double can hold: languages with one kind of numbers
 * write 1.0 as 1. */
const uint8_t *trp_msgpack_read_real(const uint8_t *at, const uint8_t *end, double *ret_value);

static inline const uint8_t *trp_msgpack_read_bool(const uint8_t *at, const uint8_t *end, bool *ret_value)
{
    if (at == end || (*at & 0xfe) != 0xc2) {
        return nullptr;
    }
    *ret_value = *at == 0xc3;
    return at + 1;
}

static inline bool trp_msgpack_is_nil(const uint8_t *at, const uint8_t *end)
{
    return at < end && *at == TRP_MSGPACK_NIL;
}

/* Read only the head. They refuse a count that exceeds the remaining bytes. */
const uint8_t *trp_msgpack_read_map(const uint8_t *at, const uint8_t *end, uint32_t *ret_len);
const uint8_t *trp_msgpack_read_list(const uint8_t *at, const uint8_t *end, uint32_t *ret_len);

/* The data ends at the returned position. */
const uint8_t *trp_msgpack_read_bytes(const uint8_t *at, const uint8_t *end, size_t *ret_size);
/* str8, str16 and str32. */
const uint8_t *trp_msgpack_read_long_text(const uint8_t *at, const uint8_t *end, size_t *ret_size);

static inline const uint8_t *trp_msgpack_read_text(const uint8_t *at, const uint8_t *end, size_t *ret_size)
{
    if (TRP_LIKELY(at < end && (*at & 0xe0) == 0xa0 && (*at & 0x1f) < end - at)) {
        *ret_size = *at & 0x1f;
        return at + 1 + *ret_size;
    }
    return trp_msgpack_read_long_text(at, end, ret_size);
}

/* Skips any value, with its children, in constant memory. */
const uint8_t *trp_msgpack_skip(const uint8_t *at, const uint8_t *end);

/* Names the type at `at` for an error text: "text", "nothing"... */
const char *trp_msgpack_type_name(const uint8_t *at, const uint8_t *end);

#endif
