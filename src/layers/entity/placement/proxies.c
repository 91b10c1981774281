/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/proxies.h"

#include "base/lock.h"
#include "base/number.h"
#include "entity/fence/proxy.h"
#include "entity/placement/peers.h"

constexpr size_t PROXIES_CALL_SIZE_MAX = (size_t)32 * 1024 * 1024; /* A batch may end with a transaction of 8 MiB. */

/* A writer that has a proxy but makes no progress for this long is stuck. It must not keep its keys for ever. */
constexpr uint64_t PROXIES_STUCK_NS = 60 * TRP_NS_PER_S;

static bool proxies_is_admitted(trp_entities_t *entities)
{
    if (entities->proof.store_id == 0 || !trp_proof_holds(&entities->proof) ||
        atomic_load(&entities->is_store_refused)) {
        return false;
    }
    return !entities->notice.is_found && entities->self.state < TROUPE_MEMBER_DOWN;
}

/* Whether both nodes are members that were admitted to the same database. */
static bool proxies_share_store(trp_entities_t *entities, const trp_entity_peer_t *peer)
{
    return proxies_is_admitted(entities) && trp_peer_is_server(peer) && peer->store_id == entities->proof.store_id;
}

static bool proxies_has_shards(trp_entities_t *entities)
{
    TRP_LOCK(&entities->mutex);
    TRP_KINDS_FOREACH (kind, entities) {
        if ((kind->mode & TRP_OFFER_DURABLE) != 0 &&
            trp_shard_set_len(&kind->held) + trp_shard_set_len(&kind->claim.asked) > 0) {
            return true;
        }
    }
    return false;
}

/* A change would fail the writer's call, so the last choice stays while it can serve. */
void trp_proxies_step(trp_entities_t *entities)
{
    if (atomic_load(&entities->writer) == nullptr) {
        return;
    }

    const uint64_t last = atomic_load(&entities->store.proxy);
    uint64_t chosen = 0;
    TRP_PEERS_FOREACH (peer, entities) {
        const bool is_linked = peer->has_session && !peer->is_unreachable;
        const bool can_serve =
            (peer->flags & TRP_STATUS_PROXY) != 0 && is_linked && proxies_share_store(entities, peer);
        if (can_serve && (chosen == 0 || peer->uid == last)) {
            chosen = peer->uid;
        }
    }

    if (chosen != last) {
        atomic_store(&entities->store.progress_at, trp_clock_boot());
    }
    atomic_store(&entities->store.proxy, chosen);
    atomic_store(&entities->store.has_shards, proxies_has_shards(entities));
}

/* A slow database does not end the offer, because that would fail the members' calls. */
bool trp_proxies_can_serve(trp_entities_t *entities)
{
    const trp_writer_status_t *store = &entities->store;
    return proxies_is_admitted(entities) && atomic_load(&store->lease_until) != 0 && !atomic_load(&store->is_failing);
}

/* Without a proxy, the database may be away for all, so that time does not count. */
bool trp_proxies_has_unsaved(trp_entities_t *entities)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    if (writer == nullptr || !proxies_is_admitted(entities)) {
        return false;
    }

    const trp_writer_status_t *store = &entities->store;
    const uint64_t since = trp_max(atomic_load(&store->lease_until), atomic_load(&store->progress_at));
    const bool is_stuck = atomic_load(&store->proxy) != 0 && trp_clock_boot() >= since + PROXIES_STUCK_NS;
    return !is_stuck && trp_proxy_is_needed(writer);
}

static void proxies_reply(trp_entities_t *entities, const trp_entity_peer_t *peer, uint64_t id, uint8_t flags)
{
    trp_peers_send(entities, peer->uid, &(trp_control_t){.kind = TRP_CONTROL_ANSWER, .flags = flags, .id = id});
}

/* If a part is lost, the member's call times out. */
static void proxies_send_answer(trp_entities_t *entities, trp_entity_peer_t *peer, uint64_t at)
{
    if (at >= peer->call.size) {
        proxies_reply(entities, peer, peer->call_id, TRP_PART_FAILED);
        return;
    }

    const trp_control_t part = trp_control_part(TRP_CONTROL_ANSWER, peer->call_id, trp_buf_view(&peer->call), at);
    (void)trp_proxy_send_part(entities->link, peer->uid, &part);
    if (part.flags == 0) {
        trp_buf_fini(&peer->call);
    }
}

static void proxies_on_served(trp_dispatcher_t *, trp_read_t *read)
{
    trp_entities_t *entities = read->context;
    trp_entity_peer_t *peer = trp_peers_find(entities, read->owner);
    if (peer != nullptr && peer->is_calling) {
        peer->is_calling = false;
        peer->call = read->rows;
        read->rows = (trp_buf_t){};
        proxies_send_answer(entities, peer, 0);
    }

    trp_read_destroy(read);
}

/* The call waits for the engine as a read does. */
static troupe_err_t proxies_queue(trp_entities_t *entities, trp_entity_peer_t *peer)
{
    trp_read_t *read = trp_read_create(&(troupe_store_query_t){});
    if (read == nullptr) {
        return TROUPE_ENOMEM;
    }

    read->done = proxies_on_served;
    read->owner = peer->uid;
    read->context = entities;
    read->call = peer->call;
    peer->call = (trp_buf_t){};
    peer->is_calling = true;
    trp_writer_read(atomic_load(&entities->writer), trp_runtime_system_index(entities->runtime), read);
    return TROUPE_OK;
}

static troupe_err_t proxies_take_part(trp_entities_t *entities, trp_entity_peer_t *peer, const trp_control_t *part)
{
    if (peer->is_calling || !proxies_share_store(entities, peer) || atomic_load(&entities->store.is_failing)) {
        return TROUPE_EBUSY;
    }
    if (part->flags == TRP_PART_FETCH && part->id == peer->call_id) {
        proxies_send_answer(entities, peer, part->serial);
        return TROUPE_OK;
    }

    if (part->serial == 0) {
        trp_buf_fini(&peer->call);
        trp_buf_init(&peer->call, PROXIES_CALL_SIZE_MAX);
        peer->call_id = part->id;
    }

    if (part->id != peer->call_id || part->serial != peer->call.size || part->bytes.size == 0) {
        return TROUPE_EPROTOCOL;
    }
    TROUPE_TRY(trp_buf_append(&peer->call, part->bytes.data, part->bytes.size));

    if (part->flags == 0) {
        return proxies_queue(entities, peer);
    }
    proxies_reply(entities, peer, part->id, TRP_PART_MORE);
    return TROUPE_OK;
}

void trp_proxies_on_call(trp_entities_t *entities, trp_entity_peer_t *peer, const trp_control_t *part)
{
    if (proxies_take_part(entities, peer, part) != TROUPE_OK) {
        trp_buf_fini(&peer->call);
        proxies_reply(entities, peer, part->id, TRP_PART_FAILED);
    }
}

void trp_proxies_on_answer(trp_entities_t *entities, const trp_entity_peer_t *peer, const trp_control_t *part)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    if (writer != nullptr) {
        trp_proxy_take_answer(writer, peer->uid, part);
    }
}
