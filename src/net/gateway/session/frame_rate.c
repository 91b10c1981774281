/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/gateway/session/frame_rate.h"

#include "base/assert.h"

trp_view_t trp_frame_rate_look(const trp_frame_rate_t *frame_rate, trp_view_t bytes, uint64_t now,
                               uint64_t *ret_wait_ns)
{
    const trp_session_origin_t *source = frame_rate->source;
    const trp_token_bucket_t *rate = &source->rules.frames;
    size_t size = *frame_rate->metered_size;
    trp_framer_state_t state = size == 0 ? frame_rate->framing : (trp_framer_state_t){0, 0};
    trp_framed_t frame;
    TRP_ASSERT(size <= bytes.size);
    *ret_wait_ns = 0;
    while (trp_framer_next(&source->framer, &state,
                           trp_view_make(bytes.data + size, bytes.size - size),
                           &frame) == TRP_FRAMER_FRAME) {
        if (!trp_token_bucket_take(rate, frame_rate->tokens, 1, now)) {
            *ret_wait_ns = trp_token_bucket_wait(rate, frame_rate->tokens, now);
            break;
        }
        size += frame.consumed;
    }
    *frame_rate->metered_size = size;
    return trp_view_make(bytes.data, *ret_wait_ns > 0 ? size : bytes.size);
}
