/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The examples of bytes in the documents, for tests that hold them against the code. */

#ifndef TROUPE_SUPPORT_DOCUMENT_H
#define TROUPE_SUPPORT_DOCUMENT_H

#include <stddef.h>
#include <stdint.h>

/* Reads the example between `<!-- MARK: begin -->` and `<!-- MARK: end -->`. Its lines start with four
 * spaces and bytes as pairs of hexadecimal digits, one space apart; two spaces begin a comment.
 * Returns how many bytes there are: 0 when there is no such example, or when it has more than
 * `capacity`. */
size_t document_example(const char *path, const char *mark, uint8_t *out, size_t capacity);

#endif
