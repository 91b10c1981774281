/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Floating-point numbers as text, with a point whatever the program's locale says.
 *
 * Thread rule: pure functions; the calling thread's locale is changed while it parses. */

#ifndef TROUPE_CONTRACT_FLOAT_TEXT_H
#define TROUPE_CONTRACT_FLOAT_TEXT_H

#include <stddef.h>
#include <stdint.h>

constexpr uint32_t TRP_FLOAT_TEXT_SIZE = 32; /* The longest text, including the NUL. */

/* Writes the fewest digits that parse to the same double, or float if `is_single`. Returns the size. */
size_t trp_float_text_format(double value, bool is_single, char text[TRP_FLOAT_TEXT_SIZE]);

/* Parses a JSON number. False: it is invalid or too long. */
bool trp_float_text_parse(const char *text, size_t size, double *ret_value);

#endif
