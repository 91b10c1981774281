/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/keys/reload.h"

#include <string.h>

#include "net/link/dial/dialler.h"
#include "net/link/keys/gate.h"
#include "net/link/keys/tls_server.h"
#include "net/link/peer/session.h"
#include "net/link/relay/route.h"
#include "net/link/socket/inbound.h"
#include "net/link/socket/outbound.h"

static bool reload_is_revoked(const trp_link_t *link, const trp_outbound_t *conn)
{
    if (conn->server_key.text[0] != '\0' && !trp_gate_admits(link, conn->server_key.text, conn->way)) {
        return true;
    }
    return conn->is_session && !trp_gate_admits(link, conn->peer->user_id, conn->way);
}

/* Closes the connections that were made with a key which is no longer in force. */
static void reload_close(trp_link_t *link, bool has_new_key)
{
    TRP_LIST_FOREACH (at, &link->acceptor.inbounds_order) {
        const trp_inbound_t *in = TRP_CONTAINER_OF(at, trp_inbound_t, link);
        const bool is_plain_session = in->session != 0 && in->way == TRP_WAY_PLAIN;
        if (is_plain_session && (has_new_key || !trp_key_set_allows(link->keys, in->user_id))) {
            trp_listener_refuse(&link->acceptor.listener, in->fd);
        }
    }

    TRP_LIST_FOREACH_SAFE (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        trp_dial_t *dial = conn->dial;
        const bool is_revoked = reload_is_revoked(link, conn);
        if (!is_revoked && !has_new_key) {
            continue;
        }

        if (conn->is_session && is_revoked) {
            trp_session_end(link, conn->peer, TROUPE_EAUTH, "the peer's key is no longer allowed");
        } else if (conn->is_session) {
            trp_session_end(link, conn->peer, TROUPE_EUNREACHABLE, "this node has a new key");
        } else {
            trp_outbound_close(link, conn);
            if (dial != nullptr) {
                trp_dial_later(link, dial);
            }
        }
    }
}

troupe_err_t trp_keys_reload(trp_link_t *link, trp_key_set_t **keys_p)
{
    if (link->router == nullptr) {
        return TROUPE_ESTOPPED;
    }

    trp_key_set_t *old = link->keys;
    const bool has_new_key = strcmp(old->secret_key.text, (*keys_p)->secret_key.text) != 0;
    link->keys = *keys_p;
    *keys_p = nullptr;
    trp_key_set_destroy(&old);

    trp_route_check_keys(link);
    reload_close(link, has_new_key);
    if (has_new_key) {
        link->zap_stale_replies = link->zap_replies;
        trp_inbound_drop_peer(link, nullptr);
        trp_tls_server_clear(link);
    }
    return TROUPE_OK;
}
