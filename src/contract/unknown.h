/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds the fields of a packed message that its layout lacks, as from a newer program. A reserved number counts as
 * known: its field was removed on purpose.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_UNKNOWN_H
#define TROUPE_CONTRACT_UNKNOWN_H

#include <troupe/contract.h>

#include "base/buf.h"

typedef enum trp_unknown {
    TRP_UNKNOWN_NONE = 0,
    TRP_UNKNOWN_FIELD,
    TRP_UNKNOWN_CHOICE, /* A value of an enum. This program cannot pack it, so no merge keeps it. */
} trp_unknown_t;

/* The last of these that the message has, at any depth. It must unpack with the layout. */
trp_unknown_t trp_unknown_find(const troupe_layout_t *layout, trp_view_t message);

/* The number of unknown fields at any depth, in `message` and in the `elements` of trp_unknown_add_element. Either may
 * be empty. A merge copies no field twice, so the difference between its input and output is what it has dropped. */
size_t trp_unknown_count(const troupe_layout_t *layout, trp_view_t message, trp_view_t elements);

/* The field that identifies such a message in a list: the one named `id`, or else `key`. NULL: it has neither. */
const troupe_layout_field_t *trp_unknown_id_field(const troupe_layout_t *layout);

/* Adds a message to `elements`, for trp_unknown_merge. ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_add_element(trp_buf_t *elements, const troupe_layout_t *layout, trp_view_t message);

/* Appends `message` to `out`, with the unknown fields of its predecessor `old`, which may be empty.
 *
 * A nested message inherits from the same field, and a map's value from the same key. A list's element inherits from
 * an element that is equal in all known fields, or else has the same id. If that leaves a doubt, it inherits nothing.
 *
 * Each of `elements` counts as a further element of the list of its type in `old`. EVERSION: the layout has no such
 * list, or several. EBODY, ETOOBIG, ENOMEM. */
troupe_err_t trp_unknown_merge(const troupe_layout_t *layout, trp_view_t message, trp_view_t old, trp_view_t elements,
                               trp_buf_t *out);

#endif
