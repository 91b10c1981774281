/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which target sets a connection is in, and why: implicitly, through its session, or by a join.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_BROADCAST_MEMBERSHIP_H
#define TROUPE_HUB_BROADCAST_MEMBERSHIP_H

#include "hub/connection/connection.h"

/* Adds the connection to the set of all connections, and to its own set. ESTOPPED: the hub has ended; ENOMEM. */
troupe_err_t trp_hub_membership_begin(trp_hub_connection_t *connection);

/* Leaves all target sets, and releases the identity. */
void trp_hub_membership_end(trp_hub_connection_t *connection);

/* Replaces the connection's identity, and takes a reference; NULL means anonymous. Groups of both identities are
 * never left. After an error the memberships are incomplete, and the connection must be closed. */
troupe_err_t trp_hub_membership_identify(trp_hub_connection_t *connection, trp_hub_identity_t *identity);

/* Asks `may_join` again about the groups that the client has joined, and leaves those that it refuses. */
void trp_hub_membership_review(trp_hub_connection_t *connection);

/* As troupe_hub_join, _leave and _is_member. `group` must be a valid name. */
troupe_err_t trp_hub_membership_join(trp_hub_connection_t *connection, troupe_text_t group, trp_hub_claim_t claim);
troupe_err_t trp_hub_membership_leave(trp_hub_connection_t *connection, troupe_text_t group);
bool trp_hub_membership_has(const trp_hub_connection_t *connection, troupe_text_t group);

#endif
