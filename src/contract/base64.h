/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bytes as text, as RFC 4648 has it in section 4.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_BASE64_H
#define TROUPE_CONTRACT_BASE64_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Encodes one to three bytes. */
void trp_base64_encode(const uint8_t *data, size_t size, char out[4]);

/* Bytes that a text of that size may stand for, at most. */
#define TRP_BASE64_SIZE_MAX(size) ((size) / 4 * 3 + 3)

/* Decodes a whole text; the padding at its end may be missing. False: it is none. */
bool trp_base64_decode(const char *text, size_t size, uint8_t *out, size_t *ret_size);

#endif
