/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header `traceparent` among the headers of a call. Thread rule: pure functions. */

#ifndef TROUPE_RPC_STATS_TRACE_HEADER_H
#define TROUPE_RPC_STATS_TRACE_HEADER_H

#include "rpc/frame.h"
#include "trace/trace.h"

/* Returns the value of the first valid header, or NULL. The headers may be malformed. */
static TRP_ALWAYS_INLINE const uint8_t *trp_headers_find_trace(trp_view_t headers,
                                                               trp_trace_context_t *ret_context)
{
    for (size_t at = 0; at + TRP_HEADER_SIZE <= headers.size;) {
        const uint8_t *name = headers.data + at + TRP_HEADER_SIZE;
        const size_t name_size = headers.data[at];
        const size_t size = trp_load_le16(headers.data + at + 2);
        at += TRP_HEADER_SIZE + name_size + size;
        if (at <= headers.size && trp_trace_is_header(name, name_size) &&
            trp_trace_parse(name + name_size, size, ret_context)) {
            return name + name_size;
        }
    }
    return NULL;
}

/* Does nothing if the headers are more than half full. The other half is left for what an endpoint adds. */
static inline void trp_headers_add_trace(trp_headers_t *headers, const trp_trace_context_t *context)
{
    static const char head[] = "\x0b\0\x37\0" TRP_TRACE_HEADER;
    _Static_assert(TRP_TRACE_HEADER_SIZE == 0x0b && TRP_TRACE_TEXT_SIZE == 0x37, "as in `head`");
    if (headers->size <= headers->capacity / 2) {
        uint8_t *out = headers->data + headers->size;
        memcpy(out, head, sizeof(head));
        memcpy(out + sizeof(head) - 1, context->text, sizeof(context->text));
        headers->size += sizeof(head) - 1 + TRP_TRACE_TEXT_SIZE;
    }
}

#endif
