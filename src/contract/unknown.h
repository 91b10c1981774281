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

typedef enum trp_unknown {
    TRP_UNKNOWN_NONE = 0,
    TRP_UNKNOWN_FIELD,
    TRP_UNKNOWN_CHOICE, /* A value of an enum. This program cannot pack it, so no merge keeps it. */
} trp_unknown_t;

/* The last of these that the message has, at any depth. It must unpack with the layout. */
trp_unknown_t trp_unknown_find(const troupe_layout_t *layout, trp_view_t message);

/* Adds a message to `elements`, for trp_unknown_merge. ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_add_element(trp_buf_t *elements, const troupe_layout_t *layout,
                                     trp_view_t message);

/* Appends `message` to `out`, with the unknown fields of its predecessor `old`, which may be empty.
 *
 * A nested message inherits from the same field, and a map's value from the same key. A list's element inherits from
 * an element that is equal in all known fields, or else from the only one with the same id. The id is the first field,
 * if that is a text, bytes or an integer of at least 32 bits.
 *
 * Each of `elements` counts as a further element of the lists of its type in `old`. EVERSION: the layout has no such
 * list. EBODY, ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_merge(const troupe_layout_t *layout, trp_view_t message, trp_view_t old,
                               trp_view_t elements, trp_buf_t *out);

#endif
