/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Signatures that are too long for a line. clang-format tries all ways to break one and takes the cheapest; these are
 * its prices for this project's settings:
 *
 *     int f(a, b,       int             int f(             int
 *           c)          f(a, b, c)          a, b, c)       f(
 *                                                              a, b, c) */

#include <string.h>

#include "c_text.h"

#define FUNCTION_WIDTH 100u
#define FUNCTION_INDENT 4u

#define FUNCTION_PRICE_FIRST 15u /* Of the first break within or without the parentheses. */
#define FUNCTION_PRICE_TYPE 80u
#define FUNCTION_PRICE_OPEN 140u
#define FUNCTION_PRICE_COMMA 41u
#define FUNCTION_PRICE_NEVER 1000000u

typedef struct function_way {
    bool breaks_type;
    bool breaks_open;
} function_way_t;

/* The width of a parameter with what must stand behind it. */
static size_t function_width(const trc_signature_t *signature, size_t index)
{
    bool is_last = index + 1 == signature->len;
    return strlen(signature->parameters[index]) + 1 + (is_last ? strlen(signature->tail) : 0);
}

/* Where the parameters begin. */
static size_t function_column(const trc_signature_t *signature, function_way_t way)
{
    size_t indent = strspn(signature->type, " ");
    if (way.breaks_open) {
        return indent + FUNCTION_INDENT;
    }
    return (way.breaks_type ? indent : strlen(signature->type)) + strlen(signature->name) + 1;
}

/* Writes the parameters, as many on a line as there is room for, unless `out` is NULL. Returns the price. */
static size_t function_fill(const trc_signature_t *signature, size_t column, trc_out_t *out)
{
    size_t price = 0;
    size_t at = column;
    for (size_t i = 0; i < signature->len; i++) {
        size_t width = function_width(signature, i);
        bool breaks = i > 0 && at + 1 + width > FUNCTION_WIDTH;
        price += breaks ? FUNCTION_PRICE_COMMA : 0;
        price += column + width > FUNCTION_WIDTH ? FUNCTION_PRICE_NEVER : 0;
        at = (breaks || i == 0 ? column : at + 1) + width;
        if (out != NULL && breaks) {
            trc_out_format(out, "\n%*s", (int)column, "");
        }
        if (out != NULL) {
            trc_out_format(out, "%s%s%s", i > 0 && !breaks ? " " : "", signature->parameters[i],
                           i + 1 < signature->len ? "," : "");
        }
    }
    return price;
}

static size_t function_price(const trc_signature_t *signature, function_way_t way)
{
    size_t column = function_column(signature, way);
    size_t head = strlen(signature->name) + 1 + (way.breaks_type ? 0 : strlen(signature->type));
    size_t inner = function_fill(signature, column, NULL);
    size_t price = inner + (way.breaks_open ? FUNCTION_PRICE_OPEN : 0);
    price += price > 0 ? FUNCTION_PRICE_FIRST : 0;
    price += way.breaks_type ? FUNCTION_PRICE_TYPE + FUNCTION_PRICE_FIRST : 0;
    return price + (head > FUNCTION_WIDTH ? FUNCTION_PRICE_NEVER : 0);
}

static function_way_t function_choose(const trc_signature_t *signature)
{
    static const function_way_t ways[] = {
        {false, false}, {true, false}, {false, true}, {true, true}};
    /* Pointers to functions have no name before which a line could end. */
    size_t step = signature->name[0] == '(' ? 2 : 1;
    size_t best = 0;
    for (size_t i = step; i < 4; i += step) {
        if (function_price(signature, ways[i]) < function_price(signature, ways[best])) {
            best = i;
        }
    }
    return ways[best];
}

void trc_c_function(trc_out_t *out, const trc_signature_t *signature)
{
    function_way_t way = function_choose(signature);
    size_t column = function_column(signature, way);
    size_t type_size = strlen(signature->type);
    if (way.breaks_type && signature->type[type_size - 1] == ' ') {
        type_size -= 1;
    }
    trc_out_put_bytes(out, signature->type, type_size);
    trc_out_format(out, "%s%s(", way.breaks_type ? "\n" : "", signature->name);
    if (way.breaks_open) {
        trc_out_format(out, "\n%*s", (int)column, "");
    }
    (void)function_fill(signature, column, out);
    trc_out_format(out, ")%s\n", signature->tail);
}
