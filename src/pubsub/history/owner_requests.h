/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a history owner does with notes about a topic.
 *
 * Thread rule: the history owner's actor. */

#ifndef TROUPE_PUBSUB_HISTORY_OWNER_REQUESTS_H
#define TROUPE_PUBSUB_HISTORY_OWNER_REQUESTS_H

#include "pubsub/history/owner_state.h"

/* APPEND, ASK: serves it, or passes it on to the node that keeps the history. */
troupe_err_t trp_history_owner_serve(trp_history_owner_t *history_owner,
                                     const trp_history_note_t *request);
/* TRANSFER: goes on with another node's history. */
troupe_err_t trp_history_owner_inherit(trp_history_owner_t *history_owner,
                                       const trp_history_note_t *transfer);
/* YIELD: gives up a history that another node keeps too. */
void trp_history_owner_yield(trp_history_owner_t *history_owner, trp_view_t topic);

#endif
