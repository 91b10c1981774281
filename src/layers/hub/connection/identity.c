/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/connection/identity.h"

#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "hub/codec/broadcast_message.h"

static bool session_check(const troupe_hub_session_t *session)
{
    if (session == nullptr || !trp_hub_is_name(session->id)) {
        return false;
    }
    if (session->user.size > 0 && !trp_hub_is_name(session->user)) {
        return false;
    }
    return trp_hub_groups_check(session->groups, session->group_len);
}

static size_t session_size(const troupe_hub_session_t *session)
{
    size_t size = session->id.size + session->user.size;
    for (size_t i = 0; i < session->group_len; i++) {
        size += sizeof(session->groups[i]) + session->groups[i].size;
    }
    return size;
}

troupe_err_t trp_hub_identity_create(const troupe_hub_session_t *session, trp_hub_identity_t **ret_identity)
{
    if (!session_check(session)) {
        return TROUPE_EINVAL;
    }

    trp_hub_identity_t *identity = trp_alloc(sizeof(*identity) + session_size(session));
    if (identity == nullptr) {
        return TROUPE_ENOMEM;
    }

    char *cursor = (char *)&identity->groups[session->group_len];
    identity->refs = 1;
    identity->times = (trp_login_times_t){.renew_ns = TRP_CLOCK_NEVER, .end_ns = TRP_CLOCK_NEVER, .expires_ms = 0};
    identity->session.id = trp_hub_text_keep(session->id, &cursor);
    identity->session.user = trp_hub_text_keep(session->user, &cursor);
    identity->session.groups = identity->groups;
    identity->session.group_len = session->group_len;

    for (size_t i = 0; i < session->group_len; i++) {
        identity->groups[i] = trp_hub_text_keep(session->groups[i], &cursor);
    }

    *ret_identity = identity;
    return TROUPE_OK;
}

trp_hub_identity_t *trp_hub_identity_ref(trp_hub_identity_t *identity)
{
    if (identity != nullptr) {
        identity->refs++;
    }
    return identity;
}

void trp_hub_identity_unref(trp_hub_identity_t **identity_p)
{
    trp_hub_identity_t *identity = *identity_p;
    if (identity == nullptr) {
        return;
    }

    TRP_ASSERT(identity->refs > 0);
    identity->refs--;
    if (identity->refs == 0) {
        trp_free(identity);
    }
    *identity_p = nullptr;
}
