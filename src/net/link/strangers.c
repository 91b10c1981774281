/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Greeting strangers, and forgetting them. */

#include "net/link/strangers.h"

#include "net/link/ins.h"
#include "net/link/session.h"

/* Of the connections that a node may have: a stranger is dialled back, which takes more descriptors than one. */
#define STRANGERS_SHARE 16u

/* Who waits for an answer is told, so that it tries again soon. */
static void strangers_dismiss(trp_link_t *link, const trp_peer_t *peer)
{
    TRP_LIST_FOREACH (at, &link->ins_order) {
        const trp_in_t *in = TRP_CONTAINER_OF(at, trp_in_t, link);
        if (in->peer == peer) {
            trp_handshake_dismiss(link, trp_view_make(in->routing_id, in->routing_id_size),
                                  TROUPE_EFULL);
        }
    }
}

/* Forgets those that came up to that time, and the oldest while there are too many. */
static void strangers_forget(trp_link_t *link, uint64_t until_ns)
{
    trp_peer_t *peer = NULL;
    while ((peer = trp_peers_stranger(&link->registry, until_ns, link->strangers_max)) != NULL) {
        strangers_dismiss(link, peer);
        (void)trp_session_let_go(link, peer);
        trp_peer_unref(&peer);
    }
}

static void strangers_on_timer(trp_link_t *link, void *owner)
{
    const uint64_t patience = link->stranger_ns;
    (void)owner;
    strangers_forget(link, link->now > patience ? link->now - patience : 0);
    trp_peer_t *next = trp_peers_stranger(&link->registry, UINT64_MAX, 0);
    if (next != NULL) {
        trp_timer_set(link, &link->strangers_timer, next->greeted_ns + patience - link->now);
    }
    trp_peer_unref(&next);
}

void trp_strangers_init(trp_link_t *link)
{
    uint32_t share = link->seats.len_max / STRANGERS_SHARE;
    link->strangers_max = share < TRP_LINK_STRANGERS_MIN ? TRP_LINK_STRANGERS_MIN : share;
    trp_timer_init(&link->strangers_timer, strangers_on_timer, NULL);
}

troupe_err_t trp_strangers_greet(trp_link_t *link, uint64_t uid, trp_peer_t **ret_peer)
{
    troupe_err_t err = trp_peers_greet(&link->registry, link, uid, link->now, ret_peer);
    if (err == TROUPE_OK) {
        strangers_forget(link, 0);
    }
    if (err == TROUPE_OK && !trp_timer_is_set(&link->strangers_timer)) {
        trp_timer_set(link, &link->strangers_timer, link->stranger_ns);
    }
    return err;
}
