/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Prints a cJSON tree without changing its numbers. cJSON's own printer keeps only 15 digits where the result is close.
 *
 * Thread rule: works on the caller's memory. */

#ifndef TROUPE_PROTOCOL_JSON_PRINT_H
#define TROUPE_PROTOCOL_JSON_PRINT_H

#include "base/buf.h"

struct cJSON;

/* Appends the tree without white space. A number that is not finite becomes null.
 * EINVAL: an item has no type, or the tree is deeper than cJSON can parse; ETOOBIG, ENOMEM. */
troupe_err_t trp_json_print(const struct cJSON *json, trp_buf_t *out);

#endif
