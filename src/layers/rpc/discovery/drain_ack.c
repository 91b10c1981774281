/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/discovery/drain_ack.h"

#include <string.h>

#include "actor/api/flow.h"
#include "base/clock.h"
#include "rpc/client/actor_call.h"
#include "rpc/client/session_window.h"
#include "rpc/endpoint/forward.h"
#include "rpc/internal.h"
#include "rpc/pending/table.h"

#define DRAIN_ACK_POLL_MIN_NS TRP_NS_PER_MS
#define DRAIN_ACK_POLL_MAX_NS (64 * TRP_NS_PER_MS) /* Each poll scans all pending calls. */
#define DRAIN_ACK_SIZE 8u

/* Posted to a dispatcher, which posts it back if it has no calls to the node. */
typedef struct drain_ack_question {
    trp_rpc_t *rpc;
    uint64_t uid;
    uint64_t number;
    uint32_t dispatcher;
} drain_ack_question_t;

static void drain_ack_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm);

void trp_drain_ack_init(trp_drain_ack_t *drain_ack)
{
    drain_ack->poll.fn = drain_ack_on_alarm;
}

/* ---- calls of threads ------------------------------------------------------------------------ */

static bool slot_is_there(const troupe_slot_t *slot, const void *context)
{
    const trp_draining_peer_t *peer = context;
    return slot->attempt.servant.node == peer->uid && slot->inflight.begun_ns <= peer->since_ns;
}

/* Sends QUIET if no call is left. False: try again later. */
static bool peer_end(const trp_rpc_t *rpc, const trp_draining_peer_t *peer)
{
    const uint8_t data[DRAIN_ACK_SIZE] = {TRP_ANNOUNCE_QUIET};
    if (peer->busy_len > 0 || trp_pending_table_has(rpc->pending, slot_is_there, peer)) {
        return false;
    }
    troupe_err_t err =
        trp_link_control_send(rpc->link, peer->uid, TRP_SERVICE_RPC, data, sizeof(data));
    return err != TROUPE_EFULL && err != TROUPE_ENOMEM; /* Other errors: the peer is gone. */
}

static void drain_ack_end(trp_rpc_t *rpc)
{
    trp_drain_ack_t *drain_ack = &rpc->drain_ack;
    uint32_t i = 0;
    while (i < drain_ack->len) {
        if (peer_end(rpc, &drain_ack->peers[i])) {
            drain_ack->peers[i] = drain_ack->peers[--drain_ack->len];
        } else {
            i++;
        }
    }
}

/* ---- calls of actors ------------------------------------------------------------------------- */

static void drain_ack_on_reply(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    drain_ack_question_t question = TRP_PAYLOAD(drain_ack_question_t, payload, size);
    trp_drain_ack_t *drain_ack = &question.rpc->drain_ack;
    for (uint32_t i = 0; i < drain_ack->len; i++) {
        trp_draining_peer_t *peer = &drain_ack->peers[i];
        if (peer->number == question.number && peer->is_busy[question.dispatcher]) {
            peer->is_busy[question.dispatcher] = false;
            peer->busy_len--;
        }
    }
    drain_ack_end(question.rpc);
}

/* Runs on each dispatcher. One that still has calls does not reply, and is polled again. */
static void drain_ack_asked(trp_dispatcher_t *d, void *payload, size_t size)
{
    drain_ack_question_t question = TRP_PAYLOAD(drain_ack_question_t, payload, size);
    trp_runtime_t *runtime = question.rpc->runtime;
    trp_session_windows_flush(d, question.uid);
    if (!trp_actor_calls_wait_for(d, question.uid) && !trp_forwards_wait_for(d, question.uid)) {
        (void)!trp_runtime_post(runtime, trp_runtime_system_index(runtime), drain_ack_on_reply,
                                &question, sizeof(question));
    }
}

/* A blocked dispatcher without calls need not answer. If a post fails, the next poll repeats it. */
static void peer_ask(trp_rpc_t *rpc, const trp_draining_peer_t *peer)
{
    for (uint32_t i = 0; i < rpc->runtime->len; i++) {
        const drain_ack_question_t question = {rpc, peer->uid, peer->number, i};
        if (!peer->is_busy[i]) {
            continue;
        }
        if (trp_is_in_named_group(rpc->runtime, i) && trp_blocked_has_sent_all(rpc->runtime, i) &&
            !trp_blocked_has_asks(rpc->runtime, i)) {
            (void)!trp_runtime_post(rpc->runtime, trp_runtime_system_index(rpc->runtime),
                                    drain_ack_on_reply, &question, sizeof(question));
        } else {
            (void)!trp_runtime_post(rpc->runtime, i, drain_ack_asked, &question, sizeof(question));
        }
    }
}

/* ---- polling ----------------------------------------------------------------------------- */

static void drain_ack_poll(trp_rpc_t *rpc, trp_dispatcher_t *d)
{
    trp_drain_ack_t *drain_ack = &rpc->drain_ack;
    drain_ack_end(rpc);
    for (uint32_t i = 0; i < drain_ack->len; i++) {
        peer_ask(rpc, &drain_ack->peers[i]);
    }
    if (drain_ack->len > 0) {
        trp_alarm_set(d, &drain_ack->poll, d->now + drain_ack->interval_ns);
        drain_ack->interval_ns *= drain_ack->interval_ns < DRAIN_ACK_POLL_MAX_NS ? 2 : 1;
    }
}

static void drain_ack_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    drain_ack_poll(TRP_CONTAINER_OF(alarm, trp_rpc_t, drain_ack.poll), d);
}

void trp_drain_ack_begin(trp_rpc_t *rpc, trp_dispatcher_t *d, uint64_t uid)
{
    trp_drain_ack_t *drain_ack = &rpc->drain_ack;
    uint32_t i = 0;
    while (i < drain_ack->len && drain_ack->peers[i].uid != uid) {
        i++;
    }
    if (i == TRP_DRAINING_PEERS_MAX) {
        return;
    }
    drain_ack->len += i == drain_ack->len;
    drain_ack->peers[i] = (trp_draining_peer_t){.uid = uid,
                                                .number = ++drain_ack->number,
                                                .since_ns = trp_clock_now(),
                                                .busy_len = rpc->runtime->len};
    memset(drain_ack->peers[i].is_busy, true, rpc->runtime->len);
    drain_ack->interval_ns = DRAIN_ACK_POLL_MIN_NS;
    drain_ack_poll(rpc, d);
}
