/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a keeper does with notes about a topic.
 *
 * Thread rule: the keeper's actor. */

#ifndef TROUPE_PUBSUB_KEEPER_SERVE_H
#define TROUPE_PUBSUB_KEEPER_SERVE_H

#include "pubsub/keeper_state.h"

/* APPEND, ASK: serves it, or passes it on to the node that keeps the history. */
troupe_err_t trp_keeper_serve(trp_keeper_t *keeper, const trp_note_t *request);
/* TRANSFER: goes on with another node's history. */
troupe_err_t trp_keeper_inherit(trp_keeper_t *keeper, const trp_note_t *transfer);
/* YIELD: gives up a history that another node keeps too. */
void trp_keeper_yield(trp_keeper_t *keeper, trp_view_t topic);

#endif
