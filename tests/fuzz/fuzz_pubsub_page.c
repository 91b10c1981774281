/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the PAGE and END of last values. A message must survive a round trip. A pattern must pass the filter of each
 * name that it matches, and any token must have an age that can be subtracted from a time. */

/* Must reach: trp_page_decode trp_page_encode trp_values_filter trp_pattern_matches */

#include <stdlib.h>

#include "pubsub/last/page_codec.h"
#include "pubsub/last/values.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_filter(trp_view_t pattern, trp_view_t name)
{
    const uint64_t filter = trp_values_filter(pattern, true);
    if (trp_pattern_matches(pattern, name) && (trp_values_filter(name, false) & filter) != filter) {
        abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_page_message_t message;
    if (!trp_page_decode(trp_view_make(data, size), &message)) {
        return 0;
    }

    if (trp_page_token_key(trp_page_token(message.page.key, 0)) == 0 ||
        trp_page_token_age_ns(message.page.cursor) < 0 || message.name.size > TRP_ATOM_SIZE_MAX) {
        abort();
    }

    uint8_t bytes[TRP_PAGE_SIZE_MAX];
    uint8_t again[TRP_PAGE_SIZE_MAX];
    trp_page_message_t copy;
    if (trp_page_encode(&message, bytes) != size || !trp_page_decode(trp_view_make(bytes, size), &copy) ||
        trp_page_encode(&copy, again) != size || memcmp(bytes, again, size) != 0) {
        abort();
    }

    if (message.space == TRP_SPACE_PATTERN) {
        check_filter(message.name, message.name);
        check_filter(message.name, trp_view_make("px.tea", 6));
    }
    return 0;
}
