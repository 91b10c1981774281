/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Records the members that have crashed, were cut off or have left, as incidents for the dashboard.
 *
 * A server is back when a server with its name or its address is up. A lost guest is never back, because a new guest
 * has another port and may share its name with others.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_NODE_MONITOR_LOST_MEMBERS_H
#define TROUPE_NODE_MONITOR_LOST_MEMBERS_H

#include "node/node_private.h"

/* `members` is the node's view. */
void trp_lost_members_on_down(const trp_node_t *node, const troupe_member_t *member, const troupe_member_t *members,
                              size_t len);
void trp_lost_members_on_up(const trp_node_t *node, const troupe_member_t *member);
void trp_lost_members_on_leave(const trp_node_t *node, const troupe_member_t *member);

/* A node without a majority downs nobody, but ends its own membership. It has then lost the servers that it cannot reach.
 * They may be healthy, so that does not count towards a crash loop. */
void trp_lost_members_on_stop(const trp_node_t *node, const troupe_member_t *members, size_t len);

#endif
