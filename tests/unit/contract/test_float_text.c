/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Floats and doubles as text, beside the C library's printf and strtod. */

#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "contract/float_text.h"
#include "support/check.h"

static const char *format(double value, bool is_single)
{
    static char text[TRP_FLOAT_TEXT_SIZE];
    const size_t size = trp_float_text_format(value, is_single, text);
    CHECK_EQ_U64(size, strlen(text));
    return text;
}

static void numbers_have_the_forms_of_printf(void)
{
    static const struct {
        double value;
        bool is_single;
        const char *text;
    } forms[] = {
        {0.0, false, "0"},
        {-0.0, false, "-0"},
        {-1.99, false, "-1.99"},
        {100, false, "100"},
        {0.0001, false, "0.0001"},
        {0.00001, false, "1e-05"},
        {-0.00012345678901234567, false, "-0.00012345678901234567"},
        {1e13, false, "10000000000000"},
        {1e14, false, "1e+14"},
        {1e23, false, "1e+23"},
        {9007199254740991.0, false, "9007199254740991"},
        {123456789012345680.0, false, "1.2345678901234568e+17"},
        {-DBL_MAX, false, "-1.7976931348623157e+308"},
        {DBL_TRUE_MIN, false, "5e-324"},
        {-(double)INFINITY, false, "-inf"},
        {(double)NAN, false, "nan"},
        {(double)0.1f, true, "0.1"},
        {100000, true, "100000"},
        {1000000, true, "1e+06"},
        {16777216, true, "16777216"},
        {(double)FLT_MAX, true, "3.4028235e+38"},
        {(double)FLT_TRUE_MIN, true, "1e-45"},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(forms); i++) {
        CHECK_EQ_STR(format(forms[i].value, forms[i].is_single), forms[i].text);
    }
}

static bool reads_as(const char *text, double value, bool is_single)
{
    const double read = is_single ? (double)strtof(text, nullptr) : strtod(text, nullptr);
    return !(read < value || read > value);
}

static int count_digits(const char *text)
{
    int len = 0;
    int seen = 0;
    for (text += strspn(text, "0."); *text != '\0' && *text != 'e'; text++) {
        seen += *text != '.' ? 1 : 0;
        if (*text > '0') {
            len = seen;
        }
    }
    return len;
}

/* The text reads back. With one digit less it would not, and no text of its length is closer. */
static void check_shortest(double value, bool is_single)
{
    if (!isfinite(value) || !(value > 0)) {
        return;
    }
    const char *text = format(value, is_single);
    const int len = count_digits(text);

    char shorter[512];
    char closest[512];
    (void)snprintf(shorter, sizeof(shorter), "%.*g", len - 1, value);
    (void)snprintf(closest, sizeof(closest), "%.*g", len, value);
    const bool is_too_long = len > 1 && reads_as(shorter, value, is_single);
    const bool is_too_far = reads_as(closest, value, is_single) && !reads_as(text, strtod(closest, nullptr), false);

    if (!reads_as(text, value, is_single) || is_too_long || is_too_far) {
        CHECK_FAIL("%a is written as %s", value, text);
    }
}

/* Each exponent has its own power of ten. Powers of two have a lopsided interval. */
static void numbers_of_every_exponent_have_their_shortest_text(void)
{
    uint64_t random = 1;
    for (uint64_t exponent = 0; exponent < 2048; exponent++) {
        for (uint64_t i = 0; i < 12; i++) {
            random = random * 6364136223846793005u + 1442695040888963407u;
            const uint64_t wide = (exponent << 52) + (i < 4 ? i - 1 : random >> 12);
            const uint32_t narrow = (uint32_t)((exponent % 256 << 23) + (i < 4 ? i - 1 : random >> 41));

            double real = 0;
            float single = 0;
            memcpy(&real, &wide, sizeof(real));
            memcpy(&single, &narrow, sizeof(single));
            check_shortest(real, false);
            check_shortest((double)single, true);
        }
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(numbers_have_the_forms_of_printf),
    CHECK_CASE(numbers_of_every_exponent_have_their_shortest_text),
};

CHECK_MAIN("contract.float_text", cases)
