/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The registry of peers. */

#include "net/link/peers.h"

#include <string.h>

#include "base/assert.h"
#include "base/text.h"

/* ---- the registry ---------------------------------------------------------------------------- */

troupe_err_t trp_peers_init(trp_peers_t *registry, uint64_t seed)
{
    /* One more: a stranger comes before the oldest goes. */
    trp_table_init(&registry->peers, seed, TRP_LINK_PEERS_MAX + TRP_LINK_STRANGERS_MAX + 1);
    trp_list_init(&registry->strangers);
    registry->strangers_len = 0;
    registry->dead_len = 0;
    registry->dead_at = 0;
    return pthread_mutex_init(&registry->mutex, NULL) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

void trp_peers_fini(trp_peers_t *registry)
{
    TRP_ASSERT(trp_table_len(&registry->peers) == 0);
    trp_table_fini(&registry->peers);
    (void)pthread_mutex_destroy(&registry->mutex);
}

static trp_peer_t *registry_find(trp_peers_t *registry, uint64_t uid)
{
    trp_table_entry_t *entry = trp_table_find(&registry->peers, &uid, sizeof(uid));
    return entry != NULL ? TRP_CONTAINER_OF(entry, trp_peer_t, entry) : NULL;
}

trp_peer_t *trp_peers_find(trp_peers_t *registry, uint64_t uid)
{
    (void)pthread_mutex_lock(&registry->mutex);
    trp_peer_t *peer = registry_find(registry, uid);
    peer = peer != NULL && !trp_list_is_linked(&peer->stranger) ? trp_peer_ref(peer) : NULL;
    (void)pthread_mutex_unlock(&registry->mutex);
    return peer;
}

static bool registry_is_dead(const trp_peers_t *registry, uint64_t uid)
{
    for (uint32_t i = 0; i < registry->dead_len; i++) {
        if (registry->dead[i] == uid) {
            return true;
        }
    }
    return false;
}

bool trp_peers_is_dead(trp_peers_t *registry, uint64_t uid)
{
    (void)pthread_mutex_lock(&registry->mutex);
    bool is_dead = registry_is_dead(registry, uid);
    (void)pthread_mutex_unlock(&registry->mutex);
    return is_dead;
}

/* Strangers take no room of others, nor do others take theirs. */
static troupe_err_t registry_add(trp_peers_t *registry, trp_link_t *link, uint64_t uid,
                                 trp_peer_t **ret_peer)
{
    if (registry_is_dead(registry, uid)) {
        return TROUPE_ESTOPPED;
    }
    if (trp_table_len(&registry->peers) - registry->strangers_len >= TRP_LINK_PEERS_MAX) {
        return TROUPE_EFULL;
    }
    trp_peer_t *peer = trp_peer_new(link, uid, registry->peers.seed);
    if (peer == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = trp_table_add(&registry->peers, &peer->entry, &peer->uid, sizeof(peer->uid));
    if (err != TROUPE_OK) {
        trp_peer_unref(&peer);
        return err;
    }
    *ret_peer = peer;
    return TROUPE_OK;
}

static void registry_unlink_stranger(trp_peers_t *registry, trp_peer_t *peer)
{
    if (trp_list_is_linked(&peer->stranger)) {
        trp_list_remove(&peer->stranger);
        registry->strangers_len--;
    }
}

static void registry_link_stranger(trp_peers_t *registry, trp_peer_t *peer, uint64_t now)
{
    peer->greeted_ns = now;
    trp_list_push_back(&registry->strangers, &peer->stranger);
    registry->strangers_len++;
}

troupe_err_t trp_peers_want(trp_peers_t *registry, trp_link_t *link, uint64_t uid,
                            trp_peer_t **ret_peer)
{
    TRP_ASSERT(uid != 0);
    (void)pthread_mutex_lock(&registry->mutex);
    trp_peer_t *peer = registry_find(registry, uid);
    troupe_err_t err = peer == NULL ? registry_add(registry, link, uid, &peer) : TROUPE_OK;
    if (err == TROUPE_OK) {
        peer->is_wanted = true;
        registry_unlink_stranger(registry, peer);
        *ret_peer = trp_peer_ref(peer);
    }
    (void)pthread_mutex_unlock(&registry->mutex);
    return err;
}

/* ---- strangers ------------------------------------------------------------------------------- */

troupe_err_t trp_peers_greet(trp_peers_t *registry, trp_link_t *link, uint64_t uid, uint64_t now,
                             trp_peer_t **ret_peer)
{
    TRP_ASSERT(uid != 0);
    (void)pthread_mutex_lock(&registry->mutex);
    trp_peer_t *peer = registry_find(registry, uid);
    bool is_stranger = peer == NULL || trp_list_is_linked(&peer->stranger);
    troupe_err_t err = peer == NULL ? registry_add(registry, link, uid, &peer) : TROUPE_OK;
    if (err == TROUPE_OK && is_stranger) {
        registry_unlink_stranger(registry, peer);
        registry_link_stranger(registry, peer, now);
    }
    if (err == TROUPE_OK) {
        *ret_peer = trp_peer_ref(peer);
    }
    (void)pthread_mutex_unlock(&registry->mutex);
    return err;
}

void trp_peers_admit(trp_peers_t *registry, trp_peer_t *peer)
{
    (void)pthread_mutex_lock(&registry->mutex);
    registry_unlink_stranger(registry, peer);
    (void)pthread_mutex_unlock(&registry->mutex);
}

trp_peer_t *trp_peers_stranger(trp_peers_t *registry, uint64_t until_ns, uint32_t len_max)
{
    (void)pthread_mutex_lock(&registry->mutex);
    trp_node_link_t *first = trp_list_first(&registry->strangers);
    trp_peer_t *peer = first != NULL ? TRP_CONTAINER_OF(first, trp_peer_t, stranger) : NULL;
    bool must_go =
        peer != NULL && (peer->greeted_ns <= until_ns || registry->strangers_len > len_max);
    peer = must_go ? trp_peer_ref(peer) : NULL;
    (void)pthread_mutex_unlock(&registry->mutex);
    return peer;
}

bool trp_peers_drop(trp_peers_t *registry, trp_peer_t *peer)
{
    (void)pthread_mutex_lock(&registry->mutex);
    bool is_dropped = !peer->is_wanted && registry_find(registry, peer->uid) == peer;
    if (is_dropped) {
        registry_unlink_stranger(registry, peer);
        trp_table_remove(&registry->peers, &peer->entry);
    }
    (void)pthread_mutex_unlock(&registry->mutex);
    if (is_dropped) {
        trp_peer_unref(&peer);
    }
    return is_dropped;
}

/* ---- the dead -------------------------------------------------------------------------------- */

static void registry_ban(trp_peers_t *registry, uint64_t uid)
{
    if (registry_is_dead(registry, uid)) {
        return;
    }
    registry->dead[registry->dead_at] = uid;
    registry->dead_at = (registry->dead_at + 1) % TRP_LINK_DEAD_MAX;
    if (registry->dead_len < TRP_LINK_DEAD_MAX) {
        registry->dead_len++;
    }
}

trp_peer_t *trp_peers_find_or_ban(trp_peers_t *registry, uint64_t uid)
{
    (void)pthread_mutex_lock(&registry->mutex);
    trp_peer_t *peer = registry_find(registry, uid);
    if (peer != NULL) {
        (void)trp_peer_ref(peer);
    } else {
        registry_ban(registry, uid);
    }
    (void)pthread_mutex_unlock(&registry->mutex);
    return peer;
}

void trp_peers_bury(trp_peers_t *registry, trp_peer_t *peer)
{
    (void)pthread_mutex_lock(&registry->mutex);
    TRP_ASSERT(registry_find(registry, peer->uid) == peer);
    registry_unlink_stranger(registry, peer);
    trp_table_remove(&registry->peers, &peer->entry);
    registry_ban(registry, peer->uid);
    (void)pthread_mutex_unlock(&registry->mutex);
    trp_peer_unref(&peer);
}

void trp_peers_visit(trp_peers_t *registry, void (*fn)(trp_peer_t *peer, void *context),
                     void *context)
{
    (void)pthread_mutex_lock(&registry->mutex);
    TRP_TABLE_FOREACH (entry, &registry->peers) {
        fn(TRP_CONTAINER_OF(entry, trp_peer_t, entry), context);
    }
    (void)pthread_mutex_unlock(&registry->mutex);
}

void trp_peers_describe(trp_peers_t *registry, trp_peer_t *peer, trp_view_t name,
                        trp_view_t address)
{
    (void)pthread_mutex_lock(&registry->mutex);
    (void)trp_text_escape(peer->name, sizeof(peer->name), name.data, name.size);
    (void)trp_text_escape(peer->address, sizeof(peer->address), address.data, address.size);
    (void)pthread_mutex_unlock(&registry->mutex);
}
