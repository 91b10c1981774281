/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Uses the C library's exact conversions in the C locale, which needs no allocation. */

#include "contract/float_text.h"

#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json.h"

/* The digits that always suffice, and how many fewer are tried first. */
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

bool trp_float_text_parse(const char *text, size_t size, double *ret_value)
{
    char copy[TRP_JSON_NUMBER_SIZE_MAX + 1];
    if (!trp_json_is_number(text, size)) {
        return false;
    }
    memcpy(copy, text, size);
    copy[size] = '\0';
    locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    locale_t before = uselocale(plain);
    *ret_value = strtod(copy, NULL);
    (void)uselocale(before);
    if (plain != (locale_t)0) {
        freelocale(plain);
    }
    return true;
}
