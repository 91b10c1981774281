/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/proof.h"

#include "entity/fence/rows.h"
#include "entity/kind.h"
#include "entity/placement/peers.h"

/* Between two challenges, before the first proof and after it. */
#define PROOF_FIRST_NS (250 * TRP_NS_PER_MS)
#define PROOF_AGAIN_NS (3 * TRP_NS_PER_S)
/* A challenge without an answer is repeated after this time, because a broken session loses control messages. */
#define PROOF_RETRY_NS TRP_NS_PER_S

static void proof_refuse(trp_entities_t *entities, const trp_entity_peer_t *peer, const char *text)
{
    if (!atomic_exchange(&entities->is_store_refused, true)) {
        TRP_LOG(entities->log, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR, "store.refused",
                "member=%s problem=%s text=%s", peer != NULL ? peer->address : "", text,
                "this node runs no durable kind and is not ready; restart it with that member's "
                "store.url");
    }
}

/* A node that has confirmed nothing yields to each member that may have, whatever their ages. */
static bool proof_yields_to(const trp_entities_t *entities, const trp_entity_peer_t *peer)
{
    return trp_peer_is_older(peer, &entities->self) ||
           (!entities->proof.is_admitted && peer->was_admitted);
}

/* If no member reaches its database, this node's must have their last writes. A promoted standby does. */
static bool proof_has_members_writes(trp_entities_t *entities, trp_writer_t *writer)
{
    bool may_lack = false;
    TRP_PEERS_FOREACH (peer, entities) {
        may_lack |= peer->store_id != 0 && peer->up_number != 0 && proof_yields_to(entities, peer);
    }
    /* A refused node must end no writer, because the rows are what shows that its database is stale. */
    if (atomic_load(&entities->is_store_refused)) {
        return false;
    }
    if (!may_lack || trp_writer_has_members_writes(writer)) {
        return true;
    }
    if (atomic_load(&entities->store.is_stop_stored) && !entities->proof.has_logged_stop) {
        entities->proof.has_logged_stop = true;
        TRP_LOG(entities->log, TROUPE_LOG_ENTITY, TROUPE_LOG_ERROR, "store.lacks_writes", "text=%s",
                "the database lacks writes that a member has confirmed, so this node is not ready; "
                "correct store.url, or run `troupe resume store` to go on without those writes");
    }
    return false;
}

/* The oldest member that this node yields to and that can answer, or may turn out to. NULL: there is none. */
static const trp_entity_peer_t *proof_find_witness(trp_entities_t *entities, uint64_t store_id)
{
    const uint8_t needed = TRP_STATUS_WRITES | TRP_STATUS_PROVES;
    const trp_entity_peer_t *witness = NULL;
    TRP_PEERS_FOREACH (peer, entities) {
        if (peer->up_number == 0 || !proof_yields_to(entities, peer)) {
            continue;
        }
        if (peer->store_id != 0 && peer->store_id != store_id) {
            proof_refuse(entities, peer, "that member has another store");
            return NULL;
        }
        if (!peer->is_unreachable && !peer->is_old &&
            (witness == NULL || trp_peer_is_older(peer, witness)) &&
            (!peer->is_heard || (peer->flags & needed) == needed)) {
            witness = peer;
        }
    }
    return witness;
}

/* While the oldest member has no lease, a younger one may end its writer, and a restore may bring that writer back. */
static const trp_entity_peer_t *proof_find_successor(trp_entities_t *entities)
{
    if (trp_clock_boot() < atomic_load(&entities->store.lease_until) ||
        atomic_load(&entities->is_store_refused)) {
        return NULL;
    }
    TRP_PEERS_FOREACH (peer, entities) {
        if (!peer->is_unreachable && (peer->flags & TRP_STATUS_PROVES) != 0) {
            return peer;
        }
    }
    return NULL;
}

uint64_t trp_proof_step(trp_entities_t *entities, uint64_t now)
{
    trp_proof_t *proof = &entities->proof;
    trp_writer_t *writer = atomic_load(&entities->writer);
    const uint64_t store_id = atomic_load(&entities->store.store_id);
    proof->store_id = store_id;
    if (writer == NULL || store_id == 0 ||
        (entities->link != NULL && entities->self.up_number == 0)) {
        return TRP_CLOCK_NEVER;
    }
    trp_control_t challenge = {.kind = TRP_CONTROL_CHALLENGE};
    challenge.serial = trp_writer_turn(writer, &challenge.id);
    const trp_entity_peer_t *witness = proof_find_witness(entities, store_id);
    if (atomic_exchange(&entities->store.has_diverged, false) && proof->denied_by != 0) {
        proof_refuse(entities, trp_peers_find(entities, proof->denied_by),
                     "that member does not see this node's commits; one of the two has a copy "
                     "of the database, or it was restored");
        return TRP_CLOCK_NEVER;
    }
    if (challenge.id != 0 && challenge.id == atomic_load(&entities->store.denied_id)) {
        return now + PROOF_FIRST_NS;
    }
    proof->is_admitted =
        proof->is_admitted || (witness == NULL && proof_has_members_writes(entities, writer));
    atomic_store(&entities->is_store_verified, proof->is_admitted);
    if (witness == NULL) {
        witness = proof_find_successor(entities);
    }
    if (witness == NULL || !witness->is_heard || challenge.id == 0) {
        return TRP_CLOCK_NEVER;
    }
    if (now >= proof->ask_at) {
        proof->witness = witness->uid;
        proof->ask_at = now + (proof->is_admitted ? PROOF_RETRY_NS : PROOF_FIRST_NS);
        trp_peers_send(entities, witness->uid, &challenge);
    }
    return proof->ask_at;
}

static void proof_on_look(trp_dispatcher_t *d, trp_read_t *read)
{
    trp_entities_t *entities = read->context;
    trp_entity_peer_t *peer = trp_peers_find(entities, read->owner);
    trp_view_t rows = trp_buf_view(&read->rows);
    troupe_store_row_t row;
    (void)d;
    const bool is_found = trp_rows_take(&rows, &row) && row.seq >= read->query.from.seq;
    if (peer != NULL) {
        peer->is_challenging = false;
    }
    if (peer != NULL && read->error == TROUPE_OK) {
        trp_peers_send(entities, peer->uid,
                       &(trp_control_t){.kind = TRP_CONTROL_PROOF,
                                        .flags = is_found,
                                        .id = read->query.from.version});
    }
    trp_read_destroy(read);
}

void trp_proof_on_challenge(trp_entities_t *entities, trp_entity_peer_t *peer,
                            const trp_control_t *challenge)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    const troupe_store_query_t query = {
        .from = {.seq = challenge->serial, .version = challenge->id}};
    /* Until this node is admitted, its own database may be the copy. */
    trp_read_t *read = entities->proof.is_admitted && !peer->is_challenging && challenge->id != 0
                           ? trp_read_create(&query)
                           : NULL;
    if (read != NULL) {
        read->done = proof_on_look;
        read->owner = peer->uid;
        read->context = entities;
        peer->is_challenging = true;
        trp_writer_read(writer, trp_runtime_system_index(entities->runtime), read);
    }
}

/* A denial does not prove a second database, because the witness also misses a writer that was ended. A later batch
 * that lands rules that out. During a failover, the witness may read the old primary once, so a running node needs a
 * second denial. */
void trp_proof_on_proof(trp_entities_t *entities, const trp_entity_peer_t *peer,
                        const trp_control_t *answer)
{
    trp_proof_t *proof = &entities->proof;
    trp_writer_t *writer = atomic_load(&entities->writer);
    uint64_t id = 0;
    if (writer != NULL) {
        (void)trp_writer_turn(writer, &id);
    }
    if (peer->uid != proof->witness || answer->id != id ||
        id == atomic_load(&entities->store.denied_id)) {
        return;
    }
    if (atomic_load(&entities->is_store_refused)) {
        /* The first proof may come from a member that has not yet noticed a restore, and is about to stop. */
        const bool is_proof = answer->flags != 0 && proof_yields_to(entities, peer);
        proof->proofs = is_proof ? proof->proofs + 1 : 0;
        if (proof->proofs < 2) {
            proof->ask_at = trp_clock_now() + PROOF_AGAIN_NS;
            return;
        }
        proof->proofs = 0;
        atomic_store(&entities->is_store_refused, false);
        TRP_LOG(entities->log, TROUPE_LOG_ENTITY, TROUPE_LOG_INFO, "store.accepted", "member=%s",
                peer->address);
    }
    proof->denials = answer->flags != 0 ? 0 : proof->denials + 1;
    proof->is_admitted |= answer->flags != 0;
    if (proof->is_admitted) {
        proof->ask_at = trp_clock_now() + PROOF_AGAIN_NS;
    }
    if (proof->denials > proof->is_admitted) {
        proof->denials = 0;
        proof->denied_by = proof_yields_to(entities, peer) ? peer->uid : 0;
        atomic_store(&entities->store.denied_id, id);
    }
    trp_entities_poke(entities);
}
