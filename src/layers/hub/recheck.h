/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A ban or a refresh is an order (sessions.h), which an outage can lose. Nobody knows which ones a node has missed, so
 * the node *rechecks* all its logins: they expire soon, and the authenticator decides about each renewal.
 *
 * With a backplane, the node that has a gap rechecks. Over the cluster, only the sender can notice a loss. So it follows
 * its orders with a confirmed publish, the probe. If that misses a member, all hubs that the sender reaches
 * probe until all members are back. Each return causes a recheck.
 *
 * Thread rule: in the callbacks of the shard's actor, or of `self`. */

#ifndef TROUPE_HUB_RECHECK_H
#define TROUPE_HUB_RECHECK_H

#include <troupe/topics.h>

#include "hub/codec/broadcast_message.h"
#include "hub/state.h"

/* Rechecks the shard's logins. If the last recheck still runs, this one follows it. */
void trp_hub_recheck_start(trp_hub_shard_t *shard);
/* Call this when the shard's actor stops. */
void trp_hub_recheck_cancel(trp_hub_shard_t *shard);

/* Orders a recheck on each node that the hub's topic reaches. With a backplane, that is only this one. */
troupe_err_t trp_hub_recheck_order(troupe_actor_t *self, troupe_hub_t *hub);
/* In a shard actor. False: the order does not concern rechecks. */
bool trp_hub_recheck_take_order(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast);

/* The root actor's state of probing. Zeroed memory is idle. */
typedef struct trp_hub_prober {
    bool is_waiting;         /* For the answer to a probe. */
    bool is_due;             /* An order has left since that probe. */
    bool has_missed;         /* A member may have missed an order since the last recheck. */
    bool has_own_order;      /* No probe has confirmed an order of this node, and the other hubs do not know that. */
    troupe_published_t last; /* The last report that has named missed members. */
} trp_hub_prober_t;

/* Call this after sending an order over the cluster, with the result of sending it. */
void trp_hub_prober_follow(troupe_actor_t *self, troupe_hub_t *hub, trp_hub_prober_t *prober, troupe_err_t sent);
/* False: the message is not for the prober. */
bool trp_hub_prober_take(troupe_actor_t *self, troupe_hub_t *hub, trp_hub_prober_t *prober,
                         const troupe_message_t *message);

#endif
