/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/meter.h"

#include "base/assert.h"

trp_view_t trp_meter_look(const trp_meter_t *meter, trp_view_t bytes, uint64_t now,
                          uint64_t *ret_wait_ns)
{
    const trp_source_t *source = meter->source;
    const trp_token_bucket_t *rate = &source->rules.frames;
    size_t size = *meter->metered_size;
    trp_framer_state_t state = size == 0 ? meter->framing : (trp_framer_state_t){0, 0};
    trp_framed_t frame;
    TRP_ASSERT(size <= bytes.size);
    *ret_wait_ns = 0;
    while (trp_framer_next(&source->framer, &state,
                           trp_view_make(bytes.data + size, bytes.size - size),
                           &frame) == TRP_FRAMER_FRAME) {
        if (!trp_token_bucket_take(rate, meter->tokens, 1, now)) {
            *ret_wait_ns = trp_token_bucket_wait(rate, meter->tokens, now);
            break;
        }
        size += frame.consumed;
    }
    *meter->metered_size = size;
    return trp_view_make(bytes.data, *ret_wait_ns > 0 ? size : bytes.size);
}
