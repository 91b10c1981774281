/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hand-over: a history owner that leaves gives its histories to those that stay.
 *
 *     PAUSING        PAUSE -> all, PAUSED <- all     they hold their requests, and all earlier
 *                                                    ones have been served
 *     TRANSFERRING   TRANSFER -> each history's heir
 *     CONFIRMING     PAUSE -> all, PAUSED <- all     the heirs have them
 *     RETIRED        RESUME -> all
 *
 * Forwarding instead of pausing would let a publisher's later appends overtake its earlier ones.
 * Each wait has a deadline; a history that is lost on the way begins again, which readers see.
 *
 * Thread rule: the history owner's actor. */

#ifndef TROUPE_PUBSUB_HISTORY_HANDOFF_H
#define TROUPE_PUBSUB_HISTORY_HANDOFF_H

#include "pubsub/history/owner_state.h"

/* PAUSE, PAUSED or RESUME of another history owner. */
troupe_err_t trp_handoff_receive(trp_history_owner_t *history_owner, troupe_ref_t sender,
                                 const trp_history_note_t *note);
/* Takes the next step, if one is due. */
troupe_err_t trp_handoff_advance(trp_history_owner_t *history_owner);
/* Whether any history owner is leaving, so that steps may become due with time. */
bool trp_handoff_is_under_way(trp_history_owner_t *history_owner);
/* Whether this node's requests have to wait for another history owner. */
bool trp_handoff_is_paused(const trp_history_owner_t *history_owner);

#endif
