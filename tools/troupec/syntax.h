/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The messages for syntax errors.
 *
 * Thread rule: works on its parser. */

#ifndef TROUPEC_SYNTAX_H
#define TROUPEC_SYNTAX_H

#include "build.h"

constexpr int TRC_EXPECTED_MAX = 40; /* More than there are kinds of tokens. */

/* The token at `place` isn't one of the expected, which are named as in the grammar: "a name", "`;`". */
void trc_syntax_error(trc_parser_t *parser, trc_place_t place, const char *const *expected, size_t len);

#endif
