/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/msgpack_read.h"

/* A double holds every integer up to this exactly. */
#define MSGPACK_REAL_MAX (UINT64_C(1) << 53)

/* ---- numbers --------------------------------------------------------------------------------- */

const uint8_t *trp_msgpack_read_rare(const uint8_t *at, const uint8_t *end,
                                     trp_msgpack_integer_t *ret_integer)
{
    size_t left = (size_t)(end - at);
    if (left > 0 && at[0] >= 0xe0) {
        ret_integer->bits = (uint64_t)(int64_t)(int8_t)at[0];
        ret_integer->is_negative = true;
        return at + 1;
    }
    if (left == 0 || left > sizeof(uint64_t)) {
        return NULL;
    }
    /* Pads the input, so that the fast path can load eight bytes. */
    uint8_t padded[1 + sizeof(uint64_t)] = {0};
    memcpy(padded, at, left);
    const uint8_t *next = trp_msgpack_read_integer(padded, padded + sizeof(padded), ret_integer);
    return next != NULL && (size_t)(next - padded) <= left ? at + (next - padded) : NULL;
}

/* Reads an integer as a double, unless it could lose precision. */
static const uint8_t *msgpack_read_whole(const uint8_t *at, const uint8_t *end, double *ret_value)
{
    trp_msgpack_integer_t integer;
    const uint8_t *next = trp_msgpack_read_integer(at, end, &integer);
    if (next == NULL) {
        return NULL;
    }
    uint64_t amount = integer.is_negative ? 0 - integer.bits : integer.bits;
    *ret_value = integer.is_negative ? -(double)amount : (double)amount;
    return amount <= MSGPACK_REAL_MAX ? next : NULL;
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
static const uint8_t *msgpack_read_behind(const uint8_t *at, const uint8_t *end, size_t width,
                                          uint64_t *ret_number)
{
    uint64_t number = 0;
    if ((size_t)(end - at) <= width) {
        return NULL;
    }
    for (size_t i = 1; i <= width; i++) {
        number = number << 8 | at[i];
    }
    *ret_number = number;
    return at + 1 + width;
}

/* Reads a count: from the low bits of `fix`, from two bytes after `head16`, or from four after `head16` + 1. */
static const uint8_t *msgpack_read_len(const uint8_t *at, const uint8_t *end, uint8_t fix,
                                       uint8_t head16, uint64_t *ret_len)
{
    if (at == end) {
        return NULL;
    }
    if ((*at & 0xf0) == fix) {
        *ret_len = *at & 0x0f;
        return at + 1;
    }
    if (*at != head16 && *at != head16 + 1) {
        return NULL;
    }
    return msgpack_read_behind(at, end, *at == head16 ? 2 : 4, ret_len);
}

const uint8_t *trp_msgpack_read_map(const uint8_t *at, const uint8_t *end, uint32_t *ret_len)
{
    uint64_t len = 0;
    const uint8_t *next = msgpack_read_len(at, end, 0x80, 0xde, &len);
    *ret_len = (uint32_t)len;
    return next != NULL && 2 * len <= (size_t)(end - next) ? next : NULL;
}

const uint8_t *trp_msgpack_read_list(const uint8_t *at, const uint8_t *end, uint32_t *ret_len)
{
    uint64_t len = 0;
    const uint8_t *next = msgpack_read_len(at, end, 0x90, 0xdc, &len);
    *ret_len = (uint32_t)len;
    return next != NULL && len <= (size_t)(end - next) ? next : NULL;
}

/* Reads a sized block. The size has 1, 2 or 4 bytes for the types `head8`, `head8` + 1 and `head8` + 2. */
static const uint8_t *msgpack_read_block(const uint8_t *at, const uint8_t *end, uint8_t head8,
                                         size_t *ret_size)
{
    uint64_t size = 0;
    if (at == end || *at < head8 || *at > head8 + 2) {
        return NULL;
    }
    const uint8_t *next = msgpack_read_behind(at, end, (size_t)1 << (*at - head8), &size);
    if (next == NULL || size > (size_t)(end - next)) {
        return NULL;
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

/* The format of each type from 0xc0 to 0xdf. */
typedef struct msgpack_form {
    uint8_t width;    /* Bytes of a count; 0: it has none. */
    uint8_t size;     /* Fixed bytes after the count. */
    const char *what; /* NULL: an invalid type. */
} msgpack_form_t;

static const msgpack_form_t msgpack_forms[32] = {
    {0, 0, "nil"},        {0, 0, NULL},         {0, 0, "bool"},       {0, 0, "bool"},
    {1, 0, "bytes"},      {2, 0, "bytes"},      {4, 0, "bytes"},      {1, 1, "ext"},
    {2, 1, "ext"},        {4, 1, "ext"},        {0, 4, "float"},      {0, 8, "float"},
    {0, 1, "an integer"}, {0, 2, "an integer"}, {0, 4, "an integer"}, {0, 8, "an integer"},
    {0, 1, "an integer"}, {0, 2, "an integer"}, {0, 4, "an integer"}, {0, 8, "an integer"},
    {0, 2, "ext"},        {0, 3, "ext"},        {0, 5, "ext"},        {0, 9, "ext"},
    {0, 17, "ext"},       {1, 0, "text"},       {2, 0, "text"},       {4, 0, "text"},
    {2, 0, "a list"},     {4, 0, "a list"},     {2, 0, "a map"},      {4, 0, "a map"},
};

/* Heads from here on count values instead of bytes; those of maps count pairs. */
#define MSGPACK_LIST16 0xdc
#define MSGPACK_MAP16 0xde

/* Skips a value of type 0xc0 to 0xdf, except for its children. */
static const uint8_t *msgpack_skip_wide(const uint8_t *at, const uint8_t *end,
                                        uint64_t *ret_children)
{
    const msgpack_form_t *form = &msgpack_forms[*at & 0x1f];
    uint64_t count = 0;
    const uint8_t *next = msgpack_read_behind(at, end, form->width, &count);
    if (form->what == NULL || next == NULL) {
        return NULL;
    }
    if (*at >= MSGPACK_LIST16) {
        *ret_children = *at >= MSGPACK_MAP16 ? 2 * count : count;
        return next;
    }
    return count + form->size <= (size_t)(end - next) ? next + count + form->size : NULL;
}

static const uint8_t *msgpack_skip_one(const uint8_t *at, const uint8_t *end,
                                       uint64_t *ret_children)
{
    size_t size = 0;
    if (*at >= 0xc0 && *at < 0xe0) {
        return msgpack_skip_wide(at, end, ret_children);
    }
    if (*at >= 0xa0 && *at < 0xc0) {
        return trp_msgpack_read_text(at, end, &size);
    }
    if (*at >= 0x80 && *at < 0xa0) {
        *ret_children = (uint64_t)(*at & 0x0f) << (*at < 0x90 ? 1 : 0);
    }
    return at + 1;
}

const uint8_t *trp_msgpack_skip(const uint8_t *at, const uint8_t *end)
{
    /* Values still to come, on all levels together. Each takes a byte at least, which also bounds the sum. */
    uint64_t wanted = 1;
    while (wanted > 0) {
        uint64_t children = 0;
        at = wanted <= (size_t)(end - at) ? msgpack_skip_one(at, end, &children) : NULL;
        if (at == NULL) {
            return NULL;
        }
        wanted += children - 1;
    }
    return at;
}

const char *trp_msgpack_type_name(const uint8_t *at, const uint8_t *end)
{
    if (at == end) {
        return "nothing";
    }
    if (*at >= 0xc0 && *at < 0xe0) {
        const char *what = msgpack_forms[*at & 0x1f].what;
        return what != NULL ? what : "no value";
    }
    if (*at < 0x80 || *at >= 0xe0) {
        return "an integer";
    }
    return *at < 0x90 ? "a map" : *at < 0xa0 ? "a list" : "text";
}
