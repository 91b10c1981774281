/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The fast path for common fields: numbers, references and short ASCII texts, numbered below 128 and in layout
 * order. Both loops make no calls and report no errors, so their state stays in registers. They stop at the first
 * other or invalid field, and leave it to pack.c or unpack.c.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_FAST_PATH_H
#define TROUPE_CONTRACT_FAST_PATH_H

#include <stdint.h>

#include <troupe/contract.h>

/* Whether all fields are common and always present, and the message's head is one byte. */
bool trp_fast_path_is_common(const troupe_layout_t *layout, bool *ret_has_text);

/* Writes the fields in [`field`, `last`) and advances `*at`. Returns the first field not written. Bytes between
 * `*at` and `end` may have been overwritten. */
const troupe_layout_field_t *trp_fast_path_pack(const troupe_layout_field_t *field, const troupe_layout_field_t *last,
                                                const char *message, uint8_t **at, const uint8_t *end);

/* Reads fields likewise. The member of the returned field is left unchanged. */
const troupe_layout_field_t *trp_fast_path_unpack(const troupe_layout_field_t *field, const troupe_layout_field_t *last,
                                                  char *message, const uint8_t **at, const uint8_t *end);

static inline bool trp_fast_path_has_reals(const troupe_layout_field_t *field)
{
    return (field->type.value == TROUPE_VALUE_F32 || field->type.value == TROUPE_VALUE_F64) &&
           field->form == TROUPE_FORM_LIST;
}

/* Writes the first elements of a list of floats or doubles, as far as they fit, and advances `*at`. Returns their
 * number. */
uint32_t trp_fast_path_pack_reals(const troupe_layout_field_t *field, const char *elements, uint32_t len, uint8_t **at,
                                  const uint8_t *end);

/* Reads elements likewise, for as long as they have the list's own width. */
uint32_t trp_fast_path_unpack_reals(const troupe_layout_field_t *field, char *elements, uint32_t len,
                                    const uint8_t **at, const uint8_t *end);

#endif
