/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Heartbeats of datagrams. They are sent when one of both directions has been quiet: so the other side hears
 * of this one, and whatever lies between (NAT, firewalls) goes on letting both through.
 *
 * No time is noted on the path of a datagram. An alarm looks twice in `after_ms` whether anything has come and
 * gone since the last look. As a datagram may get lost, what has no answer is asked again. */

#include "net/gateway/udp/write.h"

static uint64_t heartbeat_step(const trp_datagram_peer_t *peer)
{
    return peer->session.source->rules.patience.beat_ns / 2 + 1;
}

/* All that came from it, whatever became of it; wraps. */
static uint32_t peer_heard(const trp_datagram_peer_t *peer)
{
    const trp_peer_facts_t *own = &peer->session.peer;
    return (uint32_t)(peer->session.frames_in + own->busy + own->bad + own->hasty);
}

static bool peer_has_gone(const trp_datagram_peer_t *peer, uint64_t now)
{
    const trp_timeouts_limits_t *limits = &peer->session.source->rules.patience;
    uint64_t asked = peer->session.peer.asked_ns;
    return asked != 0 && trp_clock_add(asked, limits->answer_ns) <= now;
}

/* False: it can't be sent anything now. */
static bool peer_ask(trp_datagram_peer_t *peer)
{
    const trp_session_rules_t *rules = &peer->session.source->rules;
    return trp_datagram_put(&peer->session,
                            trp_view_make(rules->heartbeat, rules->heartbeat_size)) == TROUPE_OK;
}

static void heartbeat_on_look(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_datagram_peer_t *peer = TRP_CONTAINER_OF(alarm, trp_datagram_peer_t, session.deadline);
    trp_peer_facts_t *own = &peer->session.peer;
    bool is_heard = peer_heard(peer) != own->heard;
    bool is_quiet = !is_heard || (uint32_t)peer->session.frames_out == own->said;
    own->asked_ns = is_heard ? 0 : own->asked_ns;
    if (peer_has_gone(peer, d->now)) {
        trp_datagram_peer_close(peer);
        trp_gateway_session_end(&peer->session, TROUPE_SESSION_UNANSWERED);
        return;
    }
    peer->was_asked = is_quiet && !peer->was_asked;
    if (peer->was_asked && peer_ask(peer)) {
        own->asked_ns = !is_heard && own->asked_ns == 0 ? d->now : own->asked_ns;
    }
    own->heard = peer_heard(peer);
    own->said = (uint32_t)peer->session.frames_out;
    trp_alarm_set(d, alarm, d->now + heartbeat_step(peer));
}

void trp_datagram_peer_beat(trp_datagram_peer_t *peer)
{
    trp_dispatcher_t *d = peer->session.shard->d;
    if (peer->session.source->rules.patience.beat_ns == TRP_CLOCK_NEVER) {
        return;
    }
    peer->was_asked = true; /* It has just begun. */
    peer->session.deadline.fn = heartbeat_on_look;
    trp_alarm_set(d, &peer->session.deadline, d->now + heartbeat_step(peer));
}
