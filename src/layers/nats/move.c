/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Moves the clients away from a node that stops, one after another. */

#include "base/number.h"
#include "gateway/output/writer.h"
#include "nats/jetstream/jetstream.h"
#include "nats/listener.h"
#include "nats/reserved.h"
#include "nats/state.h"

/* How long a node that stops waits for a client's replies, and for replies to the client. */
#define MOVE_ANSWER_NS (1500 * TRP_NS_PER_MS)
#define MOVE_AWAIT_NS (500 * TRP_NS_PER_MS)
/* A request that is older than this counts as abandoned. */
#define MOVE_REQUEST_NS (3 * TRP_NS_PER_S)
/* In this time, most clients have reconnected, and most actors have replied. */
#define MOVE_RECONNECT_MS 200u
/* The longest gap between two clients' turns, and the longest wait for a turn. */
#define MOVE_GAP_NS (100 * TRP_NS_PER_MS)
#define MOVE_SLACK_NS (8 * TRP_NS_PER_S)
#define MOVE_WAVE_SHARE 4u /* The turns of one wave take this part of that time. */

/* ---- turns ----------------------------------------------------------------------------------- */

/* The entry's subscription if that is in a queue group, and otherwise NULL. */
static const trp_nats_subscription_t *move_member(uint64_t key, uint64_t value)
{
    const trp_nats_subscription_t *member = (const void *)(uintptr_t)value;
    return key == member->id && member->group.size > 0 && !member->is_ending ? member : NULL;
}

/* Adds `step` to the balance of each of the client's groups. Returns the wave that evens them out. Under the mutex. */
static trp_nats_wave_t move_balance(trp_nats_client_t *client, int64_t step)
{
    trp_nats_wave_t wave = TRP_NATS_WAVE_NONE;
    int64_t sum = 0;
    TRP_MAP_FOREACH(entry, &client->subscriptions)
    {
        const trp_nats_subscription_t *member = move_member(entry->key, entry->value);
        if (member != NULL) { /* One hash covers the subject and the group, which are adjacent. */
            const uint64_t key =
                trp_hash_bytes(member->subject.data, member->subject.size + member->group.size,
                               client->nats->seed) |
                1;
            const uint64_t *found = trp_map_find(&client->nats->waves, key);
            const int64_t balance = found != NULL ? (int64_t)*found : 0;
            (void)!trp_map_put(&client->nats->waves, key, (uint64_t)(balance + step));
            sum += balance;
            wave = sum > 0 ? TRP_NATS_WAVE_LATE : TRP_NATS_WAVE_EARLY;
        }
    }
    return wave;
}

/* If no other member takes clients, all go at once. */
static void move_plan(trp_nats_client_t *client, uint64_t now)
{
    trp_nats_t *nats = client->nats;
    const uint64_t begin_ns = now + trp_clock_from_ms(nats->options.settings->nats_lame_duck_ms);
    const uint64_t end_ns =
        begin_ns + MOVE_ANSWER_NS + MOVE_AWAIT_NS + trp_clock_from_ms(MOVE_RECONNECT_MS);
    const uint64_t slack_ns =
        trp_nats_has_peers(nats)
            ? trp_min(trp_max(atomic_load(&nats->stop_by_ns), end_ns) - end_ns, MOVE_SLACK_NS)
            : 0;
    const uint64_t gap_ns =
        slack_ns / MOVE_WAVE_SHARE / trp_max(trp_nats_counter(nats, TRP_NATS_CLIENTS), 1);
    client->turn_ns = atomic_fetch_add(&nats->moves, 1) * trp_min(gap_ns, MOVE_GAP_NS);
    client->phase_since_ns = begin_ns;
    client->move_by_ns = begin_ns + slack_ns;
    pthread_mutex_lock(&nats->mutex);
    client->wave = move_balance(client, 0);
    (void)move_balance(client, client->wave == TRP_NATS_WAVE_EARLY ? 1 : -1);
    atomic_fetch_add(&nats->early_workers, client->wave == TRP_NATS_WAVE_EARLY);
    pthread_mutex_unlock(&nats->mutex);
}

/* Whether each of the client's groups has a member on another node. A pattern matches its own text. */
static bool move_is_replaced(trp_nats_client_t *client)
{
    TRP_MAP_FOREACH(entry, &client->subscriptions)
    {
        const trp_nats_subscription_t *member = move_member(entry->key, entry->value);
        const trp_snapshot_t *targets =
            member != NULL ? trp_nats_subscribers(client, member->subject) : NULL;
        for (uint32_t i = 0; targets != NULL && i < targets->group_len; i++) {
            const trp_target_group_t *group = &targets->groups[i];
            if (group->weight == group->local_weight &&
                group->key == trp_intern_wire_hash(member->group)) {
                return false;
            }
        }
    }
    return true;
}

/* The turns count from `phase_since_ns`, which is the start of the client's wave. */
static bool move_has_turn(trp_nats_client_t *client, uint64_t now)
{
    if (now < client->move_by_ns && client->wave == TRP_NATS_WAVE_LATE &&
        (atomic_load(&client->nats->early_workers) > 0 || !move_is_replaced(client))) {
        client->phase_since_ns = trp_max(client->phase_since_ns, now);
        return false;
    }
    return now >= trp_min(client->phase_since_ns + client->turn_ns, client->move_by_ns);
}

/* ---- phases ---------------------------------------------------------------------------------- */

/* A call or an append always ends with a reply, so it may use the rest of the time. If that would hold up newer requests,
 * and the reply can follow the client to another node, the client moves first. */
static bool move_waits_for_calls(trp_nats_client_t *client, uint64_t now)
{
    return now + MOVE_AWAIT_NS < atomic_load(&client->nats->stop_by_ns) &&
           trp_nats_targets_owe_reply(client,
                                      client->is_waiting && trp_nats_has_peers(client->nats));
}

static bool move_phase_is_over(trp_nats_client_t *client, uint64_t now)
{
    const uint64_t spent_ns = now - client->phase_since_ns;
    const bool is_asking = trp_nats_requests_has_open(&client->asked, now, MOVE_REQUEST_NS) ||
                           trp_nats_targets_are_busy(client);
    const bool is_owing = trp_nats_requests_has_open(&client->given, now, MOVE_REQUEST_NS) ||
                          client->self->head != NULL || trp_nats_jetstream_awaits_acks(client);
    const bool only_answers =
        client->wave != TRP_NATS_WAVE_NONE && !client->has_requested && spent_ns >= MOVE_GAP_NS;
    switch (client->phase) {
    case TRP_NATS_SERVING:
        return true;
    case TRP_NATS_WARNED:
        return move_has_turn(client, now);
    case TRP_NATS_ANSWERING:
        return spent_ns >= MOVE_ANSWER_NS || !is_owing;
    case TRP_NATS_AWAITING: /* A client that waits for a reply is least likely to write while it closes. */
        return (spent_ns >= MOVE_AWAIT_NS && !move_waits_for_calls(client, now)) ||
               ((client->is_waiting || only_answers) && !is_asking && !is_owing);
    default:
        return spent_ns >= TRP_NATS_MOVE_NS + MOVE_AWAIT_NS ||
               (!client->is_waiting && !is_asking &&
                ((client->is_ended && !trp_nats_jetstream_has_pulls(client)) ||
                 spent_ns >= MOVE_AWAIT_NS));
    }
}

/* After a close frame, a WebSocket's client waits for the end of TCP before it reconnects. */
static void move_shut(trp_nats_client_t *client)
{
    trp_gateway_session_t *session = client->session;
    (void)!troupe_session_shut(client->self);
    trp_writer_push(session);
    trp_gateway_session_shut(session);
    if (session->state.output == TRP_SESSION_OUTPUT_SHUT &&
        client->transport == TRP_NATS_WEBSOCKET) {
        (void)trp_transport_tcp.shut(session);
    }
}

void trp_nats_move(trp_nats_client_t *client)
{
    const uint64_t now = client->self->dispatcher->now;
    const bool is_over = move_phase_is_over(client, now);
    if (!client->is_admitted || (is_over && client->phase == TRP_NATS_MOVING)) {
        trp_gateway_session_end(client->session, TROUPE_SESSION_DRAINED);
        return;
    }
    trp_alarm_set(client->self->dispatcher, &client->control,
                  now + trp_clock_from_ms(TRP_NATS_RETRY_MS));
    if (!is_over) {
        return;
    }
    client->phase++;
    client->phase_since_ns = now;
    trp_nats_subscriptions_review(client);
    if (client->phase == TRP_NATS_WARNED) {
        move_plan(client, now);
    } else if (client->phase == TRP_NATS_MOVING) {
        move_shut(client);
        (void)!troupe_hold(client->self, MOVE_RECONNECT_MS);
    }
}

/* A WebSocket or a broken connection ends the actor at once. A hold lets it pass on the last replies first. */
void trp_nats_move_linger(trp_nats_client_t *client)
{
    const trp_message_t *next = client->self->head;
    if (!client->has_lingered && next != NULL && (next->flags & TRP_MESSAGE_SYSTEM) != 0 &&
        next->type == TRP_SYSTEM_POISON && trp_cell_has_asks(client->self)) {
        client->has_lingered = troupe_hold(client->self, MOVE_RECONNECT_MS) == TROUPE_OK;
    }
}
