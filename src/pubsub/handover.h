/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hand-over: a keeper that leaves gives its histories to those that stay.
 *
 *     PAUSING        PAUSE -> all, PAUSED <- all     they hold their requests, and all earlier
 *                                                    ones have been served
 *     TRANSFERRING   TRANSFER -> each history's heir
 *     CONFIRMING     PAUSE -> all, PAUSED <- all     the heirs have them
 *     RETIRED        RESUME -> all
 *
 * Forwarding instead of pausing would let a publisher's later appends overtake its earlier ones.
 * Each wait has a deadline; a history that is lost on the way begins anew, which readers see.
 *
 * Thread rule: the keeper's actor. */

#ifndef TROUPE_PUBSUB_HANDOVER_H
#define TROUPE_PUBSUB_HANDOVER_H

#include "pubsub/keeper_state.h"

/* PAUSE, PAUSED or RESUME of another keeper. */
troupe_err_t trp_handover_receive(trp_keeper_t *keeper, troupe_ref_t sender,
                                  const trp_note_t *note);
/* Takes the next step, if one is due. */
troupe_err_t trp_handover_advance(trp_keeper_t *keeper);
/* Whether any keeper is leaving, so that steps may become due with time. */
bool trp_handover_is_under_way(trp_keeper_t *keeper);
/* Whether this node's requests have to wait for another keeper. */
bool trp_handover_is_paused(const trp_keeper_t *keeper);

#endif
