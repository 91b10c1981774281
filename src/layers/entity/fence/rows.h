/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Rows of the store as bytes in a buffer, on their way between dispatchers and the writer. They never leave the
 * process.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_ENTITY_FENCE_ROWS_H
#define TROUPE_ENTITY_FENCE_ROWS_H

#include <troupe/store.h>

#include "base/buf.h"

/* Adds a copy of the row, or nothing. ETOOBIG, ENOMEM. */
troupe_err_t trp_rows_add(trp_buf_t *rows, const troupe_store_row_t *row);

/* Takes the first row, whose texts point into the bytes. False: there is none. */
bool trp_rows_take(trp_view_t *rows, troupe_store_row_t *ret_row);

/* Removes each PUT or DELETE that a later one of the same cell replaces, and returns the new length. `slots` is
 * scratch space. ENOMEM. */
troupe_err_t trp_rows_merge(troupe_store_row_t *rows, size_t len, trp_buf_t *slots, size_t *ret_len);

#endif
