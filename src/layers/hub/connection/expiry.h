/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The expiry of a connection's login: first notices, and then the end of the connection. An alarm does both, because a
 * timer's message would wait behind the connection's mail.
 *
 * Thread rule: the connection's dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_EXPIRY_H
#define TROUPE_HUB_CONNECTION_EXPIRY_H

#include "hub/connection/connection.h"
#include "rpc/login.h"

/* Replaces the expiry. ENOMEM. */
troupe_err_t trp_hub_expiry_set(trp_hub_connection_t *connection, trp_login_times_t times);
/* Notes the token of a login command. Returns true if it answers a notice, and was admitted at an earlier one. Another
 * check could then only end the login early, for example if the authenticator's clock is ahead. */
bool trp_hub_expiry_offer(trp_hub_connection_t *connection, troupe_text_t token);
void trp_hub_expiry_cancel(trp_hub_connection_t *connection);

#endif
