/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session's rate limit. The protocol has the bucket's size and rate, and the session has its tokens. Thread rule:
 * the session's dispatcher. */

#ifndef TROUPE_PROTOCOL_RATE_H
#define TROUPE_PROTOCOL_RATE_H

#include <troupe/protocol.h>

#include "base/token_bucket.h"

/* Takes tokens for `cost` messages. False: too few are left, and none was taken. */
static inline bool trp_rate_take(const trp_token_bucket_t *rate, troupe_protocol_session_t *session, uint32_t cost,
                                 uint64_t now_ns)
{
    trp_token_bucket_fill_t fill = {
        .tokens = session->tokens, .at_ns = session->metered_ns, .is_used = session->is_metered != 0};
    bool is_enough = trp_token_bucket_take(rate, &fill, cost, now_ns);
    session->tokens = fill.tokens;
    session->metered_ns = fill.at_ns;
    session->is_metered = 1;
    return is_enough;
}

#endif
