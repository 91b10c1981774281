/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Packs a message that a tool or a client gives as JSON, for a node that knows its type only by name.
 *
 * Thread rule: pure functions. */

#ifndef TROUPE_CONTRACT_FROM_JSON_H
#define TROUPE_CONTRACT_FROM_JSON_H

#include <troupe/contract.h>

#include "base/view.h"

/* Orders the versions of a message. The order does not depend on which member has announced its version last. */
bool trp_from_json_is_older(const troupe_layout_t *layout, const troupe_layout_t *other);

/* Frees `memory`, and packs the message into it. A member that the layout lacks is skipped, and `problem` then names it
 * although the result is OK. EBODY; ETOOBIG: beyond the limit of the memory or of the layout; ENOMEM. */
troupe_err_t trp_from_json_pack(const troupe_layout_t *layout, trp_view_t json, troupe_memory_t *memory,
                                troupe_problem_t *problem, trp_view_t *ret_packed);

#endif
