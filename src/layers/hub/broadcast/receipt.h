/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Receipts of confirmed broadcasts, which the root actor of the sender's node collects.
 *
 *     sender --expect: so many nodes--> root actor <--report: so many connections-- each shard actor
 *        ^------------receipt---------------'
 *
 * The sender knows the number of nodes, but not of their shard actors: so each report says which share
 * of its node it is. Reports may come before the expectation.
 *
 * Thread rule: in the callbacks of `self`. */

#ifndef TROUPE_HUB_BROADCAST_RECEIPT_H
#define TROUPE_HUB_BROADCAST_RECEIPT_H

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

/* Registers a confirmed broadcast, which must carry `ret_receipt_to`. `self` will get a receipt with `tag`. Errors of
 * troupe_tell. */
troupe_err_t trp_hub_receipt_expect(troupe_actor_t *self, troupe_hub_t *hub, uint64_t tag,
                                    trp_hub_receipt_to_t *ret_receipt_to);

/* Cancels the receipt of a broadcast that was not sent. */
void trp_hub_receipt_cancel(troupe_actor_t *self, const troupe_hub_t *hub, const trp_hub_receipt_to_t *receipt_to);

/* Reports how many connections a shard actor has delivered to. */
void trp_hub_receipt_report(troupe_actor_t *self, const troupe_hub_t *hub, const trp_hub_receipt_to_t *receipt_to,
                            uint64_t connections);

/* The root actor's part; its timers have the keys from 1 on. */
typedef struct trp_hub_receipts {
    troupe_hub_t *hub;
    trp_table_t tallies; /* By token. */
} trp_hub_receipts_t;

void trp_hub_receipts_init(trp_hub_receipts_t *receipts, troupe_hub_t *hub);
void trp_hub_receipts_fini(trp_hub_receipts_t *receipts);

/* Does nothing with a message that is not about receipts. */
void trp_hub_receipts_take(troupe_actor_t *self, trp_hub_receipts_t *receipts, const troupe_message_t *message);

#endif
