/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mediator: the part of pub/sub that a node has once, on its system dispatcher. It keeps the
 * directory and the registry, tells the dispatchers of changes, and acknowledges subscriptions once
 * every dispatcher (and, if asked, every member) knows of them. No publish passes through it.
 *
 * Thread rule: the system dispatcher, unless a function says otherwise. */

#ifndef TROUPE_PUBSUB_SUBSCRIBE_MEDIATOR_H
#define TROUPE_PUBSUB_SUBSCRIBE_MEDIATOR_H

#include "base/view.h"
#include "pubsub/shard.h"

/* Made before the start; begins to work when the system dispatcher's hook attaches. */
troupe_err_t trp_mediator_create(trp_pubsub_t *pubsub, trp_mediator_t **ret_mediator);
void trp_mediator_destroy(trp_mediator_t **mediator_p);
/* See trp_pubsub_know_only. */
troupe_err_t trp_mediator_set_filter(trp_mediator_t *mediator, trp_view_t topic);
void trp_mediator_attach(trp_mediator_t *mediator, trp_dispatcher_t *d);
void trp_mediator_detach(trp_mediator_t *mediator);

/* A control message of another node's mediator. */
void trp_mediator_receive(trp_mediator_t *mediator, uint64_t uid, trp_view_t bytes);
/* A session with that node has begun. */
void trp_mediator_on_session(trp_mediator_t *mediator, uint64_t uid);

/* Whether that version of a member's subscriptions is in effect on this node. */
bool trp_mediator_has_applied(const trp_mediator_t *mediator, uint64_t uid, uint64_t version);

/* Sends a FLUSH to each member that understands it, since an unreachable one may return. Returns their number. */
uint32_t trp_mediator_request_flush(trp_mediator_t *mediator, trp_view_t bytes);

/* Takes the node's subscriptions to topics and patterns out of the registry for good. Paths stay. Returns whether
 * all reachable members have applied that, and may be called until they have. */
bool trp_mediator_withdraw(trp_mediator_t *mediator);

/* See trp_pubsub_flush_members and trp_pubsub_shard_poll_flush. */
typedef bool (*trp_poll_flush_fn)(trp_pubsub_shard_t *shard, uint64_t node, uint64_t *token);
bool trp_mediator_flush_members(trp_mediator_t *mediator, trp_poll_flush_fn poll_flush, uint64_t *ret_arrived);

/* No acknowledgement waits for a blocked dispatcher, and its members of groups are busy. */
void trp_mediator_check_blocked(trp_dispatcher_t *d);

#endif
