/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Small choices between numbers.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_NUMBER_H
#define TROUPE_BASE_NUMBER_H

#include <stdint.h>

static inline uint64_t trp_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline uint64_t trp_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static inline uint32_t trp_min_u32(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

static inline uint32_t trp_max_u32(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* A difference that stops at 0, such as the time left until a deadline. */
static inline uint64_t trp_sub_or_zero(uint64_t a, uint64_t b)
{
    return a > b ? a - b : 0;
}

/* An option of 0 means its default. */
static inline uint32_t trp_or(uint32_t option, uint32_t fallback)
{
    return option != 0 ? option : fallback;
}

/* The same in place, for an option of any width. */
#define TRP_DEFAULT(option, fallback) ((option) = (option) != 0 ? (option) : (fallback))

#endif
