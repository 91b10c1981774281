/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Greeting unverified peers, and forgetting them. */

#include "net/link/peer/unverified.h"

#include "net/link/peer/session.h"
#include "net/link/socket/inbound.h"

/* Of the connections that a node may have: an unverified peer is dialled back, which takes more descriptors than one. */
#define UNVERIFIED_SHARE 16u

/* Who waits for an answer is told, so that it tries again soon. */
static void unverified_dismiss(trp_link_t *link, const trp_peer_t *peer)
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
static void unverified_forget(trp_link_t *link, uint64_t until_ns)
{
    trp_peer_t *peer = NULL;
    while ((peer = trp_link_peer_table_stranger(&link->registry, until_ns, link->unverified_max)) !=
           NULL) {
        unverified_dismiss(link, peer);
        (void)trp_session_let_go(link, peer);
        trp_peer_unref(&peer);
    }
}

static void unverified_on_timer(trp_link_t *link, void *owner)
{
    const uint64_t patience = link->unverified_peer_ns;
    (void)owner;
    unverified_forget(link, link->now > patience ? link->now - patience : 0);
    trp_peer_t *next = trp_link_peer_table_stranger(&link->registry, UINT64_MAX, 0);
    if (next != NULL) {
        trp_timer_set(link, &link->unverified_timer, next->greeted_ns + patience - link->now);
    }
    trp_peer_unref(&next);
}

void trp_unverified_init(trp_link_t *link)
{
    uint32_t share = link->connection_slots.len_max / UNVERIFIED_SHARE;
    link->unverified_max = share < TRP_LINK_UNVERIFIED_MIN ? TRP_LINK_UNVERIFIED_MIN : share;
    trp_timer_init(&link->unverified_timer, unverified_on_timer, NULL);
}

troupe_err_t trp_unverified_greet(trp_link_t *link, uint64_t uid, trp_peer_t **ret_peer)
{
    troupe_err_t err = trp_link_peer_table_greet(&link->registry, link, uid, link->now, ret_peer);
    if (err == TROUPE_OK) {
        unverified_forget(link, 0);
    }
    if (err == TROUPE_OK && !trp_timer_is_set(&link->unverified_timer)) {
        trp_timer_set(link, &link->unverified_timer, link->unverified_peer_ns);
    }
    return err;
}
