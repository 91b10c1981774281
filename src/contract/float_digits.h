/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The shortest decimal number that rounds to a given float or double.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_CONTRACT_FLOAT_DIGITS_H
#define TROUPE_CONTRACT_FLOAT_DIGITS_H

#include <stdint.h>

/* The number digits * 10^exponent. */
typedef struct trp_decimal {
    uint64_t digits;
    int exponent;
} trp_decimal_t;

/* `value` must be finite and above 0, and a float if `is_single`. Of several shortest numbers, returns the closest.
 * Its digits do not end in a zero. */
trp_decimal_t trp_float_digits(double value, bool is_single);

#endif
