/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The router: finds the owner of a shard for the mail of one dispatcher, and keeps that mail in order when the owner
 * changes.
 *
 *                 .--- a keyed message comes back, or another node wants the shard -----.
 *                 v                                                                     |
 *     marker along the old route --> markers to the node that wants the shard --> ticket: mail flows
 *
 * An owner returns every keyed message whose ticket has ended, and a ticket never becomes valid again. So when the
 * marker is back, all undelivered mail is back too. The router sends that mail first, and then the mail that has waited
 * meanwhile.
 *
 * If the session with the owner ends, the next mail begins the same way. So it waits here for the owner or its successor.
 *
 * While that node gives no ticket, *probes* ask whether the previous owner has reopened the shard (region/move.h).
 *
 * Thread rule: owner dispatcher. */

#ifndef TROUPE_ENTITY_MAIL_ROUTER_H
#define TROUPE_ENTITY_MAIL_ROUTER_H

#include "entity/mail/keyed_message.h"

/* How a service's requests reach the front actor of the node that owns their key. */
typedef struct trp_call_forward {
    /* ENOTREADY: the versions of the contract are being compared. ENOENT: that front is not announced. */
    troupe_err_t (*check)(const void *context, troupe_ref_t front);
    /* Takes over a request, which is a message with its caller as the sender. */
    void (*send)(trp_dispatcher_t *d, const void *context, trp_message_t *request, troupe_ref_t front);
} trp_call_forward_t;

/* The ticket with which a shard's mail leaves at once, or none. */
troupe_ref_t trp_router_ticket(const trp_local_t *local, uint32_t kind, uint32_t shard);

/* Takes over a local keyed message, which is counted as made. Parks the running actor if much mail waits. */
void trp_router_send(trp_local_t *local, trp_keyed_message_view_t *keyed);

/* Takes over a keyed message with TRP_OP_RETURN. */
void trp_router_take_back(trp_local_t *local, trp_keyed_message_view_t *keyed);

/* Says what happens to a kind's keyed messages with TRP_MAIL_CALL whose owner is another node. ENOMEM. */
troupe_err_t trp_router_set_forward(trp_local_t *local, uint32_t kind, const trp_call_forward_t *forward,
                                    const void *context);

/* Sends the saved state of an entity that has stopped here to its next owner, ahead of other mail. */
void trp_router_send_state(trp_local_t *local, const trp_entity_t *entity, const troupe_store_row_t *state);

/* Has the next owner start an entity that has stopped here. */
void trp_router_send_start(trp_local_t *local, const trp_entity_t *entity);

/* A task with a trp_routes_change_t. */
void trp_router_on_offers(trp_dispatcher_t *d, void *payload, size_t size);

/* Drops what waits. */
void trp_router_fini(trp_local_t *local);

#endif
