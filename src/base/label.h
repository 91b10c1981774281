/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Labels: names of any length and with any bytes, as people read them in a table.
 *
 * A label is printable UTF-8. If a name does not fit, its label has the name's beginning, its end and a hash of the
 * whole, as in "plant.hall-1.li...e-7.pressure #5f3a09c1". So different names keep different labels, on all nodes.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_BASE_LABEL_H
#define TROUPE_BASE_LABEL_H

#include "base/view.h"

constexpr uint32_t TRP_LABEL_SIZE = 160; /* With its zero. */

/* Control characters and bytes that are not UTF-8 become \xhh. Returns `out`. */
const char *trp_label_of_name(char out[TRP_LABEL_SIZE], trp_view_t name);

/* The same for an actor's path. Percent-encoded characters are decoded, as far as that leaves the path valid. */
const char *trp_label_of_path(char out[TRP_LABEL_SIZE], const char *path);

#endif
