/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Arrays as clang-format lays them out: from five elements on in columns, as few as give the fewest lines, unless the
 * elements of one column differ too much. */

#include <string.h>

#include "base/assert.h"
#include "c_text.h"

#define ELEMENTS_INDENT 4u
#define ELEMENTS_WIDTH 96u /* Without the indentation. */
#define ELEMENTS_ALONE 4u  /* So many stand on lines of their own. */
#define ELEMENTS_COLUMNS_MAX 33u
#define ELEMENTS_DIFFERENCE_MAX 10u

/* The widths of `columns` columns, commas included. Returns whether they may be used. */
static bool elements_measure(const char *const *elements, size_t len, size_t columns,
                             size_t ret_widths[ELEMENTS_COLUMNS_MAX])
{
    TRP_ASSERT(columns > 0 && columns <= ELEMENTS_COLUMNS_MAX);
    size_t lowest[ELEMENTS_COLUMNS_MAX];
    size_t total = columns - 1;
    for (size_t i = 0; i < columns; i++) {
        lowest[i] = ELEMENTS_WIDTH;
        ret_widths[i] = 0;
    }
    for (size_t i = 0; i < len; i++) {
        size_t width = strlen(elements[i]) + 1;
        size_t column = i % columns;
        ret_widths[column] = width > ret_widths[column] ? width : ret_widths[column];
        lowest[column] = width < lowest[column] ? width : lowest[column];
    }
    bool is_even = true;
    for (size_t i = 0; i < columns; i++) {
        total += ret_widths[i];
        is_even =
            is_even && (i + 1 == columns || ret_widths[i] <= lowest[i] + ELEMENTS_DIFFERENCE_MAX);
    }
    return columns == 1 || (is_even && total <= ELEMENTS_WIDTH);
}

static size_t elements_choose(const char *const *elements, size_t len)
{
    size_t widths[ELEMENTS_COLUMNS_MAX];
    size_t best = 0;
    for (size_t columns = ELEMENTS_COLUMNS_MAX; columns > 0 && len > ELEMENTS_ALONE; columns--) {
        if (columns > len || !elements_measure(elements, len, columns, widths)) {
            continue;
        }
        if (best != 0 && (len + columns - 1) / columns > (len + best - 1) / best) {
            break;
        }
        best = columns;
    }
    return best != 0 ? best : 1;
}

void trc_c_elements(trc_out_t *out, const char *const *elements, size_t len)
{
    size_t widths[ELEMENTS_COLUMNS_MAX];
    size_t columns = elements_choose(elements, len);
    (void)elements_measure(elements, len, columns, widths);
    for (size_t i = 0; i < len; i++) {
        size_t column = i % columns;
        bool is_end = column + 1 == columns || i + 1 == len;
        trc_out_format(out, "%*s%s,", column == 0 ? (int)ELEMENTS_INDENT : 0, "", elements[i]);
        if (is_end) {
            trc_out_put(out, "\n");
        } else {
            trc_out_format(out, "%*s", (int)(widths[column] - strlen(elements[i])), "");
        }
    }
}
