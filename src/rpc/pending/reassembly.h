/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers that come in pieces (docs/wire-rpc.md).
 *
 * Thread rule: with the lock of the slot's shard held. */

#ifndef TROUPE_RPC_PENDING_REASSEMBLY_H
#define TROUPE_RPC_PENDING_REASSEMBLY_H

#include "rpc/pending/entry.h"

bool trp_answer_is_part(const trp_caller_answer_t *answer);
/* Puts a piece behind those that have come; true: there are more to come. Memory is taken for what is there, never for
 * what is said to follow. */
bool trp_slot_add_part(troupe_slot_t *slot, const trp_caller_answer_t *answer);

#endif
