/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Marks on the waiting calls of a pending table whose servants lie behind connections: by which one a call was sent. The mark is the
 * id of the attempt's servant; 0: it was sent by none so far.
 *
 * Thread rule: any. */

#ifndef TROUPE_RPC_PENDING_BY_CONNECTION_H
#define TROUPE_RPC_PENDING_BY_CONNECTION_H

#include "rpc/pending/table.h"

/* False: nobody waits under that id any more. */
bool trp_pending_table_mark(trp_pending_table_t *pending, uint64_t id, uint64_t mark);
/* Leaves the call, with its request, to whoever makes a connection. False: as above. */
bool trp_pending_table_park(trp_pending_table_t *pending, uint64_t id);

/* Under which id a slot waits for that asker; 0: it doesn't. */
uint64_t trp_pending_table_find_asker(troupe_slot_t *slot, uint64_t asker);

/* Calls `fn` for each slot that waits, with the lock of its shard held. */
typedef void (*trp_slot_visit_fn)(troupe_slot_t *slot, void *context);
void trp_pending_table_visit(trp_pending_table_t *pending, trp_slot_visit_fn fn, void *context);

/* How many wait. */
uint32_t trp_pending_table_waiting(trp_pending_table_t *pending);
/* Whether any of those is such a one. */
bool trp_pending_table_has(trp_pending_table_t *pending, trp_slot_is_one_fn is_one,
                           const void *context);
/* Whether nobody has any slot, in whichever state. */
bool trp_pending_table_is_unused(trp_pending_table_t *pending);

#endif
