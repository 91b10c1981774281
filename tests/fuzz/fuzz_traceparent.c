/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The header traceparent: the parser agrees with a regular expression, and what it returns parses to itself. The same
 * bytes are also searched as the headers of a call. */

/* Must reach: trp_trace_parse trace_has_ids trace_is_later_version trace_is_member trp_trace_is_header */

#include "base/assert.h"
#include "base/text.h"
#include "rpc/stats/trace_header.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_trace_context_t context;
    trp_trace_context_t again;
    char text[TRP_TRACE_TEXT_SIZE + 2] = "";
    const uint8_t *found = trp_headers_find_trace(trp_view_make(data, size), &context);
    TRP_ASSERT(found == NULL || found + TRP_TRACE_TEXT_SIZE <= data + size);
    for (size_t i = 0; i < size && i + 1 < sizeof(text); i++) {
        text[i] = data[i] > ' ' && data[i] <= '~' ? (char)data[i] : '?';
    }
    const bool is_valid = trp_text_matches(text, "^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}-?$") &&
                          !trp_text_matches(text, "^ff|^00.*-$|-0{32}-|-0{16}-");
    TRP_ASSERT(trp_trace_parse(data, size, &context) == is_valid);
    TRP_ASSERT(!is_valid ||
               (trp_trace_parse(context.text, strlen(context.text), &again) && strcmp(again.text, context.text) == 0));
    trp_trace_clear(&context);
    trp_trace_set_state(&context, data, size);
    TRP_ASSERT(context.state_size <= size && context.state_size <= TRP_TRACE_STATE_SIZE_MAX);
    return 0;
}
