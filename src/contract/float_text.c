/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Numbers are written in the forms of printf's %g. They are parsed by the C library in the C locale, which needs no
 * allocation. */

#include "contract/float_text.h"

#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/copy.h"
#include "base/decimal.h"
#include "base/json.h"
#include "contract/float_digits.h"

/* Zeros fill a whole number up to this many digits. A longer one has an exponent, unless all its digits count. */
constexpr int FLOAT_TEXT_SINGLE_FILLED_LEN = 6;
constexpr int FLOAT_TEXT_DOUBLE_FILLED_LEN = 14;
/* A fraction with more zeros behind its point has an exponent. */
constexpr int FLOAT_TEXT_LEADING_ZEROS_MAX = 3;

/* These take the cursor, and return the new one. */

static TRP_ALWAYS_INLINE char *float_text_put(char *at, const char *text, int size)
{
    trp_copy_short(at, text, (size_t)size);
    return at + size;
}

static char *float_text_put_exponent(char *at, int exponent)
{
    const int amount = abs(exponent);
    *at++ = 'e';
    *at++ = exponent < 0 ? '-' : '+';
    if (amount >= 100) {
        *at++ = (char)('0' + amount / 100);
    }
    *at++ = (char)('0' + amount / 10 % 10);
    *at++ = (char)('0' + amount % 10);
    return at;
}

/* Writes `len` digits, with a point behind the first `whole_len` if more follow. */
static inline char *float_text_put_digits(char *at, const char *digits, int len, int whole_len)
{
    at = float_text_put(at, digits, whole_len);
    if (len > whole_len) {
        *at++ = '.';
        at = float_text_put(at, digits + whole_len, len - whole_len);
    }
    return at;
}

static char *float_text_put_decimal(char *at, trp_decimal_t decimal, int filled_len)
{
    char space[TRP_DECIMAL_DIGITS_MAX];
    const char *digits = trp_decimal_write(decimal.digits, space + sizeof(space));
    const int len = (int)(space + sizeof(space) - digits);
    const int whole_len = len + decimal.exponent;
    if (whole_len < -FLOAT_TEXT_LEADING_ZEROS_MAX || (whole_len > len && whole_len > filled_len)) {
        return float_text_put_exponent(float_text_put_digits(at, digits, len, 1), whole_len - 1);
    }
    if (whole_len <= 0) {
        return float_text_put(float_text_put(at, "0.000", 2 - whole_len), digits, len);
    }
    if (whole_len > len) {
        memset(at, '0', FLOAT_TEXT_DOUBLE_FILLED_LEN);
        (void)float_text_put(at, digits, len);
        return at + whole_len;
    }
    return float_text_put_digits(at, digits, len, whole_len);
}

size_t trp_float_text_format(double value, bool is_single, char text[TRP_FLOAT_TEXT_SIZE])
{
    const double amount = is_single ? (double)fabsf((float)value) : fabs(value);
    char *at = text;
    if (signbit(value)) {
        *at++ = '-';
    }

    if (!isfinite(amount)) {
        at = float_text_put(at, isnan(amount) ? "nan" : "inf", 3);
    } else if (amount > 0) {
        const int filled_len = is_single ? FLOAT_TEXT_SINGLE_FILLED_LEN : FLOAT_TEXT_DOUBLE_FILLED_LEN;
        at = float_text_put_decimal(at, trp_float_digits(amount, is_single), filled_len);
    } else {
        *at++ = '0';
    }

    *at = '\0';
    return (size_t)(at - text);
}

bool trp_float_text_parse(const char *text, size_t size, double *ret_value)
{
    if (!trp_json_is_number(text, size)) {
        return false;
    }

    char copy[TRP_JSON_NUMBER_SIZE_MAX + 1];
    memcpy(copy, text, size);
    copy[size] = '\0';

    locale_t plain = newlocale(LC_ALL_MASK, "C", (locale_t)0);
    locale_t before = uselocale(plain);
    *ret_value = strtod(copy, nullptr);
    (void)uselocale(before);

    if (plain != (locale_t)0) {
        freelocale(plain);
    }
    return true;
}
