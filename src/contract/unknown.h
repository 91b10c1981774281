/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the fields of a packed message that its layout lacks, as from a newer program. A reserved number counts as
 * known: its field was removed on purpose.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_UNKNOWN_H
#define TROUPE_CONTRACT_UNKNOWN_H

#include <troupe/layout.h>

#include "base/buf.h"

/* `message` must unpack with the layout. Appends its own unknown fields to `fields`, each as its number and value.
 * EVERSION: it also has an unknown value of an enum, or an unknown field in a nested message. If `fields` is NULL, that
 * goes for its own fields too. ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_find(const troupe_layout_t *layout, trp_view_t message, trp_buf_t *fields);

/* Appends the packed message, with those fields in their places. EBODY, ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_merge(trp_view_t message, trp_view_t fields, trp_buf_t *out);

#endif
