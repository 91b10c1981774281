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
void trp_hub_expiry_cancel(trp_hub_connection_t *connection);

#endif
