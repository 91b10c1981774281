/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Comparisons that ignore the case of ASCII letters. strcasecmp follows the program's locale, and in Turkish "I" is not
 * the capital of "i".
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_ASCII_H
#define TROUPE_BASE_ASCII_H

#include <stddef.h>
#include <stdint.h>

static inline int trp_ascii_lower(char letter)
{
    if (letter >= 'A' && letter <= 'Z') {
        return letter - 'A' + 'a';
    }
    return (unsigned char)letter;
}

/* As strncasecmp in the locale "C". */
static inline int trp_ascii_ncasecmp(const char *a, const char *b, size_t size_max)
{
    for (size_t i = 0; i < size_max; i++) {
        const int difference = trp_ascii_lower(a[i]) - trp_ascii_lower(b[i]);
        if (difference != 0 || a[i] == '\0') {
            return difference;
        }
    }
    return 0;
}

static inline int trp_ascii_casecmp(const char *a, const char *b)
{
    return trp_ascii_ncasecmp(a, b, SIZE_MAX);
}

#endif
