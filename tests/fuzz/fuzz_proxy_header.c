/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* PROXY headers: a header is found at the same place however its bytes arrive. */

/* Must reach: v1_parse_words v2_parse_client */

#include "base/assert.h"
#include "gateway/listener/trusted_proxies.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_proxy_header_t header;
    trp_proxy_header_t again;
    troupe_err_t err = trp_proxy_header_parse(trp_view_make(data, size), &header);
    TRP_ASSERT(err != TROUPE_EAGAIN || size < TRP_PROXY_HEADER_SIZE_MAX);
    if (err != TROUPE_OK) {
        return 0;
    }
    TRP_ASSERT(header.size <= size && header.size <= TRP_PROXY_HEADER_SIZE_MAX);
    for (size_t part = 0; part < header.size; part++) {
        TRP_ASSERT(trp_proxy_header_parse(trp_view_make(data, part), &again) == TROUPE_EAGAIN);
    }
    err = trp_proxy_header_parse(trp_view_make(data, header.size), &again);
    TRP_ASSERT(err == TROUPE_OK && again.size == header.size);
    return 0;
}
