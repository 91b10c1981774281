/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sets a connection's identity: at the upgrade, by commands, and when its groups are refreshed.
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_CONNECTION_AUTH_H
#define TROUPE_HUB_CONNECTION_AUTH_H

#include "hub/connection/connection.h"
#include "rpc/login.h"

/* Asks the authenticator, if there is one, and opens the connection or refuses it. */
void trp_hub_auth_upgrade(trp_hub_connection_t *connection);

/* Opens the connection and runs the hooks. `identity` is borrowed, and may be NULL. */
void trp_hub_auth_open(trp_hub_connection_t *connection, trp_hub_identity_t *identity);

/* The commands `auth:`, `renew:` and `logout`. `is_authenticating` is set until a login is answered. */
void trp_hub_auth_login(trp_hub_connection_t *connection, troupe_text_t token, bool is_renewal);
void trp_hub_auth_logout(trp_hub_connection_t *connection);

/* Applies the pending refresh, if there is one and the connection still has that session. */
void trp_hub_auth_refresh(trp_hub_connection_t *connection);

/* If `err` is an error, logs it with `step`, closes the connection and returns false. */
bool trp_hub_connection_check(trp_hub_connection_t *connection, const char *step, troupe_err_t err);

/* ---- expiry ---------------------------------------------------------------------------------- */

/* The expiry of a connection's login: first notices, and then the end of the connection. An alarm does both, because a
 * timer's message would wait behind the connection's mail.
 *
 * Thread rule: the connection's dispatcher. */

/* Notes the token of a login command. Returns true if it answers a notice, and was admitted at an earlier one. Another
 * check could then only end the login early, for example if the authenticator's clock is ahead. */
bool trp_hub_expiry_offer(trp_hub_connection_t *connection, troupe_text_t token);
void trp_hub_expiry_cancel(trp_hub_connection_t *connection);

constexpr uint32_t TRP_HUB_RECHECK_MS = 10000;

/* Lets the login expire within TRP_HUB_RECHECK_MS, so that the authenticator sees the client again. A connection without
 * a socket keeps its session, which no authenticator has given it. */
void trp_hub_expiry_hasten(trp_hub_connection_t *connection);

#endif
