/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Delivery: from a message block to the mailbox, the channel, the link or the dead letters.
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ACTOR_DELIVERY_DELIVER_H
#define TROUPE_ACTOR_DELIVERY_DELIVER_H

#include <stddef.h>
#include <stdint.h>

#include "actor/delivery/system_message.h"
#include "actor/memory/cell_extra.h"
#include "actor/scheduler/dispatcher.h"
#include "base/view.h"

/* ---- on this dispatcher ---------------------------------------------------------------------- */

/* Drops a system message whose target has ended or never existed. A watch is answered first. */
void trp_deliver_system_dead(trp_dispatcher_t *d, trp_message_t *message);
/* Runs the queued tasks. Outside callbacks. */
void trp_dispatcher_run_tasks(trp_dispatcher_t *d);

/* ---- system messages ------------------------------------------------------------------------- */

/* Offers a system message to a link. Returns TROUPE_DROP_LEN on success. Otherwise returns the reason, and counts
 * nothing. */
troupe_drop_t trp_system_offer(trp_dispatcher_t *d, troupe_ref_t to, trp_system_kind_t kind, uint64_t sender,
                               trp_view_t body);

/* ---- dead letters ---------------------------------------------------------------------------- */

/* Like trp_drop, for a message to an actor of this dispatcher. The hook `undelivered` may handle it instead. */
void trp_drop_undelivered(trp_dispatcher_t *d, trp_message_t *message, troupe_drop_t reason);
/* Frees an undelivered message and its payload at shutdown. */
void trp_leftover_free(trp_dispatcher_t *d, trp_message_t *message);
/* The same for a whole channel, including its overflow list if the producer has gone. */
void trp_leftovers_free(trp_dispatcher_t *d, trp_channel_t *channel, bool has_no_owner);

#endif
