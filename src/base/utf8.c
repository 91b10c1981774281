/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Validates UTF-8 in blocks of 16 bytes. Whether a byte may stand where it does follows from the three bytes before
 * it, so the bytes of a block are checked side by side, without a branch. The compiler's vectors become SSE2 or NEON.
 * The packaged C libraries (libunistring, utf8proc) go character by character. */

#include "base/utf8.h"

#include <string.h>

#include "base/number.h"

constexpr size_t UTF8_BLOCK_SIZE = 16;
constexpr size_t UTF8_BEFORE_SIZE = 3;
/* ASCII is skipped in spans of this size. With smaller ones, scattered accents would mislead the branch predictor. */
constexpr size_t UTF8_SPAN_SIZE = 4 * UTF8_BLOCK_SIZE;

typedef int8_t utf8_block_t __attribute__((vector_size(16)));

/* SSE2 compares only signed bytes. So a block holds each byte minus 128, which keeps their order. */
#define UTF8_BYTE(byte) ((int8_t)((byte) - 0x80))

static inline utf8_block_t utf8_load(const uint8_t *at)
{
    utf8_block_t block;
    memcpy(&block, at, sizeof(block));
    return block ^ INT8_MIN;
}

static inline bool utf8_has_any(utf8_block_t flags)
{
    uint64_t words[2];
    memcpy(words, &flags, sizeof(words));
    return (words[0] | words[1]) != 0;
}

/* Flags the wrong bytes of a block. Also reads the three bytes before it. */
static inline utf8_block_t utf8_find_faults(const uint8_t *at)
{
    const utf8_block_t byte = utf8_load(at);
    const utf8_block_t last = utf8_load(at - 1);

    const utf8_block_t continues = (byte & (int8_t)0xc0) == UTF8_BYTE(0x80);
    const utf8_block_t must_continue =
        (last > UTF8_BYTE(0xbf)) | (utf8_load(at - 2) > UTF8_BYTE(0xdf)) | (utf8_load(at - 3) > UTF8_BYTE(0xef));
    const utf8_block_t is_unused = ((byte & ~1) == UTF8_BYTE(0xc0)) | (byte > UTF8_BYTE(0xf4));

    /* The second byte's range keeps out overlong forms, surrogates, and what lies beyond U+10FFFF. Each byte rules
     * out one first byte of three, and one of four. For example, 0xe0 cannot precede a byte below 0xa0, nor 0xed any other. */
    const utf8_block_t is_wrong_of_three = last == ((byte > UTF8_BYTE(0x9f)) & (0xed - 0xe0)) + UTF8_BYTE(0xe0);
    const utf8_block_t is_wrong_of_four = last == ((byte > UTF8_BYTE(0x8f)) & (0xf4 - 0xf0)) + UTF8_BYTE(0xf0);

    return (continues ^ must_continue) | is_unused | is_wrong_of_three | is_wrong_of_four;
}

/* As utf8_find_faults, for a block at either end of the text. Zeros stand for the bytes outside. */
static utf8_block_t utf8_find_faults_at_edge(const uint8_t *text, size_t size, size_t offset)
{
    uint8_t padded[UTF8_BEFORE_SIZE + UTF8_BLOCK_SIZE] = {};
    const size_t before_size = trp_min(offset, UTF8_BEFORE_SIZE);
    memcpy(padded + UTF8_BEFORE_SIZE - before_size, text + offset - before_size,
           before_size + trp_min(size - offset, UTF8_BLOCK_SIZE));
    return utf8_find_faults(padded + UTF8_BEFORE_SIZE);
}

/* Whether a span and the three bytes before it are ASCII. */
static inline bool utf8_span_is_ascii(const uint8_t *at)
{
    utf8_block_t all = utf8_load(at - UTF8_BEFORE_SIZE);
    for (size_t i = 0; i < UTF8_SPAN_SIZE; i += UTF8_BLOCK_SIZE) {
        all &= utf8_load(at + i);
    }
    return !utf8_has_any(~all & INT8_MIN);
}

static TRP_NOINLINE bool utf8_validate(const uint8_t *text, size_t size)
{
    utf8_block_t faults = utf8_find_faults_at_edge(text, size, 0);
    size_t at = UTF8_BLOCK_SIZE;

    for (; at + UTF8_SPAN_SIZE <= size; at += UTF8_SPAN_SIZE) {
        if (utf8_span_is_ascii(text + at)) {
            continue;
        }
        for (size_t i = 0; i < UTF8_SPAN_SIZE; i += UTF8_BLOCK_SIZE) {
            faults |= utf8_find_faults(text + at + i);
        }
    }
    for (; at + UTF8_BLOCK_SIZE <= size; at += UTF8_BLOCK_SIZE) {
        faults |= utf8_find_faults(text + at);
    }

    /* The last block has at least one zero, which reveals an incomplete character. */
    if (at <= size) {
        faults |= utf8_find_faults_at_edge(text, size, at);
    }
    return !utf8_has_any(faults);
}

bool trp_text_is_utf8(const void *data, size_t size)
{
    return (size <= TRP_UTF8_SHORT_SIZE_MAX && trp_utf8_is_ascii(data, size)) || utf8_validate(data, size);
}
