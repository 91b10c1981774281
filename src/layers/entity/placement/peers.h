/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Placement's view of other nodes: their membership, and their offers.
 *
 * Thread rule: the system dispatcher. */

#ifndef TROUPE_ENTITY_PLACEMENT_PEERS_H
#define TROUPE_ENTITY_PLACEMENT_PEERS_H

#include "entity/state.h"

#define TRP_PEERS_FOREACH(peer, entities)                                                                              \
    TRP_TABLE_FOREACH (peer##_entry, &(entities)->peers)                                                               \
        for (trp_entity_peer_t *peer = TRP_CONTAINER_OF(peer##_entry, trp_entity_peer_t, entry); peer != nullptr;      \
             peer = nullptr)

/* NULL: it is unknown. */
trp_entity_peer_t *trp_peers_find(trp_entities_t *entities, uint64_t uid);
/* Adds it if need be. NULL: no memory. */
trp_entity_peer_t *trp_peers_add(trp_entities_t *entities, uint64_t uid);
/* Forgets a node that is gone for good, with its offers. */
void trp_peers_remove(trp_entities_t *entities, trp_entity_peer_t *peer);
/* Only frees it. */
void trp_peers_forget(trp_entities_t *entities, trp_entity_peer_t *peer);

/* Whether it is a member other than a guest. */
static inline bool trp_peer_is_server(const trp_entity_peer_t *peer)
{
    return peer->state != 0 && !peer->is_guest;
}

/* Whether its offers count. With keep-all no member goes down, so those that are unreachable are left out. */
static inline bool trp_peer_counts(const trp_entities_t *entities, const trp_entity_peer_t *peer)
{
    return peer->state != 0 && !(peer->is_unreachable && entities->strategy == TRP_QUORUM_KEEP_ALL);
}

static inline bool trp_peer_is_older(const trp_entity_peer_t *peer, const trp_entity_peer_t *other)
{
    if (peer->up_number == other->up_number) {
        return peer->uid < other->uid;
    }
    return peer->up_number - 1 < other->up_number - 1; /* Up number 0 becomes the highest. */
}

/* Keeps the offers of a WITHHELD for the status that follows it. ENOMEM. */
troupe_err_t trp_peers_take_withheld(trp_entity_peer_t *peer, const trp_control_t *withheld);

/* Replaces a node's offers with those of its status, which may be this node's own. ENOMEM, EFULL: some are missing. */
troupe_err_t trp_peers_take_status(trp_entities_t *entities, trp_entity_peer_t *peer, const trp_control_t *status);

/* Finds the members that others reach, but this node does not. No node forwards mail, so both ends of such a missing
 * link leave their shards to the other members. Returns when to call it again. */
uint64_t trp_peers_check_links(trp_entities_t *entities, uint64_t now);

/* Tells all routers that a kind's offers have changed. */
void trp_peers_tell_routers(trp_entities_t *entities, const troupe_kind_t *kind, uint64_t gone);

/* The server may have crashed. So new mail waits here until that server answers again, or has a successor. */
void trp_peers_on_lost(trp_entities_t *entities, const trp_entity_peer_t *peer);

/* A lost message is sent again by the next step, or when the next session begins. */
void trp_peers_send(trp_entities_t *entities, uint64_t uid, const trp_control_t *control);

#endif
