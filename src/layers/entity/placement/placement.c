/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/placement.h"

#include "base/number.h"
#include "base/text.h"
#include "entity/kind.h"
#include "entity/placement/claim.h"
#include "entity/placement/last_writes.h"
#include "entity/placement/notice.h"
#include "entity/placement/peer_lease.h"
#include "entity/placement/peers.h"
#include "entity/placement/proof.h"
#include "entity/placement/status.h"
#include "net/link/link.h"

#define PLACEMENT_STEP_NS TRP_NS_PER_S /* The time between steps while the node offers any kind. */
#define PLACEMENT_RETRY_NS (100 * TRP_NS_PER_MS)

/* ---- what is wanted -------------------------------------------------------------------------- */

/* Locked. Brings the offers up to date with the membership, and returns their digest, which ignores their order. */
static uint64_t placement_digest(trp_entities_t *entities, troupe_kind_t *kind, uint64_t now)
{
    size_t len = 0;
    trp_offer_t *offers = trp_kind_offers(kind, &len);
    uint64_t digest = 0;
    for (size_t i = 0; i < len; i++) {
        const trp_entity_peer_t *peer = trp_peers_find(entities, offers[i].node);
        offers[i].counts = trp_peer_counts(entities, peer) &&
                           (now >= peer->counts_at || !trp_kind_has_topics(kind));
        offers[i].up_number = peer->up_number;
        offers[i].flags &= (uint8_t)~TRP_OFFER_LEAVING;
        offers[i].flags |= offers[i].is_leaving || peer->is_unlinked ? TRP_OFFER_LEAVING : 0;
        uint64_t age = (offers[i].flags & TRP_OFFER_SINGLETON) != 0 ? peer->up_number : 0;
        digest += offers[i].counts
                      ? trp_hash_u64(peer->uid ^ trp_hash_u64(age << 8 | offers[i].flags))
                      : 0;
    }
    return digest;
}

static void placement_update_wanted(trp_entities_t *entities, troupe_kind_t *kind, uint64_t now)
{
    pthread_mutex_lock(&entities->mutex);
    uint64_t digest = placement_digest(entities, kind, now);
    bool was_offered = kind->epochs != NULL;
    pthread_mutex_unlock(&entities->mutex);
    if (digest == kind->digest) {
        return;
    }
    trp_shard_set_t wanted = {{0}};
    for (uint32_t shard = 0; was_offered && shard < TROUPE_KIND_SHARDS; shard++) {
        const trp_offer_t *offer = trp_kind_wanted_by(kind, shard);
        if (offer != NULL && offer->node == entities->self.uid) {
            trp_shard_set_add(&wanted, shard);
        }
    }
    pthread_mutex_lock(&entities->mutex);
    kind->wanted = wanted;
    pthread_mutex_unlock(&entities->mutex);
    kind->digest = digest;
    trp_claim_reset(kind, now);
    trp_peers_tell_routers(entities, kind, 0);
}

/* ---- giving up ------------------------------------------------------------------------------- */

/* A shard is kept while nobody could take it: the store is away, a member cannot grant it, or this node
 * may have lost a split. */
static bool placement_may_move(trp_entities_t *entities, const troupe_kind_t *kind)
{
    if ((kind->mode & TRP_OFFER_DURABLE) != 0) {
        return trp_clock_boot() < atomic_load(&entities->store.lease_until);
    }
    TRP_PEERS_FOREACH (peer, entities) {
        if (trp_peer_is_server(peer) && peer->is_unreachable && !peer->is_old) {
            return false;
        }
    }
    return !trp_peer_lease_may_have_lost(entities);
}

/* Locked. Returns when to look again. */
static uint64_t placement_close(trp_entities_t *entities, troupe_kind_t *kind, uint64_t now)
{
    bool is_lost = (kind->mode & TRP_OFFER_DURABLE) != 0 &&
                   kind->generation != trp_writer_generation(&entities->store);
    trp_shard_set_t unwanted =
        is_lost ? kind->held : trp_shard_set_minus(&kind->held, &kind->wanted);
    unwanted = trp_shard_set_minus(&unwanted, &kind->closing);
    if (trp_shard_set_len(&unwanted) == 0) {
        return TRP_CLOCK_NEVER;
    }
    bool is_forced = is_lost || kind->config == NULL || kind->stripes_running < kind->stripe_len ||
                     trp_kind_is_withdrawn(kind);
    uint64_t at = is_forced ? 0 : kind->claim.since_ns + kind->config->extension.linger_ns;
    if (now < at || (!is_forced && !placement_may_move(entities, kind))) {
        return now < at ? at : TRP_CLOCK_NEVER;
    }
    trp_shard_set_add_all(&kind->closing, &unwanted);
    kind->must_poke_stripes = true;
    return TRP_CLOCK_NEVER;
}

/* False: no memory. A shard that is claimed again gets a new epoch. */
static bool placement_release(trp_entities_t *entities, troupe_kind_t *kind)
{
    pthread_mutex_lock(&entities->mutex);
    const trp_shard_set_t closed = kind->closed;
    pthread_mutex_unlock(&entities->mutex);
    if (trp_claim_release(kind, &closed) != TROUPE_OK) {
        return false;
    }
    uint64_t generation = trp_writer_generation(&entities->store);
    pthread_mutex_lock(&entities->mutex);
    const trp_shard_set_t kept = trp_shard_set_minus(&closed, &kind->wanted);
    if (trp_shard_set_len(&kept) < trp_shard_set_len(&closed)) {
        kind->claim.epoch = 0;
    }
    kind->held = trp_shard_set_minus(&kind->held, &closed);
    kind->closing = trp_shard_set_minus(&kind->closing, &closed);
    kind->closed = trp_shard_set_minus(&kind->closed, &closed);
    kind->moved += trp_shard_set_len(&closed);
    if (kind->generation != generation && trp_shard_set_len(&kind->held) == 0) {
        kind->generation = generation;
        kind->claim.asked = (trp_shard_set_t){{0}};
    }
    pthread_mutex_unlock(&entities->mutex);
    return true;
}

/* ---- steps ----------------------------------------------------------------------------------- */

static bool placement_poke_stripes(trp_entities_t *entities, troupe_kind_t *kind)
{
    if (!kind->must_poke_stripes) {
        return true;
    }
    pthread_mutex_lock(&entities->mutex);
    uint32_t first = kind->stripe_first;
    uint32_t len = kind->stripe_len;
    pthread_mutex_unlock(&entities->mutex);
    kind->must_poke_stripes = false;
    for (uint32_t i = first; i < first + len; i++) {
        kind->must_poke_stripes |= trp_runtime_post(entities->runtime, i, entities->stripes_fn,
                                                    &kind->index, sizeof(kind->index)) != TROUPE_OK;
    }
    return !kind->must_poke_stripes;
}

static uint64_t placement_step_kind(trp_entities_t *entities, troupe_kind_t *kind, uint64_t now)
{
    placement_update_wanted(entities, kind, now);
    pthread_mutex_lock(&entities->mutex);
    bool is_ours = kind->config != NULL || trp_shard_set_len(&kind->held) > 0;
    uint64_t next = placement_close(entities, kind, now);
    pthread_mutex_unlock(&entities->mutex);
    next = trp_min(next, trp_claim_step(kind, now));
    if (!placement_poke_stripes(entities, kind)) {
        next = trp_min(next, now + PLACEMENT_RETRY_NS);
    }
    return is_ours ? trp_min(next, now + PLACEMENT_STEP_NS) : next;
}

static void placement_note_peers(trp_entities_t *entities)
{
    bool has_old_topics = false;
    bool has_writing_peer = false;
    TRP_PEERS_FOREACH (peer, entities) {
        has_writing_peer |= (peer->flags & TRP_STATUS_WRITES) != 0;
        has_old_topics |= peer->counts_at != 0 && peer->state != 0;
    }
    atomic_store(&entities->has_old_topics, has_old_topics);
    atomic_store(&entities->has_writing_peer, has_writing_peer);
}

static void placement_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm);

static void placement_step(trp_entities_t *entities, trp_dispatcher_t *d)
{
    uint64_t now = trp_clock_now();
    bool is_done = true;
    uint64_t released = trp_writer_generation(&entities->store);
    TRP_KINDS_FOREACH (kind, entities) {
        is_done = placement_release(entities, kind) && is_done;
        if ((kind->mode & TRP_OFFER_DURABLE) != 0) {
            released = trp_min(released, kind->generation);
        }
    }
    atomic_store(&entities->store.released, released);
    placement_note_peers(entities);
    uint64_t next = trp_proof_step(entities, now);
    next = trp_min(next, trp_down_notice_step(entities, now));
    next = trp_min(next, trp_peers_check_links(entities, now));
    is_done = trp_status_step(entities, now) && is_done;
    is_done = trp_last_writes_step(entities) && is_done;
    trp_status_spare_writers(entities);
    next = trp_min(next, trp_peer_lease_step(entities, now));
    TRP_KINDS_FOREACH (kind, entities) {
        next = trp_min(next, placement_step_kind(entities, kind, now));
    }
    if (!is_done) {
        next = trp_min(next, now + PLACEMENT_RETRY_NS);
    }
    entities->alarm.fn = placement_on_alarm;
    if (next != TRP_CLOCK_NEVER) {
        trp_alarm_set(d, &entities->alarm, next);
    } else {
        trp_alarm_cancel(d, &entities->alarm);
    }
}

static void placement_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    placement_step(TRP_CONTAINER_OF(alarm, trp_entities_t, alarm), d);
}

void trp_placement_on_poke(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_entities_t *entities = d->runtime->entities.context;
    (void)payload;
    (void)size;
    atomic_store(&entities->is_poked, false);
    placement_step(entities, d);
}

/* ---- events ---------------------------------------------------------------------------------- */

/* Updates the digests at once, because the next claim or grant is judged by them. The rest waits for the next step. */
static void placement_changed(trp_entities_t *entities, const trp_dispatcher_t *d)
{
    TRP_KINDS_FOREACH (kind, entities) {
        placement_update_wanted(entities, kind, d->now);
    }
    trp_entities_poke(entities);
}

void trp_placement_on_link(void *context, trp_dispatcher_t *d, const trp_link_event_t *event)
{
    trp_entities_t *entities = context;
    trp_link_peer_info_t info;
    bool is_gone = event->kind == TRP_LINK_EVENT_BYE || event->kind == TRP_LINK_EVENT_REPLACED ||
                   event->kind == TRP_LINK_EVENT_GONE;
    const bool is_needed = !event->is_guest || !entities->self.is_guest;
    trp_entity_peer_t *peer = event->kind == TRP_LINK_EVENT_UP && is_needed
                                  ? trp_peers_add(entities, event->uid)
                                  : trp_peers_find(entities, event->uid);
    if (peer == NULL || peer == &entities->self) {
        return;
    }
    if (event->kind == TRP_LINK_EVENT_UP &&
        trp_link_peer(entities->link, event->uid, &info) == TROUPE_OK) {
        peer->has_entities = info.has_entities;
        peer->is_old = !info.has_entities;
        peer->has_session = true;
        peer->needs_status = info.has_entities;
        peer->status_at = 0;
        placement_changed(entities, d);
    } else if (event->kind == TRP_LINK_EVENT_LOST) {
        peer->has_session = false;
        if (trp_peer_is_server(peer)) {
            trp_peers_on_lost(entities, peer);
        }
        trp_entities_poke(entities);
    } else if (is_gone && peer->state == 0) {
        trp_peers_remove(entities, peer);
    }
}

static void placement_resume(trp_entities_t *entities, uint8_t flags)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    if ((flags & TRP_RESUME_STORE) != 0 && writer != NULL) {
        trp_writer_resume(writer);
    }
    if ((flags & TRP_RESUME_ENTITIES) != 0) {
        atomic_store(&entities->resumed_ms, trp_clock_wall_ms());
    }
}

void trp_placement_on_resume(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_entities_t *entities = d->runtime->entities.context;
    const uint8_t flags = TRP_PAYLOAD(uint8_t, payload, size);
    placement_resume(entities, flags);
    TRP_PEERS_FOREACH (peer, entities) {
        if (peer->state != 0 && peer->has_entities) {
            trp_peers_send(entities, peer->uid,
                           &(trp_control_t){.kind = TRP_CONTROL_RESUME, .flags = flags});
        }
    }
}

void trp_placement_on_control(void *context, trp_dispatcher_t *d, uint64_t uid, trp_view_t data)
{
    trp_entities_t *entities = context;
    trp_control_t control = {0};
    troupe_err_t err = trp_control_read(data, &control);
    /* A status may come before the event of its session. If it comes after its node's removal, no event would end the
     * new peer. */
    const bool is_status =
        control.kind == TRP_CONTROL_STATUS || control.kind == TRP_CONTROL_WENT_BACK;
    trp_entity_peer_t *peer = is_status && !trp_entities_is_gone(entities, uid)
                                  ? trp_peers_add(entities, uid)
                                  : trp_peers_find(entities, uid);
    if (err == TROUPE_OK && peer != NULL) {
        switch ((trp_control_kind_t)control.kind) {
        case TRP_CONTROL_STATUS:
            err = trp_peers_take_status(entities, peer, &control);
            placement_changed(entities, d);
            trp_peers_send(entities, uid,
                           &(trp_control_t){.kind = TRP_CONTROL_HEARD, .id = control.serial});
            break;
        case TRP_CONTROL_WENT_BACK:
            atomic_store(&entities->heard_went_back,
                         trp_max(atomic_load(&entities->heard_went_back), control.id));
            break;
        case TRP_CONTROL_HEARD:
            peer->needs_status = peer->needs_status && control.id != entities->status_serial;
            if (peer->is_guest && atomic_load(&entities->phase) == TRP_ENTITIES_WITHDRAWN) {
                trp_entities_poke(entities); /* The stop waits for this answer. */
            }
            break;
        case TRP_CONTROL_PING:
            trp_peer_lease_on_ping(entities, peer, control.id);
            break;
        case TRP_CONTROL_PONG:
            trp_peer_lease_on_pong(entities, peer, control.id);
            break;
        case TRP_CONTROL_CLAIM:
            trp_claim_on_claim(entities, peer, &control);
            break;
        case TRP_CONTROL_CHALLENGE:
            trp_proof_on_challenge(entities, peer, &control);
            break;
        case TRP_CONTROL_PROOF:
            trp_proof_on_proof(entities, peer, &control);
            break;
        case TRP_CONTROL_RESUME:
            placement_resume(entities, peer->state != 0 ? control.flags : 0);
            break;
        case TRP_CONTROL_ASK_WRITE:
            trp_last_writes_on_ask(entities, peer, control.id);
            break;
        case TRP_CONTROL_LAST_WRITE:
            trp_last_writes_on_answer(entities, peer, &control);
            break;
        case TRP_CONTROL_GRANT:
            trp_claim_on_grant(entities, peer, &control);
            break;
        }
    }
    TRP_LOG(err != TROUPE_OK ? entities->log : NULL, TROUPE_LOG_ENTITY, TROUPE_LOG_WARN,
            "kinds.not_taken", "peer=%016llx error=%s", (unsigned long long)uid,
            troupe_err_name(err));
}

static void placement_on_self(trp_entities_t *entities, const troupe_member_t *member)
{
    if (member->state >= TROUPE_MEMBER_LEAVING) {
        atomic_store(&entities->phase, TRP_ENTITIES_WITHDRAWN);
    }
    if (member->state >= TROUPE_MEMBER_DOWN) {
        atomic_store(&entities->lease_until, 0);
    }
}

void trp_placement_on_member(trp_entities_t *entities, trp_dispatcher_t *d,
                             const troupe_member_event_t *event)
{
    const troupe_member_t *member = &event->member;
    if (event->kind == TROUPE_MEMBER_EVENT_LEADER_CHANGED ||
        event->kind == TROUPE_MEMBER_EVENT_OLDEST_CHANGED) {
        return;
    }
    bool is_gone = member->state >= TROUPE_MEMBER_DOWN && !member->is_self;
    /* Two guests have nothing to tell each other. One of release 0.6.0 becomes a peer through its link. */
    const bool is_needed =
        !entities->self.is_guest || !troupe_member_has_role(member, TROUPE_ROLE_GUEST);
    trp_entity_peer_t *peer = is_gone || !is_needed ? trp_peers_find(entities, member->uid)
                                                    : trp_peers_add(entities, member->uid);
    if (peer == NULL) {
        return;
    }
    if (!member->is_self) {
        peer->is_guest = troupe_member_has_role(member, TROUPE_ROLE_GUEST);
    }
    if (is_gone) {
        trp_peer_lease_on_down(entities, peer, trp_clock_now());
        atomic_store(&entities->left[entities->gone_len % TRP_ENTITIES_GONE_LEN],
                     peer->state == TROUPE_MEMBER_LEAVING || peer->state == TROUPE_MEMBER_EXITING
                         ? member->uid
                         : 0);
        atomic_store(&entities->gone[entities->gone_len++ % TRP_ENTITIES_GONE_LEN], member->uid);
        trp_peers_remove(entities, peer);
    } else {
        peer->state = member->state;
        peer->up_number = member->up_number;
        peer->is_unreachable = member->is_unreachable;
        trp_text_copy(peer->address, sizeof(peer->address), member->address);
    }
    if (member->is_self) {
        placement_on_self(entities, member);
    }
    placement_changed(entities, d);
    if (event->kind == TROUPE_MEMBER_EVENT_UNREACHABLE &&
        entities->strategy == TRP_QUORUM_KEEP_ALL) {
        TRP_KINDS_FOREACH (kind, entities) {
            trp_peers_tell_routers(entities, kind, member->uid);
        }
    }
}
