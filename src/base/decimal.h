/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The decimal digits of an integer, for encoders in which printf would take most of the time.
 *
 * Thread rule: a pure function. */

#ifndef TROUPE_BASE_DECIMAL_H
#define TROUPE_BASE_DECIMAL_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

constexpr size_t TRP_DECIMAL_DIGITS_MAX = 20;

/* Writes the digits so that they end before `end`, and returns the first. */
static inline char *trp_decimal_write(uint64_t number, char *end)
{
    static const char pairs[] = "00010203040506070809101112131415161718192021222324252627282930313233343536373839"
                                "40414243444546474849505152535455565758596061626364656667686970717273747576777879"
                                "8081828384858687888990919293949596979899";
    char *at = end;
    for (; number >= 100; number /= 100) {
        at -= 2;
        memcpy(at, pairs + 2 * (number % 100), 2);
    }

    if (number >= 10) {
        return memcpy(at - 2, pairs + 2 * number, 2);
    }
    at[-1] = (char)('0' + number);
    return at - 1;
}

#endif
