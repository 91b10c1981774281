/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Text that is written piece by piece: files to be generated, what the formatter gives back.
 *
 * Thread rule: an output belongs to its thread. */

#ifndef TROUPEC_OUT_H
#define TROUPEC_OUT_H

#include <stddef.h>
#include <stdio.h>

#include "base/attr.h"
#include "base/buf.h"

/* All of a contract's code; a contract is at most 1 MiB. */
constexpr uint32_t TRC_OUT_SIZE_MAX = 256u << 20;

typedef struct trc_out {
    trp_buf_t buf;
} trc_out_t;

void trc_out_init(trc_out_t *out);
void trc_out_fini(trc_out_t *out);

/* Without memory for it the program ends. */
void trc_out_put(trc_out_t *out, const char *text);
void trc_out_put_bytes(trc_out_t *out, const char *text, size_t size);
void trc_out_format(trc_out_t *out, const char *format, ...) TRP_PRINTF(2, 3);

/* Writes it to a file; one that has the same bytes is left as it is, so that what depends on it isn't built
 * again. NULL, or why it failed. */
const char *trc_out_save(const trc_out_t *out, const char *path);

#endif
