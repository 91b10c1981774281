/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A token bucket: how often something may happen. Tokens are counted in billionths, so that a rate of one
 * a second adds exactly one for each nanosecond. Pure. Thread rule: a fill belongs to one thread at a
 * time. */

#ifndef TROUPE_BASE_TOKEN_BUCKET_H
#define TROUPE_BASE_TOKEN_BUCKET_H

#include <stdint.h>

#include "base/clock.h"
#include "base/number.h"

/* The settings of a bucket. */
typedef struct trp_token_bucket {
    uint32_t per_s; /* Times a second, and tokens a nanosecond; 0: without a bound. */
    uint32_t burst; /* Times at once. */
} trp_token_bucket_t;

/* The content of a bucket. Zeroed memory is a full bucket. */
typedef struct trp_token_bucket_fill {
    uint64_t tokens;
    uint64_t at_ns; /* When they were counted. */
    bool is_used;
} trp_token_bucket_fill_t;

/* With what has come in since it was counted; never more than the burst. */
static inline uint64_t trp_token_bucket_level(const trp_token_bucket_t *bucket, const trp_token_bucket_fill_t *fill,
                                              uint64_t now_ns)
{
    uint64_t full = (uint64_t)bucket->burst * TRP_NS_PER_S;
    if (!fill->is_used || bucket->per_s == 0) {
        return full;
    }

    uint64_t passed = trp_sub_or_zero(now_ns, fill->at_ns);
    uint64_t missing = trp_sub_or_zero(full, fill->tokens);
    if (passed >= missing / bucket->per_s + 1) {
        return full;
    }
    return fill->tokens + passed * bucket->per_s;
}

/* Takes tokens for `cost` times; false: there are not so many, and none was taken. */
static inline bool trp_token_bucket_take(const trp_token_bucket_t *bucket, trp_token_bucket_fill_t *fill, uint32_t cost,
                                         uint64_t now_ns)
{
    uint64_t price = (uint64_t)cost * TRP_NS_PER_S;
    uint64_t level = trp_token_bucket_level(bucket, fill, now_ns);
    bool is_enough = bucket->per_s == 0 || level >= price;

    fill->tokens = level >= price ? level - price : level;
    fill->at_ns = now_ns;
    fill->is_used = true;
    return is_enough;
}

/* How long to wait before one may be taken; 0: it may now. */
static inline uint64_t trp_token_bucket_wait(const trp_token_bucket_t *bucket, const trp_token_bucket_fill_t *fill,
                                             uint64_t now_ns)
{
    uint64_t level = trp_token_bucket_level(bucket, fill, now_ns);
    if (bucket->per_s == 0 || level >= TRP_NS_PER_S) {
        return 0;
    }
    return (TRP_NS_PER_S - level + bucket->per_s - 1) / bucket->per_s;
}

#endif
