/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/discovery/drain_ack.h"

#include <string.h>

#include "base/clock.h"
#include "rpc/client/actor_call.h"
#include "rpc/endpoint/forward.h"
#include "rpc/internal.h"
#include "rpc/pending/table.h"

#define DRAIN_ACK_REST_MIN_NS TRP_NS_PER_MS
#define DRAIN_ACK_REST_MAX_NS (64 * TRP_NS_PER_MS) /* Each poll scans all pending calls. */
#define DRAIN_ACK_SIZE 8u

/* Posted to a dispatcher, which posts it back if it has no calls to the node. */
typedef struct drain_ack_question {
    trp_rpc_t *rpc;
    uint64_t uid;
    uint64_t number;
    uint32_t dispatcher;
} drain_ack_question_t;

static void drain_ack_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm);

void trp_drain_ack_init(trp_quiet_t *quiet)
{
    quiet->look.fn = drain_ack_on_alarm;
}

/* ---- calls of threads ------------------------------------------------------------------------ */

static bool slot_is_there(const troupe_slot_t *slot, const void *context)
{
    const trp_parting_t *parting = context;
    return slot->attempt.servant.node == parting->uid &&
           slot->underway.begun_ns <= parting->since_ns;
}

/* Sends QUIET if no call is left. False: try again later. */
static bool parting_end(const trp_rpc_t *rpc, const trp_parting_t *parting)
{
    const uint8_t data[DRAIN_ACK_SIZE] = {TRP_ANNOUNCE_QUIET};
    if (parting->busy_len > 0 || trp_pending_table_has(rpc->pending, slot_is_there, parting)) {
        return false;
    }
    troupe_err_t err =
        trp_link_control_send(rpc->link, parting->uid, TRP_SERVICE_RPC, data, sizeof(data));
    return err != TROUPE_EFULL && err != TROUPE_ENOMEM; /* Other errors: the peer is gone. */
}

static void drain_ack_end(trp_rpc_t *rpc)
{
    trp_quiet_t *quiet = &rpc->quiet;
    uint32_t i = 0;
    while (i < quiet->len) {
        if (parting_end(rpc, &quiet->partings[i])) {
            quiet->partings[i] = quiet->partings[--quiet->len];
        } else {
            i++;
        }
    }
}

/* ---- calls of actors ------------------------------------------------------------------------- */

static void drain_ack_heard(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    drain_ack_question_t question = TRP_PAYLOAD(drain_ack_question_t, payload, size);
    trp_quiet_t *quiet = &question.rpc->quiet;
    for (uint32_t i = 0; i < quiet->len; i++) {
        trp_parting_t *parting = &quiet->partings[i];
        if (parting->number == question.number && parting->is_busy[question.dispatcher]) {
            parting->is_busy[question.dispatcher] = false;
            parting->busy_len--;
        }
    }
    drain_ack_end(question.rpc);
}

/* Runs on each dispatcher. One that still has calls does not reply, and is polled again. */
static void drain_ack_asked(trp_dispatcher_t *d, void *payload, size_t size)
{
    drain_ack_question_t question = TRP_PAYLOAD(drain_ack_question_t, payload, size);
    trp_runtime_t *runtime = question.rpc->runtime;
    if (!trp_asked_are_at(d, question.uid) && !trp_passes_are_at(d, question.uid)) {
        (void)!trp_runtime_post(runtime, trp_runtime_system_index(runtime), drain_ack_heard,
                                &question, sizeof(question));
    }
}

static void parting_ask(trp_rpc_t *rpc, const trp_parting_t *parting)
{
    for (uint32_t i = 0; i < rpc->runtime->len; i++) {
        const drain_ack_question_t question = {rpc, parting->uid, parting->number, i};
        if (parting->is_busy[i]) { /* If this fails, the next poll repeats it. */
            (void)!trp_runtime_post(rpc->runtime, i, drain_ack_asked, &question, sizeof(question));
        }
    }
}

/* ---- polling --------------------------------------------------------------------------------- */

static void drain_ack_look(trp_rpc_t *rpc, trp_dispatcher_t *d)
{
    trp_quiet_t *quiet = &rpc->quiet;
    drain_ack_end(rpc);
    for (uint32_t i = 0; i < quiet->len; i++) {
        parting_ask(rpc, &quiet->partings[i]);
    }
    if (quiet->len > 0) {
        trp_alarm_set(d, &quiet->look, d->now + quiet->rest_ns);
        quiet->rest_ns *= quiet->rest_ns < DRAIN_ACK_REST_MAX_NS ? 2 : 1;
    }
}

static void drain_ack_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    drain_ack_look(TRP_CONTAINER_OF(alarm, trp_rpc_t, quiet.look), d);
}

void trp_drain_ack_begin(trp_rpc_t *rpc, trp_dispatcher_t *d, uint64_t uid)
{
    trp_quiet_t *quiet = &rpc->quiet;
    uint32_t i = 0;
    while (i < quiet->len && quiet->partings[i].uid != uid) {
        i++;
    }
    if (i == TRP_PARTINGS_MAX) {
        return;
    }
    quiet->len += i == quiet->len;
    quiet->partings[i] = (trp_parting_t){.uid = uid,
                                         .number = ++quiet->number,
                                         .since_ns = trp_clock_now(),
                                         .busy_len = rpc->runtime->len};
    memset(quiet->partings[i].is_busy, true, rpc->runtime->len);
    quiet->rest_ns = DRAIN_ACK_REST_MIN_NS;
    drain_ack_look(rpc, d);
}
