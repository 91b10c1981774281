/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Moves waiting entries out of a full window, and back. The entry stays in the log, and its item becomes a cell of the
 * topic, whose name sorts it:
 *
 *     w | the consumer's id 8 | r | due time 8 | number 8        a retry
 *     w | the consumer's id 8 | k | key's hash 8 | number 8      an entry that waits for its key
 *
 * The item leaves or returns in the transaction that writes or deletes its cell. A load reads all cells once, and keeps
 * only their index (postponed.h). A seek gives the consumer a new id, and a sweep deletes the cells that no index has.
 *
 * Thread rule: as log.h. */

#ifndef TROUPE_DURABLE_OWNER_POSTPONE_POSTPONE_H
#define TROUPE_DURABLE_OWNER_POSTPONE_POSTPONE_H

#include "durable/owner/consumer/cursor_state.h"

/* Takes a cell of either kind at the load. EBODY, ENOMEM. */
troupe_err_t trp_postpone_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row);

/* Call it after the waiting workers were served. Postpones entries if one of them has got nothing, or if retries crowd out
 * new entries, and starts to read those that can return. `wake_ns` is lowered to the next time at which either may be
 * due. */
troupe_err_t trp_postpone_serve(trp_durable_topic_t *topic, trp_cursor_t *cursor, bool has_idle_worker,
                                uint64_t *wake_ns);
/* Call it with each save of the window. */
troupe_err_t trp_postpone_save(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* For a seek or a deletion: drops all postponed entries, and the pages in flight. */
troupe_err_t trp_postpone_clear(trp_durable_topic_t *topic, trp_cursor_t *cursor);
/* Starts to delete the cells that no consumer needs, if there may be any. */
troupe_err_t trp_postpone_sweep(trp_durable_topic_t *topic);

#endif
