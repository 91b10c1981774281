/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* How a connection comes by its identity: at the upgrade, by commands, and by new groups.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_CONNECTION_AUTH_H
#define TROUPE_HUB_CONNECTION_AUTH_H

#include "hub/connection/connection.h"

/* Asks the authenticator, if there is one, and opens the connection or refuses it. */
void trp_hub_auth_upgrade(trp_hub_connection_t *connection);

/* Opens it with this identity, or none, which stays the caller's; runs the hooks. */
void trp_hub_auth_open(trp_hub_connection_t *connection, trp_hub_identity_t *identity);

/* The commands. Until the first is answered the connection `is_authenticating`. */
void trp_hub_auth_login(trp_hub_connection_t *connection, troupe_text_t token);
void trp_hub_auth_logout(trp_hub_connection_t *connection);

/* Gives it these groups, if it still has that session. */
void trp_hub_auth_refresh(trp_hub_connection_t *connection, const troupe_hub_session_t *wish);

/* Closes the connection if a step of that name has failed. Returns whether all is well. */
bool trp_hub_connection_check(trp_hub_connection_t *connection, const char *step, troupe_err_t err);

#endif
