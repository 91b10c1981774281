/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whether a text is UTF-8, quickly where it is short ASCII, as most texts of messages are.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_UTF8_H
#define TROUPE_BASE_UTF8_H

#include "base/bytes.h"
#include "base/text.h"

#define TRP_UTF8_HIGH_BITS UINT64_C(0x8080808080808080)

/* Up to this size, a search for other bytes than ASCII is worth its time. */
constexpr uint32_t TRP_UTF8_SHORT_SIZE_MAX = 256;

/* The last word overlaps the one before it, so that no byte is looked at alone. */
static inline bool trp_utf8_is_ascii(const char *data, size_t size)
{
    uint64_t seen = 0;
    if (size < sizeof(seen)) {
        for (size_t i = 0; i < size; i++) {
            seen |= (uint8_t)data[i];
        }
        return (seen & 0x80) == 0;
    }

    for (size_t i = 0; i + sizeof(seen) < size; i += sizeof(seen)) {
        seen |= trp_load_le64(data + i);
    }

    seen |= trp_load_le64(data + size - sizeof(seen));
    return (seen & TRP_UTF8_HIGH_BITS) == 0;
}

static inline bool trp_utf8_check(const void *data, size_t size)
{
    return (size <= TRP_UTF8_SHORT_SIZE_MAX && trp_utf8_is_ascii(data, size)) || trp_text_is_utf8(data, size);
}

#endif
