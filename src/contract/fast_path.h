/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The short way for the fields that most messages consist of: numbers, references and short ASCII texts,
 * numbered below 128, in the order of their layout. Both loops call nothing and report nothing, and so keep
 * all in registers. They stop at the first field that is anything else, or wrong: pack.c and unpack.c, which
 * know every case, take that one.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_FAST_PATH_H
#define TROUPE_CONTRACT_FAST_PATH_H

#include <stdint.h>

#include <troupe/layout.h>

/* Writes fields from `field` on, before `last`, to `*at`, which is moved. Returns the first that is not
 * written; bytes between `*at` and `end` may have been changed. */
const troupe_layout_field_t *trp_fast_path_pack(const troupe_layout_field_t *field,
                                                const troupe_layout_field_t *last,
                                                const char *message, uint8_t **at,
                                                const uint8_t *end);

/* Reads them likewise. Of the first that is not read nothing is changed in the message. */
const troupe_layout_field_t *trp_fast_path_unpack(const troupe_layout_field_t *field,
                                                  const troupe_layout_field_t *last, char *message,
                                                  const uint8_t **at, const uint8_t *end);

#endif
