/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Public structs that begin with their `size`. A program's struct has the size of the headers that built it.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_SIZED_H
#define TROUPE_BASE_SIZED_H

#include <stdbool.h>

#include <troupe/error.h>

#include "base/attr.h"

/* Reading: a field that the program lacks is zero, and a field that the library lacks must be zero. Yields `given`, a
 * complete copy, or NULL if `given` is NULL or invalid. The copy ends with the block, and an `if` is a block. */
#define TRP_SIZED_READ(given)                                                                      \
    (TRP_LIKELY((given) == NULL || TRP_SIZED_IS_CURRENT(given))                                    \
         ? (given)                                                                                 \
         : (__typeof__(given))trp_sized_read(given, &(__typeof__((void)0, *(given))){0},           \
                                             sizeof(*(given))))

/* The same, but NULL stands for the defaults. */
#define TRP_SIZED_READ_OPTIONAL(given)                                                             \
    ((given) != NULL ? TRP_SIZED_READ(given) : &(__typeof__(*(given))){.size = sizeof(*(given))})

/* Writing: fills the fields that both sides have, and keeps the program's `size`. EINVAL: `to` is NULL or invalid. */
#define TRP_SIZED_WRITE(to, from) trp_sized_write(to, from, sizeof(*(1 ? (from) : (to))))

/* The check for a struct that cannot grow. tests/compat/test_abi.py lists these structs. */
#define TRP_SIZED_IS_CURRENT(given) ((given)->size == sizeof(*(given)))

bool trp_sized_is_valid(const void *given);
/* `copy` has `size` bytes, all zero. Returns `copy` or NULL. The comma above drops the `const` of its type. */
TRP_COLD void *trp_sized_read(const void *given, void *copy, size_t size);
troupe_err_t trp_sized_write(void *to, const void *from, size_t size);

#endif
