/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Floating-point numbers as text, with a point whatever the program's locale says.
 *
 * Thread rule: pure functions; the calling thread's locale is changed within them. */

#ifndef TROUPE_CONTRACT_FLOAT_TEXT_H
#define TROUPE_CONTRACT_FLOAT_TEXT_H

#include <stdbool.h>
#include <stddef.h>

#define TRP_FLOAT_TEXT_SIZE 32u /* Bytes that any of them needs, with the terminating zero. */

/* The fewest digits that are read as the same number; `is_single`: as the same float. Returns the
 * size. */
size_t trp_float_text_format(double value, bool is_single, char text[TRP_FLOAT_TEXT_SIZE]);

/* Reads a number as JSON has it. False: it is none, or has too many digits. */
bool trp_float_text_parse(const char *text, size_t size, double *ret_value);

#endif
