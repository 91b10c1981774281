/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Refreshes and bans that arrive while an authenticator runs. It may have read the old rights already, and its
 * connection cannot be found by session yet. So a shard lists running logins and later changes in the order of time:
 *
 *     login 1 -> ban "ann" -> login 2 -> refresh "bob"
 *
 * A login that ends takes the changes behind it. A change with no login before it is freed.
 *
 * Thread rule: any thread. The shard's mutex guards the list. */

#ifndef TROUPE_HUB_CONNECTION_LOGINS_H
#define TROUPE_HUB_CONNECTION_LOGINS_H

#include "hub/connection/identity.h"
#include "hub/state.h"

typedef struct trp_hub_login_entry {
    trp_list_link_t link;
    trp_hub_identity_t *change; /* NULL: the entry is a login. */
    bool is_ban;
} trp_hub_login_entry_t;

void trp_hub_logins_begin(trp_hub_shard_t *shard, trp_hub_login_entry_t *login);
/* Call this before searching for the session's connections. */
void trp_hub_logins_note(trp_hub_shard_t *shard, const troupe_hub_session_t *change, bool is_ban);
/* Call this once the connection can be found by its session. If the session was refreshed, `ret_identity` gets a new
 * identity. EPERM: it was banned; EOVERLOAD: changes were missed; ENOMEM. */
troupe_err_t trp_hub_logins_review(trp_hub_shard_t *shard, trp_hub_login_entry_t *login,
                                   const troupe_hub_session_t *admitted, trp_hub_identity_t **ret_identity);
/* Does nothing if the login does not run. */
void trp_hub_logins_end(trp_hub_shard_t *shard, trp_hub_login_entry_t *login);

#endif
