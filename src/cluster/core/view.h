/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* All changes of members go through these functions, so that each is reported to subscribers, spread as a rumor and
 * included in the digest. Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_CORE_VIEW_H
#define TROUPE_CLUSTER_CORE_VIEW_H

#include "cluster/core/state.h"

bool trp_view_is_connected(const trp_cluster_core_t *core, uint64_t uid);

/* Asks the driver to dial. `uid` is the expected node, or 0. */
void trp_view_connect(trp_cluster_core_t *core, const char *address, uint64_t uid);

/* Asks the driver to dial a member, at a limited rate. */
void trp_view_dial(trp_cluster_core_t *core, trp_member_t *member);

void trp_view_note(trp_cluster_core_t *core, trp_cluster_note_t note, uint64_t uid, uint64_t count);

void trp_view_gossip(trp_cluster_core_t *core, trp_rumor_kind_t kind, uint64_t uid, uint64_t by, uint32_t incarnation);

/* Makes this node a member, and announces it. */
void trp_view_enter(trp_cluster_core_t *core);

/* Adds a joining member from a valid identity. NULL if the table is full, or without memory. */
trp_member_t *trp_view_add(trp_cluster_core_t *core, const trp_identity_view_t *identity);

/* Advances a member's state, and ignores earlier states. For REMOVED, use trp_view_remove. */
void trp_view_set_state(trp_cluster_core_t *core, trp_member_t *member, troupe_member_state_t state);

void trp_view_set_reach(trp_cluster_core_t *core, trp_member_t *member, trp_member_reach_t reach);

/* Only a member itself raises its incarnation, so a higher one also makes it reachable. */
void trp_view_set_incarnation(trp_cluster_core_t *core, trp_member_t *member, uint32_t incarnation);

/* Refutes a suspicion by raising this node's incarnation above `than`. */
void trp_view_refute(trp_cluster_core_t *core, uint32_t than);

void trp_view_set_up_number(trp_cluster_core_t *core, trp_member_t *member, uint64_t up_number);
void trp_view_set_flags(trp_cluster_core_t *core, trp_member_t *member, uint32_t flags);

/* Closes the link to a down or removed member for good. */
void trp_view_cut(trp_cluster_core_t *core, const trp_member_t *member);

/* Removes a member for good; it is freed. Not self. */
void trp_view_remove(trp_cluster_core_t *core, trp_member_t *member);

/* Records the removal of a uid that was never in this node's table. */
void trp_view_add_tombstone(trp_cluster_core_t *core, uint64_t uid);

/* Ends this incarnation: the last thing a core does. */
void trp_view_stop(trp_cluster_core_t *core, trp_stop_reason_t reason);

/* The settled set has changed, or a member was written to directly: computes the totals and the roles
 * from all members again. */
void trp_view_changed(trp_cluster_core_t *core);

/* Reports a change of the leader or the oldest member. */
void trp_view_update_roles(trp_cluster_core_t *core);

/* A hash of the members and the settled set. Equal views have equal digests. */
uint64_t trp_view_digest(const trp_cluster_core_t *core);

/* A member's version in anti-entropy vectors. */
uint64_t trp_view_hash(const trp_member_t *member);

/* That server is suspected. A server tells its guests, and a guest tells its link. */
void trp_view_doubt(trp_cluster_core_t *core, uint64_t uid);

/* Items about a member. */
void trp_gossip_status_item(const trp_member_t *member, trp_item_t *ret_item);
void trp_gossip_member_item(const trp_member_t *member, trp_item_t *ret_item);

#endif
