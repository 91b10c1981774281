/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/status.h"

#include "base/memory.h"
#include "base/number.h"
#include "entity/kind.h"
#include "entity/placement/peers.h"
#include "net/link/link.h"

#define STATUS_RESEND_NS TRP_NS_PER_S

/* If members disagree on whether a kind is durable or a singleton, the oldest is right. */
static void status_check_mode(trp_entities_t *entities, troupe_kind_t *kind)
{
    size_t len = 0;
    const trp_offer_t *offers = trp_kind_offers(kind, &len);
    const trp_entity_peer_t *other = NULL;
    for (size_t i = 0; i < len; i++) {
        const trp_entity_peer_t *peer = trp_peers_find(entities, offers[i].node);
        if (offers[i].counts && (offers[i].flags & TRP_OFFER_MODE) != kind->mode &&
            trp_peer_is_older(peer, &entities->self)) {
            other = peer;
        }
    }
    TRP_LOG(other != NULL && !kind->is_conflicting ? entities->log : NULL, TROUPE_LOG_ENTITY,
            TROUPE_LOG_ERROR, "kind.conflict", "kind=%s member=%s text=%s", kind->name,
            other != NULL ? other->address : "",
            "that member offers the kind with another is_durable or is_singleton, so this node "
            "does not run it");
    kind->is_conflicting = other != NULL;
}

/* A node that has been without its store for a while stops offering, so that others may take over. */
static bool status_writes(const trp_entities_t *entities)
{
    uint64_t lease_until = atomic_load(&entities->store.lease_until);
    return lease_until != 0 && trp_clock_boot() < lease_until + TRP_LEASE_NS &&
           !atomic_load(&entities->is_store_refused);
}

static troupe_err_t status_write_offer(trp_entities_t *entities, troupe_kind_t *kind,
                                       trp_buf_t *out, uint8_t *flags)
{
    uint32_t phase = atomic_load(&entities->phase);
    pthread_mutex_lock(&entities->mutex);
    const trp_wire_offer_t offer = {
        trp_view_from_string(kind->name), (uint16_t)kind->index,
        kind->mode |
            (phase != TRP_ENTITIES_RUNNING || entities->self.is_unlinked ? TRP_OFFER_LEAVING : 0),
        (uint8_t)kind->stripe_first, (uint8_t)kind->stripe_len};
    bool runs = kind->config != NULL && kind->stripes_running == kind->stripe_len;
    bool holds = trp_shard_set_len(&kind->held) > 0;
    pthread_mutex_unlock(&entities->mutex);
    bool is_durable = (offer.flags & TRP_OFFER_DURABLE) != 0;
    if (runs) {
        status_check_mode(entities, kind);
    }
    bool is_offered = runs && !kind->is_conflicting && !trp_kind_is_withdrawn(kind) &&
                      entities->self.state == TROUPE_MEMBER_UP &&
                      (!is_durable || (status_writes(entities) && entities->proof.is_admitted &&
                                       !entities->notice.is_found));
    *flags |= !is_durable && (is_offered || holds) ? TRP_STATUS_LEASED : 0;
    return is_offered ? trp_control_write_offer(out, &offer) : TROUPE_OK;
}

static troupe_err_t status_write_head(trp_buf_t *out, const trp_control_t *status)
{
    size_t size = out->size;
    trp_buf_clear(out);
    troupe_err_t err = trp_control_write(out, status);
    out->size = trp_max(out->size, size);
    return err;
}

static troupe_err_t status_write(trp_entities_t *entities, trp_buf_t *out)
{
    bool is_refused = atomic_load(&entities->is_store_refused);
    trp_control_t status = {.kind = TRP_CONTROL_STATUS,
                            .serial = entities->status_serial,
                            .flags =
                                status_writes(entities) ? TRP_STATUS_WRITES | TRP_STATUS_PROVES : 0,
                            .id = is_refused ? 0 : entities->proof.store_id};
    status.flags |= TRP_STATUS_YIELDS;
    status.flags |= status.id != 0 ? TRP_STATUS_TELLS_WRITE : 0;
    status.flags |= atomic_load(&entities->store.has_failed) ? TRP_STATUS_STOPPED : 0;
    troupe_err_t err = status_write_head(out, &status);
    TRP_KINDS_FOREACH (kind, entities) {
        if (err == TROUPE_OK) {
            err = status_write_offer(entities, kind, out, &status.flags);
        }
    }
    TROUPE_TRY(err);
    return status_write_head(out, &status);
}

static troupe_err_t status_update(trp_entities_t *entities)
{
    trp_buf_t out;
    trp_control_t status;
    trp_buf_init(&out, TRP_LINK_SERVICE_SIZE_MAX);
    troupe_err_t err = status_write(entities, &out);
    const uint64_t went_back = atomic_load(&entities->store.went_back);
    if (err != TROUPE_OK || (went_back == entities->status_went_back &&
                             trp_view_equal(trp_buf_view(&out), trp_buf_view(&entities->status)))) {
        trp_buf_fini(&out);
        return err;
    }
    entities->status_went_back = went_back;
    err = trp_control_read(trp_buf_view(&out), &status);
    status.serial = ++entities->status_serial;
    if (err == TROUPE_OK) {
        err = status_write_head(&out, &status);
    }
    TRP_ASSERT(err == TROUPE_OK);
    if ((status.flags & TRP_STATUS_LEASED) == 0 && entities->link != NULL) {
        atomic_store(&entities->lease_until,
                     0); /* This status frees the others of their promises. */
        entities->ping_at = 0;
    }
    err = trp_peers_take_status(entities, &entities->self, &status);
    trp_buf_fini(&entities->status);
    entities->status = out;
    entities->status.size = err == TROUPE_OK ? out.size : 0;
    TRP_PEERS_FOREACH (peer, entities) {
        peer->needs_status = peer->has_entities;
        peer->status_at = 0;
    }
    return err;
}

/* A peer without a store cannot see lost commits, but its workers must leave their batches too. Older nodes refuse a
 * longer status, so the number goes ahead of each status in a message of its own. */
static troupe_err_t status_send(trp_entities_t *entities, uint64_t uid)
{
    if (entities->status_went_back != 0) {
        trp_peers_send(
            entities, uid,
            &(trp_control_t){.kind = TRP_CONTROL_WENT_BACK, .id = entities->status_went_back});
    }
    return trp_link_control_send(entities->link, uid, TRP_SERVICE_ENTITY, entities->status.data,
                                 entities->status.size);
}

/* A link may renew a session without an event, and lose what was in flight. So a status is sent until it is heard. */
bool trp_status_step(trp_entities_t *entities, uint64_t now)
{
    bool is_done = status_update(entities) == TROUPE_OK;
    TRP_PEERS_FOREACH (peer, entities) {
        if (peer->needs_status && is_done && now >= peer->status_at) {
            troupe_err_t err = status_send(entities, peer->uid);
            /* Without a session, it gets the status when the next one begins. */
            peer->needs_status = err != TROUPE_EUNREACHABLE && err != TROUPE_ENODE;
            peer->status_at = now + STATUS_RESEND_NS;
        }
    }
    bool has_untold_guest = false;
    TRP_PEERS_FOREACH (peer, entities) {
        is_done = is_done && !peer->needs_status;
        has_untold_guest |= peer->needs_status && peer->is_guest && !peer->is_unreachable;
    }
    atomic_store(&entities->has_untold_guest, has_untold_guest && !entities->self.is_guest);
    return is_done;
}

/* Ending a writer is always safe. Members' writers are spared only so that an outage of the database moves no shard.
 * A node that is not admitted ends none, because their rows show whether its database is a stale copy. */
void trp_status_spare_writers(trp_entities_t *entities)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    uint64_t *nodes = entities->proof.is_admitted && entities->self.state == TROUPE_MEMBER_UP
                          ? trp_calloc(trp_table_len(&entities->peers) + 1, sizeof(*nodes))
                          : NULL;
    if (nodes == NULL) {
        return;
    }
    /* A member of release 0.4 stores no stop (fence/loss/losses.h), but its keys must wait for the operator too. */
    const uint8_t spared =
        TRP_STATUS_WRITES | (atomic_load(&entities->store.has_gone_back) ? TRP_STATUS_STOPPED : 0);
    size_t len = 0;
    TRP_PEERS_FOREACH (peer, entities) {
        if (trp_peer_counts(entities, peer) && (!peer->is_heard || (peer->flags & spared) != 0)) {
            nodes[len++] = peer->uid;
        }
    }
    (void)!trp_writer_spare(writer, nodes, len); /* The next step tries again. */
    trp_free(nodes);
}
