/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Composes messages, piggybacks rumors on them, and queues them as outputs. Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_CORE_SEND_H
#define TROUPE_CLUSTER_CORE_SEND_H

#include "cluster/core/view.h"

/* Sends a message if there is a connection to `to`; else asks for one if `to` is a member. True when
 * it was sent. The cluster's id is filled in; `items` may be NULL. */
bool trp_gossip_send(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire, const trp_items_t *items);

/* The same with the digest, the epoch and as many rumors as fit `rumors_size`. */
bool trp_gossip_send_rumors(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire, size_t rumors_size);

/* A message with this node's own record as its item. */
bool trp_gossip_send_self(trp_cluster_core_t *core, uint64_t to, const trp_wire_t *wire);

/* Sends one record at once, if `to` is connected. Gossip would take several rounds. `to` may be NULL. */
void trp_gossip_send_record(trp_cluster_core_t *core, const trp_member_t *to, const trp_member_t *about);

/* Sends a message without fields or items. */
bool trp_gossip_send_plain(trp_cluster_core_t *core, uint64_t to, trp_wire_type_t type);

/* A plain message to every connected member but those that are down. */
void trp_gossip_send_all(trp_cluster_core_t *core, trp_wire_type_t type);

/* Gossip does not say who has changed a member's state. So the node that orders `target` to be down or to leave tells the
 * servers and the target, for their logs. */
void trp_gossip_send_command(trp_cluster_core_t *core, uint64_t target, troupe_member_state_t state);
void trp_gossip_note_command(trp_cluster_core_t *core, uint64_t from, const trp_wire_t *gossip);

/* Sends BYE to all members, and ends this incarnation. */
void trp_gossip_send_stop(trp_cluster_core_t *core, trp_stop_reason_t reason);

/* Sends rumors to a few random members, if a round is due. */
void trp_gossip_tick(trp_cluster_core_t *core);

/* An item that says that `uid` is removed. */
void trp_gossip_removed_item(uint64_t uid, trp_item_t *ret_item);

/* Chooses up to `len` random servers that are connected, live and not unreachable, other than this node and
 * `except`. Returns their number. */
size_t trp_gossip_choose(trp_cluster_core_t *core, uint64_t except, uint64_t *ret_uids, size_t len);

/* Downs a member that has lost a split, and tells it so. */
void trp_gossip_send_verdict(trp_cluster_core_t *core, trp_member_t *member);

#endif
