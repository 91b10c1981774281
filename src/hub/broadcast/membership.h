/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which target sets a connection is in, and why: by nature, by its session, or as it has joined.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_BROADCAST_MEMBERSHIP_H
#define TROUPE_HUB_BROADCAST_MEMBERSHIP_H

#include "hub/connection/connection.h"

/* Everybody's target set, and its own. ESTOPPED: the hub has ended; ENOMEM. */
troupe_err_t trp_hub_membership_begin(trp_hub_connection_t *connection);

/* Leaves all target sets, and its identity. */
void trp_hub_membership_end(trp_hub_connection_t *connection);

/* Gives it this identity, of which it takes a reference, or none. It stays in groups that both have
 * without a moment outside. After an error it is not in all that it should be, and has to be
 * closed. */
troupe_err_t trp_hub_membership_identify(trp_hub_connection_t *connection,
                                         trp_hub_identity_t *identity);

/* As troupe_hub_join, _leave and _is_member, of a name. */
troupe_err_t trp_hub_membership_join(trp_hub_connection_t *connection, troupe_text_t group);
troupe_err_t trp_hub_membership_leave(trp_hub_connection_t *connection, troupe_text_t group);
bool trp_hub_membership_has(const trp_hub_connection_t *connection, troupe_text_t group);

#endif
