/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Raffaello Giulietti's Schubfach algorithm. All numbers in an interval around a float round to that float. The
 * interval is scaled by a power of ten, so that it holds at least one integer and at most one multiple of ten. That
 * multiple is the shortest number. Without one, the closest integer is.
 *
 * The packaged implementations (double-conversion, Dragonbox, std::to_chars) are C++, and the C library's printf
 * needs twenty times as long to find the same digits by trial. */

#include "contract/float_digits.h"

#include <float.h>
#include <pthread.h>
#include <string.h>

#include "base/bits.h"

/* ---- powers of ten --------------------------------------------------------------------------- */

/* The scales of the largest and of the smallest double. */
constexpr int DIGITS_POWER_MIN = -292;
constexpr int DIGITS_POWER_MAX = 324;
/* The last power of five that has at most 128 bits. */
constexpr int DIGITS_POWER_EXACT_MAX = 55;
/* An integer of this many 32-bit words holds 5^324 * 2^160, and its highest bit divided by 5^292 keeps 160 bits. */
constexpr int DIGITS_WORDS_LEN = 30;

/* The first 128 bits of a power of ten, rounded up. They are also those of the same power of five. */
typedef struct digits_power {
    uint64_t high;
    uint64_t low;
} digits_power_t;

/* The table is computed at its first use, in less than 0.1 ms. */
static digits_power_t digits_powers[DIGITS_POWER_MAX - DIGITS_POWER_MIN + 1];
static pthread_once_t digits_once = PTHREAD_ONCE_INIT;

/* `words` is the power of five times any power of two. Its lowest word comes first. */
static void digits_store_power(int exponent, const uint32_t words[DIGITS_WORDS_LEN])
{
    int top = DIGITS_WORDS_LEN - 1;
    while (words[top] == 0) {
        top--;
    }

    const int shift = __builtin_clz(words[top]);
    uint64_t parts[4];
    for (int i = 0; i < 4; i++) {
        parts[i] = ((uint64_t)words[top - i] << 32 | words[top - i - 1]) << shift >> 32;
    }

    /* No entry's low half is all ones, so rounding up never carries. */
    const bool is_exact = exponent >= 0 && exponent <= DIGITS_POWER_EXACT_MAX;
    digits_power_t *power = &digits_powers[exponent - DIGITS_POWER_MIN];
    *power = (digits_power_t){.high = parts[0] << 32 | parts[1], .low = parts[2] << 32 | parts[3]};
    if (!is_exact) {
        power->low++;
    }
}

static void digits_compute_powers(void)
{
    uint32_t rising[DIGITS_WORDS_LEN] = {[5] = 1};
    for (int exponent = 0; exponent <= DIGITS_POWER_MAX; exponent++) {
        digits_store_power(exponent, rising);

        uint64_t carry = 0;
        for (int i = 0; i < DIGITS_WORDS_LEN; i++) {
            carry += (uint64_t)rising[i] * 5;
            rising[i] = (uint32_t)carry;
            carry >>= 32;
        }
    }

    uint32_t falling[DIGITS_WORDS_LEN] = {[DIGITS_WORDS_LEN - 1] = UINT32_C(1) << 31};
    for (int exponent = -1; exponent >= DIGITS_POWER_MIN; exponent--) {
        uint64_t rest = 0;
        for (int i = DIGITS_WORDS_LEN - 1; i >= 0; i--) {
            rest = rest << 32 | falling[i];
            falling[i] = (uint32_t)(rest / 5);
            rest %= 5;
        }

        digits_store_power(exponent, falling);
    }
}

/* ---- the shortest number --------------------------------------------------------------------- */

/* The number significand * 2^exponent. */
typedef struct digits_binary {
    uint64_t significand;
    int exponent;
    bool is_lopsided; /* At a power of two, the next smaller float is half as far away as the next larger one. */
} digits_binary_t;

/* Splits the bits of a positive float whose format has these values in <float.h>. */
static digits_binary_t digits_split(uint64_t bits, int mant_dig, int min_exp)
{
    const uint64_t hidden_bit = UINT64_C(1) << (mant_dig - 1);
    const uint64_t fraction = bits & (hidden_bit - 1);
    const int biased = (int)(bits >> (mant_dig - 1));
    if (biased == 0) {
        return (digits_binary_t){.significand = fraction, .exponent = min_exp - mant_dig};
    }

    return (digits_binary_t){.significand = hidden_bit | fraction,
                             .exponent = min_exp - mant_dig + biased - 1,
                             .is_lopsided = fraction == 0 && biased > 1};
}

/* Returns number * power / 2^128, made odd if it has a fraction. So a comparison with an even number is exact. The
 * fraction's last bit is ignored, because it may come from the rounding of the power. */
static uint64_t digits_scale(digits_power_t power, uint64_t number)
{
    uint64_t carry = 0;
    uint64_t whole = 0;
    (void)trp_bits_multiply(power.low, number, &carry);
    const uint64_t fraction = trp_bits_multiply(power.high, number, &whole) + carry;

    /* These choices follow the digits, which no branch predictor can guess, so they are sums. */
    whole += fraction < carry ? 1 : 0;
    return whole | (fraction > 1 ? 1 : 0);
}

static trp_decimal_t digits_shortest(digits_binary_t binary)
{
    /* The factors are log10(2), log10(4 / 3) and log2(10) in fixed point. */
    const int exponent = (binary.exponent * 1262611 - (binary.is_lopsided ? 524031 : 0)) >> 22;
    const int shift = binary.exponent + ((-exponent * 1741647) >> 19) + 1;
    const digits_power_t power = digits_powers[-exponent - DIGITS_POWER_MIN];

    /* The value and its interval, in quarters. Ties round to even, so an odd significand lacks the interval's ends. */
    const uint64_t quarters = 4 * binary.significand;
    const uint64_t inset = binary.significand % 2;
    const uint64_t value = digits_scale(power, quarters << shift);
    const uint64_t low = digits_scale(power, (quarters - (binary.is_lopsided ? 1 : 2)) << shift) + inset;
    const uint64_t high = digits_scale(power, (quarters + 2) << shift) - inset;

    const uint64_t tens = value / 40;
    const bool has_ten_below = low <= 40 * tens;
    const bool has_ten_above = 40 * tens + 40 <= high;
    if (tens > 0 && has_ten_below != has_ten_above) {
        return (trp_decimal_t){.digits = tens + (has_ten_above ? 1 : 0), .exponent = exponent + 1};
    }

    const uint64_t ones = value / 4;
    const bool has_one_below = low <= 4 * ones;
    const bool has_one_above = 4 * ones + 4 <= high;
    const bool is_above_closer = value % 4 + ones % 2 > 2;
    const bool rounds_up = has_one_below != has_one_above ? has_one_above : is_above_closer;
    return (trp_decimal_t){.digits = ones + (rounds_up ? 1 : 0), .exponent = exponent};
}

static void digits_drop_zeros(trp_decimal_t *decimal, uint64_t power, int exponent)
{
    while (decimal->digits % power == 0) {
        decimal->digits /= power;
        decimal->exponent += exponent;
    }
}

trp_decimal_t trp_float_digits(double value, bool is_single)
{
    (void)pthread_once(&digits_once, digits_compute_powers);

    digits_binary_t binary;
    if (is_single) {
        uint32_t bits = 0;
        memcpy(&bits, &(float){(float)value}, sizeof(bits));
        binary = digits_split(bits, FLT_MANT_DIG, FLT_MIN_EXP);
    } else {
        uint64_t bits = 0;
        memcpy(&bits, &value, sizeof(bits));
        binary = digits_split(bits, DBL_MANT_DIG, DBL_MIN_EXP);
    }

    /* A price ends in a dozen zeros. */
    trp_decimal_t decimal = digits_shortest(binary);
    digits_drop_zeros(&decimal, 10000, 4);
    digits_drop_zeros(&decimal, 10, 1);
    return decimal;
}
