/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/msgpack_read.h"

#include "base/unpack.h"

/* A double holds every integer up to this exactly. */
constexpr uint64_t MSGPACK_REAL_MAX = UINT64_C(1) << 53;

/* ---- numbers --------------------------------------------------------------------------------- */

const uint8_t *trp_msgpack_read_rare(const uint8_t *at, const uint8_t *end, trp_msgpack_integer_t *ret_integer)
{
    size_t left = (size_t)(end - at);
    if (left > 0 && at[0] >= 0xe0) {
        ret_integer->bits = (uint64_t)(int64_t)(int8_t)at[0];
        ret_integer->is_negative = true;
        return at + 1;
    }

    if (left == 0 || left > sizeof(uint64_t)) {
        return nullptr;
    }

    /* Pads the input, so that the fast path can load eight bytes. */
    uint8_t padded[1 + sizeof(uint64_t)] = {0};
    memcpy(padded, at, left);
    const uint8_t *next = trp_msgpack_read_integer(padded, padded + sizeof(padded), ret_integer);
    if (next == nullptr || (size_t)(next - padded) > left) {
        return nullptr;
    }
    return at + (next - padded);
}

/* Reads an integer as a double, unless it could lose precision. */
static const uint8_t *msgpack_read_whole(const uint8_t *at, const uint8_t *end, double *ret_value)
{
    trp_msgpack_integer_t integer;
    const uint8_t *next = trp_msgpack_read_integer(at, end, &integer);
    if (next == nullptr) {
        return nullptr;
    }

    uint64_t amount = integer.is_negative ? 0 - integer.bits : integer.bits;
    *ret_value = integer.is_negative ? -(double)amount : (double)amount;
    return amount <= MSGPACK_REAL_MAX ? next : nullptr;
}

const uint8_t *trp_msgpack_read_real(const uint8_t *at, const uint8_t *end, double *ret_value)
{
    ptrdiff_t left = end - at;
    if (left > (ptrdiff_t)sizeof(double) && *at == 0xcb) {
        uint64_t bits = trp_load_be64(at + 1);
        memcpy(ret_value, &bits, sizeof(bits));
        return at + 1 + sizeof(bits);
    }

    if (left > (ptrdiff_t)sizeof(float) && *at == 0xca) {
        uint32_t bits = trp_load_be32(at + 1);
        float value;
        memcpy(&value, &bits, sizeof(bits));
        *ret_value = (double)value;
        return at + 1 + sizeof(bits);
    }

    return msgpack_read_whole(at, end, ret_value);
}

/* ---- heads ----------------------------------------------------------------------------------- */

/* Reads the big-endian number of `width` bytes after the type byte. */
static const uint8_t *msgpack_read_behind(const uint8_t *at, const uint8_t *end, size_t width, uint64_t *ret_number)
{
    if ((size_t)(end - at) <= width) {
        return nullptr;
    }

    uint64_t number = 0;
    for (size_t i = 1; i <= width; i++) {
        number = number << 8 | at[i];
    }

    *ret_number = number;
    return at + 1 + width;
}

/* Reads a count: from the low bits of `fix`, from two bytes after `head16`, or from four after `head16` + 1. */
static const uint8_t *msgpack_read_len(const uint8_t *at, const uint8_t *end, uint8_t fix, uint8_t head16,
                                       uint64_t *ret_len)
{
    if (at == end) {
        return nullptr;
    }

    if ((*at & 0xf0) == fix) {
        *ret_len = *at & 0x0f;
        return at + 1;
    }

    if (*at != head16 && *at != head16 + 1) {
        return nullptr;
    }
    const size_t width = *at == head16 ? 2 : 4;
    return msgpack_read_behind(at, end, width, ret_len);
}

const uint8_t *trp_msgpack_read_map(const uint8_t *at, const uint8_t *end, uint32_t *ret_len)
{
    uint64_t len = 0;
    const uint8_t *next = msgpack_read_len(at, end, 0x80, 0xde, &len);
    *ret_len = (uint32_t)len;
    if (next == nullptr || 2 * len > (size_t)(end - next)) {
        return nullptr;
    }
    return next;
}

const uint8_t *trp_msgpack_read_list(const uint8_t *at, const uint8_t *end, uint32_t *ret_len)
{
    uint64_t len = 0;
    const uint8_t *next = msgpack_read_len(at, end, 0x90, 0xdc, &len);
    *ret_len = (uint32_t)len;
    if (next == nullptr || len > (size_t)(end - next)) {
        return nullptr;
    }
    return next;
}

/* Reads a sized block. The size has 1, 2 or 4 bytes for the types `head8`, `head8` + 1 and `head8` + 2. */
static const uint8_t *msgpack_read_block(const uint8_t *at, const uint8_t *end, uint8_t head8, size_t *ret_size)
{
    uint64_t size = 0;
    if (at == end || *at < head8 || *at > head8 + 2) {
        return nullptr;
    }

    const uint8_t *next = msgpack_read_behind(at, end, (size_t)1 << (*at - head8), &size);
    if (next == nullptr || size > (size_t)(end - next)) {
        return nullptr;
    }

    *ret_size = (size_t)size;
    return next + size;
}

const uint8_t *trp_msgpack_read_bytes(const uint8_t *at, const uint8_t *end, size_t *ret_size)
{
    return msgpack_read_block(at, end, 0xc4, ret_size);
}

const uint8_t *trp_msgpack_read_long_text(const uint8_t *at, const uint8_t *end, size_t *ret_size)
{
    return msgpack_read_block(at, end, 0xd9, ret_size);
}

/* ---- any value ------------------------------------------------------------------------------- */

const uint8_t *trp_msgpack_skip(const uint8_t *at, const uint8_t *end)
{
    trp_view_t rest = trp_view_make(at, (size_t)(end - at));
    if (!trp_unpack_skip(&rest)) {
        return nullptr;
    }
    return end - rest.size;
}

const char *trp_msgpack_type_name(const uint8_t *at, const uint8_t *end)
{
    static const struct {
        uint8_t last; /* The highest head of a range. */
        const char *name;
    } ranges[] = {
        {0x7f, "an integer"}, {0x8f, "a map"},    {0x9f, "a list"},     {0xbf, "text"},
        {0xc0, "nil"},        {0xc1, "no value"}, {0xc3, "bool"},       {0xc6, "bytes"},
        {0xc9, "ext"},        {0xcb, "float"},    {0xd3, "an integer"}, {0xd8, "ext"},
        {0xdb, "text"},       {0xdd, "a list"},   {0xdf, "a map"},      {0xff, "an integer"},
    };

    if (at == end) {
        return "nothing";
    }

    size_t i = 0;
    while (*at > ranges[i].last) {
        i++;
    }
    return ranges[i].name;
}
