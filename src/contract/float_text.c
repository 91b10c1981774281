/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The C library's conversions, which are exact, within the C locale. That takes no memory. */

#include "contract/float_text.h"

#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Digits that always suffice, and that often do. */
#define FLOAT_TEXT_SINGLE_DIGITS 9
#define FLOAT_TEXT_DOUBLE_DIGITS 17
#define FLOAT_TEXT_DIGITS_SPARED 3

static size_t float_text_format_here(double value, bool is_single, char text[TRP_FLOAT_TEXT_SIZE])
{
    int enough = is_single ? FLOAT_TEXT_SINGLE_DIGITS : FLOAT_TEXT_DOUBLE_DIGITS;
    int size = 0;
    for (int digits = enough - FLOAT_TEXT_DIGITS_SPARED; digits <= enough; digits++) {
        size = snprintf(text, TRP_FLOAT_TEXT_SIZE, "%.*g", digits, value);
        double again = is_single ? (double)strtof(text, NULL) : strtod(text, NULL);
        if (!(again < value || again > value)) {
            break;
        }
    }
    return size > 0 ? (size_t)size : 0;
}

size_t trp_float_text_format(double value, bool is_single, char text[TRP_FLOAT_TEXT_SIZE])
{
    locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    locale_t before = uselocale(plain);
    size_t size = float_text_format_here(value, is_single, text);
    (void)uselocale(before);
    if (plain != (locale_t)0) {
        freelocale(plain);
    }
    return size;
}

/* The digits from `at` on; NULL: there are none. */
static const char *float_text_pass_digits(const char *at)
{
    size_t len = strspn(at, "0123456789");
    return len > 0 ? at + len : NULL;
}

/* As RFC 8259 has it: no plus, no needless zeros, digits on both sides of the point. */
static bool float_text_is_number(const char *at)
{
    at += *at == '-' ? 1 : 0;
    at = *at == '0' ? at + 1 : float_text_pass_digits(at);
    if (at != NULL && *at == '.') {
        at = float_text_pass_digits(at + 1);
    }
    if (at != NULL && (*at == 'e' || *at == 'E')) {
        at += 1;
        at = float_text_pass_digits(at + (*at == '+' || *at == '-' ? 1 : 0));
    }
    return at != NULL && *at == '\0';
}

/* A copy with a zero at its end, if it is a number. */
static bool float_text_copy(const char *text, size_t size, char copy[TRP_FLOAT_TEXT_DIGITS_MAX + 1])
{
    if (size == 0 || size > TRP_FLOAT_TEXT_DIGITS_MAX || memchr(text, '\0', size) != NULL) {
        return false;
    }
    memcpy(copy, text, size);
    copy[size] = '\0';
    return float_text_is_number(copy);
}

bool trp_float_text_check(const char *text, size_t size)
{
    char copy[TRP_FLOAT_TEXT_DIGITS_MAX + 1];
    return float_text_copy(text, size, copy);
}

bool trp_float_text_parse(const char *text, size_t size, double *ret_value)
{
    char copy[TRP_FLOAT_TEXT_DIGITS_MAX + 1];
    if (!float_text_copy(text, size, copy)) {
        return false;
    }
    locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    locale_t before = uselocale(plain);
    *ret_value = strtod(copy, NULL);
    (void)uselocale(before);
    if (plain != (locale_t)0) {
        freelocale(plain);
    }
    return true;
}
