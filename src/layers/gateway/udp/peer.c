/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The life cycle and heartbeats of UDP peers. */

#include <string.h>

#include "base/assert.h"
#include "base/hash.h"
#include "gateway/udp/amplification.h"
#include "gateway/udp/write.h"

constexpr uint32_t PEER_CLASS = 3; /* Pool class: 512 bytes. */

static_assert(sizeof(trp_datagram_peer_t) <= 1u << (TRP_POOL_BLOCK_MIN_BITS + PEER_CLASS), "a peer fits its block");

typedef struct peer_key {
    const trp_gateway_address_t *address;
    socklen_t size;
} peer_key_t;

static void peer_heartbeat(trp_datagram_peer_t *peer);

/* ---- finding --------------------------------------------------------------------------------- */

static bool peer_is(const void *peer, const void *key)
{
    const trp_datagram_peer_t *own = peer;
    const peer_key_t *wanted = key;
    return own->session.client_size == wanted->size && memcmp(&own->session.client, wanted->address, wanted->size) == 0;
}

/* ---- forged addresses ------------------------------------------------------------------------ */

/* Runs before the actor is spawned, because it may send in `init`. */
static void peer_begin_credit(trp_datagram_socket_t *udp_socket, trp_datagram_peer_t *peer)
{
    const trp_datagram_plan_t *plan = &udp_socket->plan;
    if (plan->admits == nullptr) { /* A connector chose the address itself, so it is not forged. */
        peer->session.peer.credit = TRP_AMPLIFICATION_ANY;
        return;
    }

    trp_list_push_back(&udp_socket->unconfirmed, &peer->session.peer.unconfirmed_link);
    udp_socket->unconfirmed_len++;
    const bool is_unlimited = plan->amplification_max == TROUPE_AMPLIFICATION_ANY;
    peer->session.peer.credit = is_unlimited ? TRP_AMPLIFICATION_ANY : 0;
    trp_amplification_earn(peer, udp_socket->credit);
}

static void peer_unlink_unconfirmed(trp_datagram_peer_t *peer)
{
    if (trp_list_is_linked(&peer->session.peer.unconfirmed_link)) {
        trp_list_remove(&peer->session.peer.unconfirmed_link);
        peer->udp_socket->unconfirmed_len--;
    }
}

void trp_datagram_peer_confirm(trp_datagram_peer_t *peer)
{
    peer_unlink_unconfirmed(peer);
    peer->session.peer.credit = TRP_AMPLIFICATION_ANY;
}

/* ---- opening --------------------------------------------------------------------------------- */

static trp_datagram_peer_t *peer_new(trp_datagram_socket_t *udp_socket, const peer_key_t *key)
{
    trp_gateway_shard_t *shard = udp_socket->shard;
    trp_datagram_peer_t *peer = trp_pool_take(&shard->d->pool, PEER_CLASS, false);
    if (peer == nullptr) {
        return nullptr;
    }

    memset(peer, 0, sizeof(*peer));
    peer->udp_socket = udp_socket;
    peer->segment_max = TRP_DATAGRAM_SIZE_MAX;
    peer->session.poll.fd = -1;
    peer->session.transport = &trp_transport_datagram;
    peer->session.shard = shard;
    peer->session.since_ns = shard->d->now;
    peer->session.source = trp_session_origin_ref(udp_socket->plan.source);
    memcpy(&peer->session.client, key->address, key->size);
    peer->session.client_size = key->size;

    trp_list_push_back(&udp_socket->leaving, &peer->session.link);
    trp_session_origin_enter(udp_socket->plan.source);
    peer_begin_credit(udp_socket, peer);
    return peer;
}

/* Space in the table must be reserved. */
static void peer_enter(trp_datagram_socket_t *udp_socket, trp_datagram_peer_t *peer, uint64_t hash)
{
    peer->is_open = true;
    peer->session.peer.hash = hash;
    peer->session.peer.seen = udp_socket->shard->d->now;
    trp_peer_table_add(&udp_socket->peers, hash, peer);

    trp_list_remove(&peer->session.link);
    trp_list_push_back(&udp_socket->open, &peer->session.link);

    trp_datagram_socket_arm(udp_socket);
    peer_heartbeat(peer);
    atomic_fetch_add_explicit(udp_socket->plan.accepted, 1, memory_order_relaxed);
}

static trp_datagram_peer_t *peer_open(trp_datagram_socket_t *udp_socket, const peer_key_t *key, uint64_t hash)
{
    troupe_actor_t *cell = trp_cell_find(udp_socket->shard->d, udp_socket->id);
    if (cell == nullptr || udp_socket->closing_ns != 0 || trp_peer_table_reserve(&udp_socket->peers) != TROUPE_OK) {
        return nullptr;
    }

    trp_datagram_peer_t *peer = peer_new(udp_socket, key);
    if (peer == nullptr) {
        return nullptr;
    }

    if (trp_gateway_session_spawn(&peer->session, cell, nullptr) != TROUPE_OK) {
        peer_unlink_unconfirmed(peer);
        trp_datagram_peer_release(peer);
        return nullptr;
    }

    peer_enter(udp_socket, peer, hash);
    return peer;
}

static trp_datagram_peer_t *peer_admit(trp_datagram_socket_t *udp_socket, const peer_key_t *key, uint64_t hash)
{
    const trp_datagram_plan_t *plan = &udp_socket->plan;
    const struct sockaddr *address = &key->address->any;
    if (plan->admits == nullptr || !plan->admits(udp_socket, address, key->size)) {
        return nullptr;
    }

    trp_datagram_peer_t *peer = peer_open(udp_socket, key, hash);
    if (peer == nullptr) {
        plan->dismiss(udp_socket, address);
    } else {
        peer->session.is_counted = true;
    }
    return peer;
}

trp_datagram_peer_t *trp_datagram_peer_open(trp_datagram_socket_t *udp_socket, const trp_gateway_address_t *address,
                                            socklen_t size)
{
    const peer_key_t key = {.address = address, .size = size};
    return peer_open(udp_socket, &key, trp_hash_bytes(address, size, udp_socket->seed));
}

trp_datagram_peer_t *trp_datagram_peer_at(trp_datagram_socket_t *udp_socket, const trp_gateway_address_t *address,
                                          socklen_t size)
{
    const peer_key_t key = {.address = address, .size = size};
    uint64_t hash = 0;

    trp_datagram_peer_t *peer = udp_socket->last;
    if (peer == nullptr || !peer_is(peer, &key)) {
        hash = trp_hash_bytes(address, size, udp_socket->seed);
        peer = trp_peer_table_find(&udp_socket->peers, hash, peer_is, &key);
    }

    if (peer != nullptr) {
        trp_amplification_earn(peer, udp_socket->credit);
    } else {
        peer = peer_admit(udp_socket, &key, hash);
    }

    if (peer != nullptr) {
        udp_socket->last = peer;
    }
    return peer;
}

/* ---- ending ---------------------------------------------------------------------------------- */

void trp_datagram_peer_close(trp_datagram_peer_t *peer)
{
    trp_datagram_socket_t *udp_socket = peer->udp_socket;
    if (!peer->is_open) {
        return;
    }

    peer->is_open = false;
    peer_unlink_unconfirmed(peer);
    trp_alarm_cancel(udp_socket->shard->d, &peer->session.deadline);
    if (peer->session.is_counted) {
        peer->session.is_counted = false;
        udp_socket->plan.dismiss(udp_socket, &peer->session.client.any);
    }

    if (udp_socket->last == peer) {
        udp_socket->last = nullptr;
    }

    trp_peer_table_remove(&udp_socket->peers, peer->session.peer.hash, peer);
    trp_list_remove(&peer->session.link);
    trp_list_push_back(&udp_socket->leaving, &peer->session.link);
}

static void peer_free(trp_datagram_peer_t *peer)
{
    TRP_ASSERT(!peer->is_open && peer->runs_len == 0);

    trp_session_state_apply(&peer->session.state, TRP_SESSION_ON_FREE);
    trp_list_unlink(&peer->session.link);

    trp_dispatcher_t *d = peer->session.shard->d;
    trp_session_origin_t *source = peer->session.source;
    const troupe_traffic_t traffic = trp_gateway_session_traffic(&peer->session);
    trp_session_origin_add_totals(source, &traffic, peer->session.end);

    trp_pool_put(&d->pool, PEER_CLASS, peer);
    trp_session_origin_leave(source);
    trp_session_origin_unref(source);
}

void trp_datagram_peer_release(trp_datagram_peer_t *peer)
{
    bool is_current = peer->udp_socket != nullptr && peer->udp_socket->current == peer;
    if (peer->session.cell == nullptr && peer->runs_len == 0 && !is_current) {
        peer_free(peer);
    }
}

void trp_datagram_peer_detach(trp_datagram_peer_t *peer)
{
    trp_datagram_peer_close(peer);
    trp_datagram_forget(peer);
    trp_list_remove(&peer->session.link);
    peer->udp_socket = nullptr;
    trp_session_state_apply(&peer->session.state, TRP_SESSION_ON_BREAK);
    trp_datagram_peer_release(peer);
}

static void peer_ended(trp_gateway_session_t *session)
{
    trp_datagram_peer_t *peer = trp_datagram_peer_of(session);
    if (trp_datagram_join(peer, SIZE_MAX) != TROUPE_OK) {
        trp_datagram_forget(peer);
    }

    session->cell = nullptr;
    trp_session_state_apply(&session->state, TRP_SESSION_ON_ACTOR_ENDED);
    trp_alarm_cancel(session->shard->d, &session->deadline); /* A closed peer may be poisoned. */
    if (session->end == TROUPE_SESSION_OPEN) {
        session->end = TROUPE_SESSION_BY_ACTOR;
    }

    trp_datagram_peer_close(peer);
    trp_datagram_peer_release(peer);
}

const trp_transport_t trp_transport_datagram = {
    .put = trp_datagram_put,
    .put_latest = trp_datagram_put_latest,
    .put_batch = trp_datagram_put_batch,
    .frames = trp_datagram_frames,
    .ended = peer_ended,
};

/* ---- heartbeats ------------------------------------------------------------------------------ */

/* A heartbeat is sent when either direction is quiet. It shows that this side is alive, and keeps NAT and firewall
 * state open.
 *
 * Datagrams record no timestamps. Instead, an alarm compares counters twice per `after_ms`. An unanswered heartbeat
 * is repeated, since it may have been lost. */

static uint64_t heartbeat_step(const trp_datagram_peer_t *peer)
{
    return peer->session.source->rules.timeouts.beat_ns / 2 + 1;
}

/* All frames received, including dropped ones; wraps. */
static uint32_t peer_heard(const trp_datagram_peer_t *peer)
{
    const trp_udp_session_state_t *own = &peer->session.peer;
    return (uint32_t)(peer->session.frames_in + own->busy + own->bad + own->hasty);
}

static bool peer_has_gone(const trp_datagram_peer_t *peer, uint64_t now)
{
    const trp_timeouts_limits_t *limits = &peer->session.source->rules.timeouts;
    uint64_t asked = peer->session.peer.asked_ns;
    return asked != 0 && trp_clock_add(asked, limits->answer_ns) <= now;
}

/* Returns false if the heartbeat cannot be queued. */
static bool peer_send_heartbeat(trp_datagram_peer_t *peer)
{
    const trp_session_rules_t *rules = &peer->session.source->rules;
    return trp_datagram_put(&peer->session, trp_view_make(rules->heartbeat, rules->heartbeat_size)) == TROUPE_OK;
}

static void heartbeat_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_datagram_peer_t *peer = TRP_CONTAINER_OF(alarm, trp_datagram_peer_t, session.deadline);
    trp_udp_session_state_t *own = &peer->session.peer;
    bool is_heard = peer_heard(peer) != own->last_in;
    bool is_quiet = !is_heard || (uint32_t)peer->session.frames_out == own->last_out;

    if (is_heard) {
        own->asked_ns = 0;
    }

    if (peer_has_gone(peer, d->now)) {
        trp_datagram_peer_close(peer);
        trp_gateway_session_end(&peer->session, TROUPE_SESSION_UNANSWERED);
        return;
    }

    peer->was_asked = is_quiet && !peer->was_asked;
    const bool is_sent = peer->was_asked && peer_send_heartbeat(peer);
    if (is_sent && !is_heard && own->asked_ns == 0) {
        own->asked_ns = d->now;
    }

    own->last_in = peer_heard(peer);
    own->last_out = (uint32_t)peer->session.frames_out;
    trp_alarm_set(d, alarm, d->now + heartbeat_step(peer));
}

/* Starts the heartbeat alarm, if configured. trp_datagram_peer_close cancels it. */
static void peer_heartbeat(trp_datagram_peer_t *peer)
{
    trp_dispatcher_t *d = peer->session.shard->d;
    if (peer->session.source->rules.timeouts.beat_ns == TRP_CLOCK_NEVER) {
        return;
    }

    peer->was_asked = true; /* No heartbeat at the first check. */
    peer->session.deadline.fn = heartbeat_on_alarm;
    trp_alarm_set(d, &peer->session.deadline, d->now + heartbeat_step(peer));
}
