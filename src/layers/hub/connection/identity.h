/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An identity: the hub's copy of a troupe_hub_session_t, in one block that a connection and its
 * requests share. ("Session" is the gateway's word within the library.)
 *
 * Thread rule: the connection's dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_IDENTITY_H
#define TROUPE_HUB_CONNECTION_IDENTITY_H

#include <troupe/hub.h>

#include "rpc/login.h"

typedef struct trp_hub_identity {
    troupe_hub_session_t session;
    size_t refs;
    trp_login_times_t times; /* From the login that has made it. */
    troupe_text_t groups[];  /* Followed by all the texts. */
} trp_hub_identity_t;

#define TRP_HUB_RULE_SESSION                                                                                           \
    "a session's id, user and groups must each be 1 to 255 bytes of UTF-8, with at most "                              \
    "256 groups"

/* EINVAL: the session is invalid; ENOMEM. */
troupe_err_t trp_hub_identity_create(const troupe_hub_session_t *session, trp_hub_identity_t **ret_identity);

/* All three accept NULL, which means anonymous. */
trp_hub_identity_t *trp_hub_identity_ref(trp_hub_identity_t *identity);
void trp_hub_identity_unref(trp_hub_identity_t **identity_p);

static inline const troupe_hub_session_t *trp_hub_identity_session(const trp_hub_identity_t *identity)
{
    return identity != nullptr ? &identity->session : nullptr;
}

/* Whether changing to `identity` ends the session `before`. */
static inline bool trp_hub_identity_ends(const trp_hub_identity_t *identity, const troupe_hub_session_t *before)
{
    return before != nullptr && (identity == nullptr || !troupe_text_equal(before->id, identity->session.id));
}

#endif
