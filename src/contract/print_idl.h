/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Prints a description in the contract language (spec/contract.md). The output compiles to the same hash.
 * Imported declarations follow as further contracts.
 *
 * Thread rule: a pure function. */

#ifndef TROUPE_CONTRACT_PRINT_IDL_H
#define TROUPE_CONTRACT_PRINT_IDL_H

#include <troupe/error.h>

#include "base/buf.h"
#include "contract/description.h"

/* Appends the text. ETOOBIG: beyond the buffer's limit; ENOMEM. */
troupe_err_t trp_description_write(const trp_description_t *description, trp_buf_t *out);

#endif
